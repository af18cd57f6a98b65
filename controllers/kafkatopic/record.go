package kafkatopic

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// record is what Koperator knows about a topic that neither the spec nor Kafka can tell. It is stored as JSON in
// v1beta1.AnnotationTopicConfig. The status repeats most of it, because `kubectl replace` removes annotations.
type record struct {
	// UID is the KafkaTopic's, so that a copy of its manifest knows nothing.
	UID types.UID `json:"uid"`
	ownership
	history
}

// ownership lists the topic properties that Koperator has set. Only a topic that it created or adopted is managed.
type ownership struct {
	IsManaged bool     `json:"managed,omitempty"`
	Keys      []string `json:"config,omitempty"`
	// IsLowered: Koperator has temporarily set min.insync.replicas to 1, and must restore it.
	IsLowered bool `json:"lowered,omitempty"`
}

// history is how a managed topic and its KafkaTopic were last seen.
type history struct {
	// TopicID is empty until the topic has been seen.
	TopicID  string      `json:"topicID,omitempty"`
	Loss     loss        `json:"loss,omitzero"`
	Replicas inheritance `json:"replicas,omitzero"`
	// Manifest is set only with deletionPolicy Delete.
	Manifest manifest `json:"manifest,omitzero"`
}

// newRecord keeps only the loss of a topic that is not managed: a client may have been first to create it again.
func newRecord(uid types.UID, o ownership, h history) record {
	if !o.IsManaged {
		return record{UID: uid, history: history{Loss: h.Loss}}
	}
	return record{UID: uid, ownership: o, history: h}
}

func (r record) isEmpty() bool { return !r.IsManaged && !r.Loss.exists() }

func (r record) String() string {
	text, _ := json.Marshal(r) // it has no type that can fail
	return string(text)
}

func (r record) equal(other record) bool {
	return r.IsManaged == other.IsManaged && r.IsLowered == other.IsLowered && slices.Equal(r.Keys, other.Keys) && r.history == other.history
}

// parseRecord also reads the format of v0.8.0, which is "UID KEY,KEY lowered".
func parseRecord(text string) record {
	var r record
	if json.Unmarshal([]byte(text), &r) == nil {
		return r
	}
	uid, keys, isRecord := strings.Cut(text, " ")
	if !isRecord {
		return record{}
	}
	keys, isLowered := strings.CutSuffix(keys, " lowered")
	isComma := func(r rune) bool { return r == ',' }
	return record{UID: types.UID(uid), ownership: ownership{IsManaged: true, IsLowered: isLowered, Keys: strings.FieldsFunc(keys, isComma)}}
}

// recordInStatus is the inverse of record.report.
func recordInStatus(status *v1beta1.KafkaTopicStatus) record {
	var r record
	r.IsManaged = ptr.Deref(status.Managed, false)
	r.Keys = status.ManagedConfig
	if meta.IsStatusConditionTrue(status.Conditions, conditionLowered) {
		r.ownership = ownership{IsManaged: true, IsLowered: true, Keys: union(status.ManagedConfig, []string{minInSync})}
	}
	r.TopicID = status.TopicID
	if status.LostAt != nil {
		r.Loss.At = status.LostAt.UTC().Format(time.RFC3339)
	}
	if status.InheritedReplicationFactor > 0 {
		r.Replicas = inheritance{From: status.ReplicationFactor, To: status.InheritedReplicationFactor}
	} else if r.IsManaged {
		r.Replicas.IsPinned = true
	}
	return r
}

// report repeats the record in a status.
func (r record) report(status *v1beta1.KafkaTopicStatus) {
	status.Managed = &r.IsManaged
	status.ManagedConfig = r.Keys
	status.TopicID = r.TopicID
	status.LostAt = r.Loss.inStatus()
	status.InheritedReplicationFactor = r.Replicas.To
}

// annotated returns the record in the annotation, whichever KafkaTopic it was written for.
func (t *topic) annotated() record {
	if text := t.Annotations[v1beta1.AnnotationTopicConfig]; text != t.parsedFrom {
		t.parsed = parseRecord(text)
		t.parsedFrom = text
	}
	return t.parsed
}

// recorded ignores an annotation that was copied from another KafkaTopic.
func (t *topic) recorded() record {
	if r := t.annotated(); r.UID == t.UID {
		return r
	}
	return record{}
}

// known returns the record from the annotation, or else from the status.
func (t *topic) known() record {
	if r := t.recorded(); r.UID != "" {
		return r
	}
	return recordInStatus(&t.Status)
}

func union(a, b []string) []string {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}

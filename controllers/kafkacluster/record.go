package kafkacluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// record lists the volumes of all brokers, on the claims of the controllers. A broker that has lost a claim must not lead with a blank
// volume. What else tells that there was one is its Pod and its ConfigMap, which go with the KafkaCluster, or with the claim.
type record struct {
	// Cluster is the KafkaCluster that has written it.
	Cluster types.UID `json:"cluster"`
	// Brokers are the ids of those that have the same volumes, by the names of these.
	Brokers map[string][]int32 `json:"brokers"`
	// Inherited are the brokers without a ConfigMap whose volumes are copied from an earlier record.
	Inherited []int32 `json:"inherited,omitempty"`
	// Asked are the brokers that have lost a volume, and about which a person was asked. Who then deletes the ConfigMap gives the data up.
	Asked []int32 `json:"asked,omitempty"`
}

const betweenVolumes = ","

// readRecord finds out which volumes the brokers had under an earlier KafkaCluster. Under the present one, their ConfigMaps say it, unless
// one is lost together with a volume.
func (s *scope) readRecord() {
	known := record{}
	if json.Unmarshal([]byte(s.firstRecord()), &known) != nil {
		return
	}
	s.formerVolumes = map[int32][]string{}
	if known.Cluster == s.cluster.UID {
		s.asked = known.Asked
	}
	for volumes, ids := range known.Brokers {
		names := strings.Split(volumes, betweenVolumes)
		for _, id := range ids {
			if known.Cluster != s.cluster.UID || slices.Contains(known.Inherited, id) || s.hasLostUnasked(id, names) {
				s.formerVolumes[id] = names
			}
		}
	}
}

// hasLostUnasked tells whether a broker has lost one of some volumes, and its ConfigMap before anybody was told what that means.
func (s *scope) hasLostUnasked(id int32, volumes []string) bool {
	m := s.member(id)
	return (m == nil || m.config == nil && (m.foreign != "" || m.lacksAny(volumes))) && !slices.Contains(s.asked, id)
}

func (m *member) lacksAny(volumes []string) bool {
	return slices.ContainsFunc(volumes, func(name string) bool { return m.claims[name] == nil })
}

// firstRecord is the newest one: writeRecord writes them in the same order.
func (s *scope) firstRecord() string {
	for _, m := range s.members {
		for _, name := range m.claimed() {
			if text := m.claims[name].Annotations[v1beta1.AnnotationBrokerVolumes]; text != "" && m.foreign == "" {
				return text
			}
		}
	}
	return ""
}

// writeRecord keeps the record up to date.
func (s *scope) writeRecord(ctx context.Context) error {
	if !s.established {
		return nil
	}
	present := record{Cluster: s.cluster.UID, Brokers: map[string][]int32{}}
	for _, m := range s.members {
		names := m.volumesInUse()
		if m.config == nil && s.formerVolumes[m.id] != nil { // nothing else would tell of a claim that is gone
			names, present.Inherited = appendMissing(names, s.formerVolumes[m.id]), append(present.Inherited, m.id)
		}
		if slices.Contains(s.asked, m.id) && m.lacksAny(names) {
			present.Asked = append(present.Asked, m.id)
		}
		if volumes := strings.Join(names, betweenVolumes); m.broker && volumes != "" {
			present.Brokers[volumes] = append(present.Brokers[volumes], m.id)
		}
	}
	text, err := json.Marshal(present)
	if err != nil {
		return fmt.Errorf("marshalling: %w", err)
	}
	var failures []error
	for _, m := range s.members {
		for _, name := range m.claimed() {
			if claim := m.claims[name]; m.controller && m.foreign == "" && claim.Annotations[v1beta1.AnnotationBrokerVolumes] != string(text) {
				failures = append(failures, s.annotate(ctx, claim, v1beta1.AnnotationBrokerVolumes, string(text)))
			}
		}
	}
	return errors.Join(failures...)
}

// noteAsked records that the status says what it costs to delete the ConfigMap of a broker.
func (s *scope) noteAsked(ctx context.Context, m *member) error {
	if m.config == nil || slices.Contains(s.asked, m.id) {
		return nil
	}
	// The cache can still show a ConfigMap that went with the claim.
	if err := s.Reader.Get(ctx, client.ObjectKeyFromObject(m.config), &corev1.ConfigMap{}); err != nil {
		return client.IgnoreNotFound(err)
	}
	s.asked = append(s.asked, m.id)
	return s.writeRecord(ctx)
}

// strikeFromRecord forgets a broker that has been removed.
func (s *scope) strikeFromRecord(ctx context.Context, m *member) error {
	m.formerPod = nil // its ConfigMap is gone
	delete(s.formerVolumes, m.id)
	return s.writeRecord(ctx)
}

// volumesInUse are those that can have data: a claim that is gone counts until the node has another one, and a volume that was found to be
// empty does not. Nor do those of another Kafka cluster.
func (m *member) volumesInUse() []string {
	if m.foreign != "" && m.lastPod() == nil {
		return nil
	}
	names := appendMissing(m.volumes(), m.lastVolumes()) // only its Pod knows a lost volume that has left the spec, alone or with its node
	return slices.DeleteFunc(names, func(name string) bool {
		return m.isReleased(name) || m.claims[name] == nil && m.lastClaim(name) == ""
	})
}

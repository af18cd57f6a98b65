package kafkacluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
)

// record lists the volumes of all brokers, on the claims of the controllers. A broker that has lost a claim must not lead with a blank
// volume. What else tells that there was one goes with the KafkaCluster: the broker's Pod and its ConfigMap.
type record struct {
	// Cluster is the KafkaCluster that has written it.
	Cluster types.UID `json:"cluster"`
	// Brokers are the ids of those that have the same volumes, by the names of these.
	Brokers map[string][]int32 `json:"brokers"`
}

const betweenVolumes = ","

// readRecord finds out which volumes the brokers had under an earlier KafkaCluster. Under the present one, their ConfigMaps say it.
func (s *scope) readRecord() {
	text := s.firstRecord()
	known := record{}
	isOwn := strings.Contains(text, strconv.Quote(string(s.cluster.UID))) // as it nearly always is: no pass should parse it for that
	if text == "" || isOwn || json.Unmarshal([]byte(text), &known) != nil {
		return
	}
	s.formerVolumes = map[int32][]string{}
	for volumes, ids := range known.Brokers {
		for _, id := range ids {
			s.formerVolumes[id] = strings.Split(volumes, betweenVolumes)
		}
	}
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

// writeRecord keeps the record up to date. That of an earlier KafkaCluster stays until ConfigMaps say which volumes are lost.
func (s *scope) writeRecord(ctx context.Context) error {
	isUnknown := func(m *member) bool { return m.config == nil && s.whyVolumeLost(m) != "" }
	if !s.established || slices.ContainsFunc(s.members, isUnknown) {
		return nil
	}
	present := record{Cluster: s.cluster.UID, Brokers: map[string][]int32{}}
	for _, m := range s.members {
		if volumes := strings.Join(m.volumesInUse(), betweenVolumes); m.broker && volumes != "" {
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

// volumesInUse are those that can have data: a claim that is gone counts until the node has another one, and a volume that was found to be
// empty does not.
func (m *member) volumesInUse() []string {
	names := m.volumes()
	if last := m.lastPod(); last != nil { // only it knows a lost volume that has left the spec, alone or with its node
		names = append(names, slices.DeleteFunc(desired.VolumesOf(last), func(name string) bool { return slices.Contains(names, name) })...)
	}
	return slices.DeleteFunc(names, func(name string) bool {
		return m.isReleased(name) || m.claims[name] == nil && m.lastClaim(name) == ""
	})
}

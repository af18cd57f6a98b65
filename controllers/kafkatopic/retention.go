package kafkatopic

import (
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

const retentionMs = "retention.ms"

// heldTopics is the cluster's record of the topics whose retention a restore has suspended.
func (s *scope) heldTopics() string {
	if s.cluster == nil {
		return ""
	}
	return s.cluster.Annotations[v1beta1.AnnotationRetentionHeld]
}

// holdsRetention reports whether the spec's retention must wait. It would delete the restored records at once.
func (s *scope) holdsRetention(t *topic) bool {
	wanted, isSet := t.Spec.Config[retentionMs]
	if !isSet || wanted == "-1" || t.actual == nil || t.actual.Config[retentionMs] != "-1" {
		return false
	}
	held := strings.Fields(s.heldTopics())
	return slices.Contains(held, "*") || slices.Contains(held, t.name)
}

// specOf returns the spec to reconcile.
func (s *scope) specOf(t *topic) *v1beta1.KafkaTopicSpec {
	if !s.holdsRetention(t) {
		return &t.Spec
	}
	spec := t.Spec.DeepCopy()
	spec.Config[retentionMs] = "-1"
	return spec
}

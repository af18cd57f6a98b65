package reconcile

import (
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// Whoever moves replicas learns of every change of mind, and of nothing else: there can be ten thousand topics.
func TestItsReplication(t *testing.T) {
	for name, test := range map[string]struct {
		desired int32
		change  func(*v1beta1.KafkaTopic)
		wakes   bool
	}{
		"a change is asked for":    {0, func(t *v1beta1.KafkaTopic) { t.Status.DesiredReplicationFactor = 3 }, true},
		"it is done":               {3, func(t *v1beta1.KafkaTopic) { t.Status.DesiredReplicationFactor = 0 }, true},
		"the spec takes it back":   {3, func(t *v1beta1.KafkaTopic) { t.Spec.ReplicationFactor = 1 }, true},
		"it is paused":             {3, func(t *v1beta1.KafkaTopic) { t.Spec.Paused = true }, true},
		"the status has caught up": {3, func(t *v1beta1.KafkaTopic) { t.Status.ObservedGeneration = t.Generation }, true},
		"another topic is edited":  {0, func(t *v1beta1.KafkaTopic) { t.Generation++ }, false},
	} {
		old := &v1beta1.KafkaTopic{Spec: v1beta1.KafkaTopicSpec{ReplicationFactor: 3}, Status: v1beta1.KafkaTopicStatus{DesiredReplicationFactor: test.desired}}
		old.Generation = 2
		changed := old.DeepCopy()
		test.change(changed)
		if wakes := len(ItsReplication(t.Context(), old, changed)) > 0; wakes != test.wakes {
			t.Errorf("%s: a pass starts: %t", name, wakes)
		}
	}
}

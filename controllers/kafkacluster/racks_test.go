package kafkacluster_test

import (
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// Repair restores and does not change: a broker that loses its Pod gets no rack that waits for a person.
func TestRackChangeWaitsForItsRestart(t *testing.T) {
	t.Parallel()
	for name, awareness := range map[string]*v1beta1.RackAwareness{"another label": {NodeLabel: "example.com/row"}, "no racks": {Enabled: new(false)}} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.Started()
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
				spec.Rollout, spec.RackAwareness = &v1beta1.Rollout{Policy: v1beta1.RolloutManual}, awareness
			})
			w.Replace("orders-100")
			if rack := w.Pod("orders-100").Annotations[v1beta1.AnnotationRack]; rack != "zone-a" {
				t.Errorf("the broker comes back in the rack %q", rack)
			}
			w.RequestRestart("orders-100")
			w.Cycles(4)
			if rack := w.Pod("orders-100").Annotations[v1beta1.AnnotationRack]; rack != "" {
				t.Errorf("the broker is still in the rack %q after its restart", rack)
			}
		})
	}
}

package operation

import (
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// An operation that waits for the Lease learns at once that it is free.
func TestEndOfDisruptionMatters(t *testing.T) {
	t.Parallel()
	free := &v1beta1.KafkaCluster{}
	held := free.DeepCopy()
	held.Status.Disruption = &v1beta1.Disruption{Holder: "broker-manager"}
	if !clusterMatters(held, free) || clusterMatters(free, held) {
		t.Error("the end of a disruption starts no pass, or its beginning does")
	}
}

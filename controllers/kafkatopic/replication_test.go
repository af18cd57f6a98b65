package kafkatopic

import (
	"fmt"
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func TestTopicNamesTheStoppedBrokerThatItsReplicasNeed(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Cluster("orders")
	before := kc.DeepCopy()
	w.ChangeStatus(kc, func() { kc.Status.Nodes = []v1beta1.NodeStatus{{ID: 102, Phase: v1beta1.NodeStopped}} })
	if !clusterMatters(before, kc) {
		t.Error("the stop starts no pass")
	}
	for factor, message := range map[int32]string{2: "see the CruiseControlOperations", 3: "will be 3 once that many brokers run (stopped: 102)"} {
		name := fmt.Sprint("clicks-", factor)
		w.kafka.AddTopic(name, 1, []int32{100})
		topic := w.create(name, func(t *v1beta1.KafkaTopic) { t.Spec.ReplicationFactor, t.Spec.Adopt = factor, true })
		w.pass()
		w.expect(topic, reasonChanging, message)
	}
}

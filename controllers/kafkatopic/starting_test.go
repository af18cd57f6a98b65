package kafkatopic

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func TestNewTopicWaitsForNewBrokers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.kafka.Stop(102)
	kc := w.Cluster("orders")
	starting := metav1.Condition{Type: v1beta1.ConditionNodeHealthy, Status: metav1.ConditionFalse, Reason: "Starting", LastTransitionTime: metav1.NewTime(w.Clock.Now())}
	w.ChangeStatus(kc, func() {
		kc.Status.Nodes = []v1beta1.NodeStatus{{ID: 102, Phase: v1beta1.NodeJoining, Conditions: []metav1.Condition{starting}}}
	})
	topic := w.create("clicks", func(t *v1beta1.KafkaTopic) { t.Spec.ReplicationFactor = 2 })
	w.pass()
	w.expect(topic, "BrokersStarting", "the new brokers 102")
	w.Clock.Step(startGrace)
	w.pass()
	if w.actual("clicks") == nil {
		t.Error("a broker that never starts holds the topic back")
	}
}

package kafkatopic

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/replication"
)

func TestTopicSaysWhyItsReplicasWait(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	before, kc := w.Cluster("orders"), w.Cluster("orders")
	kc.Status.BlockedBy = replication.Plan{NoRoom: []string{"clicks-eu"}, Waits: "partition clicks-2-0 keeps its replicas for now: it has no leader"}.Blocked()
	for i := range kc.Status.BlockedBy {
		kc.Status.BlockedBy[i].Since = metav1.NewTime(w.Clock.Now())
	}
	w.Must(w.Client.Status().Update(w, kc))
	if !clusterMatters(before, kc) {
		t.Error("the wait starts no pass")
	}
	for name, message := range map[string]string{"clicks-eu": "beyond 80%: expand the volumes", "clicks-2": "no leader", "clicks": "is 2, and will be 3"} {
		w.kafka.AddTopic(name, 1, []int32{100, 101})
		topic := w.create(name, func(t *v1beta1.KafkaTopic) { t.Spec.ReplicationFactor, t.Spec.Adopt = 3, true })
		w.pass()
		w.expect(topic, reasonChanging, message)
	}
}

func TestTopicNamesTheStoppedBrokerThatItsReplicasNeed(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Cluster("orders")
	kc.Spec.Rebalancing = &v1beta1.Automation{}
	w.Must(w.Client.Update(w, kc))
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

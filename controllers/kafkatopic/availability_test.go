package kafkatopic

import (
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/reconcile"
)

func TestUnavailablePartitionsAreReported(t *testing.T) {
	w := newWorld(t)
	topic := w.create("a", func(k *v1beta1.KafkaTopic) { k.Spec.ReplicationFactor = 2 })
	w.pass()
	for _, step := range []struct {
		leader int32
		isr    []int32
		want   string
	}{
		{100, []int32{100, 101}, ""},
		{100, []int32{100}, "below min.insync.replicas"},
		{100, []int32{100, 101}, ""},
		{-1, nil, "1 partition is offline"},
	} {
		w.pass() // the topic settles
		w.kafka.Edit(func(s *kafkafake.State) {
			s.Partitions[0].Leader, s.Partitions[0].ISR, s.Partitions[0].MinISR = step.leader, step.isr, 2
		})
		before, after := w.Cluster("orders"), w.Cluster("orders")
		w.ChangeStatus(after, func() {
			conditions := reconcile.Conditions{List: &after.Status.Conditions, Now: w.Clock.Now()}
			conditions.Set(v1beta1.ConditionPartitionsAvailable, reconcile.StatusOf(step.want == ""), "Testing", "")
		})
		if !clusterMatters(before, after) {
			t.Error("the change starts no pass")
		}
		w.pass()
		w.expect(topic, "", step.want)
		if meta.IsStatusConditionFalse(topic.Status.Conditions, v1beta1.ConditionPartitionsAvailable) != (step.want != "") {
			t.Errorf("want %q, got %+v", step.want, topic.Status.Conditions)
		}
	}
}

func TestStoppedTopicSaysSo(t *testing.T) {
	w := newWorld(t)
	stopped, other := w.create("a"), w.create("b")
	w.pass()
	w.pass() // both settle
	before, after := w.Cluster("orders"), w.Cluster("orders")
	w.ChangeStatus(after, func() { after.Status.DiskBrake = &v1beta1.DiskBrakeStatus{ProducerByteRate: 1024, StoppedTopics: "a"} })
	if !clusterMatters(before, after) {
		t.Error("the stop starts no pass")
	}
	w.pass()
	w.expect(stopped, "", "Kafka refuses writes")
	w.expect(other, "", "")
	if message := meta.FindStatusCondition(other.Status.Conditions, v1beta1.ConditionReady).Message; message != "" {
		t.Errorf("the other topic says %q", message)
	}
}

package kafkatopic

import (
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
)

func (w *world) createIn(namespace, name string, partitions int32) *v1beta1.KafkaTopic {
	return w.create(name, func(k *v1beta1.KafkaTopic) {
		k.Namespace, k.Spec.Partitions, k.Spec.ReplicationFactor = namespace, partitions, 2
	})
}

func TestPartitionsOfClientsCount(t *testing.T) {
	w := newWorld(t)
	team, neighbor := w.team(5), w.NewNamespace("payments-")
	w.Must(w.kafka.CreateTopics(w, kafka.NewTopic{Name: "payments.changelog", Partitions: 3}, kafka.NewTopic{Name: "logs", Partitions: 9}))
	theirs, fits := w.createIn(neighbor, "payments.theirs", 2), w.createIn(team, "payments.a", 2)
	w.pass()
	tooMany := w.createIn(team, "payments.b", 1)
	w.pass()
	w.expect(theirs, "", "")
	w.expect(fits, "", "")
	w.expect(tooMany, "TooManyPartitions", "has 5 partitions")
}

func TestGrowthOverBudgetIsRefused(t *testing.T) {
	w := newWorld(t)
	team := w.team(0)
	setRate := func(rate int64) {
		kc := w.Cluster("orders")
		w.ChangeStatus(kc, func() {
			kc.Status.StorageBudgets = []v1beta1.StorageBudgetStatus{{Prefixes: []string{"payments."}, UsedBytes: 2048, MaxBytes: 1024, ProducerByteRate: rate}}
		})
		w.pass()
	}
	edit := func(k *v1beta1.KafkaTopic, change func(*v1beta1.KafkaTopicSpec)) {
		w.Must(w.Client.Get(w, keyOf(k), k))
		change(&k.Spec)
		w.Must(w.Client.Update(w, k))
	}
	wider, safer, same := w.createIn(team, "payments.wider", 1), w.createIn(team, "payments.safer", 1), w.createIn(team, "payments.same", 1)
	w.pass()
	added, platform := w.createIn(team, "payments.added", 1), w.createIn(w.Namespace, "payments.platform", 1)
	edit(wider, func(spec *v1beta1.KafkaTopicSpec) {
		spec.Partitions, spec.Config = 2, v1beta1.Config{"retention.ms": "1000"}
	})
	edit(safer, func(spec *v1beta1.KafkaTopicSpec) { spec.ReplicationFactor = 3 })
	setRate(1 << 20)
	for _, k := range []*v1beta1.KafkaTopic{wider, safer, added} {
		w.expect(k, "OverBudget", "payments.* use 200% of their storage budget (2 KiB of 1 KiB)")
	}
	w.expect(same, "", "")
	w.expect(platform, "", "")
	if got := w.actual(wider.Name); got.Partitions != 1 || got.Config["retention.ms"] != "1000" || w.actual(added.Name) != nil || safer.Status.DesiredReplicationFactor != 0 {
		t.Errorf("want only a shorter retention: %+v", got)
	}
	setRate(0)
	w.expect(wider, "", "")
	w.expect(added, "", "")
	w.expect(safer, reasonChanging, "")
}

package kafkatopic

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
)

func TestBlockedRemovalHoldsUpNoConfig(t *testing.T) {
	w := newWorld(t)
	topic := w.create("clicks", func(k *v1beta1.KafkaTopic) { k.Spec.Partitions, k.Spec.ReplicationFactor = 3, 3 })
	w.pass()
	kc := w.Cluster("orders")
	kc.Spec.NodeGroups[0].IDs = []int32{100, 101}
	w.Must(w.Client.Update(w, kc))
	w.edit("clicks", func(k *v1beta1.KafkaTopic) { k.Spec.Config = v1beta1.Config{retentionMs: "-1", minInSync: "2"} })
	w.pass()
	w.expect(topic, "TooFewBrokers", "the cluster has 2")
	if got := w.actual("clicks").Config; got[retentionMs] != "-1" || got[minInSync] != "" { // the leaving broker is no spare replica
		t.Errorf("got %v", got)
	}

	refusal := kafka.Refusals{"clicks": kerr.InvalidConfig}
	w.kafka.Inject(kafkafake.Fault{Method: "AlterTopicConfigs", Err: refusal})
	w.edit("clicks", func(k *v1beta1.KafkaTopic) { k.Spec.Config[retentionMs] = "soon" })
	w.pass()
	w.expect(topic, "TooFewBrokers", kafka.ReasonOf(kerr.InvalidConfig))
}

// With as many replicas as min.insync.replicas, any restart would reject acks=all writes.
func TestBlockedTopicKeepsASpareReplica(t *testing.T) {
	for _, c := range []struct{ from, to, want v1beta1.ConfigValue }{{"2", "3", "2"}, {"1", "2", "2"}, {"4", "3", "3"}} {
		w := newWorld(t)
		w.create("a", func(k *v1beta1.KafkaTopic) {
			k.Spec.ReplicationFactor, k.Spec.Config = 3, v1beta1.Config{minInSync: c.from}
		})
		w.pass()
		w.edit("a", func(k *v1beta1.KafkaTopic) {
			k.Spec.ReplicationFactor, k.Spec.Config = 4, v1beta1.Config{minInSync: c.to}
		})
		w.pass()
		if got := w.actual("a").Config[minInSync]; got != string(c.want) {
			t.Errorf("from %s to %s: got %s", c.from, c.to, got)
		}
	}
}

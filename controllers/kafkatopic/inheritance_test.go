package kafkatopic

import (
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
)

// setBrokers makes the number of brokers decide the default replication factor.
func (w *world) setBrokers(ids ...int32) {
	w.Helper()
	w.editCluster(func(kc *v1beta1.KafkaCluster) {
		kc.Spec.Config = nil
		kc.Spec.NodeGroups[0].IDs = ids
	})
}

func (w *world) reassign(topic string, replicas ...int32) {
	w.Helper()
	w.Must(w.kafka.Reassign(w, map[kafka.TopicPartition][]int32{{Topic: topic}: replicas}))
}

func (w *world) expectDesired(name string, want int32) {
	w.Helper()
	if got := w.topic(name).Status.DesiredReplicationFactor; got != want {
		w.Errorf("%s asks for %d replicas, want %d", name, got, want)
	}
}

func TestReplicasFollowTheCluster(t *testing.T) {
	w := newWorld(t)
	w.setBrokers(100)
	topics := []*v1beta1.KafkaTopic{w.create("early"), w.create("upgraded"), w.create("replaced")}
	w.rest()
	w.downgrade("upgraded")
	w.edit("replaced", func(k *v1beta1.KafkaTopic) { k.Annotations = nil })
	w.rest()
	w.deleteStatus("early")
	w.restart()

	w.setBrokers(100, 101, 102)
	w.rest()
	for _, topic := range topics {
		w.expect(topic, reasonChanging, "will be 3: see the CruiseControlOperations in namespace "+w.Namespace+". It follows the cluster's default: set spec.replicationFactor to choose another")
		w.expectDesired(topic.Name, 3)
		w.expectConfig(topic.Name, map[string]string{minInSync: "1"})
		w.reassign(topic.Name, 100, 101, 102)
	}
	w.rest()
	for _, topic := range topics {
		w.expect(topic, "", "")
		w.expectConfig(topic.Name, nil)
	}

	w.setBrokers(100)
	w.rest()
	w.expectDesired("early", 0)
	w.expect(topics[0], "", "")
	w.expectIdle()
}

func TestChosenReplicasStay(t *testing.T) {
	const advice = "although the cluster's default is 3: set spec.replicationFactor to 3 to add replicas"
	w := newWorld(t)
	w.setBrokers(100)
	w.kafka.AddTopic("adopted", 1, []int32{100})
	adopted := w.create("adopted")
	reassigned := w.create("reassigned")
	strict := w.create("strict")
	explicit := w.create("explicit", func(k *v1beta1.KafkaTopic) { k.Spec.ReplicationFactor = 1 })
	w.rest()
	w.reassign("reassigned", 100, 101)
	w.Must(w.kafka.AlterTopicConfigs(w, map[string]kafka.ConfigChange{"strict": {Set: map[string]string{minInSync: "2"}}}))
	w.setBrokers(100, 101, 102)
	w.rest()
	w.expect(adopted, "", advice)
	w.expect(reassigned, "", advice)
	w.expect(strict, "", "First set min.insync.replicas to 1 in spec.config")
	w.expect(explicit, "", "")
	for _, name := range []string{"adopted", "reassigned", "strict", "explicit"} {
		w.expectDesired(name, 0)
	}
	w.expectIdle()
}

func TestUpgradeAddsNoReplicas(t *testing.T) {
	w := newWorld(t)
	topic := w.create("early")
	w.rest()
	w.downgrade("early")
	w.setBrokers(100, 101, 102)
	w.rest()
	w.expect(topic, "", "the replication factor is 1, although the cluster's default is 3: set spec.replicationFactor to 3 to add replicas, or to 1 to keep it")
	w.expectDesired("early", 0)
	w.expectConfig("early", nil)
	w.edit("early", func(k *v1beta1.KafkaTopic) { k.Spec.ReplicationFactor = 3 })
	w.rest()
	w.expectDesired("early", 3)
}

// The controller still has the default of a single broker.
func TestNewTopicCatchesUp(t *testing.T) {
	w := newWorld(t)
	w.setBrokers(100, 101, 102)
	w.create("late")
	w.rest()
	w.expectDesired("late", 3)

	w.setBrokers(100)
	w.rest()
	w.expectDesired("late", 0)
	w.expectConfig("late", nil)
}

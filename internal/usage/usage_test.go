package usage

import (
	"fmt"
	"testing"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

func TestStoredBytesIgnoreOutagesAndMoves(t *testing.T) {
	name := kafka.TopicPartition{Topic: "t"}
	c := &kafka.Cluster{
		Partitions:    []kafka.Partition{{Topic: "t", Leader: 1, Replicas: []int32{1, 2, 3, 4}, ISR: []int32{1, 2}}},
		Reassignments: []kafka.Reassignment{{TopicPartition: name, Adding: []int32{4}, Removing: []int32{1}}},
	}
	dirs := map[int32][]kafka.LogDir{} // broker 3 is down
	for id, size := range map[int32]int64{1: 100, 2: 100, 4: 50} {
		dirs[id] = []kafka.LogDir{{Partitions: []kafka.TopicPartition{name}, Sizes: []int64{size}}}
	}
	var m Meter
	if got := m.Topics(c, m.Read(c.Partitions, dirs, time.Unix(0, 0)))["t"]; got != (Use{Stored: 300}) {
		t.Errorf("got %+v", got)
	}
}

func TestOwners(t *testing.T) {
	kc := &v1beta1.KafkaCluster{}
	kc.Namespace, kc.Spec.AllowedNamespaces = "kafka", []v1beta1.AllowedNamespaces{{Owns: []v1beta1.NamePrefix{"pay.", "web.", "old."}}}
	topic := func(namespace, name string, isManaged bool) *v1beta1.KafkaTopic {
		k := &v1beta1.KafkaTopic{Status: v1beta1.KafkaTopicStatus{TopicName: name, Managed: &isManaged}}
		k.Namespace = namespace
		return k
	}
	user := func(namespace string, topics ...v1beta1.TopicPattern) *v1beta1.KafkaUser {
		u := &v1beta1.KafkaUser{Spec: v1beta1.KafkaUserSpec{Produce: topics}, Status: v1beta1.KafkaUserStatus{Username: namespace + ".app"}}
		u.Namespace = namespace
		return u
	}
	o := OwnersOf(kc,
		[]*v1beta1.KafkaTopic{topic("pay-1", "pay.a", true), topic("pay-2", "pay.b", true), topic("kafka", "web.a", true), topic("a-thief", "web.b", false)},
		[]*v1beta1.KafkaUser{user("web", "web.*"), user("a-thief", "*"), user("kafka", "*")})
	for name, want := range map[string]string{"pay.b": "pay-2", "pay.c": "pay-1", "web.a": "web", "web.b": "web", "old.a": "old.*", "logs": "kafka"} {
		if got := o.Namespace(name); got != want {
			t.Errorf("%s belongs to %s, want %s", name, got, want)
		}
	}
	for topics, want := range map[string]string{"web.*": "[web.app]", "web.a": "[kafka.app web.app]", "logs": "[kafka.app]"} {
		if got := fmt.Sprint(o.Writers(cluster.ParsePattern(topics))); got != want {
			t.Errorf("%s is written by %s, want %s", topics, got, want)
		}
	}
}

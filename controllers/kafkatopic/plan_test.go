package kafkatopic

import (
	"reflect"
	"strings"
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

func TestPlan(t *testing.T) {
	t.Parallel()
	exists := &kafka.Topic{Partitions: 3, Replicas: 3, MostReplicas: 3, Config: map[string]string{"retention.ms": "1000", "segment.ms": "5", "follower.replication.throttled.replicas": "*"}}
	type spec = v1beta1.KafkaTopicSpec
	config := func(pairs ...string) v1beta1.Config {
		c := v1beta1.Config{}
		for i := 0; i < len(pairs); i += 2 {
			c[pairs[i]] = v1beta1.ConfigValue(pairs[i+1])
		}
		return c
	}
	for name, c := range map[string]struct {
		spec    spec
		actual  *kafka.Topic
		known   ownership
		want    plan
		problem string
	}{
		"a new topic": {
			spec: spec{Partitions: 6, Config: config("retention.ms", "1000")},
			want: plan{isOurs: true, create: &kafka.NewTopic{Name: "t", Partitions: 6, Config: map[string]string{"retention.ms": "1000"}}, keys: []string{"retention.ms"}},
		},
		"one that exists and matches is taken over": {
			spec: spec{Partitions: 3, ReplicationFactor: 3, Config: config("retention.ms", "1000")}, actual: exists, want: plan{isOurs: true, keys: []string{"retention.ms"}},
		},
		"one that exists and differs is left alone": {
			spec: spec{Partitions: 2, ReplicationFactor: 1, Config: config("retention.ms", "2000", "segment.bytes", "1")}, actual: exists,
			problem: "partitions is 3 and not 2, replicationFactor is 3 and not 1, retention.ms is 1000 and not 2000, segment.bytes is not set and not 1",
		},
		"until it may be changed": {
			spec: spec{Adopt: true, Partitions: 4, ReplicationFactor: 1, Config: config("retention.ms", "2000")}, actual: exists,
			want: plan{isOurs: true, partitions: 4, replicas: 1, config: kafka.ConfigChange{Set: map[string]string{"retention.ms": "2000"}}, keys: []string{"retention.ms"}},
		},
		"later differences are corrected": {
			spec: spec{Config: config("retention.ms", "2000")}, actual: exists, known: ownership{IsManaged: true, Keys: []string{"retention.ms"}},
			want: plan{isOurs: true, config: kafka.ConfigChange{Set: map[string]string{"retention.ms": "2000"}}, keys: []string{"retention.ms"}},
		},
		"a property that leaves the spec gets its default, and others stay": {
			actual: exists, known: ownership{IsManaged: true, Keys: []string{"cleanup.policy", "retention.ms"}},
			want: plan{isOurs: true, config: kafka.ConfigChange{Remove: []string{"retention.ms"}}},
		},
		"a change of the replication factor that has stopped half-way goes on": {
			spec: spec{ReplicationFactor: 2}, actual: &kafka.Topic{Partitions: 2, Replicas: 2, MostReplicas: 3}, known: ownership{IsManaged: true},
			want: plan{isOurs: true, replicas: 2},
		},
		"a topic with one replica accepts writes while it gets more": {
			spec: spec{ReplicationFactor: 3, Config: config("min.insync.replicas", "2")}, known: ownership{IsManaged: true, Keys: []string{"min.insync.replicas"}},
			actual: &kafka.Topic{Partitions: 1, Replicas: 1, MostReplicas: 1, Config: map[string]string{"min.insync.replicas": "2"}},
			want:   plan{isOurs: true, lowers: true, config: kafka.ConfigChange{Set: map[string]string{"min.insync.replicas": "1"}}, keys: []string{"min.insync.replicas"}},
		},
		"it gets them after that": {
			spec: spec{ReplicationFactor: 3}, known: ownership{IsManaged: true, Keys: []string{"min.insync.replicas"}},
			actual: &kafka.Topic{Partitions: 1, Replicas: 1, MostReplicas: 1, Config: map[string]string{"min.insync.replicas": "1"}},
			want:   plan{isOurs: true, lowers: true, replicas: 3, keys: []string{"min.insync.replicas"}},
		},
		"and then the property is what it was": {
			spec: spec{ReplicationFactor: 3}, known: ownership{IsManaged: true, Keys: []string{"min.insync.replicas"}},
			actual: &kafka.Topic{Partitions: 1, Replicas: 3, MostReplicas: 3, Config: map[string]string{"min.insync.replicas": "1"}},
			want:   plan{isOurs: true, config: kafka.ConfigChange{Remove: []string{"min.insync.replicas"}}},
		},
		"unless somebody else has set it": {
			spec: spec{ReplicationFactor: 3}, known: ownership{IsManaged: true},
			actual: &kafka.Topic{Partitions: 1, Replicas: 1, MostReplicas: 1, Config: map[string]string{"min.insync.replicas": "2"}},
			want:   plan{isOurs: true, replicas: 3},
		},
		"Kafka cannot remove partitions, and everything else is done": {
			spec: spec{Partitions: 2, ReplicationFactor: 2}, actual: exists, known: ownership{IsManaged: true},
			want: plan{isOurs: true, replicas: 2}, problem: "the topic has 3 partitions, and Kafka cannot remove any: set spec.partitions to 3",
		},
		"throttles are not the topic's": {
			spec: spec{Config: config("follower.replication.throttled.replicas", "")}, actual: exists, known: ownership{IsManaged: true, Keys: []string{"retention.ms"}},
			want: plan{isOurs: true, keys: []string{"retention.ms"}}, problem: "remove it from spec.config",
		},
		"an existing topic with more replicas than brokers gets only its config": {
			spec: spec{Partitions: 6, ReplicationFactor: 4, Config: config("retention.ms", "-1", "min.insync.replicas", "2")}, actual: exists, known: ownership{IsManaged: true},
			want:    plan{isOurs: true, config: kafka.ConfigChange{Set: map[string]string{"retention.ms": "-1", "min.insync.replicas": "2"}}, keys: []string{"min.insync.replicas", "retention.ms"}},
			problem: "the cluster has 3: add brokers",
		},
		"but not a minimum that counts on the missing ones": {
			spec: spec{ReplicationFactor: 5, Config: config("retention.ms", "-1", "min.insync.replicas", "4")}, actual: exists, known: ownership{IsManaged: true},
			want:    plan{isOurs: true, config: kafka.ConfigChange{Set: map[string]string{"retention.ms": "-1"}}, keys: []string{"retention.ms"}},
			problem: "min.insync.replicas waits too",
		},
		"nor a lowered minimum": {
			spec: spec{ReplicationFactor: 4}, actual: &kafka.Topic{Partitions: 1, Replicas: 1, MostReplicas: 1}, known: ownership{IsManaged: true},
			want: plan{isOurs: true}, problem: "the cluster has 3",
		},
		"nor anything if it is not adopted": {
			spec: spec{ReplicationFactor: 4, Config: config("retention.ms", "-1")}, actual: exists, problem: "set spec.adopt",
		},
		"a higher minimum waits for the new replicas": {
			spec: spec{ReplicationFactor: 3, Config: config("retention.ms", "-1", "min.insync.replicas", "3")}, known: ownership{IsManaged: true, Keys: []string{"min.insync.replicas"}},
			actual: &kafka.Topic{Partitions: 1, Replicas: 2, MostReplicas: 2, Config: map[string]string{"min.insync.replicas": "2"}},
			want:   plan{isOurs: true, replicas: 3, config: kafka.ConfigChange{Set: map[string]string{"retention.ms": "-1"}}, keys: []string{"min.insync.replicas", "retention.ms"}},
		},
		"more replicas than brokers": {
			spec: spec{ReplicationFactor: 4}, problem: "replication factor 4 needs as many brokers, but the cluster has 3",
		},
	} {
		got := planFor("t", &c.spec, c.actual, c.known, 3)
		if (c.problem == "") != (got.problem.Message == "") || !strings.Contains(got.problem.Message, c.problem) {
			t.Errorf("%s: got %q, want %q", name, got.problem.Message, c.problem)
		}
		got.problem = reconcile.Problem{}
		if !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s:\n got %+v\nwant %+v", name, got, c.want)
		}
	}
}

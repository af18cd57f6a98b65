// Package internaltopics compares the internal topics of Kafka and Cruise Control with the replication that the spec asks for. Kafka
// applies properties such as offsets.topic.replication.factor only when it creates a topic, so these topics fall behind when a cluster
// grows. broker-manager reports that and looks after min.insync.replicas. The rebalancing engine adds the replicas, or else broker-manager.
package internaltopics

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// Topic is an internal topic that exists.
type Topic struct {
	Name string
	// Factor is the replication factor that the spec asks for, at most the number of brokers.
	Factor int
	// MinISR is the min.insync.replicas that it would be created with; zero if it would inherit the cluster's.
	MinISR int

	// Fewest and Most are the replica counts of its partitions, without replicas that are still being added.
	Fewest, Most int
	// Moving is true while one of its partitions is being reassigned.
	Moving bool
	// Leaderless is true if a partition has no leader, and OutOfSync if a replica is not in the ISR.
	Leaderless, OutOfSync bool
	// CopyBlocksWrites is true if a partition has one replica and a min.insync.replicas above 1. Kafka counts new replicas from the start
	// of a reassignment, so the partition would refuse writes until the first copy is complete.
	CopyBlocksWrites bool
}

// LacksReplicas tells whether a partition has fewer replicas than the spec asks for.
func (t Topic) LacksReplicas() bool { return t.Fewest < t.Factor }

// Target is the replication factor to give the topic. No partition ever loses a replica.
func (t Topic) Target() int { return max(t.Factor, t.Most) }

const remoteLogMetadata = "__remote_log_metadata"

// kafkaTopics are the broker properties that Kafka creates its topics with.
var kafkaTopics = map[string]struct{ factor, minISR string }{
	"__consumer_offsets":  {factor: "offsets.topic.replication.factor"},
	"__transaction_state": {"transaction.state.log.replication.factor", "transaction.state.log.min.isr"},
	"__share_group_state": {"share.coordinator.state.topic.replication.factor", "share.coordinator.state.topic.min.isr"},
	remoteLogMetadata:     {"rlmm.config.remote.log.metadata.topic.replication.factor", "rlmm.config.remote.log.metadata.topic.min.isr"},
}

// Of returns the internal topics of a cluster, sorted by name.
func Of(kc *v1beta1.KafkaCluster, described *kafka.Cluster) []Topic {
	adding := make(map[kafka.TopicPartition]int, len(described.Reassignments))
	for i := range described.Reassignments {
		adding[described.Reassignments[i].TopicPartition] = len(described.Reassignments[i].Adding)
	}
	byName := map[string]Topic{}
	for i := range described.Partitions {
		p := &described.Partitions[i]
		if !strings.HasPrefix(p.Topic, "__") || kafkaTopics[p.Topic].factor == "" && !isOfCruiseControl(kc, p.Topic) {
			continue
		}
		added, isMoving := adding[kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}]
		topic := byName[p.Topic]
		topic.add(p, len(p.Replicas)-added, isMoving)
		byName[p.Topic] = topic
	}
	if kc.Spec.TieredStorage == nil {
		delete(byName, remoteLogMetadata) // it is unused, or the user has set it up
	}
	if len(byName) == 0 {
		return nil
	}
	brokers := slices.DeleteFunc(cluster.Nodes(kc), func(n cluster.Node) bool { return !n.IsBroker() })
	topics := make([]Topic, 0, len(byName))
	for _, topic := range byName {
		topic.configure(brokers)
		topics = append(topics, topic)
	}
	slices.SortFunc(topics, func(a, b Topic) int { return strings.Compare(a.Name, b.Name) })
	return topics
}

// isOfCruiseControl tells whether Koperator creates a topic for the Cruise Control in the spec.
func isOfCruiseControl(kc *v1beta1.KafkaCluster, topic string) bool {
	cc := kc.Spec.CruiseControl
	return cc != nil && (topic == cluster.MetricsTopic || cc.External == nil && strings.HasPrefix(topic, cluster.SamplesTopicPrefix))
}

func (t *Topic) add(p *kafka.Partition, replicas int, isMoving bool) {
	t.Name, t.Fewest, t.Most = p.Topic, min(cmp.Or(t.Fewest, replicas), replicas), max(t.Most, replicas)
	t.Moving = t.Moving || isMoving
	t.Leaderless = t.Leaderless || p.Leader < 0
	t.OutOfSync = t.OutOfSync || len(p.ISR) < len(p.Replicas)
	t.CopyBlocksWrites = t.CopyBlocksWrites || replicas == 1 && p.MinISR > 1
}

func (t *Topic) configure(brokers []cluster.Node) {
	t.Factor, t.MinISR = cluster.DefaultReplication(len(brokers))
	properties, isOfKafka := kafkaTopics[t.Name]
	if !isOfKafka {
		return
	}
	t.Factor = min(lowest(brokers, properties.factor, t.Factor), len(brokers))
	if properties.minISR == "" {
		t.MinISR = 0
	} else {
		t.MinISR = min(lowest(brokers, properties.minISR, t.MinISR), t.Factor)
	}
}

// lowest is the lowest value of a property on any broker, since any broker may create the topic. An invalid value counts as 1, which
// changes nothing.
func lowest(brokers []cluster.Node, key string, byDefault int) int {
	least := 0
	for i := range brokers {
		value := byDefault
		for _, property := range brokers[i].Config {
			if property.Key == key {
				value, _ = strconv.Atoi(strings.TrimSpace(property.Value))
				value = max(value, 1)
			}
		}
		least = min(cmp.Or(least, value), value)
	}
	return least
}

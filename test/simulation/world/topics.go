package world

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
)

// TopicConfigs and AlterTopicConfigs answer as in TestRealKafka, "config of topics".
func (a admin) TopicConfigs(ctx context.Context, topics []string) (map[string]map[string]string, error) {
	configs := map[string]map[string]string{}
	err := a.ask(ctx, "the properties of topics", func() error {
		for _, topic := range topics {
			if config, exists := a.Kafka.topics[topic]; exists {
				configs[topic] = maps.Clone(config)
			}
		}
		return a.Kafka.atWork()
	})
	return configs, err
}

func (a admin) AlterTopicConfigs(ctx context.Context, changes map[string]kafka.ConfigChange) error {
	return a.askForEach(ctx, fmt.Sprintf("other properties of topics: %v", changes), slices.Collect(maps.Keys(changes)), func(topic string) error {
		if _, exists := a.Kafka.topics[topic]; !exists {
			return nil
		}
		if err := cmp.Or(checkConfig(changes[topic].Set), kafkafake.CheckTopicConfig(changes[topic].Set)); err != nil {
			return err
		}
		a.Kafka.Touching(a.Name, topic, TopicChanged)
		a.Kafka.ConfigureTopic(topic, changes[topic])
		a.Log("topic %s is configured: set %v, remove %v", topic, changes[topic].Set, changes[topic].Remove)
		return nil
	})
}

// askForEach sends a request about several topics. Kafka refuses each of them alone.
func (a admin) askForEach(ctx context.Context, what string, topics []string, do func(topic string) error) error {
	return a.ask(ctx, what, func() error {
		if err := a.Kafka.atWork(); err != nil {
			return err
		}
		refused := kafka.Refusals{}
		for _, topic := range slices.Sorted(slices.Values(topics)) {
			if err := do(topic); err != nil {
				refused[topic] = err
				a.Kafka.Refusing(a.Name, topic, err)
			}
		}
		if len(refused) > 0 {
			return refused
		}
		return nil
	})
}

func (a admin) Topics(ctx context.Context, names []string) (map[string]kafka.Topic, error) {
	topics := map[string]kafka.Topic{}
	err := a.ask(ctx, "its topics", func() error {
		for _, p := range a.Kafka.Partitions {
			if !slices.Contains(names, p.Topic) {
				continue
			}
			topic := topics[p.Topic]
			replicas := p.Replicas
			if p.target != nil {
				replicas = p.before
			}
			count := int32(len(replicas))
			topic.IsCopying = topic.IsCopying || len(p.Replicas) > len(replicas)
			if topic.Partitions == 0 || count < topic.Replicas {
				topic.Replicas = count
			}
			topic.MostReplicas = max(topic.MostReplicas, count)
			topic.Partitions++
			topic.ID, topic.Config = a.Kafka.topicIDs[p.Topic], maps.Clone(a.Kafka.topics[p.Topic])
			topics[p.Topic] = topic
		}
		return a.Kafka.atWork()
	})
	a.hasReadTopics = err == nil
	return topics, err
}

func (a admin) CreateTopics(ctx context.Context, topics ...kafka.NewTopic) error {
	byName := map[string]kafka.NewTopic{}
	for _, topic := range topics {
		byName[topic.Name] = topic
	}
	return a.askForEach(ctx, fmt.Sprintf("%d new topics", len(topics)), slices.Collect(maps.Keys(byName)), func(name string) error {
		err := a.Kafka.CreateTopic(byName[name])
		if err == nil {
			a.Kafka.Touching(a.Name, name, TopicCreated)
		}
		return err
	})
}

// CreateTopic creates a topic, unless Kafka would refuse it.
func (k *Kafka) CreateTopic(topic kafka.NewTopic) error {
	if err := k.atWork(); err != nil {
		return err
	}
	for existing := range k.topics {
		if err := kafkafake.CheckTopicName(topic.Name, existing); err != nil {
			return err
		}
	}
	if err := cmp.Or(checkConfig(topic.Config), kafkafake.CheckTopicConfig(topic.Config)); err != nil {
		return err
	}
	replicas, err := k.spread(0, cmp.Or(int(topic.Partitions), k.DefaultPartitions()), max(int(topic.ReplicationFactor), 1))
	if err != nil {
		return err
	}
	minISR, _ := strconv.Atoi(topic.Config["min.insync.replicas"])
	k.AddTopic(topic.Name, max(minISR, 1), replicas...)
	k.topics[topic.Name] = change(nil, topic.Config, nil)
	k.tell()
	return nil
}

// DefaultPartitions is num.partitions of the active controller; zero without one.
func (k *Kafka) DefaultPartitions() int {
	if n := k.Nodes[k.Leader]; n != nil {
		return n.defaultPartitions
	}
	return 0
}

// spread places new partitions. It avoids brokers all of whose log directories are cordoned (KIP-1066; measured with Kafka 4.3.1).
func (k *Kafka) spread(from, to, factor int) (replicas [][]int32, _ error) {
	open := slices.DeleteFunc(slices.Sorted(maps.Keys(k.brokers)), func(id int32) bool { return k.configs[id]["cordoned.log.dirs"] == "*" })
	down := without(open, k.Serving())
	if len(open) < factor || len(down) == len(open) {
		return nil, kerr.InvalidReplicationFactor
	}
	for i := from; i < to; i++ {
		replicas = append(replicas, kafkafake.Place(i, factor, without(open, down), down))
	}
	return replicas, nil
}

// Traffic is a time in which producers write to a topic, or a group reads it.
type Traffic struct {
	From, Until time.Time
	Writes      bool
}

func (t Traffic) at(now time.Time) kafka.Use {
	switch {
	case t.Writes:
		return kafka.Use{End: min(now.UnixMilli(), t.Until.UnixMilli())}
	case now.Before(t.Until):
		return kafka.Use{Group: "readers"}
	}
	return kafka.Use{}
}

// Uses cannot say anything about a topic with a partition that waits for a leader (losesLeader in internal/kafka).
func (a admin) Uses(ctx context.Context, topics []string) (map[string]kafka.Use, error) {
	uses := map[string]kafka.Use{}
	err := a.askForEach(ctx, "who uses topics", topics, func(topic string) error {
		if len(a.Kafka.PartitionsOf(topic)) == 0 {
			return kerr.UnknownTopicOrPartition
		}
		if slices.ContainsFunc(a.Kafka.PartitionsOf(topic), func(p *Partition) bool { return p.Leader < 0 && !p.Lost }) {
			return kerr.LeaderNotAvailable
		}
		uses[topic] = a.Kafka.Traffic[topic].at(a.Now())
		return nil
	})
	return uses, err
}

func (a admin) AddPartitions(ctx context.Context, counts map[string]int32) error {
	return a.askForEach(ctx, fmt.Sprintf("more partitions: %v", counts), slices.Collect(maps.Keys(counts)), func(topic string) error {
		err := a.Kafka.GrowTopic(topic, int(counts[topic]))
		if err == nil {
			a.Kafka.Touching(a.Name, topic, TopicGrown)
		}
		return err
	})
}

// GrowTopic adds partitions until a topic has so many.
func (k *Kafka) GrowTopic(topic string, count int) error {
	if err := k.atWork(); err != nil {
		return err
	}
	present := k.PartitionsOf(topic)
	switch {
	case len(present) == 0:
		return kerr.UnknownTopicOrPartition
	case len(present) >= count:
		return kerr.InvalidPartitions
	}
	replicas, err := k.spread(len(present), count, present[0].Factor())
	if err != nil {
		return err
	}
	k.addPartitions(topic, len(present), present[0].MinISR, replicas)
	k.tell()
	return nil
}

func (a admin) DeleteTopics(ctx context.Context, topics map[string][16]byte) error {
	return a.askForEach(ctx, fmt.Sprintf("the end of %d topics", len(topics)), slices.Collect(maps.Keys(topics)), func(name string) error {
		if a.Kafka.topicIDs[name] == topics[name] {
			a.Kafka.Touching(a.Name, name, TopicDeleted)
			a.Kafka.DeleteTopic(name)
		}
		return nil
	})
}

// ConfigureTopic changes the properties that are set on a topic.
func (k *Kafka) ConfigureTopic(name string, c kafka.ConfigChange) {
	k.topics[name] = change(k.topics[name], c.Set, c.Remove)
	value := k.topics[name]["min.insync.replicas"]
	if kafka.IsInternal(name) { // other topics set their own, or scenarios would depend on the number of brokers
		value = cmp.Or(value, k.configs[kafka.ClusterWide]["min.insync.replicas"], "2")
	}
	minISR, _ := strconv.Atoi(value)
	for _, p := range k.Partitions {
		if p.Topic == name {
			p.MinISR = max(minISR, 1)
		}
	}
	k.tell()
}

// DeleteTopic deletes a topic, and its data.
func (k *Kafka) DeleteTopic(name string) {
	for _, p := range k.Partitions {
		if p.Topic == name {
			p.target = nil // its copies end
			for _, id := range p.Replicas {
				k.drop(id, p.partitionName)
			}
		}
	}
	k.tell()
	k.Partitions = slices.DeleteFunc(k.Partitions, func(p *Partition) bool { return p.Topic == name })
	delete(k.topics, name)
	delete(k.topicIDs, name)
}

package kafkafake

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"koperator.dev/koperator/internal/kafka"
)

// CancelReassignments implements kafka.Admin: the partitions go back to the replicas that they had.
func (k *Kafka) CancelReassignments(ctx context.Context, partitions []kafka.TopicPartition) error {
	return k.call(ctx, "CancelReassignments", joinedNames(partitions), func() error {
		k.state.Reassignments = slices.DeleteFunc(slices.Clone(k.state.Reassignments), func(r kafka.Reassignment) bool {
			if !slices.Contains(partitions, r.TopicPartition) {
				return false
			}
			k.withoutReplicas(r.TopicPartition, r.Adding)
			return true
		})
		return nil
	})
}

// Reassign implements kafka.Admin. It is done at once, or never if it adds a broker that is down.
func (k *Kafka) Reassign(ctx context.Context, targets map[kafka.TopicPartition][]int32) error {
	return k.call(ctx, "Reassign", fmt.Sprint(targets), func() (refused error) {
		for i := range k.state.Partitions {
			p := &k.state.Partitions[i]
			if target, isAsked := targets[kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}]; isAsked {
				refused = cmp.Or(refused, k.reassign(p, target))
			}
		}
		return refused
	})
}

func (k *Kafka) reassign(p *kafka.Partition, target []int32) error {
	if err := CheckAssignment(target, k.state.Brokers); err != nil {
		return err
	}
	adding, removing := without(target, p.Replicas...), without(p.Replicas, target...)
	if len(without(adding, k.servingBrokers()...)) > 0 {
		p.Replicas = slices.Concat(target, removing)
		k.state.Reassignments = append(k.state.Reassignments, kafka.Reassignment{
			TopicPartition: kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}, Replicas: p.Replicas, Adding: adding, Removing: removing,
		})
		return nil
	}
	p.Replicas, p.ISR = slices.Clone(target), slices.Clone(target)
	if !slices.Contains(target, p.Leader) {
		p.Leader = target[0]
	}
	return nil
}

func (k *Kafka) withoutReplicas(tp kafka.TopicPartition, ids []int32) {
	gone := func(id int32) bool { return slices.Contains(ids, id) }
	for i := range k.state.Partitions {
		p := &k.state.Partitions[i]
		if p.Topic == tp.Topic && p.Partition == tp.Partition {
			p.Replicas = slices.DeleteFunc(slices.Clone(p.Replicas), gone)
			p.ISR = slices.DeleteFunc(slices.Clone(p.ISR), gone)
		}
	}
}

// TopicConfigs implements kafka.Admin.
func (k *Kafka) TopicConfigs(ctx context.Context, topics []string) (map[string]map[string]string, error) {
	configs := map[string]map[string]string{}
	err := k.call(ctx, "TopicConfigs", strings.Join(topics, " "), func() error {
		for _, topic := range topics {
			if k.hasTopic(topic) {
				configs[topic] = maps.Clone(k.state.TopicConfigs[topic])
			}
		}
		return nil
	})
	return configs, err
}

// AlterTopicConfigs implements kafka.Admin.
func (k *Kafka) AlterTopicConfigs(ctx context.Context, changes map[string]kafka.ConfigChange) error {
	var args []string
	for _, topic := range slices.Sorted(maps.Keys(changes)) {
		args = append(args, topic+": "+propertyArgs(changes[topic].Set, changes[topic].Remove))
	}
	return k.call(ctx, "AlterTopicConfigs", strings.Join(args, "; "), func() error {
		return refusals(slices.Collect(maps.Keys(changes)), func(topic string) (string, error) { return topic, k.configure(topic, changes[topic]) })
	})
}

func (k *Kafka) configure(topic string, change kafka.ConfigChange) error {
	if !k.hasTopic(topic) {
		return nil
	}
	if err := CheckTopicConfig(change.Set); err != nil {
		return err
	}
	config := map[string]string{}
	maps.Copy(config, k.state.TopicConfigs[topic])
	maps.Copy(config, change.Set)
	for _, name := range change.Remove {
		delete(config, name)
	}
	isNewMinISR := config[minISR] != k.state.TopicConfigs[topic][minISR]
	k.state.TopicConfigs[topic] = config
	for i := range k.state.Partitions {
		if p := &k.state.Partitions[i]; p.Topic == topic && isNewMinISR {
			p.MinISR = k.minISROf(topic)
		}
	}
	return nil
}

func (k *Kafka) minISROf(topic string) int {
	value, _ := strconv.Atoi(cmp.Or(k.state.TopicConfigs[topic][minISR], k.state.Configs[kafka.ClusterWide][minISR]))
	return max(value, 1)
}

// Topics implements kafka.Admin.
func (k *Kafka) Topics(ctx context.Context, names []string) (map[string]kafka.Topic, error) {
	topics := map[string]kafka.Topic{}
	err := k.call(ctx, "Topics", strings.Join(names, " "), func() error {
		for i := range k.state.Partitions {
			p := &k.state.Partitions[i]
			if !slices.Contains(names, p.Topic) {
				continue
			}
			topic := topics[p.Topic]
			replicas := k.current(p)
			topic.IsCopying = topic.IsCopying || int(replicas) < len(p.Replicas)
			if topic.Partitions == 0 || replicas < topic.Replicas {
				topic.Replicas = replicas
			}
			topic.MostReplicas = max(topic.MostReplicas, replicas)
			topic.Partitions++
			topic.ID, topic.Config = k.state.TopicIDs[p.Topic], maps.Clone(k.state.TopicConfigs[p.Topic])
			topics[p.Topic] = topic
		}
		return nil
	})
	return topics, err
}

// current counts the replicas of a partition without those that are being added.
func (k *Kafka) current(p *kafka.Partition) int32 {
	count := len(p.Replicas)
	for _, r := range k.state.Reassignments {
		if r.Topic == p.Topic && r.Partition == p.Partition {
			count -= len(r.Adding)
		}
	}
	return int32(count)
}

// CreateTopics implements kafka.Admin. Replicas are placed on the brokers in the order of their ids.
func (k *Kafka) CreateTopics(ctx context.Context, topics ...kafka.NewTopic) error {
	var args []string
	for _, topic := range topics {
		args = append(args, fmt.Sprintf("%s %d %d%s", topic.Name, topic.Partitions, topic.ReplicationFactor, strings.TrimRight(" "+propertyArgs(topic.Config, nil), " ")))
	}
	return k.call(ctx, "CreateTopics", strings.Join(args, "; "), func() error {
		return refusals(topics, func(topic kafka.NewTopic) (string, error) { return topic.Name, k.createTopic(topic) })
	})
}

// refusals does something for each topic, and returns what was refused.
func refusals[T any](topics []T, do func(T) (string, error)) error {
	refused := kafka.Refusals{}
	for _, topic := range topics {
		if name, err := do(topic); err != nil {
			refused[name] = err
		}
	}
	return orNil(refused)
}

func (k *Kafka) createTopic(topic kafka.NewTopic) error {
	for _, p := range k.state.Partitions {
		if err := CheckTopicName(topic.Name, p.Topic); err != nil {
			return err
		}
	}
	if err := CheckTopicConfig(topic.Config); err != nil {
		return err
	}
	replicas := int(max(topic.ReplicationFactor, 1))
	if replicas > len(k.state.Brokers) || !k.anyServing() {
		return kafka.Answer{Code: kerr.InvalidReplicationFactor, Reason: fmt.Sprintf("Unable to replicate the partition %d time(s): The target replication factor of %d cannot be reached because only %d broker(s) are registered.", replicas, replicas, len(k.state.Brokers))}
	}
	k.created++
	k.state.TopicIDs[topic.Name] = [16]byte{0: 1, 14: byte(k.created >> 8), 15: byte(k.created)}
	k.state.TopicConfigs[topic.Name] = maps.Clone(topic.Config)
	k.addPartitions(topic.Name, 0, max(topic.Partitions, 1), replicas)
	return nil
}

func (k *Kafka) servingBrokers() []int32 {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(k.state.Brokers)), func(id int32) bool { return !k.serving(id) })
}

func (k *Kafka) addPartitions(topic string, from, to int32, replicas int) {
	serving := k.servingBrokers()
	fenced := without(slices.Sorted(maps.Keys(k.state.Brokers)), serving...)
	for i := from; i < to; i++ {
		ids := Place(int(i), replicas, serving, fenced)
		k.state.Partitions = append(k.state.Partitions, kafka.Partition{
			Topic: topic, Partition: i, Leader: ids[0], Replicas: ids, ISR: without(ids, fenced...), MinISR: k.minISROf(topic),
		})
	}
	sortPartitions(k.state.Partitions)
}

// Uses implements kafka.Admin. They are as the test sets them.
func (k *Kafka) Uses(ctx context.Context, topics []string) (map[string]kafka.Use, error) {
	uses := map[string]kafka.Use{}
	err := k.call(ctx, "Uses", strings.Join(topics, " "), func() error {
		return refusals(topics, func(topic string) (string, error) {
			switch {
			case !k.hasTopic(topic):
				return topic, kerr.UnknownTopicOrPartition
			case slices.ContainsFunc(k.state.Partitions, func(p kafka.Partition) bool { return p.Topic == topic && p.Leader < 0 }):
				return topic, kerr.LeaderNotAvailable
			}
			uses[topic] = k.state.Uses[topic]
			return topic, nil
		})
	})
	return uses, err
}

// Lags implements kafka.Admin. They are as the test sets them.
func (k *Kafka) Lags(ctx context.Context) (lags []kafka.Lag, err error) {
	err = k.call(ctx, "Lags", "", func() error {
		lags = slices.Clone(k.state.Lags)
		return nil
	})
	return lags, err
}

// Offsets implements kafka.Admin.
func (k *Kafka) Offsets(ctx context.Context, _ []kafka.Partition) (offsets map[kafka.TopicPartition]kafka.Offsets, err error) {
	err = k.call(ctx, "Offsets", "", func() error {
		offsets = maps.Clone(k.state.Offsets)
		return nil
	})
	return offsets, err
}

// Produce implements kafka.Admin.
func (k *Kafka) Produce(ctx context.Context, topic string, _ time.Time, values iter.Seq[[]byte]) error {
	return k.call(ctx, "Produce", topic, func() error {
		k.state.Produced[topic] = slices.AppendSeq(k.state.Produced[topic], values)
		return nil
	})
}

// AddPartitions implements kafka.Admin.
func (k *Kafka) AddPartitions(ctx context.Context, counts map[string]int32) error {
	names := slices.Sorted(maps.Keys(counts))
	return k.call(ctx, "AddPartitions", fmt.Sprint(counts), func() error {
		return refusals(names, func(name string) (string, error) {
			current, replicas := int32(0), 0
			for _, p := range k.state.Partitions {
				if p.Topic == name {
					current, replicas = current+1, len(p.Replicas)
				}
			}
			switch {
			case current == 0:
				return name, kerr.UnknownTopicOrPartition
			case current >= counts[name]:
				return name, kafka.Answer{Code: kerr.InvalidPartitions, Reason: fmt.Sprintf("The topic %s currently has %d partition(s); %d would not be an increase.", name, current, counts[name])}
			}
			k.addPartitions(name, current, counts[name], replicas)
			return name, nil
		})
	})
}

// DeleteTopics implements kafka.Admin.
func (k *Kafka) DeleteTopics(ctx context.Context, topics map[string][16]byte) error {
	return k.call(ctx, "DeleteTopics", strings.Join(slices.Sorted(maps.Keys(topics)), " "), func() error {
		isDeleted := func(topic string) bool {
			id, isAsked := topics[topic]
			return isAsked && k.state.TopicIDs[topic] == id
		}
		k.state.Partitions = slices.DeleteFunc(k.state.Partitions, func(p kafka.Partition) bool { return isDeleted(p.Topic) })
		for name := range topics {
			if isDeleted(name) {
				delete(k.state.TopicConfigs, name)
				delete(k.state.TopicIDs, name)
			}
		}
		return nil
	})
}

func (k *Kafka) hasTopic(name string) bool {
	return slices.ContainsFunc(k.state.Partitions, func(p kafka.Partition) bool { return p.Topic == name })
}

func joinedNames(partitions []kafka.TopicPartition) string {
	parts := make([]string, len(partitions))
	for i, tp := range partitions {
		parts[i] = tp.String()
	}
	return strings.Join(parts, " ")
}

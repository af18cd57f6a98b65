package kafkafake

import (
	"context"
	"maps"
	"sort"

	"koperator.dev/koperator/internal/kafka"
)

// Groups implements kafka.Admin.
func (k *Kafka) Groups(ctx context.Context, isChosen func(string) bool) (groups map[string]*kafka.Group, err error) {
	err = k.call(ctx, "Groups", "", func() error {
		groups = maps.Clone(k.state.Groups)
		maps.DeleteFunc(groups, func(name string, _ *kafka.Group) bool { return !isChosen(name) })
		return nil
	})
	return groups, err
}

// OffsetsAt implements kafka.Admin, for timestamps that never fall.
func (k *Kafka) OffsetsAt(ctx context.Context, partitions []kafka.Partition, timestamp int64) (marks map[kafka.TopicPartition]kafka.Mark, err error) {
	err = k.call(ctx, "OffsetsAt", "", func() error {
		marks = map[kafka.TopicPartition]kafka.Mark{}
		for _, p := range partitions {
			if tp := (kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}); p.Leader >= 0 {
				marks[tp] = markAt(k.state.Timestamps[tp], timestamp)
			}
		}
		return nil
	})
	return marks, err
}

func markAt(log []int64, timestamp int64) kafka.Mark {
	first := sort.Search(len(log), func(i int) bool { return log[i] >= max(timestamp, 1) })
	switch {
	case timestamp == kafka.LogEnd:
		return kafka.Mark{Offset: int64(len(log)), Timestamp: -1}
	case timestamp == kafka.LogStart:
		return kafka.Mark{Offset: int64(first), Timestamp: -1}
	case first == len(log):
		return kafka.Mark{Offset: -1, Timestamp: -1}
	}
	return kafka.Mark{Offset: int64(first), Timestamp: log[first]}
}

// EffectiveConfigs implements kafka.Admin. It knows no defaults.
func (k *Kafka) EffectiveConfigs(ctx context.Context, topics []string, _ ...string) (configs map[string]map[string]string, err error) {
	err = k.call(ctx, "EffectiveConfigs", "", func() error {
		configs = map[string]map[string]string{}
		for _, topic := range topics {
			configs[topic] = maps.Clone(k.state.TopicConfigs[topic])
		}
		return nil
	})
	return configs, err
}

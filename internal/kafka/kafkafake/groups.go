package kafkafake

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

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

// GroupTypes implements kafka.Admin.
func (k *Kafka) GroupTypes(ctx context.Context) (types map[string]string, err error) {
	err = k.call(ctx, "GroupTypes", "", func() error {
		types = maps.Clone(k.state.GroupTypes)
		return nil
	})
	return types, err
}

// GroupConfigs implements kafka.Admin.
func (k *Kafka) GroupConfigs(ctx context.Context, groups []string) (configs map[string]map[string]string, err error) {
	err = k.call(ctx, "GroupConfigs", "", func() error {
		configs = map[string]map[string]string{}
		for _, group := range groups {
			configs[group] = maps.Clone(k.state.GroupConfigs[group])
		}
		return nil
	})
	return configs, err
}

// AlterGroupConfigs implements kafka.Admin. Like Kafka by default, it refuses a lock of more than a minute.
func (k *Kafka) AlterGroupConfigs(ctx context.Context, changes map[string]kafka.ConfigChange) error {
	groups := slices.Sorted(maps.Keys(changes))
	return k.call(ctx, "AlterGroupConfigs", strings.Join(groups, " "), func() error {
		return refusals(groups, func(group string) (string, error) { return group, k.configureGroup(group, changes[group]) })
	})
}

func (k *Kafka) configureGroup(group string, change kafka.ConfigChange) error {
	if lock, _ := strconv.Atoi(change.Set["share.record.lock.duration.ms"]); lock > 60_000 {
		return fmt.Errorf("%w: share.record.lock.duration.ms must be at most 60000", kerr.InvalidConfig)
	}
	config := map[string]string{}
	maps.Copy(config, k.state.GroupConfigs[group])
	maps.Copy(config, change.Set)
	for _, key := range change.Remove {
		delete(config, key)
	}
	if k.state.GroupConfigs == nil {
		k.state.GroupConfigs = map[string]map[string]string{}
	}
	k.state.GroupConfigs[group] = config
	return nil
}

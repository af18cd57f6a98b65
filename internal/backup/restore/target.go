package restore

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/kafkaclient"
	"koperator.dev/koperator/internal/backup/targetplan"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/kafka"
)

// concerns reports whether a topic of the target matters to this restore.
func (r *Restore) concerns(topic string) bool {
	if r.Topic == "" {
		return task.Selection{}.Has(topic)
	}
	return slices.Contains(r.Targets(), topic)
}

// readLogs returns the topics with their settings and offsets. It fails while a partition is offline.
func (r *Restore) readLogs(ctx context.Context) (kafkaclient.Metadata, error) {
	m, err := r.Kafka.Metadata(ctx, r.concerns)
	if err != nil {
		return m, err
	}
	led := kafkaclient.Led(m.Topics)
	starts, startsErr := r.Kafka.Offsets(ctx, led, kafka.LogStart)
	ends, endsErr := r.Kafka.Offsets(ctx, led, kafka.LogEnd)
	if err := errors.Join(startsErr, endsErr, r.Kafka.ReadConfigs(ctx, m.Topics)); err != nil {
		return m, err
	}
	for i, t := range m.Topics {
		for _, p := range t.Placement {
			id := kafka.TopicPartition{Topic: t.Name, Partition: p.Partition}
			if p.Leader < 0 {
				return m, fmt.Errorf("%s-%d has no leader", t.Name, p.Partition)
			}
			m.Topics[i].Partitions = append(m.Topics[i].Partitions, format.Partition{Start: starts[id].Offset, End: ends[id].Offset})
		}
	}
	return m, nil
}

func (r *Restore) readTarget(ctx context.Context) (targetplan.Target, error) {
	m, err := r.readLogs(ctx)
	if err != nil {
		return targetplan.Target{}, err
	}
	target := targetplan.Target{Brokers: m.Brokers, CAs: r.CAs, Topics: map[string]format.Topic{}}
	for _, t := range m.Topics {
		target.Topics[t.Name] = t.Topic
	}
	if target.Defaults, err = r.readDefaults(ctx); err != nil {
		return target, err
	}
	groups, err := r.Kafka.ListGroups(ctx)
	if err != nil {
		return target, err
	}
	target.Groups = slices.Concat(groups.Committers, groups.Queues)
	target.Active = groups.Active
	target.Volumes, err = r.readVolumes(ctx)
	return target, err
}

// readDefaults asks what a new topic would get, without creating one.
func (r *Restore) readDefaults(ctx context.Context) (map[string]string, error) {
	responses, err := r.Kafka.Admin.ValidateCreateTopics(ctx, 1, 1, nil, "koperator-restore-"+r.ID)
	if err != nil {
		return nil, fmt.Errorf("reading the cluster's topic defaults: %w", err)
	}
	// If a policy rejects the probe, all defaults are unknown, and each topic gets its old values explicitly.
	defaults := map[string]string{}
	for _, response := range responses {
		for key, config := range response.Configs {
			defaults[key] = config.MaybeValue()
		}
	}
	return defaults, nil
}

func (r *Restore) readVolumes(ctx context.Context) (volumes []targetplan.Volume, _ error) {
	described, err := r.Kafka.Admin.DescribeAllLogDirs(ctx, nil)
	if err != nil {
		return nil, fmt.Errorf("reading the brokers' volumes: %w", err)
	}
	for _, dir := range described.Sorted() {
		if dir.Err != nil {
			return nil, fmt.Errorf("reading %s of broker %d: %w", dir.Dir, dir.Broker, dir.Err)
		}
		v := targetplan.Volume{Broker: dir.Broker, Path: dir.Dir, Total: dir.TotalBytes, Usable: dir.UsableBytes}
		dir.Topics.Each(func(p kadm.DescribedLogDirPartition) {
			v.Replicas = append(v.Replicas, kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition})
		})
		volumes = append(volumes, v)
	}
	return volumes, nil
}

// placed returns the volumes once the brokers have created all replicas. One without a directory would stay empty.
func (r *Restore) placed(ctx context.Context, p *targetplan.Plan) ([]targetplan.Volume, error) {
	m, metadataErr := r.Kafka.Metadata(ctx, r.concerns)
	volumes, err := r.readVolumes(ctx)
	if err := errors.Join(metadataErr, err); err != nil {
		return nil, err
	}
	hosts := map[kafka.TopicPartition][]int32{}
	for _, v := range volumes {
		for _, replica := range v.Replicas {
			hosts[replica] = append(hosts[replica], v.Broker)
		}
	}
	partitions := map[string]int{}
	for _, t := range m.Topics {
		partitions[t.Name] = len(t.Placement)
		for _, placed := range t.Placement {
			has := hosts[kafka.TopicPartition{Topic: t.Name, Partition: placed.Partition}]
			if i := slices.IndexFunc(placed.Replicas, func(id int32) bool { return !slices.Contains(has, id) }); i >= 0 {
				return nil, fmt.Errorf("broker %d has not created %s-%d", placed.Replicas[i], t.Name, placed.Partition)
			}
		}
	}
	for _, t := range p.Topics {
		if partitions[t.Name] < len(t.Sizes) {
			return nil, fmt.Errorf("topic %s has %d of its %d partitions", t.Name, partitions[t.Name], len(t.Sizes))
		}
	}
	return volumes, nil
}

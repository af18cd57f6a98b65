package kafkaclient

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/kafka"
)

var errIncomplete = errors.New("the response is incomplete")

// Metadata is one broker's view of the cluster.
type Metadata struct {
	ClusterID string
	Brokers   int
	// Racks are by broker. One without a rack is missing.
	Racks map[int32]string
	// Topics are sorted by name.
	Topics []Topic
}

// Topic has no configuration until ReadConfigs adds it, and no offsets.
type Topic struct {
	format.Topic
	UUID [16]byte
	// Placement has each partition's leader and replicas.
	Placement []kmsg.MetadataResponseTopicPartition
}

// Metadata returns the selected topics. Kafka silently omits those that the client may not describe.
func (c *Client) Metadata(ctx context.Context, isSelected func(topic string) bool) (Metadata, error) {
	response, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, c)
	if err != nil {
		return Metadata{}, fmt.Errorf("reading Kafka's metadata: %w", err)
	}
	m := Metadata{ClusterID: ptr.Deref(response.ClusterID, ""), Brokers: len(response.Brokers), Racks: map[int32]string{}}
	for _, b := range response.Brokers {
		if b.Rack != nil {
			m.Racks[b.NodeID] = *b.Rack
		}
	}
	for _, t := range response.Topics {
		name := ptr.Deref(t.Topic, "")
		if !isSelected(name) {
			continue
		}
		if err := kerr.ErrorForCode(t.ErrorCode); err != nil || len(t.Partitions) == 0 {
			return m, fmt.Errorf("reading the metadata of topic %s: %w", name, cmp.Or(err, error(kerr.LeaderNotAvailable)))
		}
		slices.SortFunc(t.Partitions, func(a, b kmsg.MetadataResponseTopicPartition) int { return cmp.Compare(a.Partition, b.Partition) })
		// A reassignment adds replicas to some partitions for a while.
		fewest := slices.MinFunc(t.Partitions, func(a, b kmsg.MetadataResponseTopicPartition) int { return len(a.Replicas) - len(b.Replicas) })
		id := base64.RawURLEncoding.EncodeToString(t.TopicID[:])
		m.Topics = append(m.Topics, Topic{format.Topic{Name: name, ID: id, ReplicationFactor: int16(len(fewest.Replicas))}, t.TopicID, t.Partitions})
	}
	slices.SortFunc(m.Topics, func(a, b Topic) int { return cmp.Compare(a.Name, b.Name) })
	return m, nil
}

// MetadataOffset reads the high watermark of the metadata log.
func (c *Client) MetadataOffset(ctx context.Context) (int64, error) {
	log, err := c.sender().DescribeMetadataLog(ctx)
	if err == nil && log.HighWatermark < 0 { // a new leader does not know it yet
		err = kerr.LeaderNotAvailable
	}
	if err != nil {
		return 0, fmt.Errorf("describing the controller quorum: %w", err)
	}
	return log.HighWatermark, nil
}

// configsPerRequest bounds the memory of a response, which lists every property.
const configsPerRequest = 500

// ReadConfigs adds the configuration to topics.
func (c *Client) ReadConfigs(ctx context.Context, topics []Topic) error {
	for group := range slices.Chunk(topics, configsPerRequest) {
		names := make([]string, len(group))
		for i, t := range group {
			names[i] = t.Name
		}
		described, err := c.sender().DescribeTopicConfigs(ctx, names)
		if err != nil {
			return err
		}
		for i, name := range names {
			configs, exists := described[name]
			if !exists {
				return fmt.Errorf("reading config of topic %s: %w", name, kerr.UnknownTopicOrPartition)
			}
			group[i].Config, group[i].Effective = splitConfigs(configs)
		}
	}
	return nil
}

func splitConfigs(configs []kmsg.DescribeConfigsResponseResourceConfig) (own, effective map[string]string) {
	own, effective = map[string]string{}, map[string]string{}
	for _, config := range configs {
		if config.Value != nil && config.Source == kmsg.ConfigSourceDynamicTopicConfig {
			own[config.Name] = *config.Value
		}
		if config.Value != nil && slices.Contains(format.EffectiveKeys, config.Name) {
			effective[config.Name] = *config.Value
		}
	}
	return own, effective
}

// Offset is a partition's start or high watermark, and its leader's epoch.
type Offset struct {
	Offset      int64
	LeaderEpoch int32
}

// Led returns the partitions that have a leader.
func Led(topics []Topic) (partitions []kafka.TopicPartition) {
	for _, t := range topics {
		for _, p := range t.Placement {
			if p.Leader >= 0 {
				partitions = append(partitions, kafka.TopicPartition{Topic: t.Name, Partition: p.Partition})
			}
		}
	}
	return partitions
}

// Offsets reads kafka.LogStart or kafka.LogEnd. If some partitions fail, the others come with the error.
func (c *Client) Offsets(ctx context.Context, partitions []kafka.TopicPartition, at int64) (map[kafka.TopicPartition]Offset, error) {
	offsets := make(map[kafka.TopicPartition]Offset, len(partitions))
	if len(partitions) == 0 {
		return offsets, nil
	}
	var failure error
	for _, shard := range c.RequestSharded(ctx, kafka.ListOffsetsRequest(partitions, at)) {
		response, _ := shard.Resp.(*kmsg.ListOffsetsResponse)
		if failure = cmp.Or(failure, shard.Err); response == nil {
			continue
		}
		for _, t := range response.Topics {
			for _, p := range t.Partitions {
				if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
					failure = cmp.Or(failure, fmt.Errorf("%s-%d: %w", t.Topic, p.Partition, err))
					continue
				}
				offsets[kafka.TopicPartition{Topic: t.Topic, Partition: p.Partition}] = Offset{p.Offset, p.LeaderEpoch}
			}
		}
	}
	if len(offsets) < len(partitions) {
		return offsets, fmt.Errorf("reading offsets: %w", cmp.Or(failure, errIncomplete))
	}
	return offsets, nil
}

// Sizes returns the bytes of each partition's largest replica. Brokers that do not answer are left out, which only postpones a fresh copy.
func (c *Client) Sizes(ctx context.Context, topics []Topic) map[kafka.TopicPartition]int64 {
	var wanted kadm.TopicsSet
	for _, p := range Led(topics) {
		wanted.Add(p.Topic, p.Partition)
	}
	sizes := map[kafka.TopicPartition]int64{}
	if len(wanted) == 0 {
		return sizes
	}
	described, _ := c.Admin.DescribeAllLogDirs(ctx, wanted)
	for _, dirs := range described {
		dirs.EachPartition(func(p kadm.DescribedLogDirPartition) {
			id := kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}
			sizes[id] = max(sizes[id], p.Size)
		})
	}
	return sizes
}

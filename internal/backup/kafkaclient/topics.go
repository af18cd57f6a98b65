package kafkaclient

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/kafka"
)

// Metadata is one broker's view of the cluster.
type Metadata struct {
	ClusterID string
	Brokers   int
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
	m := Metadata{ClusterID: ptr.Deref(response.ClusterID, ""), Brokers: len(response.Brokers)}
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

// configsPerRequest bounds the memory of a response, which lists every property.
const configsPerRequest = 500

// ReadConfigs adds the configuration to topics.
func (c *Client) ReadConfigs(ctx context.Context, topics []Topic) error {
	for group := range slices.Chunk(topics, configsPerRequest) {
		request, byName := kmsg.NewPtrDescribeConfigsRequest(), map[string]*Topic{}
		for i, t := range group {
			byName[t.Name] = &group[i]
			request.Resources = append(request.Resources, kmsg.DescribeConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: t.Name})
		}
		response, err := request.RequestWith(ctx, c)
		if err != nil {
			return fmt.Errorf("reading topic settings: %w", err)
		}
		for _, resource := range response.Resources {
			if err := kerr.ErrorForCode(resource.ErrorCode); err != nil {
				return fmt.Errorf("reading the settings of topic %s: %w", resource.ResourceName, err)
			}
			if t := byName[resource.ResourceName]; t != nil {
				t.Config, t.Effective = splitConfigs(resource.Configs)
			}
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
	request, indexes := kmsg.NewPtrListOffsetsRequest(), map[string]int{}
	for _, p := range partitions {
		if _, isKnown := indexes[p.Topic]; !isKnown {
			indexes[p.Topic] = len(request.Topics)
			request.Topics = append(request.Topics, kmsg.ListOffsetsRequestTopic{Topic: p.Topic})
		}
		t := &request.Topics[indexes[p.Topic]]
		t.Partitions = append(t.Partitions, kmsg.ListOffsetsRequestTopicPartition{Partition: p.Partition, CurrentLeaderEpoch: -1, Timestamp: at})
	}
	var failure error
	for _, shard := range c.RequestSharded(ctx, request) {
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

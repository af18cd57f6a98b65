package kafka

import (
	"cmp"
	"context"
	"fmt"
	"sync"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// latestOffset is the timestamp that asks ListOffsets for the high watermark.
const latestOffset = -1

// Offsets are the counters from which a partition's traffic follows.
type Offsets struct {
	// End is the high watermark.
	End int64
	// Committed is the sum of the offsets that consumer groups have committed, and Groups their number.
	Committed int64
	Groups    int
}

// Offsets implements Admin. It asks the leaders directly, because kadm would first fetch the metadata of every topic.
func (c *topicAdmin) Offsets(ctx context.Context, partitions []Partition) (map[TopicPartition]Offsets, error) {
	ctx, cancel := c.router.bounded(ctx)
	defer cancel()
	s, err := c.router.current()
	if err != nil {
		return nil, err
	}
	offsets, endErr := c.endOffsets(ctx, partitions)
	commits, err := readCommits(ctx, kadm.NewClient(s.cl))
	for _, group := range commits {
		group.Fetched.Each(func(commit kadm.OffsetResponse) {
			tp := TopicPartition{Topic: commit.Topic, Partition: commit.Partition}
			if o, isKnown := offsets[tp]; isKnown && commit.Err == nil && commit.At >= 0 {
				offsets[tp] = Offsets{End: o.End, Committed: o.Committed + commit.At, Groups: o.Groups + 1}
			}
		})
	}
	if err := cmp.Or(endErr, err, commits.Error()); err != nil {
		return offsets, classified(fmt.Errorf("reading offsets: %w", err))
	}
	return offsets, nil
}

func (c *topicAdmin) endOffsets(ctx context.Context, partitions []Partition) (map[TopicPartition]Offsets, error) {
	ctx, cancel := share(ctx)
	defer cancel()
	var (
		wg      sync.WaitGroup
		mu      sync.Mutex
		failure error
		offsets = make(map[TopicPartition]Offsets, len(partitions))
	)
	for leader, req := range listOffsets(partitions) {
		wg.Go(func() {
			resp, err := c.router.askBroker(ctx, leader, req)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				failure = err
				return
			}
			for _, t := range resp.(*kmsg.ListOffsetsResponse).Topics {
				for _, p := range t.Partitions {
					if p.ErrorCode == 0 {
						offsets[TopicPartition{Topic: t.Topic, Partition: p.Partition}] = Offsets{End: p.Offset}
					}
				}
			}
		})
	}
	wg.Wait()
	return offsets, failure
}

// listOffsets builds a request for each leader.
func listOffsets(partitions []Partition) map[int32]*kmsg.ListOffsetsRequest {
	requests := map[int32]*kmsg.ListOffsetsRequest{}
	for i := range partitions {
		p := &partitions[i]
		if p.Leader < 0 {
			continue
		}
		req := requests[p.Leader]
		if req == nil {
			req = kmsg.NewPtrListOffsetsRequest()
			requests[p.Leader] = req
		}
		if len(req.Topics) == 0 || req.Topics[len(req.Topics)-1].Topic != p.Topic {
			req.Topics = append(req.Topics, kmsg.ListOffsetsRequestTopic{Topic: p.Topic})
		}
		topic, partition := &req.Topics[len(req.Topics)-1], kmsg.NewListOffsetsRequestTopicPartition()
		partition.Partition, partition.Timestamp = p.Partition, latestOffset
		topic.Partitions = append(topic.Partitions, partition)
	}
	return requests
}

package worker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/backup/cursor"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/kafka"
)

const (
	// fetchBudget is shared by the responses of all brokers.
	fetchBudget   = 32 << 20
	largestFetch  = 8 << 20
	smallestFetch = 256 << 10
	// fetchTimeout leaves room for a quota's delay.
	fetchTimeout = time.Minute
)

// fetch is one request to one broker, and its outcome.
type fetch struct {
	broker  int32
	maxWait time.Duration
	parts   []fetchPart
	err     error
}

// fetchPart has copies of what the request needs, because the copier's state changes meanwhile.
type fetchPart struct {
	partition *partition
	cursor    *cursor.Cursor
	name      kafka.TopicPartition
	topicID   [16]byte
	request   kmsg.FetchRequestTopicPartition
	// isOfFollower means that the broker does not lead the partition.
	isOfFollower bool

	response *kmsg.FetchResponseTopicPartition
	// logStart is read for a cursor that is new or out of range.
	logStart *int64
}

// startFetch asks a broker for its partitions, unless it is being asked already.
func (c *copier) startFetch(ctx context.Context, broker int32) {
	if c.fetching[broker] {
		return
	}
	// Kafka fills a response in order, and exceeds the limit only for its first batch. So whoever has waited longest goes first.
	partitions := c.byBroker[broker]
	slices.SortStableFunc(partitions, func(a, b *partition) int { return a.served.Compare(b.served) })
	f, size := &fetch{broker: broker, maxWait: c.step() / 2}, int32(min(max(fetchBudget/len(c.byBroker), smallestFetch), largestFetch))
	for _, p := range partitions {
		if p.isFetching || p.hasFailed {
			continue
		}
		if !c.buffer.HasRoom(p.id) {
			f.maxWait = c.step() / 20 // idle partitions must not keep it waiting after its upload
			continue
		}
		p.isFetching, p.turn = true, p.turn+1
		position, topic := p.Cursors[p.turn%len(p.Cursors)], c.topics[p.id.TopicID]
		request := kmsg.NewFetchRequestTopicPartition()
		request.Partition, request.CurrentLeaderEpoch, request.PartitionMaxBytes = p.id.Partition, p.leaderEpoch, size>>p.halvings
		request.FetchOffset, request.LastFetchedEpoch = position.Next, position.BatchEpoch
		f.parts = append(f.parts, fetchPart{partition: p, cursor: position, name: kafka.TopicPartition{Topic: topic.Name, Partition: p.id.Partition}, topicID: topic.UUID, request: request, isOfFollower: broker != p.leader})
	}
	if len(f.parts) == 0 {
		return
	}
	c.fetching[broker] = true
	go func() {
		f.err = c.send(ctx, f, size)
		select {
		case c.fetched <- f:
		case <-ctx.Done():
		}
	}()
}

// send reads uncommitted records too, so that a hanging transaction cannot stall the backup.
func (s *session) send(ctx context.Context, f *fetch, size int32) error {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	request := kmsg.NewPtrFetchRequest()
	request.MaxWaitMillis, request.MinBytes, request.MaxBytes, request.SessionEpoch = int32(f.maxWait.Milliseconds()), smallestFetch/2, size, -1
	for _, part := range f.parts {
		if part.request.FetchOffset == cursor.Unknown {
			request.MaxWaitMillis = 0
			continue
		}
		if n := len(request.Topics); n == 0 || request.Topics[n-1].TopicID != part.topicID {
			request.Topics = append(request.Topics, kmsg.FetchRequestTopic{Topic: part.name.Topic, TopicID: part.topicID})
		}
		topic := &request.Topics[len(request.Topics)-1]
		topic.Partitions = append(topic.Partitions, part.request)
	}
	if len(request.Topics) > 0 {
		response, err := request.RequestWith(ctx, s.kafka.Broker(int(f.broker)))
		if err == nil {
			err = kerr.ErrorForCode(response.ErrorCode)
		}
		if err != nil {
			return fmt.Errorf("fetching from broker %d: %w", f.broker, err)
		}
		f.assign(response)
	}
	return s.readStarts(ctx, f)
}

func (f *fetch) assign(response *kmsg.FetchResponse) {
	type key struct {
		topicID   [16]byte
		partition int32
	}
	found := make(map[key]*kmsg.FetchResponseTopicPartition, len(f.parts))
	for _, t := range response.Topics {
		for i, p := range t.Partitions {
			found[key{t.TopicID, p.Partition}] = &t.Partitions[i]
		}
	}
	for i, part := range f.parts {
		f.parts[i].response = found[key{part.topicID, part.name.Partition}]
	}
}

func (p fetchPart) needsStart() bool {
	return p.request.FetchOffset == cursor.Unknown || p.response != nil && p.response.ErrorCode == kerr.OffsetOutOfRange.Code
}

func (p fetchPart) isAmiss() bool {
	return p.response == nil || p.response.ErrorCode != 0 || p.response.DivergingEpoch.EndOffset >= 0
}

func (s *session) readStarts(ctx context.Context, f *fetch) error {
	var names []kafka.TopicPartition
	for _, part := range f.parts {
		if part.needsStart() {
			names = append(names, part.name)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, 5*s.step())
	defer cancel()
	starts, err := s.kafka.Offsets(ctx, names, kafka.LogStart)
	for i, part := range f.parts {
		if start, isKnown := starts[part.name]; isKnown {
			f.parts[i].logStart = &start.Offset
		}
	}
	return err
}

// accept moves the cursors, and buffers their records.
func (c *copier) accept(f *fetch) {
	c.fetching[f.broker], c.failure = false, cmp.Or(c.failure, f.err)
	now := c.Clock.Now()
	f.resize()
	for _, part := range f.parts {
		err := c.acceptPart(part, now)
		part.partition.isFetching, part.partition.hasFailed = false, err != nil
		if err != nil && !errors.Is(err, errNoResponse) && !kerr.IsRetriable(err) {
			c.failure = cmp.Or(c.failure, fmt.Errorf("cannot copy %s-%d: %w. To continue without the topic, add it to spec.excludeTopics", part.name.Topic, part.name.Partition, err))
		}
	}
}

// maxHalvings leads from the largest fetch to the smallest.
const maxHalvings = 5

// resize is for a remote tier that cannot deliver a whole fetch within remote.fetch.max.wait.ms. Kafka then returns nothing.
func (f *fetch) resize() {
	isFull := false
	for _, part := range f.parts {
		p, r := part.partition, part.response
		if hasFailed := r == nil || r.ErrorCode != 0; hasFailed {
			continue
		}
		switch {
		case r.HighWatermark <= part.request.FetchOffset:
			p.halvings = 0
		case len(r.RecordBatches) > 0:
			isFull = true // it may have taken the room of the later partitions
		case !isFull:
			p.halvings = min(p.halvings+1, maxHalvings)
		}
	}
}

var errNoResponse = errors.New("no response")

func (c *copier) acceptPart(part fetchPart, now time.Time) error {
	p, r := part.partition, part.response
	switch {
	case part.isOfFollower && part.isAmiss(): // the follower may only be behind
		p.distrustsFollower = true
		return errNoResponse
	case part.logStart != nil:
		p.Seek(part.cursor, *part.logStart, now)
		return nil
	case r == nil || part.needsStart():
		return errNoResponse
	case r.ErrorCode != 0:
		return kerr.ErrorForCode(r.ErrorCode)
	}
	response := cursor.Response{Data: r.RecordBatches, HighWatermark: r.HighWatermark, LeaderEpoch: part.request.CurrentLeaderEpoch, Diverges: r.DivergingEpoch.EndOffset >= 0}
	if part.isOfFollower { // its high watermark lags, and a fresh copy must not take over before it has caught up with the old one
		response.HighWatermark = max(r.HighWatermark, p.Cursors[0].Next)
	}
	tombstoneLife := min(c.topics[p.id.TopicID].Number(format.DeleteRetentionMs, 0), math.MaxInt64/int64(time.Millisecond))
	chunk, data, err := p.Accept(part.cursor, response, time.Duration(tombstoneLife)*time.Millisecond, now)
	if chunk != nil {
		c.buffer.Add(*chunk, data, cursor.LifetimeOf(c.topics[p.id.TopicID].Topic))
	}
	if len(data) > 0 {
		p.served = now
	}
	return err
}

package records

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"
	"k8s.io/utils/clock"
)

// Endless is the end of a span that follows new records.
const Endless = math.MaxInt64

const (
	// A broker answers with one whole batch even if it is larger than these.
	brokerBytes, partitionBytes = 4 << 20, 1 << 20
	// brokersAtOnce bounds the memory of a round.
	brokersAtOnce = 16
	fetchWait     = 200 * time.Millisecond
	// patience is how long a read that ends may make no progress.
	patience = 15 * time.Second
	// lookEvery is how often an endless read looks for new partitions.
	lookEvery = 30 * time.Second
)

// wall times the waits for real brokers.
var wall clock.RealClock

// Reader passes on committed records, in the order of each partition.
//
// It sends its own fetches. franz-go's consumer does not tell its position, so it cannot say that a span has ended whose last offsets
// are aborted or compacted.
type Reader struct {
	*Topic
	// Emit gets the records of one fetch. They are valid until it returns.
	Emit func([]*kgo.Record) error
	// Note gets what the user should know besides.
	Note func(string)

	left Spans
}

// Read returns once every span is read.
func (r *Reader) Read(ctx context.Context, spans Spans) error {
	r.left = maps.Clone(spans)
	isEndless := slices.ContainsFunc(slices.Collect(maps.Values(spans)), func(s Span) bool { return s.To == Endless })
	progressed, looked := wall.Now(), wall.Now()
	for {
		maps.DeleteFunc(r.left, func(_ int32, s Span) bool { return s.From >= s.To })
		if len(r.left) == 0 {
			return nil
		}
		before := maps.Clone(r.left)
		trouble, err := r.round(ctx)
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		if !maps.Equal(before, r.left) {
			progressed = wall.Now()
		}
		if wall.Since(progressed) > patience {
			if !isEndless {
				return r.giveUp(trouble)
			}
			progressed = wall.Now()
			if trouble != nil {
				r.Note("still trying: " + trouble.Error())
			}
		}
		if trouble != nil || wall.Since(looked) > lookEvery {
			looked = wall.Now()
			r.look(ctx, isEndless)
		}
	}
}

func (r *Reader) giveUp(trouble error) error {
	partition := slices.Min(slices.Collect(maps.Keys(r.left)))
	span := r.left[partition]
	return fmt.Errorf("reading offsets %d to %d of %s-%d: %w", span.From, span.To-1, r.Topic.Topic, partition, cmp.Or(trouble, errors.New("the broker returns no records")))
}

// look finds new leaders and partitions. If it fails, the next round fails too.
func (r *Reader) look(ctx context.Context, isEndless bool) {
	select {
	case <-ctx.Done():
	case <-wall.After(fetchWait):
	}
	r.client.ForceMetadataRefresh()
	if r.refresh(ctx) != nil || !isEndless {
		return
	}
	for partition := range r.Partitions {
		if _, isKnown := r.left[partition]; !isKnown && r.isChosen(partition) {
			r.left[partition] = Span{0, Endless}
		}
	}
}

// round fetches once from each leader. Another round may overcome trouble, but not err.
func (r *Reader) round(ctx context.Context) (trouble, err error) {
	requests := r.requests()
	if _, isOffline := requests[-1]; isOffline {
		trouble = kerr.LeaderNotAvailable
		delete(requests, -1)
	}
	for leaders := range slices.Chunk(slices.Collect(maps.Keys(requests)), brokersAtOnce) {
		responses := make([]*kmsg.FetchResponse, len(leaders))
		var fetching errgroup.Group
		for i, leader := range leaders {
			fetching.Go(func() (err error) {
				responses[i], err = requests[leader].RequestWith(ctx, r.client.Broker(int(leader)))
				return err
			})
		}
		trouble = cmp.Or(fetching.Wait(), trouble)
		for _, response := range responses {
			err := r.take(ctx, response)
			if err != nil && !kerr.IsRetriable(err) {
				return nil, err
			}
			trouble = cmp.Or(err, trouble)
		}
	}
	return trouble, nil
}

func (r *Reader) requests() map[int32]*kmsg.FetchRequest {
	requests := map[int32]*kmsg.FetchRequest{}
	for partition, span := range r.left { // in random order, so that each partition comes first in some request
		leader := r.Partitions[partition].Leader
		if requests[leader] == nil {
			request := kmsg.NewPtrFetchRequest()
			request.MaxWaitMillis = int32(fetchWait.Milliseconds())
			request.MinBytes = 1
			request.MaxBytes = brokerBytes
			request.IsolationLevel = 1
			request.Topics = []kmsg.FetchRequestTopic{{Topic: r.Topic.Topic, TopicID: r.ID}}
			requests[leader] = request
		}
		wanted := kmsg.NewFetchRequestTopicPartition()
		wanted.Partition = partition
		wanted.FetchOffset = span.From
		wanted.PartitionMaxBytes = partitionBytes
		topic := &requests[leader].Topics[0]
		topic.Partitions = append(topic.Partitions, wanted)
	}
	return requests
}

// take emits the records of a response, which is nil if the request has failed.
func (r *Reader) take(ctx context.Context, response *kmsg.FetchResponse) (trouble error) {
	if response == nil {
		return nil
	}
	for _, topic := range response.Topics {
		for i := range topic.Partitions {
			err := r.takePartition(ctx, &topic.Partitions[i])
			if err != nil && !kerr.IsRetriable(err) {
				return err
			}
			trouble = cmp.Or(trouble, err)
		}
	}
	return cmp.Or(trouble, kerr.ErrorForCode(response.ErrorCode))
}

var decompressor = kgo.DefaultDecompressor()

func (r *Reader) takePartition(ctx context.Context, answer *kmsg.FetchResponseTopicPartition) error {
	span := r.left[answer.Partition]
	options := kgo.ProcessFetchPartitionOpts{Offset: span.From, IsolationLevel: kgo.ReadCommitted(), Topic: r.Topic.Topic, Partition: answer.Partition}
	fetched, next := kgo.ProcessFetchPartition(options, answer, decompressor, nil)
	if errors.Is(fetched.Err, kerr.OffsetOutOfRange) {
		return r.skipDeleted(ctx, answer.Partition)
	}
	if fetched.Err != nil {
		return fmt.Errorf("reading %s-%d: %w", r.Topic.Topic, answer.Partition, fetched.Err)
	}
	r.left[answer.Partition] = Span{next, span.To}
	wanted := slices.DeleteFunc(fetched.Records, func(record *kgo.Record) bool { return record.Offset >= span.To })
	if len(wanted) == 0 {
		return nil
	}
	return r.Emit(wanted)
}

// skipDeleted continues at the start of a log whose records were deleted during the read.
func (r *Reader) skipDeleted(ctx context.Context, partition int32) error {
	stored, err := r.Stored(ctx)
	if err != nil {
		return err
	}
	span, start := r.left[partition], stored[partition].From
	if start <= span.From {
		return fmt.Errorf("%s-%d no longer reaches offset %d: the topic was recreated or has lost records", r.Topic.Topic, partition, span.From)
	}
	r.Note(fmt.Sprintf("offsets %d to %d of partition %d were deleted before they could be read", span.From, start-1, partition))
	r.left[partition] = Span{start, span.To}
	return nil
}

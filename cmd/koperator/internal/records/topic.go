// Package records reads, writes and deletes the records of a topic, for the kubectl plugin. Reading joins no group and commits nothing.
package records

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/internal/kafka"
)

// Topic is a topic that exists.
type Topic struct {
	client *kgo.Client
	admin  *kadm.Client
	kadm.TopicDetail
	// only is the chosen partition, or AllPartitions.
	only int32
}

// AllPartitions chooses no partition in particular.
const AllPartitions = -1

// Open looks a topic up, and never creates it.
func Open(ctx context.Context, client *kgo.Client, name string, partition int32) (*Topic, error) {
	t := &Topic{client: client, admin: kadm.NewClient(client), only: partition}
	t.Topic = name
	err := t.refresh(ctx)
	if errors.Is(err, kerr.UnknownTopicOrPartition) || errors.Is(err, kerr.InvalidTopicException) {
		visible, _ := t.admin.ListTopics(ctx) // only for the hint
		return nil, NotFound("topic", name, visible.Names())
	}
	if err != nil {
		return nil, err
	}
	if _, exists := t.Partitions[partition]; !exists && partition != AllPartitions {
		return nil, fmt.Errorf("topic %s has no partition %d, only 0 to %d", name, partition, len(t.Partitions)-1)
	}
	return t, nil
}

func (t *Topic) refresh(ctx context.Context) error {
	topics, err := t.admin.ListTopicsWithInternal(ctx, t.Topic)
	if err := cmp.Or(err, topics[t.Topic].Err); err != nil {
		return fmt.Errorf("looking up topic %s: %w", t.Topic, err)
	}
	t.TopicDetail = topics[t.Topic]
	return nil
}

// NotFound suggests the existing names that begin most like the wanted one.
func NotFound(kind, name string, existing []string) error {
	if len(existing) == 0 {
		return fmt.Errorf("there is no %s %q, and you can see no other", kind, name)
	}
	wanted := strings.ToLower(name)
	shared := func(other string) int {
		other = strings.ToLower(other)
		if strings.Contains(other, wanted) {
			return len(wanted)
		}
		n := 0
		for n < min(len(other), len(wanted)) && other[n] == wanted[n] {
			n++
		}
		return n
	}
	slices.SortFunc(existing, func(a, b string) int { return cmp.Or(shared(b)-shared(a), strings.Compare(a, b)) })
	return fmt.Errorf("there is no %s %q. Did you mean one of these: %s", kind, name, strings.Join(existing[:min(len(existing), 5)], ", "))
}

func (t *Topic) isChosen(partition int32) bool { return t.only == AllPartitions || t.only == partition }

// Span is the offsets from From up to, but without, To.
type Span struct{ From, To int64 }

// Spans are by partition.
type Spans map[int32]Span

// Count is the number of offsets. Transactions and compaction make it larger than that of the records.
func (s Spans) Count() (count int64) {
	for _, span := range s {
		count += max(0, span.To-span.From)
	}
	return count
}

// offsets fails unless every chosen partition answers.
func (t *Topic) offsets(listed kadm.ListedOffsets, err error) (map[int32]int64, error) {
	offsets := map[int32]int64{}
	for partition := range t.Partitions {
		if !t.isChosen(partition) {
			continue
		}
		offset, isListed := listed.Lookup(t.Topic, partition)
		if !isListed || offset.Err != nil {
			return nil, fmt.Errorf("reading the offsets of %s-%d: %w", t.Topic, partition, cmp.Or(offset.Err, err, error(kerr.LeaderNotAvailable)))
		}
		offsets[partition] = offset.Offset
	}
	return offsets, nil
}

// Committed returns the offsets that can be read: those before the first open transaction.
func (t *Topic) Committed(ctx context.Context) (Spans, error) {
	return t.spansUntil(ctx, t.admin.ListCommittedOffsets)
}

// Stored returns all offsets.
func (t *Topic) Stored(ctx context.Context) (Spans, error) {
	return t.spansUntil(ctx, t.admin.ListEndOffsets)
}

func (t *Topic) spansUntil(ctx context.Context, listEnds func(context.Context, ...string) (kadm.ListedOffsets, error)) (Spans, error) {
	starts, err := t.offsets(t.admin.ListStartOffsets(ctx, t.Topic))
	if err != nil {
		return nil, err
	}
	ends, err := t.offsets(listEnds(ctx, t.Topic))
	spans := Spans{}
	for partition, end := range ends {
		spans[partition] = Span{starts[partition], end}
	}
	return spans, err
}

// At returns the first offset of each partition that was written at or after a time, or else its end.
func (t *Topic) At(ctx context.Context, at time.Time) (map[int32]int64, error) {
	return t.offsets(t.admin.ListOffsetsAfterMilli(ctx, at.UnixMilli(), t.Topic))
}

// Delete removes the records before the end of each span.
func (t *Topic) Delete(ctx context.Context, spans Spans) error {
	if kafka.IsInternal(t.Topic) {
		return fmt.Errorf("%s is an internal topic, which Kafka needs whole", t.Topic)
	}
	var offsets kadm.Offsets
	for partition, span := range spans {
		offsets.AddOffset(t.Topic, partition, span.To, -1)
	}
	deleted, err := t.admin.DeleteRecords(ctx, offsets)
	err = cmp.Or(err, deleted.Error())
	if errors.Is(err, kerr.PolicyViolation) {
		return fmt.Errorf("%s is compacted, so Kafka deletes none of its records: set cleanup.policy to compact,delete first", t.Topic)
	}
	if err != nil {
		return fmt.Errorf("deleting records: %w", err)
	}
	return nil
}

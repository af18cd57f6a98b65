package groups

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/lag"
)

type logs map[kafka.TopicPartition]*lag.Log

// Measure adds the lag and its age. It reads no record: the age comes from the same probes as the metric's.
func (k Kafka) Measure(ctx context.Context, now time.Time, all ...*Group) error {
	oldest := map[kafka.TopicPartition]int64{}
	for _, g := range all {
		for _, p := range g.Partitions {
			if _, isKnown := oldest[p.key()]; !isKnown {
				oldest[p.key()] = math.MaxInt64
			}
			if p.Offset >= 0 {
				oldest[p.key()] = min(oldest[p.key()], p.Offset)
			}
		}
	}
	found, err := k.bounds(ctx, slices.Collect(maps.Keys(oldest)))
	err = cmp.Or(err, k.probe(ctx, found, oldest, now))
	for _, g := range all {
		g.measure(found, now)
	}
	if err != nil {
		return fmt.Errorf("measuring lag: %w", err)
	}
	return nil
}

func (k Kafka) bounds(ctx context.Context, partitions []kafka.TopicPartition) (logs, error) {
	starts, startErr := k.offsetsAt(ctx, partitions, kafka.LogStart)
	ends, endErr := k.offsetsAt(ctx, partitions, kafka.LogEnd)
	found := logs{}
	for key, end := range ends {
		if start, isKnown := starts[key]; isKnown {
			found[key] = &lag.Log{HasBounds: true, Start: start.Offset, End: end.Offset}
		}
	}
	return found, cmp.Or(startErr, endErr)
}

// probe asks for offsets ever further back in time, until it has passed each log's oldest unread record.
func (k Kafka) probe(ctx context.Context, found logs, oldest map[kafka.TopicPartition]int64, now time.Time) (failure error) {
	pending := slices.DeleteFunc(slices.Collect(maps.Keys(found)), func(key kafka.TopicPartition) bool {
		return kafka.Commit{Offset: oldest[key]}.Unread(found[key].Start, found[key].End) == 0
	})
	for _, at := range (&lag.Facts{Now: now}).ProbeTimes() {
		marks, err := k.offsetsAt(ctx, pending, at.After.UnixMilli())
		failure = cmp.Or(failure, err)
		for key, mark := range marks {
			found[key].AddProbe(at.After, mark)
		}
		pending = slices.DeleteFunc(pending, func(key kafka.TopicPartition) bool {
			_, hasAnswered := marks[key]
			return !hasAnswered || found[key].Reaches(oldest[key])
		})
	}
	return failure
}

func (k Kafka) offsetsAt(ctx context.Context, partitions []kafka.TopicPartition, timestamp int64) (marks map[kafka.TopicPartition]kafka.Mark, failure error) {
	if len(partitions) == 0 {
		return nil, nil
	}
	marks = map[kafka.TopicPartition]kafka.Mark{}
	for _, shard := range k.client.RequestSharded(ctx, kafka.ListOffsetsRequest(partitions, timestamp)) {
		if shard.Err != nil {
			failure = cmp.Or(failure, shard.Err)
			continue
		}
		for _, topic := range shard.Resp.(*kmsg.ListOffsetsResponse).Topics {
			for _, p := range topic.Partitions {
				failure = cmp.Or(failure, kerr.ErrorForCode(p.ErrorCode))
				if p.ErrorCode == 0 {
					marks[kafka.TopicPartition{Topic: topic.Topic, Partition: p.Partition}] = kafka.Mark{Offset: p.Offset, Timestamp: p.Timestamp}
				}
			}
		}
	}
	return marks, failure
}

// measure leaves the group's lag unknown if a partition has not answered, because a part of the sum would look like progress.
func (g *Group) measure(found logs, now time.Time) {
	var total, oldest int64
	isMeasured, isComplete := false, true
	for _, p := range g.Partitions {
		log := found[p.key()]
		if log == nil {
			isComplete = false
			continue
		}
		p.End = &log.End
		if p.Offset < 0 {
			continue
		}
		commit := kafka.Commit{Offset: p.Offset}
		p.Lag = cmp.Or(p.Lag, new(commit.Unread(log.Start, log.End)))
		if g.IsShare() { // its stored start is behind, and most of what follows that is finished
			commit.Offset = max(p.Offset, log.End-*p.Lag)
		}
		if age, isKnown := log.Age(commit, now); isKnown {
			p.AgeSeconds = new(int64(age.Seconds()))
			oldest = max(oldest, *p.AgeSeconds)
		}
		total += *p.Lag
		isMeasured = true
	}
	if isMeasured && isComplete {
		g.Backlog = Backlog{&total, &oldest}
	}
}

// SortByLag puts the largest lag first, and an unknown one last.
func SortByLag(all []*Group) {
	lagOf := func(g *Group) int64 { return *cmp.Or(g.Lag, new(int64(-1))) }
	slices.SortFunc(all, func(a, b *Group) int { return cmp.Or(cmp.Compare(lagOf(b), lagOf(a)), strings.Compare(a.Name, b.Name)) })
}

package groups

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"koperator.dev/koperator/cmd/koperator/internal/records"
	"koperator.dev/koperator/internal/kafka"
)

// Seek is a request to move a group.
type Seek struct {
	Target
	// Topics defaults to those that the group has positions in.
	Topics []string
	// Partition can be records.AllPartitions.
	Partition int32
}

// Plan returns the moves of a seek, and changes nothing.
func (k Kafka) Plan(ctx context.Context, g *Group, s Seek) ([]Move, error) {
	topics := s.topicsOf(g)
	if len(topics) == 0 {
		return nil, fmt.Errorf("group %s has no position yet: add --topic", g.Name)
	}
	if len(topics) > 1 && s.Partition != records.AllPartitions {
		return nil, fmt.Errorf("--partition needs one --topic of %v", topics)
	}
	var all []candidate
	offsets := g.offsets()
	for _, name := range topics {
		topic, err := records.Open(ctx, k.client, name, s.Partition)
		if err != nil {
			return nil, err
		}
		var atTime map[int32]int64
		if !s.Time.IsZero() {
			if atTime, err = topic.At(ctx, s.Time); err != nil {
				return nil, err
			}
		}
		spans, err := topic.Stored(ctx)
		if err != nil {
			return nil, err
		}
		for _, partition := range slices.Sorted(maps.Keys(spans)) {
			key := kafka.TopicPartition{Topic: name, Partition: partition}
			from := offsets(key)
			if g.hasFinished(key) {
				from = spans[partition].To
			}
			all = append(all, candidate{key, from, spans[partition], max(atTime[partition], spans[partition].From)})
		}
	}
	return s.plan(all)
}

func (s Seek) topicsOf(g *Group) []string {
	topics := slices.Clone(s.Topics)
	if len(topics) == 0 {
		for key := range s.Offsets {
			topics = append(topics, key.Topic)
		}
	}
	if len(topics) == 0 {
		for _, p := range g.Partitions {
			topics = append(topics, p.Topic)
		}
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

// offsets looks up the group's positions. It answers -1 for a partition without one.
func (g *Group) offsets() func(kafka.TopicPartition) int64 {
	known := map[kafka.TopicPartition]int64{}
	for _, p := range g.Partitions {
		known[p.key()] = p.Offset
	}
	return func(key kafka.TopicPartition) int64 {
		if offset, isKnown := known[key]; isKnown {
			return offset
		}
		return -1
	}
}

// hasFinished reports whether a queue has no job left in a partition. Kafka's stored start is then still one acknowledgement behind.
func (g *Group) hasFinished(key kafka.TopicPartition) bool {
	return g.IsShare() && slices.ContainsFunc(g.Partitions, func(p *Position) bool { return p.key() == key && p.Lag != nil && *p.Lag == 0 })
}

// Rebase lets moves start where the group has stopped. It refuses a move by a count if the group has gone on, because that would skip
// another record than the one in the preview.
func (s Seek) Rebase(moves []Move, g *Group) ([]Move, error) {
	offsets := g.offsets()
	rebased := slices.Clone(moves)
	for i, m := range moves {
		now := offsets(m.TopicPartition)
		if s.By > 0 && now != m.From {
			return nil, fmt.Errorf("the group has moved from offset %d to %d of %s-%d since the preview, so nothing was changed: run the command again", m.From, now, m.Topic, m.Partition)
		}
		rebased[i].From = now
	}
	return rebased, nil
}

// ErrNotEmpty means that a member has joined, and the group has not moved.
var ErrNotEmpty = errors.New("the group has members")

// Move sets the positions of an empty group.
func (k Kafka) Move(ctx context.Context, g *Group, moves []Move) error {
	var offsets kadm.Offsets
	for _, m := range moves {
		offsets.AddOffset(m.Topic, m.Partition, m.To, -1)
	}
	var err error
	if g.IsShare() {
		altered, requestErr := k.admin.AlterShareGroupOffsets(ctx, g.Name, offsets)
		err = cmp.Or(requestErr, altered.Error())
	} else {
		err = k.admin.CommitAllOffsets(ctx, g.Name, offsets)
	}
	for _, refusal := range []error{kerr.UnknownMemberID, kerr.RebalanceInProgress, kerr.NonEmptyGroup, kerr.IllegalGeneration} {
		if errors.Is(err, refusal) {
			return ErrNotEmpty
		}
	}
	if err != nil {
		return fmt.Errorf("moving group %s: %w", g.Name, err)
	}
	return nil
}

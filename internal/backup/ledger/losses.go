package ledger

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"koperator.dev/koperator/internal/backup/format"
)

// Loss is a topic or a partition whose records only earlier checkpoints have.
type Loss struct {
	// Topic is empty if it is unknown.
	Topic string
	// What says what has happened, such as "orders-0 was truncated".
	What string
	// Before is the last checkpoint that has the records.
	Before time.Time
	// IsDeletion marks a topic whose name is not in use again, so probably nobody misses it.
	IsDeletion bool
}

func (l Loss) String() string { return l.What + " after " + format.Stamp(l.Before) }

// Survivors knows which earlier streams a checkpoint continues.
type Survivors struct {
	ledger *Ledger
	// generations are those that the checkpoint uses, and names has its topics.
	generations map[format.PartitionID]int32
	names       map[string]bool
}

// SurvivorsOf reads a checkpoint's progress.
func SurvivorsOf(c *format.Checkpoint) Survivors {
	s := Survivors{New(c.Progress), map[format.PartitionID]int32{}, map[string]bool{}}
	for _, t := range c.Topics {
		s.names[t.Name] = true
		for i, p := range t.Partitions {
			s.generations[t.Stream(i).PartitionID] = p.Generation
		}
	}
	return s
}

// continues reports whether the checkpoint has a stream's log. A fresh copy of the same log counts.
func (s Survivors) continues(stream format.Stream) bool {
	current, exists := s.generations[stream.PartitionID]
	return exists && !slices.ContainsFunc(s.ledger.Copies(stream.PartitionID), func(c format.Copy) bool {
		return c.IsTruncated && c.Generation > stream.Generation && c.Generation <= current
	})
}

// endOf returns the second of the last checkpoint before a stream's records were lost, or 0 if they were not lost at its end.
func (s Survivors) endOf(stream format.Stream) int64 {
	c := s.ledger.find(stream)
	if c == nil || c.To == c.From || s.continues(stream) {
		return 0
	}
	for _, next := range s.ledger.Copies(stream.PartitionID) {
		if next.Generation <= stream.Generation {
			continue
		}
		if next.IsTruncated {
			break
		}
		if next.Used != 0 {
			return 0
		}
	}
	return c.Used
}

// mostDeletions limits the earlier checkpoints that a plan reads, for a cluster whose topics come and go.
const mostDeletions = 200

// Ends returns the whole seconds in which a checkpoint was the last to have some records, the latest first. omitted stands for the
// older deletions that it leaves out.
func (s Survivors) Ends() (ends []time.Time, omitted []Loss) {
	hasTruncation := map[int64]bool{}
	for id, copies := range s.ledger.copies {
		_, exists := s.generations[id]
		for _, c := range copies {
			end := s.endOf(c.Stream)
			hasTruncation[end] = hasTruncation[end] || exists
		}
	}
	delete(hasTruncation, 0)
	for i, second := range slices.SortedFunc(maps.Keys(hasTruncation), func(a, b int64) int { return cmp.Compare(b, a) }) {
		if i < mostDeletions || hasTruncation[second] {
			ends = append(ends, time.Unix(second, 0))
			continue
		}
		omitted = []Loss{{What: "more topics were deleted or recreated", Before: time.Unix(second, 0), IsDeletion: true}}
	}
	return ends, omitted
}

// LostAfter returns what an earlier checkpoint was the last to have. isTotal means that none of its records has survived.
func (s Survivors) LostAfter(earlier *format.Checkpoint) (losses []Loss, isTotal bool) {
	isTotal = true
	for _, t := range earlier.Topics {
		for i, p := range t.Partitions {
			if p.IsEmpty() {
				continue
			}
			isTotal = isTotal && !s.continues(t.Stream(i))
			if s.endOf(t.Stream(i)) == earlier.Time.Unix() {
				losses = append(losses, s.lossOf(t, i, earlier.Time))
			}
		}
	}
	return slices.Compact(losses), isTotal && len(losses) > 0
}

func (s Survivors) lossOf(t format.Topic, partition int, before time.Time) Loss {
	if _, exists := s.generations[t.Stream(partition).PartitionID]; exists {
		return Loss{Topic: t.Name, What: fmt.Sprintf("%s-%d was truncated", t.Name, partition), Before: before}
	}
	if s.names[t.Name] {
		return Loss{Topic: t.Name, What: t.Name + " was recreated", Before: before}
	}
	return Loss{Topic: t.Name, What: t.Name + " was deleted or excluded", Before: before, IsDeletion: true}
}

// recentRestore is for how long a restored cluster is compared with its origin. Its later losses are in its own ledger.
const recentRestore = 7 * 24 * time.Hour

// LostSince returns the topics of a restore's checkpoint that its cluster lacks, because they were left out, or lost before the first
// copy. Only names and offsets can be compared. known are the losses that were found after that copy.
func LostSince(origin, c *format.Checkpoint, known []Loss) (losses []Loss, isTotal bool) {
	if c.Time.Sub(c.Since) > recentRestore {
		return nil, false
	}
	current := map[string][]format.Partition{}
	for _, t := range c.Topics {
		current[t.Name] = t.Partitions
	}
	isTotal = true
	for _, t := range origin.Topics {
		var hasLost bool
		for i, p := range t.Partitions {
			isContinued := i < len(current[t.Name]) && current[t.Name][i].End >= p.End
			if !p.IsEmpty() {
				hasLost = hasLost || !isContinued
				isTotal = isTotal && !isContinued
			}
		}
		if hasLost && !slices.ContainsFunc(known, func(l Loss) bool { return l.Topic == t.Name }) {
			losses = append(losses, Loss{Topic: t.Name, What: t.Name + " was lost or left out", Before: origin.Time})
		}
	}
	return losses, isTotal && len(losses) > 0
}

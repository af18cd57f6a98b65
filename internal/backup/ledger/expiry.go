package ledger

import (
	"slices"
	"time"

	"koperator.dev/koperator/internal/backup/format"
)

// margin allows for workers' clocks that differ, and for uploads under way.
const margin = time.Hour

// ExpiredCheckpoints returns how many of these sorted keys have expired. The last one before the window stays, because it is the state at
// the window's start. So the latest checkpoint never expires.
func ExpiredCheckpoints(keys []string, windowStart time.Time) int {
	inWindow, _ := slices.BinarySearch(keys, format.KeyAt(format.CheckpointsDir, windowStart))
	return max(0, inWindow-1)
}

// Expiry decides which objects no checkpoint needs.
type Expiry struct {
	before time.Time
	// neededFrom has the first needed offset of each stream that is still known.
	neededFrom map[format.Stream]int64
}

// NewExpiry takes the oldest and the latest checkpoint that are kept. Those in between need nothing else, because a log's start only rises.
func NewExpiry(oldest, latest *format.Checkpoint) Expiry {
	e := Expiry{before: oldest.Time.Add(-margin), neededFrom: map[format.Stream]int64{}}
	for _, c := range latest.Progress.Copies {
		e.neededFrom[c.Stream] = 0
	}
	for _, t := range oldest.Topics {
		for i, p := range t.Partitions {
			e.neededFrom[t.Stream(i)] = p.Start
		}
	}
	return e
}

// IsCandidate reports whether an object is old enough to expire.
func (e Expiry) IsCandidate(key string) bool { return format.TimeOf(key).Before(e.before) }

// Needs reports whether a checkpoint, present or future, needs any of an object's chunks.
func (e Expiry) Needs(chunks []format.Chunk) bool {
	return slices.ContainsFunc(chunks, func(c format.Chunk) bool {
		from, isKnown := e.neededFrom[c.Stream]
		return isKnown && c.To > from
	})
}

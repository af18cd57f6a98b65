package ledger

import (
	"slices"
	"time"

	"koperator.dev/koperator/internal/backup/batch"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/task"
)

// margin allows for workers' clocks that differ, and for uploads under way.
const margin = time.Hour

// RepackAfter is how long an object may keep expired records. Its other records usually follow by then, which saves rewriting it.
const RepackAfter = 7 * 24 * time.Hour

// IsRepackDue takes the time since which an object has expired records, or zero.
func IsRepackDue(staleSince, now time.Time) bool {
	return !staleSince.IsZero() && now.Sub(staleSince) >= RepackAfter
}

// HistoryExpires returns when an earlier history that ends at until is deleted, or zero if it is kept. The current history, which was
// claimed at since, must have a full window first.
func HistoryExpires(w task.Worker, until, since time.Time) time.Time {
	isBeingRestored := !w.Keep.IsZero() && w.Keep.Before(since)
	if w.HistoryRetention == 0 || isBeingRestored {
		return time.Time{}
	}
	return slices.MaxFunc([]time.Time{until.Add(w.HistoryRetention), since.Add(w.Retention)}, time.Time.Compare)
}

// Expiry decides which chunks no checkpoint needs.
type Expiry struct {
	// Before is the time up to which objects are old enough to expire.
	Before time.Time
	// neededFrom has the first needed offset of each stream that is still known.
	neededFrom map[format.Stream]int64
}

// NewExpiry takes the oldest and the latest checkpoint that are kept. Those in between need nothing else, because a log's start only rises.
func NewExpiry(oldest, latest *format.Checkpoint) Expiry {
	e := Expiry{Before: oldest.Time.Add(-margin), neededFrom: map[format.Stream]int64{}}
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

func (e Expiry) isUnneeded(c format.Chunk) bool {
	from, isKnown := e.neededFrom[c.Stream]
	return !isKnown || c.To <= from
}

// Needed returns the chunks that a checkpoint needs, present or future.
func (e Expiry) Needed(chunks []format.Chunk) []format.Chunk {
	return slices.DeleteFunc(slices.Clone(chunks), e.isUnneeded)
}

// HasExpiredBytes reports whether some of the chunks' records may be unneeded.
func (e Expiry) HasExpiredBytes(chunks []format.Chunk) bool {
	return slices.ContainsFunc(chunks, func(c format.Chunk) bool {
		beginsExpired := e.isUnneeded(c) || c.From < e.neededFrom[c.Stream]
		return c.Size > 0 && beginsExpired
	})
}

// Trim verifies a needed chunk, and removes the batches at its start that have expired.
func (e Expiry) Trim(c format.Chunk, data []byte) (format.Chunk, []byte, error) {
	batches, err := c.Batches(data)
	if err != nil {
		return c, nil, err
	}
	for _, b := range batches {
		if b.End() > e.neededFrom[c.Stream] {
			break
		}
		c.From = b.End()
		data = data[len(b):]
	}
	c.Size = int64(len(data))
	c.Checksum = batch.Checksum(data)
	return c, data, nil
}

// Expired returns a number that grows whenever more of some chunks expires: their unneeded offsets, plus the unneeded chunks.
func (e Expiry) Expired(chunks []format.Chunk) (sum int64) {
	for _, c := range chunks {
		if e.isUnneeded(c) {
			sum += c.To - c.From + 1
		} else {
			sum += max(0, e.neededFrom[c.Stream]-c.From)
		}
	}
	return sum
}

// Package cursor decides what a worker fetches next from a partition, and turns Kafka's responses into chunks.
package cursor

import (
	"cmp"
	"errors"
	"hash/fnv"
	"slices"
	"strconv"
	"time"

	"koperator.dev/koperator/internal/backup/batch"
	"koperator.dev/koperator/internal/backup/format"
)

// Unknown is an offset or an epoch that is not known yet.
const Unknown = -1

// Cursor is a worker's position in one stream.
type Cursor struct {
	format.Stream
	// Next is Unknown until Seek is called.
	Next       int64
	BatchEpoch int32

	confirmedEpoch int32
	gap            format.GapReason
	began          time.Time
	size           int64
	// caughtUp is when the stream last had the whole log; zero if it never had.
	caughtUp time.Time
}

// Partition has one cursor, or two during a fresh copy, so that checkpoints continue meanwhile.
type Partition struct {
	// Cursors has the newest generation last.
	Cursors []*Cursor
}

// Share returns which of several workers copies a partition. A topic's partitions go round robin.
func Share(id format.PartitionID, workers int) int {
	return int((hashOf(id.TopicID) + uint64(id.Partition)) % uint64(workers))
}

func hashOf(text string) uint64 {
	hash := fnv.New32a()
	_, _ = hash.Write([]byte(text)) // it never fails
	return uint64(hash.Sum32())
}

// Resume continues where a partition's copies end.
func Resume(id format.PartitionID, copies []format.Copy, now time.Time) *Partition {
	if len(copies) == 0 {
		return &Partition{[]*Cursor{fresh(format.Stream{PartitionID: id, Generation: 1}, now)}}
	}
	newest := copies[len(copies)-1]
	p := &Partition{[]*Cursor{resume(newest)}}
	for _, c := range slices.Backward(copies) {
		if c.Used == 0 {
			continue
		}
		if c.Generation < newest.Generation && c.To > newest.To {
			p.Cursors = slices.Insert(p.Cursors, 0, resume(c))
		}
		break
	}
	return p
}

func fresh(s format.Stream, now time.Time) *Cursor {
	return &Cursor{Stream: s, Next: Unknown, BatchEpoch: Unknown, confirmedEpoch: Unknown, began: now}
}

func resume(c format.Copy) *Cursor {
	cursor := &Cursor{Stream: c.Stream, Next: c.To, BatchEpoch: c.BatchEpoch, confirmedEpoch: c.LeaderEpoch, began: time.Unix(c.Began, 0), size: c.Size}
	if c.Used != 0 {
		cursor.caughtUp = time.Unix(c.Used, 0)
	}
	return cursor
}

// IsConfirmedIn reports whether the leader of an epoch has accepted the position of each cursor.
func (p *Partition) IsConfirmedIn(epoch int32) bool {
	return !slices.ContainsFunc(p.Cursors, func(c *Cursor) bool { return c.Next == Unknown || c.confirmedEpoch != epoch })
}

func (p *Partition) newest() *Cursor { return p.Cursors[len(p.Cursors)-1] }

const (
	// maxGrowth is how many times larger than the log a compacted partition's copy may get. A restore writes the whole copy.
	maxGrowth = 2
	// maxRefreshes limits the generations in one period, each of which every checkpoint lists.
	maxRefreshes = 48
)

// Refresh starts a fresh copy of a compacted partition in the second half of a period, so that deleted keys leave the backup, or earlier
// if the copy has outgrown the log. logSize is 0 if it is unknown.
func (p *Partition) Refresh(period time.Duration, logSize int64, now time.Time) {
	c := p.newest()
	age, stagger := now.Sub(c.began), period/2000*time.Duration(hashOf(c.TopicID+strconv.Itoa(int(c.Partition)))%1000)
	isOutgrown := logSize > 0 && c.size > maxGrowth*logSize && age > period/maxRefreshes
	if len(p.Cursors) == 1 && (isOutgrown || age > period-stagger) {
		p.Cursors = append(p.Cursors, c.successor(now))
	}
}

// Replace starts a fresh copy if the newest one is of this generation, which has lost an object.
func (p *Partition) Replace(generation int32, now time.Time) {
	if c := p.newest(); c.Generation == generation {
		p.Cursors = []*Cursor{p.Cursors[0], c.successor(now)}
	}
}

// isReplaced is for a fetch that was under way during Replace.
func (p *Partition) isReplaced(c *Cursor) bool { return !slices.Contains(p.Cursors, c) }

func (c *Cursor) successor(now time.Time) *Cursor {
	return fresh(format.Stream{PartitionID: c.PartitionID, Generation: c.Generation + 1}, now)
}

// abandon gives up a stream that cannot be continued. A truncation also ends a fresh copy, so that the next one records it.
func (p *Partition) abandon(c *Cursor, gap format.GapReason, now time.Time) {
	if c != p.newest() && gap != format.Truncated {
		p.Cursors = p.Cursors[1:]
		return
	}
	p.Cursors = []*Cursor{p.newest().successor(now)}
	p.newest().gap = gap
}

// Seek takes the log's start offset, for a cursor that is new or out of range.
func (p *Partition) Seek(c *Cursor, logStart int64, now time.Time) {
	if p.isReplaced(c) {
		return
	}
	switch {
	case c.Next == Unknown:
		c.Next = logStart
	case c.Next < logStart:
		c.Next, c.BatchEpoch = logStart, Unknown
		c.gap = cmp.Or(c.gap, format.Expired)
	default: // it is beyond the log's end
		p.abandon(c, format.Truncated, now)
	}
}

// Response is what a leader has returned for a cursor.
type Response struct {
	Data          []byte
	HighWatermark int64
	LeaderEpoch   int32
	// Diverges means that the leader's log does not have the cursor's last batch.
	Diverges bool
}

// Accept moves a cursor past a response's whole batches. It returns them with their chunk, or nil if there is nothing to store.
// tombstoneLife is the topic's delete.retention.ms.
func (p *Partition) Accept(c *Cursor, r Response, tombstoneLife time.Duration, now time.Time) (*format.Chunk, []byte, error) {
	if p.isReplaced(c) {
		return nil, nil, nil
	}
	if r.Diverges {
		p.abandon(c, format.Truncated, now)
		return nil, nil, nil
	}
	chunk, data, err := c.read(r)
	if err != nil {
		return nil, nil, err
	}
	// The log cleaner may have removed tombstones and transaction markers of records that are already copied.
	wasOvertaken := chunk.CompactedUpTo > 0 && !c.caughtUp.IsZero() && now.Sub(c.caughtUp) > tombstoneLife
	if wasOvertaken {
		p.abandon(c, "", now)
		return nil, nil, nil
	}
	isNews := len(data) > 0 || c.gap != "" || r.LeaderEpoch != c.confirmedEpoch
	c.Next, c.BatchEpoch, c.confirmedEpoch, c.gap = chunk.To, chunk.BatchEpoch, r.LeaderEpoch, ""
	c.size += int64(len(data))
	if c.Next >= r.HighWatermark {
		c.caughtUp = now
	}
	// Only the older copy can find that a new leader has lost records.
	hasTakenOver := c == p.newest() && c.Next >= r.HighWatermark && p.Cursors[0].confirmedEpoch == r.LeaderEpoch
	if hasTakenOver {
		p.Cursors = []*Cursor{c}
	}
	if !isNews {
		return nil, nil, nil
	}
	return &chunk, data, nil
}

func (c *Cursor) read(r Response) (format.Chunk, []byte, error) {
	chunk := format.Chunk{Stream: c.Stream, From: c.Next, To: c.Next, BatchEpoch: c.BatchEpoch, LeaderEpoch: r.LeaderEpoch, Gap: c.gap}
	data := r.Data
	for rest := data; ; {
		b, after, err := batch.Next(rest)
		if errors.Is(err, batch.ErrPartial) {
			return chunk, data[:len(data)-len(rest)], nil
		}
		if err != nil {
			return chunk, nil, err
		}
		if rest = after; b.End() <= chunk.From { // remote storage can return earlier batches
			data = rest
			continue
		}
		if b.First() > chunk.To || b.IsCompacted() {
			chunk.CompactedUpTo = r.HighWatermark
		}
		chunk.To, chunk.BatchEpoch = b.End(), b.LeaderEpoch()
	}
}

package cursor_test

import (
	"bytes"
	"testing"
	"time"

	"koperator.dev/koperator/internal/backup/batch"
	"koperator.dev/koperator/internal/backup/cursor"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/testenv/batches"
)

var (
	now = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	id  = format.PartitionID{TopicID: "id"}
)

const day = 24 * time.Hour

func copyOf(generation int32, to int64, used time.Time) format.Copy {
	c := format.Copy{Stream: format.Stream{PartitionID: id, Generation: generation}, To: to, Began: now.Unix()}
	if !used.IsZero() {
		c.Used = used.Unix()
	}
	return c
}

func accept(t *testing.T, p *cursor.Partition, index int, r cursor.Response) (*format.Chunk, []byte) {
	t.Helper()
	chunk, data, err := p.Accept(p.Cursors[index], r, day, now)
	if err != nil {
		t.Fatal(err)
	}
	return chunk, data
}

func TestOnlyNewWholeBatchesAreStored(t *testing.T) {
	p, whole := cursor.Resume(id, []format.Copy{copyOf(1, 5, now)}, now), batches.Join(batches.Plain(5, 7), batches.Plain(7, 8))
	response := bytes.Join([][]byte{batches.Plain(3, 5), whole, batches.Plain(8, 9)[:30]}, nil)
	chunk, data := accept(t, p, 0, cursor.Response{Data: response, HighWatermark: 9})
	if !bytes.Equal(data, whole) || chunk.From != 5 || chunk.To != 8 || chunk.BatchEpoch != batches.LeaderEpoch || chunk.CompactedUpTo != 0 || p.Cursors[0].Next != 8 {
		t.Errorf("got %+v", chunk)
	}
	if chunk, _ := accept(t, p, 0, cursor.Response{HighWatermark: 9}); chunk != nil {
		t.Errorf("an empty response stores %+v", chunk)
	}
	if chunk, _ := accept(t, p, 0, cursor.Response{HighWatermark: 9, LeaderEpoch: 1}); chunk == nil || chunk.LeaderEpoch != 1 {
		t.Errorf("a new leader's confirmation is %+v", chunk)
	}
}

func TestBreaksInALog(t *testing.T) {
	for name, c := range map[string]struct {
		happen     func(*cursor.Partition)
		generation int32
		gap        format.GapReason
	}{
		"expired":        {func(p *cursor.Partition) { p.Seek(p.Cursors[0], 7, now) }, 1, format.Expired},
		"beyond the end": {func(p *cursor.Partition) { p.Seek(p.Cursors[0], 0, now) }, 2, format.Truncated},
		"diverged":       {func(p *cursor.Partition) { accept(t, p, 0, cursor.Response{Diverges: true}) }, 2, format.Truncated},
		"tombstones may be gone": {func(p *cursor.Partition) {
			accept(t, p, 0, cursor.Response{Data: batches.Plain(6, 7), HighWatermark: 9})
		}, 2, ""},
	} {
		p := cursor.Resume(id, []format.Copy{copyOf(1, 5, now.Add(-2*day))}, now)
		if c.happen(p); p.Cursors[0].Next == cursor.Unknown {
			p.Seek(p.Cursors[0], 7, now)
		}
		chunk, _ := accept(t, p, 0, cursor.Response{Data: batches.Plain(7, 9), HighWatermark: 9})
		if len(p.Cursors) != 1 || chunk.Generation != c.generation || chunk.Gap != c.gap || chunk.From != 7 {
			t.Errorf("%s: got %+v", name, chunk)
		}
	}
}

func TestCompactionIsNoted(t *testing.T) {
	for _, b := range []batch.Batch{batches.Plain(6, 7), batches.Compacted(5, 7)} {
		for _, used := range []time.Time{{}, now.Add(-time.Hour)} {
			chunk, _ := accept(t, cursor.Resume(id, []format.Copy{copyOf(1, 5, used)}, now), 0, cursor.Response{Data: b, HighWatermark: 20})
			if chunk == nil || chunk.CompactedUpTo != 20 || chunk.From != 5 {
				t.Errorf("got %+v", chunk)
			}
		}
	}
}

func TestAFreshCopyRunsBesideTheOldOne(t *testing.T) {
	p := cursor.Resume(id, []format.Copy{copyOf(1, 9, now)}, now)
	if p.Refresh(8*day, 0, now.Add(4*day)); len(p.Cursors) != 1 {
		t.Fatal("it starts in the first half of the period")
	}
	p.Refresh(8*day, 0, now.Add(9*day))
	if p.Refresh(8*day, 0, now.Add(30*day)); len(p.Cursors) != 2 {
		t.Fatalf("there are %d cursors", len(p.Cursors))
	}
	p = cursor.Resume(id, []format.Copy{copyOf(1, 3, now), copyOf(2, 9, now), copyOf(3, 4, time.Time{})}, now)
	accept(t, p, 0, cursor.Response{HighWatermark: 9})
	if accept(t, p, 1, cursor.Response{Data: batches.Plain(4, 8), HighWatermark: 9}); len(p.Cursors) != 2 || p.Cursors[0].Generation != 2 {
		t.Fatalf("after a restart, the old copy does not continue: %+v", p.Cursors[0])
	}
	if accept(t, p, 1, cursor.Response{Data: batches.Plain(8, 9), HighWatermark: 9}); len(p.Cursors) != 1 || p.Cursors[0].Generation != 3 {
		t.Errorf("the old copy continues: %+v", p.Cursors[0])
	}
}

func TestACopyThatOutgrowsItsLogIsReplaced(t *testing.T) {
	for _, c := range []struct {
		logSize int64
		age     time.Duration
		cursors int
	}{{99, 5 * time.Hour, 2}, {100, 5 * time.Hour, 1}, {0, 5 * time.Hour, 1}, {1, 3 * time.Hour, 1}} {
		resumed, b := copyOf(1, 9, now), batches.Plain(9, 10)
		resumed.Size = 200 - int64(len(b))
		p := cursor.Resume(id, []format.Copy{resumed}, now)
		accept(t, p, 0, cursor.Response{Data: b})
		if p.Refresh(8*day, c.logSize, now.Add(c.age)); len(p.Cursors) != c.cursors {
			t.Errorf("%+v: got %d cursors", c, len(p.Cursors))
		}
	}
}

func TestWorkersShareATopicEvenly(t *testing.T) {
	counts := map[int]int{}
	for partition := range int32(12) {
		counts[cursor.Share(format.PartitionID{TopicID: "id", Partition: partition}, 3)]++
	}
	if counts[0] != 4 || counts[1] != 4 || counts[2] != 4 {
		t.Errorf("got %v", counts)
	}
}

// A compacted log that has lost its records looks as if its copy had outgrown it, so a fresh copy begins at the same time.
func TestAFreshCopyHidesNoTruncation(t *testing.T) {
	for _, isFreshFirst := range []bool{false, true} {
		p := cursor.Resume(id, []format.Copy{copyOf(1, 1000, now)}, now)
		p.Replace(1, now)
		old, fresh := p.Cursors[0], p.Cursors[1]
		p.Seek(fresh, 0, now)
		if isFreshFirst {
			accept(t, p, 1, cursor.Response{Data: batches.Plain(0, 5), HighWatermark: 5, LeaderEpoch: 1})
		}
		p.Seek(old, 0, now)
		p.Seek(p.Cursors[0], 0, now)
		if chunk, _ := accept(t, p, 0, cursor.Response{Data: batches.Plain(0, 5), HighWatermark: 5, LeaderEpoch: 1}); chunk == nil || chunk.Gap != format.Truncated {
			t.Errorf("with the fresh copy first (%t): got %+v", isFreshFirst, chunk)
		}
	}
}

func TestAReplacedCursorsResponseIsIgnored(t *testing.T) {
	p := cursor.Resume(id, []format.Copy{copyOf(1, 9, now), copyOf(2, 5, time.Time{})}, now)
	underWay := p.Cursors[1]
	p.Replace(2, now)
	p.Replace(2, now)
	chunk, _, err := p.Accept(underWay, cursor.Response{Data: batches.Plain(5, 9), HighWatermark: 9}, day, now)
	p.Seek(underWay, 0, now)
	if chunk != nil || err != nil || len(p.Cursors) != 2 || p.Cursors[0].Generation != 1 || p.Cursors[1].Generation != 3 {
		t.Errorf("got %+v, %v and the cursors %+v", chunk, err, p.Cursors)
	}
}

package ledger_test

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/ledger"
)

var begin = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)

func stream(generation int32) format.Stream {
	return format.Stream{PartitionID: format.PartitionID{TopicID: "id"}, Generation: generation}
}

func chunk(generation int32, from, to int64, changes ...func(*format.Chunk)) format.Chunk {
	c := format.Chunk{Stream: stream(generation), From: from, To: to}
	for _, change := range changes {
		change(&c)
	}
	return c
}

func cut(at time.Time, p format.Partition) *format.Checkpoint {
	return &format.Checkpoint{Time: at, Topics: []format.Topic{{Name: "orders", ID: "id", Partitions: []format.Partition{p}}}}
}

func with(chunks ...format.Chunk) *ledger.Ledger {
	l := ledger.New(format.Progress{})
	l.Apply(format.ObjectKey(begin, 0), chunks)
	return l
}

func TestACheckpointWaitsUntilItsLogIsCopiedExactly(t *testing.T) {
	expired := func(c *format.Chunk) { c.Gap = format.Expired }
	compacted := func(c *format.Chunk) { c.CompactedUpTo = 11 }
	confirmed := func(c *format.Chunk) { c.LeaderEpoch = 1 }
	const waits = -1
	type chunks = []format.Chunk
	for name, c := range map[string]struct {
		chunks     chunks
		partition  format.Partition
		generation int32
	}{
		"nothing copied":                    {nil, format.Partition{End: 10}, waits},
		"empty":                             {nil, format.Partition{Start: 4, End: 4}, 0},
		"copied":                            {chunks{chunk(1, 0, 4), chunk(1, 4, 10)}, format.Partition{End: 10}, 1},
		"one short":                         {chunks{chunk(1, 0, 9)}, format.Partition{End: 10}, waits},
		"copied twice":                      {chunks{chunk(1, 0, 8), chunk(1, 2, 10), chunk(1, 4, 6)}, format.Partition{End: 10}, 1},
		"an object is missing":              {chunks{chunk(1, 0, 4), chunk(1, 5, 10)}, format.Partition{Start: 5, End: 10}, waits},
		"before a gap":                      {chunks{chunk(1, 0, 4), chunk(1, 5, 10, expired)}, format.Partition{Start: 4, End: 10}, waits},
		"after a gap":                       {chunks{chunk(1, 0, 4), chunk(1, 5, 10, expired)}, format.Partition{Start: 5, End: 10}, 1},
		"a later record has replaced a key": {chunks{chunk(1, 0, 12, compacted)}, format.Partition{End: 10}, waits},
		"compacted before the cut":          {chunks{chunk(1, 0, 12, compacted)}, format.Partition{End: 11}, 1},
		"a new leader":                      {chunks{chunk(1, 0, 10)}, format.Partition{End: 10, LeaderEpoch: 1}, waits},
		"a new leader has confirmed it":     {chunks{chunk(1, 0, 10), chunk(1, 10, 10, confirmed)}, format.Partition{End: 10, LeaderEpoch: 1}, 1},
		"a fresh copy is behind":            {chunks{chunk(1, 0, 10), chunk(2, 0, 5)}, format.Partition{End: 10}, 1},
		"a fresh copy has caught up":        {chunks{chunk(2, 0, 10), chunk(1, 0, 10)}, format.Partition{End: 10}, 2},
	} {
		l, checkpoint, got := with(c.chunks...), cut(begin, c.partition), int32(waits)
		if l.Missing(checkpoint) == "" {
			l.Complete(checkpoint, time.Time{})
			got = checkpoint.Topics[0].Partitions[0].Generation
		}
		if got != c.generation {
			t.Errorf("%s: generation %d, want %d", name, got, c.generation)
		}
	}
}

func TestCheckpointsNeverReturnToAnOlderGeneration(t *testing.T) {
	l := with(chunk(1, 0, 20), chunk(2, 0, 10))
	l.Complete(cut(begin, format.Partition{End: 10}), time.Time{})
	if l.Missing(cut(begin, format.Partition{End: 20})) == "" {
		t.Error("generation 1 is used after generation 2")
	}
}

func TestAnOfflinePartitionEndsWhereItsCopyDoes(t *testing.T) {
	l := with(chunk(1, 0, 12))
	l.Complete(cut(begin, format.Partition{Start: 3, End: 10}), time.Time{})
	offline := cut(begin, format.Partition{Offline: true})
	l.Complete(offline, time.Time{})
	if got := offline.Topics[0].Partitions[0]; got != (format.Partition{Generation: 1, Start: 3, End: 12, Offline: true}) {
		t.Errorf("got %+v", got)
	}
}

func TestGapsAreRecordedOnce(t *testing.T) {
	chunks := []format.Chunk{chunk(1, 0, 4), chunk(1, 6, 8, func(c *format.Chunk) { c.Gap = format.Expired }), chunk(2, 6, 7, func(c *format.Chunk) { c.Gap = format.Truncated })}
	l := with(chunks...)
	again := ledger.New(l.Progress())
	if again.Apply(format.ObjectKey(begin, 0), chunks); !reflect.DeepEqual(again.Progress(), l.Progress()) {
		t.Errorf("an object that is applied again changes %+v to %+v", l.Progress(), again.Progress())
	}
	l.NameGaps(cut(begin, format.Partition{}).Topics)
	if len(l.Gaps) != 2 || l.Gaps[0].String() != "orders-0 at 2027-01-01T00:00:00Z: offsets 4 to 5 were deleted before they were copied" {
		t.Errorf("the gaps are %v", l.Gaps)
	}
}

func TestExpiry(t *testing.T) {
	l, day := with(chunk(1, 0, 5), chunk(2, 0, 10)), 24*time.Hour
	oldest := cut(begin.Add(day), format.Partition{Start: 4, End: 10})
	l.Complete(oldest, time.Time{})
	l.Apply(format.ObjectKey(begin.Add(day), 0), []format.Chunk{chunk(3, 4, 6)})
	latest := cut(begin.Add(2*day), format.Partition{Start: 9, End: 10})
	l.Complete(latest, oldest.Time)
	expiry := ledger.NewExpiry(oldest, latest)
	for c, isNeeded := range map[format.Chunk]bool{chunk(1, 0, 5): false, chunk(2, 0, 4): false, chunk(2, 3, 5): true, chunk(3, 0, 1): true} {
		if (len(expiry.Needed([]format.Chunk{chunk(1, 0, 1), c})) == 1) != isNeeded {
			t.Errorf("%+v: want needed = %v", c, isNeeded)
		}
	}
	if !expiry.Before.After(begin) || expiry.Before.After(oldest.Time.Add(-time.Minute)) {
		t.Error("only objects well before the oldest checkpoint may expire")
	}
}

func TestSomeCheckpointsCompleteHoweverLargeTheLag(t *testing.T) {
	for _, lag := range []int64{0, 3, 1000} {
		var pending ledger.Pending
		var ends []int64
		for end := int64(1); end <= 4*lag+4; end++ {
			pending.Add(cut(begin, format.Partition{End: end}))
			if c, _ := pending.Take(with(chunk(1, 0, max(0, end-lag)))); c != nil {
				ends = append(ends, c.Topics[0].Partitions[0].End)
			}
		}
		if len(ends) < 3 || !slices.IsSorted(ends) || lag == 1000 && len(ends) > 20 {
			t.Errorf("with a lag of %d, these completed: %v", lag, ends)
		}
	}
}

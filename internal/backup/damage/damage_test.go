package damage_test

import (
	"fmt"
	"testing"
	"time"

	"koperator.dev/koperator/internal/backup/damage"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/task"
)

func stream(generation int32) format.Stream {
	return format.Stream{PartitionID: format.PartitionID{TopicID: "id"}, Generation: generation}
}

func chunk(generation int32, from, to int64) format.Chunk {
	return format.Chunk{Stream: stream(generation), From: from, To: to}
}

// at returns a checkpoint at a second. Generation 0 leaves the topic out.
func at(second int64, generation int32, start, end int64, copies ...format.Copy) *format.Checkpoint {
	c := &format.Checkpoint{Time: time.Unix(second, 0), Progress: format.Progress{Copies: copies}}
	if generation > 0 {
		c.Topics = []format.Topic{{Name: "orders", ID: "id", Partitions: []format.Partition{{Generation: generation, Start: start, End: end}}}}
	}
	return c
}

func copied(generation int32, from, to, used int64) format.Copy {
	return format.Copy{Stream: stream(generation), From: from, To: to, Used: used}
}

func TestHoles(t *testing.T) {
	type chunks = []format.Chunk
	oldest, latest := at(10, 1, 10, 20), at(90, 1, 30, 50, copied(1, 0, 50, 90))
	for name, c := range map[string]struct {
		latest           *format.Checkpoint
		present, corrupt chunks
		want             string
	}{
		"intact, in any order":          {latest, chunks{chunk(1, 40, 50), chunk(1, 10, 25), chunk(1, 20, 40)}, nil, ""},
		"Kafka still has the records":   {latest, chunks{chunk(1, 10, 30), chunk(1, 31, 50)}, nil, "1: 30-31 true"},
		"Kafka has deleted them":        {latest, chunks{chunk(1, 10, 29), chunk(1, 30, 50)}, nil, "1: 29-30 false"},
		"the oldest object is gone":     {latest, chunks{chunk(1, 11, 50)}, nil, "1: 10-11 false"},
		"the newest object is gone":     {latest, chunks{chunk(1, 0, 49)}, nil, "1: 49-50 true"},
		"two are gone":                  {latest, chunks{chunk(1, 0, 12), chunk(1, 14, 40), chunk(1, 45, 50)}, nil, "1: 12-45 true"},
		"a chunk is corrupted":          {latest, chunks{chunk(1, 0, 50)}, chunks{chunk(1, 5, 15)}, "1: 10-15 false"},
		"an expired chunk is corrupted": {latest, chunks{chunk(1, 0, 50)}, chunks{chunk(1, 5, 10)}, ""},
		"a gap is no hole":              {at(90, 1, 40, 50, copied(1, 40, 50, 90)), chunks{chunk(1, 10, 20), chunk(1, 40, 50)}, nil, ""},
		"before a gap":                  {at(90, 1, 40, 50, copied(1, 40, 50, 90)), chunks{chunk(1, 40, 50)}, nil, "1: 10-20 false"},
		"it was copied again":           {at(90, 2, 0, 50, copied(1, 0, 40, 80), copied(2, 0, 50, 90)), chunks{chunk(1, 0, 30), chunk(2, 0, 50)}, nil, "1: 30-40 false"},
		"in a copy that is under way":   {at(90, 1, 0, 50, copied(1, 0, 50, 90), copied(2, 0, 20, 0)), chunks{chunk(1, 0, 50), chunk(2, 5, 20)}, nil, "2: 0-5 true"},
		"in a copy that has expired":    {at(90, 0, 0, 0, copied(7, 0, 50, 9)), nil, nil, ""},
		"in a deleted topic":            {at(90, 0, 0, 0, copied(1, 0, 50, 10)), chunks{chunk(1, 0, 15)}, nil, "1: 15-50 false"},
	} {
		present, got := damage.Coverage{}, ""
		present.Add(c.present...)
		for _, h := range damage.Holes(oldest, c.latest, present, []format.CorruptFile{{Chunks: c.corrupt}}) {
			got += fmt.Sprintf("%d: %d-%d %t", h.Generation, h.From, h.To, h.NeedsCopy)
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

var holes = []format.Hole{{Stream: stream(2), From: 10, To: 20, Topic: "orders", Existed: time.Unix(50, 0)}}

func TestWhichCheckpointsAHoleAffects(t *testing.T) {
	for want, checkpoints := range map[string][]*format.Checkpoint{
		"true false false": {at(1, 0, 0, 0), at(60, 1, 0, 99), at(60, 2, 0, 10)},
		"false true false": {at(60, 2, 0, 11), at(60, 2, 19, 99)},
		"false false true": {at(60, 2, 20, 99), at(60, 3, 0, 99), at(60, 0, 0, 0)},
	} {
		for _, c := range checkpoints {
			if got := fmt.Sprint(damage.Precedes(c, holes), damage.Affects(c, holes), damage.Follows(c, holes)); got != want {
				t.Errorf("%+v: got %s, want %s", c, got, want)
			}
		}
	}
}

func TestOnlyGrowingDamageIsNew(t *testing.T) {
	shrunk, grown := []format.Hole{{Stream: stream(2), From: 15, To: 20}}, []format.Hole{{Stream: stream(2), From: 15, To: 21}}
	if damage.IsNew(shrunk, holes) || !damage.IsNew(grown, holes) {
		t.Error("expiry would raise the alert again, or more damage would not")
	}
}

func TestDescribe(t *testing.T) {
	ongoing, ended := damage.Extent{Affected: 3, Before: time.Unix(1, 0)}, damage.Extent{Affected: 3, After: time.Unix(2, 0)}
	truncated := copied(3, 0, 5, 90)
	truncated.IsTruncated = true
	const lost = ", so 3 checkpoints cannot restore orders-0 (offsets 10 to 19). Checkpoints "
	for _, c := range []struct {
		corrupt []format.CorruptFile
		extent  damage.Extent
		latest  *format.Checkpoint
		want    string
	}{
		{nil, damage.Extent{}, at(90, 2, 0, 10), ""},
		{
			[]format.CorruptFile{{Key: format.CheckpointKey(time.Unix(5, 0))}}, damage.Extent{}, at(90, 2, 0, 10),
			"these checkpoints are corrupted, and all others are intact: 1970-01-01T00:00:05Z",
		},
		{
			nil, ongoing, at(90, 2, 15, 30),
			"a file is missing" + lost + "until 1970-01-01T00:00:01Z are intact. Kafka no longer has orders-0 (offsets 10 to 14): bring the file back if you can. What Kafka still has is being copied again",
		},
		{
			[]format.CorruptFile{{Key: "data/a", Chunks: []format.Chunk{chunk(2, 0, 10)}}, {Key: "data/b", Chunks: []format.Chunk{chunk(2, 10, 20)}}}, ended, at(90, 3, 25, 30, copied(3, 0, 30, 90)),
			"data/b is corrupted" + lost + "from 1970-01-01T00:00:02Z are intact",
		},
		{
			nil, ended, at(90, 3, 0, 5, truncated),
			"a file is missing" + lost + "from 1970-01-01T00:00:02Z are intact. Kafka no longer has orders-0 (offsets 10 to 19): bring the file back if you can",
		},
	} {
		if got := damage.Describe(format.Findings{Holes: holes, Corrupt: c.corrupt}, c.extent, c.latest); got != c.want {
			t.Errorf("got  %s\nwant %s", got, c.want)
		}
	}
}

func TestSchedules(t *testing.T) {
	for cost, want := range map[int]time.Duration{3: 2 * time.Minute, 1005: 6 * time.Hour, 20_000: 24 * time.Hour} {
		if got := damage.Pause(cost, 30*time.Second); got != want {
			t.Errorf("after %d requests, the pause is %s, want %s", cost, got, want)
		}
	}
	v := task.Verification{Every: 1000 * time.Second, MaxRate: 20 << 20}
	for size, want := range map[int64]time.Duration{1: 40 * time.Second, 8000 << 20: 4 * time.Second, 1 << 40: 2 * time.Second} {
		if got := damage.ReadTime(v, damage.Steady, size, 40<<20); got != want {
			t.Errorf("in a backup of %d bytes, 40 MiB take %s, want %s", size, got, want)
		}
	}
}

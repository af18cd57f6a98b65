package archive_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/restore"
	"koperator.dev/koperator/internal/backup/store"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/testenv/batches"
)

var begin = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)

func day(n int) time.Time { return begin.Add(time.Duration(n) * 24 * time.Hour) }

func topic(start, end int64) format.Topic {
	return format.Topic{Name: "orders", ID: "id", Partitions: []format.Partition{{Generation: 1, Start: start, End: end}}}
}

// backup has two offsets in each of four daily objects. The second is written by two workers. Each day's checkpoint starts a day earlier.
type backup struct {
	archive.Archive
	dir                  store.Dir
	objects, checkpoints []string
}

func newBackup(t *testing.T) *backup {
	b := &backup{dir: store.Dir(t.TempDir())}
	b.Archive = archive.Archive{Reader: b.dir}
	stream, other := topic(0, 0).Stream(0), format.Stream{Generation: 9}
	for n := range 4 {
		from := int64(2 * n)
		chunk := batches.NewChunk(stream, from, batches.Plain(from, from+1), batches.Plain(from+1, from+2))
		if n == 1 {
			batches.WriteObject(t, b.dir, day(n).Add(-time.Second), batches.NewChunk(stream, 1, batches.Plain(1, 2), batches.Plain(2, 3)))
		}
		b.objects = append(b.objects, batches.WriteObject(t, b.dir, day(n), batches.NewChunk(other, 0, batches.Plain(0, 9)), chunk))
		b.checkpoints = append(b.checkpoints, batches.WriteCheckpoint(t, b.dir, &format.Checkpoint{
			Time: day(n).Add(2 * time.Hour), Topics: []format.Topic{topic(max(0, from-2), from+2)}, Progress: format.Progress{Copies: []format.Copy{{Stream: stream}}},
		}))
	}
	return b
}

func (b *backup) replay(t *testing.T, start, end int64) (offsets []int64, _ error) {
	err := b.Replay(t.Context(), archive.RangesOf(topic(start, end)), "", func(_ store.File, pieces []archive.Piece) error {
		for _, p := range pieces {
			for _, found := range p.Batches {
				offsets = append(offsets, found.First())
			}
		}
		return nil
	})
	return offsets, err
}

func (b *backup) verify(t *testing.T) archive.Verdict {
	v, err := b.Verify(t.Context(), func(int64, int64) {})
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestReplayReturnsEachBatchOnce(t *testing.T) {
	if got, err := newBackup(t).replay(t, 1, 7); err != nil || !slices.Equal(got, []int64{1, 2, 3, 4, 5, 6}) {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestDamage(t *testing.T) {
	flip := func(position func(size int) int) func(string) error {
		return func(path string) error {
			data, _ := os.ReadFile(path)
			data[position(len(data))] ^= 1
			return os.WriteFile(path, data, 0o600)
		}
	}
	for want, damage := range map[string]func(path string) error{
		"an object is missing": os.Remove,
		"wrong checksum":       flip(func(size int) int { return size - 1 }),
		"does not begin with":  flip(func(int) int { return 0 }),
	} {
		b := newBackup(t)
		if v := b.verify(t); len(v.Problems) > 0 || v.Objects != 5 || v.Checkpoints != 4 {
			t.Fatalf("an intact backup: %+v", v)
		}
		if err := damage(filepath.Join(string(b.dir), b.objects[2])); err != nil {
			t.Fatal(err)
		}
		if got, err := b.replay(t, 2, 8); !archive.IsLost(err) || !strings.Contains(err.Error(), want) || slices.Max(append(got, 0)) > 3 {
			t.Errorf("got %v and %v, want %s", got, err, want)
		}
		if _, err := b.replay(t, 6, 8); err != nil {
			t.Errorf("%s, but it is not needed: %v", want, err)
		}
		if v := b.verify(t); v.Broken != 2 || v.LatestIntact != b.checkpoints[1] || !strings.Contains(fmt.Sprint(v.Problems), "orders-0 from offset 4") {
			t.Errorf("%s: %+v", want, v)
		}
	}
}

func TestExpiryLeavesEveryCheckpointIntact(t *testing.T) {
	b := newBackup(t)
	foreign := format.ObjectsDir + "0-notes.txt"
	if err := b.dir.Write(t.Context(), foreign); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ day, checkpoints, objects int }{{0, 4, 5}, {3, 2, 4}, {1000, 1, 2}} {
		if _, err := archive.Expire(t.Context(), b.dir, day(c.day), day(c.day), func(archive.Expired) {}); err != nil {
			t.Fatal(err)
		}
		if v := b.verify(t); len(v.Problems) > 0 || v.Checkpoints != c.checkpoints || v.Objects != c.objects {
			t.Errorf("with a window from day %d: %+v", c.day, v)
		}
	}
	if _, err := b.Read(t.Context(), foreign, 0, 0); err != nil {
		t.Error(err)
	}
}

func TestChoose(t *testing.T) {
	first, last := begin.Add(300*time.Millisecond), begin.Add(30*time.Second+300*time.Millisecond)
	dir := store.Dir(t.TempDir())
	for _, at := range []time.Time{first, last} {
		batches.WriteCheckpoint(t, dir, &format.Checkpoint{Time: at})
	}
	for at, want := range map[time.Time]time.Time{
		{}: last, begin: {}, format.RoundUp(first): first, last.Add(-1): first, last: last, format.RoundUp(last): last, last.Add(time.Second): {},
	} {
		point, err := archive.Open(t.Context(), dir, at)
		got := cmp.Or(point.Checkpoint, &format.Checkpoint{}).Time
		if !got.Equal(want) || want.IsZero() && !strings.Contains(fmt.Sprint(err), "2027-01-01T00:00:01Z to 2027-01-01T00:00:31Z") {
			t.Errorf("%s: got %s, %v", at, got, err)
		}
	}
}

func TestADamagedTopicCanBeLeftOut(t *testing.T) {
	b := newBackup(t)
	for exclude, want := range map[string]string{"orders": "0 <nil>", "order": "no topic order"} {
		job, err := restore.Open(t.Context(), b.Archive, task.Restore{Exclude: []string{exclude}})
		if got := fmt.Sprint(len(job.Checkpoint.Topics), err); !strings.Contains(got, want) {
			t.Errorf("without %s: got %s, want %s", exclude, got, want)
		}
	}
}

func TestACheckpointUsesNoObjectOfAnEarlierClaim(t *testing.T) {
	b := newBackup(t)
	again := batches.NewChunk(topic(0, 0).Stream(0), 0, batches.Plain(0, 8))
	batches.WriteObject(t, b.dir, day(5), again)
	batches.WriteCheckpoint(t, b.dir, &format.Checkpoint{Time: day(6), Since: day(5), Topics: []format.Topic{topic(0, 8)}})
	job, err := restore.Open(t.Context(), b.Archive, task.Restore{})
	if err != nil {
		t.Fatal(err)
	}
	b.Archive = job.Archive
	if got, err := b.replay(t, 0, 8); err != nil || !slices.Equal(got, []int64{0}) {
		t.Errorf("got batches at %v (%v), want the one of the new claim", got, err)
	}
}

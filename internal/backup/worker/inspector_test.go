package worker

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/utils/clock"

	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/batch"
	"koperator.dev/koperator/internal/backup/damage"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/store"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/testenv/batches"
)

const (
	testInterval = 30 * time.Second
	testPeriod   = 12 * time.Hour
)

// inspected is a backup of one partition, in which each object has one offset and is followed by a checkpoint.
type inspected struct {
	*testing.T
	store.Dir
	inspector   *inspector
	latest      *format.Checkpoint
	objects     []string
	checkpoints []string
	suspects    task.Suspects
	// apart is the time between two objects.
	apart time.Duration
	// archived cannot be read, and read counts the bytes of the other objects.
	archived string
	read     atomic.Int64
}

// inspect runs a story on a fake clock.
func inspect(t *testing.T, story func(*inspected)) {
	t.Helper()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		b := &inspected{T: t, Dir: store.Dir(dir)}
		b.restart()
		story(b)
	})
}

func (b *inspected) Read(ctx context.Context, key string, position, size int64) ([]byte, error) {
	if key == b.archived {
		return nil, store.ErrArchived
	}
	if strings.HasPrefix(key, format.ObjectsDir) {
		b.read.Add(size)
	}
	return b.Dir.Read(ctx, key, position, size)
}

// Write refuses catalogs, as a nearly full destination would.
func (b *inspected) Write(ctx context.Context, key string, parts ...[]byte) error {
	if strings.HasPrefix(key, format.CatalogDir) {
		return syscall.ENOSPC
	}
	return b.Dir.Write(ctx, key, parts...)
}

func (b *inspected) must(err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

func (b *inspected) restart() {
	w := &Worker{Clock: clock.RealClock{}}
	w.Worker = task.Worker{Interval: testInterval, Verification: task.Verification{Every: testPeriod}, Suspects: b.suspects}
	w.status.clock = w.Clock
	w.status.report = func(task.Report) {}
	b.inspector = newInspector(&session{Worker: w})
}

func (b *inspected) put(key string, content []byte) {
	path := filepath.Join(string(b.Dir), key)
	b.must(os.MkdirAll(filepath.Dir(path), 0o700))
	b.must(os.WriteFile(path, content, 0o600))
}

func (b *inspected) add(count, size int) {
	for range count {
		time.Sleep(cmp.Or(b.apart, time.Second))
		offset := int64(len(b.objects))
		topic := format.Topic{Name: "orders", ID: "id", Partitions: []format.Partition{{Generation: 1, End: offset + 1}}}
		data := batches.Sized(offset, size)
		header, err := format.Header([]format.Chunk{{Stream: topic.Stream(0), From: offset, To: offset + 1, Size: int64(len(data)), Checksum: batch.Checksum(data)}})
		b.must(err)
		now := time.Now().UTC()
		key := format.ObjectKey(now, 0)
		b.put(key, append(header, data...))
		progress := format.Progress{LastObject: key, Copies: []format.Copy{{Stream: topic.Stream(0), To: offset + 1}}}
		b.latest = &format.Checkpoint{Version: format.Version, Time: now, Topics: []format.Topic{topic}, Progress: progress}
		packed, err := format.Pack(b.latest)
		b.must(err)
		b.put(format.CheckpointKey(now), packed)
		b.objects = append(b.objects, key)
		b.checkpoints = append(b.checkpoints, format.CheckpointKey(now))
	}
}

// flip corrupts or repairs a byte of each file. A negative position counts from the end.
func (b *inspected) flip(position int, keys ...string) {
	for _, key := range keys {
		content, err := os.ReadFile(filepath.Join(string(b.Dir), key))
		b.must(err)
		content[(len(content)+position)%len(content)] ^= 1
		b.put(key, content)
	}
}

// run works as the housekeeper does, and returns what is reported.
func (b *inspected) run(span time.Duration) task.Health {
	b.Helper()
	latest := func() *format.Checkpoint { return b.latest }
	for end := time.Now().Add(span); time.Now().Before(end); time.Sleep(5 * time.Second) {
		b.must(b.inspector.load(b.Context(), b, b.latest))
		b.must(b.inspector.work(b.Context(), b, latest))
	}
	return *b.inspector.health
}

func (b *inspected) requireDamage(span time.Duration, want string) {
	b.Helper()
	got := b.run(span).Damage
	if !strings.Contains(got, want) || (got == "") != (want == "") {
		b.Fatalf("the damage is %q, want %q", got, want)
	}
}

func TestManyCorruptedObjectsAllCount(t *testing.T) {
	for name, position := range map[string]int{"records": -1, "indexes": 0} {
		t.Run(name, func(t *testing.T) {
			inspect(t, func(b *inspected) {
				b.apart = time.Hour
				b.add(252, 100)
				b.requireDamage(time.Minute, "")
				// The catalog vouches for every object, and cannot be corrected.
				time.Sleep(testPeriod)
				b.must(archive.Catalog(b.Context(), b.Dir, time.Time{}, archive.Settled(time.Now()), func(time.Time) {}))
				b.flip(position, b.objects[2:]...)
				want := "so 250 checkpoints cannot restore orders-0 (offsets 2 to 251). Checkpoints until 2000-01-01T02:00:00Z are intact"
				for range 2 {
					time.Sleep(testPeriod)
					b.requireDamage(2*time.Minute, want)
					b.restart()
					b.requireDamage(time.Minute, want)
				}
				if names := len(b.inspector.stored.Corrupt); names > damage.MostNamed {
					b.Errorf("%d names are stored", names)
				}
				// Only the files without a name stay corrupted.
				var named []string
				for _, file := range b.inspector.stored.Corrupt {
					named = append(named, file.Key)
				}
				b.flip(position, named...)
				time.Sleep(testPeriod)
				b.requireDamage(2*time.Minute, "checkpoints cannot restore")
				b.flip(position, named...)
				b.flip(position, b.objects[2:]...)
				time.Sleep(testPeriod)
				b.requireDamage(2*time.Minute, "")
			})
		})
	}
}

func TestManyCorruptedCheckpointsAllCount(t *testing.T) {
	inspect(t, func(b *inspected) {
		b.add(252, 100)
		b.flip(0, b.checkpoints[1:251]...)
		b.requireDamage(time.Minute, "all others are intact: some from 2000-01-01T00:00:02Z to 2000-01-01T00:00:51Z")
	})
}

func TestNewFilesAreReadSoonAndOnce(t *testing.T) {
	inspect(t, func(b *inspected) {
		b.add(1, 100)
		b.requireDamage(time.Hour, "")
		const size = 1 << 20
		b.add(1, size)
		b.flip(-1, b.objects[1])
		b.read.Store(0)
		b.requireDamage(4*time.Minute, b.objects[1]+" is corrupted")
		if read := b.read.Load(); read >= 2*size {
			b.Errorf("%d bytes were read", read)
		}
	})
}

func TestSuspectsAreCheckedAtOnceWithAllOtherFiles(t *testing.T) {
	inspect(t, func(b *inspected) {
		b.add(4, 100)
		b.requireDamage(time.Hour, "")
		b.flip(-1, b.objects[1], b.objects[3])
		b.restart()
		b.requireDamage(time.Minute, "")
		b.suspects = b.suspects.With("r1", b.objects[1:2])
		b.restart()
		b.requireDamage(10*time.Second, "(offsets 1 to 1)")
		b.requireDamage(time.Minute, "(offsets 1 to 3)")
		verified := b.run(time.Minute).Verified
		b.restart()
		if again := b.run(time.Minute).Verified; !again.Equal(verified) {
			b.Error("the same suspects have begun another verification")
		}
	})
}

func TestAnArchivedFileIsSkippedAndCounted(t *testing.T) {
	inspect(t, func(b *inspected) {
		b.add(3, 100)
		b.requireDamage(time.Hour, "")
		b.archived = b.objects[0]
		b.flip(-1, b.objects[2])
		time.Sleep(testPeriod)
		if got := b.run(time.Minute); got.Archived != 1 || !strings.Contains(got.Damage, "(offsets 2 to 2)") {
			b.Errorf("got %+v", got)
		}
	})
}

func TestVerificationYieldsToACopyThatIsBehind(t *testing.T) {
	for lag, wantsDelay := range map[time.Duration]bool{0: false, 4 * testInterval: true} {
		t.Run(fmt.Sprint(lag), func(t *testing.T) {
			inspect(t, func(b *inspected) {
				b.add(10, 1<<20)
				time.Sleep(lag)
				verified := b.run(time.Minute).Verified
				took := verified.Sub(b.inspector.found.Verification.Began)
				if verified.IsZero() || (took > 5*time.Second) != wantsDelay {
					b.Errorf("10 MiB took %s", took)
				}
			})
		})
	}
}

package runner_test

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/store"
	"koperator.dev/koperator/internal/backup/task"
)

// damaged is a backup with some objects that have only the second batch of each partition of orders.
type damaged struct {
	*site
	workers
	objects []string
	// before is a checkpoint that needs none of them.
	before time.Time
}

func newDamaged(t *testing.T, count int) *damaged {
	s, _ := startFake(t, t.TempDir())
	s.createTopic("orders", 2, 1)
	d := &damaged{site: s, workers: s.startWorkers(count)}
	d.before = d.write("first")
	time.Sleep(time.Second) // messages name whole seconds
	begin := time.Now()
	d.write("second")
	all, _ := filepath.Glob(filepath.Join(s.volume, "data", "*"))
	for _, path := range all {
		if format.TimeOf(path).After(begin) {
			d.objects = append(d.objects, path)
		}
	}
	d.write("third")
	return d
}

func (d *damaged) write(value string) time.Time {
	for partition := range int32(2) {
		d.produce(d.producer(), "orders", partition, value, 5)
	}
	return d.nextCheckpoint(d.workers)
}

func (d *damaged) flipBits() {
	for _, path := range d.objects {
		data, err := os.ReadFile(path)
		d.must(err)
		data[len(data)-20] ^= 1
		d.must(os.WriteFile(path, data, 0o600))
	}
}

func (s *site) waitHealth(w workers, what string, has func(task.Health) bool) (health task.Health) {
	s.Helper()
	s.eventually(what, func() bool {
		state := w.last().Backup
		if state == nil || state.Health == nil {
			return false
		}
		health = *state.Health
		return has(health)
	})
	return health
}

func (d *damaged) requireHealed(cause string) {
	d.Helper()
	health := d.waitHealth(d.workers, "a new copy", func(h task.Health) bool { return h.Damage != "" && !h.AffectsLatest })
	if !regexp.MustCompile(cause + `, so \d+ checkpoints cannot restore orders-\d \(offsets 5 to 9\).* Checkpoints until \S+ and from \S+ are intact$`).MatchString(health.Damage) {
		d.Errorf("the damage is %q", health.Damage)
	}
	if got, want := d.produceAgain("orders", "again", d.nextCheckpoint(d.workers)), contents(d.committed("orders")); !reflect.DeepEqual(got, want) {
		d.Errorf("got %v, want %v", got, want)
	}
}

func TestADeletedObjectIsCopiedAgain(t *testing.T) {
	t.Parallel()
	d := newDamaged(t, 2)
	d.waitHealth(d.workers, "an intact backup", func(h task.Health) bool { return h.Damage == "" })
	for _, path := range d.objects {
		d.must(os.Rename(path, path+".aside"))
	}
	d.requireHealed("a file is missing")
	found := d.last().Backup.Health.Found

	d.kill()
	d.workers = d.startWorkers(2)
	d.nextCheckpoint(d.workers)
	if health := d.waitHealth(d.workers, "a survey", func(task.Health) bool { return true }); !health.Found.Equal(found) || found.IsZero() {
		t.Errorf("the damage was found at %s, and after a restart at %s", found, health.Found)
	}
	for _, path := range d.objects {
		d.must(os.Rename(path+".aside", path))
	}
	d.waitHealth(d.workers, "the files to be back", func(h task.Health) bool { return h.Damage == "" && h.Found.IsZero() })
}

func TestACorruptedObjectIsCopiedAgain(t *testing.T) {
	t.Parallel()
	d := newDamaged(t, 1)
	d.kill()
	spoiled := d.checkpoint(time.Time{}).Time
	d.flipBits()
	d.verification = task.Verification{Every: time.Hour, MaxRate: 1 << 20}
	d.workers = d.startWorkers(1)
	d.requireHealed(`data/\S+ is corrupted`)
	problem := d.run(task.Task{Kind: task.Produce, Restore: task.Restore{Time: spoiled, Topic: "orders", Into: "orders"}}).Problem
	if !strings.HasSuffix(problem, "for the first checkpoint after the damage") {
		t.Errorf("the problem is %q", problem)
	}
	d.flipBits()
	d.waitHealth(d.workers, "the repair", func(h task.Health) bool { return h.Damage == "" && !h.Verified.IsZero() })
}

func TestVerificationKeepsItsRateAcrossARestart(t *testing.T) {
	t.Parallel()
	s, _ := startFake(t, t.TempDir())
	w, producer := s.startWorkers(1), s.producer(kgo.ProducerBatchCompression(kgo.NoCompression()))
	const objects, size = 6, 512 << 10
	for range objects {
		s.produce(producer, "other", 0, strings.Repeat("x", size), 1)
		s.nextCheckpoint(w)
	}
	w.kill()
	s.verification = task.Verification{Every: time.Second, MaxRate: 2 * size}
	w = s.startWorkers(1)
	var stored format.Findings
	s.eventually("a part of the objects", func() bool {
		latest := s.checkpoint(time.Time{})
		stored, _ = archive.Archive{Reader: store.Dir(s.volume), Since: latest.Since}.Findings(t.Context())
		return strings.HasPrefix(stored.Verification.LastFile, format.ObjectsDir)
	})
	w.kill()
	s.verification.Every = time.Hour
	w = s.startWorkers(1)
	health := s.waitHealth(w, "the verification", func(h task.Health) bool { return !h.Verified.IsZero() })
	w.kill()
	ended, err := archive.Archive{Reader: store.Dir(s.volume), Since: stored.Since}.Findings(t.Context())
	s.must(err)
	if !ended.Verification.Began.Equal(stored.Verification.Began) {
		t.Errorf("the verification %+v began again: %+v", stored.Verification, ended.Verification)
	}
	// The first file after each start is read at once.
	if took := health.Verified.Sub(ended.Verification.Began); took < (objects-2)*time.Second/2 {
		t.Errorf("it took only %s", took)
	}
}

var advisedTime = regexp.MustCompile(`set spec.time \(--time\) to (\S+Z)`)

func (s *site) advisedTime(problem string) time.Time {
	s.Helper()
	match := advisedTime.FindStringSubmatch(problem)
	if match == nil {
		s.Fatalf("no time is advised in %q", problem)
	}
	at, err := time.Parse(time.RFC3339, match[1])
	s.must(err)
	return at
}

func TestARestoreNamesAnIntactCheckpoint(t *testing.T) {
	t.Parallel()
	d := newDamaged(t, 1)
	d.kill()
	// Real checkpoints are at least five seconds apart.
	checkpoints, _ := filepath.Glob(filepath.Join(d.volume, "checkpoints", "*"))
	latest := checkpoints[len(checkpoints)-1]
	for _, path := range checkpoints {
		if path != latest && format.TimeOf(path).After(d.before) {
			d.must(os.Remove(path))
		}
	}
	requireAdvice := func(job task.Task, advisesExclusion bool) {
		t.Helper()
		problem := d.run(job).Problem
		if strings.Contains(problem, "add orders to spec.excludeTopics") != advisesExclusion {
			t.Errorf("the problem is %q", problem)
		}
		got := d.produceAgain("orders", fmt.Sprint("again-", time.Now().UnixNano()), d.advisedTime(problem))
		if len(got[0]) != 5 || len(got[1]) != 5 {
			t.Errorf("after %q: got %v", problem, got)
		}
	}
	d.flipBits()
	requireAdvice(task.Task{Kind: task.Produce, Restore: task.Restore{Topic: "orders", Into: "orders"}}, false)
	for _, path := range d.objects {
		d.must(os.Remove(path))
	}
	requireAdvice(task.Task{Kind: task.Plan}, true)
	d.must(os.Truncate(latest, 30))
	requireAdvice(task.Task{Kind: task.Plan}, false)
}

func TestThePlanNamesARecreatedTopic(t *testing.T) {
	t.Parallel()
	s, _ := startLife(t, t.TempDir(), 5000)
	s.createTopic("payments", 1, 1)
	s.produce(s.producer(), "payments", 0, "payment", 1)
	before, _ := s.backUp(500)
	_, err := s.admin.DeleteTopic(t.Context(), "orders")
	s.must(err)
	time.Sleep(time.Second) // the ledger counts in seconds
	s.createTopic("orders", 1, 1)
	s.backUp(5)
	p := s.succeed(task.Task{Kind: task.Plan}).Proposal
	stamp, isNamed := strings.CutPrefix(p.Lacks, "orders was recreated after ")
	at, _ := time.Parse(time.RFC3339, stamp)
	if !isNamed || at.Before(before) || !strings.Contains(p.Text, p.Lacks) {
		t.Fatalf("the plan lacks %q:\n%s", p.Lacks, p.Text)
	}
	s.requireRecords(at, 500)
	source := s.succeed(task.Task{Kind: task.Inspect, Restore: task.Restore{Exclude: []string{"typo"}}}).Source
	if !source.Checkpoint.Equal(p.Checkpoint) || source.Owner != p.Owner || !strings.Contains(source.Obstacle, "no topic typo") {
		t.Errorf("the source is %+v", source)
	}
}

func TestWhatATaskFindsIsHealed(t *testing.T) {
	t.Parallel()
	d := newDamaged(t, 1)
	d.kill()
	d.flipBits()
	key := format.ObjectsDir + filepath.Base(d.objects[0])
	if got := d.run(task.Task{Kind: task.Verify}).Damaged; !slices.Contains(got, key) {
		t.Errorf("a verification reports %q, want %s", got, key)
	}
	request := task.Restore{ID: "r1", Topic: "orders", Into: "probe"}
	d.succeed(task.Task{Kind: task.Prepare, Restore: request})
	d.suspects = d.suspects.With("r1", d.run(task.Task{Kind: task.Produce, Restore: request}).Damaged)
	if len(d.suspects) != 1 || d.suspects[0].File != key {
		t.Fatalf("a restore reports %v, want %s", d.suspects, key)
	}
	d.verification = task.Verification{Every: time.Hour}
	d.workers = d.startWorkers(1)
	d.requireHealed(`data/\S+ is corrupted`)
}

func TestThePlanSeesAStall(t *testing.T) {
	t.Parallel()
	s, _ := startLife(t, t.TempDir(), 5000)
	s.backUp(5)
	latest := s.checkpoint(time.Time{}).Time
	objects, _ := filepath.Glob(filepath.Join(s.volume, "data", "*"))
	object, err := os.ReadFile(objects[0])
	s.must(err)
	hadStalled := func(objectAfter time.Duration, asked time.Time) bool {
		s.must(os.WriteFile(filepath.Join(s.volume, format.ObjectKey(latest.Add(objectAfter), 0)), object, 0o600))
		p := s.succeed(task.Task{Kind: task.Plan, Restore: task.Restore{Time: asked}}).Proposal
		if p.HadStalled != strings.Contains(p.Text, "HAD STALLED") {
			t.Errorf("the plan is %+v", p)
		}
		return p.HadStalled
	}
	if hadStalled(time.Minute, time.Time{}) {
		t.Error("the last upload before a disaster counts as a stall")
	}
	if !hadStalled(3*time.Minute, time.Time{}) {
		t.Error("uploads without checkpoints do not count as a stall")
	}
	if hadStalled(3*time.Minute, latest) {
		t.Error("a chosen time counts as a stall")
	}
}

package archive_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/store"
)

const week = 7 * 24 * time.Hour

func atMost[N int | float64](t *testing.T, what string, got, limit N) {
	t.Helper()
	t.Logf("%s: %v", what, got)
	if got > limit {
		t.Errorf("%s: %v, want at most %v", what, got, limit)
	}
}

// The limits are the same for ten times the partitions and traffic, except where the work is proportional to the records.
func TestCostsDoNotGrowWithTheCluster(t *testing.T) {
	const intervals = 20
	for _, size := range []int{10, 100} {
		l := newLoad(t, productionTopics(size), 1, 256)
		l.run(intervals * interval)
		c := l.checkpoint(week)
		fullObjects := size * intervals * 600 / 100 / 16
		atMost(t, "objects", len(l.in(format.ObjectsDir, "")), fullObjects+4*intervals)
		atMost(t, "requests to find a checkpoint", l.open().requests(), 40)
		atMost(t, "listings for a restart", l.restart().lists, 20)
		l.catalog()
		atMost(t, "requests for a plan", l.sizes(c.Topics...).requests(), 3)
		atMost(t, "requests for a small topic", l.replay(archive.RangesOf(c.Topics[0])).requests(), 3*intervals+3)
		l.age()
		l.expire()
		atMost(t, "objects that an unlimited topic keeps", len(l.in(format.ObjectsDir, "")), intervals)
	}
}

func TestAnOldHourCostsOneRequest(t *testing.T) {
	for _, hours := range []int{5, 50} {
		l := newLoad(t, productionTopics(4), 1, 256)
		for range hours {
			l.run(5 * time.Minute)
			l.now = l.now.Add(55 * time.Minute)
		}
		l.age()
		l.expire()
		atMost(t, "requests for the next expiry", l.expire().requests(), hours+7)
		atMost(t, "requests to check the catalog", l.catalog().requests(), hours+3)
		l.run(interval)
		c := l.checkpoint(0)
		atMost(t, "requests for a small topic", l.replay(archive.RangesOf(c.Topics[0])).requests(), hours+8)
		atMost(t, "requests for a restart", l.restart().requests(), 8)
	}
}

func TestBrokersDownloadLittleBesidesTheirReplicas(t *testing.T) {
	for _, size := range []int{10, 100} {
		l := newLoad(t, productionTopics(size), 1, 1)
		l.now = l.now.Add(interval - 5*time.Second)
		l.run(5 * time.Second)
		atMost(t, "downloaded bytes over the data", l.downloadRatio(6), 3.5)
	}
}

func TestCheckpointsAreFoundAmongMany(t *testing.T) {
	l, random := newLoad(t, nil, 1, 1), rand.New(rand.NewPCG(1, 2))
	var times []time.Time
	for i := range 4 * store.PageSize {
		l.now = l.now.Add(interval)
		if i%1500 == 1200 {
			l.now = l.now.Add(10 * week)
		}
		times = append(times, l.checkpoint(0).Time)
	}
	for _, i := range append(random.Perm(len(times) - 1)[:20], 0, store.PageSize-1, store.PageSize, 1199, 2699, len(times)-2) {
		point, err := archive.Open(t.Context(), l, times[i+1].Add(-time.Nanosecond))
		if err != nil || !point.Checkpoint.Time.Equal(times[i]) || !point.Window.Until.Equal(l.now) {
			t.Errorf("checkpoint %d: got %+v, %v", i, point, err)
		}
	}
}

func TestTransfersAreParallel(t *testing.T) { synctest.Test(t, transfersAreParallel) }

func transfersAreParallel(t *testing.T) {
	l := newLoad(t, productionTopics(4)[:1], 1, 1)
	l.run(100 * interval)
	c := l.checkpoint(0)
	for _, step := range []struct {
		name string
		work func()
	}{
		{"a restore", func() { l.replay(archive.RangesOf(c.Topics...)) }},
		{"a verification", func() { (&backup{Archive: l.archive()}).verify(t) }},
		{"expiry", func() { l.age(); l.expire() }},
	} {
		l.fault = func(string, string) error { time.Sleep(time.Second); return nil }
		atMost(t, "round trips for 100 objects in "+step.name, l.measure(step.work).cpu.Seconds(), 20)
	}
}

// BenchmarkAfterAYear runs one hour of a cluster, and extrapolates to a year with a window of a week: two weeks of such hours, and
// hours in which only the unlimited topics are left. The last hour has no catalog yet. Run it with -cpu 1, so that it counts CPU time.
func BenchmarkAfterAYear(b *testing.B) {
	for _, c := range []struct{ size, brokers, workers int }{{100, 6, 1}, {1000, 18, 5}} {
		b.Run(fmt.Sprint(c.size*20, "Partitions"), func(b *testing.B) {
			reportYear(b, newLoad(b, productionTopics(c.size), c.workers, 256))
			l := newLoad(b, productionTopics(c.size), c.workers, 1)
			l.now = l.now.Add(interval - 6*time.Second)
			l.run(6 * time.Second)
			b.ReportMetric(l.downloadRatio(c.brokers), "downloaded/data")
			b.ReportMetric(0, "ns/op")
		})
	}
}

func reportYear(b *testing.B, l *load) {
	const fullHours, oldHours = 14 * 24, 351 * 24
	// One listing serves a thousand catalogs.
	hourly := func(c cost) time.Duration {
		return c.duration() - time.Duration(c.lists)*30*time.Millisecond + 30*time.Microsecond
	}
	l.run(time.Hour)
	c := l.checkpoint(week)
	full, fixed := len(l.in(format.ObjectsDir, "")), l.open().duration()+l.sizes(c.Topics...).duration()
	b.ReportMetric(l.restart().duration().Seconds(), "restart-s")
	l.catalog()
	fullHour, smallTopic := hourly(l.sizes(c.Topics...)), hourly(l.replay(archive.RangesOf(c.Topics[0])))
	c = l.age()
	l.expire()
	plan := fixed + fullHours*fullHour + oldHours*hourly(l.sizes(c.Topics[len(c.Topics)-1]))
	b.ReportMetric(plan.Seconds(), "plan-s")
	// Plan and Prepare each walk the catalog, and Produce reads the topic twice.
	b.ReportMetric((4*plan + 2*7*24*smallTopic).Minutes(), "small-topic-min")
	b.ReportMetric(float64(fullHours*full+oldHours*len(l.in(format.ObjectsDir, "")))/1e6, "million-objects")
}

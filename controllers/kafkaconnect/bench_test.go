package kafkaconnect

import (
	"fmt"
	"runtime"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv"
)

// skippingClock runs, and can skip the time in which polls slow down.
type skippingClock struct {
	clock.RealClock
	skipped atomic.Int64
}

func (c *skippingClock) Now() time.Time { return time.Now().Add(time.Duration(c.skipped.Load())) }

// BenchmarkIdleSets measures a hundred sets of five connectors for two minutes. The mock workers run in the same process, and count too.
func BenchmarkIdleSets(b *testing.B) {
	const sets, period = 100, 2 * time.Minute
	w, now := newEmptyWorld(b), &skippingClock{}
	w.createCluster()
	// The World's own client repeats its answers, because it does not see the manager's writes.
	uncached, err := client.NewWithWatch(testenv.APIServer(b), client.Options{Scheme: testenv.Scheme()})
	w.Must(err)
	w.Client = uncached
	w.r.Reader = uncached
	w.r.Client = nil
	w.r.Clock = now
	w.r.Recorder = &events.FakeRecorder{}
	w.startManager()
	before := liveBytes()
	for i := range sets {
		w.createSet(fmt.Sprint("set", i), "a", "b", "c", "d", "e")
	}
	w.eventually(func() bool {
		w.readyUsers()
		w.runPods()
		list := &v1beta1.KafkaConnectorSetList{}
		w.Must(w.Client.List(w, list, client.InNamespace(w.Namespace)))
		return !slices.ContainsFunc(list.Items, func(set v1beta1.KafkaConnectorSet) bool {
			return !meta.IsStatusConditionTrue(set.Status.Conditions, v1beta1.ConditionReady)
		})
	})
	now.skipped.Store(int64(time.Hour))
	time.Sleep(slowestPoll)
	began := processTime(b)
	time.Sleep(period)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(100*(processTime(b)-began).Seconds()/period.Seconds(), "%-of-a-core")
	b.ReportMetric((liveBytes()-before)/1e6, "MB")
}

func liveBytes() float64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return float64(stats.HeapInuse + stats.StackInuse)
}

func processTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

package kafkaconnect

import (
	"bytes"
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv"
)

// worstResponses are just within the limits of package rest.
func worstResponses() map[string][]byte {
	var list, metrics bytes.Buffer
	trace := func(size int) string { return `{"state":"FAILED","trace":"` + strings.Repeat("x", size) + `"}` }
	for i := range 199 {
		fmt.Fprintf(&list, `"unlisted%d":{"status":{"connector":%s,"tasks":[%s{}]}},`, i, trace(7000), strings.Repeat("{},", 23))
	}
	fmt.Fprintf(&list, `"last":{"status":{"tasks":[%s{}]}}}`, strings.Repeat(trace(250<<10)+",", 24))
	for i := range 500 {
		fmt.Fprintf(&metrics, "kafka_connect_sink_task_partition_count{connector=\"last\",task=\"%d\"} 1\n", i)
	}
	errors := strings.Repeat(`"`+strings.Repeat("x", 30<<10)+`",`, 2)
	return map[string][]byte{
		"connectors": append([]byte("{"), list.Bytes()...), "metrics": metrics.Bytes(),
		"validate": []byte(`{"configs":[{"value":{"name":"host","errors":[` + errors + `""]}}]}`),
	}
}

// BenchmarkWorstWorkers reconciles ten sets of 32 workers and 50 connectors side by side. It reports how far the heap grows with
// ordinary responses, and how much further with the worst. The first figure includes the mock workers and the API server.
func BenchmarkWorstWorkers(b *testing.B) {
	const sets = 10
	defer debug.SetGCPercent(debug.SetGCPercent(40)) // as in the Deployment
	w, responses := newEmptyWorld(b), worstResponses()
	w.createCluster()
	w.r.Recorder = &events.FakeRecorder{}
	var connectors []string
	for i := range 50 {
		connectors = append(connectors, fmt.Sprint("c", i))
	}
	for i := range sets {
		w.createSet(fmt.Sprint("set", i), connectors...)
		set := testenv.Get(w.World, fmt.Sprint("set", i), &v1beta1.KafkaConnectorSet{})
		set.Spec.Workers = new(int32(32))
		w.Must(w.Client.Update(w, set))
	}
	passAll := func() {
		var passes sync.WaitGroup
		for i := range sets {
			passes.Go(func() {
				if _, err := w.r.Reconcile(w, reconcile.Request{NamespacedName: w.Key(fmt.Sprint("set", i))}); err != nil {
					b.Error(err)
				}
			})
		}
		passes.Wait()
		w.Clock.Step(20 * time.Second)
	}
	for range 3 {
		passAll()
		w.readyUsers()
	}
	w.runPods()
	peakOfPasses := func() float64 {
		peak := watchHeap()
		for range 5 {
			passAll()
		}
		return peak() / (1 << 20)
	}
	idle := liveBytes() / (1 << 20)
	ordinary := peakOfPasses()
	for _, workers := range w.workers {
		workers.Lock()
		workers.Canned = responses
		workers.Unlock()
	}
	b.ReportMetric(ordinary-idle, "MiB-ordinary")
	b.ReportMetric(peakOfPasses()-ordinary, "MiB-more-at-worst")
	b.ReportMetric(0, "ns/op")
	if status := testenv.Get(w.World, "set0", &v1beta1.KafkaConnectorSet{}).Status; status.Connectors[0].Reason != "Rejected" || status.ReadyWorkers != "32/32" {
		b.Errorf("the responses were not read: %s, %+v", status.ReadyWorkers, status.Conditions)
	}
}

// watchHeap samples the heap and the stacks until its result is called.
func watchHeap() (peak func() float64) {
	stop, result := make(chan struct{}), make(chan uint64)
	go func() {
		var most uint64
		for {
			select {
			case <-stop:
				result <- most
				return
			case <-time.After(20 * time.Millisecond):
				var stats runtime.MemStats
				runtime.ReadMemStats(&stats)
				most = max(most, stats.HeapInuse+stats.StackInuse)
			}
		}
	}()
	return func() float64 { close(stop); return float64(<-result) }
}

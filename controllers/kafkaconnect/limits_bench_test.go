package kafkaconnect

import (
	"bytes"
	"context"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkatopic"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

// worstResponses are just within the limits of package rest.
func worstResponses(set string) map[string][]byte {
	var list, metrics bytes.Buffer
	trace := func(size int) string { return `{"state":"FAILED","trace":"` + strings.Repeat("x", size) + `"}` }
	for i := range 199 {
		fmt.Fprintf(&list, `"unlisted%d":{"status":{"connector":%s,"tasks":[]}},`, i, trace(6200))
	}
	fmt.Fprintf(&list, `"last":{"status":{"tasks":[%s`, strings.Repeat(trace(240<<10)+",", 24))
	for i := range 4900 {
		fmt.Fprintf(&list, `{"id":%d,"worker_id":"%s-worker-%d"},`, i%500, set, i/500)
	}
	list.WriteString("{}]}}}")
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
	w, responses := newEmptyWorld(b), map[string]map[string][]byte{}
	w.createCluster()
	w.r.Recorder = &events.FakeRecorder{}
	var connectors []string
	for i := range 50 {
		connectors = append(connectors, fmt.Sprint("c", i))
	}
	for i := range sets {
		responses[fmt.Sprint("set", i)] = worstResponses(fmt.Sprint("set", i))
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
	usualTime := timeTopics(b, func() {})
	for set, workers := range w.workers {
		workers.Lock()
		workers.Canned = responses[set]
		workers.Unlock()
	}
	b.ReportMetric(ordinary-idle, "MiB-ordinary")
	b.ReportMetric(peakOfPasses()-ordinary, "MiB-more-at-worst")
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(float64(timeTopics(b, passAll))/float64(usualTime), "topic-time-ratio")
	if status := testenv.Get(w.World, "set0", &v1beta1.KafkaConnectorSet{}).Status; status.Connectors[0].Reason != "Rejected" || status.ReadyWorkers != "32/32" {
		b.Errorf("the responses were not read: %s, %+v", status.ReadyWorkers, status.Conditions)
	}
}

type oneKafka struct{ kafka.Admin }

func (k oneKafka) Present(string) kafka.Admin { return k.Admin }

// timeTopics returns the median time until a new KafkaTopic is ready, while load runs again and again, as sets do at their fastest.
func timeTopics(b *testing.B, load func()) time.Duration {
	w, fake := newEmptyWorld(b), kafkafake.New()
	w.clusterNamespace = w.Namespace
	w.createCluster()
	fake.AddBrokers(0, 1, 2)
	r := &kafkatopic.Reconciler{Client: w.Program(), Reader: w.Client, Recorder: &events.FakeRecorder{}, Clients: oneKafka{fake}, Clock: w.Clock}
	ctx, stop := context.WithCancel(b.Context())
	var loading sync.WaitGroup
	defer loading.Wait()
	defer stop()
	loading.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(fastestPoll) {
			load()
		}
	})
	var times []time.Duration
	for i := range 50 {
		time.Sleep(100 * time.Millisecond)
		topic, began := &v1beta1.KafkaTopic{}, time.Now()
		w.create(topic, `{metadata: {name: t%d}, spec: {clusterRef: {name: orders}}}`, i)
		for !meta.IsStatusConditionTrue(testenv.Get(w.World, topic.Name, topic).Status.Conditions, v1beta1.ConditionReady) {
			if _, err := r.Reconcile(w, reconcile.Request{NamespacedName: w.Key("orders")}); err != nil || time.Since(began) > time.Minute {
				b.Fatal(err, topic.Status)
			}
		}
		times = append(times, time.Since(began))
	}
	slices.Sort(times)
	b.Logf("a KafkaTopic takes %s, and at most %s", times[len(times)/2], times[len(times)-1])
	return times[len(times)/2]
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

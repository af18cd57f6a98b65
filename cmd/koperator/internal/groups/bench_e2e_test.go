//go:build e2e

package groups

import (
	"crypto/rand"
	"fmt"
	"runtime"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/cmd/koperator/internal/records"
	"koperator.dev/koperator/internal/testenv/realkafka"
)

// meter counts the bytes that a client reads, and the largest heap meanwhile.
type meter struct{ read, heap atomic.Int64 }

func (m *meter) OnBrokerRead(_ kgo.BrokerMetadata, _ int16, bytes int, _, _ time.Duration, _ error) {
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	m.read.Add(int64(bytes))
	m.heap.Store(max(m.heap.Load(), int64(stats.HeapInuse)))
}

func (m *meter) report(b *testing.B) {
	b.ReportMetric(float64(m.read.Load())/(1<<20), "MiB-read")
	b.ReportMetric(float64(m.heap.Load())/(1<<20), "MiB-heap")
}

func check(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

// BenchmarkDailyWork measures the plugin's work on one real broker, without port forwarding. It needs 11 GiB of disk space.
func BenchmarkDailyWork(b *testing.B) {
	k := realkafka.New(b)
	k.Heap = "1g"
	k.AddController(1000, true)
	k.Start(1000)
	k.Configure(k.AddBroker(1, "a", 1), "offsets.topic.replication.factor=1\nlog.index.size.max.bytes=1048576\n")
	k.Start(1)
	connect := func(options ...kgo.Opt) (*kgo.Client, *meter) {
		runtime.GC()
		m := &meter{}
		return k.Client(k.Config(1), append(options, kgo.WithHooks(m))...), m
	}
	benchmarkRecords(b, k, connect)
	client := k.Client(k.Config(1), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	leaveBehind(b, k, client)
	b.Run("ThousandGroups", func(b *testing.B) {
		client, m := connect()
		all, err := New(client).List(b.Context(), time.Now())
		check(b, err)
		if len(all) != 1000 || *all[0].Lag != 10 || *all[0].AgeSeconds < 3600 {
			b.Fatalf("%d groups, such as %+v", len(all), all[0])
		}
		m.report(b)
	})
}

// leaveBehind makes 1,000 topics of ten partitions, each with a group that has not read their records of six hours ago.
func leaveBehind(b *testing.B, k *realkafka.Kafka, client *kgo.Client) {
	admin := kadm.NewClient(client)
	var names []string
	var unread []*kgo.Record
	for i := range 1000 {
		names = append(names, fmt.Sprint("g", i))
		for partition := range int32(10) {
			unread = append(unread, &kgo.Record{Topic: names[i], Partition: partition, Timestamp: time.Now().Add(-6 * time.Hour)})
		}
	}
	for some := range slices.Chunk(names, 100) {
		_, err := admin.CreateTopics(b.Context(), 10, 1, nil, some...)
		check(b, err)
		awaitLeaders(k, admin, some[len(some)-1])
	}
	check(b, client.ProduceSync(b.Context(), unread...).FirstErr())
	for _, name := range names {
		var offsets kadm.Offsets
		for partition := range int32(10) {
			offsets.AddOffset(name, partition, 0, -1)
		}
		check(b, admin.CommitAllOffsets(b.Context(), name, offsets))
	}
}

func awaitLeaders(k *realkafka.Kafka, admin *kadm.Client, topic string) {
	k.Eventually("the leaders of "+topic, 5*time.Minute, func() bool {
		ends, err := admin.ListEndOffsets(k.Context(), topic)
		return err == nil && ends.Error() == nil
	})
}

func benchmarkRecords(b *testing.B, k *realkafka.Kafka, connect func(...kgo.Opt) (*kgo.Client, *meter)) {
	admin := kadm.NewClient(k.Client(k.Config(1)))
	_, err := admin.CreateTopic(b.Context(), 12, 1, nil, "large")
	check(b, err)
	awaitLeaders(k, admin, "large")
	run := func(name string, work func(*testing.B, *records.Reader, records.Spans) error) {
		b.Run(name, func(b *testing.B) {
			client, m := connect(append(records.ProducerOptions(records.AllPartitions), kgo.ProducerBatchCompression(kgo.NoCompression()))...)
			topic, err := records.Open(b.Context(), client, "large", records.AllPartitions)
			check(b, err)
			spans, err := topic.Committed(b.Context())
			check(b, err)
			check(b, work(b, &records.Reader{Topic: topic, Emit: func([]*kgo.Record) error { return nil }}, spans))
			m.report(b)
		})
	}
	value := make([]byte, 16<<10)
	_, _ = rand.Read(value)
	run("ProduceTenGiB", func(b *testing.B, r *records.Reader, _ records.Spans) error {
		_, err := r.Write(b.Context(), func(yield func(*kgo.Record, error) bool) {
			for left := 10 << 30 / len(value); left > 0 && yield(&kgo.Record{Value: slices.Clone(value)}, nil); {
				left--
			}
		})
		return err
	})
	run("LastFive", func(b *testing.B, r *records.Reader, spans records.Spans) error { return r.Last(b.Context(), spans, 5) })
	run("ConsumeTenGiB", func(b *testing.B, r *records.Reader, spans records.Spans) error { return r.Read(b.Context(), spans) })
}

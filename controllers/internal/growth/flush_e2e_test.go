//go:build e2e

package growth

import (
	"crypto/rand"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/internal/testenv/realkafka"
)

// BenchmarkFlush compares a topic that flushes each write with one that does not, on a single broker.
func BenchmarkFlush(b *testing.B) {
	k := realkafka.New(b)
	k.Heap = "512m"
	k.Options = nil
	k.AddController(0, true)
	k.AddBroker(1, "a", 1)
	k.Start(0)
	k.Start(1)
	client := k.Client(k.Config(1), kgo.ProducerLinger(0), kgo.ProducerBatchCompression(kgo.NoCompression()))
	for topic, config := range map[string]map[string]*string{"cached": nil, "flushed": {"flush.messages": new(everyRecord)}} {
		if _, err := kadm.NewClient(client).CreateTopic(b.Context(), 6, 1, config, topic); err != nil {
			b.Fatal(err)
		}
	}
	value := make([]byte, 1<<10)
	_, _ = rand.Read(value)
	write := func(topic string, rounds, atOnce int) time.Duration {
		begin := time.Now()
		for range rounds {
			records := make([]*kgo.Record, atOnce)
			for i := range records {
				records[i] = &kgo.Record{Topic: topic, Value: value}
			}
			if err := client.ProduceSync(b.Context(), records...).FirstErr(); err != nil {
				b.Fatal(err)
			}
		}
		return time.Since(begin)
	}
	for name, load := range map[string]struct{ rounds, atOnce int }{"one record at a time": {5000, 1}, "full batches": {50, 8192}} {
		b.Run(name, func(b *testing.B) {
			write("cached", load.rounds, load.atOnce) // warms up the JVM
			var cached, flushed time.Duration
			for b.Loop() {
				flushed += write("flushed", load.rounds, load.atOnce)
				cached += write("cached", load.rounds, load.atOnce)
			}
			records := float64(b.N * load.rounds * load.atOnce)
			b.ReportMetric(records/cached.Seconds(), "cached-records/s")
			b.ReportMetric(records/flushed.Seconds(), "flushed-records/s")
			b.ReportMetric(flushed.Seconds()/cached.Seconds(), "x-cached")
		})
	}
}

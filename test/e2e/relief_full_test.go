//go:build e2e && full

package e2e

import (
	"context"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/statuspage"
)

// TestBusiestBrokerIsRelieved grows a busy cluster from three brokers to five, and judges the result by the brokers' own byte counters.
func TestBusiestBrokerIsRelieved(t *testing.T) {
	b := newBusy(t, func(spec *v1beta1.KafkaClusterSpec) { spec.Metrics, spec.RackAwareness = &v1beta1.Metrics{}, nil })
	b.writeSkewed(t, "busy-skewed")
	if _, out := b.measurePeaks(t); out < 1.2 {
		t.Fatalf("the load is not skewed: the busiest broker sends %.2f times the mean", out)
	}
	watch := b.watchOperations(t)
	b.change(t, func(spec *v1beta1.KafkaClusterSpec) { spec.Rebalancing.ReplicationThrottle.Set(16 * busyThrottle) })
	b.addBrokers(t, []int32{103, 104})
	t.Logf("the proposal:\n%s", statuspage.LoadsOf(b.finish(t, watch, v1beta1.AddBrokers)))
	if in, out := b.measurePeaks(t); max(in, out) > 1.2 {
		t.Errorf("the busiest broker receives %.2f and sends %.2f times the mean", in, out)
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	second, err := run(ctx, filepath.Join(settings.root, "bin", "kubectl-koperator"), "rebalance", b.name, "--yes", "--namespace", b.namespace)
	if t.Logf("a second rebalance:\n%s", second); err != nil || !strings.Contains(second, "nothing to move") || !strings.Contains(second, "TRAFFIC OUT") {
		t.Errorf("a second rebalance should know the traffic, and propose nothing (%v)", err)
	}
	b.clients.leave(t)
	b.ledger.verify(t, b.testCluster)
}

// writeSkewed adds a topic of 15 partitions. The five that broker 100 leads take four times as much as the others.
func (b *busy) writeSkewed(t *testing.T, topic string) {
	t.Helper()
	createTopic(t, b.kafka, topic, slices.Repeat([][]int32{{100, 101, 102}, {101, 102, 100}, {102, 100, 101}}, 5)...)
	waitInSync(t, b.kafka, topic)
	s, sent := &stream{traffic: newTraffic(t, topic), isIdempotent: true}, 0
	s.padding, s.deliveryTimeout = make([]byte, 24<<10), javaDeliveryTimeout
	skewed := kgo.BasicConsistentPartitioner(func(string) func(*kgo.Record, int) int {
		return func(*kgo.Record, int) int {
			sent++
			return 3*(sent%5) + []int{0, 0, 1, 0, 0, 2}[sent%6]
		}
	})
	b.clients.begin(t, s, time.Second/10, kgo.RecordPartitioner(skewed))
	b.clients.streams = append(b.clients.streams, s)
	b.clients.warmUp(t)
}

var byteCounter = regexp.MustCompile(`(?m)^kafka_server_brokertopicmetrics_(?:replication)?bytes(in|out)persec_total (\S+)`)

// measurePeaks returns what the busiest broker receives and sends over the mean, replication included.
func (b *busy) measurePeaks(t *testing.T) (in, out float64) {
	t.Helper()
	ids := b.brokerIDs(t)
	rates, began := map[string][]float64{"in": make([]float64, len(ids)), "out": make([]float64, len(ids))}, make([]time.Time, len(ids))
	count := func(i int, sign float64) {
		for _, match := range byteCounter.FindAllStringSubmatch(b.scrape(t, ids[i]), -1) {
			bytes, err := strconv.ParseFloat(match[2], 64)
			succeed(t, err)
			rates[match[1]][i] += sign * bytes / 1024
		}
	}
	for i := range ids {
		b.scrape(t, ids[i]) // the first one is slow
		count(i, -1)
		began[i] = time.Now()
	}
	time.Sleep(40 * time.Second)
	total := map[string]float64{}
	for i := range ids {
		count(i, 1)
		for direction := range rates {
			rates[direction][i] /= time.Since(began[i]).Seconds()
			total[direction] += rates[direction][i]
		}
	}
	if total["in"] == 0 || total["out"] == 0 {
		t.Fatalf("the brokers count no traffic:\n%s", b.scrape(t, ids[0]))
	}
	in, out = slices.Max(rates["in"])*float64(len(ids))/total["in"], slices.Max(rates["out"])*float64(len(ids))/total["out"]
	t.Logf("SPEED: brokers %v receive %.0f KiB/s (peak %.2f), and send %.0f KiB/s (peak %.2f)", ids, rates["in"], in, rates["out"], out)
	return in, out
}

//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/statuspage"
)

// TestBusiestBrokerIsRelieved grows a busy cluster from three brokers to five, and judges the result by the brokers' own byte counters.
func TestBusiestBrokerIsRelieved(t *testing.T) {
	b := newBusy(t, func(spec *v1beta1.KafkaClusterSpec) {
		spec.Metrics, spec.RackAwareness = &v1beta1.Metrics{}, noRacks()
		spec.JVM.Heap = new(resource.MustParse("256Mi")) // with room for the exporter
	})
	b.writeSkewed(t, "busy-skewed")
	in, out := b.countTraffic(t)
	if out.peak() < 1.2 {
		t.Fatal("the load is not skewed")
	}
	b.waitMeasured(t, in.mean(), out.mean())
	watch := b.watchOperations(t)
	b.change(t, func(spec *v1beta1.KafkaClusterSpec) { spec.Rebalancing.ReplicationThrottle.Set(16 * busyThrottle) })
	b.addBrokers(t, []int32{103, 104})
	t.Logf("the proposal:\n%s", statuspage.LoadsOf(b.finish(t, watch, v1beta1.AddBrokers)))
	if in, out := b.countTraffic(t); max(in.peak(), out.peak()) > 1.2 {
		t.Errorf("the busiest broker receives %.2f and sends %.2f times the mean", in.peak(), out.peak())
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
	s.padding, s.deliveryTimeout = make([]byte, 28<<10), javaDeliveryTimeout
	skewed := kgo.BasicConsistentPartitioner(func(string) func(*kgo.Record, int) int {
		return func(*kgo.Record, int) int {
			sent++
			return 3*(sent%5) + []int{0, 0, 1, 0, 0, 2}[sent%6]
		}
	})
	b.clients.begin(t, s, time.Second/5, kgo.RecordPartitioner(skewed))
	b.clients.streams = append(b.clients.streams, s)
	b.clients.warmUp(t)
}

// waitMeasured makes dry runs until the traffic in a proposal agrees with the brokers' counters.
func (b *busy) waitMeasured(t *testing.T, in, out float64) {
	t.Helper()
	op := &v1beta1.CruiseControlOperation{}
	b.clients.waitWritable(t, patience, "the traffic to be measured", func(ctx context.Context) (string, bool) {
		if time.Since(op.CreationTimestamp.Time) > 16*time.Second {
			op = &v1beta1.CruiseControlOperation{}
			op.Namespace, op.GenerateName, op.Spec.ClusterRef.Name, op.Spec.Type, op.Spec.DryRun = b.namespace, "preview-", b.name, v1beta1.Rebalance, true
			succeed(t, kube.Create(ctx, op))
		}
		if err := kube.Get(ctx, client.ObjectKeyFromObject(op), op); err != nil || op.Status.Proposal == nil {
			return "no proposal", false
		}
		var gotIn, gotOut byteRates
		for _, load := range op.Status.Proposal.Brokers {
			gotIn, gotOut = append(gotIn, float64(load.Before.BytesInPerSecond)/1024), append(gotOut, float64(load.Before.BytesOutPerSecond)/1024)
		}
		return fmt.Sprintf("%.0f KiB/s in, %.0f out", gotIn, gotOut), math.Abs(gotIn.mean()/in-1) < 0.08 && math.Abs(gotOut.mean()/out-1) < 0.08
	})
}

// byteRates are KiB/s by broker.
type byteRates []float64

func (r byteRates) peak() float64 { return slices.Max(r) / r.mean() }

func (r byteRates) mean() (mean float64) {
	for _, rate := range r {
		mean += rate / float64(len(r))
	}
	return mean
}

var byteCounter = regexp.MustCompile(`(?m)^kafka_server_brokertopicmetrics_(?:replication)?bytes(in|out)persec_total (\S+)`)

// countTraffic returns what the brokers receive and send, replication included.
func (b *busy) countTraffic(t *testing.T) (in, out byteRates) {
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
	time.Sleep(42 * time.Second) // whole rounds of the skewed producer
	for i := range ids {
		count(i, 1)
		for direction := range rates {
			rates[direction][i] /= time.Since(began[i]).Seconds()
		}
	}
	if in, out = rates["in"], rates["out"]; in.mean() == 0 || out.mean() == 0 {
		t.Fatalf("the brokers count no traffic:\n%s", b.scrape(t, ids[0]))
	}
	logSpeed(t, "brokers %v receive %.0f KiB/s (peak %.2f), and send %.0f KiB/s (peak %.2f)", ids, in, in.peak(), out, out.peak())
	return in, out
}

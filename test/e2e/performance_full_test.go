//go:build e2e && full

package e2e

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	// Rounds alternate between the paths, so that noise affects both alike.
	proxyRounds       = 5
	latencyRecords    = 500
	throughputRecords = 16 << 10 // of 1 KiB each
)

// TestPerformance is the benchmark behind the end-to-end figures of docs/performance.md. It logs times, and never fails because of them.
func TestPerformance(t *testing.T) {
	needLocalCluster(t)
	tell(t, func(t *testing.T) series {
		kc := ordersSpec(newNamespace(t))
		kc.Spec.NodeGroups[1].Volumes[0] = volume(dataVolume, "1Gi")
		kc.Spec.Nodes = nil
		o := &orders{testCluster: start(t, kc)}
		o.kafka = o.dial(t)
		o.keepLedger(t, 6, 3)
		t.Logf("MEMORY: %s", managerMemory(t))
		return o.series(
			story{"ProxyOverhead", o.measureProxyOverhead},
			story{"Crash", o.brokerProcessIsKilled},
			story{"RollingRestart", o.configChangeRollsTheCluster},
		)
	})
}

// measureProxyOverhead produces the same records to the Pods, to their Services, and through the load balancer and Envoy, over mutual TLS with acks=all.
func (o *orders) measureProxyOverhead(t *testing.T) {
	const topic = "overhead"
	spreadTopic(t, o.kafka, topic, 3, 3)
	options := append(producing(topic), kgo.ProducerBatchCompression(kgo.NoCompression()))
	bootstrap := (&shop{o.testCluster}).external(t, sniListener).Bootstrap
	config, err := o.adminTLS(t.Context())
	succeed(t, err)
	byName := append(slices.Clone(options), kgo.Dialer((&tls.Dialer{Config: config}).DialContext))
	paths := []*kgo.Client{o.dial(t, options...), o.dial(t, byName...), o.dialAt(t, []string{bootstrap}, options...)}
	latencies, rates := make([][]time.Duration, len(paths)), make([][]float64, len(paths))
	for round := -1; round < proxyRounds; round++ { // the first round warms up the JVMs
		for i, path := range paths {
			waits, rate := measureLatency(t, path), measureThroughput(t, path)
			if round >= 0 {
				latencies[i], rates[i] = append(latencies[i], waits...), append(rates[i], rate)
			}
		}
	}
	for i, name := range []string{"to the Pod", "to its Service", "through Envoy"} {
		slices.Sort(latencies[i])
		slices.Sort(rates[i])
		logSpeed(t, "%s: latency p50 %s, p99 %s; throughput %.1f MiB/s (rounds: %.1f)",
			name, latencies[i][len(latencies[i])/2], latencies[i][len(latencies[i])*99/100], rates[i][proxyRounds/2], rates[i])
	}
	want, written := int64((proxyRounds+1)*len(paths)*(latencyRecords+throughputRecords)), int64(0)
	for _, end := range endOffsets(t.Context(), t, o.kafka, topic) {
		written += end
	}
	if written != want {
		t.Errorf("%s has %d records, want %d", topic, written, want)
	}
}

// measureLatency sends one record at a time.
func measureLatency(t *testing.T, cl *kgo.Client) []time.Duration {
	waits := make([]time.Duration, latencyRecords)
	for i := range waits {
		begin := time.Now()
		mustProduce(t, cl, kgo.StringRecord(fmt.Sprintf("%0100d", i)))
		waits[i] = time.Since(begin)
	}
	return waits
}

// measureThroughput sends all records at once, and returns MiB per second.
func measureThroughput(t *testing.T, cl *kgo.Client) float64 {
	value := make([]byte, 1<<10)
	_, _ = rand.Read(value) // never fails
	records := make([]*kgo.Record, throughputRecords)
	for i := range records {
		records[i] = kgo.SliceRecord(value)
	}
	begin := time.Now()
	mustProduce(t, cl, records...)
	return float64(len(records)*len(value)) / (1 << 20) / time.Since(begin).Seconds()
}

func mustProduce(t *testing.T, cl *kgo.Client, records ...*kgo.Record) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := cl.ProduceSync(ctx, records...).FirstErr(); err != nil {
		t.Fatal(err)
	}
}

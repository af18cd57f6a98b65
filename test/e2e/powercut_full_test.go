//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// producersPerPath is more than one, because each connection takes a random proxy.
const producersPerPath = 3

// clientTimeouts are franz-go's defaults, and the settings of docs/clients.md.
var clientTimeouts = map[string][]kgo.Opt{
	"default": nil,
	"tuned": {
		kgo.ProduceRequestTimeout(5 * time.Second), kgo.RequestTimeoutOverhead(5 * time.Second),
		kgo.DialTimeout(3 * time.Second), kgo.MetadataMinAge(500 * time.Millisecond),
	},
}

// TestPowerCut kills a worker node with a broker and a proxy, and logs the slowest record of direct clients and of those behind a load
// balancer with each traffic policy. It fails only if a record is refused or lost.
func TestPowerCut(t *testing.T) {
	needLocalCluster(t)
	tell(t, func(t *testing.T) series {
		kc := newCluster("powercut", newNamespace(t), []int32{0}, ordersBrokers)
		kc.Spec.Envoy = &v1beta1.Envoy{Image: settings.envoyImage, ImagePullPolicy: corev1.PullIfNotPresent, Replicas: new(int32(3))}
		for i, policy := range []string{"Cluster", "Local"} {
			name := strings.ToLower(policy)
			kc.Spec.Listeners = append(kc.Spec.Listeners, v1beta1.Listener{Name: name, Port: sniPort + int32(i), External: &v1beta1.ExternalAccess{
				Domain: name + ".example.com", Service: &v1beta1.ExternalService{ExternalTrafficPolicy: policy},
			}})
		}
		c := start(t, kc)
		return c.series(story{"BrokerAndProxy", c.measurePowerCut})
	})
}

func (c *testCluster) measurePowerCut(t *testing.T) {
	c.haveMachinesAlone(t)
	kc, admin, producers := c.mustGet(t), c.dial(t), map[string][]*traffic{}
	var all []*traffic
	for path, bootstrap := range map[string]string{"direct": c.bootstrap(), "cluster": externalOf(kc, "cluster").Bootstrap, "local": externalOf(kc, "local").Bootstrap} {
		for timeouts, options := range clientTimeouts {
			kind := timeouts + "-" + path
			for i := range producersPerPath {
				tr := newTraffic(t, fmt.Sprint(kind, "-", i))
				spreadTopic(t, admin, tr.topic, 3, 3)
				tr.begin(c.plainProducer(t, bootstrap, tr.topic, options), time.Second)
				// One at a time, because all TLS handshakes at once would overload the new JVMs.
				waitFor(t, patience, "the first records of "+tr.topic, func(context.Context) (string, bool) { return "too few", tr.count() >= 3 })
				producers[kind], all = append(producers[kind], tr), append(all, tr)
			}
		}
	}
	waitForPending(t, all...)
	for _, tr := range all {
		tr.takeWorst()
	}
	node := c.nodeWithBrokerAndProxy(t)
	c.killNode(t, node)
	t.Logf("the power is off at %s", time.Now().Format(time.TimeOnly))
	waitForPending(t, all...)
	for _, kind := range sorted(producers) {
		var slowest []float64
		for _, tr := range producers[kind] {
			tr.stop()
			slowest = append(slowest, tr.takeWorst().Seconds())
		}
		slices.Sort(slowest)
		logSpeed(t, "the slowest record of each %s producer: %.1f s", kind, slowest)
	}
	fault(t, "heal-node", node)
	c.waitReady(t, patience)
	for _, tr := range all {
		tr.end(t, c)
	}
}

// plainProducer has none of the short timeouts of the other test clients.
func (c *testCluster) plainProducer(t *testing.T, bootstrap, topic string, options []kgo.Opt) *kgo.Client {
	t.Helper()
	config, err := c.adminTLS(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	cl, err := kgo.NewClient(slices.Concat(producing(topic), options, []kgo.Opt{
		kgo.SeedBrokers(bootstrap), kgo.DialTLSConfig(config), kgo.UnknownTopicRetries(-1), kgo.DisableClientMetrics(), kgo.WithHooks(stallLog(topic)),
	})...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cl.Close)
	return cl
}

// nodeWithBrokerAndProxy returns a worker node that runs both, but no controller.
func (c *testCluster) nodeWithBrokerAndProxy(t *testing.T) string {
	t.Helper()
	kinds := map[string][]string{}
	for _, pod := range c.everyPod(t) {
		kinds[pod.Spec.NodeName] = append(kinds[pod.Spec.NodeName], kindOf(pod))
	}
	for _, node := range sorted(kinds) {
		if runs := kinds[node]; slices.Contains(runs, aBroker) && slices.Contains(runs, aProxy) && !slices.Contains(runs, aController) {
			return node
		}
	}
	t.Fatalf("no worker node has a broker and a proxy without a controller: %v", kinds)
	return ""
}

// stallLog prints the failures that have cost a producer time. It is the producer's name.
type stallLog string

func (l stallLog) OnBrokerConnect(broker kgo.BrokerMetadata, took time.Duration, _ net.Conn, err error) {
	l.print("connecting", broker, took, err)
}

func (l stallLog) OnBrokerE2E(broker kgo.BrokerMetadata, key int16, request kgo.BrokerE2E) {
	l.print(kmsg.NameForKey(key), broker, request.DurationE2E(), request.Err())
}

func (l stallLog) print(what string, broker kgo.BrokerMetadata, took time.Duration, err error) {
	if err != nil && took > time.Second {
		fmt.Printf("%s %s: %s to %s took %s (%v)\n", time.Now().Format(time.TimeOnly), l, what, kgo.NodeName(broker.NodeID), seconds(took), err)
	}
}

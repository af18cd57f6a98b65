//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// sharedZone has the brokers 101 and 102, on one worker node.
const sharedZone = "zone-b"

// inZone is a Pod template that keeps a Pod in one zone.
func inZone(zone string) *runtime.RawExtension {
	return &runtime.RawExtension{Raw: fmt.Appendf(nil, `{"spec": {"nodeSelector": {%q: %q}}}`, corev1.LabelTopologyZone, zone)}
}

// TestFailoverSpares has failures in which fencing would do harm.
func TestFailoverSpares(t *testing.T) {
	needLocalCluster(t)
	tell(t, func(t *testing.T) series {
		kc := newCluster("sparing", newNamespace(t), []int32{0}, ordersBrokers)
		kc.Spec.Failover = &v1beta1.Failover{}
		kc.Spec.Config["replica.lag.time.max.ms"] = "10000"
		for id, zone := range map[int32]string{0: "zone-a", 100: "zone-a", 101: sharedZone, 102: sharedZone} {
			node := v1beta1.Node{ID: id}
			node.PodTemplate = inZone(zone)
			kc.Spec.Nodes = append(kc.Spec.Nodes, node)
		}
		f := failing{&shop{start(t, kc)}}
		return f.testCluster.series(
			story{"RejectedProbesFenceNobody", f.probesAreRejected},
			story{"ShortCutKeepsTheISR", f.wholeISRIsCutOff},
			story{"OneOfTwoRacksIsFenced", f.twoRacksCrash},
		)
	})
}

func (f failing) probesAreRejected(t *testing.T) {
	f.waitHealed(t)
	before := f.fencings(t)
	toAll := f.writeTo(t, "rejected-acks-all")
	toLeader := f.writeTo(t, "rejected-acks-1", kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite())
	managers, err := podsOf(t.Context(), managerName)
	succeed(t, err)
	var addresses []string
	for _, pod := range managers {
		addresses = append(addresses, pod.Status.PodIP)
	}
	var lifts []func()
	for _, id := range ordersBrokers {
		match := fmt.Sprintf("ip saddr { %s } tcp dport %d", strings.Join(addresses, ", "), cluster.ReplicationPort)
		lifts = append(lifts, rejectIn(t, f.pod(t, id), "input", match))
		time.Sleep(2 * time.Second) // so that some brokers look crashed, and others do not
	}
	time.Sleep(kafkasSession)
	for _, lift := range lifts {
		lift()
	}
	f.requireFencings(t, before, 0)
	toAll.end(t, f.testCluster)
	toLeader.end(t, f.testCluster)
}

func (f failing) wholeISRIsCutOff(t *testing.T) {
	const (
		topic = "unclean"
		// cut is long enough for both witnesses, and with TCP's retransmissions still shorter than a session.
		cut = 4 * time.Second
	)
	f.waitHealed(t)
	before := f.fencings(t)
	admin := f.dial(t)
	createTopic(t, admin, topic, []int32{101, 102, 100})
	altered, err := kadm.NewClient(admin).AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Name: "unclean.leader.election.enable", Value: new("true")}}, topic)
	succeed(t, err)
	succeed(t, altered[0].Err)
	records := f.writeTo(t, topic)
	lift := rejectIn(t, f.pod(t, 100), "output", fmt.Sprint("tcp dport ", cluster.ReplicationPort))
	waitFor(t, patience, "broker 100 to leave the ISR", func(ctx context.Context) (string, bool) {
		topics, err := kadm.NewClient(admin).ListTopics(ctx, topic)
		isr := slices.Sorted(slices.Values(topics[topic].Partitions[0].ISR))
		return fmt.Sprint(isr, err), slices.Equal(isr, []int32{101, 102})
	})
	waitForPending(t, records) // which broker 100 lacks
	worker := machineIn(t, sharedZone)
	f.cutNode(t, worker)
	time.Sleep(cut)
	fault(t, "heal-node", worker)
	waitForPending(t, records)
	lift()
	waitInSync(t, admin, topic)
	records.end(t, f.testCluster)
	f.requireFencings(t, before, 0)
	f.waitEvent(t, "a spared broker", func(e *eventsv1.Event) bool { return e.Reason == "BrokerSpared" })
}

func (f failing) twoRacksCrash(t *testing.T) {
	f.waitHealed(t)
	before := f.fencings(t)
	records := f.writeTo(t, "two-racks")
	victims := []int32{100, 101}
	lives := f.lives(t)
	var pids []int
	for _, id := range victims {
		found, err := processesOf(f.pod(t, id), "kafka", "kafka.Kafka")
		succeed(t, err)
		pids = append(pids, found...)
	}
	succeed(t, killAll(pids))
	waitFor(t, patience, "both brokers to restart", func(context.Context) (string, bool) {
		for _, id := range victims {
			if pod := f.pod(t, id); lifeOf(pod) == lives[id] || !podIsReady(pod) {
				return describePod(pod), false
			}
		}
		return "", true
	})
	waitInSync(t, f.dial(t), records.topic)
	f.requireFencings(t, before, 1)
	records.end(t, f.testCluster)
}

// writeTo creates a topic on all brokers, unless it exists, and returns once records arrive.
func (f failing) writeTo(t *testing.T, topic string, options ...kgo.Opt) *traffic {
	admin := f.dial(t)
	createTopic(t, admin, topic, []int32{100, 101, 102}, []int32{101, 102, 100}, []int32{102, 100, 101})
	waitInSync(t, admin, topic)
	records := newTraffic(t, topic)
	records.begin(f.dial(t, append(options, kgo.DefaultProduceTopic(topic))...), linePace)
	waitForPending(t, records)
	return records
}

func (f failing) requireFencings(t *testing.T, before []string, more int) {
	t.Helper()
	if now := f.fencings(t); len(now) != len(before)+more {
		t.Errorf("the fencings were %q, and are %q: want %d more", before, now, more)
	}
}

// rejectIn answers matching packets with a TCP reset, in one Pod's own network namespace. lift fails the test if none has matched.
func rejectIn(t *testing.T, pod *corev1.Pod, hook, match string) (lift func()) {
	pid := processOf(t, pod)
	nft := func(commands string) (output string) {
		var err error
		succeed(t, inNetworkOf(pid, func() { output, err = run(t.Context(), "nft", commands) }))
		succeed(t, err)
		return output
	}
	nft(fmt.Sprintf("add table ip test; add chain ip test rejects { type filter hook %s priority 0; }; "+
		"add rule ip test rejects %s counter reject with tcp reset", hook, match))
	return func() {
		if rules := nft("list table ip test"); strings.Contains(rules, "packets 0 ") {
			t.Errorf("nothing was rejected in Pod %s:\n%s", pod.Name, rules)
		}
		nft("delete table ip test")
	}
}

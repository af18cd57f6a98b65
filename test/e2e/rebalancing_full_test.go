//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// rebalancingThrottle, in bytes per second, makes a move last long enough to interrupt it: each broker holds 24 MiB of cargo.
// Producers write four times as much, and at 2 MiB/s, two cores would be the limit instead of the throttle.
const rebalancingThrottle = 128 << 10

const (
	movesPerBroker = 2
	// hotPartitionRate is what each partition of the two hot topics takes.
	hotPartitionRate = writesPerThrottle * rebalancingThrottle / (2 * hotPartitions)
	// maxFollowerRate adds the busiest broker's moving partitions to the throttle, with a quarter of headroom.
	maxFollowerRate = rebalancingThrottle + movesPerBroker*hotPartitionRate*5/4
)

// rebalanced is a cluster with the built-in rebalancer.
type rebalanced struct {
	*depot
	clients *customers
}

// TestRebalancing scales a cluster with the built-in rebalancer, while producers with acks=all and consumer groups use it.
func TestRebalancing(t *testing.T) {
	needLocalCluster(t)
	needMachines(t)
	tell(t, func(t *testing.T) series {
		kc := newCluster("rebalanced", newNamespace(t), []int32{0}, []int32{100, 101, 102})
		kc.Spec.Rebalancing = &v1beta1.Automation{OperationPace: v1beta1.OperationPace{
			ReplicationThrottle: resource.NewQuantity(rebalancingThrottle, resource.BinarySI),
			Concurrency:         &v1beta1.OperationConcurrency{PerBroker: movesPerBroker},
		}}
		// Kafka applies no retention for 30 seconds after a restart, so the hot topics more than double.
		kc.Spec.NodeGroups[1].Volumes = []v1beta1.Volume{volume(dataVolume, "512Mi")}
		r := rebalanced{depot: &depot{testCluster: startBusy(t, kc, 3, 3), replicas: 3}}
		r.kafka, r.pace = r.dial(t), time.Second
		r.load(t, cargoTopic)
		r.waitPlaced(t, patience)
		r.clients = r.keepBusy(t, "rebalancing")
		return r.series(
			story{"ThreeBrokersBecomeFiveAndTheManagerIsKilled", r.scaleUp},
			story{"RemovalIsTakenBackHalfWay", r.takeRemovalBack},
			story{"TwoBrokersAreRemovedAndAnotherIsKilled", r.scaleDown},
			story{"VolumesAreAddedAndRemoved", r.replaceVolume},
		).endingWith(r.clients.leave)
	})
}

// series checks after each story that the data is whole, and that no throttle or reassignment is left.
func (r rebalanced) series(stories ...story) series {
	for i, s := range stories {
		stories[i].tell = func(t *testing.T) {
			s.tell(t)
			r.waitPlaced(t, patience)
			r.requireNothingLeft(t)
			r.requireWhole(t, cargoTopic)
			r.requireAllShown(t)
		}
	}
	return r.testCluster.series(stories...)
}

func (r rebalanced) scaleUp(t *testing.T) {
	added := []int32{103, 104}
	before, watch, inflow := r.lives(t), r.watchOperations(t), r.watchInflow(t, added)
	r.addBrokers(t, added)
	op := watch.wait(t, patienceOfStart, v1beta1.AddBrokers, "to move data", movedAtLeast(20))
	r.requireProgressShown(t, op)
	waitFor(t, time.Minute, "the throttle to be set", func(ctx context.Context) (string, bool) {
		rate, err := tryBrokerConfig(ctx, r.kafka, op.Spec.Brokers[0], "follower.replication.throttled.rate")
		bytes, _ := strconv.Atoi(rate)
		return fmt.Sprintf("%q, %v", rate, err), bytes >= rebalancingThrottle && bytes <= maxFollowerRate
	})
	r.killManager(t)

	r.waitReady(t, patience)
	watch.waitSucceeded(t, v1beta1.AddBrokers)
	watch.requireProgress(t, watch.only(t, v1beta1.AddBrokers))
	r.checkMoveSpeed(t, watch.execution(op), added)
	r.clients.logSlowestRecords(t, watch, op)
	inflow.requireThrottled(t)
	waitFor(t, time.Minute, "the new brokers to lead partitions with data", func(ctx context.Context) (string, bool) {
		leads, err := r.cargoLeaders(ctx)
		return fmt.Sprintf("%v, %v", leads, err), leads[added[0]] > 0 && leads[added[1]] > 0
	})
	r.requireSameLives(t, before)
}

// checkMoveSpeed compares a move with the throttle, which applies to each broker. Most of the bytes are cargo, which does not expire.
func (r rebalanced) checkMoveSpeed(t *testing.T, move period, receivers []int32) {
	var most int64
	for _, id := range receivers {
		most = max(most, logDirs(t, r.kafka, id).Size())
	}
	ratio, use := move.length().Seconds()*rebalancingThrottle/float64(most), cpu.during(move)
	t.Logf("SPEED: moving %d KiB onto a broker took %s, %.2f times its bytes divided by the throttle (target: 1.3), with CPU use %s",
		most>>10, seconds(move.length()), ratio, use)
	if ratio > 1.5 && use < starved {
		t.Error("the move took over 1.5 times as long as the throttle requires, although the machine had CPU to spare")
	}
}

func (r rebalanced) takeRemovalBack(t *testing.T) {
	leaving := r.middleAndAnother(t)[0]
	before, claims, watch := r.lives(t), r.claims(t), r.watchOperations(t)
	r.removeAndWaitForMove(t, leaving)
	op := watch.wait(t, patience, v1beta1.RemoveBrokers, "to be half-way", movedAtLeast(40))
	t.Logf("putting broker %d back at %d%%", leaving, op.Status.Progress.Percent)
	r.addBrokers(t, []int32{leaving})
	watch.waitPhase(t, patience, op.Name, v1beta1.OperationCancelled)
	watch.waitSucceeded(t, v1beta1.AddBrokers) // the broker gets its data back
	r.waitReady(t, patience)
	r.requireSameLives(t, before)
	for name, uid := range r.claims(t) {
		if claims[name] != uid {
			t.Errorf("PVC %s was replaced", name)
		}
	}
}

func (r rebalanced) scaleDown(t *testing.T) {
	leaving := r.middleAndAnother(t)
	before, watch, guard := r.lives(t), r.watchOperations(t), r.guard(t, leaving...)
	r.removeAndWaitForMove(t, leaving...)
	r.requireProgressShown(t, watch.wait(t, patience, v1beta1.RemoveBrokers, "to move data", movedAtLeast(20)))
	receiver := r.waitForReceiver(t)
	t.Logf("killing broker %d while it receives a replica", receiver)
	killProcess(t, r.pod(t, receiver), "kafka", "kafka.Kafka")

	watch.waitSucceeded(t, v1beta1.RemoveBrokers)
	watch.requireProgress(t, watch.only(t, v1beta1.RemoveBrokers))
	r.waitReady(t, patience)
	guard.end(t)
	for _, id := range leaving {
		r.requireGone(t, id)
	}
	r.requireSameLives(t, before, append(leaving, receiver)...)
}

// replaceVolume raises the throttle first: one broker copies its data three times, and nothing interrupts it.
func (r rebalanced) replaceVolume(t *testing.T) {
	r.change(t, func(spec *v1beta1.KafkaClusterSpec) {
		spec.Rebalancing.ReplicationThrottle = resource.NewQuantity(4*rebalancingThrottle, resource.BinarySI)
	})
	r.volumeIsReplaced(t)
}

// waitSucceeded allows for minutes of throttled copying, and for an interruption.
func (w *operationWatch) waitSucceeded(t *testing.T, kind v1beta1.OperationType) {
	t.Helper()
	w.wait(t, 2*patience, kind, "to succeed", inPhase(v1beta1.OperationSucceeded))
}

func movedAtLeast(percent int32) func(*v1beta1.CruiseControlOperation) bool {
	return func(op *v1beta1.CruiseControlOperation) bool {
		return moving(op) && op.Status.Progress.Percent >= percent
	}
}

// middleAndAnother returns two of the five brokers that can go without emptying a zone. The first is the middle one, or its
// neighbor if the scheduler has left the middle one alone in its zone.
func (r rebalanced) middleAndAnother(t *testing.T) []int32 {
	t.Helper()
	r.haveFiveBrokers(t)
	kc, ids := r.mustGet(t), r.brokerIDs(t)
	zonesWithout := func(gone ...int32) int {
		zones := map[string]bool{}
		for _, id := range ids {
			if !slices.Contains(gone, id) {
				zones[brokerStatus(kc, id).Rack] = true
			}
		}
		return len(zones)
	}
	for _, middle := range []int32{102, 101, 103} {
		for _, other := range ids {
			if other != middle && zonesWithout(middle, other) == zonesWithout() {
				return []int32{middle, other}
			}
		}
	}
	t.Fatalf("no two of the brokers %v can go without emptying a zone", ids)
	return nil
}

func (r rebalanced) removeAndWaitForMove(t *testing.T, ids ...int32) {
	t.Helper()
	t.Logf("removing brokers %v", ids)
	begin := time.Now()
	r.removeBrokers(t, ids...)
	r.waitForReceiver(t)
	logSpeed(t, "from the edit that removes brokers to the first reassignment: %s", seconds(time.Since(begin)))
}

// cargoLeaders counts the cargo partitions that each broker leads.
func (r rebalanced) cargoLeaders(ctx context.Context) (map[int32]int, error) {
	metadata, err := describeTopics(ctx, r.kafka)
	if err != nil {
		return nil, err
	}
	leads := map[int32]int{}
	for _, topic := range metadata.Topics {
		if *topic.Topic == cargoTopic {
			for _, p := range topic.Partitions {
				leads[p.Leader]++
			}
		}
	}
	return leads, nil
}

// requireProgressShown checks what kubectl prints of an operation that is moving data.
func (r rebalanced) requireProgressShown(t *testing.T, op *v1beta1.CruiseControlOperation) {
	t.Helper()
	out, err := kubectl(t.Context(), "get", "cruisecontroloperations", "--namespace="+r.namespace)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("kubectl get cruisecontroloperations\n%s", out)
	if !regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(op.Name) + ` .* Executing +[1-9]\d?% +\S+/\S+ `).MatchString(out) {
		t.Errorf("the row of %s shows no progress", op.Name)
	}
}

// requireAllShown checks that the built-in engine ran every operation, and that kubectl shows each as complete.
func (r rebalanced) requireAllShown(t *testing.T) {
	t.Helper()
	list := &v1beta1.CruiseControlOperationList{}
	if err := kube.List(t.Context(), list, r.inNamespace()); err != nil {
		t.Fatal(err)
	}
	for i := range list.Items {
		if op := &list.Items[i]; op.Status.Phase == v1beta1.OperationSucceeded {
			r.requireShown(t, op)
			if op.Status.Engine != v1beta1.EngineBuiltIn {
				t.Errorf("%s ran on the engine %q", op.Name, op.Status.Engine)
			}
		}
	}

}

// inflow samples how much cargo brokers hold.
type inflow struct {
	stop    context.CancelFunc
	done    sync.WaitGroup
	samples map[int32][]inflowSample
}

// inflowSample was true at some moment between asked and answered.
type inflowSample struct {
	asked, answered time.Time
	bytes           int64
}

func (r rebalanced) watchInflow(t *testing.T, ids []int32) *inflow {
	ctx, stop := context.WithCancel(t.Context())
	in := &inflow{stop: stop, samples: map[int32][]inflowSample{}}
	for _, id := range ids {
		in.samples[id] = nil
	}
	in.done.Go(func() {
		for ticker := time.NewTicker(time.Second); ctx.Err() == nil; <-ticker.C {
			for _, id := range ids {
				asked := time.Now()
				if bytes, err := r.cargoOn(ctx, id); err == nil {
					in.samples[id] = append(in.samples[id], inflowSample{asked, time.Now(), bytes})
				}
			}
		}
	})
	return in
}

func (r rebalanced) cargoOn(ctx context.Context, id int32) (bytes int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	dirs, err := kadm.NewClient(r.kafka).DescribeBrokerLogDirs(ctx, id, nil)
	dirs.EachPartition(func(p kadm.DescribedLogDirPartition) {
		if p.Topic == cargoTopic {
			bytes += p.Size
		}
	})
	return bytes, err
}

// requireThrottled fails if a broker received more in any period than the throttle allows. Kafka averages over 11 seconds, so it
// lets that much through at once, and it overshoots each window by the fetches that are under way.
func (in *inflow) requireThrottled(t *testing.T) {
	t.Helper()
	in.stop()
	in.done.Wait()
	allowed := func(period time.Duration) int64 { return int64(maxFollowerRate*(11+period.Seconds())) + 1<<20 }
	for _, id := range sorted(in.samples) {
		samples := in.samples[id]
		if len(samples) == 0 || samples[len(samples)-1].bytes-samples[0].bytes <= allowed(0) {
			t.Errorf("broker %d received too little in %d samples to test the throttle", id, len(samples))
			continue
		}
		most := 0.0
		for i, from := range samples {
			for _, to := range samples[i+1:] {
				most = max(most, float64(to.bytes-from.bytes)/float64(allowed(to.answered.Sub(from.asked))))
			}
		}
		t.Logf("broker %d received %d MiB, and in its fastest period %.0f%% of what the throttle allows", id, samples[len(samples)-1].bytes>>20, 100*most)
		if most > 1 {
			t.Errorf("broker %d received data faster than the throttle allows", id)
		}
	}
}

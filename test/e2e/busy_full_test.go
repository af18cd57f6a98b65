//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// leadersReturnWithin counts from when a broker has caught up.
const leadersReturnWithin = 30 * time.Second

// TestBusyInFull scales and restarts a busy cluster. It only logs its SPEED figures, which depend on the machine.
func TestBusyInFull(t *testing.T) {
	needLocalCluster(t)
	b := newBusy(t)
	b.testCluster.tell(t,
		story{"RollingRestart", b.roll},
		story{"Eviction", b.drainBroker},
		story{"Crash", b.crashBroker},
		story{"ThreeBrokersBecomeFive", b.grow},
		story{"FiveBecomeFourAndOneIsEvicted", b.shrink},
	)
	b.clients.leave(t)
}

// roll restarts only the brokers: without its single controller, the cluster could elect no leaders.
func (b *busy) roll(t *testing.T) {
	before := b.lives(t)
	delete(before, 0)
	b.change(t, func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[1].Config = v1beta1.Config{restartingProperty: "400"}
	})
	for id, was := range before {
		b.waitRestarted(t, id, was)
	}
	b.requireLeadersBack(t, "a rolling restart")
}

func (b *busy) drainBroker(t *testing.T) {
	b.waitRestarted(t, 100, b.evictWhenAllowed(t, 100))
	b.requireLeadersBack(t, "an eviction")
}

func (b *busy) crashBroker(t *testing.T) {
	pod := b.pod(t, 101)
	killProcess(t, pod, "kafka", "kafka.Kafka")
	b.waitRestarted(t, 101, lifeOf(pod))
	b.requireLeadersBack(t, "a crash")
}

func (b *busy) grow(t *testing.T) {
	added, before, watch := []int32{103, 104}, b.lives(t), b.watchOperations(t)
	b.addBrokers(t, added)
	took := watch.executionTime(b.finish(t, watch, v1beta1.AddBrokers))
	b.requireSameLives(t, before)
	var most int64 // the throttle applies to each broker
	for _, id := range added {
		size := logDirs(t, b.kafka, id).Size()
		if most = max(most, size); size == 0 {
			t.Fatalf("broker %d has no data", id)
		}
	}
	t.Logf("SPEED: moving %d KiB onto a broker took %s: %.2f times its bytes divided by the throttle (target: 1.3)",
		most>>10, seconds(took), took.Seconds()*busyThrottle/float64(most))
}

func (b *busy) shrink(t *testing.T) {
	const leaving, evicted = 104, 100
	before, watch, guard := b.lives(t), b.watchOperations(t), b.guard(t, leaving)
	b.removeBrokers(t, leaving)
	b.evictDuringMove(t, watch, evicted)
	b.finish(t, watch, v1beta1.RemoveBrokers)
	guard.end(t)
	b.requireGone(t, leaving)
	b.requireSameLives(t, before, leaving, evicted)
	b.requireLeadersBack(t, "a removal")
}

// requireLeadersBack waits for full ISRs, and fails unless the preferred leaders then return in time.
func (b *busy) requireLeadersBack(t *testing.T, after string) {
	t.Helper()
	b.clients.waitWritable(t, patience, "full ISRs", b.allPartitions(func(p kmsg.MetadataResponseTopicPartition) bool {
		return len(p.ISR) == len(p.Replicas)
	}))
	took := b.clients.waitWritable(t, leadersReturnWithin, "the preferred leaders", b.allPartitions(func(p kmsg.MetadataResponseTopicPartition) bool {
		return p.Leader == p.Replicas[0]
	}))
	for _, s := range b.clients.streams { // include the records that met the election
		waitForPending(t, s.traffic)
	}
	t.Logf("SPEED: %s: leaders were back %s after the ISRs; the slowest record took %s", after, seconds(took), seconds(b.clients.takeWorst(t)))
}

func (b *busy) allPartitions(are func(kmsg.MetadataResponseTopicPartition) bool) look {
	return func(ctx context.Context) (string, bool) {
		metadata, err := describeTopics(ctx, b.kafka)
		if err != nil {
			return err.Error(), false
		}
		others := 0
		for _, topic := range metadata.Topics {
			others += len(slices.DeleteFunc(topic.Partitions, are))
		}
		return fmt.Sprintf("%d partitions lack them", others), others == 0
	}
}

// waitForPending waits until each producer has written a few more records, and no earlier one is unacknowledged.
func waitForPending(t *testing.T, producers ...*traffic) {
	t.Helper()
	enough := map[*traffic]int{}
	for _, tr := range producers {
		enough[tr] = tr.count() + hotPartitions
	}
	for _, tr := range producers {
		waitFor(t, patience, "the pending records of "+tr.topic, func(context.Context) (string, bool) {
			tr.mu.Lock()
			defer tr.mu.Unlock()
			numbers := sorted(tr.acked)
			return fmt.Sprintf("some are unacknowledged (%v)", tr.failed), len(numbers) >= enough[tr] && numbers[len(numbers)-1] == len(numbers)-1
		})
	}
}

// executionTime is how long an operation took from Executing to Succeeded.
func (w *operationWatch) executionTime(op *v1beta1.CruiseControlOperation) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	began := map[v1beta1.OperationPhase]time.Duration{}
	for _, step := range slices.Backward(w.steps[op.UID]) {
		began[step.phase] = step.at
	}
	return began[v1beta1.OperationSucceeded] - began[v1beta1.OperationExecuting]
}

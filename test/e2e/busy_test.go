//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// busy is a cluster with the built-in rebalancer, whose clients write several times its replication throttle.
type busy struct {
	*depot
	clients *customers
}

// TestBusy adds a broker under load, and evicts another during the reassignment.
func TestBusy(t *testing.T) {
	t.Parallel() // beside TestFullVolume, whose one node mostly waits
	b := newBusy(t)
	watch := b.watchOperations(t)
	b.addBrokers(t, []int32{103})
	b.evictDuringMove(t, watch, 100)
	b.finish(t, watch, v1beta1.AddBrokers)
	if b.replicasOn(t, 103)[103] == 0 {
		t.Error("broker 103 has no replicas")
	}
	b.clients.leave(t)
	b.ledger.verify(t, b.testCluster)
}

func newBusy(t *testing.T, changes ...func(*v1beta1.KafkaClusterSpec)) *busy {
	t.Helper()
	kc := busySpec(t)
	for _, change := range changes {
		change(&kc.Spec)
	}
	return beginBusy(t, kc)
}

func busySpec(t *testing.T) *v1beta1.KafkaCluster {
	t.Helper()
	needMachines(t)
	kc := newCluster("busy", newNamespace(t), []int32{0}, []int32{100, 101, 102})
	kc.Spec.Config["leader.imbalance.check.interval.seconds"] = "3600" // so that only Koperator returns leaders
	kc.Spec.Rebalancing = &v1beta1.Automation{OperationPace: v1beta1.OperationPace{ReplicationThrottle: resource.NewQuantity(busyThrottle, resource.BinarySI)}}
	return kc
}

func beginBusy(t *testing.T, kc *v1beta1.KafkaCluster) *busy {
	t.Helper()
	c := startBusy(t, kc, 3, 3)
	c.pace = time.Second
	b := &busy{depot: &depot{testCluster: c, kafka: c.dial(t), replicas: 3}}
	b.clients = c.keepBusy(t, "busy")
	b.waitPlaced(t, patience)
	return b
}

// evictDuringMove evicts a broker while an operation reassigns partitions, and waits until it is back.
func (b *busy) evictDuringMove(t *testing.T, watch *operationWatch, id int32) {
	t.Helper()
	b.clients.waitWritable(t, patienceOfStart, "an operation to execute", func(context.Context) (string, bool) {
		op, seen := watch.find(func(op *v1beta1.CruiseControlOperation) bool { return op.Status.Phase == v1beta1.OperationExecuting })
		return seen, op != nil
	})
	b.waitForReceiver(t)
	before := b.evictWhenAllowed(t, id)
	if op, seen := watch.find(func(op *v1beta1.CruiseControlOperation) bool { return op.Status.Phase == v1beta1.OperationSucceeded }); op != nil {
		t.Errorf("broker %d could be evicted only after %s had ended", id, op.Name)
	} else {
		t.Logf("evicted broker %d during %s", id, seen)
	}
	b.waitRestarted(t, id, before)
}

// evictWhenAllowed retries as a drain does, and returns the life that it ended.
func (b *busy) evictWhenAllowed(t *testing.T, id int32) life {
	t.Helper()
	before := lifeOf(b.pod(t, id))
	b.clients.waitWritable(t, patience, fmt.Sprintf("the eviction of broker %d", id), func(ctx context.Context) (string, bool) {
		err := b.evict(ctx, id)
		return fmt.Sprint(err), err == nil
	})
	return before
}

func (b *busy) waitRestarted(t *testing.T, id int32, before life) {
	t.Helper()
	b.clients.waitWritable(t, patience, fmt.Sprintf("broker %d to be back", id), func(context.Context) (string, bool) {
		pod := b.podList(t)[id]
		if pod == nil {
			return "no Pod", false
		}
		return describePod(pod), lifeOf(pod) != before && podIsReady(pod)
	})
}

// finish waits until an operation has succeeded and no other is needed, and fails if a throttle or a reassignment is left.
func (b *busy) finish(t *testing.T, watch *operationWatch, kind v1beta1.OperationType) (op *v1beta1.CruiseControlOperation) {
	t.Helper()
	b.clients.waitWritable(t, 2*patience, string(kind)+" to succeed", func(context.Context) (seen string, done bool) {
		op, seen = watch.find(func(op *v1beta1.CruiseControlOperation) bool {
			return op.Spec.Type == kind && op.Status.Phase == v1beta1.OperationSucceeded
		})
		return seen, op != nil
	})
	b.waitPlaced(t, patience)
	b.clients.waitWritable(t, patience, "the cluster to be Ready", b.isReady)
	b.requireNothingLeft(t)
	b.clients.logSlowestRecords(t, watch, op)
	b.clients.takeWorst(t) // so that the next story starts from zero
	return op
}

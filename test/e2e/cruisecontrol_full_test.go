//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// TestCruiseControl tells how data moves when brokers come and go, while people approve operations, change their minds and delete them.
// The part of Cruise Control is played by the stand-in, which moves the replicas of the real Kafka.
func TestCruiseControl(t *testing.T) {
	tell(t, func(t *testing.T) series {
		d := newDepot(t, []int32{100, 101, 102}, 1) // one replica after the other leaves time to interrupt them
		return d.series(
			story{"ReplicationFactorsChange", d.replicationFactorsChange},
			story{"BrokersAreAddedAndFilled", d.brokersAreAddedAndFilled},
			story{"OperationFromGitIsApproved", d.operationFromGitIsApproved},
			story{"DrainIsCancelledHalfWay", d.drainIsCancelledHalfWay},
			story{"NoOperationDeletesABroker", d.noOperationDeletesABroker},
			story{"BrokersAreRemovedFromTheMiddle", d.brokersAreRemovedFromTheMiddle},
			story{"BothAreKilled", d.bothAreKilled},
			story{"SecretsStaySecret", d.secretsStaySecret},
		)
	})
}

// A broker is taken out of the spec and put back while its data moves: the operation is cancelled, nothing of it is left, and
// the broker stays and gets back what had moved.
func (d *depot) drainIsCancelledHalfWay(t *testing.T) {
	leaving := d.twoToRemove(t)[1]
	before, claims := d.lives(t), d.claims(t)
	tr := d.trafficOn(t, "drain-is-cancelled")
	watch := d.watchOperations(t)
	d.removeBrokers(t, leaving)
	op := watch.wait(t, 2*time.Minute, v1beta1.RemoveBrokers, "to be half-way", func(op *v1beta1.CruiseControlOperation) bool {
		return op.Status.Progress != nil && op.Status.Phase == v1beta1.OperationExecuting && op.Status.Progress.Percent > 0
	})
	t.Logf("putting broker %d back at %d %%", leaving, op.Status.Progress.Percent)
	d.addBrokers(t, []int32{leaving})
	watch.waitPhase(t, time.Minute, op.Name, v1beta1.OperationCancelled)
	watch.waitSucceeded(t, v1beta1.AddBrokers)
	d.waitReady(t, time.Minute)
	d.waitPlaced(t, time.Minute)
	d.requireSameLives(t, before)
	if now := d.claims(t); len(now) != len(claims) {
		t.Errorf("the claims were %v and are %v now", sorted(claims), sorted(now))
	}
	tr.end(t, d.testCluster)
}

// Whatever becomes of an operation that drains a broker, the broker and its disk stay, as long as they hold a replica: when
// somebody deletes the operation, and when it fails for good.
func (d *depot) noOperationDeletesABroker(t *testing.T) {
	leaving := d.twoToRemove(t)[1]
	before, claims := d.lives(t), d.claims(t)
	watch, guard := d.watchOperations(t), d.guard(t, leaving)
	d.removeBrokers(t, leaving)
	first := watch.wait(t, 2*time.Minute, v1beta1.RemoveBrokers, "to move data", func(op *v1beta1.CruiseControlOperation) bool {
		return op.Status.Phase == v1beta1.OperationExecuting
	})
	// From now on no plan can be made: the next operation fails for good.
	d.standIn.inject(t, `{"kind": "PlanningError", "endpoint": "remove_broker", "times": -1, "message": "`+unsatisfiable+`"}`)
	if err := kube.Delete(t.Context(), first); err != nil {
		t.Fatal(err)
	}
	watch.waitGone(t, time.Minute, first)
	d.requireNothingLeft(t)
	second := watch.wait(t, 3*time.Minute, v1beta1.RemoveBrokers, "to fail", func(op *v1beta1.CruiseControlOperation) bool {
		return op.UID != first.UID && op.Status.Phase == v1beta1.OperationFailed
	})
	t.Logf("%s: %s", second.Name, second.Status.Summary.Message)
	if !strings.Contains(second.Status.Summary.Message, "RackAwareGoal") {
		t.Errorf("the operation does not say what Cruise Control said: %q", second.Status.Summary.Message)
	}
	waitFor(t, time.Minute, "the cluster to say that data is not where it should be", func(ctx context.Context) (string, bool) {
		kc, err := d.get(ctx)
		if err != nil {
			return err.Error(), false
		}
		placed := conditionOf(kc, v1beta1.ConditionDataPlaced)
		return fmt.Sprintf("%s %s: %s", placed.Status, placed.Reason, placed.Message), placed.Status == metav1.ConditionFalse && strings.Contains(placed.Message, fmt.Sprint(leaving))
	})
	holds(t, 5*time.Second, "that the broker stays", d.isDraining(leaving))
	guard.end(t)

	d.standIn.heal(t)
	d.addBrokers(t, []int32{leaving})
	d.waitReady(t, time.Minute)
	d.waitPlaced(t, time.Minute)
	d.requireSameLives(t, before)
	if now := d.claims(t); len(now) != len(claims) {
		t.Errorf("the claims were %v and are %v now", sorted(claims), sorted(now))
	}
}

// unsatisfiable is what Cruise Control says of a plan that cannot be made.
const unsatisfiable = "com.linkedin.kafka.cruisecontrol.exception.OptimizationFailureException: " +
	"[RackAwareGoal] Insufficient number of racks to distribute each replica (Current: 2, Needed: 3)."

func inPhase(phase v1beta1.OperationPhase) func(*v1beta1.CruiseControlOperation) bool {
	return func(op *v1beta1.CruiseControlOperation) bool { return op.Status.Phase == phase }
}

// moving is true when some has moved and some has not.
func moving(op *v1beta1.CruiseControlOperation) bool {
	return op.Status.Phase == v1beta1.OperationExecuting && op.Status.Progress != nil && op.Status.Progress.Percent > 0
}

// killManager ends the process of cruisecontrol-manager that does the work.
func (d *depot) killManager(t *testing.T) {
	t.Helper()
	waitFor(t, time.Minute, "a cruisecontrol-manager to kill", func(ctx context.Context) (string, bool) {
		name, err := killProgram(ctx, cruiseControlManager)
		if err == nil {
			t.Logf("killed the process of Pod %s", name)
		}
		return fmt.Sprint(err), err == nil
	})
}

// While a broker is filled, cruisecontrol-manager dies when it has the plan made, when it has sent it and does not know what
// came of that, and when data moves; then Cruise Control dies. The operation succeeds; each attempt was sent once.
func (d *depot) bothAreKilled(t *testing.T) {
	tr := d.trafficOn(t, "both-are-killed")
	watch := d.watchOperations(t)
	// Between what is sent and its answer there is time to die.
	d.standIn.inject(t, `{"kind": "Slow", "endpoint": "add_broker", "times": -1, "duration": "3s"}`)
	d.addBrokers(t, []int32{105})
	killManagerWhile := func(when string, is func(*v1beta1.CruiseControlOperation) bool) {
		op := watch.wait(t, 3*time.Minute, v1beta1.AddBrokers, "to be "+when, is)
		t.Logf("%s is %s: %v", op.Name, when, stepOf(op))
		d.killManager(t)
	}
	killManagerWhile("having its proposal made", inPhase(v1beta1.OperationProposing))
	killManagerWhile("being sent", inPhase(v1beta1.OperationSubmitting))
	killManagerWhile("moving data", moving)
	d.standIn.kill(t)
	d.waitReady(t, 2*time.Minute)
	op := watch.only(t, v1beta1.AddBrokers)
	d.waitPlaced(t, time.Minute)
	d.standIn.requireAttempts(t, op)
	if count := d.replicasOn(t, 105)[105]; count == 0 {
		t.Error("broker 105 has no replica")
	}
	d.requireWhole(t, cargoTopic)
	tr.end(t, d.testCluster)
}

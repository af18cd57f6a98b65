package alerts

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv"
)

func TestRefusalIsLiftedWhenThePolicyAllowsItAndApprovalStays(t *testing.T) {
	w := newWorld(t)
	w.edit("alerts: null")
	a := w.send(w.overload())
	w.require(a, "Refused: alerts change nothing without spec.alerts")
	for _, step := range [][2]string{
		{"alerts: {}", "Refused: spec.alerts does not list upScale"},
		{"alerts: {upScale: {maxBrokers: 3}}", "Refused: spec.alerts.upScale.maxBrokers is 3"},
		{"alerts: {upScale: {maxBrokers: 4}, mode: DryRun}", "Proposed: the adjustment would be approved"},
		{"alerts: {mode: Manual}", "Proposed: to approve it: kubectl patch"},
		{"alerts: {mode: Automatic}, paused: true", "Proposed: the cluster is paused"},
	} {
		w.edit(step[0])
		w.require(a, step[1])
		w.requireBrokers(100, 101, 102)
	}
	w.edit("paused: false")
	w.edit("alerts: null")
	w.after(100 * 24 * time.Hour)
	w.requireBrokers(100, 101, 102, 103)
}

func TestLimits(t *testing.T) {
	for _, c := range []struct{ labels, annotations, want string }{
		{onClaim, "command: resizePvc, incrementBy: 150%", "resizePvc.maxSize is 200Gi"},
		{onClaim, "command: addPvc", "addPvc.maxVolumes is 2"},
		{onCluster, "command: downScale", "downScale.minBrokers is 2"},
		{onBroker, "command: resources, cpuIncrementBy: '2'", "resources.maxCPU is 4"},
		{onBroker, "command: resources, memoryIncrementBy: 4Gi", "resources.maxMemory is 8Gi"},
	} {
		t.Run(c.want, func(t *testing.T) {
			w := newWorld(t)
			w.require(w.send(w.alert(c.labels, c.annotations)), "InEffect")
			w.after(time.Hour)
			again := w.send(w.alert(c.labels, c.annotations))
			w.require(again, "Refused: spec.alerts."+c.want)
			w.patch(w.adjustmentOf(again), "approved: true") // limits are not for people
			w.require(again, "InEffect")
		})
	}
}

func TestEachVolumeHasItsOwnCooldown(t *testing.T) {
	w := newWorld(t)
	w.send(w.fillsUp(100))
	w.require(w.send(w.fillsUp(101)), "InEffect")
	w.after(10 * time.Minute)
	again := w.send(w.fillsUp(100))
	w.require(again, "Refused: the cooldown")
	result, err := w.pass()
	if w.Must(err); result.RequeueAfter.Round(time.Minute) != 20*time.Minute {
		t.Fatalf("the next pass comes in %s", result.RequeueAfter)
	}
	w.after(result.RequeueAfter)
	w.require(again, "to 200Gi: InEffect")
}

func TestBudgetHoldsWithoutStatusAndWithAStaleCache(t *testing.T) {
	w := newWorld(t)
	w.edit("alerts: {maxChangesPerDay: 1}")
	first := w.adjustmentOf(w.send(w.fillsUp(100)))
	w.ChangeStatus(first, func() { first.Status = v1beta1.KafkaAdjustmentStatus{} })
	second := w.fillsUp(101)
	w.post(second)
	program := w.reconciler.Client
	w.reconciler.Client = withCache{Client: program, cache: fake.NewClientBuilder().WithScheme(testenv.Scheme()).WithObjects(w.adjustmentOf(second)).Build()}
	_, err := w.pass()
	w.Must(err)
	w.require(second, "Refused: spec.alerts.maxChangesPerDay is 1")

	w.reconciler.Client = program
	w.after(24 * time.Hour)
	w.require(second, "Refused: the alert was not repeated")
	w.send(second, w.fillsUp(102))
	if a, b := w.node(101).Volume("a").Size, w.node(102).Volume("a").Size; a.Value()+b.Value() != 250<<30 {
		t.Errorf("the volumes have %s and %s, and the budget is for one of them", &a, &b)
	}
}

// withCache lists other objects than the API server has.
type withCache struct {
	client.Client
	cache client.Reader
}

func (c withCache) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	return c.cache.List(ctx, list, options...)
}

func TestNothingIsScaledBecauseABrokerIsDown(t *testing.T) {
	w := newWorld(t)
	w.down = 101
	w.settle()
	passing, lasting := w.overload(), w.overload()
	w.send(passing, lasting)
	w.after(time.Hour)
	w.require(passing, "Proposed: waiting for all nodes to run")
	w.down = 0
	w.settle()
	w.after(5 * time.Minute)
	w.requireBrokers(100, 101, 102)
	w.send(resolved(passing))

	w.kafka.Crash(100) // and broker-manager is not there to say so
	w.after(time.Hour)
	w.require(lasting, "Proposed: waiting for broker 100 to run")
	w.kafka.Start(100)
	w.settle()
	w.require(lasting, "add broker 103: InEffect")
	w.require(passing, "Withdrawn: the alert is resolved")
}

// The status says all the time that all nodes have been running for an hour.
func TestScalingDoesNotTrustAStatusThatStandsStill(t *testing.T) {
	for name, spec := range map[string]string{"with Cruise Control": "paused: false", "without": "cruiseControl: null"} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.edit(spec)
			w.setReady(101, corev1.ConditionFalse)
			a := w.send(w.overload())
			w.require(a, "Proposed: waiting for Pod orders-101 to be ready")
			if result, err := w.pass(); err != nil || result.RequeueAfter > time.Minute {
				t.Errorf("the next pass comes in %s (%v), and no watch tells of the Pod", result.RequeueAfter, err)
			}
			w.setReady(101, corev1.ConditionTrue)
			w.after(9 * time.Minute)
			w.require(a, "Proposed: a node has started recently")
			w.after(time.Minute)
			w.require(a, "add broker 103: InEffect")
		})
	}
}

// onPods answers a list of Pods with an error.
type onPods struct {
	client.Reader
	answer func(context.Context) error
}

func (r onPods) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	if _, isPods := list.(*corev1.PodList); isPods {
		return r.answer(ctx)
	}
	return r.Reader.List(ctx, list, options...)
}

func TestOnlyScalingWaitsForPodsThatCannotBeRead(t *testing.T) {
	w := newWorld(t)
	w.reconciler.Reader = onPods{w.Client, func(ctx context.Context) error {
		if _, ends := ctx.Deadline(); !ends {
			t.Error("the list has no time limit")
		}
		return context.DeadlineExceeded
	}}
	w.require(w.send(w.overload()), "Proposed: cannot check that all nodes are running: their Pods could not be read")
	w.require(w.send(w.fillsUp(100)), "InEffect")
}

// A proposal can wait for days, and Pods are not in the cache.
func TestPodsAreNotReadForWhatAwaitsAPerson(t *testing.T) {
	w := newWorld(t)
	w.edit("alerts: {mode: Manual}")
	w.reconciler.Reader = onPods{w.Client, func(context.Context) error { return errors.New("not to be asked") }}
	w.require(w.send(w.overload()), "Proposed: to approve it")
}

// The kubelet keeps the time of a clock that was wrong.
func TestPodFromTheFutureHoldsNothingUp(t *testing.T) {
	w := newWorld(t)
	now := w.Clock.Now()
	w.Clock.SetTime(now.AddDate(1, 0, 0))
	w.setReady(101, corev1.ConditionTrue)
	w.Clock.SetTime(now)
	w.after(time.Hour)
	w.require(w.send(w.overload()), "InEffect")
}

func TestScalingWaitsForDataThatMoves(t *testing.T) {
	w := newWorld(t)
	op := w.adjustmentOf(w.send(w.alert(onCluster, "command: rebalance"))).Name
	w.require(w.send(w.overload()), "Proposed: waiting for operation "+op)

	rebalance := testenv.Get(w.World, op, &v1beta1.CruiseControlOperation{})
	w.ChangeStatus(rebalance, func() { rebalance.Status.Phase = v1beta1.OperationAwaitingApproval })
	w.settle()
	w.requireBrokers(100, 101, 102, 103) // nothing moves until a person comes
}

func TestOneChangeAnswersAllAlertsThatWereFiring(t *testing.T) {
	w := newWorld(t)
	w.edit("alerts: {cooldown: 0s}")
	late, contrary := w.alert(onBroker, "command: upScale"), w.alert(onBroker, "command: downScale")
	first := w.send(w.overload(), w.overload())
	w.after(time.Hour)
	w.send(first, late, contrary, resolved(first))
	w.require(late, "Withdrawn: already addressed by orders-")
	w.requireBrokers(100, 101, 102, 103)
	w.send(w.overload())
	w.requireBrokers(100, 101, 102, 103, 104)
}

func TestAlertThatArrivesAfterItsEndDoesNothing(t *testing.T) {
	w := newWorld(t)
	a := w.overload()
	w.send(resolved(a))
	w.send(a)
	w.requireBrokers(100, 101, 102)
	w.after(30 * time.Hour)
	w.requireAdjustments(0)
}

func TestSameCauseActsOnceWhereverTheProgramDies(t *testing.T) {
	testenv.AtEveryCrash(t, func(t *testing.T, crash *testenv.Crash) string {
		w := startWorld(t)
		w.Crash = crash
		a := w.alert(onCluster, "command: rebalance")
		answer := w.post(a)
		_, _ = w.pass()
		_, _ = w.pass()
		w.Crash = nil
		if answer.Code != http.StatusOK {
			w.requireAnswer(answer, http.StatusServiceUnavailable, "")
			w.send(a)
		}
		w.settle()
		w.require(a, "Started")
		w.send(a) // the other Alertmanager
		operations := &v1beta1.CruiseControlOperationList{}
		if w.Must(w.Client.List(w, operations, client.InNamespace(w.Namespace))); len(operations.Items) != 1 {
			t.Errorf("there are %d operations", len(operations.Items))
		}
		return ""
	})
}

func TestUpScalePassesARebalanceThatStepsAside(t *testing.T) {
	w := newWorld(t)
	op := testenv.Get(w.World, w.adjustmentOf(w.send(w.alert(onCluster, "command: rebalance"))).Name, &v1beta1.CruiseControlOperation{})
	w.ChangeStatus(op, func() {
		op.Status.Phase, op.Status.RetryAt = v1beta1.OperationWaitingForMonitor, &metav1.Time{Time: w.Clock.Now().Add(5 * time.Minute)}
	})
	w.send(w.overload())
	w.requireBrokers(100, 101, 102, 103)
}

// A volume may take days to leave, and may need the new broker for that.
func TestUpScalePassesALeavingVolume(t *testing.T) {
	for kind, phase := range map[v1beta1.OperationType]v1beta1.OperationPhase{
		v1beta1.Rebalance: v1beta1.OperationQueued, v1beta1.RebalanceDisks: v1beta1.OperationQueued, v1beta1.RemoveDisks: v1beta1.OperationBackingOff,
	} {
		t.Run(string(kind), func(t *testing.T) {
			w := newWorld(t)
			op := &v1beta1.CruiseControlOperation{ObjectMeta: w.named("waits")}
			op.Spec.ClusterRef.Name, op.Spec.Type = orders, kind
			if kind == v1beta1.RemoveDisks {
				op.Spec.Volumes = []v1beta1.BrokerVolumes{{Broker: 100, Names: []string{"old"}}}
			}
			w.Must(w.Client.Create(w, op))
			w.ChangeStatus(op, func() { op.Status.Phase = phase })
			w.leaving = []v1beta1.VolumeStatus{{Name: "old", Phase: v1beta1.VolumeDraining}}
			w.send(w.overload())
			w.requireBrokers(100, 101, 102, 103)
		})
	}
}

// The other volumes of the broker fill up, and it says DiskFailed until a person acts.
func TestVolumeIsAddedBesideOneThatHasFailed(t *testing.T) {
	for reason, want := range map[string]string{v1beta1.ReasonDiskFailed: "InEffect", "Silent": "Proposed"} {
		t.Run(reason, func(t *testing.T) {
			w := newWorld(t)
			trouble := metav1.Condition{Type: v1beta1.ConditionNodeHealthy, Status: metav1.ConditionFalse, Reason: reason, Message: reason, LastTransitionTime: metav1.Now()}
			w.troubles = map[int32][]metav1.Condition{101: {trouble}}
			w.settle()
			w.require(w.send(w.alert(onBroker, "command: addPvc")), want)
		})
	}
}

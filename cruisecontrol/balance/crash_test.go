package balance

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/testenv"
)

// story is everything that writes: a start, a scheduled rebalance, a broker that is removed and put back in the middle of it,
// another one that is removed, and a Cruise Control that is removed.
func (w *world) story() {
	w.Helper()
	w.Must(w.Client.Create(w, w.orders()))
	w.playBrokers()
	w.kafka.AddTopic("orders", 1, []int32{100, 101}, []int32{101, 102}, []int32{102, 103}, []int32{103, 100})
	w.lives(4)
	w.edit(func(spec *v1beta1.KafkaClusterSpec) {
		spec.CruiseControl.Automation.Rebalance = &v1beta1.RebalanceAutomation{Schedule: "0 * * * *"}
	})
	w.live()
	w.Clock.SetTime(w.Clock.Now().Truncate(time.Hour).Add(time.Hour))
	w.lives(2)
	w.edit(dropBroker(102))
	w.lives(3)
	w.run()
	w.edit(addBroker(102))
	w.lives(3)
	w.edit(dropBroker(101))
	w.lives(3)
	w.end()
	w.edit(func(spec *v1beta1.KafkaClusterSpec) {
		spec.CruiseControl, spec.Rebalancing = nil, &v1beta1.Automation{Enabled: new(false)}
	})
	w.lives(4)
}

func (w *world) lives(passes int) {
	w.Helper()
	for range passes {
		w.live()
	}
}

// run is what the controller of operations does when it begins, end when it ends.
func (w *world) run() {
	w.Helper()
	for _, op := range w.operations() {
		w.setPhase(op, v1beta1.OperationExecuting)
	}
}

func (w *world) end() {
	w.Helper()
	for _, op := range w.operations() {
		phase := v1beta1.OperationSucceeded
		if op.Spec.Cancel {
			phase = v1beta1.OperationCancelled
		}
		w.setPhase(op, phase)
	}
}

// outcome is what a person would look at in the end.
func (w *world) outcome() string {
	w.Helper()
	var lines []string
	for _, op := range w.operations() {
		lines = append(lines, fmt.Sprintf("%s %v cancel=%t", op.Spec.Type, op.Spec.Brokers, op.Spec.Cancel))
	}
	slices.Sort(lines) // names differ
	for _, c := range w.cluster().Status.Conditions {
		lines = append(lines, fmt.Sprint(c.Type, " ", c.Status, " ", c.Reason))
	}
	lines = append(lines, strings.Join(w.kafka.Changes(), ", "))
	for _, kind := range managed {
		lines = append(lines, fmt.Sprintf("%T %t", kind, w.Exists(name, kind)))
	}
	lines = append(lines, fmt.Sprint(w.Exists(cluster.CruiseControlAPISecretName(orders), &corev1.Secret{})))
	return strings.Join(lines, "\n")
}

// cruisecontrol-manager may die at any line. Wherever it dies, before or after the effect of a write, it comes to the same end,
// and makes each operation once.
func TestCrashAtEveryWrite(t *testing.T) {
	testenv.AtEveryCrash(t, func(t *testing.T, crash *testenv.Crash) string {
		w := newWorld(t)
		w.Crash = crash
		w.restart()
		w.story()
		if crash.At > 0 {
			w.lives(4)
		}
		outcome := w.outcome()
		if w.Exists(name, &appsv1.Deployment{}) || strings.Count(outcome, "RemoveBrokers [") != 2 || strings.Count(outcome, "Rebalance") != 1 {
			t.Fatal("the story is not told to its end:\n" + outcome)
		}
		return outcome
	})
}

package harness

import (
	"errors"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/internal/testenv"
)

// Pass repairs once, and then changes once.
func (h *Harness) Pass(name string) reconcile.Result {
	h.Helper()
	result, err := h.TryPass(name)
	h.Must(err)
	return result
}

func (h *Harness) TryPass(name string) (reconcile.Result, error) {
	request := reconcile.Request{NamespacedName: h.Key(name)}
	_, unwithdrawn := h.Reconciler.Withdraw(h, request)
	repaired, failure := h.Reconciler.Repair(h, request)
	changed, err := h.Reconciler.Change(h, request)
	if repaired.RequeueAfter > 0 && (changed.RequeueAfter == 0 || repaired.RequeueAfter < changed.RequeueAfter) {
		changed = repaired
	}
	return changed, errors.Join(unwithdrawn, failure, err)
}

// PassUntilIdle makes as many passes as it takes until one changes nothing.
func (h *Harness) PassUntilIdle(name string) {
	h.Helper()
	for range 10 {
		before := h.Cluster(name).ResourceVersion
		h.Pass(name)
		if h.Cluster(name).ResourceVersion == before {
			return
		}
	}
	h.Fatal("status changes in every pass")
}

// Replace loses the Pod of a broker, which Kafka notices a moment later, and lets the next one run.
func (h *Harness) Replace(name string) {
	h.Helper()
	h.Remove(h.Pod(name))
	h.Pass("orders")
	h.StopInKafka(name)
	h.Play()
	h.StartInKafka(name)
	h.PassUntilIdle("orders")
}

// PassAndPlay lets Kubernetes react to some passes. Unlike Cycles, it leaves Kafka and terminating PVCs alone.
func (h *Harness) PassAndPlay(passes int) {
	h.Helper()
	for range passes {
		h.Pass("orders")
		h.Play()
	}
}

// Repair is a pass of repair alone, as while the other one waits for Kafka.
func (h *Harness) Repair() {
	h.Helper()
	_, err := h.Reconciler.Repair(h, reconcile.Request{NamespacedName: h.Key("orders")})
	h.Must(err)
}

// PassUntilStopped makes passes until a node is stopped, if one is.
func (h *Harness) PassUntilStopped() []string {
	h.Helper()
	for range 6 {
		h.Pass("orders")
		if stopping := h.Stopping(); len(stopping) > 0 {
			return stopping
		}
	}
	return nil
}

// Roll plays Kubernetes and Kafka until nothing waits for a restart, and returns the nodes in the order in which they were stopped.
func (h *Harness) Roll() []string {
	h.Helper()
	var order, down []string
	for range 60 {
		h.Pass("orders")
		for _, name := range h.Stopping() {
			order, down = append(order, name), append(down, name)
			h.StopInKafka(name)
		}
		if len(down) > 1 {
			h.Fatalf("two nodes are down at once: %v", down)
		}
		if h.BlockedBy("restart").Reason == "LeadersMoving" {
			h.Clock.Step(LeadersSettle)
		}
		h.Play() // what stops is gone, what was made runs
		if len(down) == 1 && h.Exists(down[0], &corev1.Pod{}) {
			h.StartInKafka(down[0])
			down = nil
		}
		if len(down) == 0 && h.Cluster("orders").Status.Summary.Rollout == "" && len(order) > 0 {
			return order
		}
	}
	h.Fatalf("the rollout does not end: %+v", h.Cluster("orders").Status.BlockedBy)
	return nil
}

// PassElections goes on until a restart has no more elections to wait for.
func (h *Harness) PassElections() {
	h.Helper()
	for range MaxElections + 1 {
		h.Pass("orders")
		h.Clock.Step(LeadersSettle)
	}
}

// Cycle is a pass, and what Kubernetes makes of it: Pods that are to stop are gone, also for Kafka, and those that were made
// run with the volumes that they have.
func (h *Harness) Cycle() {
	h.Helper()
	if _, err := h.TryPass("orders"); errors.Is(err, testenv.ErrCrash) {
		h.RestartManager()
	} else {
		h.Must(err)
	}
	for _, name := range h.Stopping() {
		h.StopInKafka(name)
	}
	h.Play()
	h.FinishClaims()
	h.PlayVolumes()
}

func (h *Harness) Cycles(n int) {
	h.Helper()
	for range n {
		h.Cycle()
	}
}

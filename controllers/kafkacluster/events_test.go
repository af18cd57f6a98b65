package kafkacluster_test

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
)

// The API server refuses an Event of more than 1,024 bytes, and its news would be lost.
func TestLongEventIsShortened(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	pod := w.Pod("orders-100")
	w.ChangeStatus(pod, func() {
		pod.Status.Phase, pod.Status.Message = corev1.PodFailed, strings.Repeat("tr\u00e8s long ", 200)
	})
	w.Pass("orders")
	told := w.Told("PodReplaced")
	if len(told) != 1 || len(strings.TrimPrefix(told[0], "Warning PodReplaced ")) > 1024 {
		t.Errorf("got %q", told)
	}
}

// A pass that follows a write of the status at once may still read the one before.
func TestStaleStatusRepeatsNoEvent(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	stale := w.Cluster("orders")
	w.CrashLoop(w.Pod("orders-102"))
	w.Pass("orders")
	if len(w.Told("Crashing")) == 0 {
		t.Fatal("the crash is not announced")
	}
	w.Reconciler.Client = harness.StaleCluster{Client: w.Reconciler.Client, Cluster: stale}
	w.Clock.Step(harness.WhileIdle)
	w.Pass("orders")
	if told := w.Told("Crashing"); len(told) > 0 {
		t.Errorf("the crash is announced again: %q", told)
	}
}

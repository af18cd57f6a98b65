package faults

import (
	"context"
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// While the status lags behind the adjustments, other passes read the KafkaCluster past the cache. That request can be slow, too.
func TestReleaseIsTakenBackFromTheCacheAlone(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.must(w.client.Create(w, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "node-b"}, Spec: corev1.NodeSpec{Unschedulable: true}}))
	pod := w.pod("orders-102")
	pod.Spec.NodeName = "node-b"
	w.must(w.client.Update(w, pod))
	isReleased := func() bool { return w.pod("orders-102").Labels[v1beta1.LabelReleased] != "" }
	if w.pass(); !isReleased() {
		t.Fatalf("it is not let go: %s", w.waits())
	}
	kc := w.cluster()
	kc.Status.ObservedAdjustments = "one that was just deleted"
	w.must(w.client.Status().Update(w, kc))
	w.r.Reader = interceptor.NewClient(w.client, interceptor.Funcs{
		Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object, ...client.GetOption) error {
			return errors.New("timeout")
		},
	})
	w.must(w.client.Delete(w, w.pod("orders-101")))
	if _, err := w.r.Withdraw(w, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(kc)}); isReleased() {
		t.Errorf("it may still be evicted: %v", err)
	}
}

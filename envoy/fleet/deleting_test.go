package fleet

import (
	"context"
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func TestLateDeletionOfService(t *testing.T) { requireLateDeletionFails(t, "orders-external-public") }

func TestLateDeletionOfSecret(t *testing.T) { requireLateDeletionFails(t, "orders-envoy-tls") }

// requireLateDeletionFails removes the external listeners, and puts them back before the deletion of an object arrives.
func requireLateDeletionFails(t *testing.T, name string) {
	t.Helper()
	for _, hasSuccessor := range []bool{true, false} {
		w := newWorld(t)
		listeners := w.started().Spec.Listeners
		late := func() error { return errors.New("nothing was deleted") }
		w.first.leader.Client = interceptor.NewClient(w.Program(), interceptor.Funcs{
			Delete: func(_ context.Context, c client.WithWatch, obj client.Object, opts ...client.DeleteOption) error {
				if obj.GetName() == name {
					late = func() error { return c.Delete(w, obj, opts...) }
				}
				return context.DeadlineExceeded
			},
		})
		w.edit(func(spec *v1beta1.KafkaClusterSpec) { spec.Listeners = listeners[:1:1] })
		_, _ = w.tryPass(orders)
		w.edit(func(spec *v1beta1.KafkaClusterSpec) { spec.Listeners = listeners })
		if hasSuccessor {
			w.restart()
		}
		w.pass(orders)
		if err := late(); !apierrors.IsConflict(err) {
			t.Errorf("successor %t: got %v, want a conflict", hasSuccessor, err)
		}
	}
}

// A Service that a policy does not let anybody change is deleted all the same.
func TestDeletionWithoutMark(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.first.leader.Client = interceptor.NewClient(w.Program(), interceptor.Funcs{
		Patch: func(context.Context, client.WithWatch, client.Object, client.Patch, ...client.PatchOption) error {
			return apierrors.NewBadRequest("denied by a webhook")
		},
	})
	w.edit(func(spec *v1beta1.KafkaClusterSpec) { spec.Listeners = spec.Listeners[:1] })
	w.pass(orders)
	if w.Exists("orders-external-public", &corev1.Service{}) {
		t.Error("the Service is still there")
	}
}

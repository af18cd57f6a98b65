package fleet

import (
	"context"
	"errors"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/testenv"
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

// The new proxies fail just when the retired ones are being deleted. These serve on, so they need all that a Pod starts with.
func TestRetiredProxiesAreNeededAgain(t *testing.T) {
	const retired = "orders-envoy-a"
	w := newWorld(t)
	w.renameGroup()
	w.play(orders)
	for _, id := range []int32{100, 101, 102} {
		w.restartBroker(id)
	}
	w.Clock.Step(time.Minute)
	w.play(orders)
	w.Clock.Step(cluster.FormerAddressTime)
	late := func() error { return errors.New("nothing was deleted") }
	w.first.leader.Client = interceptor.NewClient(w.Program(), interceptor.Funcs{
		Delete: func(_ context.Context, c client.WithWatch, obj client.Object, opts ...client.DeleteOption) error {
			switch obj.(type) {
			case *corev1.ConfigMap, *corev1.ServiceAccount:
				return c.Delete(w, obj, opts...)
			case *corev1.Secret:
				late = func() error { return c.Delete(w, obj, opts...) }
			}
			return context.DeadlineExceeded
		},
	})
	_, _ = w.tryPass(orders)
	for _, proxy := range []string{"orders-envoy-b-0", "orders-envoy-b-1"} {
		w.setReady(testenv.Get(w.World, proxy, &corev1.Pod{}), false)
	}
	w.restart()
	w.pass(orders)
	if err := late(); !apierrors.IsConflict(err) {
		t.Errorf("got %v, want a conflict", err)
	}
	for _, kind := range []client.Object{&appsv1.Deployment{}, &corev1.ConfigMap{}, &corev1.ServiceAccount{}} {
		if !w.Exists(retired, kind) {
			t.Errorf("the %T is gone", kind)
		}
	}
}

// Without a budget, a drain could evict all retired proxies at once.
func TestRetiredProxiesGetTheirBudgetBack(t *testing.T) {
	w := newWorld(t)
	w.renameGroup()
	w.Must(w.Client.Delete(w, testenv.Get(w.World, "orders-envoy-a", &policyv1.PodDisruptionBudget{})))
	w.pass(orders)
	if !w.Exists("orders-envoy-a", &policyv1.PodDisruptionBudget{}) {
		t.Error("the budget stays away")
	}
}

// The spec no longer says how to make the Deployment of retired proxies again.
func TestLateDeletionOfRetiredDeployment(t *testing.T) {
	w := newWorld(t)
	w.renameGroup()
	w.play(orders)
	for _, id := range []int32{100, 101, 102} {
		w.restartBroker(id)
	}
	w.Clock.Step(time.Minute)
	w.play(orders)
	w.Clock.Step(cluster.FormerAddressTime)
	late := func() error { return errors.New("nothing was deleted") }
	w.first.leader.Client = interceptor.NewClient(w.Program(), interceptor.Funcs{
		Delete: func(_ context.Context, c client.WithWatch, obj client.Object, opts ...client.DeleteOption) error {
			switch obj.(type) {
			case *corev1.Secret:
				return c.Delete(w, obj, opts...)
			case *appsv1.Deployment:
				late = func() error { return c.Delete(w, obj, opts...) }
			}
			return context.DeadlineExceeded
		},
	})
	_, _ = w.tryPass(orders)
	for _, proxy := range []string{"orders-envoy-b-0", "orders-envoy-b-1"} {
		w.setReady(testenv.Get(w.World, proxy, &corev1.Pod{}), false)
	}
	w.restart()
	w.pass(orders)
	if err := late(); !apierrors.IsConflict(err) {
		t.Errorf("got %v, want a conflict", err)
	}
	w.pass(orders)
	if !w.Exists("orders-external-public-a", &corev1.Service{}) {
		t.Error("the only Service that works is gone")
	}
}

// Secrets are not listed, so what else is left of the proxies has to tell that there is one.
func TestCertificateGoesAfterItsDeployment(t *testing.T) {
	w := newWorld(t)
	w.renameGroup()
	w.Must(w.Client.Delete(w, testenv.Get(w.World, "orders-envoy-a", &appsv1.Deployment{})))
	w.pass(orders)
	if w.Exists("orders-envoy-a-tls", &corev1.Secret{}) {
		t.Error("the Secret is left behind")
	}
}

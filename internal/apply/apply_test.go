package apply

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// world is an API server that counts requests and can refuse them.
type world struct {
	*testing.T
	client  client.Client
	refuses error
	sent    int
}

func newWorld(t *testing.T) *world {
	w := &world{T: t}
	w.client = fake.NewClientBuilder().WithInterceptorFuncs(interceptor.Funcs{
		Apply: func(ctx context.Context, c client.WithWatch, obj runtime.ApplyConfiguration, opts ...client.ApplyOption) error {
			if w.sent++; w.refuses != nil {
				return w.refuses
			}
			return c.Apply(ctx, obj, opts...)
		},
	}).Build()
	return w
}

func (w *world) live() *corev1.ConfigMap {
	w.Helper()
	found := &corev1.ConfigMap{}
	if err := w.client.Get(w.Context(), client.ObjectKey{Namespace: "a", Name: "b"}, found); err != nil {
		w.Fatal(err)
	}
	return found
}

// An object is sent if it is missing, wanted differently, or changed by somebody else, and what is wanted stays as it was.
func TestApply(t *testing.T) {
	w := newWorld(t)
	a := New(w.client, "us")
	x := "1"
	check := func(when string, live client.Object, want bool) {
		t.Helper()
		wanted := corev1ac.ConfigMap("b", "a").WithData(map[string]string{"x": x})
		if sent, err := a.Apply(t.Context(), wanted, live); err != nil || sent != want {
			t.Errorf("%s: sent %t, %v", when, sent, err)
		}
		if wanted.ResourceVersion != nil {
			t.Errorf("%s: the answer is in what was wanted", when)
		}
	}
	check("missing", nil, true)
	check("in place", w.live(), false)
	x = "2"
	check("wanted differently", w.live(), true)
	changed := w.live()
	changed.Data["x"] = "3"
	if err := w.client.Update(t.Context(), changed); err != nil {
		t.Fatal(err)
	}
	check("changed by somebody", w.live(), true)
	check("in place again", w.live(), false)
}

// What follows from an old version of an object does not overwrite a newer one.
func TestReplace(t *testing.T) {
	w := newWorld(t)
	with := func(x string) runtime.ApplyConfiguration {
		return corev1ac.ConfigMap("b", "a").WithData(map[string]string{"x": x})
	}
	former, successor := New(w.client, "us"), New(w.client, "us")
	if _, err := former.Replace(t.Context(), with("1"), nil); err != nil {
		t.Fatal(err)
	}
	old := w.live()
	if _, err := successor.Replace(t.Context(), with("2"), old); err != nil {
		t.Fatal(err)
	}
	if _, err := former.Replace(t.Context(), with("3"), old); !apierrors.IsConflict(err) || w.live().Data["x"] != "2" {
		t.Errorf("got %v and %v", err, w.live().Data)
	}
}

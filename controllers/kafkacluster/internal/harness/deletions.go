package harness

import (
	"context"
	"runtime"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// Program returns the Reconciler's client. It fails any test in which a package other than gate deletes or evicts a Pod.
func (h *Harness) Program() client.WithWatch {
	return interceptor.NewClient(h.World.Program(), interceptor.Funcs{
		Delete: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.DeleteOption) error {
			h.requireGate(obj)
			return c.Delete(ctx, obj, opts...)
		},
		DeleteAllOf: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.DeleteAllOfOption) error {
			h.requireGate(obj)
			return c.DeleteAllOf(ctx, obj, opts...)
		},
		SubResourceCreate: func(ctx context.Context, c client.Client, name string, obj, sub client.Object, opts ...client.SubResourceCreateOption) error {
			if name == "eviction" {
				h.requireGate(obj)
			}
			return c.SubResource(name).Create(ctx, obj, sub, opts...)
		},
	})
}

const controllersPath = "koperator.dev/koperator/controllers/"

func (h *Harness) requireGate(deleted client.Object) {
	if kind, _ := h.Client.GroupVersionKindFor(deleted); kind.Kind != "Pod" {
		return
	}
	if caller := innermostCaller(); strings.HasPrefix(caller, controllersPath+"kafkacluster/internal/gate.") {
		h.DeletedByGate.Store(true)
	} else if caller != "" { // a test may deliver a delayed request itself
		h.Errorf("%s deletes Pod %s, which only package gate may do", caller, deleted.GetName())
	}
}

// innermostCaller returns the nearest product function of broker-manager on the stack, so the gate's callbacks do not count as the gate.
func innermostCaller() string {
	stack := make([]uintptr, 128)
	frames := runtime.CallersFrames(stack[:runtime.Callers(0, stack)])
	for frame, more := frames.Next(); more; frame, more = frames.Next() {
		isTest := strings.HasSuffix(frame.File, "_test.go") || strings.Contains(frame.File, "/internal/harness/")
		if strings.HasPrefix(frame.Function, controllersPath) && !isTest {
			return frame.Function
		}
	}
	return ""
}

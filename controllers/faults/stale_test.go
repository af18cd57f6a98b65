package faults

import (
	"context"
	"strings"
	"sync"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// A broker that leaves gets a partition while the API server is slow to mark its Pod.
func TestLeavingBrokerIsNotStoppedOnOldFacts(t *testing.T) {
	w := newWorld(t)
	w.started()
	create := sync.OnceFunc(func() { w.kafka.AddTopic("payments", 2, []int32{102, 100}) })
	w.cache = interceptor.NewClient(w.client, interceptor.Funcs{
		Patch: func(ctx context.Context, c client.WithWatch, obj client.Object, patch client.Patch, opts ...client.PatchOption) error {
			if body, _ := patch.Data(obj); strings.Contains(string(body), v1beta1.AnnotationStopping) {
				create()
			}
			return c.Patch(ctx, obj, patch, opts...)
		},
	})
	w.restart()
	w.edit(drop(102))
	for range 3 {
		w.pass()
	}
	if w.stopping("orders-102") || !strings.Contains(w.waits(), "until its replicas have moved") {
		t.Errorf("a broker is stopped that a partition needs:\n%s", w.waits())
	}
}

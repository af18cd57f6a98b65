package kafkacluster_test

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// A second attempt would use up quota that other Pods need.
func TestPodThatTheCacheLacksIsNotCreatedAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.FreezeCache(&corev1.PodList{})
	w.Reconciler.Client = interceptor.NewClient(w.Reconciler.Client.(client.WithWatch), interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, obj client.Object, options ...client.CreateOption) error {
			if _, isPod := obj.(*corev1.Pod); isPod && len((&client.CreateOptions{}).ApplyOptions(options).DryRun) == 0 {
				t.Errorf("Pod %s is created again", obj.GetName())
			}
			return c.Create(ctx, obj, options...)
		},
	})
	_, _ = w.TryPass("orders")
}

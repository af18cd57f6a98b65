package testenv

import (
	"context"
	"encoding/json"
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// requireStatusLock fails the test if a status is written without the resource version that it follows from. The API server would accept
// such a write from a stale leader, however much has been written since.
func (w *World) requireStatusLock(c client.WithWatch) client.WithWatch {
	check := func(subresource string, written any, body []byte, err error) {
		if subresource != "status" {
			return
		}
		var sent metav1.PartialObjectMetadata
		if err != nil || json.Unmarshal(body, &sent) != nil || sent.ResourceVersion == "" {
			w.Errorf("the status of a %T is written without a resource version: use reconcile.Writer, or reconcile.Part for a KafkaCluster", written)
		}
	}
	return interceptor.NewClient(c, interceptor.Funcs{
		SubResourcePatch: func(ctx context.Context, c client.Client, name string, obj client.Object, patch client.Patch, opts ...client.SubResourcePatchOption) error {
			body, err := patch.Data(obj)
			check(name, obj, body, err)
			return c.SubResource(name).Patch(ctx, obj, patch, opts...)
		},
		SubResourceApply: func(ctx context.Context, c client.Client, name string, obj runtime.ApplyConfiguration, opts ...client.SubResourceApplyOption) error {
			body, err := json.Marshal(obj)
			check(name, obj, body, err)
			return c.SubResource(name).Apply(ctx, obj, opts...)
		},
	})
}

// Outrun returns a client whose status writes conflict, as they do when its cache lags.
func Outrun(c client.WithWatch) client.WithWatch {
	return interceptor.NewClient(c, interceptor.Funcs{
		SubResourcePatch: func(_ context.Context, _ client.Client, _ string, obj client.Object, _ client.Patch, _ ...client.SubResourcePatchOption) error {
			return apierrors.NewConflict(schema.GroupResource{}, obj.GetName(), errors.New("the object has been modified"))
		},
	})
}

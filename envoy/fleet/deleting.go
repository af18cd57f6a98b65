package fleet

import (
	"context"
	"errors"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/envoy/fleet/objects"
	"koperator.dev/koperator/internal/reconcile"
)

// A deletion can arrive minutes late, when the listener is back in the spec. So an object that is not simply made again is marked first,
// and only that version of it is deleted. Whoever wants the object again takes the mark off.

// markAndRemove deletes an object in a way that cancelDeletion can stop. If a policy refuses the mark, the object goes without it.
func (s *scope) markAndRemove(ctx context.Context, obj client.Object) error {
	marked, err := s.setMark(ctx, obj, `"true"`)
	switch {
	case reconcile.IsRefusal(err):
		return s.remove(ctx, obj)
	case err != nil:
		return client.IgnoreNotFound(err)
	}
	return s.removeVersion(ctx, obj, ptr.To(marked.GetResourceVersion()))
}

// keepServices cancels the deletion of Services that are needed again. New ones would get other addresses.
func (s *scope) keepServices(ctx context.Context) error {
	var failures []error
	for _, service := range s.services() {
		if s.isServiceWanted[service.Name] || s.isRetired(service) {
			failures = append(failures, client.IgnoreNotFound(s.cancelDeletion(ctx, service)))
		}
	}
	return errors.Join(failures...)
}

// cancelDeletion takes the mark off.
func (s *scope) cancelDeletion(ctx context.Context, obj client.Object) error {
	if obj.GetAnnotations()[objects.AnnotationDeleting] == "" {
		return nil
	}
	_, err := s.setMark(ctx, obj, "null")
	return err
}

// setMark sets the mark to a JSON value. It returns a copy, because the cache shares obj.
func (s *scope) setMark(ctx context.Context, obj client.Object, value string) (metav1.Object, error) {
	answer := obj.DeepCopyObject().(client.Object)
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%s}}}`, objects.AnnotationDeleting, value)
	if err := s.Client.Patch(ctx, answer, client.RawPatch(types.MergePatchType, patch)); err != nil {
		return nil, fmt.Errorf("annotating %T %s: %w", obj, obj.GetName(), err)
	}
	return answer, nil
}

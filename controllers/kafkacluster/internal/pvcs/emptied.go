package pvcs

import (
	"context"
	"errors"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/reconcile"
)

// emptying guards the annotation that says that a PVC is empty. It must not arrive after another Pod has written to the volume.
var emptying = reconcile.Mark{Annotation: v1beta1.AnnotationReleasing}

// MarkEmpty records which Pod has left a volume empty. Call it only after that Pod has been deleted, so that a Pod which is lost before
// then comes back with all its volumes.
func (w Writer) MarkEmpty(ctx context.Context, v *inventory.Volume, pod string) error {
	marked, err := emptying.Set(ctx, w.API.Client, v.PVC)
	if err != nil {
		return err
	}
	return w.API.PatchMetadata(ctx, v.PVC, map[string]any{
		"resourceVersion": marked.GetResourceVersion(),
		"annotations":     map[string]any{emptying.Annotation: nil, v1beta1.AnnotationReleased: pod + "/" + string(v.PVC.UID)},
	})
}

// MarkInUse undoes MarkEmpty.
func (w Writer) MarkInUse(ctx context.Context, v *inventory.Volume) error {
	return w.API.Annotate(ctx, v.PVC, v1beta1.AnnotationReleased, "")
}

// CleanMarks cancels a MarkEmpty of an earlier pass that has not arrived. It also unmarks volumes that another Pod has mounted since: once
// that Pod is gone, they would seem empty again.
func (w Writer) CleanMarks(ctx context.Context, n *snapshot.Node) error {
	var failures []error
	for _, v := range n.Claimed {
		if emptying.IsOn(v.PVC) {
			failures = append(failures, client.IgnoreNotFound(emptying.Cancel(ctx, w.API.Client, v.PVC)))
		}
		isOutdated := v.Intent != inventory.Emptied && v.PVC.Annotations[v1beta1.AnnotationReleased] != ""
		if isOutdated && !n.Leaving && n.Foreign == "" {
			failures = append(failures, w.MarkInUse(ctx, v))
		}
	}
	return errors.Join(failures...)
}

// AreCurrent reads past the cache whether a leaving volume of the node's next Pod has just been marked empty.
func (w Writer) AreCurrent(ctx context.Context, n *snapshot.Node) (bool, error) {
	for _, name := range n.NextVolumes().Extra {
		seen := n.PVC(name)
		if pvc, err := w.read(ctx, seen.Name); pvc == nil || pvc.Annotations[v1beta1.AnnotationReleased] != seen.Annotations[v1beta1.AnnotationReleased] {
			return false, err
		}
	}
	return true, nil
}

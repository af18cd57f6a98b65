package kube

import (
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/reconcile"
)

// deletable guards the owner reference that volumeDeletionPolicy Delete puts on the PVCs and the CA. If it arrived after the policy is
// Retain again and the KafkaCluster is gone, the garbage collector would delete them.
var deletable = reconcile.Mark{Annotation: v1beta1.AnnotationDeletable}

// Owner returns the reference that makes the cluster the controller of an object.
func (a *API) Owner() metav1.OwnerReference {
	return *metav1.NewControllerRef(a.Cluster, v1beta1.GroupVersion.WithKind("KafkaCluster"))
}

// Retains reports whether the cluster's data outlives it.
func (a *API) Retains() bool { return a.Cluster.Spec.VolumeDeletionPolicy != v1beta1.DeleteVolumes }

// PrepareOwner returns the only version of an object that may get its owner. It fails if the KafkaCluster has just been deleted with
// --cascade=orphan, or if the policy has just changed.
func (a *API) PrepareOwner(ctx context.Context, obj client.Object) (client.Object, error) {
	if metav1.IsControlledBy(obj, a.Cluster) {
		return obj, nil
	}
	switch kc, err := a.rereadCluster(ctx); {
	case err != nil:
		return nil, err
	case kc == nil:
		return nil, fmt.Errorf("%s gets no owner, because the KafkaCluster has just been deleted", obj.GetName())
	case kc.Spec.VolumeDeletionPolicy != v1beta1.DeleteVolumes:
		return nil, fmt.Errorf("%s gets no owner, because volumeDeletionPolicy has just changed", obj.GetName())
	}
	return deletable.Set(ctx, a.Client, obj)
}

// Retain removes the owner of an object, cancels one that is in flight, and returns the result.
func (a *API) Retain(ctx context.Context, obj client.Object) (client.Object, error) {
	if !metav1.IsControlledBy(obj, a.Cluster) && !deletable.IsOn(obj) {
		return obj, nil
	}
	others := slices.DeleteFunc(slices.Clone(obj.GetOwnerReferences()), func(o metav1.OwnerReference) bool { return o.UID == a.Cluster.UID })
	return reconcile.Patch(ctx, a.Client, obj, map[string]any{"metadata": map[string]any{"ownerReferences": others, "annotations": map[string]any{deletable.Annotation: nil}}})
}

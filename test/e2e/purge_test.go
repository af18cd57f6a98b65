//go:build e2e

package e2e

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// labelVolumeNamespace is on the PersistentVolumes that Koperator has retained.
const labelVolumeNamespace = "kafka.koperator.dev/namespace"

// purgeVolumes lets the retained PersistentVolumes of a namespace be deleted with their PVCs, or now if those are gone.
func purgeVolumes(ctx context.Context, namespace string) error {
	list := &corev1.PersistentVolumeList{}
	if err := kube.List(ctx, list, client.MatchingLabels{labelVolumeNamespace: namespace}); err != nil {
		return err
	}
	for _, pv := range list.Items {
		patch := `{"spec": {"persistentVolumeReclaimPolicy": "` + pv.Annotations["kafka.koperator.dev/original-reclaim-policy"] + `"}}`
		if err := kube.Patch(ctx, &pv, client.RawPatch(types.MergePatchType, []byte(patch))); client.IgnoreNotFound(err) != nil {
			return err
		}
	}
	return nil
}

// Package reclaim makes PersistentVolumes outlive their PVCs, and is the only code that writes one.
//
// A retained volume has the reclaim policy Retain, labels that say whose it is, and an annotation with its original policy. Each write
// names the version that was read, so the annotation cannot be wrong. config/rbac/broker-manager/volume_policy.yaml admits only these writes.
package reclaim

import (
	"context"
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/inventory"
)

const (
	// LabelNamespace is on every retained PersistentVolume, together with the label of its cluster or backup.
	LabelNamespace = "kafka.koperator.dev/namespace"
	// AnnotationOriginalPolicy is the reclaim policy that a PersistentVolume had before it was retained.
	AnnotationOriginalPolicy = "kafka.koperator.dev/original-reclaim-policy"
)

// This role is bound by itself, so that an installation for a few namespaces can do without it.
// +kubebuilder:rbac:groups="",roleName=koperator-broker-manager-volumes,resources=persistentvolumes,verbs=get;list;patch

// Volumes reads and writes the PersistentVolumes of one namespace's PVCs.
type Volumes struct {
	Client client.Client
	// Reader reads past the cache, which would never start without the permission.
	Reader    client.Reader
	Namespace string
}

// OfCluster lists the retained volumes of all KafkaClusters that have had this name.
func (v Volumes) OfCluster(ctx context.Context, name string) ([]corev1.PersistentVolume, error) {
	return v.list(ctx, v1beta1.LabelCluster, name)
}

// OfBackup is the same for KafkaBackups.
func (v Volumes) OfBackup(ctx context.Context, name string) ([]corev1.PersistentVolume, error) {
	return v.list(ctx, v1beta1.LabelBackup, name)
}

func (v Volumes) list(ctx context.Context, label, name string) ([]corev1.PersistentVolume, error) {
	list := &corev1.PersistentVolumeList{}
	if err := v.Reader.List(ctx, list, client.MatchingLabels{LabelNamespace: v.Namespace, label: name}); err != nil {
		return nil, fmt.Errorf("listing PersistentVolumes: %w", err)
	}
	return list.Items, nil
}

// BoundTo returns the volume of a PVC, or nil if there is none.
func (v Volumes) BoundTo(ctx context.Context, pvc *corev1.PersistentVolumeClaim) (*corev1.PersistentVolume, error) {
	if pvc.Spec.VolumeName == "" {
		return nil, nil
	}
	pv := &corev1.PersistentVolume{}
	if err := v.Reader.Get(ctx, client.ObjectKey{Name: pvc.Spec.VolumeName}, pv); err != nil {
		return nil, client.IgnoreNotFound(fmt.Errorf("reading PersistentVolume %s: %w", pvc.Spec.VolumeName, err))
	}
	if !IsBound(pv, pvc) {
		return nil, nil
	}
	return pv, nil
}

// IsBound reports whether a volume belongs to a PVC. Anyone can name a volume in a PVC, so only the volume's word counts.
func IsBound(pv *corev1.PersistentVolume, pvc *corev1.PersistentVolumeClaim) bool {
	return pv != nil && pv.Spec.ClaimRef != nil && pv.Spec.ClaimRef.UID == pvc.UID
}

// Retain gives a volume the policy Retain, and adds labels and annotations.
func (v Volumes) Retain(ctx context.Context, pv *corev1.PersistentVolume, labels, annotations map[string]string) error {
	return v.change(ctx, pv, func(next *corev1.PersistentVolume) {
		policy := pv.Spec.PersistentVolumeReclaimPolicy
		if pv.Annotations[AnnotationOriginalPolicy] == "" || policy != corev1.PersistentVolumeReclaimRetain {
			next.Annotations[AnnotationOriginalPolicy] = string(policy)
		}
		next.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimRetain
		next.Labels[LabelNamespace] = v.Namespace
		maps.Copy(next.Labels, labels)
		delete(next.Annotations, v1beta1.AnnotationReplaced)
		maps.Copy(next.Annotations, annotations)
	})
}

// Restore undoes Retain for the volume of a cluster.
func (v Volumes) Restore(ctx context.Context, pv *corev1.PersistentVolume) error {
	original := pv.Annotations[AnnotationOriginalPolicy]
	if original == "" {
		return nil
	}
	return v.change(ctx, pv, func(next *corev1.PersistentVolume) {
		next.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimPolicy(original)
		delete(next.Labels, LabelNamespace)
		delete(next.Labels, v1beta1.LabelCluster)
		delete(next.Annotations, AnnotationOriginalPolicy)
		delete(next.Annotations, inventory.AnnotationClaim)
	})
}

// MarkReplaced records since when a released volume is no longer part of its cluster.
func (v Volumes) MarkReplaced(ctx context.Context, pv *corev1.PersistentVolume, since string) error {
	return v.change(ctx, pv, func(next *corev1.PersistentVolume) { next.Annotations[v1beta1.AnnotationReplaced] = since })
}

// Reserve lets a released volume bind again, but only to a PVC with the namespace and name of its previous one.
func (v Volumes) Reserve(ctx context.Context, pv *corev1.PersistentVolume) error {
	return v.change(ctx, pv, func(next *corev1.PersistentVolume) {
		next.Spec.ClaimRef.UID = ""
		next.Spec.ClaimRef.ResourceVersion = ""
	})
}

// change sends an edit if it has an effect, and updates pv.
func (v Volumes) change(ctx context.Context, pv *corev1.PersistentVolume, edit func(next *corev1.PersistentVolume)) error {
	next := pv.DeepCopy()
	if next.Labels == nil {
		next.Labels = map[string]string{}
	}
	if next.Annotations == nil {
		next.Annotations = map[string]string{}
	}
	edit(next)
	if equality.Semantic.DeepEqual(pv, next) {
		return nil
	}
	if err := v.Client.Patch(ctx, next, client.MergeFromWithOptions(pv, client.MergeFromWithOptimisticLock{})); err != nil {
		return fmt.Errorf("patching PersistentVolume %s: %w", pv.Name, err)
	}
	*pv = *next
	return nil
}

// WhyUnprotected explains to the user that the API server has refused a request about a volume.
func WhyUnprotected(refusal error) string {
	return "deleting the namespace or a PVC can delete the data, because Koperator may not retain PersistentVolumes: bind the ClusterRole " +
		"koperator-broker-manager-volumes to broker-manager (docs/security.md). The refusal: " + refusal.Error()
}

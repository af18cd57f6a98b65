package pvcs

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/controllers/kafkacluster/internal/kube"
	"koperator.dev/koperator/internal/cluster"
)

// PVCs are found by their labels, so one that has lost a label seems to be gone. Before that counts, it is looked up by name.

// Find returns the PVC of a volume, or nil if the API server has none either.
func (w Writer) Find(ctx context.Context, n *snapshot.Node, v *inventory.Volume) (*corev1.PersistentVolumeClaim, error) {
	if v.PVC != nil {
		return v.PVC, nil
	}
	for _, name := range slices.Compact([]string{v.PVCName, cluster.ClaimName(w.API.Cluster.Name, n.ID, v.Name)}) {
		if w.Cluster.IsSetAside(name) || w.absent.Has(name) {
			continue
		}
		if pvc, err := w.read(ctx, name); err != nil {
			return nil, err
		} else if pvc != nil {
			return pvc, w.checkLabels(n, v, pvc)
		}
	}
	return nil, nil
}

func (w Writer) read(ctx context.Context, name string) (*corev1.PersistentVolumeClaim, error) {
	return kube.Read[corev1.PersistentVolumeClaim](ctx, w.API, w.API.Key(name))
}

func (w Writer) labels(n *snapshot.Node, v *inventory.Volume) map[string]string {
	return labels.Merge(w.Cluster.NodeLabels(n.ID), labels.Set{v1beta1.LabelVolume: v.Name})
}

// checkLabels fails if a PVC that was found by name belongs to something else.
func (w Writer) checkLabels(n *snapshot.Node, v *inventory.Volume, pvc *corev1.PersistentVolumeClaim) error {
	isOurs, wanted := pvc.Annotations[v1beta1.AnnotationClusterID] == w.Cluster.ClusterID, w.labels(n, v)
	for _, key := range slices.Sorted(maps.Keys(wanted)) {
		if has, isSet := pvc.Labels[key]; has != wanted[key] && (isSet || !isOurs) {
			return fmt.Errorf("PVC %s exists, but does not belong to this volume: it has no label %s=%s", pvc.Name, key, wanted[key])
		}
	}
	return nil
}

// RestoreLabels covers all PVCs that a node has run with, including those that Ensure leaves alone.
func (w Writer) RestoreLabels(ctx context.Context, n *snapshot.Node) error {
	isLeftAlone := w.API.Cluster.Spec.Stopped || n.Paused != "" || n.IsOutOfService()
	if n.Pod == nil && isLeftAlone {
		return nil // this is when users swap PVCs
	}
	var failures []error
	for _, v := range n.Known {
		if v.PVC != nil || v.LastPVC == "" && !slices.Contains(n.Recorded, v.Name) {
			continue
		}
		pvc, err := w.read(ctx, v.PVCName)
		isInUse := pvc != nil && pvc.Annotations[v1beta1.AnnotationReplaced] == "" && inventory.EmptiedBy(pvc) == ""
		if isInUse && w.checkLabels(n, v, pvc) == nil {
			err = w.API.Relabel(ctx, pvc, w.labels(n, v))
		}
		failures = append(failures, err)
	}
	return errors.Join(failures...)
}

// findUnlabeled looks up the PVCs of a cluster that seems new with one request, and reports whether the cluster has in fact run before.
func (w *Writer) findUnlabeled(ctx context.Context) (hasRun bool, err error) {
	if w.Cluster.Established {
		return false, nil
	}
	w.absent = sets.New[string]()
	for _, n := range w.Cluster.Nodes {
		for _, v := range n.Volumes {
			if v.PVC == nil {
				w.absent.Insert(v.PVCName)
			}
		}
	}
	if len(w.absent) == 0 {
		return false, nil
	}
	all := &corev1.PersistentVolumeClaimList{}
	if err := w.API.Reader.List(ctx, all, client.InNamespace(w.API.Cluster.Namespace)); err != nil {
		return false, fmt.Errorf("listing PVCs: %w", err)
	}
	for i := range all.Items {
		pvc := &all.Items[i]
		hasRun = hasRun || w.absent.Has(pvc.Name) && inventory.IsEstablished(pvc) && !w.Cluster.IsLeftover(pvc)
		w.absent.Delete(pvc.Name)
	}
	return hasRun, nil
}

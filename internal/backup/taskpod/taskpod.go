// Package taskpod places the Pod of a task that mounts a backup's PVC, and passes on the damage that a task has found.
package taskpod

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/internal/backup/task"
)

// ErrExclusive means that the PVC's access mode admits no second Pod.
var ErrExclusive = errors.New(string(corev1.ReadWriteOncePod))

// Place assigns a Pod to the worker node that already has its backup's PVC mounted, if there is one.
func Place(ctx context.Context, reader client.Reader, pod *corev1.Pod) (err error) {
	i := slices.IndexFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == task.Volume && v.PersistentVolumeClaim != nil })
	if i < 0 {
		return nil
	}
	pvc, others := &corev1.PersistentVolumeClaim{}, &corev1.PodList{}
	if err := reader.Get(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: pod.Spec.Volumes[i].PersistentVolumeClaim.ClaimName}, pvc); err != nil {
		return fmt.Errorf("the backup's PVC must be in namespace %s: %w", pod.Namespace, err)
	}
	if err := reader.List(ctx, others, client.InNamespace(pod.Namespace)); err != nil {
		return fmt.Errorf("listing Pods: %w", err)
	}
	pod.Spec.NodeName, err = nodeOf(pvc, others.Items)
	return err
}

func nodeOf(pvc *corev1.PersistentVolumeClaim, pods []corev1.Pod) (string, error) {
	mounts := func(v corev1.Volume) bool {
		return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == pvc.Name
	}
	for _, pod := range pods {
		if pod.Status.Phase != corev1.PodRunning || !slices.ContainsFunc(pod.Spec.Volumes, mounts) {
			continue
		}
		if !slices.Contains(pvc.Spec.AccessModes, corev1.ReadWriteOncePod) {
			return pod.Spec.NodeName, nil
		}
		if pod.DeletionTimestamp.IsZero() {
			return "", fmt.Errorf("the PVC %s is %w, and Pod %s uses it: delete the KafkaBackup for now, which keeps its data, and name the PVC instead", pvc.Name, ErrExclusive, pod.Name)
		}
	}
	return "", nil
}

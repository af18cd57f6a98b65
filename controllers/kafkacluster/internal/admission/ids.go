package admission

import (
	"context"
	"encoding/json"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/podtemplate"
)

// AnnotationAssignedIDs marks the PVCs of a cluster whose user and group IDs OpenShift assigns.
const AnnotationAssignedIDs = cluster.AnnotationAssignedIDs

// namespaceOf returns what a node's Pod adapts to. A cluster that has written its data as the image's user keeps that user, because
// fsGroup changes no file's owner, and some volume drivers ignore it.
func (c Checker) namespaceOf(n *snapshot.Node) (podtemplate.Namespace, error) {
	namespace, err := c.Namespace()
	if namespace.AssignsIDs {
		isMarked := slices.ContainsFunc(c.Inventory.Nodes, func(n *inventory.Node) bool { return slices.ContainsFunc(n.Claimed, hasAssignedIDs) })
		namespace.AssignsIDs = (isMarked || !c.Inventory.Established) && !choosesUser(n)
	}
	return namespace, err
}

func hasAssignedIDs(v *inventory.Volume) bool {
	return v.PVC.Annotations[AnnotationAssignedIDs] == "true"
}

// choosesUser reports whether a podTemplate sets the user, even if only to the default.
func choosesUser(n *snapshot.Node) bool {
	for _, template := range n.Spec.PodTemplates {
		var pod corev1.Pod
		if json.Unmarshal(template.Raw, &pod) == nil && pod.Spec.SecurityContext != nil && pod.Spec.SecurityContext.RunAsUser != nil {
			return true
		}
	}
	return false
}

// RecordIDs marks a node's PVCs before a Pod with assigned IDs writes to them.
func (c Checker) RecordIDs(ctx context.Context, n *snapshot.Node) error {
	if namespace, err := c.namespaceOf(n); err != nil || !namespace.AssignsIDs {
		return err
	}
	for _, v := range n.Claimed {
		if !hasAssignedIDs(v) {
			if err := c.API.Annotate(ctx, v.PVC, AnnotationAssignedIDs, "true"); err != nil {
				return err
			}
		}
	}
	return nil
}

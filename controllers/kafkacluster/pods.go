package kafkacluster

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// isOutOfService tells whether somebody has declared that nothing runs on a Node any more (KEP-2268).
func isOutOfService(node *corev1.Node) bool {
	return slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool { return t.Key == corev1.TaintNodeOutOfService })
}

// deletePod stops a Pod, unless that would destroy a disk that this pass believes to be safe.
func (s *scope) deletePod(ctx context.Context, m *member) error {
	if err := s.requireClaims(ctx, m); err != nil {
		return err
	}
	return s.stopPod(ctx, m)
}

// stopPod asks a Pod to stop; the kubelet gives Kafka its grace period. The precondition keeps a stale cache from
// stopping a Pod that has meanwhile been made anew.
func (s *scope) stopPod(ctx context.Context, m *member) error {
	same := client.Preconditions{UID: &m.pod.UID}
	if m.state.Stopped {
		same.ResourceVersion = &m.pod.ResourceVersion // Kafka may have started in it since, and then only the gate can let it go
	} else if m.markedVersion != "" {
		same.ResourceVersion = &m.markedVersion
	}
	if err := s.Client.Delete(ctx, m.pod, same); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("deleting pod %s: %w", m.pod.Name, err)
	}
	return nil
}

// requireClaims fails if somebody has deleted a claim of a Pod, and this pass does not know. The disk would go with the Pod.
func (s *scope) requireClaims(ctx context.Context, m *member) error {
	for _, name := range m.claimed() {
		seen, claim := m.claims[name], &corev1.PersistentVolumeClaim{}
		if !seen.DeletionTimestamp.IsZero() || !isMounted(m.pod, seen.Name) {
			continue
		}
		if err := s.Reader.Get(ctx, client.ObjectKeyFromObject(seen), claim); err != nil {
			return fmt.Errorf("reading claim %s: %w", seen.Name, err)
		}
		if !claim.DeletionTimestamp.IsZero() {
			return fmt.Errorf("claim %s has just been deleted, and only Pod %s keeps its disk", seen.Name, m.pod.Name)
		}
	}
	return nil
}

// endStuckPod deletes a Pod by force that was asked to stop, if it is certain that no process of it runs any more: its Node does not
// exist, or is declared out of service. A Node that does not answer proves nothing.
func (s *scope) endStuckPod(ctx context.Context, m *member) error {
	name := m.pod.Spec.NodeName
	if node := s.nodes[name]; name != "" && node != nil && !isOutOfService(node) {
		return nil
	}
	if isGone, err := s.isGone(ctx, name); err != nil || !isGone {
		return err
	}
	now := client.GracePeriodSeconds(0)
	if err := s.Client.Delete(ctx, m.pod, now, client.Preconditions{UID: &m.pod.UID}); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("force-deleting pod %s: %w", m.pod.Name, err)
	}
	s.eventWith(s.podOf(m.id), corev1.EventTypeWarning, "ForceDeleted", "Repair", "force-deleted Pod %s of %s, because Kubernetes Node %s is gone or out of service", m.pod.Name, m.title(), name)
	return nil
}

// isGone asks the API server itself: a Node that was added a moment ago is not in the cache yet.
func (s *scope) isGone(ctx context.Context, name string) (bool, error) {
	if name == "" {
		return true, nil
	}
	node := &corev1.Node{}
	err := s.Reader.Get(ctx, client.ObjectKey{Name: name}, node)
	if apierrors.IsNotFound(err) {
		return true, nil
	}
	if err != nil {
		return false, fmt.Errorf("reading Kubernetes Node %s: %w", name, err)
	}
	return isOutOfService(node), nil
}

// annotate sets an annotation, or removes it if the value is empty.
func (s *scope) annotate(ctx context.Context, obj client.Object, annotation, value string) error {
	return s.patch(ctx, obj, annotationChange(annotation, value))
}

func annotationChange(annotation, value string) map[string]any {
	annotations := map[string]any{annotation: value}
	if value == "" {
		annotations[annotation] = nil
	}
	return map[string]any{"metadata": map[string]any{"annotations": annotations}}
}

// patch merges changes into an object. It fails if the object has been replaced meanwhile.
func (s *scope) patch(ctx context.Context, obj client.Object, changes map[string]any) error {
	_, err := s.patched(ctx, obj, changes)
	return err
}

// patched is like patch, and returns the result.
func (s *scope) patched(ctx context.Context, obj client.Object, changes map[string]any) (client.Object, error) {
	metadata, _ := changes["metadata"].(map[string]any)
	if metadata == nil {
		metadata = map[string]any{}
		changes["metadata"] = metadata
	}
	metadata["uid"] = obj.GetUID()
	body, err := json.Marshal(changes)
	if err != nil {
		return nil, fmt.Errorf("marshalling: %w", err)
	}
	own, _ := obj.DeepCopyObject().(client.Object) // the client writes the answer into it, and the cache shares its objects
	if err := s.Client.Patch(ctx, own, client.RawPatch(types.MergePatchType, body)); err != nil {
		return nil, fmt.Errorf("patching %s: %w", obj.GetName(), err)
	}
	return own, nil
}

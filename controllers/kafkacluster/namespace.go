package kafkacluster

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/controllers/kafkacluster/internal/kube"
	"koperator.dev/koperator/internal/reconcile"
)

// controlledShutdown is the brokers' time to ask the controllers, because some networks disconnect a Pod that is force-deleted.
const controlledShutdown = 3 * time.Second

// isNamespaceEnding reports whether a deleted namespace has yet to get past the Pods, which Kubernetes deletes before the KafkaCluster.
func (s *repair) isNamespaceEnding(ctx context.Context) bool {
	isClustersTurn := s.snap.Count(inventory.HasPod) == 0 && !s.snap.Resource.DeletionTimestamp.IsZero()
	if isClustersTurn || s.snap.Count((*inventory.Node).HasLivePod) > 0 {
		return false
	}
	namespace, err := kube.Read[corev1.Namespace](ctx, s.api, client.ObjectKey{Name: s.snap.Resource.Namespace})
	reconcile.LogOutcome(ctx, "reading the namespace", err)
	return namespace != nil && !namespace.DeletionTimestamp.IsZero()
}

// leaveNamespace force-deletes the Pods, whose processes the kubelet still lets end. Kubernetes looks for them again after five seconds, and
// then only after half their grace period.
func (s *repair) leaveNamespace(ctx context.Context) error {
	if err := s.retainAll(ctx); err != nil { // only the Pods still protect the PVCs
		return err
	}
	if left := controlledShutdown - s.memory.namespaceEnding.Observe(struct{}{}, true, s.snap.Now); left > 0 {
		s.Again(left)
		return nil
	}
	return s.api.Each(s.snap.Nodes, func(n *snapshot.Node) error {
		if n.Pod == nil {
			return nil
		}
		return s.pods.LeaveNamespace(ctx, n)
	})
}

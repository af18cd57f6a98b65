package kafkacluster

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/cluster"
)

// allowMoves lets rebalancing run without approval once nothing is pending from the time when it was off by default. A pending removal
// would otherwise delete PVCs, only because Koperator was upgraded.
func (s *repair) allowMoves(ctx context.Context) error {
	kc := s.snap.Resource
	if kc.Annotations[cluster.AnnotationMovesAllowed] != "" || !s.snap.Established {
		return nil
	}
	if !s.snap.HasFittedDefaults() && !hasNothingPending(s.snap) {
		return nil
	}
	return s.api.Annotate(ctx, kc, cluster.AnnotationMovesAllowed, "true")
}

func hasNothingPending(c *snapshot.Cluster) bool {
	placed := meta.FindStatusCondition(c.Resource.Status.Conditions, v1beta1.ConditionDataPlaced)
	isPlaced := placed != nil && placed.Status == metav1.ConditionTrue && placed.ObservedGeneration == c.Resource.Generation
	return isPlaced && !c.Any(func(n *snapshot.Node) bool { return !n.Running.IsReady && !n.IsOutOfService() })
}

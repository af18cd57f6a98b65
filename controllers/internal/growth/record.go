package growth

import (
	"strconv"

	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/internaltopics"
)

// Reached returns the default replication factor that the cluster has reached, or zero if it has yet to match any.
func Reached(c *snapshot.Cluster) int {
	for _, pvc := range c.ControllerPVCs() {
		if factor, err := strconv.Atoi(pvc.Annotations[cluster.AnnotationReachedFactor]); err == nil {
			return factor
		}
	}
	return 0
}

// AddsReplicas reports whether internal topics get the replicas that they lack. If they already lacked them when Koperator first saw the
// cluster, copying them needs the owner's request for rebalancing.
func AddsReplicas(c *snapshot.Cluster) bool {
	return cluster.Engine(c.Resource) != "" || Reached(c) > 0
}

// InternalFactors returns the replication factor of each internal topic that can get more replicas now.
func InternalFactors(c *snapshot.Cluster) map[string]int32 {
	factors := map[string]int32{}
	if !AddsReplicas(c) {
		return factors
	}
	for _, t := range internaltopics.Of(c.Resource, c.Kafka) {
		if t.LacksReplicas() && !t.CopyBlocksWrites {
			factors[t.Name] = int32(t.Target())
		}
	}
	return factors
}

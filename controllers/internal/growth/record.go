package growth

import (
	"strconv"

	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/cluster"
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

package inventory

import (
	"math"
	"slices"

	"koperator.dev/koperator/controllers/internal/desired"
)

// Two defaults are only for what was created after v0.8.0: the memory request and the segment size. A larger request might not fit on the
// worker node that has an older node's volumes, and smaller segments would let retention delete records sooner.

// HasFittedDefaults reports whether all of a node's PVCs were created with those defaults.
func (n *Node) HasFittedDefaults() bool {
	return !slices.ContainsFunc(n.Claimed, func(v *Volume) bool { return v.PVC.Annotations[desired.AnnotationFittedDefaults] == "" })
}

// HasFittedDefaults reports the same of the whole cluster.
func (c *Cluster) HasFittedDefaults() bool {
	if c.Count(hasPVC) == 0 {
		return !c.Established && c.Resource.Spec.Adoption == nil
	}
	return c.Count((*Node).HasFittedDefaults) == len(c.Nodes)
}

// smallestVolume counts a volume's new size only once it has grown.
func (n *Node) smallestVolume() int64 {
	smallest := int64(math.MaxInt64)
	for _, v := range n.Spec.Volumes {
		smallest = min(smallest, v.Size.Value())
	}
	for _, v := range n.Claimed {
		if capacity := v.PVC.Status.Capacity.Storage().Value(); capacity > 0 {
			smallest = min(smallest, capacity)
		}
	}
	return smallest
}

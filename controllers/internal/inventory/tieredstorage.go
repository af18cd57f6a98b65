package inventory

import (
	"encoding/json"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/cluster"
)

// AnnotationTiering on the controllers' PVCs stores a Tiering as JSON.
const AnnotationTiering = cluster.AnnotationTiering

// Tiering is what must be known about tiered storage after it has left the spec, or its location has.
type Tiering struct {
	EgressPorts []int32 `json:"egressPorts,omitempty"`
	// Locations are where the brokers were last known to keep remote records.
	Locations []desired.RemoteLocation `json:"locations,omitempty"`
	// Checked means that Kafka has been asked since then, and Topics names the tiered topics that it has reported.
	Checked bool   `json:"checked,omitempty"`
	Topics  string `json:"topics,omitempty"`
}

func (c *Cluster) readTiering() {
	if config := Object[*corev1.ConfigMap](c, desired.RemoteCredentialsName(c.Resource.Name)); config != nil && !c.IsLeftover(config) {
		c.RemoteCredentials = desired.ReadRemoteCredentials(config.Data)
	}
	if stored := c.annotations(AnnotationTiering); len(stored) > 0 {
		c.Tiering = &Tiering{}
		_ = json.Unmarshal([]byte(stored[0]), c.Tiering) // the zero value is the cautious one
	} else if slices.ContainsFunc(c.Nodes, func(n *Node) bool { return n.Broker && n.Running.IsReady && HasTieredStorage(n) }) {
		c.Tiering = &Tiering{}
	}
}

// HasTieredStorage reports whether a node was started with spec.tieredStorage.
func HasTieredStorage(n *Node) bool {
	return n.Config != nil && desired.HasTieredStorage(n.Config.Data)
}

// RemoteStoragePorts returns the ports that brokers connect to, also while the removal of spec.tieredStorage is refused.
func (c *Cluster) RemoteStoragePorts() []int32 {
	switch tiered := c.Resource.Spec.TieredStorage; {
	case tiered != nil && len(tiered.EgressPorts) > 0:
		return tiered.EgressPorts
	case tiered != nil:
		return []int32{443}
	case c.Tiering != nil:
		return c.Tiering.EgressPorts
	}
	return nil
}

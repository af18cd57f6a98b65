package adoption

import (
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/controllers/internal/snapshot/snapshottest"
)

func TestCanFinalize(t *testing.T) {
	for obstacle, add := range map[string]func(*snapshot.Cluster){
		"none":                 func(*snapshot.Cluster) {},
		"it is not requested":  func(c *snapshot.Cluster) { c.Resource.Spec.Adoption.Finalized = false },
		"it is done":           func(c *snapshot.Cluster) { c.PreviousQuorum = desired.PreviousQuorum{} },
		"a pause":              func(c *snapshot.Cluster) { c.Resource.Spec.Paused = true },
		"Kafka is unreachable": func(c *snapshot.Cluster) { c.Kafka = nil },
		"an election":          func(c *snapshot.Cluster) { c.Quorum.Leader = -1 },
	} {
		c := snapshottest.Running(t, snapshottest.Orders()).Snapshot()
		c.Resource.Spec.Adoption, c.PreviousQuorum.Voters = &v1beta1.Adoption{Finalized: true}, "0,1,2"
		add(c)
		if got := CanFinalize(c); got != (obstacle == "none") {
			t.Errorf("with the obstacle %q: got %t", obstacle, got)
		}
	}
}

func TestBrokerVolumeIsProvenOnlyOnceItIsGuarded(t *testing.T) {
	c := snapshottest.Running(t, snapshottest.Orders())
	for _, name := range []string{"orders-0-metadata", "orders-100-a", "orders-101-a"} {
		c.PVCs[name].Annotations[desired.AnnotationUnverified] = "true"
	}
	delete(c.PVC(101, "a").Annotations, v1beta1.AnnotationFormatted)
	for _, n := range c.Snapshot().Nodes {
		if got := IsProven(n, n.Claimed[0]); got != (n.ID == 0 || n.ID == 100) {
			t.Errorf("%s: got %t", n.Title(), got)
		}
	}
}

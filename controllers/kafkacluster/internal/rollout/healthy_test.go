package rollout

import (
	"testing"

	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/snapshot/snapshottest"
)

func TestRunningClusterNeedsNothing(t *testing.T) {
	s := Survey{Cluster: snapshottest.Running(t, snapshottest.Orders()).Snapshot()}
	if len(s.Nodes) != 6 || !s.Established || s.MayCountDead {
		t.Errorf("%d nodes, established: %t, may count dead brokers: %t", len(s.Nodes), s.Established, s.MayCountDead)
	}
	for _, n := range s.Nodes {
		if n.State.Kind != nodestate.Running || s.NeedOf(n).Reason != "" {
			t.Errorf("%s is %+v, and needs %+v", n.Title(), n.State, s.NeedOf(n))
		}
	}
}

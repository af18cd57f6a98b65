package desired

import (
	"strings"
	"testing"
)

func TestFollowerFetchingChangesOnlyBrokers(t *testing.T) {
	kc := readCluster(t, "sample")
	kc.Spec.RackAwareness = nil
	for _, node := range Nodes(kc) {
		if got := valuesOf(kc, &node)["replica.selector.class"]; strings.HasSuffix(got, ".RackAwareReplicaSelector") != node.IsBroker() {
			t.Errorf("node %d has %q", node.ID, got)
		}
	}
}

func TestOnlyBrokersWithoutAVoteSearchFaster(t *testing.T) {
	for _, name := range []string{"sample", "combined"} {
		kc := readCluster(t, name)
		for _, node := range Nodes(kc) {
			if _, isSet := valuesOf(kc, &node)[searchTimeout.Key]; isSet == node.IsController() {
				t.Errorf("%s: node %d has the timeout: %t", name, node.ID, isSet)
			}
		}
	}
}

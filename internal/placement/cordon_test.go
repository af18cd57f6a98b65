package placement

import (
	"slices"
	"testing"
)

func TestReassignmentsLeaveOutCordonedBrokers(t *testing.T) {
	const cordoned = 2
	draining := func(racks string, used int) Cluster {
		return clusterIn(racks).with("orders", 12, 3, used, gib).changed(func(c *Cluster) {
			c.Brokers[cordoned].State, c.Brokers[cordoned].Volumes[0].Cordoned = Draining, true
		})
	}
	keeping := func(c Cluster, task Task) (changed, kept int) {
		after, _ := mustApply(t, c, task)
		for i, p := range after.Partitions {
			if slices.Equal(p.Replicas, c.Partitions[i].Replicas) {
				continue
			}
			if changed++; slices.ContainsFunc(p.Replicas, func(r Replica) bool { return r.Broker == cordoned }) {
				kept++
			}
		}
		return changed, kept
	}
	for _, task := range []Task{
		{Type: AddBrokers, Brokers: []int32{4, 5}},
		{Type: Rebalance},
		{Type: RemoveBrokers, Brokers: []int32{1}},
		{Type: ChangeReplicationFactor, ReplicationFactors: map[string]int{"orders": 4}},
	} {
		if changed, kept := keeping(draining("------", 4), task); changed == 0 || kept > 0 {
			t.Errorf("%s: %d of %d reassignments keep the cordoned broker", task.Type, kept, changed)
		}
	}
	// Kafka 4.3.1 accepts these, and later ones say why they do not.
	if _, kept := keeping(draining("----", 3), Task{Type: RemoveBrokers, Brokers: []int32{1}}); kept == 0 {
		t.Error("three replicas cannot do without the cordoned broker")
	}
}

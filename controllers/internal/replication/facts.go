package replication

import (
	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// FactsOf returns the facts about a cluster in which Kafka has answered. isEvictable tells the nodes that can be evicted at any moment.
func FactsOf(c *snapshot.Cluster, topics []*v1beta1.KafkaTopic, dirs map[int32][]kafka.LogDir, isEvictable func(*snapshot.Node) bool) Facts {
	f := Facts{Cluster: *c.Kafka, Factors: map[string]int32{}, Leaving: map[int32]bool{}, Stopping: map[int32]bool{}, Doubted: map[int32]bool{}}
	f.LogDirs, f.Sizes = dirs, cluster.VolumeSizes(c.Resource)
	for _, t := range topics {
		if factor := reconcile.DesiredFactor(t); factor > 0 {
			f.Factors[t.Status.TopicName] = factor
		}
	}
	mayCountDead := c.MayCountDead || !c.HasLeader() // without a leader, no broker is fenced
	for _, n := range c.Nodes {
		f.Leaving[n.ID] = n.Leaving
		f.Stopping[n.ID] = !n.HasLivePod() || isEvictable(n) || n.WhyDiskAtRisk() != ""
		f.Doubted[n.ID] = mayCountDead || !f.Stopping[n.ID] && !n.State.Serves() // it has just joined, or just crashed
	}
	return f
}

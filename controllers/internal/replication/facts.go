package replication

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/growth"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// failedAfter is how long a broker that needs intervention is waited for, as the rebalancing engines do by default.
const failedAfter = 30 * time.Minute

// FactsOf returns the facts about a cluster in which Kafka has answered. isEvictable tells the nodes that can be evicted at any moment.
func FactsOf(c *snapshot.Cluster, topics []*v1beta1.KafkaTopic, dirs map[int32][]kafka.LogDir, isEvictable func(*snapshot.Node) bool) Facts {
	f := Facts{Cluster: *c.Kafka, Factors: growth.InternalFactors(c), Leaving: map[int32]bool{}, Stopping: map[int32]bool{}, Doubted: map[int32]bool{}}
	f.LogDirs, f.Sizes, f.Expected = dirs, cluster.VolumeSizes(c.Resource), map[int32]bool{}
	for _, t := range topics {
		if factor := reconcile.DesiredFactor(t); factor > 0 {
			f.Factors[t.Status.TopicName] = factor
		}
	}
	mayCountDead := c.MayCountDead || !c.HasLeader() // without a leader, no broker is fenced
	for _, n := range c.Nodes {
		f.Leaving[n.ID], f.Expected[n.ID] = n.Leaving, isExpected(n, c.Now)
		f.Stopping[n.ID] = !n.HasLivePod() || isEvictable(n) || n.WhyDiskAtRisk() != ""
		f.Doubted[n.ID] = mayCountDead || !f.Stopping[n.ID] && !n.State.Serves() // it has just joined, or just crashed
	}
	return f
}

// isExpected reports whether a broker can take replicas now or soon.
func isExpected(n *snapshot.Node, now time.Time) bool {
	if n.Leaving || n.WhyDiskAtRisk() != "" {
		return false
	}
	if n.State.Serves() || n.State.Returns() || n.IsOutOfService() {
		return true
	}
	return n.Pod != nil && now.Sub(readinessChangedAt(n.Pod)) < failedAfter
}

func readinessChangedAt(pod *corev1.Pod) time.Time {
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodReady {
			return condition.LastTransitionTime.Time
		}
	}
	return pod.CreationTimestamp.Time
}

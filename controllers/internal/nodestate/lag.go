package nodestate

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// Lags describes, for each lagging broker, the partitions whose ISR it is missing from.
//
// It ignores replicas on a failed disk, since waiting would block their recovery, and replicas that a reassignment is
// adding, which may take days. It also ignores leaderless partitions: there is no leader to catch up with, and a
// blocked restart may be what restores it.
func Lags(cluster *kafka.Cluster) map[int32]string {
	adding := map[kafka.TopicPartition][]int32{}
	for _, r := range cluster.Reassignments {
		adding[r.TopicPartition] = r.Adding
	}
	first, count := map[int32]*kafka.Partition{}, map[int32]int{}
	for i := range cluster.Partitions {
		p := &cluster.Partitions[i]
		if len(p.ISR) >= len(p.Replicas) || p.Leader < 0 {
			continue
		}
		added := adding[kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}]
		for _, id := range p.Replicas {
			if slices.Contains(p.ISR, id) || slices.Contains(added, id) || hasFailed(cluster, p, id) {
				continue
			}
			if count[id]++; first[id] == nil {
				first[id] = p
			}
		}
	}
	lags := make(map[int32]string, len(first))
	for id, p := range first {
		lags[id] = describe(p, count[id])
	}
	return lags
}

// hasFailed reports whether a replica is offline on a broker that serves: its disk has failed.
func hasFailed(cluster *kafka.Cluster, p *kafka.Partition, id int32) bool {
	return cluster.Serves(id) && slices.Contains(p.Offline, id)
}

func describe(p *kafka.Partition, count int) string {
	return fmt.Sprintf("%s-%d (replicas %s, in sync %s)", p.Topic, p.Partition, IDs(p.Replicas), IDs(p.ISR)) + reconcile.AndMore(count-1)
}

// IDs formats node IDs for a message. The Pods' annotation of their controllers stores this format.
func IDs(of []int32) string {
	if len(of) == 0 {
		return "none"
	}
	return strings.Trim(strings.ReplaceAll(fmt.Sprint(of), " ", ","), "[]")
}

// FollowTimeout is how long a node may lag behind the quorum's leader and still count as following it.
const FollowTimeout = 30 * time.Second

// Follows reports whether a voter or an observer has recently been caught up.
func Follows(q *kafka.Quorum, id int32) bool { return q.CaughtUpWithin(id, FollowTimeout) }

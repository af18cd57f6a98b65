package machine

import (
	"maps"
	"slices"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/internal/throttle"
	"koperator.dev/koperator/internal/kafka"
)

// The properties with which Kafka throttles replication.
const (
	LeaderRate       = throttle.LeaderRate
	FollowerRate     = throttle.FollowerRate
	LeaderReplicas   = throttle.LeaderReplicas
	FollowerReplicas = throttle.FollowerReplicas
	// AllReplicas throttles all replicas of a topic. Only earlier versions set it.
	AllReplicas = throttle.AllReplicas
)

// Throttle is what an operation claims in its record before it throttles anything, so that it can tell later what to remove.
type Throttle struct {
	Rate int64 `json:"rate"`
	// Earlier are the previous rates, one of which may still be set.
	Earlier []int64  `json:"earlier,omitempty"`
	Topics  []string `json:"topics"`
	// Plan is the hash of the plan whose replicas the topics list. It is empty in records of earlier versions.
	Plan string `json:"plan,omitempty"`
	// KeepsDiskRate means that another client had already limited moves between volumes.
	KeepsDiskRate bool `json:"keepsDiskRate,omitempty"`
}

// isForVolumes reports whether an operation moves replicas only within their brokers.
func isForVolumes(op *v1beta1.CruiseControlOperation) bool {
	return op.Spec.Type == v1beta1.RebalanceDisks || op.Spec.Type == v1beta1.RemoveDisks
}

// wantsThrottle reports whether the plan of an operation is to be throttled. Cruise Control's plan for RemoveDisks names no moves.
func wantsThrottle(op *v1beta1.CruiseControlOperation, record *Record) bool {
	if op.Spec.ReplicationThrottle == nil || record == nil {
		return false
	}
	return len(record.Moves) > 0 || isForVolumes(op) || record.MovesLost && record.Throttle != nil
}

// mayHaveThrottle reports whether a throttle is wanted, or may be left over.
func mayHaveThrottle(op *v1beta1.CruiseControlOperation, record *Record) bool {
	return wantsThrottle(op, record) || record != nil && record.Throttle != nil
}

// topicsToThrottle returns the topics whose replicas may have to be listed, sorted.
func topicsToThrottle(f *Facts) []string {
	if isForVolumes(f.Operation) {
		return nil
	}
	return topicsOf(f.Record.Moves)
}

// ownerOf returns what the operation has claimed.
func ownerOf(f *Facts) throttle.Owner {
	var owner throttle.Owner
	if !isForVolumes(f.Operation) {
		owner.Rates = []string{LeaderRate, FollowerRate}
	}
	r, t := f.Record, f.Record.Throttle
	if t == nil {
		return owner
	}
	owner.Bases, owner.Topics = append([]int64{t.Rate}, t.Earlier...), t.Topics
	mayHaveMovedDisks := r.MovesLost && f.Operation.Status.Engine == v1beta1.EngineBuiltIn
	if !t.KeepsDiskRate && (isForVolumes(f.Operation) || mayHaveMovedDisks || throttle.MovesBetweenVolumes(r.Moves)) {
		owner.Rates = append(owner.Rates, throttle.DiskRate)
	}
	if t.Plan == r.Hash {
		owner.Moves = r.Moves
	}
	return owner
}

// claimOf extends the claim to the spec's rate, and to the plan's topics that have no other throttle.
func claimOf(f *Facts) *Throttle {
	rate := f.Operation.Spec.ReplicationThrottle.Value()
	claim := Throttle{Rate: rate, Plan: f.Record.Hash, KeepsDiskRate: f.Throttles.Cluster[throttle.DiskRate] != ""}
	if f.Record.Throttle != nil {
		claim = *f.Record.Throttle
	}
	if claim.Rate != rate {
		claim.Rate, claim.Earlier = rate, union(claim.Earlier, []int64{claim.Rate})
	}
	claim.Topics = union(claim.Topics, slices.DeleteFunc(topicsToThrottle(f), func(topic string) bool {
		config := f.Throttles.Topics[topic]
		return config[LeaderReplicas] != "" || config[FollowerReplicas] != ""
	}))
	return &claim
}

// covers reports whether a claim has the rate and the topics of an extended one.
func (t *Throttle) covers(other *Throttle) bool {
	return t != nil && t.Rate == other.Rate && slices.Equal(t.Topics, other.Topics)
}

// throttleChange returns the change to the throttle that the plan needs now.
func throttleChange(f *Facts, starting map[kafka.TopicPartition][]int32) throttle.Change {
	owner, moves := ownerOf(f), f.Record.Moves
	if f.Record.MovesLost {
		moves = throttle.ListedMoves(f.Throttles.config(), owner.Topics, f.Kafka.Reassignments)
	}
	return throttle.Change{Owner: owner, Wanted: throttle.For(throttle.Facts{
		Rate: f.Operation.Spec.ReplicationThrottle.Value(), Moves: moves, Starting: starting,
		Kafka: f.Kafka, LogDirs: f.LogDirs, Traffic: f.Copies.Traffic, Current: f.Throttles.Cluster,
	})}
}

// throttleLeft returns the properties that still have a value that the operation set.
func throttleLeft(f *Facts) RemoveThrottle {
	left := RemoveThrottle{Change: throttle.Change{Owner: ownerOf(f)}}
	left.Rates, left.Topics = left.Change.Outdated(f.Throttles.config())
	return left
}

// foreignThrottle describes a cluster-wide or topic throttle that another client has set, and what to do. Per-broker rates are left
// alone.
func foreignThrottle(f *Facts) string {
	conflict := ownerOf(f).Conflict(f.Throttles.config(), topicsToThrottle(f))
	if conflict == "" {
		return ""
	}
	return conflict + ", which this operation has not set: remove it, or remove replicationThrottle"
}

func (t *Throttles) config() throttle.Config { return throttle.Config(*t) }

// Count is how many properties are left.
func (r RemoveThrottle) Count() int {
	count := len(r.Rates)
	for _, names := range r.Topics {
		count += len(names)
	}
	return count
}

// RestoredRecord rebuilds a deleted record from a status with a throttle. The status has no plan, and only counts the throttled
// topics. If Kafka has more, some belong to another client, so none is treated as ours. They have no effect without the rate.
func RestoredRecord(status *v1beta1.CruiseControlOperationStatus, topics map[string]map[string]string) Record {
	claim := &Throttle{Rate: status.Throttle.Rate}
	for _, topic := range slices.Sorted(maps.Keys(topics)) {
		if topics[topic][FollowerReplicas] != "" {
			claim.Topics = append(claim.Topics, topic)
		}
	}
	if len(claim.Topics) > int(status.Throttle.Topics) {
		claim.Topics = nil
	}
	record := Record{Retries: status.Retries, Restarts: status.Restarts, MovesLost: true, Throttle: claim}
	if status.Task != nil {
		record.Attempt, record.IncludeRemoved = status.Task.Attempt, status.Task.IncludeRecentlyRemoved
	}
	return record
}

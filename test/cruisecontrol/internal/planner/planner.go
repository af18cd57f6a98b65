// Package planner answers the requests of the Cruise Control test double. Package placement chooses the brokers and volumes; this
// one adds Cruise Control's parameters and error messages.
package planner

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"koperator.dev/koperator/internal/placement"
	"koperator.dev/koperator/test/cruisecontrol/backend"
)

// MB is what Cruise Control counts data in.
const MB = 1 << 20

// diskThreshold is disk.capacity.threshold.
const diskThreshold = 0.8

// Request says what is wanted.
type Request struct {
	Cluster backend.Cluster
	// Remove are brokers that lose all replicas, Add those that get some, Demote those that lose leadership.
	Remove, Add, Demote []int32
	// Destinations are the only ones that get replicas; empty: all.
	Destinations []int32
	// ExcludedForReplicas and ExcludedForLeadership get none.
	ExcludedForReplicas, ExcludedForLeadership []int32
	// ExcludedTopics stay where they are, unless they are offline.
	ExcludedTopics *regexp.Regexp
	// ReplicationFactor of topics, if it is to change.
	ReplicationFactor map[string]int
	// Even spreads replicas over all brokers.
	Even bool
	// RackAware refuses two replicas in one rack; without it that is only avoided.
	RackAware bool
	// CapacityMB of a broker's disks; nil: no limit.
	CapacityMB func(broker int32) float64
	// SkipURP and FollowersToo are for Demote.
	SkipURP, FollowersToo bool
	// DemoteDisks are log dirs whose replicas lose leadership.
	DemoteDisks map[int32][]string
}

// Proposal changes one partition.
type Proposal struct {
	backend.TopicPartition
	OldLeader   int32
	OldReplicas []int32
	NewReplicas []int32
	Bytes       int64
}

// Moves tells whether a proposal moves data, and not only changes an order.
func (p Proposal) Moves() bool {
	return len(p.Added()) > 0 || len(p.OldReplicas) != len(p.NewReplicas)
}

// Added are the brokers that get a replica.
func (p Proposal) Added() []int32 {
	return slices.DeleteFunc(slices.Clone(p.NewReplicas), func(id int32) bool { return slices.Contains(p.OldReplicas, id) })
}

// MovesLeader tells whether another replica is to lead.
func (p Proposal) MovesLeader() bool { return p.NewReplicas[0] != p.OldLeader }

// MBToMove is what has to be fetched.
func (p Proposal) MBToMove() int64 { return int64(len(p.Added())) * p.Bytes / MB }

// Failure is a plan that cannot be made, as an exception of Cruise Control's.
type Failure struct {
	Exception, Message string
}

func (f *Failure) Error() string { return f.Exception + ": " + f.Message }

// optimizationFailure is the goal that no plan meets.
func optimizationFailure(goal, format string, args ...any) *Failure {
	return &Failure{
		Exception: "com.linkedin.kafka.cruisecontrol.exception.OptimizationFailureException",
		Message:   "[" + goal + "] " + fmt.Sprintf(format, args...),
	}
}

// plan is a plan being made.
type plan struct {
	Request
	partitions []backend.Partition
	replicas   [][]int32        // of each partition, as planned so far
	racks      map[int32]string // of the brokers that are alive
}

// Make plans. Proposals are sorted. Partitions without a leader stay where they are: Cruise Control leaves them out of its model
// (populatePartitionLoad in its MonitorUtils).
func Make(r Request) ([]Proposal, error) {
	if len(r.Cluster.Brokers) == 0 {
		return nil, &Failure{"java.lang.IllegalStateException", "All brokers are dead in the cluster."}
	}
	p := &plan{Request: r, racks: map[int32]string{}}
	p.partitions = slices.DeleteFunc(slices.Clone(r.Cluster.Partitions), func(partition backend.Partition) bool { return partition.Leader < 0 })
	for id, b := range r.Cluster.Brokers {
		p.racks[id] = cmp.Or(b.Rack, b.Host)
	}
	for _, partition := range p.partitions {
		p.replicas = append(p.replicas, slices.Clone(partition.Replicas))
	}
	if err := p.make(); err != nil {
		return nil, err
	}
	return p.proposals(), nil
}

// make runs the steps that are asked for. Like Cruise Control, every request but a demotion also empties dead brokers and disks.
func (p *plan) make() error {
	if p.demotes() {
		p.demote()
		return nil
	}
	for _, task := range []placement.Task{
		{Type: placement.ChangeReplicationFactor, ReplicationFactors: p.ReplicationFactor},
		{Type: placement.FixOfflineReplicas},
	} {
		if err := p.place(task); err != nil {
			return err
		}
	}
	if err := p.fitsDisks(); err != nil {
		return err
	}
	receivers := slices.DeleteFunc(slices.Sorted(maps.Keys(p.racks)), func(id int32) bool { return !p.mayReceive(id) })
	added := slices.DeleteFunc(slices.Clone(p.Add), func(id int32) bool { return !slices.Contains(receivers, id) })
	if len(added) > 0 {
		if err := p.place(placement.Task{Type: placement.AddBrokers, Brokers: added}); err != nil {
			return err
		}
	}
	if p.Even && len(receivers) > 0 {
		return p.place(placement.Task{Type: placement.Rebalance, Destinations: receivers})
	}
	return nil
}

// place plans a task on top of the earlier ones.
func (p *plan) place(task placement.Task) error {
	task.BestEffort, task.AllowFewerRacks, task.Excluded = true, true, p.excluded
	forced := task.Type == placement.ChangeReplicationFactor || task.Type == placement.FixOfflineReplicas
	placed, err := placement.Make(p.cluster(forced), task)
	if err != nil {
		return &Failure{"java.lang.IllegalArgumentException", err.Error()}
	}
	index := map[placement.TopicPartition]int{}
	for i, partition := range p.partitions {
		index[placement.TopicPartition(partition.TopicPartition)] = i
	}
	if len(placed.Skipped) > 0 {
		return p.noPlace(index[placed.Skipped[0].TopicPartition])
	}
	for _, move := range placed.Moves {
		if forced && p.RackAware && slices.ContainsFunc(move.Added, func(r placement.Replica) bool { return p.sharesRack(r.Broker, move.To) }) {
			return p.noPlace(index[move.TopicPartition])
		}
		p.replicas[index[move.TopicPartition]] = move.To
	}
	return nil
}

// cluster is the state so far. Like Cruise Control, it takes every replica on a live broker to be in sync. With drain, brokers that
// may not receive replicas are draining; otherwise the task has to leave them out, and they still give replicas.
func (p *plan) cluster(drain bool) placement.Cluster {
	var c placement.Cluster
	for id, rack := range p.racks {
		b := placement.Broker{ID: id, Rack: rack, Demoted: slices.Contains(p.ExcludedForLeadership, id)}
		if slices.Contains(p.Remove, id) || drain && !p.mayReceive(id) {
			b.State = placement.Draining
		}
		c.Brokers = append(c.Brokers, b)
	}
	for i, partition := range p.partitions {
		next := placement.Partition{TopicPartition: placement.TopicPartition(partition.TopicPartition), Leader: partition.Leader, Bytes: partition.Bytes}
		for _, id := range p.replicas[i] {
			next.Replicas = append(next.Replicas, placement.Replica{Broker: id, InSync: true, Offline: p.leaves(partition, id)})
		}
		c.Partitions = append(c.Partitions, next)
	}
	return c
}

// leaves tells whether a replica has to go: its broker is removed or dead, or its disk.
func (p *plan) leaves(partition backend.Partition, id int32) bool {
	_, alive := p.Cluster.Brokers[id]
	return !alive || slices.Contains(p.Remove, id) || slices.Contains(partition.Offline, id)
}

// mayReceive tells whether a broker may be given replicas at all.
func (p *plan) mayReceive(id int32) bool {
	if slices.Contains(p.Remove, id) || slices.Contains(p.ExcludedForReplicas, id) {
		return false
	}
	return len(p.Destinations) == 0 || slices.Contains(p.Destinations, id)
}

func (p *plan) excluded(topic string) bool {
	return p.ExcludedTopics != nil && p.ExcludedTopics.MatchString(topic)
}

func (p *plan) sharesRack(id int32, replicas []int32) bool {
	return slices.ContainsFunc(replicas, func(other int32) bool { return other != id && p.racks[id] != "" && p.racks[other] == p.racks[id] })
}

// noPlace says why a replica cannot go anywhere, as Cruise Control would.
func (p *plan) noPlace(i int) error {
	racks := map[string]bool{}
	for id, rack := range p.racks {
		racks[rack] = racks[rack] || p.mayReceive(id)
	}
	maps.DeleteFunc(racks, func(_ string, usable bool) bool { return !usable })
	needed := max(len(p.replicas[i]), p.ReplicationFactor[p.partitions[i].Topic])
	if p.RackAware && p.someBrokerIsDead() {
		return &Failure{"java.lang.IllegalArgumentException", "Excluded rack ids cannot contain an empty rack id."}
	}
	if p.RackAware && len(racks) < needed {
		return optimizationFailure("RackAwareGoal", "Insufficient number of racks to distribute each replica (Current: %d, Needed: %d).", len(racks), needed)
	}
	from, count := int32(-1), 0
	if j := slices.IndexFunc(p.replicas[i], func(id int32) bool { return p.leaves(p.partitions[i], id) }); j >= 0 {
		from = p.replicas[i][j]
	}
	for _, replicas := range p.replicas {
		if slices.Contains(replicas, from) {
			count++
		}
	}
	return optimizationFailure("RackAwareGoal", "Cannot remove Replica[isLeader=false,rack=%s,broker=%d,TopicPartition=%s-%d] from DEAD broker %d (has %d replicas).",
		p.racks[from], from, p.partitions[i].Topic, p.partitions[i].Partition, from, count)
}

func (p *plan) someBrokerIsDead() bool {
	return slices.ContainsFunc(slices.Concat(p.replicas...), func(id int32) bool {
		_, alive := p.racks[id]
		return !alive
	})
}

// fitsDisks compares what there is with what the disks of the brokers that stay can hold.
func (p *plan) fitsDisks() error {
	if p.CapacityMB == nil {
		return nil
	}
	var used, capacity, one float64
	for i, partition := range p.partitions {
		used += float64(partition.Bytes) * float64(len(p.replicas[i])) / MB
	}
	for id := range p.racks {
		if !slices.Contains(p.Remove, id) {
			one = p.CapacityMB(id)
			capacity += one
		}
	}
	allowed := capacity * diskThreshold
	if used <= allowed {
		return nil
	}
	missing := int(math.Ceil((used - allowed) / max(one*diskThreshold, 1)))
	advice := fmt.Sprintf(" Add at least %d brokers with the same disk capacity (%.2f) as broker-%d.", missing, one, slices.Min(slices.Collect(maps.Keys(p.racks))))
	return optimizationFailure("DiskCapacityGoal", "Insufficient capacity for disk (Utilization %.2f, Allowed Capacity %.2f, Threshold: %.2f).%s", used, allowed, diskThreshold, strings.Repeat(advice, 2))
}

// last moves the replicas that it is told to the end.
func last(replicas []int32, which func(int32) bool) []int32 {
	var first, then []int32
	for _, id := range replicas {
		if which(id) {
			then = append(then, id)
		} else {
			first = append(first, id)
		}
	}
	return append(first, then...)
}

func (p *plan) demotes() bool { return len(p.Demote) > 0 || len(p.DemoteDisks) > 0 }

func (p *plan) demote() {
	for i, partition := range p.partitions {
		if p.skips(partition) {
			continue
		}
		demoted := func(id int32) bool {
			return p.isDemoted(partition.TopicPartition, id) && (p.FollowersToo || id == partition.Leader)
		}
		p.replicas[i] = last(p.replicas[i], demoted)
	}
}

func (p *plan) skips(partition backend.Partition) bool {
	return p.SkipURP && len(partition.ISR) < len(partition.Replicas)
}

func (p *plan) demotesLeaderOf(partition backend.Partition) bool {
	return !p.skips(partition) && p.isDemoted(partition.TopicPartition, partition.Leader)
}

func (p *plan) isDemoted(tp backend.TopicPartition, id int32) bool {
	if slices.Contains(p.Demote, id) {
		return true
	}
	for _, dir := range p.Cluster.Brokers[id].LogDirs {
		if _, here := dir.Replicas[tp]; here && slices.Contains(p.DemoteDisks[id], dir.Path) {
			return true
		}
	}
	return false
}

// proposals are the differences.
func (p *plan) proposals() []Proposal {
	var proposals []Proposal
	for i, partition := range p.partitions {
		// A demoted leader may be last already. Cruise Control compares leaders, too (AnalyzerUtils.getDiff).
		handsOver := p.demotesLeaderOf(partition) && partition.Leader != p.replicas[i][0]
		if slices.Equal(p.replicas[i], partition.Replicas) && !handsOver {
			continue
		}
		proposals = append(proposals, Proposal{
			TopicPartition: partition.TopicPartition, OldLeader: partition.Leader, OldReplicas: slices.Clone(partition.Replicas),
			NewReplicas: p.replicas[i], Bytes: partition.Bytes,
		})
	}
	return proposals
}

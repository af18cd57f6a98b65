// Package replication decides which brokers get or lose replicas when topics get another replication factor. It is for clusters without
// Cruise Control.
package replication

import (
	"cmp"
	"fmt"
	"slices"

	"koperator.dev/koperator/internal/kafka"
)

// Facts are what a plan follows from.
type Facts struct {
	kafka.Cluster
	// Factors are the wanted numbers of replicas by topic.
	Factors map[string]int32
	// Leaving are the brokers that get no replicas any more.
	Leaving map[int32]bool
	// Stopping are the brokers that are about to be away, though their replicas may still be in sync.
	Stopping map[int32]bool
	// Doubted are the brokers that may be gone for good, or be fine. Kafka deletes replicas at once, so no partition that has one of them in
	// sync loses any.
	Doubted map[int32]bool
}

// Plan is what to do now.
type Plan struct {
	// Reassign has the new replicas of partitions.
	Reassign map[kafka.TopicPartition][]int32
	// Waits says why a partition keeps its replicas for now; empty if none does for long.
	Waits string
}

const (
	// copiesPerBroker is how many replicas a broker receives at the same time. Nobody throttles them, and clients need the network too.
	copiesPerBroker = 5
	// mostAtOnce is how many partitions a plan has, and mostBusy how many find their next broker busy before it looks for no more: with
	// hundreds of brokers, to look for each of 100,000 partitions takes many seconds.
	mostAtOnce, mostBusy = 1000, 1000
)

type planner struct {
	Facts
	plan Plan
	// replicas counts those of each broker, and copies those that it is receiving.
	replicas, copies map[int32]int
	// busy counts the partitions that wait for a broker which is receiving others.
	busy int
}

// Next returns what to do now. The next plan needs new facts.
func Next(f Facts) Plan {
	p := &planner{Facts: f, plan: Plan{Reassign: map[kafka.TopicPartition][]int32{}}, replicas: map[int32]int{}, copies: map[int32]int{}}
	moving := map[kafka.TopicPartition]bool{}
	for _, r := range f.Reassignments {
		moving[r.TopicPartition] = true
		for _, id := range r.Adding {
			p.copies[id]++
		}
	}
	for i := range f.Partitions {
		for _, id := range f.Partitions[i].Replicas {
			p.replicas[id]++
		}
	}
	for i := range f.Partitions {
		partition := &f.Partitions[i]
		name, factor := kafka.TopicPartition{Topic: partition.Topic, Partition: partition.Partition}, int(f.Factors[partition.Topic])
		if factor == 0 || moving[name] || len(p.plan.Reassign) == mostAtOnce {
			continue
		}
		p.reassign(name, partition, factor)
	}
	return p.plan
}

func (p *planner) reassign(name kafka.TopicPartition, partition *kafka.Partition, factor int) {
	target, why := partition.Replicas, ""
	switch {
	case len(target) == factor:
		return
	case partition.Leader < 0:
		why = "it has no leader"
	case len(target) < factor:
		target, why = p.more(partition, factor)
	default:
		target, why = p.fewer(partition, factor)
	}
	switch {
	case why != "" && p.plan.Waits == "":
		p.plan.Waits = fmt.Sprintf("partition %s keeps its replicas for now: %s", name, why)
	case why == "" && target != nil:
		p.plan.Reassign[name] = target
		p.count(partition.Replicas, target)
	}
}

// more adds brokers: those in racks without a replica first, then those with the fewest replicas. It returns nil if they are busy.
func (p *planner) more(partition *kafka.Partition, factor int) ([]int32, string) {
	if p.busy == mostBusy {
		return nil, ""
	}
	target := slices.Clone(partition.Replicas)
	var candidates []int32
	for id := range p.Brokers {
		if p.Serves(id) && !p.Leaving[id] && !slices.Contains(target, id) {
			candidates = append(candidates, id)
		}
	}
	if missing := factor - len(target); len(candidates) < missing {
		return nil, fmt.Sprintf("%d more brokers are needed for %d replicas", missing-len(candidates), factor)
	}
	for len(target) < factor {
		next := slices.MinFunc(candidates, func(a, b int32) int {
			return cmp.Or(p.inRackOf(a, target)-p.inRackOf(b, target), p.replicas[a]-p.replicas[b], cmp.Compare(a, b))
		})
		if p.copies[next] >= copiesPerBroker {
			p.busy++
			return nil, ""
		}
		target = append(target, next)
		candidates = slices.DeleteFunc(candidates, func(id int32) bool { return id == next })
	}
	return target, ""
}

// fewer removes replicas: first those that are out of sync, then those that are about to be, then those on brokers that leave, then those
// that share a rack, then those on brokers with the most replicas. The leader stays if another one can go. As many stay in sync as
// producers need.
func (p *planner) fewer(partition *kafka.Partition, factor int) ([]int32, string) {
	if i := slices.IndexFunc(partition.ISR, func(id int32) bool { return p.Doubted[id] }); i >= 0 {
		return nil, fmt.Sprintf("it is not certain yet whether broker %d stays in sync", partition.ISR[i])
	}
	target := slices.Clone(partition.Replicas)
	for len(target) > factor {
		last := slices.MaxFunc(target, func(a, b int32) int {
			return cmp.Or(
				compareBool(!slices.Contains(partition.ISR, a), !slices.Contains(partition.ISR, b)),
				compareBool(!p.staysInSync(partition, a), !p.staysInSync(partition, b)),
				compareBool(p.Leaving[a], p.Leaving[b]),
				compareBool(a != partition.Leader, b != partition.Leader),
				p.inRackOf(a, target)-p.inRackOf(b, target), p.replicas[a]-p.replicas[b], cmp.Compare(a, b))
		})
		target = slices.DeleteFunc(target, func(id int32) bool { return id == last })
	}
	inSync := slices.DeleteFunc(slices.Clone(target), func(id int32) bool { return !p.staysInSync(partition, id) })
	if needed := min(partition.MinISR, factor); len(inSync) < needed {
		return nil, fmt.Sprintf("only %d of the replicas that would stay are in sync on a broker that keeps running, and min.insync.replicas is %d", len(inSync), partition.MinISR)
	}
	return target, ""
}

// staysInSync tells whether a replica is in sync, and will be in a moment.
func (p *planner) staysInSync(partition *kafka.Partition, id int32) bool {
	return slices.Contains(partition.ISR, id) && !p.Stopping[id]
}

// inRackOf counts the replicas in the rack of a broker.
func (p *planner) inRackOf(id int32, replicas []int32) int {
	count := 0
	for _, other := range replicas {
		if p.Brokers[other].Rack == p.Brokers[id].Rack {
			count++
		}
	}
	return count
}

func (p *planner) count(before, after []int32) {
	for _, id := range before {
		p.replicas[id]--
	}
	for _, id := range after {
		p.replicas[id]++
		if !slices.Contains(before, id) {
			p.copies[id]++
		}
	}
}

func compareBool(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

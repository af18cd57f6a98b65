// Package replication plans replication factor changes in clusters without a rebalancing engine. Package placement chooses the
// brokers. Of its reassignments, Next keeps those that respect min.insync.replicas and a per-broker concurrency limit. A topic gets
// new replicas only if there is room for all of them.
package replication

import (
	"fmt"
	"maps"
	"slices"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/placement"
)

// Facts are what a plan follows from.
type Facts struct {
	kafka.Cluster
	// Factors are the wanted numbers of replicas by topic.
	Factors map[string]int32
	// LogDirs are those of the brokers that have answered. Other brokers get no replicas.
	LogDirs map[int32][]kafka.LogDir
	// Sizes are those of the volumes that stay, by broker and log directory.
	Sizes map[int32]map[string]int64
	// Leaving are the brokers that get no replicas any more.
	Leaving map[int32]bool
	// Stopping are the brokers that are about to be away, though their replicas may still be in sync.
	Stopping map[int32]bool
	// Expected are the brokers that stay and have not failed. One of them that is down or stopping will be back.
	Expected map[int32]bool
	// Doubted are the brokers that may have failed permanently. Kafka deletes replicas immediately, so no partition
	// shrinks while its ISR contains one of them.
	Doubted map[int32]bool
}

// Plan is what to do now.
type Plan struct {
	// Reassign has the new replicas of partitions.
	Reassign map[kafka.TopicPartition][]int32
	// Dirs are the log directories with room for the new replicas, on brokers that have several.
	Dirs map[int32]map[kafka.TopicPartition]string
	// NoRoom are the topics whose new replicas do not fit, sorted.
	NoRoom []string
	// Shrinks means that one of them loses replicas.
	Shrinks bool
	// Waits says why a partition keeps its replicas for now; empty if none does for long.
	Waits string
}

const (
	// copiesPerBroker limits a broker's concurrent incoming replicas. They are unthrottled, and clients need the network too.
	copiesPerBroker = 5
	// mostAtOnce is how many partitions a plan has. With hundreds of brokers, placing each of 100,000 partitions takes seconds.
	mostAtOnce = 1000
	// singleRounds is how many topics without room are left out one at a time, so that a large topic does not block a small one.
	singleRounds = 4
)

type planner struct {
	Facts
	plan Plan
	// due are the partitions that this plan may change.
	due map[placement.TopicPartition]*kafka.Partition
	// copies counts the replicas that each broker is receiving.
	copies map[int32]int
}

// Next returns what to do now. The next plan needs new facts.
func Next(f Facts) Plan {
	f.Factors = maps.Clone(f.Factors)
	model := f.model()
	var noRoom []string
	for {
		plan := attempt(f, model)
		if len(plan.NoRoom) == 0 {
			plan.NoRoom = slices.Sorted(slices.Values(noRoom))
			return plan
		}
		if len(noRoom) < singleRounds {
			plan.NoRoom = plan.NoRoom[:1]
		}
		for _, topic := range plan.NoRoom {
			delete(f.Factors, topic)
		}
		noRoom = append(noRoom, plan.NoRoom...)
	}
}

// attempt plans for all topics, or else returns only those that lack room.
func attempt(f Facts, model placement.Cluster) Plan {
	p := &planner{
		Facts: f, plan: Plan{Reassign: map[kafka.TopicPartition][]int32{}, Dirs: map[int32]map[kafka.TopicPartition]string{}},
		due: map[placement.TopicPartition]*kafka.Partition{}, copies: map[int32]int{},
	}
	for _, r := range f.Reassignments {
		for _, id := range r.Adding {
			p.copies[id]++
		}
	}
	p.findDue()
	if len(p.due) == 0 {
		return p.plan
	}
	task := placement.Task{Type: placement.ChangeReplicationFactor, ReplicationFactors: map[string]int{}, BestEffort: true}
	for name := range p.due {
		task.ReplicationFactors[name.Topic] = int(f.Factors[name.Topic])
	}
	for i := range model.Partitions {
		model.Partitions[i].Pinned = p.due[model.Partitions[i].TopicPartition] == nil
	}
	placed, err := placement.Make(model, task)
	if err != nil {
		return Plan{Waits: err.Error()}
	}
	if topics := withoutRoom(placed); len(topics) > 0 {
		return Plan{NoRoom: topics}
	}
	for _, skip := range placed.Skipped {
		if p.due[skip.TopicPartition] != nil {
			p.wait(skip.TopicPartition, skip.Why)
		}
	}
	for _, move := range placed.Moves {
		p.start(move)
	}
	return p.plan
}

// findDue limits only the partitions that can grow, so that those that have to wait do not crowd out the others.
func (p *planner) findDue() {
	moving := map[kafka.TopicPartition]bool{}
	for _, r := range p.Reassignments {
		moving[r.TopicPartition] = true
	}
	receivers, growing := 0, 0
	for id := range p.Brokers {
		if p.stateOf(id) == placement.Up {
			receivers++
		}
	}
	for i := range p.Partitions {
		partition := &p.Partitions[i]
		name, factor := kafka.TopicPartition{Topic: partition.Topic, Partition: partition.Partition}, int(p.Factors[partition.Topic])
		if factor == 0 || factor == len(partition.Replicas) || moving[name] {
			continue
		}
		grows := len(partition.Replicas) < factor && partition.Leader >= 0
		if grows && !slices.ContainsFunc(partition.ISR, p.isMeasured) {
			p.wait(placement.TopicPartition(name), "no in-sync replica has reported its size")
			continue
		}
		if grows && factor <= receivers {
			if growing++; growing > mostAtOnce {
				continue
			}
		}
		p.due[placement.TopicPartition(name)] = partition
	}
}

func (f Facts) stateOf(id int32) placement.State {
	switch {
	case !f.Serves(id) || f.Stopping[id]:
		return placement.Down
	case f.Leaving[id]:
		return placement.Draining
	}
	return placement.Up
}

// start adds a move to the plan, unless it is unsafe or one of its new brokers is busy.
func (p *planner) start(move placement.Move) {
	if len(move.To) < len(move.From) {
		if why := p.whyNotShrink(p.due[move.TopicPartition], move.To); why != "" {
			p.wait(move.TopicPartition, why)
			return
		}
	}
	if why := p.whyNotGrow(move); why != "" {
		p.wait(move.TopicPartition, why)
		return
	}
	busy := slices.ContainsFunc(move.Added, func(r placement.Replica) bool { return p.copies[r.Broker] >= copiesPerBroker })
	if busy || len(p.plan.Reassign) == mostAtOnce {
		return
	}
	for _, r := range move.Added {
		p.copies[r.Broker]++
		if len(p.LogDirs[r.Broker]) > 1 {
			if p.plan.Dirs[r.Broker] == nil {
				p.plan.Dirs[r.Broker] = map[kafka.TopicPartition]string{}
			}
			p.plan.Dirs[r.Broker][kafka.TopicPartition(move.TopicPartition)] = r.Dir
		}
	}
	p.plan.Reassign[kafka.TopicPartition(move.TopicPartition)] = move.To
	p.plan.Shrinks = p.plan.Shrinks || len(move.To) < len(move.From)
}

// whyNotGrow waits for a silent or restarting broker if a new replica would share a rack without it, because nothing would spread the
// replicas later.
func (p *planner) whyNotGrow(move placement.Move) string {
	inRack := map[string]int{}
	for _, id := range move.To {
		if rack := p.Brokers[id].Rack; rack != "" {
			inRack[rack]++
		}
	}
	if !slices.ContainsFunc(move.Added, func(r placement.Replica) bool { return inRack[p.Brokers[r.Broker].Rack] > 1 }) {
		return ""
	}
	for _, id := range slices.Sorted(maps.Keys(p.Brokers)) {
		if inRack[p.Brokers[id].Rack] > 0 {
			continue
		}
		switch state := p.stateOf(id); {
		case state == placement.Up && !p.isMeasured(id):
			return fmt.Sprintf("it needs a replica in the rack of broker %d, which has not reported its free space", id)
		case state == placement.Down && p.Expected[id]:
			return fmt.Sprintf("it needs a replica in the rack of broker %d, which is down, stopped or restarting: wait for it, or remove it from the spec", id)
		}
	}
	return ""
}

// whyNotShrink requires that as many replicas stay in sync as producers need.
func (p *planner) whyNotShrink(partition *kafka.Partition, target []int32) string {
	if i := slices.IndexFunc(partition.ISR, func(id int32) bool { return p.Doubted[id] }); i >= 0 {
		return fmt.Sprintf("it is not certain yet whether broker %d stays in the ISR", partition.ISR[i])
	}
	inSync := slices.DeleteFunc(slices.Clone(target), func(id int32) bool { return !slices.Contains(partition.ISR, id) || p.Stopping[id] })
	if len(inSync) < min(partition.MinISR, len(target)) {
		return fmt.Sprintf("only %d of the replicas that would stay are in sync on a broker that keeps running, and min.insync.replicas is %d", len(inSync), partition.MinISR)
	}
	return ""
}

func (p *planner) wait(name placement.TopicPartition, why string) {
	if p.plan.Waits == "" {
		p.plan.Waits = fmt.Sprintf("partition %s keeps its replicas for now: %s", name, why)
	}
}

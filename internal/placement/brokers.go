package placement

import (
	"math"
	"slices"
)

// balanceBrokers evens out bytes and replicas. AddBrokers only does so for the new brokers.
func (m *model) balanceBrokers() {
	s := newSearch(&brokerPeers{model: m, reaches: map[[2]int]bool{}}, loadsOf(m.active), m.tolerance)
	bins := make([]*bin, len(m.brokers))
	for i, b := range m.active {
		bins[b.index] = &s.bins[i]
		if m.task.Type == AddBrokers && !b.named {
			s.bins[i].tolerance = math.Inf(1)
		}
	}
	for i := range m.partitions {
		p := &m.partitions[i]
		if !p.movable() {
			continue
		}
		for _, v := range p.now {
			if bin := bins[v.broker.index]; bin != nil {
				bin.movable = append(bin.movable, replicaOf(p))
			}
		}
	}
	s.found = func(i int, goal Goal) {
		if b := m.active[i]; goal == DataDistribution {
			m.because(goal, "broker %d holds %s, and its share is %s", b.ID, size(b.bytes), size(s.bytes*b.weight))
		} else {
			m.because(goal, "broker %d holds %d replicas, and its share is %.0f", b.ID, b.replicas, s.replicas*b.weight)
		}
	}
	s.run()
}

// brokerPeers are the active brokers.
type brokerPeers struct {
	*model
	// reaches remembers whether a broker has any replica that may go to a rack. With as many racks as replicas, none has.
	reaches map[[2]int]bool
}

func (b *brokerPeers) forget() { clear(b.reaches) }

func (b *brokerPeers) connected(i, j int, replicas []replica) bool {
	from, to := b.active[i], b.active[j]
	if !to.receives && !from.receives {
		return false
	}
	key := [2]int{i, to.rack}
	reaches, known := b.reaches[key]
	if !known {
		reaches = slices.ContainsFunc(replicas, func(r replica) bool { return !r.gone && r.partition.keepsRacks(from, to) })
		b.reaches[key] = reaches
	}
	return reaches
}

// allows also lets a broker that receives nothing take its own replica back, which only shortens the plan.
func (b *brokerPeers) allows(p *partition, i, j int) bool {
	from, to := b.active[i], b.active[j]
	return position(p.now, to) < 0 && p.keepsRacks(from, to) && (to.receives || position(p.was, to) >= 0) && to.hasRoom(p)
}

func (b *brokerPeers) benefit(p *partition, i, j int) float64 {
	from, to := b.active[i], b.active[j]
	benefit := b.topicLevel(p.topic, from, 0) - b.topicLevel(p.topic, to, 1)
	if position(p.was, from) < 0 {
		benefit++ // it is being copied anyway
	}
	return benefit
}

func (b *brokerPeers) move(p *partition, i, j int) {
	b.moveReplica(p, b.active[i], b.active[j].volumeFor(p))
}

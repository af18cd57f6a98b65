package rollout

import (
	"slices"

	"koperator.dev/koperator/controllers/internal/nodestate"
)

// chooseBrokers picks the next batch from the brokers that are individually safe to stop.
func (p *planner) chooseBrokers() {
	if len(p.ready) == 0 || len(p.chosen) > 0 {
		return
	}
	first := p.ready[0]
	room := p.room()
	if !p.proven[first.Next] || first.State.Kind == nodestate.CatchingUp || room == 1 {
		p.chosen = []*state{first}
		return
	}
	stops := newStops(p)
	for _, rack := range p.racks() {
		if set := stops.largest(rack, room); len(set) > len(p.chosen) {
			p.chosen = set
		}
	}
}

// room returns how many more brokers may be down. It is at least one, so that a permanently broken broker blocks no others.
func (p *planner) room() int {
	room := p.MaxUnavailable
	for i := range p.Nodes {
		if p.Nodes[i].Broker && !p.Nodes[i].State.Serves() {
			room--
		}
	}
	return max(room, 1)
}

// racks are the brokers that may stop with a configuration that is proven, by rack, in their order.
func (p *planner) racks() [][]*state {
	var racks [][]*state
	place := map[string]int{}
	for _, c := range p.ready {
		if !p.proven[c.Next] {
			continue
		}
		at, known := place[c.Rack]
		if !known {
			at = len(racks)
			place[c.Rack], racks = at, append(racks, nil)
		}
		racks[at] = append(racks[at], c)
	}
	return racks
}

// stops finds out which brokers may stop together.
type stops struct {
	*planner
	// live is the number of in-sync replicas of each partition that serve.
	live []int32
	// of are the partitions of each candidate, by its place.
	of [][]int32
}

func newStops(p *planner) *stops {
	s := &stops{planner: p, live: make([]int32, len(p.Partitions)), of: make([][]int32, len(p.Nodes))}
	for i := range p.Partitions {
		partition := &p.Partitions[i]
		s.live[i] = int32(p.liveISR(partition, noBroker))
		for _, id := range partition.ISR {
			if at := p.index.of(id); at >= 0 && p.states[at].Reason != "" {
				s.of[at] = append(s.of[at], int32(i))
			}
		}
	}
	return s
}

// largest greedily picks brokers that may stop together. Finding the true maximum would take too long.
func (s *stops) largest(brokers []*state, room int) []*state {
	live := slices.Clone(s.live)
	var set []*state
	for _, b := range brokers {
		if len(set) == room {
			break
		}
		if !s.mayStop(b, live) {
			continue
		}
		set = append(set, b)
		for _, i := range s.of[b.place] {
			live[i]--
		}
	}
	return set
}

// mayStop tells whether all partitions of a broker can do without it, too. Of one that cannot be kept writable, only one replica
// stops at a time, so that it can still be read.
func (s *stops) mayStop(b *state, live []int32) bool {
	for _, i := range s.of[b.place] {
		partition := &s.Partitions[i]
		if int(live[i]) > minISR(partition) {
			continue
		}
		if !IsUnprotected(partition) || int(live[i]) < len(partition.Replicas) {
			return false
		}
	}
	return true
}

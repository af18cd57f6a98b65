package placement

import (
	"math"
	"slices"
)

// leadership is a graph of the brokers that may lead. An edge is a partition that one of them can hand to another.
type leadership struct {
	*model
	leads []int // preferred leaderships, by broker index
	// edges holds the partitions at giver × len(brokers) + taker. Entries go stale when the giver stops leading.
	edges [][]*partition
	mean  float64
}

func (m *model) newLeadership() *leadership {
	l := &leadership{model: m, leads: make([]int, len(m.brokers))}
	for i := range m.partitions {
		l.leads[m.partitions[i].now[0].broker.index]++
	}
	return l
}

// passOverDemoted keeps a demoted broker from leading just because it has taken the place of a leader.
func (m *model) passOverDemoted() {
	if !slices.ContainsFunc(m.brokers, func(b *broker) bool { return b.Demoted }) {
		return
	}
	l := m.newLeadership()
	for i := range m.partitions {
		if p := &m.partitions[i]; p.now[0] != p.was[0] && p.now[0].broker.Demoted {
			l.handOver(p)
		}
	}
}

// balanceLeaders evens out the preferred leaders.
func (m *model) balanceLeaders() {
	m.passOverDemoted()
	l := m.newLeadership()
	leaders := slices.DeleteFunc(slices.Clone(m.brokers), func(b *broker) bool { return !b.mayLead })
	tolerances, total := make([]float64, len(m.brokers)), 0
	for _, b := range leaders {
		tolerances[b.index] = m.tolerance
		total += l.leads[b.index]
	}
	l.mean = float64(total) / float64(max(len(leaders), 1))
	for before := -1; before != m.changes; {
		before = m.changes
		for waiting := slices.Clone(leaders); len(waiting) > 0; {
			waiting = slices.DeleteFunc(waiting, func(b *broker) bool {
				if !l.improve(b, tolerances[b.index]*l.mean) {
					return true
				}
				tolerances[b.index] = settled
				return false
			})
		}
	}
}

// improve takes one leadership from a broker that leads too much, or gives one to a broker that leads too little.
func (l *leadership) improve(b *broker, tolerance float64) bool {
	deviation := float64(l.leads[b.index]) - l.mean
	if math.Abs(deviation) <= tolerance {
		return false
	}
	if l.edges == nil {
		l.edges = make([][]*partition, len(l.brokers)*len(l.brokers))
		for i := range l.partitions {
			l.link(&l.partitions[i])
		}
	}
	path := l.shortestPath(b, deviation > 0, max(tolerance, 1))
	if path == nil {
		return false
	}
	l.because(LeaderDistribution, "broker %d is the preferred leader of %d partitions, and its share is %.0f", b.ID, l.leads[b.index], l.mean)
	// Backward, so that no step can take a partition that the step before has just handed over.
	for i := len(path) - 1; i > 0; i-- {
		p := l.pick(path[i-1], path[i])
		l.promote(p, path[i])
		l.link(p)
	}
	return true
}

func (l *leadership) link(p *partition) {
	if giver := p.now[0].broker; giver.mayLead && p.movable() {
		for _, v := range p.now[1:] {
			if v.broker.mayLead {
				edge := l.edge(giver, v.broker)
				*edge = append(*edge, p)
			}
		}
	}
}

func (l *leadership) edge(giver, taker *broker) *[]*partition {
	return &l.edges[giver.index*len(l.brokers)+taker.index]
}

// canHandOver drops stale entries from the end of an edge, and reports whether a valid one remains.
func (l *leadership) canHandOver(giver, taker *broker) bool {
	edge := l.edge(giver, taker)
	for len(*edge) > 0 && (*edge)[len(*edge)-1].now[0].broker != giver {
		*edge = (*edge)[:len(*edge)-1]
	}
	return len(*edge) > 0
}

// shortestPath searches breadth-first for a broker that differs from start by more than margin, and among the nearest ones takes
// the one that differs most. The path leads from the giver to the taker.
func (l *leadership) shortestPath(start *broker, gives bool, margin float64) []*broker {
	previous := make([]*broker, len(l.brokers))
	previous[start.index] = start
	for frontier := []*broker{start}; len(frontier) > 0; {
		frontier = l.expand(frontier, previous, gives)
		var end *broker
		for _, b := range frontier {
			difference := float64(l.leads[b.index] - l.leads[start.index])
			if gives {
				difference = -difference
			}
			if difference > margin {
				end, margin = b, difference
			}
		}
		if end == nil {
			continue
		}
		path := []*broker{end}
		for end != start {
			end = previous[end.index]
			path = append(path, end)
		}
		if gives {
			slices.Reverse(path)
		}
		return path
	}
	return nil
}

// expand returns the unvisited neighbors of a frontier, and records in previous how each was reached.
func (l *leadership) expand(frontier, previous []*broker, gives bool) (next []*broker) {
	for _, a := range frontier {
		for _, b := range l.brokers {
			if previous[b.index] == nil && (gives && l.canHandOver(a, b) || !gives && l.canHandOver(b, a)) {
				previous[b.index] = a
				next = append(next, b)
			}
		}
	}
	return next
}

// pick samples an edge for the partition whose handover spreads the leaders of its topic best.
func (l *leadership) pick(giver, taker *broker) (best *partition) {
	edge, bestScore := *l.edge(giver, taker), math.Inf(-1)
	for i := len(edge) - 1; i >= 0; i -= 1 + len(edge)/shortlist {
		p := edge[i]
		if p.now[0].broker != giver {
			continue
		}
		gap := l.shareOf(p.topic, giver).leaders - l.shareOf(p.topic, taker).leaders - 1
		if score := float64(gap) / max(float64(len(p.topic.partitions))/float64(len(l.brokers)), 1); score > bestScore {
			best, bestScore = p, score
		}
	}
	return best
}

// promote makes a broker the preferred leader. The others keep their order.
func (l *leadership) promote(p *partition, b *broker) {
	l.leads[p.now[0].broker.index]--
	l.leads[b.index]++
	i := position(p.now, b)
	l.assign(p, slices.Concat(p.now[i:i+1], p.now[:i], p.now[i+1:]))
}

// handOver promotes the replica whose broker leads least, and reports whether any can lead.
func (l *leadership) handOver(p *partition) bool {
	var best *broker
	for _, v := range p.now {
		if b := v.broker; p.canLead(b) && (best == nil || l.leads[b.index] < l.leads[best.index]) {
			best = b
		}
	}
	if best != nil {
		l.promote(p, best)
	}
	return best != nil
}

// demote takes leadership away from the named brokers. They go last, so that Kafka also elects them last after a failure.
func (m *model) demote() {
	l := m.newLeadership()
	for i := range m.partitions {
		p := &m.partitions[i]
		if leader := m.byID[p.Leader]; !p.now[0].broker.named && (leader == nil || !leader.named) {
			continue
		}
		switch {
		case p.stuck() != "":
			m.skip(p, p.stuck())
		case !p.canLead(p.now[0].broker) && !l.handOver(p):
			m.skip(p, "it has no other in-sync replica that can lead")
		default:
			order := slices.Clone(p.now)
			slices.SortStableFunc(order, func(a, b *volume) int { return compareBool(a.broker.named, b.broker.named) })
			m.assign(p, order)
			p.elect = true
		}
	}
}

// electPreferredLeaders also covers the partitions that stay as they are.
func (m *model) electPreferredLeaders() {
	for i := range m.partitions {
		m.partitions[i].elect = m.partitions[i].movable()
	}
}

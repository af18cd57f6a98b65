package placement

import "slices"

// leadership hands partitions to the brokers that lead least.
type leadership struct {
	*model
	leads []int // preferred leaderships, by broker index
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
	m.leaderSearch().run()
}

func (m *model) leaderSearch() *search {
	leaders := slices.DeleteFunc(slices.Clone(m.brokers), func(b *broker) bool { return !b.mayLead })
	s := &search{model: m, peers: &leaderPeers{m, leaders}, free: true}
	bins := make([]*bin, len(m.brokers))
	for _, b := range leaders {
		bins[b.index] = s.addBin(b, 0)
	}
	for p := range m.byTopic {
		if bin := bins[p.now[0].broker.index]; bin != nil {
			s.put(bin, p, amount{byTraffic: p.LeaderRate(), byCount: 1}, p.movable())
		}
	}
	return s.prepare()
}

// leaderPeers are the brokers that may lead.
type leaderPeers struct {
	model   *model
	brokers []*broker
}

func (l *leaderPeers) allows(p *partition, _, to int) bool {
	return position(p.now, l.brokers[to]) >= 0
}

func (l *leaderPeers) reaches(p *partition, _, to int) bool {
	return inRack(p.now[1:], l.brokers[to].rack) > 0
}

func (*leaderPeers) copies(*partition, int) bool    { return false }
func (l *leaderPeers) move(p *partition, _, to int) { l.model.promote(p, l.brokers[to]) }

// promote makes a broker the preferred leader. The others keep their order.
func (m *model) promote(p *partition, b *broker) {
	i := position(p.now, b)
	m.assign(p, slices.Concat(p.now[i:i+1], p.now[:i], p.now[i+1:]))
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
		l.leads[p.now[0].broker.index]--
		l.leads[best.index]++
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

package placement

// replicaSearch balances replicas over the active brokers. A free one only redirects the copies that the plan already makes.
func (m *model) replicaSearch(free bool) *search {
	s := &search{model: m, peers: &brokerPeers{m, free}, free: free}
	bins := make([]*bin, len(m.brokers))
	for _, b := range m.active {
		bins[b.index] = s.addBin(b, b.capacity)
		bins[b.index].closed, bins[b.index].movable = !b.receives, make([]*item, 0, b.held[byCount])
	}
	for p := range m.byTopic {
		movable := !free && p.movable()
		for _, v := range p.now {
			if bin := bins[v.broker.index]; bin != nil {
				s.put(bin, p, p.asReplica(), movable || free && position(p.was, v.broker) < 0)
			}
		}
	}
	return s.prepare()
}

// asReplica is what a partition adds to each broker and volume that holds it.
func (p *partition) asReplica() amount {
	return amount{byTraffic: p.WriteRate, bySize: p.Bytes, byCount: 1}
}

// brokerPeers are the active brokers.
type brokerPeers struct {
	*model
	// mustLeave means that no replica may return to the broker that it has left.
	mustLeave bool
}

// allows also lets a broker that receives nothing take its own replica back, which only shortens the plan.
func (b *brokerPeers) allows(p *partition, i, j int) bool {
	from, to := b.active[i], b.active[j]
	switch {
	case !p.keepsRacks(from, to) || position(p.now, to) >= 0:
		return false
	case b.copies(p, j):
		return to.receives && to.hasRoom(p)
	}
	return !b.mustLeave && to.hasRoom(p)
}

func (b *brokerPeers) reaches(p *partition, i, j int) bool {
	return p.keepsRacks(b.active[i], b.active[j])
}

func (b *brokerPeers) copies(p *partition, i int) bool { return position(p.was, b.active[i]) < 0 }

func (b *brokerPeers) move(p *partition, i, j int) {
	b.moveReplica(p, b.active[i], b.active[j].volumeFor(p))
}

package placement

import "slices"

const (
	// price is the difference in bytes, relative to a share, that is not worth copying anything.
	price = 0.02
	// nearlyFull is the utilization beyond which a peer receives only from a fuller one.
	nearlyFull = (comfortable + MaxUtilization) / 2
	// epsilon keeps rounding from turning an even trade into a gain.
	epsilon = 1e-12
)

// peers are what a search balances, by index: brokers, the volumes of one broker, or brokers as leaders.
type peers interface {
	allows(p *partition, from, to int) bool
	// reaches is the part of allows that depends only on the rack of the taker.
	reaches(p *partition, from, to int) bool
	// copies reports whether a peer has to copy a partition in order to hold it.
	copies(p *partition, peer int) bool
	move(p *partition, from, to int)
}

// search is the local search that spreads topics (spread.go) and evens out the load (balance.go).
type search struct {
	peers
	*scale
	model  *model
	bins   []*bin
	groups []*group
	// free means that no move copies more than the plan already does.
	free bool
	// routes remembers whether a bin has anything for a rack. With as many racks as replicas, it has nothing for the other racks.
	routes []route
	// exhausted marks the pairs of bins that have nothing to trade in this round.
	exhausted []bool
	// spare is allocated in bulk for the next items.
	spare []item
}

// route stays open once it was, and is closed for one round.
type route struct{ open, closed bool }

// bin is the state of a peer in a search.
type bin struct {
	load
	// rack is the index of the first bin in its rack.
	index, rack int
	// broker is nil for a volume.
	broker *broker
	// closed bins receive nothing new.
	closed bool
	// settling means that it has moved something for its own sake.
	settling bool
	movable  []*item
	// cursor is where in movable the next shortlist begins.
	cursor int
}

// item is a replica or a leadership that may move.
type item struct {
	amount
	partition *partition
	group     *group
	bin       *bin
	slot      int // in bin.movable
}

// step moves an item.
type step struct {
	*item
	to *bin
}

func (s *search) addBin(b *broker, capacity int64) *bin {
	added := &bin{load: load{capacity: capacity}, index: len(s.bins), broker: b}
	s.bins = append(s.bins, added)
	added.rack = slices.IndexFunc(s.bins, func(other *bin) bool { return b == nil || other.broker.rack == b.rack })
	return added
}

// put adds an amount to a bin. All bins must exist, and the partitions of a topic must come one after the other.
func (s *search) put(b *bin, p *partition, a amount, movable bool) {
	g := s.groupOf(p.topic)
	b.held.add(a, 1)
	g.total.add(a, 1)
	g.count(b, 1)
	if !movable {
		return
	}
	if len(s.spare) == 0 {
		s.spare = make([]item, 128)
	}
	it := &s.spare[0]
	*it, s.spare = item{a, p, g, b, len(b.movable)}, s.spare[1:]
	b.movable, g.movable = append(b.movable, it), append(g.movable, it)
}

// prepare computes the shares, once the bins are filled.
func (s *search) prepare() *search {
	s.scale = scaleOf(loadsOf(s.bins), amount{})
	s.routes = make([]route, len(s.bins)*len(s.bins))
	s.exhausted = make([]bool, len(s.routes))
	s.prepareGroups()
	return s
}

// run searches until a whole round finds no move.
func (s *search) run() {
	spreader := newSpreader(s)
	for before := -1; before != s.model.changes; {
		before = s.model.changes
		for i := range s.routes {
			s.routes[i].closed = false
		}
		for _, g := range s.groups {
			spreader.spread(g)
		}
		s.even()
	}
}

// underway reports whether the plan changes anything yet. It takes more to begin a plan than to continue one, so that the result
// stays balanced while rates drift.
func (s *search) underway() bool { return s.model.changes > 0 }

// noise is the relative difference in traffic that is ignored.
func (s *search) noise() float64 {
	if s.underway() {
		return Tolerance / 10
	}
	return Tolerance
}

func (s *search) pair(from, to int) int { return from*len(s.bins) + to }

// connected is a shortcut: it is false if nothing can move from one bin to another.
func (s *search) connected(from, to *bin) bool {
	if from.closed && to.closed {
		return false
	}
	r := &s.routes[s.pair(from.index, to.rack)]
	if !r.open && !r.closed {
		r.open = slices.ContainsFunc(from.movable, func(it *item) bool { return s.reaches(it.partition, from.index, to.index) })
		r.closed = !r.open
	}
	return r.open
}

func (s *search) canMove(it *item, to *bin) bool {
	if !s.allows(it.partition, it.bin.index, to.index) {
		return false
	}
	after := to.utilization(it.amount[bySize])
	return after <= nearlyFull || after <= it.bin.utilization(0)
}

// gain is by how much some steps lower the cost, less the price of their copies and what may be noise.
func (s *search) gain(steps ...step) (gain float64) {
	giver := steps[0].bin
	before := giver.held[byTraffic]
	for _, st := range steps {
		gain += st.group.stiffness*float64(st.group.gap(st.bin, st.to)-1) - s.costOfAdding(&st.to.load, st.amount)
		st.shift(1)
		gain += s.costOfAdding(&st.bin.load, st.amount) - 2*importance[bySize]*price*s.copied(st)
	}
	shed := before - giver.held[byTraffic]
	for _, st := range steps {
		st.shift(-1)
	}
	return gain - 2*importance[byTraffic]*s.noise()*s.fraction(max(shed, -shed), byTraffic) - epsilon
}

// copied is what a step adds to the plan's copies, as a fraction of a share. It is negative for a replica that returns.
func (s *search) copied(st step) float64 {
	return float64(compareBool(s.copies(st.partition, st.to.index), s.copies(st.partition, st.bin.index))) * s.fraction(st.amount[bySize], bySize)
}

// shift books a step, or reverts that if n is -1.
func (st step) shift(n int32) {
	st.bin.held.add(st.amount, -int64(n))
	st.to.held.add(st.amount, int64(n))
	st.group.count(st.bin, -n)
	st.group.count(st.to, n)
}

func (s *search) take(st step) {
	st.shift(1)
	from := st.bin
	last := from.movable[len(from.movable)-1]
	from.movable[st.slot], last.slot = last, st.slot
	from.movable = from.movable[:len(from.movable)-1]
	st.bin, st.slot = st.to, len(st.to.movable)
	st.to.movable = append(st.to.movable, st.item)
	s.move(st.partition, from.index, st.to.index)
}

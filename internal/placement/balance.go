package placement

import (
	"math"
	"slices"
)

const (
	// shortlist is how many items are compared for one move, if one of them suits.
	shortlist = 32
	// noticeable is the fraction of a share from which a single item matters.
	noticeable = 0.01
)

// even trades items until no bin that is too far from its share finds a trade. Bins take turns, so that none gets the pick of the items.
func (s *search) even() {
	for by := range measures {
		clear(s.exhausted)
		for waiting := slices.Clone(s.bins); len(waiting) > 0; {
			waiting = slices.DeleteFunc(waiting, func(b *bin) bool {
				steps := s.improvement(b, by, s.tolerance(b, by), (*trade).findMove, (*trade).findSwap, (*trade).findRelay)
				for _, st := range steps {
					s.take(st)
					b.settling = b.settling || by != byTraffic
				}
				return steps == nil
			})
		}
	}
}

// tolerance is how far a bin may be from its share. AddBrokers fills the new brokers, and relieves the others only of traffic.
func (s *search) tolerance(b *bin, by measure) float64 {
	adds := s.model.task.Type == AddBrokers && !s.free
	switch {
	case adds && b.closed && by != byTraffic:
		return math.Inf(1)
	case !s.underway():
		return Tolerance
	case by != byTraffic && (b.settling || adds):
		return settled
	case by == byTraffic || s.free:
		return Tolerance / 2
	}
	return Tolerance
}

// improvement returns a trade for a bin that is too far from its share, or nil. Too little traffic is no reason for one.
func (s *search) improvement(b *bin, by measure, tolerance float64, finders ...func(*trade)) []step {
	off := s.off(&b.load, by)
	if math.Abs(off) <= tolerance || by == byTraffic && off < 0 {
		return nil
	}
	for t := s.opposite(b, by, tolerance); t.from != nil; t = s.opposite(b, by, tolerance) {
		for _, find := range finders {
			if find(t); t.best != nil {
				return t.best
			}
		}
		s.exhausted[s.pair(t.from.index, t.to.index)] = true
	}
	return nil
}

// opposite pairs a bin with the one that differs most from it, by more than the tolerance: bins that are equally far off, like the
// brokers of a small rack, are left alone.
func (s *search) opposite(b *bin, by measure, tolerance float64) *trade {
	t, own := &trade{search: s, by: by, gap: tolerance}, s.off(&b.load, by)
	for _, other := range s.bins {
		from, to, gap := b, other, own-s.off(&other.load, by)
		if own < 0 {
			from, to, gap = other, b, -gap
		}
		if gap > t.gap && !s.exhausted[s.pair(from.index, to.index)] && s.connected(from, to) {
			t.from, t.to, t.gap = from, to, gap
		}
	}
	return t
}

// trade looks for the best steps to narrow the gap between two bins in one measure.
type trade struct {
	*search
	from, to *bin
	by       measure
	gap      float64

	best  []step
	score float64
}

// useful returns the bounds, both exclusive, of what is worth shifting. A broker with one hot partition gains nothing by shedding idle ones.
func (t *trade) useful() (least, most int64) {
	if t.by == byTraffic {
		least = min(int64(noticeable/t.perUnit[byTraffic]), t.from.held[byTraffic]/max(t.from.held[byCount], 1)/2)
		if t.underway() {
			least /= 2
		}
	}
	return least, int64(math.Ceil(0.999 * 2 * t.gap / (1/t.from.weight + 1/t.to.weight) / t.perUnit[t.by]))
}

// mayClump reports whether the trade may worsen the spread of a topic, as it must to make up for a hot partition.
func (t *trade) mayClump(g *group) bool { return t.by == byTraffic && g.isBusy() }

// findMove looks for a single item. For traffic it compares all of them, because a few often carry most of it.
func (t *trade) findMove() {
	least, most := t.useful()
	from := t.from
	for seen := range from.movable {
		if seen >= shortlist && t.best != nil && t.by != byTraffic {
			return
		}
		from.cursor = (from.cursor + 1) % len(from.movable)
		it := from.movable[from.cursor]
		value := it.amount[t.by]
		if value > least && value < most && (it.group.gap(from, t.to) > 0 || t.mayClump(it.group)) && t.canMove(it, t.to) {
			t.consider(step{it, t.to})
		}
	}
}

// findSwap looks for a heavy item to exchange for a lighter one of the same topic.
func (t *trade) findSwap() {
	if t.by == byCount {
		return
	}
	offers := map[*group][]*item{}
	for _, it := range t.from.movable {
		if t.fraction(it.amount[t.by], t.by) >= noticeable && t.canMove(it, t.to) {
			offers[it.group] = append(offers[it.group], it)
		}
	}
	if len(offers) == 0 {
		return
	}
	least, most := t.useful()
	for _, light := range t.to.movable {
		for _, heavy := range offers[light.group] {
			net := heavy.amount[t.by] - light.amount[t.by]
			differs := float64(net) > t.noise()*float64(heavy.amount[t.by]+light.amount[t.by])
			if differs && net > least && net < most && t.canMove(light, t.from) {
				t.consider(step{heavy, t.to}, step{light, t.from})
			}
		}
	}
}

// findRelay looks for a hot item for which the taker can make room, by passing one of its own on to a third bin. A leader has only
// its followers to choose from, and they may be busy too.
func (t *trade) findRelay() {
	if t.by != byTraffic || !t.free || !t.underway() {
		return
	}
	isHot := func(it *item) bool {
		return it.group.isBusy() && t.fraction(it.amount[byTraffic], byTraffic) >= Tolerance/2
	}
	for _, first := range t.from.movable {
		if !isHot(first) || !t.canMove(first, t.to) {
			continue
		}
		for _, second := range t.to.movable {
			if !isHot(second) {
				continue
			}
			for _, third := range t.bins {
				if third != t.to && t.canMove(second, third) {
					t.consider(step{first, t.to}, step{second, third})
				}
			}
		}
	}
}

// consider keeps the steps that gain most. For traffic, that is the most gain for the bytes copied.
func (t *trade) consider(steps ...step) {
	score := t.gain(steps...)
	if t.by == byTraffic {
		var copied float64
		for _, st := range steps {
			copied += t.copied(st)
		}
		score /= noticeable + max(copied, 0)
	}
	if score > t.score {
		t.best, t.score = append(t.best[:0], steps...), score
	}
}

package placement

import (
	"math"
	"slices"
	"sort"
)

// spreader gives each bin its share of a topic, within one. It works on one topic at a time.
type spreader struct {
	*search
	group *group
	// typical is the topic's mean item.
	typical amount
	// holdings are indexed like the bins.
	holdings []holding
	// ranking has the indexes of the bins, by their surplus and then by their load.
	ranking []int
}

// holding is what a bin has of the topic.
type holding struct {
	items []*item
	// activity is the sum over items, and cost that of one more typical item.
	activity, cost float64
	// stuck means that it has nothing to give.
	stuck bool
}

func newSpreader(s *search) *spreader {
	return &spreader{search: s, holdings: make([]holding, len(s.bins))}
}

func (s *spreader) spread(g *group) {
	if !s.open(g) {
		return
	}
	for steps := s.next(); steps != nil; steps = s.next() {
		for _, st := range steps {
			from := st.bin
			s.take(st)
			s.release(from, st.item)
			s.hold(st.item)
			s.rerank(from, st.to)
		}
		g.settling = true
	}
}

// open turns to a topic, unless it is spread well enough.
func (s *spreader) open(g *group) bool {
	if s.group = g; slices.Max(g.surplus)-slices.Min(g.surplus) <= s.slack() {
		return false
	}
	for by := range measures {
		s.typical[by] = g.total[by] / g.total[byCount]
	}
	s.ranking = s.ranking[:0]
	for i, b := range s.bins {
		s.holdings[i] = holding{items: s.holdings[i].items[:0]}
		s.rank(b)
	}
	for _, it := range g.movable {
		s.hold(it)
	}
	return true
}

// slack is the widest gap that is left alone.
func (s *spreader) slack() int32 {
	if s.group.settling || s.free && s.underway() {
		return 1
	}
	return int32(s.model.leniency * max(1, Tolerance*s.shareOf(s.group)))
}

func (s *spreader) rank(b *bin) {
	surplus, cost := s.group.surplus[b.index], s.costOfAdding(&b.load, s.typical)
	at := sort.Search(len(s.ranking), func(i int) bool {
		other := s.ranking[i]
		return s.group.surplus[other] > surplus || s.group.surplus[other] == surplus && s.holdings[other].cost > cost
	})
	s.holdings[b.index].cost, s.ranking = cost, slices.Insert(s.ranking, at, b.index)
}

func (s *spreader) rerank(bins ...*bin) {
	for _, b := range bins {
		at := slices.Index(s.ranking, b.index)
		s.ranking = slices.Delete(s.ranking, at, at+1)
	}
	for _, b := range bins {
		s.rank(b)
	}
}

func (s *spreader) hold(it *item) {
	h := &s.holdings[it.bin.index]
	h.items, h.activity = append(h.items, it), h.activity+s.activity(it)
}

func (s *spreader) release(from *bin, it *item) {
	h := &s.holdings[from.index]
	h.items[slices.Index(h.items, it)] = h.items[len(h.items)-1]
	h.items, h.activity = h.items[:len(h.items)-1], h.activity-s.activity(it)
}

// activity compares the partitions of a topic. They have the same retention, so their sizes can stand in for their rates.
func (s *spreader) activity(it *item) float64 {
	if s.group.isBusy() {
		return float64(it.amount[byTraffic])
	}
	return float64(it.partition.Bytes)
}

// next returns the steps that take one item from the bin with the most, or nil.
func (s *spreader) next() []step {
	enough := s.group.surplus[s.ranking[0]] + s.slack()
	for _, giver := range slices.Backward(s.ranking) {
		if s.group.surplus[giver] <= enough {
			break
		}
		if s.holdings[giver].stuck {
			continue
		}
		if steps := s.direct(s.bins[giver]); steps != nil {
			return steps
		}
		if steps := s.chain(s.bins[giver]); steps != nil {
			return steps
		}
		s.holdings[giver].stuck = true
	}
	return nil
}

// direct moves an item to the bin with the least that can take one.
func (s *spreader) direct(from *bin) []step {
	limit := min(s.group.surplus[from.index]-s.slack(), s.ceiling(from))
	for _, taker := range s.ranking {
		if s.group.surplus[taker] >= limit {
			break
		}
		if to := s.bins[taker]; s.connected(from, to) {
			if it := s.pick(from, to); it != nil {
				return []step{{it, to}}
			}
		}
	}
	return nil
}

// ceiling is the surplus at which bins stop taking from a closed one. New brokers would be overloaded if they also took what the old
// brokers of a rack should pass to each other.
func (s *spreader) ceiling(from *bin) int32 {
	if !from.closed {
		return math.MaxInt32
	}
	at := slices.IndexFunc(s.ranking, func(i int) bool { return s.bins[i].closed && s.bins[i].broker.Rack == from.broker.Rack })
	return max(s.group.surplus[s.ranking[at]], 0)
}

func (s *spreader) suits(it *item, to *bin) bool {
	return s.canMove(it, to) && (!s.group.isBusy() || s.gain(step{it, to}) > 0)
}

// pick returns the item with which two bins approach equal counts and equal activity together, or nil.
func (s *spreader) pick(from, to *bin) (best *item) {
	giver := &s.holdings[from.index]
	ideal := (giver.activity - s.holdings[to.index].activity) / float64(s.group.gap(from, to))
	for seen, it := range giver.items {
		if seen >= shortlist && best != nil {
			break
		}
		if (best == nil || math.Abs(s.activity(it)-ideal) < math.Abs(s.activity(best)-ideal)) && s.suits(it, to) {
			best = it
		}
	}
	return best
}

// chain searches breadth-first for free steps that pass a surplus on through other bins. Leaders need that, because brokers in the
// same rack have no partition in common.
func (s *spreader) chain(from *bin) []step {
	if !s.free || len(s.holdings[from.index].items) == 0 {
		return nil
	}
	paths := make([][]step, len(s.bins))
	for queue := []*bin{from}; len(queue) > 0; queue = queue[1:] {
		at := queue[0]
		for i, to := range s.bins {
			if to == from || paths[i] != nil || !s.connected(at, to) {
				continue
			}
			if paths[i] = s.extend(paths[at.index], at, to); paths[i] == nil {
				continue
			}
			if s.group.gap(from, to) > s.slack() && (!s.group.isBusy() || s.gain(paths[i]...) > 0) {
				return paths[i]
			}
			queue = append(queue, to)
		}
	}
	return nil
}

// extend adds a step to a path, or returns nil. It takes the lowest partition, so that the result does not depend on earlier moves,
// and none twice, because each step is checked on its own.
func (s *spreader) extend(path []step, from, to *bin) []step {
	var best *item
	for _, it := range s.holdings[from.index].items {
		isLower := best == nil || it.partition.Partition.Partition < best.partition.Partition.Partition
		if isLower && s.canMove(it, to) && !slices.ContainsFunc(path, func(st step) bool { return st.partition == it.partition }) {
			best = it
		}
	}
	if best == nil {
		return nil
	}
	return append(slices.Clip(path), step{best, to})
}

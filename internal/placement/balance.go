package placement

import (
	"cmp"
	"iter"
	"math"
	"math/rand/v2"
	"slices"
	"sort"
)

const (
	// shortlist is how many suitable replicas are compared for one move.
	shortlist = 16
	// A peer with more than manyMoves to go compares only roughShortlist replicas: its later moves make up for a poor choice.
	manyMoves, roughShortlist = 64, 4
)

// peers are what a search balances, by index: brokers, or the volumes of one broker.
type peers interface {
	// connected reports whether any replica might move. It is a shortcut, whose answers may be kept until forget.
	connected(from, to int, replicas []replica) bool
	forget()
	allows(p *partition, from, to int) bool
	// benefit is how much a move spreads the partition's topic, roughly between -1 and 1.
	benefit(p *partition, from, to int) float64
	move(p *partition, from, to int)
}

// search is the local search for an even load.
type search struct {
	peers
	scale
	bins []bin
	// exhausted marks the pairs, as from × len(bins) + to, that have nothing to trade in this round.
	exhausted []bool
	// scatter has a fixed seed, so plans are deterministic.
	scatter *rand.Rand
	// found is told why a peer moves something. It may be nil.
	found func(peer int, goal Goal)
}

// bin is the state of a peer in a search.
type bin struct {
	*load
	// tolerance is infinite for a peer that only trades when another one asks.
	tolerance float64
	movable   []replica
	sorted    bool
	gone      int
}

// replica repeats what it is sorted by, to keep sorting in the CPU's cache.
type replica struct {
	bytes  int64
	number int32
	// gone marks a replica that has left, until remove deletes it.
	gone      bool
	partition *partition
}

func replicaOf(p *partition) replica {
	return replica{bytes: p.Bytes, number: p.Partition.Partition, partition: p}
}

// compare puts the partition number before the topic, so that a shortlist of equal sizes covers many topics.
func (r replica) compare(other replica) int {
	if r.bytes != other.bytes {
		return cmp.Compare(r.bytes, other.bytes)
	}
	if r.number != other.number {
		return cmp.Compare(r.number, other.number)
	}
	return cmp.Compare(r.partition.Topic, other.partition.Topic)
}

func (b *bin) bySize() []replica {
	if !b.sorted {
		slices.SortFunc(b.movable, replica.compare)
		b.sorted = true
	}
	return b.movable
}

// remove deletes in batches, so that neither shifting the list nor passing over gaps takes long.
func (b *bin) remove(i int) {
	b.movable[i].gone = true
	if b.gone++; b.gone > len(b.movable)/256 {
		b.movable, b.gone = slices.DeleteFunc(b.movable, func(r replica) bool { return r.gone }), 0
	}
}

func newSearch(p peers, loads []*load, tolerance float64) *search {
	s := &search{peers: p, scale: scaleOf(loads, 0, 0), exhausted: make([]bool, len(loads)*len(loads)), scatter: rand.New(rand.NewPCG(1, 1))}
	for _, l := range loads {
		s.bins = append(s.bins, bin{load: l, tolerance: tolerance, movable: make([]replica, 0, l.replicas)})
	}
	return s
}

// run searches until a whole round finds no move. Peers take turns, so that none gets the pick of the replicas.
func (s *search) run() {
	for moved := true; moved; {
		moved = false
		clear(s.exhausted)
		s.forget()
		waiting := make([]int, len(s.bins))
		for i := range waiting {
			waiting[i] = i
		}
		for len(waiting) > 0 {
			waiting = slices.DeleteFunc(waiting, func(i int) bool {
				return !s.improve(i, DataDistribution, s.bytesOff) && !s.improve(i, ReplicaDistribution, s.replicasOff)
			})
			moved = moved || len(waiting) > 0
		}
	}
}

// improve makes one move for a peer that is too far from its share, if there is one.
func (s *search) improve(i int, goal Goal, off func(*load) float64) bool {
	b := &s.bins[i]
	deviation := off(b.load)
	if math.Abs(deviation) <= b.tolerance {
		return false
	}
	sign := math.Copysign(1, deviation)
	// With replicas of this size, the peer reaches its share of bytes and of replicas together.
	toGo := max(sign*s.replicasOff(b.load)*s.replicas*b.weight, 1)
	ideal := max(sign*s.bytesOff(b.load)*s.unit*b.weight, 0) / toGo
	for {
		from, to, ok := s.opposite(i, sign, off)
		if !ok {
			return false
		}
		if r := s.choose(from, to, ideal, toGo > manyMoves); r >= 0 {
			if s.found != nil {
				s.found(i, goal)
			}
			s.transfer(r, from, to)
			b.tolerance = settled
			return true
		}
		s.exhausted[from*len(s.bins)+to] = true
	}
}

// opposite pairs a peer with the one that differs most from it in bytes and replicas together. In the measure at hand, they must
// differ by more than the tolerance: peers that are equally far off, like the brokers of a small rack, are left alone.
func (s *search) opposite(i int, sign float64, off func(*load) float64) (from, to int, ok bool) {
	own, most := off(s.bins[i].load), math.Inf(-1)
	for j := range s.bins {
		giver, taker := i, j
		if sign < 0 {
			giver, taker = j, i
		}
		other := s.bins[j].load
		if s.exhausted[giver*len(s.bins)+taker] || sign*(own-off(other)) <= s.bins[i].tolerance {
			continue
		}
		if contrast := -sign * (2*s.bytesOff(other) + s.replicasOff(other)); contrast > most {
			from, to, most, ok = giver, taker, contrast, true
		}
	}
	return from, to, ok
}

// choose returns the index of the replica to move, or -1. It looks outward from the ideal size.
func (s *search) choose(from, to int, ideal float64, rough bool) int {
	smallest, largest, ok := s.worthMoving(s.bins[from].load, s.bins[to].load)
	if !ok || !s.connected(from, to, s.bins[from].movable) {
		return -1
	}
	ideal = max(min(ideal, (smallest+largest)/2), smallest, 0)
	replicas := s.bins[from].bySize()
	replicas = replicas[:atLeast(replicas, largest)]
	first, start, compared := atLeast(replicas, smallest), atLeast(replicas, ideal), shortlist
	if rough && first < len(replicas) {
		start, compared = s.scatterStart(replicas, first, start), roughShortlist
		ideal = float64(replicas[start].bytes)
	}
	best, bestScore := -1, math.Inf(-1)
	for i := range outward(replicas, first, start, ideal) {
		r := replicas[i]
		if r.gone || !s.allows(r.partition, from, to) {
			continue
		}
		if score := s.benefit(r.partition, from, to) - math.Abs(float64(r.bytes)-ideal)/(Tolerance*s.unit); score > bestScore {
			best, bestScore = i, score
		}
		if compared--; compared == 0 {
			break
		}
	}
	return best
}

// scatterStart varies where a search begins. Replicas that cannot move would pile up around a fixed start, and every search would
// have to pass them. It stays clear of the few replicas that are far larger than the rest.
func (s *search) scatterStart(replicas []replica, first, start int) int {
	start = min(start, len(replicas)-1)
	reach, typical := len(replicas)/3, max(replicas[start].bytes, replicas[len(replicas)/2].bytes)
	low, high := max(start-reach, first), min(start+reach+1, atLeast(replicas, 3*float64(typical)+1))
	return low + s.scatter.IntN(high-low)
}

// atLeast returns the index of the first replica of at least a size.
func atLeast(replicas []replica, size float64) int {
	return sort.Search(len(replicas), func(i int) bool { return float64(replicas[i].bytes) >= size })
}

// outward yields the indexes from first on, beginning at start, in the order of their distance from a size.
func outward(replicas []replica, first, start int, size float64) iter.Seq[int] {
	return func(yield func(int) bool) {
		for below, above := start-1, start; below >= first || above < len(replicas); {
			next := above
			if above == len(replicas) || below >= first && size-float64(replicas[below].bytes) < float64(replicas[above].bytes)-size {
				next = below
				below--
			} else {
				above++
			}
			if !yield(next) {
				return
			}
		}
	}
}

func (s *search) transfer(i, from, to int) {
	giver, taker := &s.bins[from], &s.bins[to]
	r := giver.movable[i]
	giver.remove(i)
	at := len(taker.movable)
	if taker.sorted {
		at, _ = slices.BinarySearchFunc(taker.movable, r, replica.compare)
	}
	taker.movable = slices.Insert(taker.movable, at, r)
	s.move(r.partition, from, to)
}

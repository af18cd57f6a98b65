package placement

import (
	"cmp"
	"slices"
)

// measure is something that a plan evens out.
type measure int

const (
	byTraffic measure = iota // bytes per second
	bySize                   // bytes
	byCount                  // replicas or leaders
	measures
)

// amount has a value for each measure.
type amount [measures]int64

var (
	// importance is what a deviation costs in each measure.
	importance = [measures]float64{byTraffic: 60, bySize: 20, byCount: 1}
	// minShare is the least that a deviation is compared with, so that counts decide in a nearly idle or empty cluster.
	minShare = [measures]float64{byTraffic: 100 << 10, bySize: 100 << 20, byCount: 1}
)

// comfortable is the utilization up to which capacity has no effect on a share. It leaves room for Tolerance below MaxUtilization.
const comfortable = 0.7

// stored is the amount of one replica, without its traffic.
func stored(bytes int64) amount { return amount{bySize: bytes, byCount: 1} }

func (a *amount) add(other amount, times int64) {
	for by := range measures {
		a[by] += times * other[by]
	}
}

// load is what a broker or a volume holds.
type load struct {
	held amount
	// capacity is zero if it is unknown.
	capacity int64
	// weight is its share relative to the mean of its peers. scaleOf sets it.
	weight float64
}

func (l *load) self() *load { return l }

// utilization is how full it is with some more bytes, or zero if that is unknown.
func (l *load) utilization(more int64) float64 {
	if l.capacity <= 0 {
		return 0
	}
	return float64(l.held[bySize]+more) / float64(l.capacity)
}

func loadsOf[T interface{ self() *load }](peers []T) []*load {
	loads := make([]*load, len(peers))
	for i, peer := range peers {
		loads[i] = peer.self()
	}
	return loads
}

// meanCapacity leaves out the capacities that are unknown.
func meanCapacity(peers []*load) float64 {
	var sum, known float64
	for _, l := range peers {
		if l.capacity > 0 {
			sum += float64(l.capacity)
			known++
		}
	}
	return sum / max(known, 1)
}

// weigh gives peers equal shares, because traffic follows data. Only a peer that is too small for the mean size gets less, and the
// others share the rest.
func weigh(peers []*load, mean float64) {
	typical := meanCapacity(peers)
	if typical == 0 || mean == 0 {
		for _, l := range peers {
			l.weight = 1
		}
		return
	}
	fits := func(l *load) float64 {
		return cmp.Or(float64(l.capacity), typical) / min(mean/comfortable, typical)
	}
	left := float64(len(peers))
	for i, l := range slices.SortedStableFunc(slices.Values(peers), func(a, b *load) int { return cmp.Compare(fits(a), fits(b)) }) {
		l.weight = min(fits(l), left/float64(len(peers)-i))
		left -= l.weight
	}
}

// scale rates the loads of peers.
type scale struct {
	// share is that of a peer of weight 1, and perUnit turns a value into a fraction of it.
	share, perUnit [measures]float64
}

// scaleOf weighs peers that are about to receive more, and returns their scale.
func scaleOf(peers []*load, more amount) *scale {
	for _, l := range peers {
		more.add(l.held, 1)
	}
	s := &scale{}
	for by := range measures {
		s.share[by] = float64(more[by]) / float64(max(len(peers), 1))
		s.perUnit[by] = 1 / max(s.share[by], minShare[by])
	}
	weigh(peers, s.share[bySize])
	return s
}

func (s *scale) fraction(value int64, by measure) float64 { return float64(value) * s.perUnit[by] }

// off is the relative deviation from a share: 0.1 is 10 % too much.
func (s *scale) off(l *load, by measure) float64 {
	return (float64(l.held[by])/l.weight - s.share[by]) * s.perUnit[by]
}

// costOfAdding is by how much an amount raises the cost, which is the sum of weight × importance × off² over the measures.
func (s *scale) costOfAdding(l *load, a amount) (cost float64) {
	perWeight := 1 / l.weight
	for by := range measures {
		cost += importance[by] * s.fraction(a[by], by) * (float64(2*l.held[by]+a[by])*perWeight - 2*s.share[by]) * s.perUnit[by]
	}
	return cost
}

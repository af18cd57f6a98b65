package placement

import "math"

const (
	// bytesWeight is how much more a deviation in bytes costs than the same deviation in replicas.
	bytesWeight = 20
	// price is the difference in bytes, relative to a share, that is not worth copying anything.
	price = 0.02
	// minShare is the least that a deviation in bytes is compared with, so that replicas decide in a nearly empty cluster.
	minShare = 100 << 20
)

// load is what a broker or a volume holds.
type load struct {
	// weight is its capacity relative to the mean of its peers.
	weight   float64
	bytes    int64
	replicas int
}

func (l *load) add(bytes int64, n int) {
	l.bytes += int64(n) * bytes
	l.replicas += n
}

func (l *load) self() *load { return l }

func loadsOf[T interface{ self() *load }](peers []T) []*load {
	loads := make([]*load, len(peers))
	for i, peer := range peers {
		loads[i] = peer.self()
	}
	return loads
}

// weigh turns capacities into weights with a mean of 1. An unknown capacity counts as the mean.
func weigh(peers []*load) {
	var sum, known float64
	for _, l := range peers {
		if l.weight > 0 {
			sum += l.weight
			known++
		}
	}
	for _, l := range peers {
		if l.weight > 0 {
			l.weight *= known / sum
		} else {
			l.weight = 1
		}
	}
}

// scale is the share of a peer of weight 1. Replicas are shared by capacity like bytes, because empty partitions grow.
type scale struct {
	bytes, replicas float64
	// unit is what deviations in bytes are divided by.
	unit float64
}

// scaleOf returns the scale of peers that are about to receive more.
func scaleOf(peers []*load, bytes int64, replicas int) scale {
	for _, l := range peers {
		bytes += l.bytes
		replicas += l.replicas
	}
	n := float64(max(len(peers), 1))
	return scale{bytes: float64(bytes) / n, replicas: float64(max(replicas, 1)) / n, unit: max(float64(bytes)/n, minShare)}
}

// bytesOff and replicasOff are relative deviations from a share: 0.1 is 10 % too much.
func (s scale) bytesOff(l *load) float64    { return (float64(l.bytes)/l.weight - s.bytes) / s.unit }
func (s scale) replicasOff(l *load) float64 { return float64(l.replicas)/l.weight/s.replicas - 1 }

// costOfAdding is by how much one more replica raises the cost, weight × (bytesWeight × bytesOff² + replicasOff²).
func (s scale) costOfAdding(l *load, bytes int64) float64 {
	size, one := float64(bytes)/s.unit, 1/s.replicas
	return bytesWeight*size*(2*s.bytesOff(l)+size/l.weight) + one*(2*s.replicasOff(l)+one/l.weight)
}

// worthMoving returns the range of sizes for which moving a replica lowers the cost by more than its price. The gain is a
// parabola in the size, so the range lies between its roots, and the middle gains most.
func (s scale) worthMoving(from, to *load) (smallest, largest float64, ok bool) {
	one, h := 1/s.replicas, 1/from.weight+1/to.weight
	// The margin keeps rounding from turning an even trade into a gain.
	replicaGain := one * (2*(s.replicasOff(from)-s.replicasOff(to)) - 1.001*one*h)
	best := (s.bytesOff(from) - s.bytesOff(to) - price) / h
	squared := best*best + replicaGain/(bytesWeight*h)
	if squared <= 0 {
		return 0, 0, false
	}
	radius := math.Sqrt(squared)
	return (best - radius) * s.unit, (best + radius) * s.unit, best+radius > 0
}

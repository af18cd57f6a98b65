package placement

import (
	"cmp"
	"fmt"
	"math"
	"slices"
)

// Goal is something that a balanced cluster meets.
type Goal string

const (
	RackAwareness       Goal = "RackAwareness"
	DiskCapacity        Goal = "DiskCapacity"
	DataDistribution    Goal = "DataDistribution"
	ReplicaDistribution Goal = "ReplicaDistribution"
	LeaderDistribution  Goal = "LeaderDistribution"
	TopicDistribution   Goal = "TopicDistribution"
	TrafficDistribution Goal = "TrafficDistribution"
	// EvenRacks is the only goal that takes more brokers instead of a Rebalance.
	EvenRacks Goal = "EvenRacks"
)

// A violation takes this many times the Tolerance.
const violationFactor, trafficViolationFactor = 3, 2

// Violation is a goal that a cluster does not meet, with an example.
type Violation struct {
	Goal    Goal
	Message string
}

// Violations returns the hard rules that a cluster violates and the spreads far beyond the tolerance, as far as a Rebalance can
// improve them. It is empty if no Rebalance is due. excluded may be nil.
func Violations(c Cluster, excluded func(topic string) bool) []Violation {
	var all []Violation
	task := Task{Type: Rebalance, Excluded: excluded}
	for _, repair := range []func(*model){(*model).spreadOverRacks, (*model).relieveVolumes} {
		m := newModel(c, task) // one for each, so that none reports what another has caused
		repair(m)
		all = append(all, m.cause)
	}
	m := newModel(c, task)
	m.leniency = violationFactor
	replicas, leaders := m.replicaSearch(false), m.leaderSearch()
	storage := replicas.unevenStorage()
	// A move that only traffic justifies belongs to TrafficDistribution, which users opt into.
	if storage.Goal != "" && replicas.share[byTraffic] > 0 {
		storage = newModel(c.withoutTraffic(), task).replicaSearch(false).unevenStorage()
	}
	all = append(all, storage,
		leaders.uneven(LeaderDistribution, byCount, "is the preferred leader of %s partitions"),
		cmp.Or(replicas.clumped("holds %d replicas"), leaders.clumped("leads %d partitions")),
		cmp.Or(replicas.uneven(TrafficDistribution, byTraffic, "receives %s"), leaders.uneven(TrafficDistribution, byTraffic, "sends %s")))
	return slices.DeleteFunc(all, func(v Violation) bool { return v.Goal == "" })
}

func (c Cluster) withoutTraffic() Cluster {
	c.Partitions = slices.Clone(c.Partitions)
	for i := range c.Partitions {
		c.Partitions[i].WriteRate, c.Partitions[i].ReadRate = 0, 0
	}
	return c
}

func (s *search) unevenStorage() Violation {
	return cmp.Or(s.uneven(DataDistribution, bySize, "holds %s"), s.uneven(ReplicaDistribution, byCount, "holds %s replicas"))
}

// because records the reason for the first repair.
func (m *model) because(goal Goal, format string, args ...any) {
	if m.cause.Goal == "" {
		m.cause = Violation{goal, fmt.Sprintf(format, args...)}
	}
}

// uneven names a broker that is far from its share, and that a trade would help.
func (s *search) uneven(goal Goal, by measure, has string) Violation {
	clear(s.exhausted)
	for _, b := range s.bins {
		if s.violates(b, by) {
			held := fmt.Sprintf(has, by.format(float64(b.held[by])))
			return Violation{goal, fmt.Sprintf("broker %d %s, and its share is %s", b.broker.ID, held, by.format(s.share[by]*b.weight))}
		}
	}
	return Violation{}
}

// violates accepts data in proportion to capacity, too. If that overloads a broker, the goals for topics and traffic say so.
func (s *search) violates(b *bin, by measure) bool {
	if by == byTraffic {
		return s.improvement(b, by, trafficViolationFactor*Tolerance, (*trade).findMove, (*trade).findSwap) != nil
	}
	const tolerance = violationFactor * Tolerance
	off := func(b *bin) float64 {
		byCapacity := b.load
		if b.capacity > 0 {
			byCapacity.weight = float64(b.capacity) / meanCapacity(loadsOf(s.bins))
		}
		return s.off(&byCapacity, by)
	}
	return math.Abs(off(b)) > tolerance && s.improvement(b, by, tolerance, func(t *trade) {
		if off(t.from)-off(t.to) > tolerance {
			t.findMove()
		}
	}) != nil
}

// clumped names a topic that is far from spread.
func (s *search) clumped(has string) Violation {
	spreader := newSpreader(s)
	for _, g := range s.groups {
		if !spreader.open(g) {
			continue
		}
		if steps := spreader.next(); steps != nil {
			count := func(b *bin) int32 { return g.surplus[b.index] + int32(s.shareOf(g)*b.weight) }
			most, least := steps[0].bin, steps[len(steps)-1].to
			return Violation{TopicDistribution, fmt.Sprintf("broker %d %s of topic %s, and broker %d has %d",
				most.broker.ID, fmt.Sprintf(has, count(most)), g.topic.name, least.broker.ID, count(least))}
		}
	}
	return Violation{}
}

// UnevenRacks returns a violation of EvenRacks if rack awareness forces some brokers to hold more than their share.
func UnevenRacks(c Cluster) []Violation {
	sizes, brokers := map[string]int{}, 0
	for _, b := range c.Brokers {
		if b.State == Up || b.State == Down {
			sizes[b.Rack]++
			brokers++
		}
	}
	if len(sizes) < 2 || sizes[""] > 0 || len(c.Partitions) == 0 {
		return nil
	}
	byBrokers := func(a, b string) int { return sizes[a] - sizes[b] }
	small, large := slices.MinFunc(sortedKeys(sizes), byBrokers), slices.MaxFunc(sortedKeys(sizes), byBrokers)
	var replicas, inSmall, outsideLarge float64
	for i := range c.Partitions {
		factor := len(c.Partitions[i].Replicas)
		replicas += float64(factor)
		outsideLarge += float64(min(factor, len(sizes)) - 1)
		if factor >= len(sizes) {
			inSmall++
		}
	}
	excess := max(inSmall/float64(sizes[small]), outsideLarge/float64(brokers-sizes[large]))*float64(brokers)/replicas - 1
	if excess <= Tolerance {
		return nil
	}
	return []Violation{{EvenRacks, fmt.Sprintf("rack %s has %s and rack %s has %d, so some brokers must hold %.0f%% more replicas than the mean: give each rack the same number of brokers",
		small, plural(sizes[small], "broker"), large, sizes[large], 100*excess)}}
}

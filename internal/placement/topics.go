package placement

import "slices"

const (
	// busyTopic is the part of all traffic from which a topic's spread may give way to even traffic.
	busyTopic = 0.05
	// spreadImportance is what the spread of a busy topic is worth, relative to even traffic.
	spreadImportance = 0.05
)

type topic struct {
	name       string
	excluded   bool
	partitions []*partition
}

func (m *model) topicNamed(name string, known map[string]*topic) *topic {
	t := known[name]
	if t == nil {
		t = &topic{name: name, excluded: m.task.Excluded != nil && m.task.Excluded(name)}
		known[name] = t
		m.topics = append(m.topics, t)
	}
	return t
}

// byTopic yields all partitions, topic by topic.
func (m *model) byTopic(yield func(*partition) bool) {
	for _, t := range m.topics {
		for _, p := range t.partitions {
			if !yield(p) {
				return
			}
		}
	}
}

// group is the state of a topic in a search.
type group struct {
	topic   *topic
	total   amount
	movable []*item
	// surplus is how many items each bin holds beyond its share, rounded down. It is nil for a single partition, which cannot be spread.
	surplus []int32
	// stiffness is what a gap costs in a busy topic. It is zero for the others, whose spread comes before any cost.
	stiffness float64
	// settling means that something has moved to spread it.
	settling bool
}

func (s *search) groupOf(t *topic) *group {
	if n := len(s.groups); n > 0 && s.groups[n-1].topic == t {
		return s.groups[n-1]
	}
	g := &group{topic: t}
	if len(t.partitions) > 1 {
		g.surplus = make([]int32, len(s.bins))
	}
	s.groups = append(s.groups, g)
	return g
}

// prepareGroups keeps the topics that can be spread. The heaviest come first, so that the remainders of lighter ones can make up for theirs.
func (s *search) prepareGroups() {
	s.groups = slices.DeleteFunc(s.groups, func(g *group) bool { return g.surplus == nil || len(g.movable) == 0 })
	for _, g := range s.groups {
		share := s.shareOf(g)
		for i, b := range s.bins {
			g.surplus[i] -= int32(share * b.weight)
		}
		if part := s.fraction(g.total[byTraffic], byTraffic) / float64(len(s.bins)); part >= busyTopic {
			g.stiffness = 2 * spreadImportance * importance[byTraffic] * part / (share * max(share, 1))
		}
	}
	slices.SortStableFunc(s.groups, func(a, b *group) int { return slices.Compare(b.total[:], a.total[:]) })
}

// shareOf is the mean number of a topic's items in a bin.
func (s *search) shareOf(g *group) float64 { return float64(g.total[byCount]) / float64(len(s.bins)) }

func (g *group) isBusy() bool { return g.stiffness > 0 }

func (g *group) count(b *bin, n int32) {
	if g.surplus != nil {
		g.surplus[b.index] += n
	}
}

// gap is how much larger the surplus of one bin is than that of another. A move across a gap of 1 leaves the spread as it is.
func (g *group) gap(from, to *bin) int32 {
	if g.surplus == nil {
		return 1
	}
	return g.surplus[from.index] - g.surplus[to.index]
}

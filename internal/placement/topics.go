package placement

// topic knows how its partitions are spread over the brokers.
type topic struct {
	name         string
	excluded     bool
	partitions   []*partition
	replicaCount int
	// spread is indexed by broker. It is computed on first use, because most topics take no part in a plan.
	spread []topicShare
}

type topicShare struct{ replicas, leaders int32 }

func (m *model) topicNamed(name string, known map[string]*topic) *topic {
	t := known[name]
	if t == nil {
		t = &topic{name: name, excluded: m.task.Excluded != nil && m.task.Excluded(name)}
		known[name] = t
		m.topics = append(m.topics, t)
	}
	return t
}

func (t *topic) count(p *partition, n int) {
	if t.spread == nil {
		return
	}
	t.spread[p.now[0].broker.index].leaders += int32(n)
	for _, v := range p.now {
		t.spread[v.broker.index].replicas += int32(n)
	}
}

// shareOf returns what a broker holds of a topic. A single partition cannot be spread, so it counts as nothing.
func (m *model) shareOf(t *topic, b *broker) topicShare {
	if len(t.partitions) == 1 {
		return topicShare{}
	}
	if t.spread == nil {
		t.spread = make([]topicShare, len(m.brokers))
		for _, p := range t.partitions {
			t.count(p, 1)
		}
	}
	return t.spread[b.index]
}

// topicLevel is a broker's replicas of a topic, plus extra ones, relative to its share.
func (m *model) topicLevel(t *topic, b *broker, extra int32) float64 {
	share := b.weight * float64(t.replicaCount) / float64(len(m.active))
	return float64(m.shareOf(t, b).replicas+extra) / max(share, 1)
}

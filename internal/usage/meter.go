// Package usage derives what topics and namespaces store and write from the sizes of the replicas. It is pure.
package usage

import (
	"iter"
	"maps"
	"slices"
	"time"

	"koperator.dev/koperator/internal/kafka"
)

// Meter measures how fast producers write to each partition. It follows one in-sync replica, because any other also grows by what it has
// missed. The zero value has no samples.
type Meter struct {
	readings byPartition[reading]
	last     time.Time
}

// reading is the size of one replica. Replicas roll their segments at different times, so two brokers' sizes are not comparable.
type reading struct {
	// isRead is false if no in-sync replica has answered. The size is then the last known one.
	isRead bool
	broker int32
	bytes  int64
}

// Writes are the bytes per second that producers write to each partition.
type Writes map[kafka.TopicPartition]int64

// Read records a sample, and returns the writes since the previous one. It omits a partition whose replica has left the ISR meanwhile.
func (m *Meter) Read(partitions []kafka.Partition, dirs map[int32][]kafka.LogDir, now time.Time) Writes {
	known, readings := make(byPartition[*kafka.Partition], len(m.readings)), make(byPartition[reading], len(m.readings))
	for i := range partitions {
		p := &partitions[i]
		name := kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}
		*known.at(name) = p
		readings.at(name).bytes = m.readings.get(name).bytes
	}
	writes := make(Writes, len(partitions))
	for _, id := range slices.Sorted(maps.Keys(dirs)) {
		for name, bytes := range replicaSizes(dirs[id]) {
			// A broker can omit a topic from its metadata, and that topic fills volumes too.
			p := known.get(name)
			isKnown := p != nil
			if isKnown && !slices.Contains(p.ISR, id) {
				continue
			}
			if before := m.readings.get(name); before.isRead && before.broker == id {
				writes[name] = PerSecond(bytes-before.bytes, now.Sub(m.last))
			}
			isLeader := isKnown && p.Leader == id // a follower can lag and catch up within the ISR
			chosen := readings.at(name)
			if isLeader || !chosen.isRead {
				*chosen = reading{isRead: true, broker: id, bytes: bytes}
			}
		}
	}
	m.readings, m.last = readings, now
	return writes
}

// To returns what producers write to the partitions in a log directory. A replica that lags will have to store that too.
func (w Writes) To(dir *kafka.LogDir) (rate int64) {
	for _, name := range dir.Partitions {
		rate += w[name]
	}
	return rate
}

// AtBusiestLeader returns the most that producers write to the chosen topics on one broker, which is where quotas apply.
func (w Writes) AtBusiestLeader(partitions []kafka.Partition, isChosen func(topic string) bool) (most int64) {
	byLeader := map[int32]int64{}
	for i := range partitions {
		p := &partitions[i]
		if rate := w[kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}]; rate > 0 && isChosen(p.Topic) {
			byLeader[p.Leader] += rate
			most = max(most, byLeader[p.Leader])
		}
	}
	return most
}

// Use is what one or more topics store in all their replicas, in bytes, and what producers write to them per second.
type Use struct{ Stored, Written int64 }

// Topics returns the use of each topic in the last sample. Each replica counts as one in-sync replica's size, so that neither a broker that
// is down nor a rebalance changes the result.
func (m *Meter) Topics(c *kafka.Cluster, writes Writes) map[string]Use {
	adding := make(map[kafka.TopicPartition]int, len(c.Reassignments))
	for _, r := range c.Reassignments {
		adding[r.TopicPartition] = len(r.Adding)
	}
	topics := make(map[string]Use, len(m.readings))
	for i := range c.Partitions {
		p := &c.Partitions[i]
		name, use := kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}, topics[p.Topic]
		use.Stored += m.readings.get(name).bytes * int64(len(p.Replicas)-adding[name])
		use.Written += writes[name]
		topics[p.Topic] = use
	}
	return topics
}

// Sum adds up the topics that have the same key.
func Sum(topics map[string]Use, keyOf func(topic string) string) map[string]Use {
	sums := map[string]Use{}
	for name, use := range topics {
		key := keyOf(name)
		sums[key] = Use{Stored: sums[key].Stored + use.Stored, Written: sums[key].Written + use.Written}
	}
	return sums
}

// HasSample reports whether the next Read can return writes.
func (m *Meter) HasSample() bool { return m.readings != nil }

func replicaSizes(dirs []kafka.LogDir) iter.Seq2[kafka.TopicPartition, int64] {
	return func(yield func(kafka.TopicPartition, int64) bool) {
		for i := range dirs {
			for j, bytes := range dirs[i].Sizes {
				if !yield(dirs[i].Partitions[j], bytes) {
					return
				}
			}
		}
	}
}

// PerSecond is zero if retention has deleted more than was written.
func PerSecond(gained int64, elapsed time.Duration) int64 {
	return int64(float64(max(gained, 0)) / max(elapsed, time.Second).Seconds())
}

package placement

import (
	"cmp"
	"maps"
	"math"
	"slices"
)

// model is the cluster as planned so far.
type model struct {
	task Task
	// leniency widens the gaps in the spread of a topic that are left alone.
	leniency   float64
	brokers    []*broker // sorted by ID
	byID       map[int32]*broker
	active     []*broker // those that share the load
	receivers  []*broker // the active ones that the task lets receive replicas
	partitions []partition
	topics     []*topic

	changes int
	cause   Violation
	skipped []Skip
	unmet   []Violation
}

type broker struct {
	Broker
	load
	index int
	rack  int
	// named means that the task adds, removes or demotes it.
	named                     bool
	active, receives, mayLead bool
	volumes                   []*volume
	// open are the volumes that may receive replicas.
	open []*volume
	// unlisted holds the replicas whose log directory is unknown.
	unlisted *volume
}

type volume struct {
	Volume
	load
	broker *broker
	limit  int64
	// other is the bytes in use that belong to no replica, and peak the use if all new replicas arrive before any old one leaves.
	other, peak int64
}

// partition names each replica by the volume that holds it.
type partition struct {
	*Partition
	topic *topic
	// was and now share their memory until the first change.
	was, now []*volume
	// elect asks for an election even if the replicas stay as they are.
	elect bool
}

func newModel(c Cluster, task Task) *model {
	m := &model{task: task, leniency: 1, byID: map[int32]*broker{}}
	for _, b := range c.Brokers {
		m.addBroker(b)
	}
	m.addPartitions(c.Partitions)
	racks := map[string]int{}
	for i, id := range sortedKeys(m.byID) {
		b := m.byID[id]
		b.index, b.rack = i, i
		if first, seen := racks[b.Rack]; seen && b.Rack != "" {
			b.rack = first
		}
		racks[b.Rack] = b.rack
		m.brokers = append(m.brokers, b)
		m.assignRole(b)
		for _, v := range b.volumes {
			v.other = max(v.Used-v.held[bySize], 0)
			v.peak = v.used()
		}
	}
	return m
}

func (m *model) addBroker(from Broker) *broker {
	b := &broker{Broker: from}
	b.unlisted = &volume{broker: b, limit: math.MaxInt64}
	for _, listed := range from.Volumes {
		v := &volume{Volume: listed, broker: b, limit: math.MaxInt64}
		if v.Capacity > 0 {
			v.limit = int64(MaxUtilization * float64(v.Capacity))
		}
		b.volumes = append(b.volumes, v)
		if !v.Cordoned && !v.Failed && !slices.Contains(m.task.Dirs[b.ID], v.Dir) {
			v.capacity = max(v.Capacity, 0)
			b.capacity += v.capacity
			b.open = append(b.open, v)
		}
	}
	if len(b.volumes) == 0 {
		b.open = []*volume{b.unlisted}
	}
	if slices.ContainsFunc(b.open, func(v *volume) bool { return v.Capacity <= 0 }) {
		b.capacity = 0
	}
	m.byID[b.ID] = b
	return b
}

func (m *model) assignRole(b *broker) {
	b.named = slices.Contains(m.task.Brokers, b.ID)
	stays := b.State == Up && !(b.named && m.task.Type == RemoveBrokers)
	b.mayLead = stays && !b.Demoted && !(b.named && m.task.Type == DemoteBrokers)
	b.active = stays && len(b.open) > 0
	b.receives = b.active && (len(m.task.Destinations) == 0 || slices.Contains(m.task.Destinations, b.ID)) &&
		(b.named || m.task.Type != AddBrokers)
	if b.active {
		m.active = append(m.active, b)
	}
	if b.receives {
		m.receivers = append(m.receivers, b)
	}
}

func (m *model) addPartitions(partitions []Partition) {
	replicas := 0
	for i := range partitions {
		replicas += len(partitions[i].Replicas)
	}
	places := make([]*volume, 0, replicas)
	m.partitions = make([]partition, 0, len(partitions))
	topics := map[string]*topic{}
	var t *topic
	for i := range partitions {
		from := &partitions[i]
		if len(from.Replicas) == 0 {
			continue
		}
		if t == nil || t.name != from.Topic {
			t = m.topicNamed(from.Topic, topics)
		}
		start := len(places)
		for _, r := range from.Replicas {
			v := m.volumeOf(r)
			v.hold(from.Bytes, 1)
			places = append(places, v)
		}
		was := slices.Clip(places[start:])
		m.partitions = append(m.partitions, partition{Partition: from, topic: t, was: was, now: was})
		t.partitions = append(t.partitions, &m.partitions[len(m.partitions)-1])
	}
}

func (m *model) volumeOf(r Replica) *volume {
	b := m.byID[r.Broker]
	if b == nil {
		b = m.addBroker(Broker{ID: r.Broker, State: Down})
	}
	for _, v := range b.volumes {
		if v.Dir == r.Dir || r.Dir == "" && len(b.volumes) == 1 {
			return v
		}
	}
	return b.unlisted
}

// hold adds replicas to a volume and its broker, or takes them away if n is negative.
func (v *volume) hold(bytes, n int64) {
	v.held.add(stored(bytes), n)
	v.broker.held.add(stored(bytes), n)
}

func (v *volume) used() int64 { return v.other + v.held[bySize] }

// hasRoom reports whether a volume can take a replica. One that returns to where it was is not copied.
func (v *volume) hasRoom(p *partition) bool {
	if slices.Contains(p.was, v) {
		return v.used()+p.Bytes <= v.limit
	}
	return v.peak+p.Bytes <= v.limit
}

// hasRoom reports whether a broker can take a replica.
func (b *broker) hasRoom(p *partition) bool {
	if i := position(p.was, b); i >= 0 {
		return p.was[i].hasRoom(p)
	}
	return slices.ContainsFunc(b.open, func(v *volume) bool { return v.peak+p.Bytes <= v.limit })
}

// volumeFor returns the volume on which a broker with room takes a replica.
func (b *broker) volumeFor(p *partition) *volume {
	if i := position(p.was, b); i >= 0 {
		return p.was[i]
	}
	if len(b.open) == 1 {
		return b.open[0]
	}
	return b.cheapestVolume(p)
}

// cheapestVolume returns the open volume with room on which a replica adds the least cost, or nil.
func (b *broker) cheapestVolume(p *partition) (best *volume) {
	s := scaleOf(loadsOf(b.open), stored(p.Bytes))
	for _, v := range b.open {
		if v.hasRoom(p) && (best == nil || s.costOfAdding(&v.load, stored(p.Bytes)) < s.costOfAdding(&best.load, stored(p.Bytes))) {
			best = v
		}
	}
	return best
}

// assign gives a partition other replicas, or another order. All changes of the model pass through here.
func (m *model) assign(p *partition, replicas []*volume) {
	p.count(-1)
	p.now = replicas
	p.count(1)
	m.changes++
}

// moveReplica moves one replica, which keeps its position.
func (m *model) moveReplica(p *partition, from *broker, to *volume) {
	replicas := slices.Clone(p.now)
	replicas[position(replicas, from)] = to
	m.assign(p, replicas)
}

func (p *partition) count(n int64) {
	for _, v := range p.now {
		v.hold(p.Bytes, n)
		if !slices.Contains(p.was, v) {
			v.peak += n * p.Bytes
		}
	}
}

// inSync reports whether the replica on a broker is in sync once the plan is complete.
func (p *partition) inSync(b *broker) bool {
	i := position(p.was, b)
	return i < 0 || p.Replicas[i].InSync && !p.Replicas[i].Offline
}

func (p *partition) canLead(b *broker) bool { return b.mayLead && p.inSync(b) }

// stuck says why a partition cannot be reassigned, or returns "".
func (p *partition) stuck() string {
	switch {
	case p.Pinned:
		return "it is already being reassigned"
	case p.Leader < 0:
		return "it has no leader"
	}
	return ""
}

// movable reports whether a partition may change for the sake of balance. One that is under-replicated has enough to do.
func (p *partition) movable() bool {
	holdsBack := func(v *volume) bool { return v.broker.State >= Down || !p.inSync(v.broker) || v.broker.isCordoned() }
	return p.stuck() == "" && !p.topic.excluded && !slices.ContainsFunc(p.now, holdsBack)
}

// isCordoned reports whether all volumes of a broker are. Kafka 4.4 refuses any reassignment that lists such a broker,
// even if it already has the replica (KAFKA-20832).
func (b *broker) isCordoned() bool {
	return b.State == Draining && len(b.volumes) > 0 && !slices.ContainsFunc(b.volumes, func(v *volume) bool { return !v.Cordoned })
}

func (m *model) skip(p *partition, why string) {
	m.skipped = append(m.skipped, Skip{TopicPartition: p.TopicPartition, Why: why})
}

// position returns the index of a broker's replica, or -1.
func position(replicas []*volume, b *broker) int {
	for i, v := range replicas {
		if v.broker == b {
			return i
		}
	}
	return -1
}

// inRack counts the replicas in a rack.
func inRack(replicas []*volume, rack int) (n int) {
	for _, v := range replicas {
		if v != nil && v.broker.rack == rack {
			n++
		}
	}
	return n
}

// countRacks counts the racks that hold a replica.
func countRacks(replicas []*volume) (n int) {
	for i, v := range replicas {
		if v != nil && inRack(replicas[:i], v.broker.rack) == 0 {
			n++
		}
	}
	return n
}

// keepsRacks reports whether a partition is spread at least as well after a replica has moved.
func (p *partition) keepsRacks(from, to *broker) bool {
	return from.rack == to.rack || inRack(p.now, to.rack) < inRack(p.now, from.rack)
}

func largestFirst(partitions []*partition) {
	slices.SortStableFunc(partitions, func(a, b *partition) int { return cmp.Compare(b.Bytes, a.Bytes) })
}

func sortedKeys[K cmp.Ordered, V any](m map[K]V) []K { return slices.Sorted(maps.Keys(m)) }

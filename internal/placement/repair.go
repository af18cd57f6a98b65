package placement

import (
	"fmt"
	"slices"
)

// spreadOverRacks moves replicas out of racks that they share, into racks without a copy of their partition.
func (m *model) spreadOverRacks() {
	var racks []int
	for _, b := range m.receivers {
		if !slices.Contains(racks, b.rack) {
			racks = append(racks, b.rack)
		}
	}
	var crowded []*partition
	for i := range m.partitions {
		p := &m.partitions[i]
		if countRacks(p.now) < len(p.now) && p.movable() && slices.ContainsFunc(racks, func(rack int) bool { return inRack(p.now, rack) == 0 }) {
			crowded = append(crowded, p)
		}
	}
	largestFirst(crowded)
	s := scaleOf(loadsOf(m.active), amount{})
	for _, p := range crowded {
		for from := p.crowding(s); from != nil; from = p.crowding(s) {
			to := m.cheapestBroker(p, p.now, s, func(b *broker) bool { return inRack(p.now, b.rack) == 0 })
			if to == nil {
				break
			}
			m.because(RackAwareness, "partition %s has %d replicas in rack %s, and none in another rack", p.TopicPartition, inRack(p.now, from.rack), from.Rack)
			m.moveReplica(p, from, to.volumeFor(p))
		}
	}
}

// crowding returns the fullest broker whose replica shares a rack, or nil.
func (p *partition) crowding(s *scale) (fullest *broker) {
	for _, v := range p.now {
		b := v.broker
		if b.active && inRack(p.now, b.rack) > 1 && (fullest == nil || s.costOfAdding(&b.load, stored(p.Bytes)) > s.costOfAdding(&fullest.load, stored(p.Bytes))) {
			fullest = b
		}
	}
	return fullest
}

// relieveVolumes moves replicas from volumes that are too full to other brokers.
func (m *model) relieveVolumes() {
	s := scaleOf(loadsOf(m.active), amount{})
	m.relieve((*partition).movable, func(p *partition, from *volume) *volume {
		others := slices.DeleteFunc(slices.Clone(p.now), func(v *volume) bool { return v == from })
		if to := m.cheapestBroker(p, others, s, func(b *broker) bool { return b != from.broker && p.keepsRacks(from.broker, b) }); to != nil {
			return to.volumeFor(p)
		}
		return nil
	})
}

// relieve brings volumes down to their limit, as far as destination finds room.
func (m *model) relieve(movable func(*partition) bool, destination func(*partition, *volume) *volume) {
	held := map[*volume][]*partition{}
	for i := range m.partitions {
		p := &m.partitions[i]
		for _, v := range p.now {
			if v.used() > v.limit && p.Bytes > 0 && movable(p) {
				held[v] = append(held[v], p)
			}
		}
	}
	for _, b := range m.active {
		for _, v := range b.volumes {
			largestFirst(held[v])
			for candidates := held[v]; v.used() > v.limit && len(candidates) > 0; {
				// The smallest replica that is enough, or else the largest.
				i := 0
				for i+1 < len(candidates) && candidates[i+1].Bytes >= v.used()-v.limit {
					i++
				}
				p := candidates[i]
				candidates = slices.Delete(candidates, i, i+1)
				if to := destination(p, v); to != nil {
					m.because(DiskCapacity, "%s", v.fullness())
					m.moveReplica(p, b, to)
				}
			}
		}
	}
}

func (m *model) reportFullVolumes() {
	for _, b := range m.active {
		for _, v := range b.open {
			if v.used() > v.limit {
				m.unmet = append(m.unmet, Violation{DiskCapacity, v.fullness() + ", and nothing more can leave it: add a broker, grow the volume, or delete data"})
				return
			}
		}
	}
}

func (v *volume) fullness() string {
	return fmt.Sprintf("volume %s of broker %d is %.0f%% full", v.Dir, v.broker.ID, 100*float64(v.used())/float64(v.Capacity))
}

package plan

import (
	"slices"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// removeVolumes empties volumes that are no longer in the spec. A failed volume cannot be read: FixOfflineReplicas creates its
// replicas again.
func (p *planner) removeVolumes() {
	var targets []target
	for _, t := range p.volumesIn(v1beta1.VolumeDraining) {
		dir, known := p.dirOf(t)
		switch {
		case !known && !p.Kafka.Serves(t.broker):
			p.wait(CodeNotRunning, "%s cannot be emptied while the broker is down", named([]target{t}))
		case !known && p.isEmptied(t):
		case !known, dir != nil && dir.Err == nil && dir.Replicas > 0:
			targets = append(targets, t)
		}
	}
	empty := onBrokersOf(targets, p.emptyLeavingVolumes())
	p.joinRemovals(slices.Concat(targets, empty))
	p.fulfil(wish{
		kind: v1beta1.RemoveDisks, targets: targets, along: empty, why: "removed from the spec",
		isRepeated: true,
	})
}

// emptyLeavingVolumes have no replicas, and stay with their brokers until these restart.
func (p *planner) emptyLeavingVolumes() []target {
	isNotEmpty := func(t target) bool {
		dir, _ := p.dirOf(t)
		return dir == nil || dir.Err != nil || dir.Replicas > 0
	}
	// If the broker has not answered, broker-manager's word counts.
	removing := slices.DeleteFunc(p.volumesIn(v1beta1.VolumeRemoving), func(t target) bool {
		_, known := p.dirOf(t)
		return known && isNotEmpty(t)
	})
	return append(removing, slices.DeleteFunc(p.volumesIn(v1beta1.VolumeDraining), isNotEmpty)...)
}

// onBrokersOf are those volumes whose brokers have one of the targets.
func onBrokersOf(targets, volumes []target) []target {
	brokers := map[int32]bool{}
	for _, t := range targets {
		brokers[t.broker] = true
	}
	return slices.DeleteFunc(slices.Clone(volumes), func(t target) bool { return !brokers[t.broker] })
}

// joinRemovals withdraws operations that do not name exactly the volumes that leave a broker. Cruise Control moves replicas to every
// volume that is not named, also to one that is empty by now, and refuses a name that the broker does not have.
func (p *planner) joinRemovals(targets []target) {
	for _, t := range targets {
		for _, op := range p.operations {
			if op.ours && op.isLive() && op.Spec.Type == v1beta1.RemoveDisks {
				if why := p.misfit(op, t); why != "" {
					p.withdraw(op, why)
				}
			}
		}
	}
}

// misfit says why a removal does not suit the broker of a volume that leaves; empty if it does, or is for other brokers.
func (p *planner) misfit(op *operation, t target) string {
	for _, other := range op.targets {
		if other.broker != t.broker {
			continue
		}
		if dir, known := p.dirOf(other); known && dir == nil {
			return "gone already: " + named([]target{other})
		}
		if p.covering(v1beta1.RemoveDisks, t) == nil && p.last(v1beta1.RemoveDisks, t).allowsAnother() {
			return "removed from the spec, too: " + named([]target{t})
		}
	}
	return ""
}

// dirOf is the log directory of a volume, nil if the broker does not have it; known if the broker has answered.
func (p *planner) dirOf(t target) (dir *kafka.LogDir, known bool) {
	dirs, known := p.dirs[t.broker]
	return dirs[cluster.LogDir(t.volume)], known
}

// isEmptied tells whether the last operation for the volume has emptied it.
func (p *planner) isEmptied(t target) bool {
	last := p.last(v1beta1.RemoveDisks, t)
	return last != nil && last.Status.Phase == v1beta1.OperationSucceeded
}

// fillVolumes moves data to volumes that brokers with data got, and back to volumes that were put back into the spec while
// they were being emptied.
func (p *planner) fillVolumes() {
	var targets []target
	for _, t := range p.volumesIn(v1beta1.VolumeInUse) {
		if t.uid == "" || p.isOnlyVolume(t) || !p.Kafka.Serves(t.broker) || p.isBeingEmptied(v1beta1.RemoveDisks, t) {
			continue
		}
		if t.undo = p.undo(v1beta1.RebalanceDisks, t); t.undo != "" || p.isUnfilledVolume(t) {
			targets = append(targets, t)
		}
	}
	p.fulfil(wish{kind: v1beta1.RebalanceDisks, targets: targets, why: "waiting for data", hold: p.holdForVolumes})
}

func (p *planner) isOnlyVolume(t target) bool { return len(p.volumes[t.broker]) < 2 }

func (p *planner) isUnfilledVolume(t target) bool {
	if last := p.last(v1beta1.RebalanceDisks, t); last != nil {
		return p.isStillDue(last, t)
	}
	return p.isNearlyEmptyVolume(t) && !p.staysEmpty(v1beta1.RebalanceDisks, t)
}

// isNearlyEmptyVolume tells whether a volume holds less than a tenth of what the others of its broker hold: Kafka puts new
// partitions where there are the fewest. With fewer replicas than volumes there is nothing to spread.
func (p *planner) isNearlyEmptyVolume(t target) bool {
	dir, _ := p.dirOf(t)
	if dir == nil || dir.Err != nil || dir.Cordoned {
		return false
	}
	others, count := 0, 0
	for _, volume := range p.volumes[t.broker] {
		other, _ := p.dirOf(target{broker: t.broker, volume: volume})
		if volume != t.volume && other != nil && other.Err == nil {
			others += other.Replicas
			count++
		}
	}
	return count > 0 && others+dir.Replicas > count && isFew(dir.Replicas, others, count)
}

// holdForVolumes waits until no volume is being emptied, because data would be moved back to it, and until all brokers have
// started with their new volumes.
func (p *planner) holdForVolumes() (code, message string) {
	isDead := func(t target) bool { return p.isDead(t.broker) }
	if leaving := slices.DeleteFunc(p.volumesIn(v1beta1.VolumeDraining), isDead); len(leaving) > 0 {
		return CodeVolumesDraining, "Koperator first empties " + named(leaving)
	}
	return p.holdForArrivals()
}

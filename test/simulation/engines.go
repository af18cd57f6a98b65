package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/test/simulation/world"
)

// Both engines face the same events and invariants. Events are written for Cruise Control, and translated for the built-in engine.

const cruiseControlImage = "cruise-control:2.5.146"

// usesBuiltIn tells which seeds begin with the built-in engine: half of them, independently of the other traits that seeds choose.
func usesBuiltIn(seed uint64) bool { return seed/4%2 == 1 }

// WithBuiltIn is the same scenario with the built-in engine in place of Cruise Control.
func (s Story) WithBuiltIn() Story {
	s.BuiltIn, s.Begins, s.Events = true, forBuiltIn(s.Begins), slices.Clone(s.Events)
	for i := range s.Events {
		s.Events[i].Set = forBuiltIn(s.Events[i].Set)
	}
	return s
}

func forBuiltIn(changes []Change) []Change {
	changes = slices.Clone(changes)
	for i, c := range changes {
		if rest, isSetting := strings.CutPrefix(c.Path, "spec.cruiseControl.automation"); isSetting {
			changes[i].Path = "spec.rebalancing" + rest
		} else if c.Path == noCruiseControl.Path && len(c.Value) == 0 {
			changes[i].Path = "spec.rebalancing"
		}
	}
	return changes
}

// forEngine translates changes for the engine that the cluster has now.
func (r *run) forEngine(changes ...Change) []Change {
	if kc := r.cluster(); kc != nil && cluster.Engine(kc) == v1beta1.EngineBuiltIn {
		return forBuiltIn(changes)
	}
	return changes
}

// anotherEngine switches the engine, or spells out the default one.
func anotherEngine(r *run, random *rand.Rand) (Event, bool) {
	kc := r.cluster()
	if kc == nil {
		return Event{}, false
	}
	change := noCruiseControl
	switch {
	case kc.Spec.CruiseControl != nil:
	case !r.scenario.BuiltIn || random.IntN(3) == 0:
		change = changeTo("spec.cruiseControl", map[string]any{"image": cruiseControlImage})
	case kc.Spec.Rebalancing == nil:
		change = changeTo("spec.rebalancing", map[string]any{})
	default:
		change = changeTo("spec.rebalancing", nil)
	}
	return Event{Set: []Change{change}}, true
}

// engineRuns reports whether the engine of an operation can move data. The built-in one needs no process of its own.
func (r *run) engineRuns(op *v1beta1.CruiseControlOperation) bool {
	return op != nil && op.Status.Engine == v1beta1.EngineBuiltIn || r.Cruise.Runs()
}

// engineRunsFor is how long the cluster's engine has been able to watch Kafka.
func (r *run) engineRunsFor() time.Duration {
	if kc := r.cluster(); kc != nil && cluster.Engine(kc) == v1beta1.EngineBuiltIn {
		return r.Now().Sub(r.specChangedAt)
	}
	return r.Cruise.RunsFor()
}

// reassigns checks a reassignment against the invariants of the component that requests it.
func (r *run) reassigns(program string, p *world.Partition, target []int32) {
	r.checkCopyFits(p, target)
	if program != world.CruiseControlManager {
		r.check("only cruisecontrol-manager moves replicas").breaks("%s reassigns %s-%d", program, p.Topic, p.Partition)
		return
	}
	r.moves(p, target)
	c := r.check("the built-in engine moves safely")
	if why := r.whyUnsafe(c, p, target); why != "" && !c.excused(rebalancerDisturbed, r.Programs[1].CalmFor() <= recovery) {
		c.breaks("%s: %s-%d goes from %v, with %v in sync, to %v", why, p.Topic, p.Partition, p.Replicas, p.ISR, target)
	}
}

// whyUnsafe checks what only the built-in engine promises, because it looks at Kafka right before each batch.
func (r *run) whyUnsafe(c check, p *world.Partition, target []int32) string {
	if r.executing() == nil && r.sentBefore(r.Now().Add(time.Hour)) == nil && !c.excused("an operation has no status", slices.ContainsFunc(r.operations(), hasNoStatus)) {
		return "no operation executes"
	}
	if r.isMovedByHand(p) && !c.excused(editInFlight, r.Now().Sub(r.byHand[p].at) <= time.Second) {
		return "a user is reassigning it"
	}
	for _, id := range target {
		if since, isFenced := r.Kafka.Fenced(id); isFenced && !slices.Contains(p.Replicas, id) && !c.excused(unnoticedFailure, r.Now().Sub(since) <= kafkaNotices) {
			return fmt.Sprintf("broker %d is down", id)
		}
	}
	if len(target) >= len(p.Replicas) && !p.IsMoving() && len(r.countRacks(target)) < len(r.countRacks(p.Replicas)) &&
		!c.excused("no other rack was usable", len(r.countRacks(target)) >= r.usableRacks()) {
		return "it loses a rack"
	}
	return ""
}

func hasNoStatus(op *v1beta1.CruiseControlOperation) bool { return op.Status.Phase == "" }

// usableRacks counts the racks that any operation could have planned with.
func (r *run) usableRacks() int {
	kc := r.wanted()
	if kc == nil {
		return 0
	}
	return len(r.countRacks(slices.DeleteFunc(cluster.Brokers(kc), func(id int32) bool {
		isExcluded := slices.ContainsFunc(r.operations(), func(op *v1beta1.CruiseControlOperation) bool {
			return op.Spec.Type == v1beta1.RemoveBrokers && slices.Contains(op.Spec.Brokers, id)
		})
		return isExcluded || !r.Kafka.Serves(id) || r.Kafka.Nodes[id].HasFailedDisk() || r.Kafka.FullestDisk() >= 80 || r.sentBefore(r.Kafka.ServesSince(id)) != nil
	})))
}

// giveUpRack follows the advice of the built-in engine when the last broker of a rack has left the spec.
func (r *run) giveUpRack() {
	kc := r.wanted()
	if kc == nil || !mentions(dataPlaced(kc), "destinationBrokers") {
		return
	}
	var draining []int32
	for _, n := range kc.Status.Nodes {
		if n.Phase == v1beta1.NodeDraining {
			draining = append(draining, n.ID)
		}
	}
	isAtWork := func(op *v1beta1.CruiseControlOperation) bool {
		return len(op.Spec.DestinationBrokers) > 0 && !op.Status.Phase.IsFinished()
	}
	if len(draining) > 0 && !slices.ContainsFunc(r.operations(), isAtWork) {
		r.startOperation(Event{Name: fmt.Sprint("give-up-rack-", int(r.Elapsed().Minutes())), Set: []Change{
			changeTo("spec.type", v1beta1.RemoveBrokers), changeTo("spec.brokers", draining), changeTo("spec.destinationBrokers", cluster.Brokers(kc)),
		}})
	}
}

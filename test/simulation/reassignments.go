package simulation

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/test/cruisecontrol/backend"
	"koperator.dev/koperator/test/simulation/world"
)

// moveKinds are manual reassignments, and outages with self-healing disabled.
var moveKinds = []kind{
	{"is moved with Kafka's tools", aMove, (*run).moveByHand},
	{"goes down for long, and only a person may give it up", aLongOutage, (*run).goDownUnrepaired},
}

// moving is the state of the reassignment invariants.
type moving struct {
	// byHand is the last manual reassignment of each partition.
	byHand map[*world.Partition]ownMove
	// resized is the target of each partition's last manual change of replication factor.
	resized map[*world.Partition][]int32
	// offsets is the first partition of an offsets topic that Kafka has created itself.
	offsets *world.Partition
	// isThrottledByHand means that a manual throttle is in place.
	isThrottledByHand bool
	// lastHeldBack is the replica that a throttle held back at the last check.
	lastHeldBack string
	// throttled are the operations that were sent to Cruise Control with a throttle.
	throttled map[types.UID]bool
	// storedAt is when the API server got the times in the status of operations that were still to come, by their microseconds.
	storedAt map[int64]time.Time
	// unwantedUntil is when each broker was last added to the spec, or put back.
	unwantedUntil map[int32]time.Time
	// beforeLoss holds operations as they were before they lost their status, until their execution ends.
	beforeLoss map[types.UID]*v1beta1.CruiseControlOperation
}

// ownMove is a manual reassignment.
type ownMove struct {
	target []int32
	at     time.Time
}

func (r *run) watchMoves() {
	r.moving = moving{
		byHand: map[*world.Partition]ownMove{}, resized: map[*world.Partition][]int32{}, throttled: map[types.UID]bool{}, unwantedUntil: map[int32]time.Time{},
		beforeLoss: map[types.UID]*v1beta1.CruiseControlOperation{},
		storedAt:   map[int64]time.Time{},
	}
	r.Kafka.Moving, r.Kafka.Cancelling, r.Kafka.MovingWithin = r.moves, r.cancels, r.checkMoveHoldsLease
}

// noteTimes remembers when an operation was really planned and sent.
func (r *run) noteTimes(op *v1beta1.CruiseControlOperation) {
	note := func(stamp time.Time) {
		if _, isKnown := r.storedAt[stamp.UnixMicro()]; !isKnown && stamp.After(r.Now()) {
			r.storedAt[stamp.UnixMicro()] = r.Now()
		}
	}
	if p := op.Status.Proposal; p != nil {
		note(p.ComputedAt.Time)
	}
	if t := op.Status.Task; t != nil && t.IntentAt != nil {
		note(t.IntentAt.Time)
	}
}

// trueTime corrects a time in the status of an operation, which a fast clock may have written.
func (r *run) trueTime(stamp time.Time) time.Time {
	if at, isAhead := r.storedAt[stamp.UnixMicro()]; isAhead {
		return at
	}
	return stamp
}

const withThrottle = "with a throttle"

// aMove brings one replica of a partition with spare ones to another broker.
func aMove(r *run, random *rand.Rand) (Event, bool) {
	p, ok := pick(random, slices.Concat(r.Kafka.PartitionsOf("payments"), r.Kafka.PartitionsOf("logs")))
	if !ok {
		return Event{}, false
	}
	to, ok := pick(random, r.freeBrokers(p))
	target := slices.Clone(p.Replicas)
	target[random.IntN(len(target))] = to
	how, _ := pick(random, []string{"", withThrottle})
	return Event{
		Kind: "Topic", Name: p.Topic, How: how, For: &metav1.Duration{Duration: aMoment(random, 30*time.Second)},
		Set: []Change{changeTo("partition", p.Partition), changeTo("replicas", target)},
	}, ok
}

// freeBrokers are those that could get a replica of a partition.
func (r *run) freeBrokers(p *world.Partition) []int32 {
	if r.wanted() == nil {
		return nil
	}
	return slices.DeleteFunc(cluster.Brokers(r.wanted()), func(id int32) bool { return slices.Contains(p.Replicas, id) || !r.Kafka.Serves(id) })
}

// moveByHand starts a slow manual reassignment, and cancels it if it overruns.
func (r *run) moveByHand(e Event) {
	var (
		number int
		target []int32
	)
	must(json.Unmarshal(e.Set[0].Value, &number))
	must(json.Unmarshal(e.Set[1].Value, &target))
	partitions := r.Kafka.PartitionsOf(e.Name)
	if number >= len(partitions) || !r.canMove(partitions[number], target) {
		return
	}
	p := partitions[number]
	r.byHand[p] = ownMove{target, r.Now()}
	r.Kafka.ReassignSlowly(p, target, e.For.Duration)
	r.endAfter(e.For.Duration+2*time.Minute, func() {
		if r.isMovedByHand(p) {
			r.Kafka.Cancel(p)
		}
	})
	if e.How == withThrottle {
		r.throttleByHand(p, e.For.Duration+2*time.Minute)
	}
}

func (r *run) canMove(p *world.Partition, target []int32) bool {
	possible := append(r.freeBrokers(p), p.ISR...)
	isImpossible := func(id int32) bool { return !slices.Contains(possible, id) }
	isAnother := len(target) == len(p.Replicas) && addsReplica(p, target)
	return r.Kafka.Leader >= 0 && !p.IsMoving() && isAnother && !slices.ContainsFunc(target, isImpossible)
}

func (r *run) isMovedByHand(p *world.Partition) bool {
	return p.IsMoving() && slices.Equal(p.Target(), r.byHand[p].target)
}

// throttleByHand throttles a partition as kafka-reassign-partitions.sh does, unless that could overwrite an operation's throttle. It later
// checks that the throttle is unchanged.
func (r *run) throttleByHand(p *world.Partition, d time.Duration) {
	const rate = "1234567"
	isAtWork := func(op *v1beta1.CruiseControlOperation) bool { return !op.Status.Phase.IsFinished() }
	if r.isThrottledByHand || slices.ContainsFunc(r.operations(), isAtWork) {
		return
	}
	r.isThrottledByHand = true
	broker := p.Adding()[0]
	replica := fmt.Sprintf("%d:%d", p.Partition, broker)
	r.Kafka.SetByHand(broker, backend.FollowerRate, rate)
	r.Kafka.ConfigureTopic(p.Topic, kafka.ConfigChange{Set: map[string]string{backend.FollowerReplicas: replica}})
	r.endAfter(d, func() {
		_, config, exists := r.Kafka.Topic(p.Topic)
		if c := r.check("what others have configured stays"); r.isThrottledByHand && (r.Kafka.DynamicConfig(broker)[backend.FollowerRate] != rate || exists && config[backend.FollowerReplicas] != replica) {
			c.breaks("the throttle of %s on broker %d is gone", p.Topic, broker)
		}
		r.isThrottledByHand = false
		delete(r.Kafka.DynamicConfig(broker), backend.FollowerRate)
		if config[backend.FollowerReplicas] == replica {
			delete(config, backend.FollowerReplicas)
		}
	})
}

// unthrottle removes every throttle, including Koperator's.
func (r *run) unthrottle() {
	r.Kafka.Unthrottle()
	r.isThrottledByHand = false
	clear(r.throttled)
}

// cancels: Koperator cancels only its own reassignments. It cannot tell one that a plan has too, or that began after its last look.
func (r *run) cancels(p *world.Partition) {
	isPlanned := func(op *v1beta1.CruiseControlOperation) bool {
		return slices.Equal(slices.Sorted(slices.Values(r.plannedFor(op, p))), slices.Sorted(slices.Values(p.Target())))
	}
	if c := r.check("what others have begun in Kafka goes on"); r.isMovedByHand(p) &&
		!c.excused(editInFlight, r.Now().Sub(r.byHand[p].at) <= r.inFlight()) &&
		!c.excused("an operation planned the same move", slices.ContainsFunc(r.operations(), isPlanned)) {
		c.breaks("the reassignment of %s-%d to %v is cancelled", p.Topic, p.Partition, p.Target())
	}
}

// outage is longer than Koperator waits for a broker by default, and than an operation needs to begin after that.
const outage = 45 * time.Minute

func aLongOutage(r *run, random *rand.Rand) (Event, bool) {
	e, ok := aWorkerNode(r, random)
	e.For = &metav1.Duration{Duration: outage}
	return e, ok && r.cluster() != nil
}

// goDownUnrepaired takes a worker node down while fixOfflineReplicas is off, and requests a rebalance.
func (r *run) goDownUnrepaired(e Event) {
	r.hold(Event{Set: r.forEngine(changeTo("spec.cruiseControl.automation.fixOfflineReplicas", map[string]any{"enabled": false})), For: e.For})
	r.inject(Event{What: goesDown, Name: e.Name, For: e.For})
	r.extendFaults(e.For.Duration)
	r.After(30*time.Second, func() {
		r.startOperation(Event{Name: "beside-" + e.Name, Set: []Change{changeTo("spec.type", v1beta1.Rebalance)}})
	})
}

// isGivenUp reports whether an offline broker counts as failed, so that its replicas may be rebuilt elsewhere.
func (r *run) isGivenUp(kc *v1beta1.KafkaCluster, id int32) bool {
	if r.Now().Sub(r.Kafka.UnsteadyFrom(id)) < away || r.Kafka.Nodes[id].IsRecovering() {
		return false
	}
	repair, noticed := cluster.Automation(kc).FixOfflineReplicas, r.specChangedAt.Add(soon)
	if repair == nil || repair.Enabled == nil || *repair.Enabled || r.sentBefore(noticed) != nil {
		return true
	}
	return slices.ContainsFunc(r.operations(), func(op *v1beta1.CruiseControlOperation) bool {
		isAsked := op.Labels[v1beta1.LabelOrigin] != v1beta1.OriginPlanner || op.CreationTimestamp.Time.Before(noticed)
		return op.Spec.Type == v1beta1.FixOfflineReplicas && isExecuted(op) && isAsked
	})
}

// keepsPace: an operation with a throttle copies nothing without one. No throttle outlives its KafkaCluster.
func (r *run) keepsPace(kc *v1beta1.KafkaCluster, p *world.Partition, target []int32) {
	op := r.executing()
	if op == nil || !r.throttled[op.UID] || op.Spec.ReplicationThrottle == nil {
		return
	}
	if c := r.check("data moves no faster than it may"); addsReplica(p, target) && r.Kafka.DynamicConfig(kafka.ClusterWide)[backend.FollowerRate] == "" &&
		!c.excused(newKafkaCluster, !op.CreationTimestamp.After(kc.CreationTimestamp.Time)) && !c.excused(rebalancerDisturbed, r.Programs[1].CalmFor() <= recovery) {
		c.breaks("%s copies %s-%d without a throttle", op.Name, p.Topic, p.Partition)
	}
}

func addsReplica(p *world.Partition, target []int32) bool {
	return slices.ContainsFunc(target, func(id int32) bool { return !slices.Contains(p.Replicas, id) })
}

// hasEmptied checks that a successful removal leaves no replica behind, since a user may then switch the broker off.
func (r *run) hasEmptied(op *v1beta1.CruiseControlOperation) {
	for _, p := range r.Kafka.Partitions {
		isNew := p.IsMoving() || r.isRecent(latest(p.Created, p.Reassigned))
		isLeft := slices.ContainsFunc(p.Replicas, func(id int32) bool { return slices.Contains(op.Spec.Brokers, id) })
		if c := r.check("a removal that has succeeded has left nothing"); isLeft && !c.excused("the partition was created or reassigned recently", isNew) {
			c.breaks("%s leaves %s-%d on %v", op.Name, p.Topic, p.Partition, p.Replicas)
		}
	}
}

package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/deployment"
	"koperator.dev/koperator/cruisecontrol/outage"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// removeBrokers moves all replicas away from brokers that are no longer in the spec, including dead ones.
func (p *planner) removeBrokers() {
	var targets []target
	for _, t := range p.drainingBrokers() {
		if p.replicas[t.broker] > 0 {
			targets = append(targets, t)
		}
	}
	p.reportLeaderless(targets)
	p.fulfil(demand{kind: v1beta1.RemoveBrokers, targets: targets, why: "removed from the spec", isRepeated: true, hold: p.whyTooFewStay})
	// The removal may have become impossible since its operation was created, and Cruise Control's error is less specific.
	if slices.ContainsFunc(targets, p.hasUnsuccessfulRemoval) {
		code, message := p.whyTooFewStay()
		if code != "" && !slices.ContainsFunc(p.plan.Waits, func(w Wait) bool { return w.Code == code }) {
			p.wait(code, "%s", message)
		}
	}
}

// hasUnsuccessfulRemoval reports whether the last operation did not drain a broker, and no other is draining it.
func (p *planner) hasUnsuccessfulRemoval(t target) bool {
	last := p.last(v1beta1.RemoveBrokers, t)
	return last != nil && last.isUnsuccessful() && p.covering(v1beta1.RemoveBrokers, t) == nil
}

// reportLeaderless reports a partition that cannot be copied off the draining brokers because it has no leader. The operation moves
// everything else, then waits for a leader.
func (p *planner) reportLeaderless(leaving []target) {
	for i := range p.Kafka.Partitions {
		partition := &p.Kafka.Partitions[i]
		isOnIt := func(t target) bool { return slices.Contains(partition.Replicas, t.broker) }
		if partition.Leader < 0 && slices.ContainsFunc(leaving, isOnIt) {
			p.wait(CodeNoLeader, "cannot reassign %s-%d, which has no leader: recover %s, elect an out-of-sync replica with an unclean election, or delete the topic", partition.Topic, partition.Partition, namedBrokers(partition.Replicas))
			return
		}
	}
}

// WhyTooFewStay says why the brokers of the spec could not hold all replicas; the code is empty if they could.
func WhyTooFewStay(f Facts) (code, message string) { return newPlanner(f).whyTooFewStay() }

// whyTooFewStay refuses a removal that no proposal could achieve: each replica of a partition needs a broker of its own, and a rack of its
// own as long as RackAwareGoal has to be met.
func (p *planner) whyTooFewStay() (code, message string) {
	topic, replicas := p.highestFactor()
	needsRacks := p.mustMeet("RackAwareGoal")
	brokers, racks := len(p.volumes), p.racks(p.brokerIDs())
	open, drainedBy := p.eligibleBrokers()
	switch {
	case replicas > brokers:
		return CodeTooFewBrokers, fmt.Sprintf("topic %s needs %d brokers for its replicas, but %d would remain: add or keep a broker, or lower the replication factor first", topic, replicas, brokers)
	case replicas > racks && needsRacks:
		return CodeTooFewBrokers, fmt.Sprintf("topic %s needs %d racks for its replicas, but %d would remain: keep a broker in each rack, or replace RackAwareGoal with RackAwareDistributionGoal in cruiseControl.goals", topic, replicas, racks)
	case replicas > len(open) || replicas > p.racks(open) && needsRacks:
		return CodeTooFewBrokers, fmt.Sprintf("topic %s needs a broker that operation %s has drained: delete that operation to use the broker again, or add another broker", topic, drainedBy)
	}
	if wide := p.wouldLoseRack(racks); wide != nil {
		return CodeTooFewBrokers, fmt.Sprintf("topic %s spans %d racks, but %d would remain: keep or add a broker in each rack, or decommission a rack with a RemoveBrokers operation that sets destinationBrokers", wide.Topic, p.racks(wide.Replicas), racks)
	}
	return p.whyTooLittleSpace()
}

// wouldLoseRack returns a partition that spans more racks than remain, or nil. The built-in engine refuses to move such a partition.
// During a reassignment some replicas count twice, so the decision is left to the engine.
func (p *planner) wouldLoseRack(racks int) *kafka.Partition {
	if !p.isBuiltIn() || p.isMoving() {
		return nil
	}
	for i := range p.Kafka.Partitions {
		if partition := &p.Kafka.Partitions[i]; len(partition.Replicas) > racks && p.racks(partition.Replicas) > racks {
			return partition
		}
	}
	return nil
}

// mustMeet reports whether Cruise Control enforces a hard goal. The goals of an external Cruise Control are unknown.
func (p *planner) mustMeet(goal v1beta1.Goal) bool {
	return deployment.IsManaged(p.Cluster) && deployment.HasGoal(p.Cluster, nil, goal)
}

// EmptiedByHand returns the brokers in the spec that a user has drained. They stay empty for as long as that operation exists.
func EmptiedByHand(f Facts) []int32 {
	p := newPlanner(f)
	others, _ := p.eligibleBrokers()
	return slices.DeleteFunc(p.brokerIDs(), func(id int32) bool { return slices.Contains(others, id) })
}

// eligibleBrokers returns the brokers in the spec that may receive replicas, and a manual operation that has drained one of the rest.
func (p *planner) eligibleBrokers() (ids []int32, drainedBy string) {
	for _, id := range p.brokerIDs() {
		if by := p.manualDrain(v1beta1.RemoveBrokers, p.current(id)); by != nil && p.isNearlyEmpty(id) {
			drainedBy = by.Name
			continue
		}
		ids = append(ids, id)
	}
	return ids, drainedBy
}

// highestFactor returns the highest replication factor and a topic that has it. Replicas that a reassignment is removing do not count.
func (p *planner) highestFactor() (topic string, replicas int) {
	leaving := map[kafka.TopicPartition]int{}
	for i := range p.Kafka.Reassignments {
		leaving[p.Kafka.Reassignments[i].TopicPartition] = len(p.Kafka.Reassignments[i].Removing)
	}
	for i := range p.Kafka.Partitions {
		partition := &p.Kafka.Partitions[i]
		stay := len(partition.Replicas) - leaving[kafka.TopicPartition{Topic: partition.Topic, Partition: partition.Partition}]
		if stay > replicas {
			topic, replicas = partition.Topic, stay
		}
	}
	return topic, replicas
}

// racks is the number of racks of some brokers. A broker without one, or that is down, is a rack of its own.
func (p *planner) racks(brokers []int32) int {
	racks := map[string]bool{}
	for _, id := range brokers {
		racks[cmp.Or(p.Kafka.Brokers[id].Rack, fmt.Sprint("broker ", id))] = true
	}
	return len(racks)
}

// addBrokers rebalances onto new brokers, and onto brokers that returned to the spec while they were draining.
func (p *planner) addBrokers() {
	var targets []target
	for _, id := range p.brokerIDs() {
		t, runs := p.running(id)
		if !runs || !p.Kafka.Serves(id) || p.isBeingDrained(v1beta1.RemoveBrokers, t) {
			continue
		}
		t.undo = p.undo(v1beta1.AddBrokers, t)
		switch _, keepsCrashing := p.Away[id]; {
		case t.undo == "" && !p.needsReplicas(t):
		case keepsCrashing:
			p.wait(CodeArriving, "%s has crashed repeatedly, and receives replicas once it has been up for a few minutes", named([]target{t}))
		default:
			targets = append(targets, t)
		}
	}
	p.fulfil(demand{kind: v1beta1.AddBrokers, targets: targets, why: "waiting for data", hold: p.holdForStartingBrokers})
}

// isBeingDrained reports whether an unfinished operation is draining the target, even one that is being cancelled.
func (p *planner) isBeingDrained(kind v1beta1.OperationType, t target) bool {
	for _, op := range p.operations {
		if !op.isFinished() && op.does(kind, t) {
			return true
		}
	}
	return false
}

// needsReplicas reports whether a broker is new and still empty, or lost its replicas to other brokers while it was down.
func (p *planner) needsReplicas(t target) bool {
	last := p.last(v1beta1.AddBrokers, t)
	switch {
	case p.wasEvacuated(t, last):
		return !p.staysEmpty(v1beta1.AddBrokers, t)
	case last != nil:
		return p.isStillDue(last, t)
	case p.isFirstSpec() || !p.isNearlyEmpty(t.broker):
		return false
	}
	return !p.staysEmpty(v1beta1.AddBrokers, t)
}

// staysEmpty reports whether a user has drained a broker or volume, and adds a wait that explains how to undo that.
func (p *planner) staysEmpty(fill v1beta1.OperationType, t target) bool {
	by := p.manualDrain(opposite[fill], t)
	if by != nil {
		p.wait(CodeEmptiedByHand, "operation %s has moved the replicas off %s; to move data back, delete that operation, or create %s",
			by.Name, named([]target{t}), p.hint(fill, []target{t}))
	}
	return by != nil
}

// wasEvacuated reports whether a broker's replicas were recreated elsewhere and nothing has been moved back since. A failed
// FixOfflineReplicas counts too, because it may have failed on its last replica.
func (p *planner) wasEvacuated(t target, filled *operation) bool {
	if slices.ContainsFunc(p.after(filled), func(op *operation) bool { return op.hasPartlyEvacuated(t) }) {
		return true
	}
	return slices.ContainsFunc(p.after(filled), func(op *operation) bool {
		evacuates := op.ours && op.isForBrokersDown() || !op.ours && !outage.IsRepaired(p.Cluster) // without self-healing, users evacuate brokers this way
		isForAll := op.Spec.Type == v1beta1.FixOfflineReplicas && evacuates && filled.allowsAnother()
		return (isForAll || op.wasCreatedFor(v1beta1.FixOfflineReplicas, t)) && op.isFinished() && op.hasMoved()
	}) && p.isNearlyEmpty(t.broker)
}

// isFirstSpec reports whether the spec is still the one that the cluster was created with. Then no broker was added, and Kafka
// itself spreads new topics over all brokers.
func (p *planner) isFirstSpec() bool {
	return p.Cluster.Generation <= 1 && cluster.Adjustments(p.Cluster) == ""
}

// manualDrain returns the user's operation that drained a broker or volume that is still in the spec, or nil.
func (p *planner) manualDrain(kind v1beta1.OperationType, t target) *operation {
	for _, op := range slices.Backward(p.operations) {
		switch {
		case !op.ours && op.does(kind, t) && op.hasDoneMost():
			return op
		case op.hasDone(v1beta1.AddBrokers, t):
			return nil // replicas have been moved back since
		}
	}
	return nil
}

// holdForStartingBrokers waits for starting brokers, so that one operation can rebalance onto all of them.
func (p *planner) holdForStartingBrokers() (code, message string) {
	if startingBrokers := p.startingBrokers(); len(startingBrokers) > 0 {
		return CodeArriving, fmt.Sprintf("Koperator first gives %s up to %s to start", named(startingBrokers), startupGrace)
	}
	return "", ""
}

func (p *planner) automation() v1beta1.Automation { return cluster.Automation(p.Cluster) }

// automationPath is the path of the automation settings in the spec, and automationName its last element.
func (p *planner) automationPath() string {
	_, path := cluster.AutomationAndPath(p.Cluster)
	return path
}

func (p *planner) automationName() string {
	return strings.TrimPrefix(p.automationPath(), "cruiseControl.")
}

func (p *planner) isBuiltIn() bool { return cluster.Engine(p.Cluster) == v1beta1.EngineBuiltIn }

// fixOfflineReplicas recreates the replicas of failed brokers and failed volumes on other brokers. It leaves brokers alone that are
// only down briefly.
func (p *planner) fixOfflineReplicas() {
	p.withdrawStaleRecoveries()
	repair := demand{kind: v1beta1.FixOfflineReplicas, isRepeated: true}
	if repair.targets = p.failedBrokers(); len(repair.targets) > 0 {
		repair.why = "down for too long"
		created := len(p.plan.Create)
		p.fulfil(repair)
		for _, creation := range p.plan.Create[created:] {
			creation.Operation.Annotations[v1beta1.AnnotationBrokersDown] = "true"
		}
		if len(p.plan.Create) > created || slices.ContainsFunc(repair.targets, p.mayBeRecovered) {
			return // that operation is for failed volumes, too
		}
	}
	if cancelled := p.cancelledRecovery(); cancelled != nil {
		p.reportFailed(cancelled)
		return // recovering a volume would also move replicas that the user wants to keep in place
	}
	repair.targets, repair.why, repair.hold = p.offline(), "replicas offline because a volume failed", p.holdForVolume
	p.fulfil(repair)
}

// cancelledRecovery returns a FixOfflineReplicas that a user cancelled and whose broker is still down, or nil. It ignores the length
// of the outage, because that timer resets when cruisecontrol-manager restarts.
func (p *planner) cancelledRecovery() *operation {
	for _, id := range p.brokerIDs() {
		if op := p.sparedBy(id); op != nil && p.replicas[id] > 0 && p.covering(v1beta1.FixOfflineReplicas, p.current(id)) == nil {
			return op
		}
	}
	return nil
}

// sparedBy returns the last FixOfflineReplicas for a broker that is down, if a user cancelled it.
func (p *planner) sparedBy(id int32) *operation {
	if _, away := p.Away[id]; !away {
		return nil
	}
	if last := p.last(v1beta1.FixOfflineReplicas, p.current(id)); last != nil && last.isUnsuccessful() && last.Status.Phase == v1beta1.OperationCancelled {
		return last
	}
	return nil
}

// Spared returns the brokers in the spec that are down with a full volume, or whose FixOfflineReplicas a user has cancelled.
func Spared(f Facts) []int32 {
	p := newPlanner(f)
	return slices.DeleteFunc(p.brokerIDs(), func(id int32) bool { return p.sparedBy(id) == nil && !isFull(p.status[id]) })
}

// reportStuck tells the user what to do if a reassignment blocks recovery. An executing operation cancels its own reassignments.
func (p *planner) reportStuck() {
	repair := p.covering(v1beta1.FixOfflineReplicas, target{})
	if repair == nil || slices.ContainsFunc(p.operations, func(op *operation) bool { return deployment.WorksFor(op.Status.Phase) }) {
		return
	}
	if why := outage.WhyStuck(p.Kafka); why != "" {
		p.wait(CodeStuck, "operation %s is blocked because %s", repair.Name, why)
	}
}

// mayBeRecovered is false for a broker whose recovery failed, for example on a single-replica partition. It stays true after a
// cancellation, because recovering a volume would also move replicas that the user wants to keep in place.
func (p *planner) mayBeRecovered(t target) bool {
	last := p.last(v1beta1.FixOfflineReplicas, t)
	return last == nil || last.Status.Phase != v1beta1.OperationFailed || p.covering(v1beta1.FixOfflineReplicas, t) != nil
}

// withdrawStaleRecoveries withdraws failed or unapproved operations whose replicas are online again, so that the next outage starts
// afresh. A running one ends as soon as one of its brokers returns, and the others get a new operation.
func (p *planner) withdrawStaleRecoveries() {
	offline := p.offline()
	isOffline := func(t target) bool {
		_, away := p.Away[t.broker]
		return away || slices.ContainsFunc(offline, func(o target) bool { return o.broker == t.broker })
	}
	for _, op := range p.operations {
		isIdle := op.isUnsuccessful() || op.isLive() && op.Status.Phase == v1beta1.OperationAwaitingApproval
		switch {
		case !op.ours || op.Spec.Type != v1beta1.FixOfflineReplicas:
		case !isIdle:
			if back := returnedBrokers(p, op, isOffline); op.isLive() && len(back) > 0 {
				p.withdraw(op, servingAgain+named(back))
			}
		case !slices.ContainsFunc(op.targets, isOffline):
			p.withdraw(op, "online again: "+named(op.targets))
		case op.Status.Phase == v1beta1.OperationFailed && p.isAnotherOutage(op):
			p.withdraw(op, "a broker has gone down or come back, so recovery is retried")
		}
	}
}

// isAnotherOutage reports whether a broker failed after its volume's recovery had failed, or came back after its own recovery had
// failed. The outage's start time is not enough, because it resets when cruisecontrol-manager restarts.
func (p *planner) isAnotherOutage(failed *operation) bool {
	return slices.ContainsFunc(failed.targets, func(t target) bool {
		since, away := p.Away[t.broker]
		if failed.isForBrokersDown() {
			return !away
		}
		return p.isFailed(t.broker) && failed.Status.CompletionTime != nil && since.After(failed.Status.CompletionTime.Time)
	})
}

// holdForVolume gives a failed volume the time to come back.
func (p *planner) holdForVolume() (code, message string) {
	after, since := outage.Limit(p.Cluster, outage.DefaultForVolume), p.OfflineSince
	if since.IsZero() {
		since = p.Now
	}
	left := since.Add(after).Sub(p.Now)
	if left <= 0 {
		return "", ""
	}
	p.again(left)
	return CodeOffline, fmt.Sprintf("Koperator recreates them on other brokers unless they are back online within %s", after)
}

// failedBrokers returns the brokers in the spec that hold replicas and have been down for too long.
func (p *planner) failedBrokers() []target {
	var targets []target
	for _, id := range p.brokerIDs() {
		since, away := p.Away[id]
		if !away || p.replicas[id] == 0 || p.Kafka.Serves(id) { // Away includes crash-looping brokers that are up
			continue
		}
		if left := since.Add(outage.Limit(p.Cluster, outage.DefaultForBroker)).Sub(p.Now); left > 0 {
			p.again(left)
			continue
		}
		if why := whyExpectedBack(p, id); why != "" {
			p.wait(CodeOffline, "broker %d %s", id, why)
			continue
		}
		targets = append(targets, p.current(id))
	}
	return targets
}

// isFailed reports whether a broker has been down or crash-looping for long enough to be treated as failed.
func (p *planner) isFailed(id int32) bool {
	since, away := p.Away[id]
	return away && p.Now.Sub(since) >= outage.Limit(p.Cluster, outage.DefaultForBroker)
}

// isDead reports whether a failed broker is also down right now.
func (p *planner) isDead(id int32) bool { return p.isFailed(id) && !p.Kafka.Serves(id) }

// current returns the current incarnation of a broker.
func (p *planner) current(id int32) target {
	t := target{broker: id}
	if node := p.status[id]; node != nil {
		t.uid = node.UID
	}
	return t
}

// offline are the running brokers of the spec with offline replicas.
func (p *planner) offline() []target {
	found := map[int32]bool{}
	for i := range p.Kafka.Partitions {
		for _, id := range p.Kafka.Partitions[i].Offline {
			found[id] = p.Kafka.Serves(id)
		}
	}
	var targets []target
	for _, id := range p.brokerIDs() {
		if found[id] {
			targets = append(targets, p.current(id))
		}
	}
	return targets
}

// Offline are the running brokers of the spec on which Kafka reports offline replicas.
func Offline(f Facts) []int32 {
	var ids []int32
	for _, t := range newPlanner(f).offline() {
		ids = append(ids, t.broker)
	}
	return ids
}

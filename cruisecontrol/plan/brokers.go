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
	p.reportUnled(targets)
	p.fulfil(wish{kind: v1beta1.RemoveBrokers, targets: targets, why: "removed from the spec", isRepeated: true, hold: p.whyTooFewStay})
	// It may have become impossible after its operation was created. Cruise Control knows less about the reason.
	if slices.ContainsFunc(targets, p.hasMissedRemoval) {
		code, message := p.whyTooFewStay()
		if code != "" && !slices.ContainsFunc(p.plan.Waits, func(w Wait) bool { return w.Code == code }) {
			p.wait(code, "%s", message)
		}
	}
}

// hasMissedRemoval tells whether the last operation has not emptied a broker, and no other one is doing that.
func (p *planner) hasMissedRemoval(t target) bool {
	last := p.last(v1beta1.RemoveBrokers, t)
	return last != nil && last.hasMissed() && p.covering(v1beta1.RemoveBrokers, t) == nil
}

// reportUnled names a partition that nobody can copy off the brokers that leave, because it has no leader. The operation moves everything
// else, and waits for the leader.
func (p *planner) reportUnled(leaving []target) {
	for i := range p.Kafka.Partitions {
		partition := &p.Kafka.Partitions[i]
		isOnIt := func(t target) bool { return slices.Contains(partition.Replicas, t.broker) }
		if partition.Leader < 0 && slices.ContainsFunc(leaving, isOnIt) {
			p.wait(CodeNoLeader, "nobody can copy %s-%d, which has no leader: repair %s, let an older copy lead by an unclean election, or delete the topic", partition.Topic, partition.Partition, namedBrokers(partition.Replicas))
			return
		}
	}
}

// WhyTooFewStay says why the brokers of the spec could not hold all replicas; the code is empty if they could.
func WhyTooFewStay(f Facts) (code, message string) { return newPlanner(f).whyTooFewStay() }

// whyTooFewStay refuses a removal that no proposal could achieve: each replica of a partition needs a broker of its own, and a rack of its
// own as long as RackAwareGoal has to be met.
func (p *planner) whyTooFewStay() (code, message string) {
	topic, replicas := p.widest()
	needsRacks := p.mustMeet("RackAwareGoal")
	brokers, racks := len(p.volumes), p.racks(p.brokerIDs())
	open, emptier := p.notEmptiedByHand()
	switch {
	case replicas > brokers:
		return CodeTooFewBrokers, fmt.Sprintf("topic %s needs %d brokers for its replicas, and %d would stay: add brokers, put one back, or reduce the replicas first", topic, replicas, brokers)
	case replicas > racks && needsRacks:
		return CodeTooFewBrokers, fmt.Sprintf("topic %s needs %d racks for its replicas, and %d would stay: keep a broker in each rack, or name RackAwareDistributionGoal in cruiseControl.goals instead of RackAwareGoal", topic, replicas, racks)
	case replicas > len(open) || replicas > p.racks(open) && needsRacks:
		return CodeTooFewBrokers, fmt.Sprintf("topic %s needs a broker that operation %s has emptied: delete that operation to use the broker again, or add another one", topic, emptier)
	}
	if wide := p.wouldLoseRack(racks); wide != nil {
		return CodeTooFewBrokers, fmt.Sprintf("topic %s is in %d racks, and %d would stay: keep or add a broker in each rack, or give up a rack with a RemoveBrokers operation that sets destinationBrokers", wide.Topic, p.racks(wide.Replicas), racks)
	}
	return p.whyTooLittleRoom()
}

// wouldLoseRack is a partition in more racks than stay, which the built-in engine refuses to move; nil if there is none. While replicas
// move, some count twice: then the engine decides.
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

// mustMeet tells whether Cruise Control rejects any proposal that violates a goal of the hard kind. Of one that runs elsewhere, nobody knows.
func (p *planner) mustMeet(goal v1beta1.Goal) bool {
	return deployment.IsManaged(p.Cluster) && deployment.HasGoal(p.Cluster, nil, goal)
}

// EmptiedByHand are the brokers of the spec that stay empty as long as the operation exists with which a person has emptied them.
func EmptiedByHand(f Facts) []int32 {
	p := newPlanner(f)
	others, _ := p.notEmptiedByHand()
	return slices.DeleteFunc(p.brokerIDs(), func(id int32) bool { return slices.Contains(others, id) })
}

// notEmptiedByHand are the brokers of the spec that Cruise Control gives replicas to, and the operation that has emptied another one.
func (p *planner) notEmptiedByHand() (ids []int32, emptier string) {
	for _, id := range p.brokerIDs() {
		if by := p.emptiedByHand(v1beta1.RemoveBrokers, p.present(id)); by != nil && p.isNearlyEmpty(id) {
			emptier = by.Name
			continue
		}
		ids = append(ids, id)
	}
	return ids, emptier
}

// widest is a topic with the most replicas of a partition, and how many those are. A partition that is being reassigned has more than it
// will have.
func (p *planner) widest() (topic string, replicas int) {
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

// addBrokers moves data to new brokers, and back to brokers that were put back into the spec while they were being emptied.
func (p *planner) addBrokers() {
	var targets []target
	for _, id := range p.brokerIDs() {
		t, runs := p.running(id)
		if !runs || !p.Kafka.Serves(id) || p.isBeingEmptied(v1beta1.RemoveBrokers, t) {
			continue
		}
		t.undo = p.undo(v1beta1.AddBrokers, t)
		switch _, keepsCrashing := p.Away[id]; {
		case t.undo == "" && !p.isUnfilled(t):
		case keepsCrashing:
			p.wait(CodeArriving, "%s has gone down again and again, and gets data when it has run for some minutes", named([]target{t}))
		default:
			targets = append(targets, t)
		}
	}
	p.fulfil(wish{kind: v1beta1.AddBrokers, targets: targets, why: "waiting for data", hold: p.holdForArrivals})
}

// isBeingEmptied tells whether an operation still moves everything away from it, even one that is being cancelled.
func (p *planner) isBeingEmptied(kind v1beta1.OperationType, t target) bool {
	for _, op := range p.operations {
		if !op.isFinished() && op.does(kind, t) {
			return true
		}
	}
	return false
}

// isUnfilled tells whether a broker is new and has not been filled, or has lost its data to others while it was away.
func (p *planner) isUnfilled(t target) bool {
	last := p.last(v1beta1.AddBrokers, t)
	switch {
	case p.wasGivenUp(t, last):
		return !p.staysEmpty(v1beta1.AddBrokers, t)
	case last != nil:
		return p.isStillDue(last, t)
	case p.isFirstSpec() || !p.isNearlyEmpty(t.broker):
		return false
	}
	return !p.staysEmpty(v1beta1.AddBrokers, t)
}

// staysEmpty tells whether a person has emptied a broker or a volume, and says how to fill it.
func (p *planner) staysEmpty(fill v1beta1.OperationType, t target) bool {
	by := p.emptiedByHand(opposite[fill], t)
	if by != nil {
		p.wait(CodeEmptiedByHand, "operation %s has moved the replicas off %s; to move data back, delete that operation, or create %s",
			by.Name, named([]target{t}), p.hint(fill, []target{t}))
	}
	return by != nil
}

// wasGivenUp tells whether the replicas of a broker were created again elsewhere, and it was not filled since. A repair can fail over
// its last replica.
func (p *planner) wasGivenUp(t target, filled *operation) bool {
	return slices.ContainsFunc(p.after(filled), func(op *operation) bool {
		givesUp := op.ours && op.isForBrokersDown() || !op.ours && !outage.IsRepaired(p.Cluster) // then that is how people give a broker up
		isForAll := op.Spec.Type == v1beta1.FixOfflineReplicas && givesUp && filled.allowsAnother()
		return (isForAll || op.wasCreatedFor(v1beta1.FixOfflineReplicas, t)) && op.isFinished() && op.hasMoved()
	}) && p.isNearlyEmpty(t.broker)
}

// isFirstSpec tells whether the spec is still the one that the cluster was created with. Then no broker was added, and Kafka
// itself spreads new topics over all brokers.
func (p *planner) isFirstSpec() bool {
	return p.Cluster.Generation <= 1 && cluster.Adjustments(p.Cluster) == ""
}

// emptiedByHand is a person's operation that emptied a broker or a volume that stays.
func (p *planner) emptiedByHand(kind v1beta1.OperationType, t target) *operation {
	for _, op := range slices.Backward(p.operations) {
		switch {
		case !op.ours && op.does(kind, t) && op.hasDoneMost():
			return op
		case op.hasDone(v1beta1.AddBrokers, t):
			return nil // it has been filled since
		}
	}
	return nil
}

// holdForArrivals waits for brokers that are starting, so that one operation can fill all of them.
func (p *planner) holdForArrivals() (code, message string) {
	if arriving := p.arriving(); len(arriving) > 0 {
		return CodeArriving, fmt.Sprintf("Koperator first gives %s up to %s to start", named(arriving), patience)
	}
	return "", ""
}

func (p *planner) automation() v1beta1.Automation { return cluster.Automation(p.Cluster) }

// automationPath is where the spec has the automation, and automationName the last part of that.
func (p *planner) automationPath() string {
	_, path := cluster.AutomationAndPath(p.Cluster)
	return path
}

func (p *planner) automationName() string {
	return strings.TrimPrefix(p.automationPath(), "cruiseControl.")
}

func (p *planner) isBuiltIn() bool { return cluster.Engine(p.Cluster) == v1beta1.EngineBuiltIn }

// fixOfflineReplicas creates replicas again on other brokers: those of brokers that have been away for too long, and those of failed
// volumes. Those of other brokers come back with them.
func (p *planner) fixOfflineReplicas() {
	p.forgetOldRepairs()
	repair := wish{kind: v1beta1.FixOfflineReplicas, isRepeated: true}
	if repair.targets = p.lost(); len(repair.targets) > 0 {
		repair.why = "down for too long"
		created := len(p.plan.Create)
		p.fulfil(repair)
		for _, creation := range p.plan.Create[created:] {
			creation.Operation.Annotations[v1beta1.AnnotationBrokersDown] = "true"
		}
		if len(p.plan.Create) > created || slices.ContainsFunc(repair.targets, p.mayBeRepaired) {
			return // that operation is for failed volumes, too
		}
	}
	if cancelled := p.cancelledRepair(); cancelled != nil {
		p.reportFailed(cancelled)
		return // the repair of a volume would move what a person wants to stay
	}
	repair.targets, repair.why, repair.hold = p.offline(), "replicas offline because a volume failed", p.holdForVolume
	p.fulfil(repair)
}

// cancelledRepair is one that a person has cancelled, and whose broker is still away; nil if there is none. For how long does not matter:
// that time begins anew whenever this program starts.
func (p *planner) cancelledRepair() *operation {
	for _, id := range p.brokerIDs() {
		if op := p.sparedBy(id); op != nil && p.replicas[id] > 0 && p.covering(v1beta1.FixOfflineReplicas, p.present(id)) == nil {
			return op
		}
	}
	return nil
}

// sparedBy is the last repair of a broker that is away, if a person has cancelled it.
func (p *planner) sparedBy(id int32) *operation {
	if _, away := p.Away[id]; !away {
		return nil
	}
	if last := p.last(v1beta1.FixOfflineReplicas, p.present(id)); last != nil && last.hasMissed() && last.Status.Phase == v1beta1.OperationCancelled {
		return last
	}
	return nil
}

// Spared are the brokers of the spec that are away, and whose repair a person has cancelled.
func Spared(f Facts) []int32 {
	p := newPlanner(f)
	return slices.DeleteFunc(p.brokerIDs(), func(id int32) bool { return p.sparedBy(id) == nil })
}

// reportStuck says what a person can do if a reassignment holds up a repair. An operation that still executes stops its own ones.
func (p *planner) reportStuck() {
	repair := p.covering(v1beta1.FixOfflineReplicas, target{})
	if repair == nil || slices.ContainsFunc(p.operations, func(op *operation) bool { return deployment.WorksFor(op.Status.Phase) }) {
		return
	}
	if why := outage.WhyStuck(p.Kafka); why != "" {
		p.wait(CodeStuck, "operation %s waits, because %s", repair.Name, why)
	}
}

// mayBeRepaired is false for a broker whose repair has failed, over a single copy perhaps. A cancelled one does not count: the repair of a
// volume would move what a person wants to stay.
func (p *planner) mayBeRepaired(t target) bool {
	last := p.last(v1beta1.FixOfflineReplicas, t)
	return last == nil || last.Status.Phase != v1beta1.OperationFailed || p.covering(v1beta1.FixOfflineReplicas, t) != nil
}

// forgetOldRepairs withdraws operations for replicas that are back by now, if they have failed or wait for a person: the next outage is
// another one.
func (p *planner) forgetOldRepairs() {
	offline := p.offline()
	isOffline := func(t target) bool {
		_, away := p.Away[t.broker]
		return away || slices.ContainsFunc(offline, func(o target) bool { return o.broker == t.broker })
	}
	for _, op := range p.operations {
		isIdle := op.hasMissed() || op.isLive() && op.Status.Phase == v1beta1.OperationAwaitingApproval
		switch {
		case !op.ours || op.Spec.Type != v1beta1.FixOfflineReplicas || !isIdle:
		case !slices.ContainsFunc(op.targets, isOffline):
			p.withdraw(op, "online again: "+named(op.targets))
		case op.Status.Phase == v1beta1.OperationFailed && p.isAnotherOutage(op):
			p.withdraw(op, "a broker has gone down or come back, so the repair is tried anew")
		}
	}
}

// isAnotherOutage tells whether a broker was lost after the repair of its volume had failed, or is back after its own repair had failed.
// The time of an outage alone cannot tell: it begins anew whenever this program starts.
func (p *planner) isAnotherOutage(failed *operation) bool {
	return slices.ContainsFunc(failed.targets, func(t target) bool {
		since, away := p.Away[t.broker]
		if failed.isForBrokersDown() {
			return !away
		}
		return p.isGivenUp(t.broker) && failed.Status.CompletionTime != nil && since.After(failed.Status.CompletionTime.Time)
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
	return CodeOffline, fmt.Sprintf("unless they come back within %s, Koperator creates them again on other brokers", after)
}

// lost are the brokers of the spec with data that have been away for too long.
func (p *planner) lost() []target {
	var targets []target
	for _, id := range p.brokerIDs() {
		since, away := p.Away[id]
		if !away || p.replicas[id] == 0 || p.Kafka.Serves(id) { // one that keeps crashing is away also while it runs
			continue
		}
		if left := since.Add(outage.Limit(p.Cluster, outage.DefaultForBroker)).Sub(p.Now); left > 0 {
			p.again(left)
			continue
		}
		targets = append(targets, p.present(id))
	}
	return targets
}

// isGivenUp tells whether a broker has been away for so long that nobody waits for it any more.
func (p *planner) isGivenUp(id int32) bool {
	since, away := p.Away[id]
	return away && p.Now.Sub(since) >= outage.Limit(p.Cluster, outage.DefaultForBroker)
}

// isDead is isGivenUp for a broker that does not even run for a moment.
func (p *planner) isDead(id int32) bool { return p.isGivenUp(id) && !p.Kafka.Serves(id) }

// present is a broker in its present life.
func (p *planner) present(id int32) target {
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
			targets = append(targets, p.present(id))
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

package plan

import (
	"cmp"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// operation is an existing CruiseControlOperation with its parsed targets.
type operation struct {
	*v1beta1.CruiseControlOperation
	targets []target
	// incarnations maps each target's incarnation to the operation that it undoes. places holds the targets without their UIDs.
	incarnations map[target]string
	places       map[target]bool
	// ours is true if this planner created the operation for this KafkaCluster.
	ours bool
	// withdrawn is true if the planner withdrew the operation in this pass or an earlier one.
	withdrawn bool
}

// knownOperations are the operations that move data in this cluster, the oldest first.
func (p *planner) knownOperations() []*operation {
	var operations []*operation
	for _, op := range p.Operations {
		if op.Spec.ClusterRef.Name != p.Cluster.Name || op.Spec.DryRun {
			continue
		}
		known := &operation{
			CruiseControlOperation: op, targets: targetsOf(op), incarnations: map[target]string{}, places: map[target]bool{}, withdrawn: isWithdrawn(op),
			ours: op.Labels[v1beta1.LabelOrigin] == v1beta1.OriginPlanner && belongsTo(op, p.Cluster),
		}
		p.recognize(known)
		for _, t := range known.targets {
			known.incarnations[t.incarnation()], known.places[t.place()] = t.undo, true
		}
		operations = append(operations, known)
	}
	slices.SortFunc(operations, func(a, b *operation) int { return oldestFirst(a.CruiseControlOperation, b.CruiseControlOperation) })
	return operations
}

// recognize identifies a planner operation that has lost LabelOrigin or AnnotationTargets by its name, a hash of its targets. A user's
// copy has a different name, as does an operation for a previous broker with the same ID.
func (p *planner) recognize(op *operation) {
	isStripped := op.Labels[v1beta1.LabelOrigin] == "" || op.ours && op.Annotations[v1beta1.AnnotationTargets] == ""
	if !isStripped || !metav1.IsControlledBy(op, p.Cluster) {
		return
	}
	targets := slices.Clone(op.targets)
	for i, t := range targets {
		targets[i].uid = cmp.Or(t.uid, p.uidOf(t))
	}
	follows := func(before *v1beta1.CruiseControlOperation) bool {
		return op.Name == p.nameAfter(string(before.UID), op.Spec.Type, targets)
	}
	if op.Name == p.nameAfter("", op.Spec.Type, targets) || slices.ContainsFunc(p.Operations, follows) {
		op.ours, op.targets = true, targets
	}
}

// oldestFirst breaks ties by sequence number, because creation timestamps have a resolution of one second.
func oldestFirst(a, b *v1beta1.CruiseControlOperation) int {
	return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(sequenceOf(a), sequenceOf(b)), cmp.Compare(a.Name, b.Name))
}

// sequenceOf is zero for manual operations.
func sequenceOf(op *v1beta1.CruiseControlOperation) int {
	number, _ := strconv.Atoi(op.Annotations[v1beta1.AnnotationSequence])
	return number
}

func (o *operation) isFinished() bool { return o.Status.Phase.IsFinished() }

// isLive reports whether the operation is neither finished, withdrawn nor cancelled.
func (o *operation) isLive() bool { return !o.isFinished() && !o.withdrawn && !o.Spec.Cancel }

// isUnsuccessful reports whether the operation failed or a user cancelled it.
func (o *operation) isUnsuccessful() bool {
	return !o.withdrawn && o.isFinished() && o.Status.Phase != v1beta1.OperationSucceeded
}

// allowsAnother reports whether the planner may create the next operation for the same targets. o is nil if there was none.
func (o *operation) allowsAnother() bool {
	return o == nil || o.withdrawn || o.Status.Phase == v1beta1.OperationSucceeded
}

// isUnsuccessfulRemoval reports whether the operation ended without draining its brokers or volumes.
func (o *operation) isUnsuccessfulRemoval() bool {
	return o.isUnsuccessful() && (o.Spec.Type == v1beta1.RemoveBrokers || o.Spec.Type == v1beta1.RemoveDisks)
}

// isForBrokersDown reports whether the operation evacuates all failed brokers, regardless of its targets.
func (o *operation) isForBrokersDown() bool {
	return o.Annotations[v1beta1.AnnotationBrokersDown] != ""
}

// hasBegun is false while the operation has done nothing.
func (o *operation) hasBegun() bool {
	switch o.Status.Phase {
	case "", v1beta1.OperationPending, v1beta1.OperationQueued:
		return o.Status.Task != nil || o.Status.StartTime != nil
	}
	return true
}

// hasMoved reports whether any attempt may have moved data, according to the status.
func (o *operation) hasMoved() bool {
	if progress := o.Status.Progress; progress != nil && (progress.DataMoved > 0 || progress.PartitionsFinished > 0) {
		return true
	}
	return o.Status.Phase == v1beta1.OperationSucceeded || o.wasTriedBefore()
}

// wasTriedBefore reports whether a previous attempt was submitted. Its progress is unknown.
func (o *operation) wasTriedBefore() bool {
	return slices.ContainsFunc(o.Status.History, func(a v1beta1.OperationAttempt) bool {
		return a.Start != nil && (o.Status.Task == nil || a.Attempt != o.Status.Task.Attempt)
	})
}

// hasDoneMost reports whether the operation succeeded, was cancelled near its end, or may have failed on its last replica. Only the
// last attempt's progress is known.
func (o *operation) hasDoneMost() bool {
	const most = 75 // percent
	if o.Status.Phase == v1beta1.OperationCancelled && !o.wasTriedBefore() {
		return o.Status.Progress != nil && o.Status.Progress.Percent >= most
	}
	return o.isFinished() && o.hasMoved()
}

// does reports whether the operation has this type and affects the target. Some types affect all brokers.
func (o *operation) does(kind v1beta1.OperationType, t target) bool {
	isForAll := kind == v1beta1.RebalanceDisks || kind == v1beta1.FixOfflineReplicas
	return o.Spec.Type == kind && (isForAll || o.places[t.place()])
}

// hasDone reports whether the operation has this type, affects the target and has succeeded.
func (o *operation) hasDone(kind v1beta1.OperationType, t target) bool {
	return o.Status.Phase == v1beta1.OperationSucceeded && o.does(kind, t)
}

// wasCreatedFor reports whether the planner created the operation, with this type, for this incarnation of the target.
func (o *operation) wasCreatedFor(kind v1beta1.OperationType, t target) bool {
	_, isFor := o.incarnations[t.incarnation()]
	return isFor && o.ours && o.Spec.Type == kind
}

// isWithin reports whether all of the operation's targets are still wanted.
func (o *operation) isWithin(wanted map[target]bool) bool {
	for incarnation := range o.incarnations {
		if !wanted[incarnation] {
			return false
		}
	}
	return true
}

// failure returns the operation's error message.
func (o *operation) failure() string {
	message := ""
	if o.Status.Task != nil {
		message = o.Status.Task.ErrorMessage
	}
	if failed := meta.FindStatusCondition(o.Status.Conditions, v1beta1.ConditionFailed); failed != nil {
		message = cmp.Or(message, failed.Message)
	}
	if o.Status.Summary != nil {
		message = cmp.Or(message, o.Status.Summary.Message)
	}
	return cmp.Or(message, "no reason given")
}

// purpose describes an operation in status messages.
func purpose(kind v1beta1.OperationType, targets []target) string {
	switch kind {
	case v1beta1.AddBrokers, v1beta1.RebalanceDisks:
		return "moves data to " + named(targets)
	case v1beta1.RemoveBrokers, v1beta1.RemoveDisks:
		return "moves all replicas off " + named(targets)
	}
	return "recreates the offline replicas of " + named(targets) + " on other brokers"
}

// covering is the operation that takes care of a target already, or will; nil if there is none.
func (p *planner) covering(kind v1beta1.OperationType, t target) *operation {
	for _, op := range p.operations {
		if op.isLive() && op.does(kind, t) {
			return op
		}
	}
	return nil
}

// last returns the planner's latest operation of a type for this incarnation of the target.
func (p *planner) last(kind v1beta1.OperationType, t target) *operation {
	for _, op := range slices.Backward(p.operations) {
		if op.wasCreatedFor(kind, t) {
			return op
		}
	}
	return nil
}

// after returns the operations created after op, or all of them if op is nil.
func (p *planner) after(op *operation) []*operation {
	return p.operations[slices.Index(p.operations, op)+1:]
}

// isSuperseded reports whether a later operation has done what this one failed to do.
func (p *planner) isSuperseded(failed *operation, t target) bool {
	return slices.ContainsFunc(p.after(failed), func(op *operation) bool { return op.hasDone(failed.Spec.Type, t) })
}

// isRebalancedManually reports whether a user has rebalanced onto a broker or volume since an operation was created.
func (p *planner) isRebalancedManually(kind v1beta1.OperationType, t target, since *operation) bool {
	return slices.ContainsFunc(p.after(since), func(op *operation) bool { return !op.ours && op.hasDone(kind, t) })
}

// isStillDue reports whether the planner withdrew a rebalance onto the target, and no manual operation has replaced it.
func (p *planner) isStillDue(fill *operation, t target) bool {
	return fill.withdrawn && !p.isRebalancedManually(fill.Spec.Type, t, fill)
}

// opposite maps each type that rebalances onto a target to the type that drains it.
var opposite = map[v1beta1.OperationType]v1beta1.OperationType{
	v1beta1.AddBrokers:     v1beta1.RemoveBrokers,
	v1beta1.RebalanceDisks: v1beta1.RemoveDisks,
}

// undo is the UID of the operation that moved data off a broker or a volume before it was put back into the spec. It is empty
// if there is none, or if another operation has moved data back.
func (p *planner) undo(kind v1beta1.OperationType, t target) string {
	var removal *operation
	for _, op := range p.operations { // the last one may have followed another, and moved nothing itself
		if op.wasCreatedFor(opposite[kind], t) && (op.hasMoved() || !op.isFinished()) {
			removal = op
		}
	}
	if removal == nil || !removal.isFinished() || p.isRebalancedManually(kind, t, removal) {
		return ""
	}
	uid := string(removal.UID)
	for _, op := range p.operations {
		if op.ours && !op.withdrawn && op.Spec.Type == kind && op.incarnations[t.incarnation()] == uid {
			return ""
		}
	}
	return uid
}

// withdrawUnwanted withdraws operations whose brokers or volumes have returned to the spec or left it. That includes failed removals,
// so that removing the broker or volume again starts a new attempt.
func (p *planner) withdrawUnwanted() {
	for _, op := range p.operations {
		if !op.ours || !op.isLive() && !op.isUnsuccessfulRemoval() || !op.DeletionTimestamp.IsZero() {
			continue
		}
		if why := p.unwanted(op); why != "" {
			p.withdraw(op, why)
		}
	}
}

// withdrawAll withdraws all of Koperator's unfinished operations, because no engine is left to run them.
func (p *planner) withdrawAll() {
	for _, op := range p.operations {
		isOurs := op.ours || op.Labels[v1beta1.LabelOrigin] != "" && belongsTo(op, p.Cluster)
		if isOurs && op.isLive() && op.DeletionTimestamp.IsZero() {
			removed := "Cruise Control"
			if op.Status.Engine == v1beta1.EngineBuiltIn {
				removed = "rebalancing"
			}
			p.withdraw(op, removed+" was removed from the spec")
		}
	}
}

func (p *planner) withdraw(op *operation, why string) {
	op.withdrawn = true
	p.plan.Withdraw = append(p.plan.Withdraw, Withdrawal{Operation: op.CruiseControlOperation, Delete: !op.hasBegun(), Why: why})
}

// unwanted says why an operation is no longer needed; empty if it is.
func (p *planner) unwanted(op *operation) string {
	var changed []target
	for _, t := range op.targets {
		isWanted := true
		switch op.Spec.Type {
		case v1beta1.AddBrokers, v1beta1.RebalanceDisks:
			isWanted = p.inSpec(t)
		case v1beta1.RemoveBrokers:
			isWanted = !p.inSpec(t)
		case v1beta1.RemoveDisks:
			// A removed broker is drained as a whole.
			isWanted = !p.inSpec(t) && p.inSpec(target{broker: t.broker})
		}
		if !isWanted {
			changed = append(changed, t)
		}
	}
	switch {
	case len(changed) == 0:
		return p.whyStalled(op)
	case p.inSpec(changed[0]):
		return "back in the spec: " + named(changed)
	}
	return "removed from the spec: " + named(changed)
}

// whyStalled names the dead brokers that block an operation that also has live targets. The live targets get a new operation.
func (p *planner) whyStalled(op *operation) string {
	if !op.isLive() || op.Spec.Type != v1beta1.AddBrokers && op.Spec.Type != v1beta1.RemoveDisks || p.Kafka == nil {
		return ""
	}
	dead := slices.DeleteFunc(slices.Clone(op.targets), func(t target) bool { return !p.isDead(t.broker) })
	if len(dead) == 0 || len(dead) == len(op.targets) {
		return ""
	}
	return "down for too long: " + named(dead)
}

// reportOwn reports the planner's unfinished operations, and its failed rebalances onto new brokers and volumes.
func (p *planner) reportOwn() {
	for _, op := range p.operations {
		switch {
		case !op.ours:
		case !op.isFinished():
			p.report(op)
		case op.Status.Phase == v1beta1.OperationFailed && !op.withdrawn && p.isOutstanding(op):
			p.reportFailed(op)
		}
	}
}

// isOutstanding reports whether a target of a failed AddBrokers or RebalanceDisks still exists and still needs replicas.
func (p *planner) isOutstanding(failed *operation) bool {
	kind := failed.Spec.Type
	if kind != v1beta1.AddBrokers && kind != v1beta1.RebalanceDisks {
		return false
	}
	return slices.ContainsFunc(failed.targets, func(t target) bool {
		return p.isSame(t) && p.last(kind, t) == failed && p.covering(kind, t) == nil && !p.isSuperseded(failed, t)
	})
}

// report adds a wait that describes an unfinished operation.
func (p *planner) report(op *operation) {
	doing := purpose(op.Spec.Type, op.targets)
	switch {
	case !op.DeletionTimestamp.IsZero(), op.withdrawn, op.Spec.Cancel:
		p.wait(CodeWithdrawing, "operation %s, which %s, is being cancelled", op.Name, doing)
	case op.Status.Phase == v1beta1.OperationAwaitingApproval:
		p.wait(CodeApproval, "operation %s, which %s, needs approval: copy its status.proposal.hash to spec.approvedProposal", op.Name, doing)
	default:
		p.wait(CodeMoving, "operation %s %s (%s)", op.Name, doing, cmp.Or(op.Status.Phase, v1beta1.OperationPending))
	}
}

// reportFailed says that an operation is not repeated, and what to do.
func (p *planner) reportFailed(op *operation) {
	p.kept[op.Name] = true
	how := "failed: " + op.failure()
	if op.Status.Phase != v1beta1.OperationFailed {
		how = "was cancelled"
	}
	p.wait(CodeFailed, "operation %s, which %s, %s; delete it to retry", op.Name, purpose(op.Spec.Type, op.targets), how)
}

// deleteOld deletes finished operations of the planner, the oldest first. It keeps the last ones and those that are needed.
func (p *planner) deleteOld() {
	var finished []*operation
	for _, op := range p.operations {
		if op.ours && op.isFinished() && op.DeletionTimestamp.IsZero() {
			finished = append(finished, op)
		}
	}
	excess := len(finished) - history
	for _, op := range finished {
		if excess > 0 && !p.isNeeded(op) {
			p.plan.Delete = append(p.plan.Delete, op.CruiseControlOperation)
			excess--
		}
	}
}

// isNeeded reports whether deleting an operation would make the planner rebalance onto a target twice, forget to move data back, or
// repeat a failure.
func (p *planner) isNeeded(op *operation) bool {
	if p.kept[op.Name] || op.isForBrokersDown() && op.hasMoved() && len(p.Away) > 0 {
		return true
	}
	for _, t := range op.targets {
		if !p.isSame(t) {
			continue
		}
		if op.Spec.Type == v1beta1.FixOfflineReplicas && p.last(op.Spec.Type, t) == op && p.isNearlyEmpty(t.broker) {
			return true
		}
		for fill, empty := range opposite {
			if op.Spec.Type == fill && p.last(fill, t) == op || op.Spec.Type == empty && p.undo(fill, t) == string(op.UID) {
				return true
			}
		}
	}
	return false
}

// belongsTo also holds for an operation that was restored from a backup, which drops owners.
func belongsTo(op metav1.Object, kc *v1beta1.KafkaCluster) bool {
	return metav1.GetControllerOf(op) == nil || metav1.IsControlledBy(op, kc)
}

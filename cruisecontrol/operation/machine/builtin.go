package machine

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/rebalancer"
	"koperator.dev/koperator/internal/placement"
	"koperator.dev/koperator/internal/reconcile"
)

// The built-in engine shares the queue, approval, the grant, throttles, retries and verification with Cruise Control. It has no remote
// process to follow, so it has its own, shorter handlers for the phases in this file, and skips the others.

var builtInHandlers = map[v1beta1.OperationPhase]func(*machine){
	v1beta1.OperationPending:          (*machine).pending,
	v1beta1.OperationQueued:           (*machine).queued,
	v1beta1.OperationProposing:        (*machine).proposingBuiltIn,
	v1beta1.OperationAwaitingApproval: (*machine).awaitingApproval,
	v1beta1.OperationSubmitting:       (*machine).submittingBuiltIn,
	v1beta1.OperationExecuting:        (*machine).executingBuiltIn,
	v1beta1.OperationCleaning:         (*machine).cleaningBuiltIn,
	v1beta1.OperationVerifying:        (*machine).verifying,
	v1beta1.OperationBackingOff:       (*machine).backingOff,
}

func builtInNeeds(op *v1beta1.CruiseControlOperation, record *Record, throttled bool) Needs {
	switch op.Status.Phase {
	case v1beta1.OperationProposing:
		return Needs{Kafka: true, Grant: !op.Spec.DryRun}
	case v1beta1.OperationSubmitting:
		return Needs{Kafka: wantsThrottle(op, record), Throttles: wantsThrottle(op, record)}
	case v1beta1.OperationExecuting:
		return Needs{Kafka: true, AllLogDirs: movesData(op), Throttles: !throttled && mayHaveThrottle(op, record)}
	case v1beta1.OperationCleaning:
		return Needs{Kafka: true, AllLogDirs: movesData(op), Throttles: record != nil && record.Throttle != nil}
	case v1beta1.OperationVerifying:
		brokers, _ := brokersWithVolumes(op)
		return Needs{Kafka: true, LogDirs: brokers}
	}
	return Needs{}
}

// movesData is false for a demotion, which has to work while a broker is too slow to report its log directories.
func movesData(op *v1beta1.CruiseControlOperation) bool { return op.Spec.Type != v1beta1.DemoteBrokers }

func (m *machine) isBuiltIn() bool { return m.status.Engine == v1beta1.EngineBuiltIn }

// rebalancerFacts returns the built-in engine's input. A manually drained broker receives replicas only if the operation names it.
func (m *machine) rebalancerFacts() rebalancer.Facts {
	f := rebalancer.Facts{Kafka: m.Kafka, LogDirs: m.LogDirs, Volumes: m.Cluster.Volumes}
	for _, id := range m.Cluster.Destinations {
		if !slices.Contains(m.Emptied, id) || slices.Contains(m.spec().Brokers, id) || slices.Contains(m.spec().DestinationBrokers, id) {
			f.Destinations = append(f.Destinations, id)
		}
	}
	for _, id := range union(slices.Collect(maps.Keys(m.Kafka.Brokers)), m.Cluster.Destinations) {
		if !m.Kafka.Serves(id) && !m.isExpected(id) {
			f.Failed = append(f.Failed, id)
		}
	}
	return f
}

// isRefused fails an operation that has no proposal, or waits if the cause will pass.
func (m *machine) isRefused(err error) bool {
	var refusal *placement.Refusal
	switch {
	case !errors.As(err, &refusal):
		return false
	case refusal.Reason == placement.BrokerUnavailable, m.awaitsCapacity(refusal.Reason):
		m.say("%s", refusal.Message)
		m.stepAside(whileBusy)
	default:
		m.task().ErrorClass, m.task().ErrorMessage = string(refusal.Reason), reconcile.Shorten(refusal.Message, maxErrorMessage)
		m.end(v1beta1.OperationFailed, string(refusal.Reason), "%s", refusal.Message)
	}
	m.no(v1beta1.ConditionProposalReady, string(refusal.Reason), "%s", refusal.Message)
	return true
}

// awaitsCapacity reports whether a volume that is being added or expanded may lift a refusal.
func (m *machine) awaitsCapacity(reason placement.Reason) bool {
	lacksCapacity := reason == placement.NotEnoughRoom || reason == placement.TooFewVolumes
	return lacksCapacity && (m.Cluster.Grows || m.rebalancerFacts().HasUnmountedVolume())
}

// proposingBuiltIn reads the log directories, makes the proposal, and records it.
func (m *machine) proposingBuiltIn() {
	if _, ok := answered[KeepRecord](m); ok {
		m.planned()
		return
	}
	if m.leaves() || m.cannotPropose() {
		return
	}
	a, ok := answered[ReadLogDirs](m)
	if !ok && movesData(m.Operation) {
		m.do(ReadLogDirs{slices.DeleteFunc(slices.Sorted(maps.Keys(m.Kafka.Brokers)), func(id int32) bool { return !m.Kafka.Serves(id) })})
		return
	}
	m.LogDirs = a.LogDirs
	if f := m.rebalancerFacts(); !m.lacksVolumes(f, a.Err) {
		proposal, err := m.proposalFor(f)
		if !m.isRefused(err) {
			m.record(f, proposal)
		}
	}
}

// cannotPropose waits for whatever would make a proposal wrong or outdated.
func (m *machine) cannotPropose() bool {
	switch {
	case m.Cluster.Ending:
		m.wait(whileBusy, "the KafkaCluster is being deleted")
	case m.Kafka == nil:
		m.waitForKafka()
	case m.isRefused(m.checkBrokers()), m.failsOnUnknownBroker():
	case !m.spec().DryRun && len(m.Kafka.Reassignments) > 0:
		m.waitForReassignments(whileEnding)
	case !m.Disturbed.IsFree():
		m.waitForHolder(m.Disturbed)
		m.step.After = min(max(m.Now.Sub(m.Disturbed.Since), whileMoving), whileBusy) // most holders release the grant quickly
	case m.awaitsBroker():
		m.stepAside(whileBusy)
	case m.awaitsReplacement():
	default:
		return false
	}
	return true
}

// mayBeGone reports whether the brokers and volumes of the operation are known to have existed.
func (m *machine) mayBeGone() bool {
	origin := m.Operation.Labels[v1beta1.LabelOrigin]
	return origin != "" && origin != v1beta1.OriginAlerts || len(m.status.History) > 0
}

// checkBrokers refuses an id that is a typo, instead of waiting for that broker.
func (m *machine) checkBrokers() error {
	brokers, _ := brokersWithVolumes(m.Operation)
	f := m.rebalancerFacts()
	for _, id := range slices.Concat(brokers, m.spec().Brokers, m.spec().DestinationBrokers) {
		if !m.mayBeGone() && !f.Knows(id) {
			return &placement.Refusal{Reason: placement.UnknownBroker, Message: fmt.Sprintf("the cluster has no broker %d: create the operation with the ID of an existing broker", id)}
		}
	}
	return nil
}

// lacksVolumes waits until all possible destinations have reported their volumes. It also gives broker-manager time to uncordon a broker
// or volume that was just put back into the spec.
func (m *machine) lacksVolumes(f rebalancer.Facts, err error) bool {
	isUnresponsive := func(id int32) bool {
		isRemoved := m.spec().Type == v1beta1.RemoveBrokers && slices.Contains(m.spec().Brokers, id)
		return m.Kafka.Serves(id) && f.LogDirs[id] == nil && !isRemoved
	}
	fills := m.spec().Type == v1beta1.AddBrokers || m.spec().Type == v1beta1.RebalanceDisks
	switch {
	case err != nil && slices.ContainsFunc(f.Destinations, isUnresponsive):
		m.say("waiting until all brokers report their log directories: %v", err)
		m.stepAside(whileBusy)
	case fills && f.HasCordonedVolume() && m.status.StartTime != nil && m.Now.Sub(m.status.StartTime.Time) < uncordonTime:
		m.wait(whileMoving, "waiting until all volumes in the spec are uncordoned")
	default:
		return false
	}
	return true
}

// proposalFor keeps an approved proposal for as long as it can be executed. A new one would differ as soon as a partition has grown.
func (m *machine) proposalFor(f rebalancer.Facts) (rebalancer.Proposal, error) {
	if r := m.Record; r != nil && r.Engine == v1beta1.EngineBuiltIn && r.Hash == m.spec().ApprovedProposal {
		if left := rebalancer.Resume(f, m.spec(), r.Moves); len(left) > 0 {
			return rebalancer.Proposal{Hash: r.Hash, Moves: left}, nil
		}
	}
	request := rebalancer.Request{Spec: m.spec(), MayBeGone: m.mayBeGone()}
	if m.spec().Topics != nil {
		request.IsNamed = m.namedTopics()
	}
	return rebalancer.Propose(f, request)
}

// record puts a proposal into the status and persists it.
func (m *machine) record(f rebalancer.Facts, proposal rebalancer.Proposal) {
	t := m.task()
	t.ErrorClass, t.ErrorMessage = "", ""
	shown := proposal.Status()
	shown.ComputedAt, shown.Report = *timeOf(m.Now), RecordName(m.Operation.UID)
	m.status.Proposal = shown
	m.yes(v1beta1.ConditionProposalReady, "Planned", "%s", describe(shown))
	if len(proposal.Moves) == 0 && !m.spec().DryRun {
		t.Outcome = outcomeNothingToDo
		m.to(v1beta1.OperationVerifying)
		return
	}
	record := Record{
		Engine: v1beta1.EngineBuiltIn, Attempt: t.Attempt, Retries: m.status.Retries, Restarts: m.status.Restarts, Hash: proposal.Hash, Moves: proposal.Moves,
	}
	if last := m.Record; last != nil {
		record.Throttle, record.MovedBefore = last.Throttle, last.MovedBefore+rebalancer.Next(f, m.spec(), last.Moves).Bytes.Done
	}
	m.Record = &record
	m.noteApproval(m.approval(record.Hash, record.Moves, 0))
	m.do(KeepRecord{record})
}

// hasProposal reports whether the record has the moves of this attempt.
func (m *machine) hasProposal() bool {
	r := m.Record
	return r != nil && r.Engine == v1beta1.EngineBuiltIn && r.Attempt == m.task().Attempt && !r.MovesLost
}

// submittingBuiltIn takes the finalizer and the grant. Nothing is changed in Kafka before the phase Executing is written.
func (m *machine) submittingBuiltIn() {
	_, hasTried := answered[TakeGrant](m)
	switch {
	case m.leaves():
	case !m.hasProposal(), !m.isStillApproved(), hasTried && !m.Granted:
		m.to(v1beta1.OperationQueued)
	case m.awaitsThrottle():
		m.stepAside(whileWaiting)
	case !m.hasFinalizer():
		m.say("preparing the execution")
		m.durably(Protect{})
	case !m.Granted:
		m.takeGrant()
	default:
		t := m.task()
		t.IntentAt, t.SubmittedAt, t.ExecutingSince, t.ExecutedProposal = microTimeOf(m.Now), timeOf(m.Now), timeOf(m.Now), m.Record.Hash
		m.to(v1beta1.OperationExecuting)
		m.say("%s", describe(m.status.Proposal))
	}
}

// executingBuiltIn works out what is left of the proposal, and sends one batch.
func (m *machine) executingBuiltIn() {
	_, hasTried := answered[TakeGrant](m)
	var step rebalancer.Step
	if m.Kafka != nil && m.hasProposal() {
		step = rebalancer.Next(m.rebalancerFacts(), m.spec(), m.Record.Moves)
		m.starting = step.Batch.Reassign
		m.showProgress(step)
	}
	switch {
	case m.cancelled():
		m.abort(stopCancelled, "")
	case !m.hasProposal(), m.Cluster.Engine == "", m.Cluster.Ending, hasTried && !m.Granted:
		m.abort(stopChanged, "")
	case !m.Granted: // this process has just started
		m.takeGrant()
	case m.Kafka == nil:
		m.wait(whileEnding, "waiting for Kafka: %v", m.KafkaError)
		m.no(v1beta1.ConditionExecuting, "Unreachable", "Kafka is unreachable")
	case step.IsDone():
		m.finish(step)
	case interruption(&m.Facts) != "":
		m.abort(stopInterrupted, interruption(&m.Facts))
	case m.adjustsThrottle():
	default:
		m.send(step)
	}
}

// abort ends the attempt. Cleaning cancels what is running.
func (m *machine) abort(reason, message string) {
	t := m.task()
	t.StopReason, t.ErrorMessage = reason, reconcile.Shorten(message, maxErrorMessage)
	m.endAttempt(outcomeStopped, nil)
}

// finish ends an attempt that has nothing left to do. If it has dropped moves, the next one proposes what is still needed.
func (m *machine) finish(step rebalancer.Step) {
	switch {
	case step.Dropped == "":
		m.endAttempt(outcomeCompleted, nil)
	case m.Now.Sub(m.lastAdvance()) < metadataLag: // a reassignment that has just ended can look like that of another client
		m.wait(whileMoving, "%s", step.Dropped)
	default:
		m.abort(stopBlocked, step.Dropped)
	}
}

// send sends the batch, but never without the throttle. A blocked attempt ends after blockedTime to release the grant.
func (m *machine) send(step rebalancer.Step) {
	a, isSent := answered[Send](m)
	if !isSent && m.tuningError == "" && !step.Batch.IsEmpty() {
		m.do(Send{step.Batch})
		return
	}
	problem := cmp.Or(m.tuningError, orElseText(a.Err, ""))
	isBlocked := step.Running == 0 && (problem != "" || step.Batch.IsEmpty())
	problem = cmp.Or(problem, step.Blocked)
	p := m.status.Progress
	switch {
	case isBlocked && m.Now.Sub(m.lastAdvance()) > blockedTime:
		m.abort(stopBlocked, problem)
	case isBlocked:
		m.wait(m.pollInterval(), "%s", cmp.Or(m.tuningError, "waiting: "+problem))
		m.no(v1beta1.ConditionExecuting, "Blocked", "%s", problem)
	case step.Running == 0 && m.Now.Sub(m.lastAdvance()) > stalledAfter:
		m.abort(stopBlocked, "Kafka accepts the reassignments, but does not execute them")
	default:
		p.PartitionsInProgress = int32(min(int64(step.Running+step.Batch.Size()), int64(p.PartitionsTotal-p.PartitionsFinished)))
		m.yes(v1beta1.ConditionExecuting, p.Phase, "the built-in engine is executing the proposal")
		m.wait(m.pollInterval(), "%s", describeProgress(p))
		if m.checkStalled(p); problem != "" {
			m.say("%s; %s", m.message, problem)
		}
	}
}

// pollInterval is longer in a large cluster, where each pass reads more from every broker.
func (m *machine) pollInterval() time.Duration {
	const partitionsPerInterval = 20_000
	return min(whileMoving*time.Duration(1+len(m.Kafka.Partitions)/partitionsPerInterval), whileBusy)
}

// showProgress weighs the work as for Cruise Control: a MiB, a replica and ten leaders count the same.
func (m *machine) showProgress(step rebalancer.Step) {
	phase := "InterBroker"
	switch {
	case !step.Reassignments.IsComplete():
	case !step.DiskMoves.IsComplete(), step.Leaders.Total == 0 && step.DiskMoves.Total > 0:
		phase = "IntraBroker"
	case step.Leaders.Total > 0:
		phase = "Leadership"
	}
	p := m.progress(phase)
	before := *p
	p.DataMoved, p.DataTotal, p.PartitionsInProgress = step.Bytes.Done, step.Bytes.Total, int32(step.Running)
	if isMeasured(&m.Facts) {
		p.DataMoved, p.DataTotal = m.Copies.Copied, m.Copies.Total
	}
	p.PartitionsFinished, p.PartitionsTotal = int32(step.Reassignments.Done+step.DiskMoves.Done), int32(step.Reassignments.Total+step.DiskMoves.Total)
	p.LeadersFinished, p.LeadersTotal = int32(step.Leaders.Done), int32(step.Leaders.Total)
	m.noteProgress(p, &before,
		part{float64(p.DataTotal) / megabyte, float64(p.DataMoved) / megabyte},
		part{float64(p.PartitionsTotal), float64(p.PartitionsFinished)},
		part{0.1 * float64(p.LeadersTotal), 0.1 * float64(p.LeadersFinished)})
}

// cleaningBuiltIn cancels the attempt's own moves and removes its throttle.
func (m *machine) cleaningBuiltIn() {
	switch {
	case m.Kafka == nil:
		m.unclean("Unreachable", "waiting for Kafka: %v", m.KafkaError)
	case m.movesBetweenBrokers(), m.cancelsDiskMoves(), m.isStillThrottled():
		m.step.After = min(m.step.After, m.pollInterval())
	default:
		m.cleaned()
	}
}

// cancelsDiskMoves waits for a move that Kafka refuses to cancel, because it ends by itself.
func (m *machine) cancelsDiskMoves() bool {
	if m.Record == nil {
		return false
	}
	cancel := rebalancer.CancelDiskMoves(m.rebalancerFacts(), m.Record.Moves)
	switch a, isSent := answered[Send](m); {
	case cancel.IsEmpty():
		return false
	case !isSent:
		m.do(Send{cancel})
	case a.Err != nil:
		m.unclean("Moving", "waiting until replicas have moved between volumes: %v", a.Err)
	default:
		m.unclean("Cancelling", "cancelling the moves between volumes")
	}
	return true
}

// retry begins the next attempt at once if this one has made progress. Otherwise it counts against the limit.
func (m *machine) retry(why string) {
	if p := m.status.Progress; m.isBuiltIn() && p != nil && p.PartitionsFinished > 0 {
		m.task().ErrorMessage = reconcile.Shorten(why, maxErrorMessage)
		m.again(v1beta1.OperationQueued, m.Now)
		return
	}
	m.tryAgain(why)
}

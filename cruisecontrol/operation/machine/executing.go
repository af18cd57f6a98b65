package machine

import (
	"errors"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/client"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// executing tracks an execution to its end, and applies throttle and concurrency changes.
func (m *machine) executing() {
	switch {
	case m.cancelled():
		m.stop(stopCancelled)
	case m.exceedsApproval():
		m.task().ErrorMessage = reconcile.Shorten(m.Record.Excess, maxErrorMessage)
		m.stop(stopExcess)
		m.say("stopping the execution: %s", m.Record.Excess)
	case m.isUnreachable() && m.adjustsThrottle():
	case m.isLost():
	case m.fetchesPlan():
	case m.isExecuted() && interruption(&m.Facts) != "":
		m.task().ErrorMessage = interruption(&m.Facts)
		m.stop(stopInterrupted)
		m.say("stopping the execution: %s", m.task().ErrorMessage)
	case m.adjustsConcurrency(), m.adjustsThrottle():
	default:
		m.follow()
	}
}

// isUnreachable reports whether Cruise Control cannot be queried. Kafka continues the current batch regardless.
func (m *machine) isUnreachable() bool { return m.Cluster.Instance == "" || m.Seen.Err != nil }

// isLost reports whether Cruise Control cannot be asked about the task, or has restarted and forgotten it.
func (m *machine) isLost() bool {
	t := m.task()
	switch {
	case m.Cluster.Instance != "" && t.Instance != "" && m.Cluster.Instance != t.Instance, m.hasEnded():
		m.endAttempt(outcomeRestarted, nil)
	case m.Cluster.Instance == "":
		m.wait(whileBusy, "Cruise Control is not running; Kafka finishes the reassignments in progress")
		m.no(v1beta1.ConditionExecuting, reasonNotRunning, "%s", m.message)
	case m.Seen.Err != nil:
		m.wait(whileBusy, "Cruise Control is unreachable (%s): %v", unreachableAdvice, m.Seen.Err)
		m.set(v1beta1.ConditionExecuting, "Unknown", reasonOf(m.Seen.Err), "%s", m.message)
	default:
		return false
	}
	return true
}

// unreachableAdvice tells the user how to unblock an operation that holds the grant. No timeout would be safe: even if Kafka is idle
// now, an unreachable Cruise Control may start its next batch.
const unreachableAdvice = "node restarts are blocked too; if this persists, restart Cruise Control, or remove spec.cruiseControl if it is permanently gone"

const reasonNotRunning = "NotRunning"

// hasEnded reports whether Cruise Control has not been running for longer than it takes to restart. Its task is lost in any case, and it may
// itself wait for a broker that waits for this operation.
func (m *machine) hasEnded() bool {
	c := meta.FindStatusCondition(m.status.Conditions, v1beta1.ConditionExecuting)
	return m.Cluster.Instance == "" && c != nil && c.Reason == reasonNotRunning && m.Now.Sub(c.LastTransitionTime.Time) > restartTime
}

// follow decides by the state of the task.
func (m *machine) follow() {
	t := m.task()
	switch {
	case m.Seen.Task != nil && m.Seen.Task.Status == client.TaskActive:
		m.planning()
	case m.isExecuted(), m.Seen.Task != nil && m.Seen.Task.Status == client.TaskInExecution:
		t.CompletedSeenAt = nil
		m.advance()
		m.stopIfStuck()
	case m.Seen.Task == nil && !m.Seen.Complete:
		m.wait(whileBusy, "Cruise Control's task list is truncated")
	case m.Seen.Task == nil:
		m.endAttempt(outcomeTaskLost, nil)
	case m.Seen.Task.Status == client.TaskCompletedWithError:
		m.do(m.fetch())
	case m.Seen.Task.Status == client.TaskCompleted:
		m.completed(outcomeCompleted)
	default:
		m.wait(whileBusy, "Cruise Control's task is %s", m.Seen.Task.Status)
	}
}

// isExecuted reports whether Cruise Control is executing this operation, and not another one.
func (m *machine) isExecuted() bool {
	e, t := m.Seen.Executor, m.task()
	if e == nil || e.Phase == client.NoTaskInProgress {
		return false
	}
	return t.UserTaskID != "" && e.TriggeredUserTaskID == client.TaskID(t.UserTaskID) || t.CorrelationID != "" && tokenOf(e) == t.CorrelationID
}

// completed believes Cruise Control only when it says so twice: a task can look completed for a moment before its execution.
func (m *machine) completed(outcome string) {
	t := m.task()
	switch {
	case t.CompletedSeenAt == nil:
		t.CompletedSeenAt = microTimeOf(m.Seen.At)
		m.wait(whileEnding+time.Second, "Cruise Control reports completion; checking again to confirm")
	case m.Seen.At.Sub(t.CompletedSeenAt.Time) < whileEnding:
		m.wait(whileEnding, "Cruise Control reports completion; checking again to confirm")
	default:
		m.endAttempt(outcome, nil)
	}
}

const planningAgain = "Cruise Control is recomputing the proposal before executing it"

// planning waits for the plan of the task.
func (m *machine) planning() {
	t := m.task()
	m.progress("Planning")
	m.no(v1beta1.ConditionExecuting, "Planning", "%s", planningAgain)
	if m.Now.Sub(t.SubmittedAt.Time) > proposalDeadline {
		m.yes(v1beta1.ConditionStalled, "Planning", "Cruise Control has computed no proposal within %s: if it does not stop, restart it", proposalDeadline)
		m.stop(stopDeadline)
		return
	}
	m.wait(whileEnding, planningAgain) // poll often, to stop an unapproved proposal early
}

// fetchesPlan asks for the plan that is executed. It may differ from that of the dry run, and cleaning up needs to know what it
// moves.
func (m *machine) fetchesPlan() bool {
	t := m.task()
	a, ok := answered[Fetch](m)
	if ok {
		m.fetched(a)
		return true
	}
	// Cruise Control returns a result only for the task's exact request. A restored record, which has no hash, has lost that request.
	asksAgain := m.Record != nil && m.Record.Hash != "" && (m.lacksMoves() || m.Record.Hash != t.ExecutedProposal)
	if m.Answer != nil || t.ExecutedProposal != "" && !asksAgain || m.Seen.Task == nil || m.Seen.Task.Status == client.TaskActive {
		return false
	}
	m.do(m.fetch())
	return true
}

// exceedsApproval reports whether this attempt does more than was approved.
func (m *machine) exceedsApproval() bool {
	return m.Record != nil && m.Record.Excess != "" && m.Record.Attempt == m.task().Attempt
}

// lacksMoves reports whether the record has lost its plan.
func (m *machine) lacksMoves() bool { return m.Record != nil && m.Record.MovesLost }

func (m *machine) fetch() Fetch {
	t := m.task()
	return Fetch{Request: m.recordedRequest(), Token: t.CorrelationID, Task: client.TaskID(t.UserTaskID)}
}

func (m *machine) fetched(a Answer) {
	var failure *client.Error
	failed := m.Seen.Task != nil && m.Seen.Task.Status == client.TaskCompletedWithError
	switch {
	case a.Err == nil && a.Plan.Result != nil && failed:
		m.endAttempt(outcomeStopped, &client.Error{Class: "ExecutionStopped", Message: "Cruise Control stopped the execution early"})
	case a.Err == nil && a.Plan.Result != nil:
		m.executes(a.Plan.Result)
	case errors.As(a.Err, &failure) && failed && isTaskFailure(failure):
		m.endAttempt(outcomeFailed, failure)
	case errors.As(a.Err, &failure) && failed && failure.Class == client.TaskLost:
		m.endAttempt(outcomeStopped, &client.Error{Class: "ExecutionStopped", Message: "Cruise Control stopped the execution, or could not compute the proposal"})
	case errors.As(a.Err, &failure) && failure.Class == client.TaskLost && m.Seen.Task != nil && m.Seen.Task.Status == client.TaskCompleted:
		m.completed(outcomeCompleted) // the plan is lost, but Kafka shows what has moved
	default:
		// The next pass asks again. Nothing else depends on the plan.
		m.followWithoutPlan()
	}
}

// isTaskFailure reports whether the task itself failed, rather than the request for its result.
func isTaskFailure(failure *client.Error) bool {
	switch failure.Class {
	case client.Unreachable, client.Unauthorized, client.Overload, client.TaskLost, client.BrokenAnswer, client.InvalidRequest:
		return false
	}
	return true
}

// executes records the executing plan and compares it with the approved one, because Cruise Control has recomputed it.
func (m *machine) executes(plan *client.Plan) {
	t := m.task()
	t.ExecutedProposal = plan.Hash()
	if m.status.Proposal == nil { // the status was lost
		m.status.Proposal = m.proposal(plan)
	}
	if m.Record != nil && m.Record.Hash == t.ExecutedProposal && m.Record.Attempt == t.Attempt {
		if m.lacksMoves() {
			record := *m.Record
			record.Moves, record.MovesLost = movesOf(plan), false
			m.do(KeepRecord{record})
		}
		return
	}
	computedAt := m.status.Proposal.ComputedAt
	m.status.Proposal = m.proposal(plan)
	m.status.Proposal.ComputedAt = computedAt
	m.do(KeepRecord{m.recordOf(plan)})
}

// followWithoutPlan tracks an execution whose plan could not be fetched.
func (m *machine) followWithoutPlan() {
	if m.adjustsThrottle() {
		return
	}
	if m.isExecuted() {
		m.advance()
		return
	}
	m.wait(whileBusy, "fetching the executing proposal from Cruise Control: %v", m.Answer.Err)
}

// stopIfStuck stops an execution that has stalled, and that Cruise Control would never end. It waits until all replicas of a
// partition are in sync, even if Kafka has ended the reassignment, and gives up only when a destination is gone.
func (m *machine) stopIfStuck() {
	switch {
	case m.Now.Sub(m.lastAdvance()) <= stalledAfter:
	case m.lacksSources():
		m.stop(stopNoCopy)
	case m.awaitsSources():
		m.stop(stopSourceDown)
	case m.Record != nil && m.spec().Type != v1beta1.RebalanceDisks && m.needsFailedVolume(targets(m.Record.Moves)):
		m.stop(stopVolumeFailed)
	}
}

// needsFailedVolume reports whether one of the wanted replicas is on a volume that has failed.
func (m *machine) needsFailedVolume(wanted map[kafka.TopicPartition][]int32) bool {
	return m.partition(func(p *kafka.Partition) bool {
		return m.hasFailedVolume(p, wanted[kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}])
	}) != nil
}

// lacksSources reports whether none of the operation's remaining reassignments has a replica to copy from.
func (m *machine) lacksSources() bool {
	moving := m.ownReassignments()
	return len(moving) > 0 && len(m.withSource(moving)) == 0
}

// awaitsSources reports whether none of the partitions that still move has a leader.
func (m *machine) awaitsSources() bool {
	moving := map[kafka.TopicPartition]bool{}
	for _, r := range m.ownReassignments() {
		moving[r.TopicPartition] = true
	}
	return len(moving) > 0 && m.partition(func(p *kafka.Partition) bool {
		return p.Leader >= 0 && moving[kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}]
	}) == nil
}

// withSource returns the reassignments that have a replica to copy from, or will once a broker is back. Kafka uses a failed volume
// again only after a broker restart, and until then can neither finish nor cancel a reassignment from it.
func (m *machine) withSource(moving []kafka.Reassignment) []kafka.Reassignment {
	lost := map[kafka.TopicPartition]bool{}
	for i := range m.Kafka.Partitions {
		p := &m.Kafka.Partitions[i]
		isDown := func(id int32) bool { return !m.Kafka.Serves(id) }
		lost[kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}] = p.Leader < 0 && len(p.Offline) > 0 && !slices.ContainsFunc(p.Offline, isDown)
	}
	return slices.DeleteFunc(slices.Clone(moving), func(r kafka.Reassignment) bool { return lost[r.TopicPartition] })
}

// stop ends the attempt early.
func (m *machine) stop(why string) {
	m.task().StopReason = why
	m.to(v1beta1.OperationStopping)
	m.say("stopping the execution: %s", strings.ToLower(why))
}

// stopping repeats the stop request until the execution ends, because Cruise Control ignores it while planning.
func (m *machine) stopping() {
	t := m.task()
	switch {
	case m.isLost():
		return
	case m.isExecuted(), m.Seen.Task != nil && (m.Seen.Task.Status == client.TaskInExecution || m.Seen.Task.Status == client.TaskActive):
		t.CompletedSeenAt = nil
		m.askToStop()
	case m.Seen.Task == nil && !m.Seen.Complete:
		m.wait(whileBusy, "Cruise Control's task list is truncated")
	case m.Seen.Task == nil, m.Seen.Task.Status == client.TaskCompletedWithError:
		m.endAttempt(outcomeStopped, nil)
	default:
		m.completed(outcomeStopped)
	}
}

// askToStop stops what is executed, if it is this operation.
func (m *machine) askToStop() {
	t := m.task()
	m.no(v1beta1.ConditionExecuting, "Stopping", "Cruise Control was asked to stop: %s", t.StopReason)
	if m.isExecuted() && (t.StopAskedAt == nil || m.Now.Sub(t.StopAskedAt.Time) >= whileBusy) {
		t.StopAskedAt = microTimeOf(m.Now)
		m.do(Stop{Token: stopToken(m.Operation.UID, t.Attempt)})
		return
	}
	m.wait(whileBusy, "waiting until Cruise Control has stopped (%s)", t.StopReason)
	m.adjustsThrottle() // Cruise Control lets moves between volumes finish
}

// recovering lets Kafka finish the batch that Cruise Control left behind.
func (m *machine) recovering() {
	switch {
	case (m.cancelled() || m.exceedsApproval()) && !m.mayStillExecute():
		m.to(v1beta1.OperationCleaning)
		return
	case interruption(&m.Facts) != "" && !m.mayStillExecute():
		m.task().StopReason, m.task().ErrorMessage = stopInterrupted, interruption(&m.Facts)
		m.to(v1beta1.OperationCleaning)
		return
	case m.adjustsThrottle():
		return
	case m.awaitsCruiseControl():
		return
	case m.Kafka == nil:
		m.waitForKafka()
		return
	}
	moving := m.ownReassignments()
	if len(moving) > 0 && m.mayFinish(moving) {
		m.wait(whileBusy, "Cruise Control stopped or restarted; Kafka is still reassigning %d partitions", len(moving))
		noteGain(m.status.Progress, m.Copies)
		m.checkStalled(m.status.Progress)
		return
	}
	m.to(v1beta1.OperationCleaning)
}

// awaitsCruiseControl waits until a restarted Cruise Control responds. If none is running, recovery relies on Kafka alone.
func (m *machine) awaitsCruiseControl() bool {
	switch {
	case m.Cluster.Instance == "":
		return false
	case m.mayStillExecute():
		m.wait(whileBusy, "waiting for Cruise Control, which is unreachable (%s): %v", unreachableAdvice, m.Seen.Err)
	case m.Seen.Err != nil, m.Seen.Monitor.Phase == client.MonitorLoading, m.Seen.Monitor.Phase == client.MonitorNotStarted:
		return m.awaitsStart()
	default:
		return false
	}
	return true
}

// mayStillExecute reports whether an unreachable process may have the task. A cleanup would not stop its next batch.
func (m *machine) mayStillExecute() bool {
	return m.Cluster.Instance != "" && m.Seen.Err != nil && !m.isReplaced()
}

// isReplaced reports whether the running process cannot have the task. A different instance is no proof: a Pod can report a restart so
// late that the new process received the request.
func (m *machine) isReplaced() bool {
	t := m.task()
	isYounger := t.IntentAt != nil && m.Cluster.InstanceSince.After(t.IntentAt.Time)
	followsAPod := m.Cluster.External && t.Instance != ""
	return m.Cluster.Instance != t.Instance && (isYounger || followsAPod)
}

// awaitsStart waits a few minutes from the end of the attempt. Cruise Control loads from Kafka, perhaps from a broker that needs the grant.
func (m *machine) awaitsStart() bool {
	c := meta.FindStatusCondition(m.status.Conditions, v1beta1.ConditionExecuting)
	if c == nil || m.Now.Sub(c.LastTransitionTime.Time) > restartTime {
		return false
	}
	m.wait(whileBusy, "waiting for Cruise Control, which has restarted and is not ready yet")
	return true
}

// mayFinish reports whether an orphaned batch can complete, however slowly: every destination broker and volume is online, and every
// partition has a replica to copy from.
func (m *machine) mayFinish(moving []kafka.Reassignment) bool {
	wanted := map[kafka.TopicPartition][]int32{}
	for _, r := range moving {
		if slices.ContainsFunc(r.Target(), func(id int32) bool { return !m.Kafka.Serves(id) }) {
			return false
		}
		wanted[r.TopicPartition] = r.Target()
	}
	left := int32(len(moving))
	if m.status.Leftovers == nil || left < m.status.Leftovers.Reassignments {
		m.status.Leftovers = &v1beta1.OperationLeftovers{Reassignments: left}
		m.noteAdvance()
	}
	return len(m.withSource(moving)) == len(moving) && !m.awaitsSources() && !m.needsFailedVolume(wanted)
}

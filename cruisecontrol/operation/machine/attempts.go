package machine

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/client"
	"koperator.dev/koperator/internal/reconcile"
)

// Outcomes of an attempt.
const (
	outcomeCompleted   = "Completed"
	outcomeNothingToDo = "NothingToDo"
	outcomeIncomplete  = "Incomplete"
	outcomeStopped     = "Stopped"
	outcomeFailed      = "Failed"
	outcomeTaskLost    = "TaskLost"
	outcomeRestarted   = "Restarted"
)

// Reasons for stopping an attempt early.
const (
	stopCancelled = "Cancelled"
	stopDeadline  = "Deadline"
	// stopChanged: the cluster changed just before the execution.
	stopChanged = "Changed"
	// stopNoThrottle: Kafka did not apply the throttle. Stopping releases the grant.
	stopNoThrottle = "NoThrottle"
	// stopExcess: Cruise Control does more than was approved.
	stopExcess = "Excess"
	// stopRemoved: Cruise Control was taken out of the spec.
	stopRemoved = "CruiseControlRemoved"
	// stopNoCopy: the remaining partitions have no replica to copy from.
	stopNoCopy = "NoCopy"
	// stopSourceDown: the remaining partitions are on brokers that are down. Stopping releases the grant.
	stopSourceDown = "SourceDown"
	// stopVolumeFailed: the plan needs a volume that has failed, and the next one will not.
	stopVolumeFailed = "VolumeFailed"
	// stopInterrupted: a FixOfflineReplicas goes first.
	stopInterrupted = "Interrupted"
	// stopBlocked: the built-in engine cannot make the moves that are left.
	stopBlocked = "Blocked"
)

// endAttempt records the attempt's outcome and starts the cleanup.
func (m *machine) endAttempt(outcome string, failure *client.Error) {
	t := m.task()
	t.Outcome = outcome
	if failure != nil {
		m.failedWith(failure)
	}
	m.no(v1beta1.ConditionExecuting, outcome, "the attempt has ended")
	if c := meta.FindStatusCondition(m.status.Conditions, v1beta1.ConditionStalled); c != nil && c.Reason == reasonNotCatchingUp {
		m.no(v1beta1.ConditionStalled, outcome, "the attempt has ended")
	}
	m.to(v1beta1.OperationCleaning)
	if outcome == outcomeRestarted {
		m.to(v1beta1.OperationRecovering)
		m.say("Cruise Control stopped or restarted while executing the proposal")
	}
}

func (m *machine) failedWith(failure *client.Error) {
	t := m.task()
	t.ErrorClass, t.ErrorMessage = string(failure.Class), reconcile.Shorten(failure.Message, maxErrorMessage)
}

// closeAttempt adds the attempt to the history.
func (m *machine) closeAttempt() {
	t := m.task()
	if t.Outcome == "" && t.SubmittedAt == nil {
		return // nothing was submitted
	}
	attempt := v1beta1.OperationAttempt{
		Attempt: t.Attempt, UserTaskID: t.UserTaskID, Start: t.SubmittedAt, End: timeOf(m.Now), Outcome: t.Outcome, ErrorClass: t.ErrorClass,
		Message: reconcile.Shorten(t.ErrorMessage, maxSummary),
	}
	if t.StopReason != "" && attempt.Message == "" {
		attempt.Message = t.StopReason
	}
	m.status.History = append(m.status.History, attempt)
	if n := len(m.status.History); n > maxHistory {
		m.status.History = m.status.History[n-maxHistory:]
	}
}

// again begins another attempt, which waits until at. Its number has never been used.
func (m *machine) again(phase v1beta1.OperationPhase, at time.Time) {
	m.closeAttempt()
	t := m.task()
	m.status.Task = &v1beta1.OperationTask{
		Attempt: t.Attempt + 1, ErrorClass: t.ErrorClass, ErrorMessage: t.ErrorMessage, IncludeRecentlyRemoved: t.IncludeRecentlyRemoved,
	}
	m.status.RetryAt = timeOf(at)
	m.status.Progress = nil
	m.to(phase)
	if phase == v1beta1.OperationBackingOff {
		m.say("%s", m.nextAttempt())
	}
}

func (m *machine) nextAttempt() string {
	return fmt.Sprintf("attempt %d begins at %s: %s", m.task().Attempt, clock(m.status.RetryAt.Time), m.task().ErrorMessage)
}

// tryAgain begins another attempt later, or gives up. The attempt counts as a retry, or as a restart of Cruise Control.
func (m *machine) tryAgain(why string) {
	t := m.task()
	if t.ErrorMessage == "" {
		t.ErrorMessage = reconcile.Shorten(why, maxErrorMessage)
	}
	if t.Outcome == outcomeRestarted || t.Outcome == outcomeTaskLost {
		if m.status.Restarts >= restartLimit {
			m.end(v1beta1.OperationFailed, "RestartLimit", "Cruise Control lost the task %d times: %s", restartLimit+1, why)
			return
		}
		m.status.Restarts++
		m.again(v1beta1.OperationBackingOff, m.Now.Add(backOff(m.status.Restarts)))
		return
	}
	if m.status.Retries >= retryLimit {
		m.end(v1beta1.OperationFailed, "RetryLimit", "%s (after %d attempts)", why, retryLimit+1)
		return
	}
	m.status.Retries++
	m.again(v1beta1.OperationBackingOff, m.Now.Add(backOff(m.status.Retries)))
}

// backOff is the time before a retry.
func backOff(retry int32) time.Duration {
	pause := firstRetry
	for range retry - 1 {
		pause = min(2*pause, lastRetry)
	}
	return pause
}

// backingOff waits for the next attempt.
func (m *machine) backingOff() {
	if !m.isFree() {
		return
	}
	switch {
	case m.cancelled():
		m.endCancelled()
	case m.status.RetryAt != nil && m.Now.Before(m.status.RetryAt.Time):
		m.wait(m.status.RetryAt.Sub(m.Now), "%s", m.nextAttempt())
	default:
		m.status.RetryAt = nil
		m.to(v1beta1.OperationQueued)
	}
}

// isFree releases the grant and the finalizer, which only a running attempt may hold, and reports whether both are gone.
func (m *machine) isFree() bool {
	switch {
	case !m.hasFinalizer():
		return true
	case !m.Released:
		m.do(ReleaseGrant{})
	default:
		m.do(Unprotect{})
	}
	return false
}

// end moves the operation to a terminal phase, whose handler releases the grant and the finalizer.
func (m *machine) end(phase v1beta1.OperationPhase, reason, format string, args ...any) {
	m.closeAttempt()
	m.to(phase)
	m.say(format, args...)
	m.conclude(reason)
}

// conclude sets the completion time and the terminal conditions.
func (m *machine) conclude(reason string) {
	m.status.CompletionTime, m.status.RetryAt = timeOf(m.Now), nil
	complete, failed := metav1.ConditionTrue, metav1.ConditionFalse
	if m.status.Phase == v1beta1.OperationFailed {
		complete, failed = metav1.ConditionFalse, metav1.ConditionTrue
	}
	m.set(v1beta1.ConditionComplete, complete, reason, "%s", m.message)
	m.set(v1beta1.ConditionFailed, failed, reason, "%s", m.message)
}

func (m *machine) endCancelled() {
	m.end(v1beta1.OperationCancelled, "Cancelled", "cancelled; completed reassignments are not reverted")
}

// finished records how the operation ended, and releases the grant and the finalizer.
func (m *machine) finished() {
	m.message = m.conditionMessage(v1beta1.ConditionComplete)
	switch {
	case m.Record != nil && m.Record.Finished != m.status.Phase:
		record := *m.Record
		record.Finished, record.Message = m.status.Phase, reconcile.Shorten(m.message, maxSummary)
		m.do(KeepRecord{record})
	case m.hasFinalizer() && !m.Released:
		m.do(ReleaseGrant{})
	case m.hasFinalizer():
		m.do(Unprotect{})
	}
}

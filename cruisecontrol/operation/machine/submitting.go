package machine

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/client"
	"koperator.dev/koperator/internal/grant"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/schedule"
)

// submitting starts the execution. It first persists the token that identifies the task.
func (m *machine) submitting() {
	if a, ok := answered[Submit](m); ok {
		m.submitted(a)
		return
	}
	if m.task().IntentAt != nil {
		m.adopting()
		return
	}
	switch {
	case m.cancelled():
		m.task().StopReason = stopCancelled
		m.endAttempt(outcomeStopped, nil)
	case m.adoptsOrphan():
	case m.isObstructed():
		m.rollBack()
	case m.hasMissedThrottle():
		t := m.task()
		t.StopReason, t.ErrorMessage = stopNoThrottle, cmp.Or(t.ErrorMessage, "Kafka did not apply the throttle in time")
		m.endAttempt(outcomeStopped, nil)
	case !m.isFresh(), !m.isStillApproved():
		m.to(v1beta1.OperationSettling)
		m.rollBack()
	case !m.hasFinalizer():
		m.say("preparing the execution")
		m.durably(Protect{}) // after a crash, no earlier phase would release the grant or remove the throttle
	case !m.Granted:
		m.takeGrant()
	case m.waitsForThrottle():
	default:
		m.submit()
	}
}

// rollBack undoes the preparations, so that a blocked operation does not block others.
func (m *machine) rollBack() {
	switch {
	case m.hasFinalizer():
		m.task().StopReason = stopChanged
		m.endAttempt(outcomeStopped, nil)
	case m.status.Phase == v1beta1.OperationSubmitting:
		m.task().ErrorMessage = reconcile.Shorten(m.message, maxErrorMessage)
		m.status.RetryAt = timeOf(m.Now.Add(obstructedPause))
		m.to(v1beta1.OperationQueued)
		m.wait(obstructedPause, "%s", m.task().ErrorMessage)
	}
}

// isFresh reports whether the plan is still good for the cluster as it is.
func (m *machine) isFresh() bool {
	p, r := m.status.Proposal, m.Record
	planned := p != nil && r != nil && r.Attempt == m.task().Attempt && r.Hash == p.Hash && !r.MovesLost
	return planned && m.isSettled() && !m.isPlanOld() && m.status.ChangedAt.Before(microTimeOf(p.ComputedAt.Time))
}

func (m *machine) isPlanOld() bool {
	return m.status.Proposal != nil && m.Now.Sub(m.status.Proposal.ComputedAt.Time) > planAge
}

// isStillApproved reports whether the plan may be executed, although the spec has changed since it was made.
func (m *machine) isStillApproved() bool {
	return m.approval(m.Record.Hash, m.Record.Moves, m.Record.DataMB).ok
}

// isObstructed reports whether anything blocks the submission.
func (m *machine) isObstructed() bool {
	what := "Obstructed"
	switch {
	case !m.Granted && (m.Cluster.Problem != "" || m.Ahead != ""), !schedule.IsOpen(m.Windows, m.Now):
		m.to(v1beta1.OperationQueued)
		return true
	case m.Kafka == nil:
		m.waitForKafka()
	case m.awaitsBroker(), m.awaitsReplacement():
		what = "BrokerDown"
	case m.Cluster.Instance == "" || m.Seen.Err != nil:
		m.wait(whileBusy, "waiting for Cruise Control: %s", orElseText(m.Seen.Err, "it is not running"))
	case m.Seen.Executor.Phase != client.NoTaskInProgress:
		what = string(client.Busy)
		m.wait(whileWaiting, "waiting until Cruise Control has finished another execution (%s)", executes(m.Seen.Executor))
	case len(m.Kafka.Reassignments) > 0:
		what = string(client.ForeignReassignment)
		m.waitForReassignments(whileWaiting)
	case m.ThrottlesError != nil:
		m.wait(whileBusy, "%s", m.unreadThrottles())
	case m.awaitsThrottle():
		what = reasonForeignThrottle
	default:
		return false
	}
	m.no(v1beta1.ConditionExecuting, what, "%s", m.message)
	return true
}

func orElseText(err error, otherwise string) string {
	if err == nil {
		return otherwise
	}
	return err.Error()
}

// executes names the current execution for a message.
func executes(e *client.ExecutorState) string {
	switch {
	case e.TriggeredSelfHealingTaskID != "":
		return "self-healing " + e.TriggeredSelfHealingTaskID
	case e.TriggeredTaskReason != "":
		return e.TriggeredTaskReason
	}
	return string(e.Phase)
}

func partitionsOf(reassignments []kafka.Reassignment) string {
	const most = 5
	var names []string
	for i := range reassignments[:min(len(reassignments), most)] {
		names = append(names, reassignments[i].String())
	}
	if more := len(reassignments) - most; more > 0 {
		return fmt.Sprintf("%s and %d more partitions", strings.Join(names, ", "), more)
	}
	return strings.Join(names, ", ")
}

// takeGrant takes the grant of the cluster, or waits for its holder.
func (m *machine) takeGrant() {
	a, ok := answered[TakeGrant](m)
	if !ok {
		m.do(TakeGrant{What: string(m.spec().Type)})
		return
	}
	m.waitForHolder(a.Grant)
}

func (m *machine) waitForHolder(g grant.Grant) {
	m.wait(whileBusy, "waiting for %s (%s since %s)", g.Holder, g.What, clock(g.Since))
	m.no(v1beta1.ConditionExecuting, "DisruptionInProgress", "%s", m.message)
}

// waitsForThrottle sets the throttle, if one is wanted: data moves only once it is there.
func (m *machine) waitsForThrottle() bool {
	if !wantsThrottle(m.Operation, m.Record) {
		return false
	}
	acts, problem := m.setsThrottle()
	if problem != "" {
		m.task().ErrorMessage = reconcile.Shorten(problem, maxErrorMessage)
		m.wait(whilePlanning, "%s", problem)
	}
	return acts || problem != ""
}

// hasMissedThrottle reports whether the plan has grown too old while the operation had the grant and tried to set the throttle.
func (m *machine) hasMissedThrottle() bool {
	return m.isPlanOld() && m.Granted && wantsThrottle(m.Operation, m.Record) && m.Throttles != nil &&
		!throttleChange(&m.Facts, nil).IsApplied(m.Throttles.config())
}

// submit sends the request, once the intent is written.
func (m *machine) submit() {
	t := m.task()
	t.CorrelationID, t.Instance, t.IntentAt = executionToken(m.Operation.UID, t.Attempt), m.Cluster.Instance, microTimeOf(m.Now)
	m.status.RetryAt, t.ErrorMessage = nil, ""
	m.say("sent to Cruise Control")
	m.durably(Submit{Request: m.recordedRequest(), Token: t.CorrelationID})
}

// recordedRequest returns the current attempt's request, identical on every call.
func (m *machine) recordedRequest() Request {
	if m.Record == nil {
		return Request{Spec: m.spec(), Brokers: Brokers{IncludeRemoved: m.task().IncludeRecentlyRemoved, SharesRacks: m.Cluster.SharesRacks}}
	}
	return Request{Spec: m.spec(), Brokers: m.Record.Brokers, Concurrency: m.Record.Concurrency}
}

func (m *machine) submitted(a Answer) {
	t := m.task()
	var failure *client.Error
	switch {
	case a.Err == nil:
		m.adopt(a.Plan.TaskID)
		m.say("sent to Cruise Control: %s", describe(m.status.Proposal))
		if a.Plan.Result != nil {
			m.executes(a.Plan.Result)
		}
	case !errors.As(a.Err, &failure), failure.UserTaskID == "" && !failure.NotRegistered():
		m.wait(whilePlanning, "checking whether Cruise Control has received the operation: %v", a.Err)
	case failure.UserTaskID != "" && !isTaskFailure(failure):
		m.adopt(failure.UserTaskID) // only the response was lost
	default:
		// Nothing is executing: the task does not exist or has failed.
		t.UserTaskID = string(failure.UserTaskID)
		m.endAttempt(outcomeFailed, failure)
	}
}

// adopting looks for the task of a request whose answer was lost.
func (m *machine) adopting() {
	t := m.task()
	if a, ok := answered[Find](m); ok {
		m.searched(a)
		return
	}
	switch {
	case m.Cluster.Instance == "" && m.Now.Sub(t.IntentAt.Time) > restartTime:
		m.endAttempt(outcomeRestarted, nil)
	case m.Cluster.Instance == "":
		m.wait(whileBusy, "waiting for Cruise Control, to check whether it has received the operation")
	case m.Cluster.Instance != t.Instance && t.Instance != "":
		m.endAttempt(outcomeRestarted, nil)
	case m.Seen.Err != nil:
		m.wait(whileBusy, "checking whether Cruise Control has received the operation (%s): %v", unreachableAdvice, m.Seen.Err)
	case tokenOf(m.Seen.Executor) == t.CorrelationID && m.Seen.Executor.TriggeredUserTaskID != "":
		m.adopt(m.Seen.Executor.TriggeredUserTaskID)
	default:
		m.do(Find{Type: m.spec().Type})
	}
}

func (m *machine) searched(a Answer) {
	t := m.task()
	for _, task := range a.Tasks.Tasks {
		if task.Reason() == t.CorrelationID {
			m.adopt(task.ID)
			return
		}
	}
	switch since := m.Now.Sub(t.IntentAt.Time); {
	case a.Err != nil:
		m.wait(whileBusy, "checking whether Cruise Control has received the operation: %v", a.Err)
	case !a.Tasks.Complete:
		m.wait(whileBusy, "checking whether Cruise Control has received the operation: its task list is truncated")
	case since <= answerTimeout:
		m.wait(min(answerTimeout-since+time.Second, whileBusy), "checking whether Cruise Control has received the operation")
	default:
		m.endAttempt(outcomeTaskLost, nil)
	}
}

func (m *machine) adopt(id client.TaskID) {
	t := m.task()
	t.UserTaskID = string(id)
	t.SubmittedAt = timeOf(t.IntentAt.Time)
	m.to(v1beta1.OperationExecuting)
}

// adoptsOrphan adopts an execution that carries this operation's token but is missing from its status.
func (m *machine) adoptsOrphan() bool {
	attempt := attemptOf(m.Operation.UID, tokenOf(m.Seen.Executor))
	if attempt == 0 || m.Seen.Executor.Phase == client.NoTaskInProgress {
		return false
	}
	m.status.Task = &v1beta1.OperationTask{
		Attempt: attempt, CorrelationID: executionToken(m.Operation.UID, attempt), Instance: m.Seen.Instance, IntentAt: microTimeOf(m.Now),
	}
	m.adopt(m.Seen.Executor.TriggeredUserTaskID)
	return true
}

package machine

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/client"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// ownReassignments are those that this operation's plan asked for.
func (m *machine) ownReassignments() []kafka.Reassignment {
	if m.Record == nil || m.Kafka == nil {
		return nil
	}
	return ours(m.Record.Moves, m.Kafka.Reassignments)
}

// ours returns the reassignments whose partition and target replicas match a plan.
func ours(moves []Move, reassignments []kafka.Reassignment) []kafka.Reassignment {
	wanted := targets(moves)
	return slices.DeleteFunc(slices.Clone(reassignments), func(r kafka.Reassignment) bool {
		target, known := wanted[r.TopicPartition]
		return !known || !sameSet(target, r.Target())
	})
}

func sameSet(a, b []int32) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}

// cleaning removes what the attempt has left in Kafka and in Cruise Control, and nothing that others have set.
func (m *machine) cleaning() {
	switch {
	case m.Kafka == nil:
		m.unclean("Unreachable", "waiting for Kafka: %v", m.KafkaError)
	case m.Cluster.Removed && m.Cluster.Instance != "":
		m.unclean("Ending", "waiting for Cruise Control to exit, because it was removed from the spec")
	case m.task().Outcome == outcomeRestarted && m.Cluster.Former != "":
		m.unclean("Ending", waitsForPrevious, m.Cluster.Former)
	case m.task().Outcome == outcomeRestarted && m.mayStillExecute():
		m.unclean("Unreachable", "waiting for Cruise Control, which is unreachable (%s): %v", unreachableAdvice, m.Seen.Err)
	case m.Seen.Err == nil && m.isExecuted() && m.Seen.Executor.TriggeredUserTaskID != "":
		m.stopAfterAll()
	case m.movesBetweenBrokers(), m.movesBetweenVolumes(), m.isStillThrottled(), m.isRemembered():
	default:
		m.cleaned()
	}
}

// stopAfterAll stops an execution that was wrongly considered finished. The task belongs to whichever process reports it.
func (m *machine) stopAfterAll() {
	t := m.task()
	t.Instance, t.UserTaskID = cmp.Or(m.Cluster.Instance, t.Instance), string(m.Seen.Executor.TriggeredUserTaskID)
	t.SubmittedAt = cmp.Or(t.SubmittedAt, timeOf(m.Now))
	m.to(v1beta1.OperationStopping)
}

// unclean reports what is left, and why.
func (m *machine) unclean(reason, format string, args ...any) {
	m.wait(whileBusy, format, args...)
	m.no(v1beta1.ConditionClean, reason, "%s", m.message)
	if m.status.Leftovers == nil {
		m.status.Leftovers = &v1beta1.OperationLeftovers{}
	}
	m.status.Leftovers.Message = reconcile.Shorten(m.message, maxSummary)
}

// movesBetweenBrokers cancels what Kafka still reassigns for the plan.
func (m *machine) movesBetweenBrokers() bool {
	moving := m.withSource(m.ownReassignments())
	if len(moving) == 0 {
		return false
	}
	m.status.Leftovers = &v1beta1.OperationLeftovers{Reassignments: int32(len(moving))}
	revertible := m.revertible(moving)
	if len(revertible) == 0 {
		m.awaitOriginalReplicas(moving)
		return true
	}
	if a, ok := answered[CancelReassignments](m); ok {
		if a.Err != nil {
			m.unclean("NotCancelled", "cancelling reassignments: %v", a.Err)
		} else {
			m.unclean("Cancelling", "cancelling the reassignment of %s", partitionsOf(moving))
		}
		return true
	}
	if m.task().Outcome == outcomeCompleted {
		m.unclean("Moving", "waiting until Kafka has finished reassigning %s", partitionsOf(moving))
		return true
	}
	cancel := CancelReassignments{}
	for _, r := range revertible {
		cancel.Partitions = append(cancel.Partitions, r.TopicPartition)
	}
	m.do(cancel)
	return true
}

// revertible returns the reassignments that Kafka can cancel: an original replica is in the ISR (PartitionReassignmentRevert).
func (m *machine) revertible(moving []kafka.Reassignment) []kafka.Reassignment {
	inSync := map[kafka.TopicPartition][]int32{}
	for i := range m.Kafka.Partitions {
		p := &m.Kafka.Partitions[i]
		inSync[kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}] = p.ISR
	}
	return slices.DeleteFunc(slices.Clone(moving), func(r kafka.Reassignment) bool {
		isr, known := inSync[r.TopicPartition]
		return known && len(both(isr, r.Adding)) == len(isr)
	})
}

// awaitOriginalReplicas releases the grant, because the wait may last until a user intervenes.
func (m *machine) awaitOriginalReplicas(moving []kafka.Reassignment) {
	if t := m.task(); t.Outcome == outcomeCompleted {
		t.Outcome, m.step.Durable = outcomeIncomplete, true // without throttle and grant, the rest must be cancelled
	}
	if m.isStillThrottled() { // the throttle would keep restarted brokers from catching up
		return
	}
	if !m.Released {
		m.do(ReleaseGrant{})
		return
	}
	m.unclean("NotCancelled", "Kafka cannot cancel the reassignment of %s until an original replica is in the ISR: recover its broker, or delete the topic", partitionsOf(moving))
}

// movesBetweenVolumes waits for intra-broker moves, which cannot be cancelled. It skips brokers with a failed volume: their copies
// resume only after a restart, which needs the grant.
func (m *machine) movesBetweenVolumes() bool {
	if !isForVolumes(m.Operation) || m.task().SubmittedAt == nil {
		return false
	}
	for _, id := range slices.Sorted(maps.Keys(m.LogDirs)) {
		if slices.ContainsFunc(m.LogDirs[id], func(dir kafka.LogDir) bool { return dir.Err != nil }) {
			continue
		}
		for _, dir := range m.LogDirs[id] {
			if dir.Future > 0 {
				m.unclean("Moving", "waiting until broker %d has moved %d replicas to %s", id, dir.Future, dir.Path)
				m.adjustsThrottle()
				return true
			}
		}
	}
	if m.LogDirs == nil || m.LogDirsError != nil && m.spec().Type == v1beta1.RebalanceDisks { // a broker that did not respond may still be copying
		m.awaitLogDirs()
		return true
	}
	return false
}

// awaitLogDirs releases the grant if a broker stays unresponsive, because restarting a hung broker needs the grant.
func (m *machine) awaitLogDirs() {
	const reason = "VolumesUnknown"
	if c := meta.FindStatusCondition(m.status.Conditions, v1beta1.ConditionClean); c != nil && c.Reason != reason {
		meta.RemoveStatusCondition(&m.status.Conditions, v1beta1.ConditionClean) // resets the timer
	}
	m.unclean(reason, "reading log directories (if this persists, restart the broker): %v", m.LogDirsError)
	since := meta.FindStatusCondition(m.status.Conditions, v1beta1.ConditionClean).LastTransitionTime.Time
	if m.Now.Sub(since) >= logDirsTime && !m.Released {
		m.do(ReleaseGrant{})
	}
}

// isStillThrottled removes our own throttle.
func (m *machine) isStillThrottled() bool {
	acts, problem := m.removesThrottle()
	if problem != "" {
		m.unclean("Throttled", "%s", problem)
		if m.Throttles != nil {
			m.status.Leftovers.Throttles = int32(throttleLeft(&m.Facts).Count())
		}
	}
	return acts || problem != ""
}

// isRemembered drops an unsuccessful attempt's brokers from Cruise Control's recently removed or demoted list, which later plans would
// exclude. A Cruise Control restart clears the lists too.
func (m *machine) isRemembered() bool {
	t := m.task()
	if !m.isUncertain() || t.SubmittedAt == nil || !m.excludesBrokers() || m.Cluster.Instance != t.Instance {
		return false
	}
	if m.Seen.Err != nil || m.Seen.Executor == nil {
		m.awaitForgetting("waiting for Cruise Control to clear its recently removed or demoted brokers", orElseText(m.Seen.Err, "no response"))
		return true
	}
	forget := Admin{Token: forgetToken(m.Operation.UID, t.Attempt)}
	if m.spec().Type == v1beta1.RemoveBrokers {
		forget.DropRecentlyRemovedBrokers = both(m.Seen.Executor.RecentlyRemovedBrokers, m.spec().Brokers)
	} else {
		forget.DropRecentlyDemotedBrokers = both(m.Seen.Executor.RecentlyDemotedBrokers, m.spec().Brokers)
	}
	if len(forget.DropRecentlyRemovedBrokers)+len(forget.DropRecentlyDemotedBrokers) == 0 {
		return false
	}
	if a, ok := answered[Admin](m); ok {
		if a.Err == nil {
			return false
		}
		m.awaitForgetting("clearing Cruise Control's recently removed or demoted brokers", a.Err.Error())
		m.status.Leftovers.RecentlyRemoved = true
		return true
	}
	m.do(forget)
	return true
}

// awaitForgetting releases the grant, because Kafka is already clean. It keeps the grant if Cruise Control was presumed restarted but
// is the same process, which has never confirmed the end of the execution.
func (m *machine) awaitForgetting(what, why string) {
	if m.task().Outcome == outcomeRestarted {
		m.unclean("Remembered", "%s (%s): %s", what, unreachableAdvice, why)
		return
	}
	m.unclean("Remembered", "%s (if this persists, restart Cruise Control): %s", what, why)
	if !m.Released {
		m.do(ReleaseGrant{})
	}
}

// excludesBrokers reports whether Cruise Control remembers the brokers of the operation, and leaves them out of later plans.
func (m *machine) excludesBrokers() bool {
	return !m.isBuiltIn() && (m.spec().Type == v1beta1.RemoveBrokers || m.spec().Type == v1beta1.DemoteBrokers)
}

func both(a, b []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(a), func(id int32) bool { return !slices.Contains(b, id) })
}

// cleaned chooses the next phase after the cleanup.
func (m *machine) cleaned() {
	t := m.task()
	m.yes(v1beta1.ConditionClean, "Clean", "this operation has left nothing behind in %s", m.byEngine("Kafka", "Kafka or Cruise Control"))
	m.status.Leftovers = nil
	if t.SubmittedAt != nil {
		m.status.ChangedAt = microTimeOf(m.Now)
	}
	switch {
	case m.cancelled():
		m.endCancelled()
	case t.StopReason == stopNoCopy:
		m.end(v1beta1.OperationFailed, stopNoCopy, "the only copy of %s is on a failed volume", partitionsOf(m.ownReassignments()))
	case slices.Contains([]string{stopChanged, stopExcess, stopRemoved, stopVolumeFailed, stopSourceDown, stopInterrupted}, t.StopReason):
		m.again(v1beta1.OperationQueued, m.Now)
		m.status.RetryAt = nil
	case t.StopReason == stopNoThrottle:
		m.again(v1beta1.OperationQueued, m.Now.Add(obstructedPause))
	case t.StopReason == stopBlocked:
		m.retry(t.ErrorMessage)
	case m.isBuiltIn():
		m.to(v1beta1.OperationVerifying)
	case t.Outcome == outcomeFailed:
		m.submissionFailed(&client.Error{Class: client.Class(t.ErrorClass), Message: t.ErrorMessage})
	default:
		m.to(v1beta1.OperationSettling)
	}
}

// submissionFailed reacts to a request whose plan could not be made, or not executed.
func (m *machine) submissionFailed(failure *client.Error) {
	m.no(v1beta1.ConditionExecuting, string(failure.Class), "%s", m.withNext(failure))
	m.noteReadiness(failure)
	switch m.reactionTo(failure) {
	case waits:
		m.again(v1beta1.OperationQueued, m.Now.Add(m.pauseAfter(failure)))
		m.noteWait(failure)
	case verifies:
		m.task().Outcome = outcomeNothingToDo
		m.to(v1beta1.OperationSettling)
	case fails:
		m.end(v1beta1.OperationFailed, string(failure.Class), "%s", failure.Message)
	case widens:
		m.widen(failure)
	default:
		m.tryAgain(failure.Message)
	}
}

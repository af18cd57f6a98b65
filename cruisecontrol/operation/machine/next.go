package machine

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/client"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// Needs is what has to be read before a decision about an operation.
type Needs struct {
	Kafka bool
	// Grant: the holder of the cluster's grant.
	Grant bool
	// LogDirs of these brokers; AllLogDirs: of every one.
	LogDirs    []int32
	AllLogDirs bool
	// Copies adds the brokers that send or receive a copy. LogDirs then omit fenced brokers, and may be from an earlier pass.
	Copies bool
	// Throttles that are set in Kafka.
	Throttles bool
	// CruiseControl: its state, no older than MaxAge, and the status of Task.
	CruiseControl bool
	MaxAge        time.Duration
	Task          client.TaskID
}

// NeedsOf says what must be read for an operation in its current phase. throttled means that the throttle was verified recently.
func NeedsOf(op *v1beta1.CruiseControlOperation, record *Record, throttled bool) Needs {
	status := &op.Status
	if status.Engine == v1beta1.EngineBuiltIn {
		return builtInNeeds(op, record, throttled)
	}
	switch status.Phase {
	case v1beta1.OperationWaitingForMonitor:
		return Needs{CruiseControl: true, MaxAge: whileBusy}
	case v1beta1.OperationSettling:
		return Needs{Kafka: true, Grant: status.Proposal != nil && !op.Spec.DryRun, Throttles: wantsThrottle(op, record) && !op.Spec.DryRun}
	case v1beta1.OperationProposing:
		return Needs{Kafka: true}
	case v1beta1.OperationSubmitting:
		return Needs{Kafka: true, Throttles: wantsThrottle(op, record), CruiseControl: true, MaxAge: time.Second}
	case v1beta1.OperationExecuting, v1beta1.OperationStopping, v1beta1.OperationRecovering:
		needs := Needs{
			Kafka:     status.Phase != v1beta1.OperationStopping || mayHaveThrottle(op, record),
			Throttles: !throttled && mayHaveThrottle(op, record), CruiseControl: true, MaxAge: whileEnding,
		}
		if record != nil && movesData(op) {
			needs.LogDirs, needs.AllLogDirs = brokersWithVolumes(op)
			needs.Copies = true
		}
		if status.Phase != v1beta1.OperationRecovering {
			needs.Task = taskID(status)
		}
		return needs
	case v1beta1.OperationCleaning:
		needs := Needs{Kafka: true, Throttles: record != nil && record.Throttle != nil, CruiseControl: true, MaxAge: time.Second}
		needs.LogDirs, needs.AllLogDirs = brokersWithVolumes(op)
		return needs
	case v1beta1.OperationVerifying:
		needs := Needs{Kafka: true}
		if op.Spec.Type == v1beta1.RemoveDisks {
			needs.LogDirs, _ = brokersWithVolumes(op)
		}
		return needs
	}
	return Needs{}
}

func taskID(status *v1beta1.CruiseControlOperationStatus) client.TaskID {
	if status.Task == nil {
		return ""
	}
	return client.TaskID(status.Task.UserTaskID)
}

// brokersWithVolumes returns the brokers on which an operation moves replicas between volumes.
func brokersWithVolumes(op *v1beta1.CruiseControlOperation) (brokers []int32, all bool) {
	for _, volumes := range op.Spec.Volumes {
		brokers = append(brokers, volumes.Broker)
	}
	slices.Sort(brokers)
	return brokers, op.Spec.Type == v1beta1.RebalanceDisks
}

// Next decides what is done next with an operation. If the phase changes, Next has to be asked again with what the new one needs.
func Next(f Facts) Step {
	m := &machine{Facts: f, status: f.Operation.Status.DeepCopy()}
	if m.status.Phase == "" {
		m.status.Phase = v1beta1.OperationPending
	}
	if m.status.Engine == "" && m.status.Task != nil {
		m.status.Engine = v1beta1.EngineCruiseControl // the status is from a version that had no other engine
	}
	m.handle()
	if m.step.Throttled && f.Copies.IsBusy {
		m.step.After = min(m.step.After, m.pollInterval()) // under traffic, the throttle must follow each move closely
	}
	m.status.ObservedGeneration = m.Operation.Generation
	m.status.Summary = m.summary()
	m.step.Status = *m.status
	return m.step
}

// machine makes one decision.
type machine struct {
	Facts
	status  *v1beta1.CruiseControlOperationStatus
	step    Step
	message string
	// tuningError says why a throttle or concurrency change has not taken effect.
	tuningError string
	// starting are the reassignments that the built-in engine is about to send.
	starting map[kafka.TopicPartition][]int32
}

// handlers decide, by phase.
var handlers map[v1beta1.OperationPhase]func(*machine)

func init() {
	handlers = map[v1beta1.OperationPhase]func(*machine){
		v1beta1.OperationPending:           (*machine).pending,
		v1beta1.OperationQueued:            (*machine).queued,
		v1beta1.OperationWaitingForMonitor: (*machine).waitingForMonitor,
		v1beta1.OperationSettling:          (*machine).settling,
		v1beta1.OperationProposing:         (*machine).proposing,
		v1beta1.OperationAwaitingApproval:  (*machine).awaitingApproval,
		v1beta1.OperationSubmitting:        (*machine).submitting,
		v1beta1.OperationExecuting:         (*machine).executing,
		v1beta1.OperationStopping:          (*machine).stopping,
		v1beta1.OperationRecovering:        (*machine).recovering,
		v1beta1.OperationCleaning:          (*machine).cleaning,
		v1beta1.OperationVerifying:         (*machine).verifying,
		v1beta1.OperationBackingOff:        (*machine).backingOff,
	}
}

func (m *machine) handle() {
	switch {
	case m.status.Phase.IsFinished():
		m.finished()
	case m.abandoned():
		m.abandon()
	case m.Record != nil && m.Record.Finished != "":
		m.restoreEnd()
	case m.Cluster.Gone && m.hasFinalizer() && m.status.Phase == v1beta1.OperationPending:
		m.awaitCluster()
	case m.Cluster.Gone && m.hasFinalizer():
		m.end(v1beta1.OperationFailed, "ClusterGone", "the KafkaCluster was deleted")
	case m.hasLostFinalizer():
		m.do(Protect{})
	case m.isBuiltIn() && builtInHandlers[m.status.Phase] != nil:
		builtInHandlers[m.status.Phase](m)
	case m.isBuiltIn(), handlers[m.status.Phase] == nil:
		m.to(v1beta1.OperationPending)
	case m.Cluster.Removed && isForCruiseControl(m.status.Phase):
		m.task().StopReason = stopRemoved
		m.endAttempt(outcomeStopped, nil)
	case m.Cluster.Former != "" && isForCruiseControl(m.status.Phase):
		m.wait(whileBusy, waitsForPrevious, m.Cluster.Former)
	default:
		handlers[m.status.Phase](m)
	}
}

const waitsForPrevious = "the previous Cruise Control may still be executing the proposal, which also blocks node restarts: %s"

// isForCruiseControl reports whether an operation in this phase has, or may have, a task in Cruise Control.
func isForCruiseControl(phase v1beta1.OperationPhase) bool {
	switch phase {
	case v1beta1.OperationSubmitting, v1beta1.OperationExecuting, v1beta1.OperationStopping, v1beta1.OperationRecovering:
		return true
	}
	return false
}

// to goes to another phase.
func (m *machine) to(phase v1beta1.OperationPhase) {
	m.status.Phase = phase
	m.message = ""
}

// do requests an action. Next is called again with its result.
func (m *machine) do(a Action) { m.step.Action = a }

// durably requests an action that runs only after the status is written.
func (m *machine) durably(a Action) {
	m.step.Action, m.step.Durable = a, true
}

// wait sets the status message and the requeue delay; zero waits for a watch event.
func (m *machine) wait(after time.Duration, format string, args ...any) {
	m.step.After = after
	m.say(format, args...)
}

func (m *machine) say(format string, args ...any) { m.message = fmt.Sprintf(format, args...) }

// answered reports whether an action of this kind was just carried out, and gives its answer.
func answered[T Action](m *machine) (Answer, bool) {
	if m.Answer == nil {
		return Answer{}, false
	}
	_, ok := m.Answer.To.(T)
	return *m.Answer, ok
}

func (m *machine) spec() *v1beta1.CruiseControlOperationSpec { return &m.Operation.Spec }

// task returns the current attempt.
func (m *machine) task() *v1beta1.OperationTask {
	if m.status.Task == nil {
		m.status.Task = &v1beta1.OperationTask{Attempt: 1}
	}
	return m.status.Task
}

func (m *machine) cancelled() bool { return isCancelled(m.Operation) }

func (m *machine) abandoned() bool {
	_, abandon := m.Operation.Annotations[v1beta1.AnnotationAbandon]
	return !m.Operation.DeletionTimestamp.IsZero() && (abandon || m.Cluster.Gone)
}

// hasFinalizer reports whether the operation is protected from deletion.
func (m *machine) hasFinalizer() bool {
	return slices.Contains(m.Operation.Finalizers, v1beta1.FinalizerOperation)
}

// hasLostFinalizer reports whether the finalizer of a submitted attempt was removed. Without it, the operation would keep the grant
// between attempts.
func (m *machine) hasLostFinalizer() bool {
	isSent := m.status.Task != nil && m.status.Task.IntentAt != nil
	return isSent && !m.hasFinalizer() && m.Operation.DeletionTimestamp.IsZero() && !m.Cluster.Gone
}

// abandon releases a deleted operation without cleaning up.
func (m *machine) abandon() {
	switch {
	case !m.Cluster.Gone && !m.Released:
		m.do(ReleaseGrant{})
	case m.hasFinalizer():
		m.do(Unprotect{})
	}
	m.say("abandoned: Kafka may still move data or throttle replication for this operation")
}

// set sets a condition.
func (m *machine) set(condition string, status metav1.ConditionStatus, reason, format string, args ...any) {
	conditions := reconcile.Conditions{List: &m.status.Conditions, Generation: m.Operation.Generation, Now: m.Now, MaxMessage: maxConditionMessage}
	conditions.Set(condition, status, reason, fmt.Sprintf(format, args...))
}

func (m *machine) yes(condition, reason, format string, args ...any) {
	m.set(condition, metav1.ConditionTrue, reason, format, args...)
}

func (m *machine) no(condition, reason, format string, args ...any) {
	m.set(condition, metav1.ConditionFalse, reason, format, args...)
}

func isTrue(status *v1beta1.CruiseControlOperationStatus, condition string) bool {
	return meta.IsStatusConditionTrue(status.Conditions, condition)
}

func (m *machine) conditionMessage(condition string) string {
	if c := meta.FindStatusCondition(m.status.Conditions, condition); c != nil {
		return c.Message
	}
	return ""
}

// Bounds of the schema.
const (
	maxConditionMessage = 8 << 10
	maxSummary          = 1024
	maxErrorMessage     = 4096
	maxHistory          = 5
)

func timeOf(t time.Time) *metav1.Time { return &metav1.Time{Time: t.Truncate(time.Second)} }

func microTimeOf(t time.Time) *metav1.MicroTime {
	return &metav1.MicroTime{Time: t.Truncate(time.Microsecond)}
}

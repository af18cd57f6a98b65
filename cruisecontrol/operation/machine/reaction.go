package machine

import (
	"errors"
	"hash/fnv"
	"slices"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/client"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// reaction is what happens after a failure of a kind.
type reaction int

const (
	// waits: the failure passes by itself, and does not count as a retry.
	waits reaction = iota
	// retries: there is another attempt, later and later, that counts as a retry.
	retries
	// confirms: there is one more attempt, to be sure; then the operation fails.
	confirms
	// fails: the operation fails.
	fails
	// verifies: Kafka says whether the operation is done already.
	verifies
	// widens: there is one more attempt that may use brokers that were removed lately.
	widens
)

// reactions by the class of a failure, with how long to wait, and what people are told will happen.
var reactions = map[client.Class]struct {
	reaction
	after time.Duration
	next  string
}{
	client.NotReady:            {waits, 30 * time.Second, "waiting until Cruise Control knows enough of the load"},
	client.Busy:                {waits, 15 * time.Second, "waiting until Cruise Control has finished another execution"},
	client.ForeignReassignment: {waits, 15 * time.Second, "waiting until nobody else moves partitions"},
	client.Overload:            {waits, 6 * time.Second, "waiting until Cruise Control takes more requests"},
	client.TaskLost:            {waits, 2 * time.Second, "asking for the proposal again"},
	client.Unsatisfiable:       {confirms, 0, "trying once more"},
	client.InvalidSpec:         {fails, 0, ""},
	client.InvalidRequest:      {fails, 0, ""},
	client.ConfigError:         {waits, time.Minute, "correct the configuration of Cruise Control"},
	client.BrokerMissing:       {waits, 15 * time.Second, "waiting until Cruise Control sees the broker"},
	client.KafkaDown:           {waits, 15 * time.Second, "waiting for Kafka"},
	client.NothingToDo:         {verifies, 0, ""},
	client.EmptyRack:           {widens, 0, "planning again with brokers that were removed lately"},
	client.OfflineReplicas:     {waits, 30 * time.Second, "create an operation of type FixOfflineReplicas first"},
	client.Transient:           {retries, 0, ""},
	client.Unauthorized:        {waits, 30 * time.Second, "reading the credentials again"},
	client.Unreachable:         {waits, 10 * time.Second, "waiting until Cruise Control answers"},
	client.BrokenAnswer:        {retries, 0, ""},
	client.Unknown:             {retries, 0, ""},
}

// reactionTo says what happens after a failure.
func (m *machine) reactionTo(failure *client.Error) reaction {
	isGone := failure.Class == client.BrokerMissing && m.spec().Type == v1beta1.RemoveBrokers
	// What an earlier attempt has emptied, the broker may run without by now.
	isGone = isGone || failure.Class == client.InvalidSpec && m.spec().Type == v1beta1.RemoveDisks && len(m.status.History) > 0
	if isGone {
		return verifies
	}
	known, ok := reactions[failure.Class]
	if !ok {
		return retries
	}
	return known.reaction
}

// planFailed reacts to a plan that could not be made.
func (m *machine) planFailed(failure *client.Error) {
	failure = m.advised(failure)
	before := m.task().ErrorClass
	m.failedWith(failure)
	m.no(v1beta1.ConditionProposalReady, string(failure.Class), "%s", m.withNext(failure))
	m.noteReadiness(failure)
	switch m.reactionTo(failure) {
	case waits:
		m.waitAside(failure)
	case verifies:
		m.nothingToDo()
	case fails:
		m.task().Outcome = outcomeFailed
		m.end(v1beta1.OperationFailed, string(failure.Class), "%s", failure.Message)
	case confirms:
		m.confirm(failure, before == string(client.Unsatisfiable))
	case widens:
		m.widen(failure)
	default:
		m.task().Outcome = outcomeFailed
		m.tryAgain(failure.Message)
	}
}

// waitAside asks again later, and lets others go first meanwhile.
func (m *machine) waitAside(failure *client.Error) {
	m.noteWait(failure)
	m.status.RetryAt = timeOf(m.Now.Add(m.pauseAfter(failure)))
	m.to(v1beta1.OperationWaitingForMonitor)
	m.wait(m.status.RetryAt.Sub(m.Now), "%s", m.withNext(failure))
}

// pauseAfter is how long to wait: when there are too few slots, not all come back at once.
func (m *machine) pauseAfter(failure *client.Error) time.Duration {
	pause := reactions[failure.Class].after
	if failure.Class == client.Overload {
		h := fnv.New32a()
		_, _ = h.Write([]byte(m.Operation.UID))
		pause += time.Duration(h.Sum32()%4000) * time.Millisecond
	}
	return pause
}

// confirm has an unsatisfiable plan made once more, for the cluster may have changed in between. While a broker of the spec is down,
// has not joined yet or lacks one of its disks, or while a volume grows, nobody can say that there is no plan.
func (m *machine) confirm(failure *client.Error, again bool) {
	m.task().Outcome = outcomeFailed
	switch {
	case len(m.Away) > 0, (m.lacksDisk() || m.Cluster.Grows) && m.whyTooFewStay() == "": // no disk makes up for a broker
		m.again(v1beta1.OperationBackingOff, m.Now.Add(lastRetry))
	case again:
		m.end(v1beta1.OperationFailed, string(failure.Class), "%s", failure.Message)
	default:
		m.again(v1beta1.OperationBackingOff, m.Now.Add(firstRetry))
	}
}

// lacksDisk tells whether a disk has failed whose replicas will be created again elsewhere.
func (m *machine) lacksDisk() bool {
	return m.partition(func(p *kafka.Partition) bool { return m.hasFailedVolume(p, p.Offline) }) != nil
}

// hasFailedVolume tells whether one of these brokers runs without its replica of a partition, which another broker still leads.
func (m *machine) hasFailedVolume(p *kafka.Partition, brokers []int32) bool {
	return p.Leader >= 0 && slices.ContainsFunc(p.Offline, func(id int32) bool { return m.Kafka.Serves(id) && slices.Contains(brokers, id) })
}

// widen plans once more with brokers that were removed lately. If that does not help, a broker of the spec that is down may be the missing place.
func (m *machine) widen(failure *client.Error) {
	m.task().Outcome = outcomeFailed
	switch {
	case !m.recordedRequest().IncludeRemoved: // most removals include them from the start
		m.task().IncludeRecentlyRemoved = true
		m.again(v1beta1.OperationQueued, m.Now)
	case len(m.Away) > 0:
		m.again(v1beta1.OperationBackingOff, m.Now.Add(lastRetry))
	default:
		m.tryAgain(failure.Message)
	}
}

// withNext is what Cruise Control said, and what happens next. A wait is named first, or it would get lost behind a Java exception.
func (m *machine) withNext(failure *client.Error) string {
	switch known := reactions[failure.Class]; {
	case known.next == "":
		return failure.Message
	case known.reaction == waits:
		return known.next + ": " + failure.Message
	default:
		return failure.Message + "; " + known.next
	}
}

// noteWait keeps what the operation waits for, so that the summary says it until the next try.
func (m *machine) noteWait(failure *client.Error) {
	m.task().ErrorMessage = reconcile.Shorten(m.withNext(failure), maxErrorMessage)
}

// noteReadiness says that Cruise Control is not ready, if that is what a failure means.
func (m *machine) noteReadiness(failure *client.Error) {
	switch failure.Class {
	case client.NotReady, client.Unauthorized, client.Unreachable, client.ConfigError, client.KafkaDown:
		m.no(v1beta1.ConditionMonitorReady, string(failure.Class), "%s", m.withNext(failure))
	}
}

func reasonOf(err error) string {
	var failure *client.Error
	if errors.As(err, &failure) {
		return string(failure.Class)
	}
	return "NotKnown"
}

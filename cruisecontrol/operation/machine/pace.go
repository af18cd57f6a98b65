package machine

import (
	"cmp"
	"fmt"
	"slices"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/client"
)

// setsThrottle reconciles Kafka's throttle with the plan. It returns whether it requested an action, or what is wrong. Once set, the
// throttle is updated even beside another client's, or it would hold back replicas that have joined the ISR.
func (m *machine) setsThrottle() (acts bool, problem string) {
	a, tried := answered[SetThrottle](m)
	if tried && a.Err != nil {
		return false, fmt.Sprintf("setting the throttle: %v", a.Err)
	}
	if m.Throttles == nil || m.Kafka == nil {
		return false, m.unreadThrottles()
	}
	foreign, claim, change := foreignThrottle(&m.Facts), claimOf(&m.Facts), throttleChange(&m.Facts, m.starting)
	record := *m.Record
	record.Throttle = claim
	switch isSet := change.IsApplied(m.Throttles.config()); {
	case foreign != "" && m.Record.Throttle == nil:
		return false, foreign
	case !m.Record.Throttle.covers(claim):
		m.do(KeepRecord{record})
	case !isSet && tried:
		return false, "waiting for Kafka to apply the throttle"
	case !isSet:
		m.do(SetThrottle{Throttle: *claim, Change: change})
	case claim.Plan != record.Hash && !record.MovesLost: // the entries of the previous plan are gone
		claim.Plan = record.Hash
		m.do(KeepRecord{record})
	default:
		m.status.Throttle = &v1beta1.OperationThrottle{Rate: claim.Rate, Topics: int32(change.Wanted.Topics())}
		return false, foreign
	}
	return true, ""
}

// removesThrottle removes our own throttle from Kafka. It returns whether there is an action to do for it, or what prevents it.
func (m *machine) removesThrottle() (acts bool, problem string) {
	switch {
	case m.Record == nil:
		return false, ""
	case m.Record.Throttle == nil:
		m.status.Throttle = nil // the process may have crashed before it wrote the status
		return false, ""
	case m.Throttles == nil:
		return false, m.unreadThrottles()
	}
	if left := throttleLeft(&m.Facts); left.Count() > 0 {
		if a, tried := answered[RemoveThrottle](m); tried {
			return false, "removing the throttle: " + orElseText(a.Err, "it is still set")
		}
		m.do(left)
		return true, ""
	}
	record := *m.Record
	record.Throttle, m.status.Throttle = nil, nil
	m.do(KeepRecord{record})
	return true, ""
}

// unreadThrottles says why the throttles are not known.
func (m *machine) unreadThrottles() string {
	return fmt.Sprintf("reading throttles: %v", cmp.Or(m.KafkaError, m.ThrottlesError))
}

// adjustsThrottle updates the throttle during an execution, which is tracked even if the update fails. It removes the throttle
// when the KafkaCluster is deleted, because a new cluster on the same volumes could not tell who set it.
func (m *machine) adjustsThrottle() (acts bool) {
	var problem string
	switch {
	case m.Throttles == nil && m.KafkaError == nil && m.ThrottlesError == nil: // there is none
	case wantsThrottle(m.Operation, m.Record) && !m.Cluster.Ending:
		acts, problem = m.setsThrottle()
	default:
		acts, problem = m.removesThrottle()
	}
	if problem != "" {
		m.tuningError = problem
	}
	m.step.Throttled = m.Throttles != nil && !acts && problem == ""
	return acts
}

// adjustsConcurrency sends a concurrency change to Cruise Control during an execution. The record marks the value as unknown before
// the request and stores it afterwards, so a crash in between repeats the request. A pass handles the throttle last, so that it ends
// even if both changes are rejected.
func (m *machine) adjustsConcurrency() bool {
	_, set := answered[SetThrottle](m)
	if _, removed := answered[RemoveThrottle](m); set || removed {
		return false
	}
	if c := m.spec().Concurrency; c == nil || *c == (v1beta1.OperationConcurrency{}) || m.Record == nil || !m.isMoving() {
		return false
	}
	told := m.Record.Adjusted
	if told == nil {
		told = m.Record.Concurrency
	}
	if told != nil && *told == *m.spec().Concurrency {
		return false
	}
	record := *m.Record
	a, asked := answered[Admin](m)
	switch {
	case asked && a.Err != nil:
		m.tuningError = fmt.Sprintf("changing the concurrency: %v", a.Err)
		return false
	case asked:
		record.Adjusted = m.spec().Concurrency
		m.do(KeepRecord{record})
	case told != nil && *told != (v1beta1.OperationConcurrency{}):
		record.Adjusted = &v1beta1.OperationConcurrency{}
		m.do(KeepRecord{record})
	default:
		c := ConcurrencyOf(m.spec().Concurrency)
		m.do(Admin{AdminParameters: client.AdminParameters{Concurrency: c}, Token: concurrencyToken(m.Operation.UID, m.task().Attempt, c)})
	}
	return true
}

// isMoving reports whether this operation's movements have started. Cruise Control discards earlier concurrency changes.
func (m *machine) isMoving() bool {
	switch m.Seen.Executor.Phase {
	case client.InterBrokerReplicaMovementInProgress, client.IntraBrokerReplicaMovementInProgress, client.LeaderMovementInProgress:
		return m.isExecuted()
	}
	return false
}

// ConcurrencyOf is a concurrency as Cruise Control takes it.
func ConcurrencyOf(c *v1beta1.OperationConcurrency) client.Concurrency {
	if c == nil {
		return client.Concurrency{}
	}
	return client.Concurrency{
		PerBroker: int(c.PerBroker), Cluster: int(c.Cluster), IntraBroker: int(c.IntraBroker), Leaders: int(c.Leaders), LeadersPerBroker: int(c.LeadersPerBroker),
	}
}

const reasonForeignThrottle = "ForeignThrottle"

// awaitsThrottle waits until a conflicting throttle is removed.
func (m *machine) awaitsThrottle() bool {
	if !wantsThrottle(m.Operation, m.Record) || m.Throttles == nil || foreignThrottle(&m.Facts) == "" {
		return false
	}
	m.wait(whileWaiting, "waiting because %s", foreignThrottle(&m.Facts))
	return true
}

func union[T cmp.Ordered](a, b []T) []T {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}

// topicsOf returns the topics of the moves, sorted.
func topicsOf(moves []Move) []string {
	var topics []string
	for i := range moves {
		if len(topics) == 0 || topics[len(topics)-1] != moves[i].Topic {
			topics = append(topics, moves[i].Topic)
		}
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

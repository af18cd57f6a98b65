package machine

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/client"
)

// The properties with which Kafka throttles replication.
const (
	LeaderRate       = "leader.replication.throttled.rate"
	FollowerRate     = "follower.replication.throttled.rate"
	LeaderReplicas   = "leader.replication.throttled.replicas"
	FollowerReplicas = "follower.replication.throttled.replicas"
	// AllReplicas throttles all replicas of a topic.
	AllReplicas = "*"
)

var (
	rates    = []string{LeaderRate, FollowerRate}
	replicas = []string{LeaderReplicas, FollowerReplicas}
)

// Throttle is the throttle of an operation: a rate for all brokers, which applies only to topics that are throttled. No broker has to
// answer for it, and those that are down have it when they are back.
type Throttle struct {
	Rate int64 `json:"rate"`
	// Earlier are the rates that it had before: one of them may still be set.
	Earlier []int64  `json:"earlier,omitempty"`
	Topics  []string `json:"topics"`
}

// wantsThrottle tells whether the plan of an operation is to be throttled.
func wantsThrottle(op *v1beta1.CruiseControlOperation, record *Record) bool {
	return op.Spec.ReplicationThrottle != nil && record != nil && len(record.Moves) > 0
}

// mayHaveThrottle tells whether a throttle is wanted, or left from when it was.
func mayHaveThrottle(op *v1beta1.CruiseControlOperation, record *Record) bool {
	return wantsThrottle(op, record) || record != nil && record.Throttle != nil
}

// setsThrottle makes the throttle in Kafka what the spec wants, whatever it was. It returns whether there is an action to do for
// it, or what prevents it.
func (m *machine) setsThrottle() (acts bool, problem string) {
	a, tried := answered[SetThrottle](m)
	if tried && a.Err != nil {
		return false, fmt.Sprintf("setting the throttle: %v", a.Err)
	}
	if m.Throttles == nil {
		return false, m.unreadThrottles()
	}
	if foreign := m.foreignThrottle(); foreign != "" {
		return false, foreign
	}
	wanted := m.wantedThrottle()
	switch {
	case !m.Record.Throttle.covers(wanted):
		record := *m.Record
		record.Throttle = record.Throttle.with(wanted)
		m.do(KeepRecord{record})
	case !wanted.isSet(m.Throttles) && tried:
		return false, "waiting until Kafka has the throttle"
	case !wanted.isSet(m.Throttles):
		m.do(SetThrottle{*wanted})
	default:
		m.status.Throttle = m.Record.Throttle.status()
		return false, ""
	}
	return true, ""
}

// removesThrottle removes our own throttle from Kafka. It returns whether there is an action to do for it, or what prevents it.
func (m *machine) removesThrottle() (acts bool, problem string) {
	switch {
	case m.Record == nil:
		return false, ""
	case m.Record.Throttle == nil:
		m.status.Throttle = nil // the program may have died before it could write that
		return false, ""
	case m.Throttles == nil:
		return false, m.unreadThrottles()
	}
	if left := m.Record.Throttle.left(m.Throttles); left.Count() > 0 {
		if a, tried := answered[RemoveThrottle](m); tried {
			return false, "removing the throttle: " + orElseText(a.Err, "it is still there")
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

// adjustsThrottle lets a throttle take effect that was changed, added or removed while data moves. What prevents it does not
// keep the operation from being followed. No throttle outlives the KafkaCluster: another one with the same disks would not know whose it is.
func (m *machine) adjustsThrottle() (acts bool) {
	var problem string
	switch {
	case m.Throttles == nil && m.KafkaError == nil && m.ThrottlesError == nil: // seen a short while ago
	case m.lacksMoves() && m.spec().ReplicationThrottle != nil && !m.Cluster.Ending: // nobody knows which topics move: it stays as it is
	case wantsThrottle(m.Operation, m.Record) && !m.Cluster.Ending:
		acts, problem = m.setsThrottle()
	default:
		acts, problem = m.removesThrottle()
	}
	if problem != "" {
		m.trouble = problem
	}
	m.step.Throttled = m.Throttles != nil && !acts && problem == ""
	return acts
}

// adjustsConcurrency tells Cruise Control of a concurrency that was changed while it moves data. The record first says that Cruise
// Control may have been told, and afterwards what: after a crash in between, it is told again. A pass sees to the throttle last, and
// ends even if both are refused.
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
		m.trouble = fmt.Sprintf("changing the concurrency: %v", a.Err)
		return false
	case asked:
		record.Adjusted = m.spec().Concurrency
		m.do(KeepRecord{record})
	case told != nil && *told != (v1beta1.OperationConcurrency{}):
		record.Adjusted = &v1beta1.OperationConcurrency{}
		m.do(KeepRecord{record})
	default:
		c := ConcurrencyOf(m.spec().Concurrency)
		m.do(Admin{AdminParameters: client.AdminParameters{Concurrency: c}, Token: paceToken(m.Operation.UID, m.task().Attempt, c)})
	}
	return true
}

// isMoving tells whether this operation moves something. Before that, Cruise Control forgets a concurrency.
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

// awaitsThrottle waits until a throttle is gone that is in the way.
func (m *machine) awaitsThrottle() bool {
	if !wantsThrottle(m.Operation, m.Record) || m.Throttles == nil || m.foreignThrottle() == "" {
		return false
	}
	m.wait(whileWaiting, "waiting because %s", m.foreignThrottle())
	return true
}

// foreignThrottle says which throttle is in the way, and what to do: one that somebody else has set for all brokers, or for a topic. A
// broker that has a rate of its own keeps that.
func (m *machine) foreignThrottle() string {
	const advice = "which this operation has not set: remove it, or remove replicationThrottle"
	ours := m.Record.Throttle
	for _, name := range rates {
		if value := m.Throttles.Cluster[name]; value != "" && !ours.hadRate(value) {
			return fmt.Sprintf("all brokers have %s=%s, %s", name, value, advice)
		}
	}
	for _, topic := range topicsOf(m.Record.Moves) {
		for _, name := range replicas {
			if value := m.Throttles.Topics[topic][name]; value != "" && (ours == nil || value != AllReplicas) {
				return fmt.Sprintf("topic %s has %s=%s, %s", topic, name, value, advice)
			}
		}
	}
	return ""
}

// wantedThrottle is the throttle of the plan.
func (m *machine) wantedThrottle() *Throttle {
	return &Throttle{Rate: m.spec().ReplicationThrottle.Value(), Topics: topicsOf(m.Record.Moves)}
}

// hadRate tells whether a rate is one that the throttle has or had.
func (t *Throttle) hadRate(value string) bool {
	if t == nil {
		return false
	}
	rate, err := strconv.ParseInt(value, 10, 64)
	return err == nil && (rate == t.Rate || slices.Contains(t.Earlier, rate))
}

// isSet tells whether a throttle is set as it should be. Topics that were deleted need none.
func (t *Throttle) isSet(found *Throttles) bool {
	rate := strconv.FormatInt(t.Rate, 10)
	if found.Cluster[LeaderRate] != rate || found.Cluster[FollowerRate] != rate {
		return false
	}
	for _, topic := range t.Topics {
		config, exists := found.Topics[topic]
		if exists && (config[LeaderReplicas] != AllReplicas || config[FollowerReplicas] != AllReplicas) {
			return false
		}
	}
	return true
}

// left is what is still set of a throttle: our own properties, as long as they have a value of ours.
func (t *Throttle) left(found *Throttles) RemoveThrottle {
	left := RemoveThrottle{Topics: map[string][]string{}}
	for _, name := range rates {
		if t.hadRate(found.Cluster[name]) {
			left.Rates = append(left.Rates, name)
		}
	}
	for _, topic := range t.Topics {
		for _, name := range replicas {
			if found.Topics[topic][name] == AllReplicas {
				left.Topics[topic] = append(left.Topics[topic], name)
			}
		}
	}
	return left
}

// Count is how many properties are left.
func (r RemoveThrottle) Count() int {
	count := len(r.Rates)
	for _, names := range r.Topics {
		count += len(names)
	}
	return count
}

// covers tells whether a throttle has the rate and the topics of another one.
func (t *Throttle) covers(other *Throttle) bool { return t != nil && t.with(other).equal(t) }

// with is a throttle with the rate of another one, on the topics of both.
func (t *Throttle) with(other *Throttle) *Throttle {
	if t == nil {
		return other
	}
	both := &Throttle{Rate: other.Rate, Earlier: t.Earlier, Topics: union(t.Topics, other.Topics)}
	if t.Rate != other.Rate {
		both.Earlier = union(t.Earlier, []int64{t.Rate})
	}
	return both
}

func (t *Throttle) equal(other *Throttle) bool {
	if t == nil || other == nil {
		return t == other
	}
	return t.Rate == other.Rate && slices.Equal(t.Earlier, other.Earlier) && slices.Equal(t.Topics, other.Topics)
}

// status is what status shows of a throttle.
func (t *Throttle) status() *v1beta1.OperationThrottle {
	if t == nil {
		return nil
	}
	return &v1beta1.OperationThrottle{Rate: t.Rate, Topics: int32(len(t.Topics))}
}

// RestoredRecord is what a status with a throttle still tells of a record that somebody has deleted: no plan, and only the number of the
// throttled topics. If Kafka has more of them, some are somebody else's, and none counts as ours. They do nothing without the rate.
func RestoredRecord(status *v1beta1.CruiseControlOperationStatus, topics map[string]map[string]string) Record {
	throttle := &Throttle{Rate: status.Throttle.Rate}
	for _, topic := range slices.Sorted(maps.Keys(topics)) {
		if topics[topic][LeaderReplicas] == AllReplicas && topics[topic][FollowerReplicas] == AllReplicas {
			throttle.Topics = append(throttle.Topics, topic)
		}
	}
	if len(throttle.Topics) > int(status.Throttle.Topics) {
		throttle.Topics = nil
	}
	record := Record{Retries: status.Retries, Restarts: status.Restarts, MovesLost: true, Throttle: throttle}
	if status.Task != nil {
		record.Attempt, record.IncludeRemoved = status.Task.Attempt, status.Task.IncludeRecentlyRemoved
	}
	return record
}

func union[T cmp.Ordered](a, b []T) []T {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}

// topicsOf are the topics of which something moves.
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

package machine

import (
	"fmt"
	"maps"
	"slices"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/client"
	"koperator.dev/koperator/internal/kafka"
)

// Cruise Control drains any offline broker, whatever the request, so nothing is planned while a broker is temporarily down. It also
// recomputes the proposal on submission, so the executed proposal is compared with the planned one.

// isExpected reports whether a broker should be there, and may come back if it is down.
func (m *machine) isExpected(id int32) bool {
	if !slices.Contains(m.Cluster.Destinations, id) || m.spec().Type == v1beta1.RemoveBrokers && slices.Contains(m.spec().Brokers, id) {
		return false
	}
	since, away := m.Away[id]
	keepsReplicas := m.Cluster.KeepsReplicas || slices.Contains(m.Spared, id)
	isReturning := m.Now.Sub(since) < m.Cluster.Patience || slices.Contains(m.Recovering, id)
	return !away || isReturning || keepsReplicas && m.spec().Type != v1beta1.FixOfflineReplicas
}

// awaitsBroker waits for the brokers that must be running: the operation's targets, brokers that are temporarily down, and brokers
// with the only copy of a remaining partition.
func (m *machine) awaitsBroker() bool {
	if id := m.offlineTarget(); id >= 0 {
		m.wait(whileBusy, "waiting for broker %d, which is not running", id)
		return true
	}
	if p := m.offline(); p != nil && m.spec().Type == v1beta1.ChangeReplicationFactor {
		m.wait(whileBusy, "waiting for offline replicas, such as %s-%d on broker %d%s", p.Topic, p.Partition, p.Offline[0], m.byEngine("", ": Cruise Control cannot change a replication factor until they are online"))
		return true
	}
	if m.spec().DryRun || m.spec().Type == v1beta1.DemoteBrokers {
		return false // nothing moves
	}
	if p := m.lagging(); p != nil {
		m.wait(whileBusy, "waiting until all replicas of %s-%d are in the ISR%s", p.Topic, p.Partition, m.byEngine("", ": Cruise Control might remove the in-sync replicas"))
		return true
	}
	if p := m.uncopyable(); p != nil {
		m.wait(whileBusy, "waiting until %s-%d has a leader to copy from: none of its replicas on brokers %v is eligible", p.Topic, p.Partition, p.Replicas)
		return true
	}
	for _, id := range slices.Sorted(maps.Keys(m.Away)) {
		switch {
		case !m.isExpected(id):
		case m.hasReplicas(id) && m.Kafka != nil && m.Kafka.Serves(id):
			m.wait(whileBusy, "waiting until broker %d has been up for a few minutes: it has crashed repeatedly since %s", id, clock(m.Away[id]))
			return true
		case m.hasReplicas(id):
			m.wait(whileBusy, "waiting for broker %d, which has been down since %s%s", id, clock(m.Away[id]), m.byEngine("", ": Cruise Control would reassign all its replicas"))
			return true
		}
	}
	return false
}

// awaitsReplacement waits a few minutes for an empty broker that does not run yet. Without it, a removal may be impossible, or move data
// that has to move again.
func (m *machine) awaitsReplacement() bool {
	if m.spec().Type != v1beta1.RemoveBrokers || len(m.spec().DestinationBrokers) > 0 || m.spec().DryRun {
		return false
	}
	for _, id := range slices.Sorted(maps.Keys(m.Away)) {
		if until := m.Away[id].Add(arrivalTime); m.isExpected(id) && m.Now.Before(until) {
			m.wait(whileBusy, "waiting until %s for broker %d to start, so that it gets its share of the replicas", clock(until), id)
			return true
		}
	}
	return false
}

// offline is a partition with an offline replica; nil if there is none.
func (m *machine) offline() *kafka.Partition {
	return m.partition(func(p *kafka.Partition) bool { return len(p.Offline) > 0 })
}

// lagging returns an under-replicated partition that is about to lose replicas, or nil. Cruise Control removes the last replicas in
// the list, regardless of the ISR.
func (m *machine) lagging() *kafka.Partition {
	if m.spec().Type != v1beta1.ChangeReplicationFactor {
		return nil
	}
	isNamed := m.namedTopics()
	return m.partition(func(p *kafka.Partition) bool {
		return len(p.ISR) < len(p.Replicas) && len(p.Replicas) > int(m.spec().Topics.ReplicationFactor) && isNamed(p.Topic)
	})
}

// hasReplicas reports whether a broker may hold replicas. A new broker that has never started holds none.
func (m *machine) hasReplicas(id int32) bool {
	return m.Kafka == nil || m.partition(func(p *kafka.Partition) bool { return slices.Contains(p.Replicas, id) }) != nil
}

// partition returns the first matching partition; nil if there is none, or if Kafka was not queried.
func (m *machine) partition(is func(*kafka.Partition) bool) *kafka.Partition {
	if m.Kafka == nil {
		return nil
	}
	for i := range m.Kafka.Partitions {
		if p := &m.Kafka.Partitions[i]; is(p) {
			return p
		}
	}
	return nil
}

// offlineTarget returns a target broker that is not running, and so is unknown to Cruise Control; -1 if there is none.
func (m *machine) offlineTarget() int32 {
	brokers, _ := brokersWithVolumes(m.Operation)
	if t := m.spec().Type; t == v1beta1.AddBrokers || t == v1beta1.DemoteBrokers {
		brokers = m.spec().Brokers
	}
	for _, id := range brokers {
		if m.Kafka != nil && !m.Kafka.Serves(id) {
			return id
		}
	}
	return -1
}

// uncopyable returns a leaderless partition on a draining broker once only such partitions remain, or nil. Cruise Control omits them
// from its proposals.
func (m *machine) uncopyable() *kafka.Partition {
	if m.spec().Type != v1beta1.RemoveBrokers || m.Kafka == nil {
		return nil
	}
	var found *kafka.Partition
	for i := range m.Kafka.Partitions {
		p := &m.Kafka.Partitions[i]
		if !slices.ContainsFunc(p.Replicas, func(id int32) bool { return slices.Contains(m.spec().Brokers, id) }) {
			continue
		}
		if p.Leader >= 0 {
			return nil
		}
		found = p
	}
	return found
}

// failsOnUnknownBroker fails an operation whose broker is not in the spec and has not started in time.
func (m *machine) failsOnUnknownBroker() bool {
	id := m.offlineTarget()
	if id < 0 || slices.Contains(m.Cluster.Destinations, id) || m.status.StartTime == nil || m.Now.Sub(m.status.StartTime.Time) < m.Cluster.Patience {
		return false
	}
	m.end(v1beta1.OperationFailed, string(client.BrokerMissing), "broker %d is neither in the spec nor running", id)
	return true
}

// drainsOfflineBroker names a broker that a plan drains only because it was temporarily down; empty if there is none.
func (m *machine) drainsOfflineBroker(plan *client.Plan) string {
	down := slices.DeleteFunc(plan.Dead(), func(id int32) bool { return !m.isExpected(id) })
	for i := range plan.Proposals {
		for _, id := range down {
			if p := &plan.Proposals[i]; slices.Contains(p.OldReplicas, id) && !slices.Contains(p.NewReplicas, id) {
				return fmt.Sprintf("the proposal moves data off broker %d, which was only temporarily down", id)
			}
		}
	}
	return ""
}

// recordOf is the record with the plan that is executed, and with what it does beyond what was approved.
func (m *machine) recordOf(plan *client.Plan) Record {
	record := m.newRecord()
	if m.Record != nil {
		record = *m.Record
	}
	record.Attempt = m.task().Attempt
	record = m.withPlan(record, plan)
	record.Excess = m.drainsOfflineBroker(plan)
	if record.Excess == "" && !isTrue(m.status, v1beta1.ConditionApproved) {
		record.Excess = m.conditionMessage(v1beta1.ConditionApproved)
	}
	return record
}

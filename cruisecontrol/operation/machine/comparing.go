package machine

import (
	"fmt"
	"maps"
	"slices"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/client"
	"koperator.dev/koperator/internal/kafka"
)

// Cruise Control moves everything off a broker that is down, whatever it is asked for. So nothing is planned while a broker is
// away that will come back, and what is executed is compared with what was planned: in between, Cruise Control plans anew.

// isExpected tells whether a broker should be there, and may come back if it is down.
func (m *machine) isExpected(id int32) bool {
	if !slices.Contains(m.Cluster.Destinations, id) || m.spec().Type == v1beta1.RemoveBrokers && slices.Contains(m.spec().Brokers, id) {
		return false
	}
	since, away := m.Away[id]
	keepsReplicas := m.Cluster.KeepsReplicas || slices.Contains(m.Spared, id)
	return !away || m.Now.Sub(since) < m.Cluster.Patience || keepsReplicas && m.spec().Type != v1beta1.FixOfflineReplicas
}

// awaitsBroker waits for brokers that have to run: those that the operation is about, those that are merely down, and those with the
// only copies of what is left to move.
func (m *machine) awaitsBroker() bool {
	if id := m.stranger(); id >= 0 {
		m.wait(whileBusy, "waiting for broker %d, which is not running", id)
		return true
	}
	if p := m.offline(); p != nil && m.spec().Type == v1beta1.ChangeReplicationFactor {
		m.wait(whileBusy, "waiting until no replica is offline, such as that of %s-%d on broker %d%s", p.Topic, p.Partition, p.Offline[0], m.byEngine("", ": Cruise Control changes no replication factor before"))
		return true
	}
	if m.spec().DryRun || m.spec().Type == v1beta1.DemoteBrokers {
		return false // nothing moves
	}
	if p := m.lagging(); p != nil {
		m.wait(whileBusy, "waiting until all replicas of %s-%d are in sync%s", p.Topic, p.Partition, m.byEngine("", ": Cruise Control might remove those that are"))
		return true
	}
	if p := m.uncopyable(); p != nil {
		m.wait(whileBusy, "waiting until %s-%d has a leader: none of its replicas on brokers %v can lead, and nobody can copy them", p.Topic, p.Partition, p.Replicas)
		return true
	}
	for _, id := range slices.Sorted(maps.Keys(m.Away)) {
		switch {
		case !m.isExpected(id):
		case m.hasReplicas(id) && m.Kafka != nil && m.Kafka.Serves(id):
			m.wait(whileBusy, "waiting until broker %d has run for some minutes: it has gone down again and again since %s", id, clock(m.Away[id]))
			return true
		case m.hasReplicas(id):
			m.wait(whileBusy, "waiting for broker %d, which has been down since %s%s", id, clock(m.Away[id]), m.byEngine("", ": Cruise Control would move all its data to others"))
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

// lagging is a partition that is to lose replicas while not all of them are in sync; nil if there is none. Cruise Control removes the last
// ones in the list, whether others have their data or not.
func (m *machine) lagging() *kafka.Partition {
	if m.spec().Type != v1beta1.ChangeReplicationFactor {
		return nil
	}
	isNamed := m.namedTopics()
	return m.partition(func(p *kafka.Partition) bool {
		return len(p.ISR) < len(p.Replicas) && len(p.Replicas) > int(m.spec().Topics.ReplicationFactor) && isNamed(p.Topic)
	})
}

// hasReplicas tells whether a broker has anything that could be moved off it. A new one that has yet to start has not.
func (m *machine) hasReplicas(id int32) bool {
	return m.Kafka == nil || m.partition(func(p *kafka.Partition) bool { return slices.Contains(p.Replicas, id) }) != nil
}

// partition is the first one that is so; nil if none is, or if Kafka was not asked.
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

// stranger is a broker that the operation is about and that Cruise Control does not know, because it is not running; -1 if there is
// none.
func (m *machine) stranger() int32 {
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

// uncopyable is a partition without a leader that has to leave a broker, once nothing else has to; nil if there is none. Cruise Control
// leaves such partitions out of its proposals.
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

// isForNobody fails an operation for a broker that is not in the spec and has not come for long.
func (m *machine) isForNobody() bool {
	id := m.stranger()
	if id < 0 || slices.Contains(m.Cluster.Destinations, id) || m.status.StartTime == nil || m.Now.Sub(m.status.StartTime.Time) < m.Cluster.Patience {
		return false
	}
	m.end(v1beta1.OperationFailed, string(client.BrokerMissing), "broker %d is neither in the spec nor running", id)
	return true
}

// emptiesBroker says which broker a plan moves replicas off because that broker was merely down; empty if there is none.
func (m *machine) emptiesBroker(plan *client.Plan) string {
	down := slices.DeleteFunc(plan.Dead(), func(id int32) bool { return !m.isExpected(id) })
	for i := range plan.Proposals {
		for _, id := range down {
			if p := &plan.Proposals[i]; slices.Contains(p.OldReplicas, id) && !slices.Contains(p.NewReplicas, id) {
				return fmt.Sprintf("the proposal moves data off broker %d, which was merely down", id)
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
	record.Excess = m.emptiesBroker(plan)
	if record.Excess == "" && !isTrue(m.status, v1beta1.ConditionApproved) {
		record.Excess = m.conditionMessage(v1beta1.ConditionApproved)
	}
	return record
}

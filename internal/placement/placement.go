// Package placement plans where replicas and leaders go, by greedy placement followed by local search.
//
// One cost function rates brokers and volumes: the squared deviation of their traffic, bytes and replica count from their share.
// Shares are equal, unless a disk is too small for that (load.go). A task runs some of these steps, in this order:
//
//  1. Replicas that need a new place go, largest first, to the rack with the fewest copies of the partition, and there to the
//     broker where they add the least cost (place.go, disks.go).
//  2. Replicas leave racks that they share without need, and volumes that are too full (repair.go).
//  3. One search (search.go) balances replicas over brokers, then preferred leaders over brokers, then replicas over volumes. After
//     step 1, it only redirects the replicas that are copied anyway.
//
// The search first gives each peer its share of each topic, within one, which needs no measurement (spread.go). Then a peer that is
// more than Tolerance from its share trades with its opposite until it is close to its share (balance.go). A trade must lower the
// cost by more than a price per byte, so the search ends and copies little. It keeps topics spread, except that a busy topic gives
// way to even traffic. What leaders send is evened out by leadership alone, which copies nothing.
//
// Every step keeps the hard rules. A replica is replaced in one reassignment, so Kafka drops it only when the new one is in sync. No
// partition ends up in fewer racks, unless the task allows it. Only brokers that are Up receive anything, and nothing leaves a Down
// broker for balance. No volume is filled beyond MaxUtilization, even if all its new replicas arrive before any old one leaves.
//
// The search ends only when it finds nothing, so planning again on the result moves nothing. The exception is a cluster so full
// that the second plan can use room that the first one freed.
//
// The package is pure and deterministic: the same input gives the same plan.
package placement

import "slices"

const (
	// MaxUtilization is how full a plan may make a volume.
	MaxUtilization = 0.8
	// Tolerance is how far a broker or volume may be from its share before anything moves.
	Tolerance = 0.1
	// settled replaces Tolerance once a broker or volume has moved something: one that stopped at the edge would soon move again.
	settled = Tolerance / 5
)

// Make plans a task. Its error is always a *Refusal. A task that is already done gives an empty plan without skipped partitions.
func Make(c Cluster, task Task) (Plan, error) {
	m := newModel(c, task)
	if err := m.checkBrokers(); err != nil {
		return Plan{}, err
	}
	if err := m.run(); err != nil {
		return Plan{}, err
	}
	if task.Type != RebalanceDisks {
		m.balanceVolumes(true)
	}
	return m.plan(), nil
}

func (m *model) run() (err error) {
	switch m.task.Type {
	case AddBrokers:
		m.rebalance(m.spreadOverRacks)
	case Rebalance:
		m.rebalance(m.spreadOverRacks, m.relieveVolumes)
		m.electPreferredLeaders()
		m.reportFullVolumes()
	case RemoveBrokers:
		if err = m.replace(func(v *volume, _ Replica) bool { return v.broker.named }); err == nil {
			m.balanceLeaders()
		}
	case FixOfflineReplicas:
		err = m.replace(func(v *volume, r Replica) bool { return v.broker.State == Failed || v.Failed || r.Offline })
		m.passOverDemoted()
	case ChangeReplicationFactor:
		err = m.changeReplicationFactors()
	case DemoteBrokers:
		m.demote()
	case RebalanceDisks:
		m.rebalanceDisks()
		m.reportFullVolumes()
	case RemoveDisks:
		err = m.removeDisks()
	default:
		err = refuse(InvalidTask, "the operation type %q is unknown: use one that the CruiseControlOperation API lists", m.task.Type)
	}
	return err
}

// rebalance alternates between the repairs and the search, because each can make room for the other.
func (m *model) rebalance(repairs ...func()) {
	for round := 0; ; round++ {
		before := m.changes
		for _, repair := range repairs {
			repair()
		}
		if round > 0 && m.changes == before {
			break
		}
		m.replicaSearch(false).run()
	}
	m.balanceLeaders()
}

// checkBrokers refuses a task that names a broker it cannot use.
func (m *model) checkBrokers() error {
	named := slices.Concat(m.task.Brokers, m.task.Destinations, sortedKeys(m.task.Dirs))
	for _, id := range named {
		if m.byID[id] == nil {
			return refuse(UnknownBroker, "broker %d is not in the cluster: correct the ID, or wait until the broker has joined", id)
		}
	}
	receivers := m.task.Destinations
	if m.task.Type == AddBrokers {
		receivers = m.task.Brokers
	}
	for _, id := range receivers {
		switch b := m.byID[id]; {
		case b.State == Down || b.State == Failed:
			return refuse(BrokerUnavailable, "broker %d is down and cannot receive replicas: wait until it is back, or leave it out", id)
		case !b.active:
			return refuse(BrokerUnavailable, "broker %d is draining or has no usable volume, and cannot receive replicas: leave it out", id)
		}
	}
	return nil
}

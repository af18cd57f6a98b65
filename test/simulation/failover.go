package simulation

import (
	"math/rand/v2"
	"slices"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/test/simulation/world"
)

var withFailover = changeTo("spec.failover", map[string]any{})

func aBlockedNode(r *run, random *rand.Rand) (Event, bool) {
	e, ok := aNode(r, random)
	e.For = aCut(random)
	return e, ok
}

func block(reach kafka.Reach) func(*run, Event) {
	return func(r *run, e Event) {
		for _, p := range r.Programs {
			if p.Name == world.BrokerManager {
				p.Block(*e.Node, reach, e.For.Duration)
			}
		}
	}
}

// checkFencing runs before a component's heartbeat fences a broker.
func (r *run) checkFencing(p *world.Program, id int32) {
	isAlive := r.Kafka.Serves(id) && r.Kafka.Nodes[id].Answers() && r.Kafka.Nodes[id].IsRegistered()
	c := r.check("no live broker is fenced")
	if isAlive && !c.excused("a firewall rejects broker-manager's connections", p.IsRejectedBy(id)) {
		c.breaks("%s fences broker %d", p.Name, id)
	}
	c = r.check("the last in-sync replica is left to Kafka")
	if c.excused(requestDelayed, p.HeldUp() > 0) {
		return
	}
	for _, partition := range r.Kafka.Partitions {
		if isAlive && len(partition.Replicas) > 1 && slices.Equal(partition.ISR, []int32{id}) {
			c.breaks("%s fences broker %d, which %s-%d has alone", p.Name, id, partition.Topic, partition.Partition)
		}
	}
}

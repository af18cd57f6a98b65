package simulation

import (
	"math/rand/v2"
	"slices"
	"time"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/test/simulation/world"
)

var withFailover = changeTo("spec.failover", map[string]any{})

// oneRackFor is how long after a fencing no other rack may follow.
const oneRackFor = 10 * time.Second

// aBlockedNode names the replica that the firewall blocks, or none for both.
func aBlockedNode(r *run, random *rand.Rand) (Event, bool) {
	e, ok := aNode(r, random)
	e.For = aCut(random)
	e.How, _ = pick(random, []string{"", "", world.BrokerManager, world.Standby})
	return e, ok
}

func block(reach kafka.Reach) func(*run, Event) {
	return func(r *run, e Event) {
		for _, p := range r.Programs[0].Replicas() {
			if e.How == "" || e.How == p.Name {
				p.Block(*e.Node, reach, e.For.Duration)
			}
		}
	}
}

// checkFencing runs before the heartbeat of either replica fences a broker.
func (r *run) checkFencing(p *world.Program, id int32) {
	heard := r.check("a broker that the controller keeps hearing from is not fenced")
	isr := r.check("our fencing never empties an ISR")
	racks := r.check("we fence one rack at a time")
	if (checks{heard, isr, racks}).excused("the heartbeat was delayed", p.HeldUpAtHeartbeat() > 0) {
		return
	}
	if r.Kafka.Hears(id) {
		heard.breaks("%s fences broker %d", p.Name, id)
	}
	for _, partition := range r.Kafka.Partitions {
		if slices.Equal(partition.ISR, []int32{id}) {
			isr.breaks("%s fences broker %d, the last in-sync replica of %s-%d", p.Name, id, partition.Topic, partition.Partition)
		}
	}
	last := r.LastFencing
	if domain := r.Kafka.DomainOf(id); domain != last.Domain && r.Now().Sub(last.At) < oneRackFor {
		racks.breaks("%s fences broker %d in %s, %s after one in %s", p.Name, id, domain, r.Now().Sub(last.At), last.Domain)
	}
}

package simulation

import (
	"math/rand/v2"
	"slices"

	"koperator.dev/koperator/test/simulation/world"
)

// loadKinds are faults of brokers with much data. Only scenarios have them: the simulated user cannot make room.
var loadKinds = []kind{
	{"fills up", onlyInScenarios, onDisk(func(r *run, d *world.Disk, _ Event) { r.Kafka.FillDisk(d) })},
	{"is killed, and recovers its logs", onlyInScenarios, func(r *run, e Event) {
		if n := r.Kafka.Nodes[*e.Node]; n.Runs() {
			n.RecoverSlowly(e.For.Duration)
		}
	}},
}

func onlyInScenarios(*run, *rand.Rand) (Event, bool) { return Event{}, false }

// checkRoomToStart: log recovery takes a failed write for corruption, and empties the segment.
func (r *run) checkRoomToStart(d *world.Disk) {
	if c := r.check("Kafka starts only with room to recover its logs"); d.IsFull() {
		c.breaks("%s is full", d.Claim)
	}
}

func (r *run) checkCopyFits(p *world.Partition, target []int32) {
	for _, id := range target {
		if slices.Contains(p.Replicas, id) {
			continue
		}
		if c := r.check("no copy fills a broker"); !r.Kafka.HasRoomForReplica(id) {
			c.breaks("broker %d has no room for %s-%d", id, p.Topic, p.Partition)
		}
	}
}

//go:build e2e

package e2e

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// settledInISR is longer than any stale metadata, and shorter than replica.lag.time.max.ms.
const settledInISR = 15 * time.Second

// laggards finds replicas that Kafka drops from an ISR while their broker stays in others. A broker that stops leaves all at once, so
// something has held these back, and their partitions' writes with them.
type laggards struct {
	inSyncSince map[string]time.Time
	leaders     map[int32]bool
	found       []string
}

func (l *laggards) observe(metadata *kmsg.MetadataResponse) {
	since, isServing, dropped := map[string]time.Time{}, map[int32]bool{}, map[string]int32{}
	leaders := map[int32]bool{}
	for _, topic := range metadata.Topics {
		for _, p := range topic.Partitions {
			leaders[p.Leader] = true
			for _, id := range p.Replicas {
				name := fmt.Sprintf("%s-%d on broker %d", *topic.Topic, p.Partition, id)
				joined, wasInSync := l.inSyncSince[name]
				if !wasInSync {
					joined = time.Now()
				}
				if slices.Contains(p.ISR, id) {
					since[name], isServing[id] = joined, isServing[id] || len(p.ISR) > 1
				} else if time.Since(joined) > settledInISR {
					dropped[name] = id
				}
			}
		}
	}
	for name, id := range dropped {
		// A crashed broker that registers just as its session ends is back in some ISRs within a second, but leads nothing.
		hasRestarted := l.leaders[id] && !leaders[id]
		if isServing[id] && !hasRestarted {
			l.found = append(l.found, name)
		}
	}
	l.inSyncSince, l.leaders = since, leaders
}

func (in *inspector) heldBack() []string {
	in.mu.Lock()
	defer in.mu.Unlock()
	return slices.Clone(in.laggards.found)
}

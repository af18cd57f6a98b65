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
	found       []string
}

func (l *laggards) observe(metadata *kmsg.MetadataResponse) {
	since, isServing, dropped := map[string]time.Time{}, map[int32]bool{}, map[string]int32{}
	for _, topic := range metadata.Topics {
		for _, p := range topic.Partitions {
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
	l.inSyncSince = since
	for name, id := range dropped {
		if isServing[id] {
			l.found = append(l.found, name)
		}
	}
}

func (in *inspector) heldBack() []string {
	in.mu.Lock()
	defer in.mu.Unlock()
	return slices.Clone(in.laggards.found)
}

package kafkacluster

import (
	"slices"
	"strings"
	"testing"

	"koperator.dev/koperator/internal/kafka/kafkafake"
)

func (w *world) elections() int {
	return strings.Count(strings.Join(w.kafka.Changes(), "\n"), "ElectLeaders(")
}

func (w *world) misplacedLeaders() (count int) {
	w.kafka.Edit(func(s *kafkafake.State) {
		for _, p := range s.Partitions {
			if p.Leader != p.Replicas[0] {
				count++
			}
		}
	})
	return count
}

func TestLeadersReturnAfterTheLastRestart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 1, []int32{102, 100, 101})
	w.edit("orders", configOf(102, "queued.max.requests", "400"))
	w.roll()
	w.pass("orders")
	if w.misplacedLeaders() > 0 || w.grantHolder() != "" {
		t.Errorf("%d leaders are misplaced, and %q holds the Lease", w.misplacedLeaders(), w.grantHolder())
	}
}

func TestLeadersReturnInBatchesAfterACrash(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 1, slices.Repeat([][]int32{{102, 100, 101}}, 2500)...)
	w.kafka.Crash(102)
	w.pass("orders")
	w.startInKafka("orders-102")
	w.pass("orders")
	if w.misplacedLeaders() > 0 || w.elections() != 3 {
		t.Errorf("%d leaders are misplaced after %d requests", w.misplacedLeaders(), w.elections())
	}
}

package operation

import (
	"fmt"

	"koperator.dev/koperator/cruisecontrol/internal/progress"
	"koperator.dev/koperator/cruisecontrol/rebalancer"
)

// measure adds the log sizes that were just read to the attempt's reading.
func (s *scope) measure() {
	record, known := s.facts.Record, s.memory
	if record == nil {
		return
	}
	if plan := fmt.Sprint(record.Attempt, record.Hash); known.measuredPlan != plan {
		known.measuredPlan, known.copies = plan, progress.Reading{}
	}
	moves := record.Moves
	if record.MovesLost { // the throttle still needs the traffic of what moves
		moves = nil
		for _, r := range s.facts.Kafka.Reassignments {
			moves = append(moves, rebalancer.Move{TopicPartition: r.TopicPartition, New: r.Adding})
		}
	}
	known.copies = known.copies.Next(s.Clock.Now(), moves, s.facts.Kafka, s.facts.LogDirs)
	s.facts.Copies = known.copies
}

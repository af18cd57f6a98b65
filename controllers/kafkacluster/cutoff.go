package kafkacluster

import (
	"context"
	"errors"
	"slices"
	"time"

	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// A broker can serve its clients and still be cut off from the controllers. While a new cluster elects its first leaders, a broker can have to
// take back the beginning of the metadata log, and then never learns who the controllers are (seen with Kafka 4.3.1: a truncation does not
// make KRaftControlRecordStateMachine read the voters again). If it has not found the active controller by then, producers that are new to
// it get no id. If it has, nothing shows until another controller leads: then it is fenced. Only a restart helps.

const (
	// cutOffAfter is for how long a broker must not have reached the active controller.
	cutOffAfter = time.Minute
	// cutOffEvery is how often a broker is asked that has not reached it yet.
	cutOffEvery = 15 * time.Second
)

// findCutOff looks once at each broker that has started, and goes on until it reaches the active controller.
func (s *scope) findCutOff(ctx context.Context) error {
	if s.admin == nil || s.quorum == nil || s.quorum.Leader < 0 {
		clear(s.memory.cutOffSince) // nobody reaches a controller that does not lead
		return nil
	}
	var unsure []*member
	for _, m := range s.members {
		switch {
		case !m.broker || m.pod == nil || !m.state.Serves() || s.memory.reaches[m.id] == nodestate.Process(m.pod) || s.hasLostVoters(m):
			delete(s.memory.cutOffSince, m.id)
		case s.now.Sub(s.memory.cutOffLooked) >= cutOffEvery:
			unsure = append(unsure, m)
		default:
			s.Again(cutOffEvery)
		}
	}
	if len(unsure) == 0 {
		return nil
	}
	s.memory.cutOffLooked = s.now
	reaches := make([]bool, len(unsure))
	failures := reconcile.Each(unsure, s.Parallel, func(m *member) (err error) {
		reaches[slices.Index(unsure, m)], err = s.admin.ReachesController(ctx, m.id)
		return err
	})
	for i, m := range unsure {
		if errors.Is(failures[i], kafka.ErrVotersLost) {
			s.memory.votersLost[m.id] = nodestate.Process(m.pod)
			s.findReason(m)
		}
		// One that does not answer broker-manager may reach the controller well.
		if s.lasts(s.memory.cutOffSince, m.id, failures[i] == nil && !reaches[i]); reaches[i] {
			s.memory.reaches[m.id] = nodestate.Process(m.pod)
		} else {
			s.Again(cutOffEvery)
		}
	}
	return nil
}

// isCutOff tells whether a broker serves, and has not reached the active controller for a while.
func (s *scope) isCutOff(m *member) bool {
	since, known := s.memory.cutOffSince[m.id]
	return known && s.now.Sub(since) >= cutOffAfter
}

// hasLostVoters tells whether the present process of a broker does not know who the controllers are.
func (s *scope) hasLostVoters(m *member) bool {
	process := s.memory.votersLost[m.id]
	return process != "" && m.pod != nil && process == nodestate.Process(m.pod)
}

// knownControllers are those of which a node needs one to run.
func (s *scope) knownControllers(m *member) []int32 {
	if s.quorum != nil && s.hasLostVoters(m) {
		return []int32{s.quorum.Leader}
	}
	return m.notes.controllers
}

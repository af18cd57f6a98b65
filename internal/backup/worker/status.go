package worker

import (
	"cmp"
	"errors"
	"sync"

	"k8s.io/utils/clock"

	"koperator.dev/koperator/internal/backup/task"
)

// activity is a part of a worker that can fail. The report has the problem of the first.
type activity int

const (
	ofSession activity = iota
	ofCopying
	ofCheckpoints
	ofExpiry
	activities
)

// reasoned is an error that is not the destination's.
type reasoned struct {
	reason string
	error
}

func (r reasoned) Unwrap() error { return r.error }

func ofKafka(err error) error {
	if err == nil {
		return nil
	}
	return reasoned{task.ReasonKafka, err}
}

// status is what a worker reports. Each report is complete, because broker-manager reads only the last one.
type status struct {
	clock  clock.PassiveClock
	report func(task.Report)

	mu       sync.Mutex
	problems [activities]error
	// backup is nil until the destination was read, and in all workers but the first.
	backup *task.BackupState
}

// note records how an activity has ended, and reports a change.
func (s *status) note(of activity, err error) {
	s.mu.Lock()
	before := s.problems[of]
	s.problems[of] = err
	s.mu.Unlock()
	switch {
	case err != nil && (before == nil || before.Error() != err.Error()):
		s.say("failing, will retry")
	case err == nil && before != nil:
		s.say("recovered")
	}
}

// update changes the state of the backup, and returns it.
func (s *status) update(change func(*task.BackupState)) task.BackupState {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.backup == nil {
		s.backup = &task.BackupState{}
	}
	change(s.backup)
	return *s.backup
}

func (s *status) say(message string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := task.Report{Time: s.clock.Now(), Message: message}
	if s.backup != nil {
		r.Backup = new(*s.backup)
	}
	if err := cmp.Or(s.problems[:]...); err != nil {
		cause := reasoned{task.ReasonDestination, err}
		errors.As(err, &cause)
		r.Problem, r.Reason = err.Error(), cause.reason
	}
	s.report(r)
}

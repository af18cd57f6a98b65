package worker

import (
	"cmp"
	"errors"
	"fmt"
	"sync"

	"github.com/twmb/franz-go/pkg/kerr"
	"k8s.io/utils/clock"

	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/reconcile"
)

// activity is a part of a worker that can fail. The report has the problem of the first.
type activity int

const (
	ofUploads activity = iota
	ofSession
	ofCopying
	ofCheckpoints
	ofExpiry
	activities
)

func ofKafka(err error) error {
	if err == nil || reasonOf(err) != task.ReasonDestination {
		return err
	}
	if errors.Is(err, kerr.ClusterAuthorizationFailed) {
		err = fmt.Errorf("the worker is not authorized: set spec.listener to a listener with TLS or SCRAM authentication, or let a custom authorizer allow its KafkaUser (%w)", err)
	}
	return reconcile.WithReason(task.ReasonKafka, err)
}

func reasonOf(err error) string {
	if err == nil {
		return ""
	}
	return reconcile.Explain(task.ReasonDestination, err).Reason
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

// noteConnected drops the previous session's error, which would hide current ones. Only a write shows that the destination has recovered.
func (s *status) noteConnected() {
	s.mu.Lock()
	reason := reasonOf(s.problems[ofSession])
	s.mu.Unlock()
	if reason != task.ReasonDestination {
		s.note(ofSession, nil)
	}
}

// update changes the state of the backup, and returns it.
func (s *status) update(change func(*task.BackupState)) task.BackupState {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.backup == nil {
		s.backup = &task.BackupState{IsUnmeasured: true}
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
		r.Problem, r.Reason = err.Error(), reasonOf(err)
	}
	s.report(r)
}

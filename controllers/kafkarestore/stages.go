package kafkarestore

import (
	"context"
	"fmt"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/restoreplanner"
	"koperator.dev/koperator/internal/backup/journal"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// stage is one pass over the running attempt. Its methods do a stage's work, and return the attempt in its next stage, or nil.
type stage struct {
	*scope
	restore *v1beta1.KafkaRestore
	attempt *journal.Attempt
	state   restoreplanner.State
}

func (s *scope) advance(ctx context.Context, r *v1beta1.KafkaRestore) (restoreplanner.State, error) {
	current := &stage{s, r, s.journal.Running, restoreplanner.StateOf(s.journal.Running)}
	// In later stages, Kafka has the deny ACLs.
	s.isChecked[r.Name] = current.attempt.Stage != journal.Preparing
	next, err := current.work(ctx)
	if err != nil || next == nil {
		return current.state, err
	}
	if next.Stage == journal.Ended { // the next pass reports it, once the annotation is gone
		return current.state, s.enter(ctx, next)
	}
	return restoreplanner.StateOf(next), s.enter(ctx, next)
}

func (s *stage) work(ctx context.Context) (*journal.Attempt, error) {
	if s.mustReplan(ctx) {
		return restoreplanner.Replan(*s.attempt), nil
	}
	switch s.attempt.Stage {
	case journal.Preparing:
		return s.prepare(ctx)
	case journal.Producing:
		return s.complete(ctx, task.Produce)
	case journal.Writing:
		return s.write(ctx, task.Write)
	case journal.Installing:
		return s.write(ctx, task.Install)
	case journal.Discarding:
		return s.discard(ctx)
	case journal.Starting:
		return s.start(), nil
	case journal.Resetting:
		return s.reset(ctx)
	case journal.Finishing:
		return s.complete(ctx, task.Finish)
	case journal.Admitting:
		return s.admit(ctx)
	case journal.Ended:
		s.hasReportedEnd = true
		return nil, nil
	default:
		lost := fmt.Errorf("the Secret %s with the restore's progress was deleted: %s", task.JournalName(s.name.Name), restoreplanner.StartOver)
		return nil, reconcile.WithReason(restoreplanner.ReasonJournalLost, lost)
	}
}

// mustReplan reports whether the spec asks for something else, while Kafka has no record of the attempt. The stage reports any error.
func (s *stage) mustReplan(ctx context.Context) bool {
	if !restoreplanner.CanReplan(s.attempt) {
		return false
	}
	request, err := s.request(ctx, s.restore)
	if err != nil || request.Continues(s.attempt) {
		return false
	}
	if s.attempt.Stage != journal.Producing {
		return true
	}
	t, err := s.target()
	if err != nil {
		return false
	}
	written, err := t.written(ctx, s.attempt.Targets())
	return err == nil && len(written) == 0
}

// currentBuilder follows the spec, so that a user can correct the credentials or the podTemplate, but not what is installed.
func (s *stage) currentBuilder(ctx context.Context) (restoreplanner.Builder, error) {
	b, err := s.builder(ctx, s.restore)
	if err != nil || b.Continues(s.attempt) {
		return b, err
	}
	changed := fmt.Errorf("the restore of %s may already have given Kafka records: revert the change, so that it can finish", restoreplanner.Describe(s.attempt))
	return b, reconcile.WithReason(task.ReasonSpecChanged, changed)
}

func (s *stage) runTask(ctx context.Context, kind task.Kind) (restoreplanner.Run, error) {
	b, err := s.currentBuilder(ctx)
	if err != nil {
		return restoreplanner.Run{}, err
	}
	pod, err := b.Task(kind, s.attempt)
	if err != nil {
		return restoreplanner.Run{}, err
	}
	run, err := s.pods.run(ctx, pod)
	if run.Address() == "" {
		s.state = s.state.With([]restoreplanner.Run{run}, s.now)
	}
	return run, err
}

func (s *stage) complete(ctx context.Context, kind task.Kind) (*journal.Attempt, error) {
	run, err := s.runTask(ctx, kind)
	if err != nil || !run.IsDone() {
		return nil, err
	}
	return restoreplanner.Advance(*s.attempt), nil
}

func (s *stage) prepare(ctx context.Context) (*journal.Attempt, error) {
	t, err := s.target()
	if err != nil {
		return nil, err
	}
	if err := t.deny(ctx, s.attempt.Targets()); err != nil {
		return nil, err
	}
	s.isChecked[s.restore.Name] = true
	run, err := s.runTask(ctx, task.Prepare)
	if run.Report.Reason == task.ReasonRefused {
		return restoreplanner.Refuse(*s.attempt, run.Report.Problem), nil
	}
	if err != nil || !run.IsDone() {
		return nil, err
	}
	if s.attempt.Topic != "" {
		return restoreplanner.Advance(*s.attempt), nil
	}
	described, err := t.admin.Describe(ctx)
	if err != nil {
		return nil, fmt.Errorf("finding the brokers to write to: %w", err)
	}
	s.attempt.Brokers = restoreplanner.Hosts(s.cluster, described.Partitions)
	return restoreplanner.Advance(*s.attempt), s.tryWriters(ctx)
}

// start has no time limit, because the brokers read every restored byte.
func (s *stage) start() *journal.Attempt {
	why := restoreplanner.WhyNotServing(s.cluster)
	if why == "" {
		return restoreplanner.Advance(*s.attempt)
	}
	s.state.Message = why
	s.state.Left = s.attempt.Since.Add(s.attempt.Indexing).Sub(s.now)
	s.state.NeedsHelp = s.now.Sub(s.attempt.Since) > restoreplanner.Patience+2*s.attempt.Indexing
	return nil
}

// reset keeps the next plan from taking this one's topics and settings for the user's.
func (s *stage) reset(ctx context.Context) (*journal.Attempt, error) {
	if len(s.pods.existing) > 0 { // a task may still be configuring the topics
		return nil, nil
	}
	t, err := s.target()
	if err != nil {
		return nil, err
	}
	return restoreplanner.Advance(*s.attempt), t.undo(ctx, s.attempt.Undo)
}

func (s *stage) admit(ctx context.Context) (*journal.Attempt, error) {
	if len(s.pods.existing) > 0 { // a task may still be producing
		return nil, nil
	}
	t, err := s.target()
	if err != nil {
		return nil, err
	}
	changes := map[string]kafka.ConfigChange{}
	for topic, settings := range s.attempt.Suspended {
		changes[topic] = restoreplanner.ChangeTo(settings)
	}
	if err := t.configure(ctx, changes); err != nil {
		return nil, err
	}
	return restoreplanner.Advance(*s.attempt), t.admit(ctx, s.attempt.Targets())
}

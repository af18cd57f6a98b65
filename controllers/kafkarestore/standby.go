package kafkarestore

import (
	"context"
	"errors"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/restoreplanner"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/backup/taskpod"
	"koperator.dev/koperator/internal/reconcile"
)

// standbyPoll is how often a restore that stands by looks for the first records, and for a change of its KafkaBackup.
const standbyPoll = 30 * time.Second

// standBy checks that a settled restore is prepared for a disaster.
func (s *scope) standBy(ctx context.Context, r *v1beta1.KafkaRestore) error {
	if !restoreplanner.StandsBy(r) {
		return nil
	}
	s.Again(standbyPoll)
	if s.journal.Running != nil { // it waits for all Pods to go
		return nil
	}
	if restoreplanner.HasStartedEmpty(r) {
		return s.noteFirstRecords(ctx, r)
	}
	request, err := s.request(ctx, r)
	location := task.LocationOf(request.Destination)
	if !restoreplanner.IsInspectionDue(r, location, s.now) {
		return nil
	}
	s.poll()
	var found *restoreplanner.Inspection
	if err == nil {
		found, err = s.inspect(ctx, r, location)
	}
	if err != nil {
		problem := reconcile.Explain(restoreplanner.ReasonSourceUnreadable, err)
		found = &restoreplanner.Inspection{Location: location}
		found.Reason, found.Problem = problem.Reason, problem.Message
	}
	if found == nil {
		return nil
	}
	return s.writeStatus(ctx, r, restoreplanner.StandbyStatus(r, s.cluster, s.journal.Journal, *found, s.now))
}

// noteFirstRecords tries again in the next pass if Kafka does not answer, which the KafkaCluster reports.
func (s *scope) noteFirstRecords(ctx context.Context, r *v1beta1.KafkaRestore) error {
	var written []string
	if t, err := s.target(); err == nil {
		written, _ = t.written(ctx, nil)
	}
	if len(written) == 0 {
		return nil
	}
	s.poll()
	return s.report(ctx, r, restoreplanner.Occupied(r, s.cluster, s.journal.Journal, written))
}

// inspect returns nil until its Pod has ended.
func (s *scope) inspect(ctx context.Context, r *v1beta1.KafkaRestore, location string) (*restoreplanner.Inspection, error) {
	b, err := s.builder(ctx, r)
	if err != nil {
		return nil, err
	}
	pod, err := b.Inspector(r)
	if err != nil {
		return nil, err
	}
	run, err := s.pods.run(ctx, pod)
	if errors.Is(err, taskpod.ErrExclusive) { // in a disaster, no worker has it
		return &restoreplanner.Inspection{Location: location, Reason: restoreplanner.ReasonSourceUnchecked, Problem: "its PVC is ReadWriteOncePod"}, nil
	}
	if err != nil {
		return nil, err
	}
	return restoreplanner.InspectionOf(location, run, s.now), nil
}

package restore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/damage"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/store"
	"koperator.dev/koperator/internal/backup/targetplan"
	"koperator.dev/koperator/internal/backup/task"
)

// Open reads the checkpoint that a request names.
func Open(ctx context.Context, destination store.Reader, request task.Restore) (*Restore, error) {
	r, err := open(ctx, destination, request)
	if err != nil {
		return nil, err
	}
	if len(request.Later) > 0 {
		return r, r.openEach(ctx, destination, request.Later)
	}
	return r, targetplan.Exclude(r.Checkpoint, request.Exclude)
}

func open(ctx context.Context, destination store.Reader, request task.Restore) (*Restore, error) {
	point, err := archive.Open(ctx, destination, request.Time)
	if unreadable, is := errors.AsType[*archive.UnreadableError](err); is {
		return nil, fmt.Errorf("%w. %s", err, targetplan.AdviceOnDamage(request, nil, unreadable.Earlier, time.Time{}))
	}
	return &Restore{Restore: request, Point: point, latest: point}, err
}

// obstacle is an error that only a user's choice resolves.
type obstacle struct{ error }

// Choose is Open for a plan. It also finds what the checkpoint lacks, and does not choose one that has lost everything.
func Choose(ctx context.Context, destination store.Reader, request task.Restore) (*Restore, error) {
	r, err := open(ctx, destination, request)
	if err != nil {
		return nil, err
	}
	var totalLoss time.Time
	r.losses, totalLoss, err = r.Losses(ctx)
	if err != nil {
		return nil, err
	}
	if request.Time.IsZero() {
		if isDeleted, err := r.findDeleted(ctx, destination); isDeleted || err != nil {
			return r, err
		}
	}
	r.isEmpty = targetplan.HasNoRecords(r.Checkpoint)
	if request.Time.IsZero() && !r.IsOrigin {
		err = targetplan.CheckLatest(r.Checkpoint, totalLoss, r.Window.From)
	}
	if err == nil {
		err = targetplan.Exclude(r.Checkpoint, request.Exclude)
	}
	if err != nil {
		return r, obstacle{err}
	}
	return r, nil
}

// Inspect finds out what a restore of the latest checkpoint would meet.
func Inspect(ctx context.Context, destination store.Reader, request task.Restore) (*task.Source, error) {
	request.Time = time.Time{}
	r, err := Choose(ctx, destination, request)
	if err != nil && !errors.As(err, &obstacle{}) {
		return nil, err
	}
	source := &task.Source{Checkpoint: r.Checkpoint.Time, Owner: r.Checkpoint.Owner, IsEmpty: r.isEmpty && err == nil}
	if err != nil {
		source.Obstacle = err.Error()
	}
	return source, nil
}

// Advise adds the ways out to an error about damaged or missing records.
func (r *Restore) Advise(ctx context.Context, err error) error {
	lack, isLack := errors.AsType[*archive.LackError](err)
	if !isLack {
		return err
	}
	var topics []string
	for _, t := range r.Checkpoint.Topics {
		if slices.ContainsFunc(lack.Holes, func(h format.Hole) bool { return h.TopicID == t.ID }) {
			topics = append(topics, t.Name)
		}
	}
	for i := range lack.Holes {
		lack.Holes[i].Existed = r.Checkpoint.Time
	}
	extent, failure := r.extentOf(ctx, lack.Holes)
	if failure != nil {
		return fmt.Errorf("%w. Finding an intact checkpoint: %v", err, failure)
	}
	return fmt.Errorf("%w. %s", err, targetplan.AdviceOnDamage(r.Restore, topics, extent.Before, extent.After))
}

// extentOf finds the checkpoints around some holes. The one before can be the one that their cluster was restored from.
func (r *Restore) extentOf(ctx context.Context, holes []format.Hole) (damage.Extent, error) {
	extent, err := r.Archive.Extent(ctx, holes)
	if err != nil || !extent.Before.IsZero() {
		return extent, err
	}
	origin, err := r.Origin(ctx)
	if err != nil {
		return extent, err
	}
	extent.Before = origin.Time
	return extent, nil
}

package archive

import (
	"context"
	"slices"
	"time"

	"koperator.dev/koperator/internal/backup/damage"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/ledger"
	"koperator.dev/koperator/internal/backup/store"
)

// Latest returns the latest readable checkpoint, or an empty one.
func (a Archive) Latest(ctx context.Context) (*format.Checkpoint, error) {
	return a.LatestBefore(ctx, never)
}

// LatestBefore is Latest for those before a time.
func (a Archive) LatestBefore(ctx context.Context, until time.Time) (*format.Checkpoint, error) {
	for {
		file, err := a.lastCheckpoint(ctx, until)
		if err != nil || file.Key == "" {
			return &format.Checkpoint{}, err
		}
		c, err := a.Checkpoint(ctx, file)
		if !IsLost(err) {
			return c, err
		}
		until = format.TimeOf(file.Key)
	}
}

// earliest returns the first readable checkpoint between two times, or an empty one.
func (a Archive) earliest(ctx context.Context, from, until time.Time) (*format.Checkpoint, error) {
	found := &format.Checkpoint{}
	err := a.files(format.CheckpointsDir, from, until)(ctx, func(file store.File) error {
		c, err := a.Checkpoint(ctx, file)
		if IsLost(err) {
			return nil
		}
		if err != nil {
			return err
		}
		found = c
		return errDone
	})
	return found, ignoreDone(err)
}

// Losses returns what a checkpoint lacks of the earlier ones, the latest loss first. total is the last checkpoint none of whose records
// has survived, or zero.
func (p Point) Losses(ctx context.Context) (losses []ledger.Loss, total time.Time, _ error) {
	survivors := ledger.SurvivorsOf(p.Checkpoint)
	ends, omitted := survivors.Ends()
	for _, second := range ends {
		earlier, err := p.Archive.earliest(ctx, second, second.Add(time.Second))
		if err != nil {
			return nil, total, err
		}
		lost, isTotal := survivors.LostAfter(earlier)
		losses = append(losses, lost...)
		if isTotal && total.IsZero() {
			total = earlier.Time
		}
	}
	origin, err := p.Origin(ctx)
	if err != nil {
		return nil, total, err
	}
	lost, isTotal := ledger.LostSince(origin, p.Checkpoint, losses)
	if isTotal && total.IsZero() {
		total = origin.Time
	}
	return slices.Concat(losses, lost, omitted), total, nil
}

// stamped is a checkpoint's file in little memory, because a long window has a million.
type stamped struct{ nanos, size int64 }

func (s stamped) time() time.Time { return time.Unix(0, s.nanos).UTC() }

// Extent finds the checkpoints that need offsets in some holes.
func (a Archive) Extent(ctx context.Context, holes []format.Hole) (extent damage.Extent, _ error) {
	if len(holes) == 0 {
		return extent, nil
	}
	var all []stamped
	err := a.files(format.CheckpointsDir, time.Time{}, never)(ctx, func(file store.File) error {
		all = append(all, stamped{format.TimeOf(file.Key).UnixNano(), file.Size})
		return nil
	})
	if err != nil {
		return extent, err
	}
	intact, rest, err := a.split(ctx, all, func(c *format.Checkpoint) bool { return damage.Precedes(c, holes) })
	if err != nil {
		return extent, err
	}
	affected, later, err := a.split(ctx, rest, func(c *format.Checkpoint) bool { return !damage.Follows(c, holes) })
	extent.Affected = len(affected)
	if len(intact) > 0 {
		extent.Before = intact[len(intact)-1].time()
	}
	if len(later) > 0 {
		extent.After = later[0].time()
	}
	return extent, err
}

// split bisects checkpoints, of which the first ones have a property. The two at the cut are readable.
func (a Archive) split(ctx context.Context, all []stamped, has func(*format.Checkpoint) bool) (with, without []stamped, _ error) {
	low, high := 0, len(all)
	for low < high {
		middle := (low + high) / 2
		c, err := a.Checkpoint(ctx, store.File{Key: format.CheckpointKey(all[middle].time()), Size: all[middle].size})
		switch {
		case IsLost(err):
			all = slices.Delete(all, middle, middle+1)
			high--
		case err != nil:
			return nil, nil, err
		case has(c):
			low = middle + 1
		default:
			high = middle
		}
	}
	return all[:low], all[low:], nil
}

package restore

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"golang.org/x/sync/errgroup"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/kafkaclient"
	"koperator.dev/koperator/internal/backup/targetplan"
)

// checkGroupSettings names in the plan what restoreGroups will have to leave out.
func (r *Restore) checkGroupSettings(ctx context.Context, p *targetplan.Plan) error {
	refusals, err := r.Kafka.AddGroupSettings(ctx, targetplan.PositionsOf(r.Checkpoint, r.Restore).Settings, true)
	for _, group := range slices.Sorted(maps.Keys(refusals)) {
		p.Notes = append(p.Notes, fmt.Sprintf("Group %s comes back without its settings, which this cluster refuses: %v", group, refusals[group]))
	}
	return err
}

func (r *Restore) restoreGroups(ctx context.Context, positions targetplan.Positions) error {
	r.Say("restoring the groups (%d)", len(positions.Groups)+len(positions.Queues))
	err := r.await(ctx, patience, func() error {
		_, err := r.Kafka.AddGroupSettings(ctx, positions.Settings, false)
		return err
	})
	if err != nil {
		return err
	}
	var restoring errgroup.Group
	restoring.SetLimit(16)
	for _, group := range positions.Groups {
		restoring.Go(func() error { return r.onceEmpty(ctx, group, r.Kafka.Commit) })
	}
	for _, queue := range positions.Queues {
		restoring.Go(func() error { return r.onceEmpty(ctx, queue, r.Kafka.StartQueue) })
	}
	return restoring.Wait()
}

// onceEmpty waits for a group's members without a limit, because the next attempt would read all records again.
func (r *Restore) onceEmpty(ctx context.Context, group format.Group, move func(context.Context, format.Group) error) error {
	for {
		err := r.await(ctx, patience, func() error { return move(ctx, group) })
		if !errors.Is(err, kafkaclient.ErrHasMembers) || ctx.Err() != nil {
			return err
		}
	}
}

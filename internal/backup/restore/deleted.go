package restore

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/ledger"
	"koperator.dev/koperator/internal/backup/store"
	"koperator.dev/koperator/internal/backup/targetplan"
)

// This file gives each topic its own checkpoint. With one for all, a topic would lose what it got after another was deleted.

// findDeleted goes back to the last checkpoint of each deleted topic. It reports whether there is such a topic.
func (r *Restore) findDeleted(ctx context.Context, destination store.Reader) (bool, error) {
	times, err := targetplan.LastCheckpoints(r.Checkpoint, r.Restore, r.losses)
	if len(times) == 0 {
		return false, err
	}
	r.losses = slices.DeleteFunc(r.losses, func(l ledger.Loss) bool { return l.Before.Equal(times[l.Topic]) })
	if err := r.openEach(ctx, destination, times); err != nil {
		return false, err
	}
	r.Later = map[string]time.Time{}
	for topic, point := range r.points {
		if point.Checkpoint.Time.After(r.Checkpoint.Time) {
			r.Later[topic] = point.Checkpoint.Time
		}
	}
	return true, nil
}

// openEach reads the checkpoints of some topics. The others keep the one that is open.
func (r *Restore) openEach(ctx context.Context, destination store.Reader, times map[string]time.Time) error {
	r.points = map[string]archive.Point{}
	opened, checkpoints := map[time.Time]archive.Point{{}: r.Point}, map[string]*format.Checkpoint{}
	for _, topic := range r.Sources() {
		at := times[topic].UTC()
		if _, isOpen := opened[at]; !isOpen {
			point, err := archive.Open(ctx, destination, at)
			if err != nil {
				return fmt.Errorf("reading the checkpoint of topic %s: %w", topic, err)
			}
			opened[at] = point
		}
		r.points[topic] = opened[at]
		checkpoints[topic] = opened[at].Checkpoint
	}
	r.Checkpoint = targetplan.Merge(checkpoints)
	return nil
}

func (r *Restore) archiveOf(topic string) archive.Archive {
	if point, hasOwn := r.points[topic]; hasOwn {
		return point.Archive
	}
	return r.Archive
}

func (r *Restore) sizes(ctx context.Context) (map[format.Stream]int64, error) {
	topics := targetplan.Sources(r.Checkpoint, r.Restore)
	if len(r.points) == 0 {
		return r.Archive.Sizes(ctx, archive.RangesOf(topics...))
	}
	all := map[format.Stream]int64{}
	for _, topic := range topics {
		sizes, err := r.archiveOf(topic.Name).Sizes(ctx, archive.RangesOf(topic))
		if err != nil {
			return nil, err
		}
		maps.Copy(all, sizes)
	}
	return all, nil
}

func (r *Restore) describePoints() (notes []string) {
	for _, topic := range slices.Sorted(maps.Keys(r.points)) {
		at := r.points[topic].Checkpoint.Time
		which := "the last checkpoint before its deletion"
		if at.Equal(r.latest.Checkpoint.Time) {
			which = "the latest checkpoint"
		}
		notes = append(notes, fmt.Sprintf("Topic %s comes from %s, %s", topic, format.Stamp(at), which))
	}
	return notes
}

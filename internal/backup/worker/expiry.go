package worker

import (
	"context"
	"fmt"
	"time"

	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/store"
	"koperator.dev/koperator/internal/backup/task"
)

// expire runs until ctx ends.
func (w *Worker) expire(ctx context.Context) {
	for ctx.Err() == nil {
		_ = w.sleep(ctx, w.expireOnce(ctx))
	}
}

// expireOnce returns the pause until the next round. Each reads the index of every object before the window, so rounds are rare.
func (w *Worker) expireOnce(ctx context.Context) time.Duration {
	history := int(w.confirmed.Load())
	if history == 0 {
		return w.step()
	}
	err := w.expireHistory(ctx, history)
	if ctx.Err() != nil {
		return 0
	}
	w.status.note(ofExpiry, err)
	if err != nil {
		return 10 * w.Interval
	}
	return min(w.Retention/8, 24*time.Hour)
}

func (w *Worker) expireHistory(ctx context.Context, history int) error {
	destination, err := w.Store()
	if err != nil {
		return err
	}
	e, err := archive.Expire(ctx, store.In(destination, format.HistoryDir(history)), w.Clock.Now().Add(-w.Retention))
	w.status.update(func(b *task.BackupState) {
		b.Bytes -= e.Bytes
		if !e.Oldest.IsZero() {
			b.From = e.Oldest
		}
	})
	if e.Files > 0 {
		w.status.say(fmt.Sprintf("deleted %d files, which no checkpoint in the window needs", e.Files))
	}
	if err != nil {
		return err
	}
	earlier, err := measureEarlier(ctx, destination, history)
	if err != nil {
		return err
	}
	w.status.update(func(b *task.BackupState) { b.Earlier = earlier })
	return nil
}

// measureEarlier describes the previous histories, which only a user deletes.
func measureEarlier(ctx context.Context, destination store.Reader, current int) (earlier []task.History, _ error) {
	histories, err := archive.Histories(ctx, destination)
	if err != nil {
		return nil, err
	}
	for _, h := range histories {
		if h.Number >= current {
			break
		}
		checkpoints, err := h.Checkpoints(ctx)
		if err != nil {
			return nil, err
		}
		objects, err := h.Objects(ctx, "")
		if err != nil {
			return nil, err
		}
		window := archive.WindowOf(checkpoints)
		if size := archive.SizeOf(checkpoints) + archive.SizeOf(objects); size > 0 {
			earlier = append(earlier, task.History{Number: h.Number, From: window.From, Until: window.Until, Bytes: size})
		}
	}
	return earlier, nil
}

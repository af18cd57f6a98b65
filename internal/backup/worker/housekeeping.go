package worker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/store"
	"koperator.dev/koperator/internal/backup/task"
)

// housekeeper catalogs each hour, expires old records, and measures the backup, while the first worker copies.
type housekeeper struct {
	*Worker
	// history is the one that the other fields are about.
	history int
	// cataloged is the end of the last hour with a catalog, and nextRound when to expire again.
	cataloged, nextRound time.Time
	lastSaid             time.Time
}

// run returns when ctx ends.
func (h *housekeeper) run(ctx context.Context) {
	for ctx.Err() == nil {
		err := h.work(ctx)
		if ctx.Err() != nil {
			return
		}
		h.status.note(ofExpiry, err)
		pause := h.step()
		if err != nil {
			pause = 10 * h.Interval
		}
		_ = h.sleep(ctx, pause)
	}
}

// work does what is due.
func (h *housekeeper) work(ctx context.Context) error {
	history, now := int(h.confirmed.Load()), h.Clock.Now()
	isRoundDue := history != h.history || now.After(h.nextRound)
	isCatalogDue := archive.Settled(now).After(h.cataloged)
	isIdle := !isRoundDue && !isCatalogDue
	if history == 0 || isIdle {
		return nil
	}
	root, err := h.Store()
	if err != nil {
		return err
	}
	own := store.In(root, format.HistoryDir(history))
	if !isRoundDue {
		return h.catalog(ctx, own, h.cataloged)
	}
	// A round also replaces old catalogs that are damaged.
	if err := errors.Join(h.expire(ctx, own), h.catalog(ctx, own, time.Time{}), h.measure(ctx, root, history)); err != nil {
		return err
	}
	h.history = history
	h.nextRound = now.Add(min(h.Retention/8, 24*time.Hour))
	return nil
}

// sayProgress reports at most once in an interval.
func (h *housekeeper) sayProgress(text string) {
	if h.Clock.Since(h.lastSaid) >= h.Interval {
		h.lastSaid = h.Clock.Now()
		h.status.say(text)
	}
}

func (h *housekeeper) catalog(ctx context.Context, own store.Store, from time.Time) error {
	until := archive.Settled(h.Clock.Now())
	err := archive.Catalog(ctx, own, from, until, func(end time.Time) { h.sayProgress("cataloging the objects up to " + format.Stamp(end)) })
	if err == nil {
		h.cataloged = until
	}
	return err
}

func (h *housekeeper) expire(ctx context.Context, own store.Store) error {
	now := h.Clock.Now()
	windowStart := now.Add(-h.Retention)
	if !h.Keep.IsZero() && h.Keep.Before(windowStart) {
		windowStart = h.Keep
	}
	describe := func(e archive.Expired) string {
		return fmt.Sprintf("deleted %d files and repacked %d, for records that no checkpoint in the window needs", e.Files, e.Repacked)
	}
	e, err := archive.Expire(ctx, own, windowStart, now, func(e archive.Expired) {
		h.noteOldest(e)
		h.sayProgress("so far " + describe(e))
	})
	h.noteOldest(e)
	if e.Files+e.Repacked > 0 {
		h.status.say(describe(e))
	}
	if e.Damaged > 0 {
		h.status.say(fmt.Sprintf("kept %d damaged files with their expired records: kubectl koperator backup verify names them", e.Damaged))
	}
	return err
}

func (h *housekeeper) noteOldest(e archive.Expired) {
	h.status.update(func(b *task.BackupState) { b.From = cmp.Or(e.Oldest, b.From) })
}

// measure also describes the previous histories, which only a user deletes.
func (h *housekeeper) measure(ctx context.Context, root store.Reader, current int) error {
	histories, err := archive.Histories(ctx, root)
	if err != nil {
		return err
	}
	var earlier []task.History
	var own int64
	for _, history := range histories {
		window, windowErr := history.Window(ctx)
		size, err := history.Size(ctx)
		if err := cmp.Or(windowErr, err); err != nil {
			return err
		}
		if history.Number == current {
			own = size
		} else if !window.From.IsZero() {
			earlier = append(earlier, task.History{Number: history.Number, From: window.From, Until: window.Until, Bytes: size})
		}
	}
	h.status.update(func(b *task.BackupState) {
		b.Bytes = own
		b.Earlier = earlier
		b.IsUnmeasured = false
	})
	return nil
}

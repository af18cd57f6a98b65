package archive

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/store"
)

// History is one of the archives in a destination.
type History struct {
	Archive
	Number int
}

// Histories returns at least the first history, and the newest last. Any of them can be empty.
func Histories(ctx context.Context, destination store.Reader) ([]History, error) {
	files, err := destination.List(ctx, format.HistoriesDir, "")
	all := []History{{Archive{Reader: destination}, 1}}
	for _, file := range files {
		if number := format.HistoryOf(file.Key); number > 1 {
			all = append(all, History{Archive{Reader: store.ReaderIn(destination, format.HistoryDir(number))}, number})
		}
	}
	return all, err
}

// Point is a checkpoint, and the archive that has its records.
type Point struct {
	Archive    Archive
	Checkpoint *format.Checkpoint
	// Window spans all histories.
	Window Window
}

// Open reads the last checkpoint at or before a time, or the latest for the zero time. It looks in all histories.
// So a history whose first copy has not ended hides nothing.
func Open(ctx context.Context, destination store.Reader, at time.Time) (Point, error) {
	a, window, err := choose(ctx, destination, cmp.Or(at, never))
	if err != nil {
		return Point{}, err
	}
	if window.From.IsZero() {
		return Point{}, ErrEmpty
	}
	at = cmp.Or(at, window.Until)
	if at.Before(window.From) || at.After(format.RoundUp(window.Until)) {
		return Point{}, fmt.Errorf("%s is outside the recoverable window, %s: choose a time in it, or omit the time for the latest checkpoint", format.Stamp(at), window)
	}
	file, err := a.lastCheckpoint(ctx, at.Add(time.Nanosecond))
	if err != nil {
		return Point{}, err
	}
	c, err := a.Checkpoint(ctx, file)
	if err != nil {
		return Point{}, err
	}
	a.Since = c.Since
	return Point{a, c, window}, nil
}

// choose returns the last history that begins by a time, and the window of all.
func choose(ctx context.Context, destination store.Reader, at time.Time) (chosen Archive, all Window, _ error) {
	histories, err := Histories(ctx, destination)
	for _, h := range histories {
		window, err := h.Window(ctx)
		if err != nil {
			return chosen, all, err
		}
		if window.From.IsZero() {
			continue
		}
		all = Window{cmp.Or(all.From, window.From), window.Until}
		if !window.From.After(at) {
			chosen = h.Archive
		}
	}
	return chosen, all, err
}

// IsWrittenAfter reports whether the archive has a file that is newer than a time.
func (a Archive) IsWrittenAfter(ctx context.Context, at time.Time) (bool, error) {
	for _, dir := range []string{format.CheckpointsDir, format.ObjectsDir} {
		file, err := a.first(ctx, dir, at, never)
		if err != nil || file.Key != "" {
			return file.Key != "", err
		}
	}
	return false, nil
}

package archive

import (
	"context"
	"slices"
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

// Open chooses among the checkpoints of all histories. So a history whose first copy has not ended hides nothing.
func Open(ctx context.Context, destination store.Reader, at time.Time) (Point, error) {
	histories, err := Histories(ctx, destination)
	if err != nil {
		return Point{}, err
	}
	byHistory := make([][]store.File, len(histories))
	for i, h := range histories {
		byHistory[i], err = h.Checkpoints(ctx)
		if err != nil {
			return Point{}, err
		}
	}
	all := slices.Concat(byHistory...)
	file, err := Choose(all, at)
	if err != nil {
		return Point{}, err
	}
	a := histories[slices.IndexFunc(byHistory, func(files []store.File) bool { return slices.Contains(files, file) })].Archive
	c, err := a.Checkpoint(ctx, file)
	if err != nil {
		return Point{}, err
	}
	a.Since = c.Since
	return Point{a, c, WindowOf(all)}, nil
}

// IsWrittenAfter reports whether the archive has a file that is newer than a time.
func (a Archive) IsWrittenAfter(ctx context.Context, at time.Time) (bool, error) {
	for _, dir := range []string{format.CheckpointsDir, format.ObjectsDir} {
		files, err := a.list(ctx, dir, format.KeyAt(dir, at))
		if err != nil || len(files) > 0 {
			return len(files) > 0, err
		}
	}
	return false, nil
}

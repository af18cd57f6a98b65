// Package archive reads the checkpoints and objects in a destination, verifies them, and deletes those that have expired.
package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/store"
)

// Archive is a backup in its destination.
type Archive struct {
	store.Reader
	// Since hides earlier objects. They belong to a previous claim, whose streams had the same names.
	Since time.Time
}

// Object is a file with its index. Err is set instead if the index cannot be read.
type Object struct {
	store.File
	Chunks []format.Chunk
	Err    error
}

// IsLost reports whether an error is about a damaged or missing file, as opposed to a destination that fails.
func IsLost(err error) bool {
	return errors.Is(err, format.ErrDamaged) || errors.Is(err, store.ErrNotFound)
}

// Checkpoints and Objects ignore foreign files, and return the oldest first.
func (a Archive) Checkpoints(ctx context.Context) ([]store.File, error) {
	return a.list(ctx, format.CheckpointsDir, "")
}

func (a Archive) Objects(ctx context.Context, after string) ([]store.File, error) {
	return a.list(ctx, format.ObjectsDir, max(after, format.KeyAt(format.ObjectsDir, a.Since)))
}

func (a Archive) list(ctx context.Context, dir, after string) ([]store.File, error) {
	files, err := a.List(ctx, dir, after)
	return slices.DeleteFunc(files, func(f store.File) bool { return format.TimeOf(f.Key).IsZero() }), err
}

func (a Archive) Checkpoint(ctx context.Context, file store.File) (*format.Checkpoint, error) {
	packed, err := a.Read(ctx, file.Key, 0, file.Size)
	if err != nil {
		return nil, err
	}
	c, err := format.ReadCheckpoint(packed)
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", file.Key, err)
	}
	return c, nil
}

// Window is the times of the oldest and the latest checkpoint.
type Window struct{ From, Until time.Time }

func WindowOf(checkpoints []store.File) Window {
	if len(checkpoints) == 0 {
		return Window{}
	}
	return Window{format.TimeOf(checkpoints[0].Key), format.TimeOf(checkpoints[len(checkpoints)-1].Key)}
}

func (w Window) String() string { return format.Stamp(w.From) + " to " + format.Stamp(w.Until) }

// ErrEmpty means that a destination has no checkpoint.
var ErrEmpty = errors.New("the destination has no checkpoint: check its bucket and prefix or its path, or wait until the KafkaBackup is ready")

// Choose returns the last checkpoint at or before a time, or the latest one for the zero time.
func Choose(checkpoints []store.File, at time.Time) (store.File, error) {
	if len(checkpoints) == 0 {
		return store.File{}, ErrEmpty
	}
	window := WindowOf(checkpoints)
	if at.IsZero() {
		at = window.Until
	}
	if at.Before(window.From) || at.After(format.RoundUp(window.Until)) {
		return store.File{}, fmt.Errorf("%s is outside the recoverable window, %s: choose a time in it, or omit the time for the latest checkpoint", format.Stamp(at), window)
	}
	later := slices.IndexFunc(checkpoints, func(f store.File) bool { return format.TimeOf(f.Key).After(at) })
	if later < 0 {
		later = len(checkpoints)
	}
	return checkpoints[later-1], nil
}

const (
	// firstRead is enough for the index of a few hundred partitions.
	firstRead = 16 << 10
	// parallel is how many indexes are read at once.
	parallel = 8
)

// Index reads an object's chunks.
func (a Archive) Index(ctx context.Context, file store.File) ([]format.Chunk, error) {
	start, err := a.Read(ctx, file.Key, 0, min(file.Size, firstRead))
	if err != nil {
		return nil, err
	}
	if size, err := format.HeaderSize(start); err == nil && size > firstRead {
		if start, err = a.Read(ctx, file.Key, 0, min(file.Size, size)); err != nil {
			return nil, err
		}
	}
	chunks, err := format.ReadHeader(start, file.Size)
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", file.Key, err)
	}
	return chunks, nil
}

// Scan visits objects in order. One that is damaged or missing is visited with its error, since it may not matter.
func (a Archive) Scan(ctx context.Context, files []store.File, visit func(Object) error) error {
	for group := range slices.Chunk(files, parallel) {
		objects := make([]Object, len(group))
		var reads errgroup.Group
		for i, file := range group {
			reads.Go(func() error {
				chunks, err := a.Index(ctx, file)
				if objects[i] = (Object{file, chunks, err}); IsLost(err) {
					return nil
				}
				return err
			})
		}
		if err := reads.Wait(); err != nil {
			return err
		}
		for _, object := range objects {
			if err := visit(object); err != nil {
				return err
			}
		}
	}
	return nil
}

// Package archive reads the checkpoints and objects in a destination, verifies them, and deletes those that have expired.
package archive

import (
	"context"
	"errors"
	"fmt"
	"time"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/store"
)

// Archive is a backup in its destination.
type Archive struct {
	store.Reader
	// Since hides earlier files. They belong to a previous claim, whose streams had the same names.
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

// fileError is an error in the content of one file.
type fileError struct {
	error
	key string
}

func (e fileError) Unwrap() error { return e.error }

func inFile(key string, err error) error {
	return fileError{fmt.Errorf("reading %s: %w", key, err), key}
}

// DamagedKey returns the key of the corrupted file that an error is about, or format.ObjectsDir if it names none.
func DamagedKey(err error) string {
	if found, is := errors.AsType[fileError](err); is {
		return found.key
	}
	return format.ObjectsDir
}

func (a Archive) Checkpoint(ctx context.Context, file store.File) (*format.Checkpoint, error) {
	packed, err := a.Read(ctx, file.Key, 0, file.Size)
	if err != nil {
		return nil, err
	}
	c, err := format.ReadCheckpoint(packed)
	if err != nil {
		return nil, inFile(file.Key, err)
	}
	return c, nil
}

// Window is the times of the oldest and the latest checkpoint.
type Window struct{ From, Until time.Time }

// Window is zero if there is no checkpoint.
func (a Archive) Window(ctx context.Context) (Window, error) {
	from, err := a.Oldest(ctx)
	if err != nil || from.IsZero() {
		return Window{}, err
	}
	last, err := a.lastCheckpoint(ctx, never)
	return Window{from, format.TimeOf(last.Key)}, err
}

// Oldest returns the time of the first checkpoint, or zero.
func (a Archive) Oldest(ctx context.Context) (time.Time, error) {
	first, err := a.first(ctx, format.CheckpointsDir, time.Time{}, never)
	return format.TimeOf(first.Key), err
}

func (w Window) String() string { return format.Stamp(w.From) + " to " + format.Stamp(w.Until) }

// ErrEmpty means that a destination has no checkpoint.
var ErrEmpty = errors.New("the destination has no checkpoint: check its bucket and prefix or its path, or wait until the KafkaBackup is ready")

// firstRead is enough for the index of a few hundred partitions.
const firstRead = 16 << 10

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
		return nil, inFile(file.Key, err)
	}
	return chunks, nil
}

// scan visits objects in order. One that is damaged or missing is visited with its error, since it may not matter.
func (a Archive) scan(ctx context.Context, files source[store.File], visit func(Object) error) error {
	reads := pipeline[store.File, Object]{work: func(ctx context.Context, file store.File) (Object, error) { return a.open(ctx, file, a.Index) }}
	return reads.run(ctx, files, visit)
}

// open reads an object, or the one that it has been repacked into since it was listed. It fails only if the destination does.
func (a Archive) open(ctx context.Context, file store.File, read func(context.Context, store.File) ([]format.Chunk, error)) (Object, error) {
	o := Object{File: file}
	o.Chunks, o.Err = read(ctx, file)
	if !IsLost(o.Err) {
		return o, o.Err
	}
	if errors.Is(o.Err, format.ErrDamaged) {
		return o, nil
	}
	at := format.TimeOf(file.Key)
	err := a.files(format.ObjectsDir, at, at.Add(time.Nanosecond))(ctx, func(other store.File) error {
		if format.StemOf(other.Key) == format.StemOf(file.Key) {
			o.File = other
		}
		return nil
	})
	if err != nil || o.File == file {
		return o, err
	}
	return a.open(ctx, o.File, read)
}

package archive

import (
	"context"
	"errors"
	"time"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/store"
)

// never is after every key.
var never = time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)

// listing moves forward through a directory, and holds one page of it. It ignores foreign files.
type listing struct {
	reader store.Reader
	dir    string
	page   []store.File
	// last is the key that the next page comes after.
	last    string
	isAtEnd bool
}

// each emits the files from one time up to another, excluding that one.
func (l *listing) each(ctx context.Context, from, until time.Time, emit func(store.File) error) error {
	first, end := format.KeyAt(l.dir, from), format.KeyAt(l.dir, until)
	for first < end {
		if err := l.fill(ctx, first); err != nil {
			return err
		}
		if len(l.page) == 0 || l.page[0].Key > end {
			return nil
		}
		file := l.page[0]
		l.page = l.page[1:]
		if file.Key < first || format.TimeOf(file.Key).IsZero() {
			continue
		}
		if err := emit(file); err != nil {
			return err
		}
	}
	return nil
}

func (l *listing) fill(ctx context.Context, first string) (err error) {
	if len(l.page) > 0 || l.isAtEnd {
		return nil
	}
	l.page, err = l.reader.List(ctx, l.dir, max(first, l.last))
	l.isAtEnd = len(l.page) < store.PageSize
	if len(l.page) > 0 {
		l.last = l.page[len(l.page)-1].Key
	}
	return err
}

// files is the source of a directory's files between two times.
func (a Archive) files(dir string, from, until time.Time) source[store.File] {
	return func(ctx context.Context, emit func(store.File) error) error {
		return (&listing{reader: a.Reader, dir: dir}).each(ctx, later(from, a.Since), until, emit)
	}
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// first returns a directory's first file between two times. Its key is empty if there is none.
func (a Archive) first(ctx context.Context, dir string, from, until time.Time) (first store.File, _ error) {
	err := a.files(dir, from, until)(ctx, func(file store.File) error {
		first = file
		return errDone
	})
	return first, ignoreDone(err)
}

// lastCheckpoint returns the last one before a time, likewise. S3 lists only forward, so it bisects.
func (a Archive) lastCheckpoint(ctx context.Context, until time.Time) (last store.File, _ error) {
	from := time.Time{}
	for step := 24 * time.Hour; ; step *= 2 {
		count := 0
		err := a.files(format.CheckpointsDir, from, until)(ctx, func(file store.File) error {
			last = file
			count++
			if count == store.PageSize {
				return errDone
			}
			return nil
		})
		known := format.TimeOf(last.Key)
		isTooLate := err == nil && count == 0 && from.After(known)
		if isTooLate {
			until = from
		} else if !errors.Is(err, errDone) {
			return last, err
		}
		step = min(step, until.Sub(known)/2)
		from = known.Add(step.Truncate(time.Hour))
	}
}

package archive

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"koperator.dev/koperator/internal/backup/batch"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/store"
)

// Range is the part of a stream that a reader still needs.
type Range struct {
	// Name is TOPIC-PARTITION.
	Name      string
	Next, End int64
}

// Ranges are what a reader needs, by stream.
type Ranges map[format.Stream]Range

// RangesOf returns the partitions of these topics that have records.
func RangesOf(topics ...format.Topic) Ranges {
	ranges := Ranges{}
	for _, t := range topics {
		for i, p := range t.Partitions {
			if !p.IsEmpty() {
				ranges[t.Stream(i)] = Range{fmt.Sprintf("%s-%d", t.Name, i), p.Start, p.End}
			}
		}
	}
	return ranges
}

// Piece is a chunk that continues a range. Chunks overlap if two workers have copied a partition at once.
type Piece struct {
	format.Chunk
	Range
	// Batches are those in the range. They are nil without Replay.
	Batches []batch.Batch
}

// advance returns the chunks that continue a range, and removes the ranges that they complete.
func (ranges Ranges) advance(chunks []format.Chunk) (pieces []Piece) {
	for _, c := range chunks {
		r, isWanted := ranges[c.Stream]
		if !isWanted || c.From > r.Next || c.To <= r.Next {
			continue
		}
		pieces = append(pieces, Piece{Chunk: c, Range: r})
		if r.Next = c.To; r.Next >= r.End {
			delete(ranges, c.Stream)
		} else {
			ranges[c.Stream] = r
		}
	}
	return pieces
}

// errDone ends a scan early.
var errDone = errors.New("done")

// Locate visits the pieces of some ranges, object by object, in the order of their offsets. It starts after an object's key, and fails
// unless the pieces are complete.
func (a Archive) Locate(ctx context.Context, wanted Ranges, after string, visit func(store.File, []Piece) error) error {
	files, err := a.Objects(ctx, after)
	if err != nil {
		return err
	}
	left, lost := maps.Clone(wanted), error(nil)
	err = a.Scan(ctx, files, func(o Object) error {
		if len(left) == 0 {
			return errDone
		}
		if errors.Is(o.Err, format.ErrDamaged) {
			lost = o.Err
		}
		if pieces := left.advance(o.Chunks); len(pieces) > 0 {
			return visit(o.File, pieces)
		}
		return nil
	})
	if err != nil && !errors.Is(err, errDone) {
		return err
	}
	return left.missing(lost)
}

func (ranges Ranges) missing(cause error) error {
	if len(ranges) == 0 {
		return nil
	}
	first := slices.MinFunc(slices.Collect(maps.Values(ranges)), func(a, b Range) int { return strings.Compare(a.Name, b.Name) })
	if cause == nil {
		cause = fmt.Errorf("an object is %w", store.ErrNotFound)
	}
	return fmt.Errorf("the backup lacks records of %d partitions, such as %s from offset %d: %w", len(ranges), first.Name, first.Next, cause)
}

// Replay is Locate with the verified batches. It downloads the next objects while one is visited.
func (a Archive) Replay(ctx context.Context, wanted Ranges, after string, visit func(store.File, []Piece) error) error {
	type download struct {
		file   store.File
		pieces []Piece
		done   chan error
	}
	downloads := make(chan download, readAhead)
	all, ctx := errgroup.WithContext(ctx)
	all.Go(func() error {
		defer close(downloads)
		return a.Locate(ctx, wanted, after, func(file store.File, pieces []Piece) error {
			d := download{file, pieces, make(chan error, 1)}
			select {
			case downloads <- d:
				go func() { d.done <- a.load(ctx, file.Key, pieces) }()
				return nil
			case <-ctx.Done():
				return ctx.Err()
			}
		})
	})
	all.Go(func() error {
		for d := range downloads {
			if err := <-d.done; err != nil {
				return err
			}
			if err := visit(d.file, d.pieces); err != nil {
				return err
			}
		}
		return nil
	})
	return all.Wait()
}

const (
	readAhead = 3
	// maxSkip is how many unwanted bytes are cheaper to download than another request is.
	maxSkip = 256 << 10
)

// load downloads the batches of an object's pieces.
func (a Archive) load(ctx context.Context, key string, pieces []Piece) error {
	for len(pieces) > 0 {
		count, start, end := 0, pieces[0].Position, pieces[0].Position
		for ; count < len(pieces) && pieces[count].Position-end <= maxSkip; count++ {
			end = pieces[count].Position + pieces[count].Size
		}
		data, err := a.Read(ctx, key, start, end-start)
		if err != nil {
			return err
		}
		for i, p := range pieces[:count] {
			batches, err := p.Chunk.Batches(data[p.Position-start:][:p.Size])
			if err != nil {
				return fmt.Errorf("reading %s in %s: %w", p.Name, key, err)
			}
			pieces[i].Batches = slices.DeleteFunc(batches, func(b batch.Batch) bool { return b.End() <= p.Next || b.First() >= p.End })
		}
		pieces = pieces[count:]
	}
	return nil
}

// Sizes returns the bytes of each range, rounded up to whole chunks.
func (a Archive) Sizes(ctx context.Context, wanted Ranges) (map[format.Stream]int64, error) {
	sizes := map[format.Stream]int64{}
	err := a.Locate(ctx, wanted, "", func(_ store.File, pieces []Piece) error {
		for _, p := range pieces {
			sizes[p.Stream] += p.Size
		}
		return nil
	})
	return sizes, err
}

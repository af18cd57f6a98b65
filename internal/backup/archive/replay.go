package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"koperator.dev/koperator/internal/backup/batch"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/store"
)

// downloadMemory limits the records that are downloaded ahead.
const downloadMemory = 96 << 20

// download is the wanted pieces of one object.
type download struct {
	file   store.File
	pieces []Piece
}

func (d download) size() (size int64) {
	for _, p := range d.pieces {
		size += p.Size
	}
	return size
}

// Replay is Locate with the verified batches. It downloads the next objects while one is visited.
func (a Archive) Replay(ctx context.Context, wanted Ranges, after string, visit func(store.File, []Piece) error) error {
	requests := semaphore.NewWeighted(Parallel)
	downloads := pipeline[download, download]{memory: downloadMemory, size: download.size, work: func(ctx context.Context, d download) (download, error) {
		err := a.load(ctx, d, requests)
		if !errors.Is(err, store.ErrNotFound) {
			return d, err
		}
		repacked, isFound := a.relocate(ctx, d)
		if !isFound {
			return d, err
		}
		return repacked, a.load(ctx, repacked, requests)
	}}
	located := func(ctx context.Context, emit func(download) error) error {
		return a.Locate(ctx, wanted, after, func(file store.File, pieces []Piece) error { return emit(download{file, pieces}) })
	}
	return downloads.run(ctx, located, func(d download) error { return visit(d.file, d.pieces) })
}

// relocate finds the pieces of an object that was repacked after its index was read.
func (a Archive) relocate(ctx context.Context, d download) (_ download, isFound bool) {
	o, err := a.open(ctx, d.file, a.Index)
	if err != nil || o.Err != nil {
		return d, false
	}
	for i, p := range d.pieces {
		j := slices.IndexFunc(o.Chunks, func(c format.Chunk) bool { return c.Stream == p.Stream && c.To == p.To && c.From <= p.Next })
		if j < 0 {
			return d, false
		}
		d.pieces[i].Chunk = o.Chunks[j]
	}
	return download{o.File, d.pieces}, true
}

// load fills in the pieces' batches.
func (a Archive) load(ctx context.Context, d download, requests *semaphore.Weighted) error {
	all, ctx := errgroup.WithContext(ctx)
	for pieces := d.pieces; len(pieces) > 0; {
		run := pieces[:adjacent(pieces)]
		pieces = pieces[len(run):]
		if err := requests.Acquire(ctx, 1); err != nil {
			return cmp.Or(all.Wait(), err)
		}
		all.Go(func() error {
			defer requests.Release(1)
			return a.loadRun(ctx, d.file.Key, run)
		})
	}
	return all.Wait()
}

const (
	// maxSkip is how many unwanted bytes are cheaper to download than another request is.
	maxSkip = 16 << 10
	// longestRun spreads a large object over several connections.
	longestRun = 4 << 20
)

// adjacent returns how many of the first pieces to download with one request.
func adjacent(pieces []Piece) int {
	for i := 1; i < len(pieces); i++ {
		end := pieces[i-1].end()
		if pieces[i].Position-end > maxSkip || end-pieces[0].Position >= longestRun {
			return i
		}
	}
	return len(pieces)
}

func (p Piece) end() int64 { return p.Position + p.Size }

func (a Archive) loadRun(ctx context.Context, key string, run []Piece) error {
	start := run[0].Position
	data, err := a.Read(ctx, key, start, run[len(run)-1].end()-start)
	if err != nil {
		return lackOf(err, run...)
	}
	for i, p := range run {
		batches, err := p.Chunk.Batches(data[p.Position-start:][:p.Size])
		if err != nil {
			return lackOf(fileError{fmt.Errorf("reading %s in %s: %w", p.Name, key, err), key}, p)
		}
		run[i].Batches = slices.DeleteFunc(batches, func(b batch.Batch) bool { return b.End() <= p.Next || b.First() >= p.End })
	}
	return nil
}

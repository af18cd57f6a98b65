package archive

import (
	"context"
	"errors"
	"sync"

	"golang.org/x/sync/semaphore"
)

// Parallel is how many requests of one kind are under way at once.
const Parallel = 64

// errDone ends a source or a pipeline early, without a failure.
var errDone = errors.New("done")

func ignoreDone(err error) error {
	if errors.Is(err, errDone) {
		return nil
	}
	return err
}

// A source calls emit for each item, and stops at its first error.
type source[T any] func(ctx context.Context, emit func(T) error) error

// pipeline works on several items at once, and visits the results in the order of the items, which readers rely on.
type pipeline[T, R any] struct {
	work func(context.Context, T) (R, error)
	// memory limits the sum of the sizes of the items that are not visited yet. Both are optional.
	memory int64
	size   func(T) int64
}

type job[R any] struct {
	weight int64
	done   chan struct{}
	result R
	err    error
}

func (p pipeline[T, R]) run(ctx context.Context, items source[T], visit func(R) error) error {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	room, jobs := semaphore.NewWeighted(Parallel), make(chan *job[R], Parallel)
	var sourceErr error
	running.Go(func() {
		defer close(jobs)
		sourceErr = items(ctx, func(item T) error {
			j := &job[R]{weight: p.weightOf(item), done: make(chan struct{})}
			if err := room.Acquire(ctx, j.weight); err != nil {
				return err
			}
			jobs <- j
			running.Go(func() {
				defer close(j.done)
				j.result, j.err = p.work(ctx, item)
			})
			return nil
		})
	})
	for j := range jobs {
		<-j.done
		if j.err != nil {
			return j.err
		}
		if err := visit(j.result); err != nil {
			return err
		}
		room.Release(j.weight)
	}
	return ignoreDone(sourceErr)
}

// weightOf returns how many of the parallel places an item takes.
func (p pipeline[T, R]) weightOf(item T) int64 {
	if p.size == nil {
		return 1
	}
	return min(1+p.size(item)*Parallel/p.memory, Parallel)
}

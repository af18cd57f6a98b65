package kafka

import (
	"context"
	"sync"
	"time"
)

const (
	// watchInterval is the metadata log's polling interval, and so the minimum time between calls of OnChange.
	watchInterval = 300 * time.Millisecond
	// watchFor is how long the watch continues after the last Describe.
	watchFor = 5 * time.Minute
)

// watcher polls the metadata log for changes.
type watcher struct {
	log      *metadataLog
	onChange func()

	mu     sync.Mutex
	until  time.Time          // the watch ends then
	stop   context.CancelFunc // nil while there is no watch
	closed bool
}

// keep extends the watch, or starts one that reports every change since seen.
func (w *watcher) keep(seen revision) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.until = time.Now().Add(watchFor)
	if w.onChange == nil || w.closed || w.stop != nil {
		return
	}
	var ctx context.Context
	ctx, w.stop = context.WithCancel(context.Background())
	go w.watch(ctx, seen)
}

func (w *watcher) watch(ctx context.Context, seen revision) {
	for w.wanted() {
		if !sleep(ctx, watchInterval) {
			continue
		}
		if now, err := w.poll(ctx); err == nil && now != seen {
			seen = now
			w.onChange()
		}
	}
}

func (w *watcher) poll(ctx context.Context) (revision, error) {
	ctx, cancel := w.log.router.bounded(ctx)
	defer cancel()
	return w.log.read(ctx)
}

// wanted says whether to go on. If not, the next keep begins another watch.
func (w *watcher) wanted() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if time.Now().Before(w.until) && !w.closed {
		return true
	}
	w.stop()
	w.stop = nil
	return false
}

func (w *watcher) close() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.closed = true
	if w.stop != nil {
		w.stop()
	}
}

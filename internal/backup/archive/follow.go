package archive

import (
	"context"
	"maps"
	"time"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/ledger"
	"koperator.dev/koperator/internal/backup/store"
)

// lookBack is how much older than the newest key an object can be when it appears. Its key is chosen before its upload.
const lookBack = 2 * store.RequestTimeout

// Follower keeps a ledger up to date with the objects of all workers.
type Follower struct {
	*ledger.Ledger
	// seen has the keys within lookBack that the ledger knows. Those that are false must be applied again.
	seen map[string]bool
}

// NewFollower starts from a checkpoint.
func NewFollower(c *format.Checkpoint) *Follower {
	return &Follower{ledger.New(c.Progress), map[string]bool{}}
}

// Follow applies the new objects, and returns their size.
func (f *Follower) Follow(ctx context.Context, a Archive) (size int64, _ error) {
	recent, seen := a.files(format.ObjectsDir, f.horizon(), never), maps.Clone(f.seen)
	unseen := func(ctx context.Context, emit func(store.File) error) error {
		return recent(ctx, func(file store.File) error {
			if seen[file.Key] {
				return nil
			}
			return emit(file)
		})
	}
	defer f.forget()
	var count int
	err := a.scan(ctx, unseen, func(o Object) error {
		if _, isCounted := f.seen[o.Key]; !isCounted {
			size += o.Size
		}
		f.seen[o.Key] = f.Apply(o.Key, o.Chunks)
		count++
		if count%store.PageSize == 0 {
			f.forget()
		}
		return nil
	})
	return size, err
}

func (f *Follower) horizon() time.Time { return format.TimeOf(f.LastObject).Add(-lookBack) }

func (f *Follower) forget() {
	first := format.KeyAt(format.ObjectsDir, f.horizon())
	maps.DeleteFunc(f.seen, func(key string, _ bool) bool { return key < first })
}

package archive

import (
	"context"
	"slices"
	"time"

	"koperator.dev/koperator/internal/backup/ledger"
	"koperator.dev/koperator/internal/backup/store"
)

// Expired is the result of Expire.
type Expired struct {
	Files int
	Bytes int64
	// Oldest is the time of the oldest checkpoint that is left.
	Oldest time.Time
}

// Expire deletes the checkpoints before a window, and then the objects that no other checkpoint needs. The result is valid after an error too.
func Expire(ctx context.Context, s store.Store, windowStart time.Time) (e Expired, _ error) {
	a := Archive{Reader: s}
	checkpoints, err := a.Checkpoints(ctx)
	if err != nil || len(checkpoints) == 0 {
		return e, err
	}
	remove := func(file store.File) error {
		if err := s.Delete(ctx, file.Key); err != nil {
			return err
		}
		e.Files, e.Bytes = e.Files+1, e.Bytes+file.Size
		return nil
	}
	var keys []string
	for _, file := range checkpoints {
		keys = append(keys, file.Key)
	}
	// Both are read first, so that nothing is deleted in favor of a damaged checkpoint.
	kept := checkpoints[ledger.ExpiredCheckpoints(keys, windowStart):]
	oldest, err := a.Checkpoint(ctx, kept[0])
	if err != nil {
		return e, err
	}
	latest, err := a.Checkpoint(ctx, kept[len(kept)-1])
	if err != nil {
		return e, err
	}
	for _, file := range checkpoints[:len(checkpoints)-len(kept)] {
		if err := remove(file); err != nil {
			return e, err
		}
	}
	e.Oldest = oldest.Time
	expiry := ledger.NewExpiry(oldest, latest)
	objects, err := a.Objects(ctx, "")
	if err != nil {
		return e, err
	}
	candidates := slices.DeleteFunc(objects, func(f store.File) bool { return !expiry.IsCandidate(f.Key) })
	err = a.Scan(ctx, candidates, func(o Object) error {
		if o.Err != nil || expiry.Needs(o.Chunks) {
			return nil
		}
		return remove(o.File)
	})
	return e, err
}

package worker

import (
	"context"
	"fmt"
	"sync"
	"time"

	"koperator.dev/koperator/internal/backup/cursor"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/store"
)

// uploader stores objects, several at once. It retries until the destination works, because Kafka may no longer have their records.
type uploader struct {
	*session

	mu sync.Mutex
	// destination is nil after a failure, so that the credentials are read again.
	destination store.Store
	// last is the time in the newest key, and checked when the claim was last read.
	last, checked time.Time
}

// uploaded is the outcome of an upload. After an error, the session's records belong nowhere.
type uploaded struct {
	object *cursor.Object
	err    error
}

func (u *uploader) upload(ctx context.Context, o *cursor.Object) error {
	header, err := format.Header(o.Chunks)
	if err != nil {
		return fmt.Errorf("encoding an index: %w", err)
	}
	for {
		destination, key, err := u.prepare(ctx)
		if err == nil {
			err = destination.Write(ctx, key, append([][]byte{header}, o.Parts...)...)
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err == nil || endsClaim(err) {
			u.status.note(ofUploads, nil)
			return err
		}
		u.status.note(ofUploads, err)
		u.disconnect()
		_ = u.sleep(ctx, 5*u.step())
	}
}

// prepare gives each attempt a new key, because the first worker looks back only a few minutes for new objects.
func (u *uploader) prepare(ctx context.Context) (_ store.Store, key string, _ error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.destination == nil {
		root, err := u.Store()
		if err != nil {
			return nil, "", err
		}
		u.destination = store.In(root, format.HistoryDir(u.history))
	}
	if u.Clock.Since(u.checked) > u.step() {
		if err := u.checkClaim(ctx, u.destination); err != nil {
			return nil, "", err
		}
		u.checked = u.Clock.Now()
	}
	// Keys must rise, even if the previous worker's clock was ahead.
	u.last = u.last.Add(time.Nanosecond)
	if now := u.Clock.Now().Round(0); now.After(u.last) {
		u.last = now
	}
	return u.destination, format.ObjectKey(u.last, u.Index), nil
}

func (u *uploader) disconnect() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.destination = nil
}

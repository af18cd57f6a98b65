package store

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/cenkalti/backoff/v4"
)

// transient is a failure that may pass by itself.
type transient struct{ error }

func (t transient) Unwrap() error { return t.error }

// Retrying repeats a read after a failure of the network or the server. NetworkPolicies admit a new Pod only after a moment, and one
// lost connection must not end a long restore.
type Retrying struct {
	Reader
	// Patience counts from the first failure, because a stalled request alone can take longer.
	Patience time.Duration
	// Notify gets each error that is retried.
	Notify func(error)
}

func (r Retrying) List(ctx context.Context, dir, after string) ([]File, error) {
	return retry(ctx, r, func() ([]File, error) { return r.Reader.List(ctx, dir, after) })
}

func (r Retrying) Read(ctx context.Context, key string, position, size int64) ([]byte, error) {
	return retry(ctx, r, func() ([]byte, error) { return r.Reader.Read(ctx, key, position, size) })
}

func retry[T any](ctx context.Context, r Retrying, attempt func() (T, error)) (T, error) {
	pauses := backoff.NewExponentialBackOff(backoff.WithMaxInterval(5*time.Second), backoff.WithMaxElapsedTime(r.Patience))
	var started sync.Once
	return backoff.RetryNotifyWithData(func() (T, error) {
		result, err := attempt()
		started.Do(pauses.Reset)
		if err != nil && !errors.As(err, &transient{}) {
			return result, backoff.Permanent(err)
		}
		return result, err
	}, backoff.WithContext(pauses, ctx), func(err error, _ time.Duration) { r.Notify(err) })
}

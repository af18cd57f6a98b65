package store

import (
	"context"
	"errors"
	"time"

	"github.com/cenkalti/backoff/v7"
)

// transient is a failure that may pass by itself.
type transient struct{ error }

func (t transient) Unwrap() error { return t.error }

func isTransient(err error) bool { return errors.As(err, &transient{}) }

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
	// backoff.Retry would count the time of the first attempt.
	result, err := attempt()
	if !isTransient(err) {
		return result, err
	}
	r.Notify(err)
	pauses := backoff.NewExponentialBackOff()
	pauses.MaxInterval = 5 * time.Second
	result, err = backoff.Retry(ctx, func() (T, error) {
		result, err := attempt()
		if !isTransient(err) {
			return result, backoff.Permanent(err)
		}
		return result, err
	}, backoff.WithBackOff(pauses), backoff.WithMaxElapsedTime(r.Patience), backoff.WithNotify(func(err error, _ time.Duration) { r.Notify(err) }))
	return result, backoff.LastError(err)
}

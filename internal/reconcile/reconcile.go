// Package reconcile is the framework of Koperator's controllers. A pass reads its inputs into a scope, and Run executes an ordered list of
// steps on it. Every step runs even if an earlier one fails; errors are joined, and the shortest requeue wins. The pass then sets its
// Conditions, writes the status, and announces changes as Events. The log has every Event, and the beginning and end of every error.
package reconcile

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// Step is one step of a pass over a scope.
type Step[S any] struct {
	// Name says what the step does, such as "creating topics". It begins the step's error.
	Name string
	Run  func(S, context.Context) error
}

// Pass is what the steps of one pass have in common. A scope embeds it.
type Pass struct {
	// Failures are the errors of the steps so far, for status.
	Failures []error

	// requeueAfter is in nanoseconds. It is atomic because concurrent work may call Again.
	requeueAfter atomic.Int64
}

// Again requests another pass after a delay. The shortest delay wins.
func (p *Pass) Again(after time.Duration) {
	delay := int64(max(after, time.Millisecond))
	for {
		before := p.requeueAfter.Load()
		if before != 0 && before <= delay || p.requeueAfter.CompareAndSwap(before, delay) {
			return
		}
	}
}

// AgainAfterConflict turns a conflict, which usually means that the cache lags, into another pass. It returns any other error.
func (p *Pass) AgainAfterConflict(err error) error {
	if !apierrors.IsConflict(err) {
		return err
	}
	p.Again(FirstRetry)
	return nil
}

// RequeueAfter is when the next pass should come; zero if no step has asked for one.
func (p *Pass) RequeueAfter() time.Duration { return time.Duration(p.requeueAfter.Load()) }

// Result ends a pass. An error is retried with backoff, and controller-runtime warns if RequeueAfter is also set.
func (p *Pass) Result(err error) (reconcile.Result, error) {
	if err != nil {
		return reconcile.Result{}, err
	}
	return reconcile.Result{RequeueAfter: p.RequeueAfter()}, nil
}

func (p *Pass) pass() *Pass { return p }

// Run executes all steps and returns the errors that need a retry with backoff. Failures also has the others.
func Run[S interface{ pass() *Pass }](ctx context.Context, scope S, steps []Step[S]) error {
	var failures []error
	for _, step := range steps {
		failures = append(failures, scope.pass().Record(step.Name, step.Run(scope, ctx)))
	}
	return errors.Join(failures...)
}

// Record adds a step's error to Failures, and returns it if it needs a retry with backoff.
func (p *Pass) Record(step string, err error) error {
	if err == nil {
		return nil
	}
	err = fmt.Errorf("%s: %w", step, err)
	if p.Failures = append(p.Failures, err); isStale(err) {
		return nil
	}
	return err
}

// isStale reports whether an error only means that the cache lags. The cache update triggers the next pass.
func isStale(err error) bool { return apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) }

// MaxMessage is the longest message that the API accepts in a status.
const MaxMessage = 1024

// Shorten cuts a text that is longer than this number of bytes.
func Shorten(text string, length int) string {
	if len(text) <= length {
		return text
	}
	return strings.ToValidUTF8(text[:length-3], "") + "..."
}

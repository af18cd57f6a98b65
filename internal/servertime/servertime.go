// Package servertime tells the time of the API server. A clock that is wrong by a year would renew all certificates, with ones that are not
// valid yet, and restart everybody for that. So certificates are a matter of the API server's clock.
package servertime

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// steadyFor is how long the own clock counts as steady.
const steadyFor = 15 * time.Minute

var errJump = errors.New("the clock of this program has just changed")

// Clock counts on from the last time that the API server has told. A nil Clock takes the own one for right: tests have times that the API
// server does not know.
type Clock struct {
	client client.Client

	mu sync.Mutex
	// own and told are what the two clocks showed then. The time since own is that of Go's monotonic clock, which nobody can set.
	own, told time.Time
	// assumed: nobody has told the time yet, and the own clock counts as right until somebody does.
	assumed bool
}

// New makes a Clock. Its client may create ConfigMaps.
func New(c client.Client) *Clock { return &Clock{client: c} }

// At is the time of the API server when the own clock shows now. It fails if the own clock has changed since the last Read.
func (c *Clock) At(now time.Time) (time.Time, error) {
	if c == nil {
		return now, nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.own.IsZero() || now.Sub(c.own).Abs() >= steadyFor {
		return time.Time{}, errJump
	}
	return c.told.Add(now.Sub(c.own)), nil
}

// Estimate is At, however long ago the last Read was.
func (c *Clock) Estimate(now time.Time) time.Time {
	if c == nil {
		return now
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.own.IsZero() {
		return now
	}
	return c.told.Add(now.Sub(c.own))
}

// Read is At after a look at the API server's clock, once in a while. The API server notes its time on whatever is created, also if nothing
// is stored.
func (c *Clock) Read(ctx context.Context, now time.Time, namespace string) (time.Time, error) {
	if !c.isOld(now) {
		return c.At(now)
	}
	probe := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "koperator-clock"}}
	err := c.client.Create(ctx, probe, client.DryRunAll)
	refused := isRefusal(err)
	if err != nil && !refused {
		return time.Time{}, fmt.Errorf("asking the API server for its time: %w", err)
	}
	if told, err := c.At(now); refused && err == nil {
		return told, nil // what was heard in another namespace still counts
	}
	if refused {
		probe.CreationTimestamp = metav1.NewTime(now)
	}
	c.mu.Lock()
	c.own, c.told, c.assumed = now, probe.CreationTimestamp.Time, refused
	c.mu.Unlock()
	return c.At(now)
}

// isRefusal tells whether a quota or a policy is in the way, or the namespace is gone. That keeps nobody from a certificate, or from being
// deleted.
func isRefusal(err error) bool {
	return apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) || apierrors.IsAlreadyExists(err) || apierrors.IsNotFound(err)
}

func (c *Clock) isOld(now time.Time) bool {
	if c == nil {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.assumed || now.Sub(c.own).Abs() >= steadyFor*2/3
}

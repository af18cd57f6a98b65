package reconcile

import (
	"hash/maphash"
	"reflect"
	"strconv"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// Memories holds each object's caches and timers between passes. Some affect decisions, and all are lost on a restart or failover, so an
// empty memory must be safe. An object is never reconciled concurrently, so its memory needs no lock.
type Memories[M any] struct {
	mu     sync.Mutex
	byName map[types.NamespacedName]*M
}

// Of returns the memory of an object, made by create if there is none.
func (m *Memories[M]) Of(name types.NamespacedName, create func() *M) *M {
	m.mu.Lock()
	defer m.mu.Unlock()
	known := m.byName[name]
	if known == nil {
		if m.byName == nil {
			m.byName = map[types.NamespacedName]*M{}
		}
		known = create()
		m.byName[name] = known
	}
	return known
}

// Find returns the memory of an object, or nil.
func (m *Memories[M]) Find(name types.NamespacedName) *M {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.byName[name]
}

// Forget drops the memory of an object that is gone.
func (m *Memories[M]) Forget(name types.NamespacedName) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.byName, name)
}

// verifiedFor is how long a verification stays valid.
const verifiedFor = 10 * time.Minute

// Verified caches checks of state that no watch covers, such as a Secret or Kafka's dynamic configuration.
type Verified map[string]verified

type verified struct {
	hash  string
	until time.Time
}

// Has reports whether an item was recently verified with this hash.
func (v Verified) Has(what, hash string, now time.Time) bool {
	seen, ok := v[what]
	left := seen.until.Sub(now)
	return ok && seen.hash == hash && left > 0 && left <= verifiedFor // more is left if the clock was set back
}

// Left returns how long an item's verification stays valid, or zero.
func (v Verified) Left(what string, now time.Time) time.Duration {
	return max(v[what].until.Sub(now), 0)
}

// Set records that an item was verified with this hash.
func (v Verified) Set(what, hash string, now time.Time) {
	v[what] = verified{hash: hash, until: now.Add(verifiedFor)}
}

// Kept memoizes one expensive result.
type Kept[T any] struct {
	from   string
	result T
}

// Get returns the cached result, or computes it if from, which must identify all inputs, has changed.
func (k *Kept[T]) Get(from string, compute func() (T, error)) (T, error) {
	if k.from == from {
		return k.result, nil
	}
	result, err := compute()
	if err == nil {
		k.from, k.result = from, result
	}
	return result, err
}

// Of is Get for a result that cannot fail.
func (k *Kept[T]) Of(from string, compute func() T) T {
	result, _ := k.Get(from, func() (T, error) { return compute(), nil })
	return result
}

// Versions is a fingerprint of a set of objects. It changes when one is added, updated or removed.
type Versions uint64

var seed = maphash.MakeSeed()

// Add adds objects to the set, except those that are nil. A set does not depend on the order.
func (v *Versions) Add(objects ...client.Object) {
	for _, obj := range objects {
		if !reflect.ValueOf(obj).IsNil() {
			*v += Versions(maphash.Comparable(seed, [2]string{string(obj.GetUID()), obj.GetResourceVersion()}))
		}
	}
}

// AddSpec adds a KafkaCluster whose status does not matter.
func (v *Versions) AddSpec(kc *v1beta1.KafkaCluster) {
	*v += Versions(maphash.String(seed, string(kc.UID)+" spec "+cluster.Revision(kc)))
}

// AddNodes adds the node status that NodesChanged compares, and whether it reflects the current spec.
func (v *Versions) AddNodes(kc *v1beta1.KafkaCluster) {
	var h maphash.Hash
	h.SetSeed(seed)
	maphash.WriteComparable(&h, cluster.IsObserved(kc))
	for i := range kc.Status.Nodes {
		node := &kc.Status.Nodes[i]
		_, _ = h.WriteString(" " + strconv.Itoa(int(node.ID)) + " " + string(node.Phase) + " " + node.UID)
		for _, volume := range node.Volumes {
			maphash.WriteComparable(&h, volume)
		}
	}
	*v += Versions(h.Sum64())
}

// String identifies the set in this process.
func (v Versions) String() string { return strconv.FormatUint(uint64(v), 36) }

// Pace is an adaptive polling interval for state that cannot be watched, such as Kafka's. It grows while nothing changes, so the added
// delay stays small relative to the wait.
type Pace struct{ changed time.Time }

// Changed records that a pass has seen a change.
func (p *Pace) Changed(now time.Time) { p.changed = now }

// Next returns a tenth of the time since the last change, within limits. It starts at shortest.
func (p *Pace) Next(now time.Time, shortest, longest time.Duration) time.Duration {
	if p.changed.IsZero() {
		p.changed = now
	}
	return min(max(now.Sub(p.changed)/10, shortest), longest)
}

// Rest is a cooldown for slow work.
type Rest struct {
	from   time.Time
	length time.Duration
}

// After starts a cooldown of ten times the work's duration, up to longest.
func (r *Rest) After(took time.Duration, now time.Time, longest time.Duration) {
	r.from, r.length = now, min(10*took, longest)
}

// Left returns the remaining cooldown.
func (r *Rest) Left(now time.Time) time.Duration {
	if now.Before(r.from) {
		return 0 // the clock was set back
	}
	return max(r.length-now.Sub(r.from), 0)
}

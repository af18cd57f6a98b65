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

// Memories holds what is known of each object between passes. It may only save requests: a program that starts again with
// empty memories comes to the same decisions. One object is never reconciled twice at the same time, so a memory itself
// needs no lock.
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

// Forget drops the memory of an object that is gone.
func (m *Memories[M]) Forget(name types.NamespacedName) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.byName, name)
}

// verifiedFor is how long something counts as seen.
const verifiedFor = 10 * time.Minute

// Verified remembers what was seen in place and only a request can tell: a Secret, say, or a dynamic property of Kafka.
type Verified map[string]verified

type verified struct {
	hash  string
	until time.Time
}

// Has tells whether what was seen in place a short while ago, and in the form that hash stands for.
func (v Verified) Has(what, hash string, now time.Time) bool {
	seen, ok := v[what]
	left := seen.until.Sub(now)
	return ok && seen.hash == hash && left > 0 && left <= verifiedFor // more is left if the clock was put back
}

// Left is for how long what was seen still counts; zero if it does not.
func (v Verified) Left(what string, now time.Time) time.Duration {
	return max(v[what].until.Sub(now), 0)
}

// Set says that what is in place, in the form that hash stands for.
func (v Verified) Set(what, hash string, now time.Time) {
	v[what] = verified{hash: hash, until: now.Add(verifiedFor)}
}

// Kept is a result that takes long to compute.
type Kept[T any] struct {
	from   string
	result T
}

// Get computes the result, unless it is there already. from identifies everything that the result follows from.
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

// Versions identifies a set of objects: it differs whenever one of them has changed, comes or goes.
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

// AddNodes adds what the status of a KafkaCluster says of its nodes, as far as NodesChanged looks at it, and whether that is about
// the present spec.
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

// Pace says how often to look at what changes without a sign, such as Kafka: the longer nothing has changed, the less often. So
// nobody waits for a change much longer than it takes anyway.
type Pace struct{ changed time.Time }

// Changed says that a pass has found something new.
func (p *Pace) Changed(now time.Time) { p.changed = now }

// Next is the time until the next look: a tenth of the time since the last change, within limits. Whoever has not seen a change
// yet begins with the shortest.
func (p *Pace) Next(now time.Time, shortest, longest time.Duration) time.Duration {
	if p.changed.IsZero() {
		p.changed = now
	}
	return min(max(now.Sub(p.changed)/10, shortest), longest)
}

// Rest keeps something that is slow from being done all the time.
type Rest struct {
	from   time.Time
	length time.Duration
}

// After says that something is over that took so long. The rest is ten times as long, within a limit.
func (r *Rest) After(took time.Duration, now time.Time, longest time.Duration) {
	r.from, r.length = now, min(10*took, longest)
}

// Left is how much of the rest is left.
func (r *Rest) Left(now time.Time) time.Duration {
	if now.Before(r.from) {
		return 0 // somebody has corrected the clock
	}
	return max(r.length-now.Sub(r.from), 0)
}

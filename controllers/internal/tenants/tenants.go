// Package tenants finds out what each namespace may do in a Kafka cluster.
package tenants

import (
	"context"
	"fmt"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// LookEvery is how often the labels of a namespace are read.
const LookEvery = time.Minute

// Rights are those of a namespace.
type Rights struct {
	cluster.Rights
	// Former are those by the labels that the namespace had a minute ago. What was given by them stays for now.
	Former cluster.Rights
}

// String identifies the rights.
func (r Rights) String() string { return fmt.Sprint(r.Rights, r.Former) }

// Namespaces remembers the labels of namespaces between passes. Its zero value is ready to use.
type Namespaces struct {
	known map[string]labelled
	asked map[string]bool
	// nextLook is the same for all namespaces, so that one pass reads them all.
	nextLook time.Time
}

// labelled are the labels of a namespace, and until when they count. former are those of the last look, if they were others: one mistake
// that is soon corrected costs nobody its rights.
type labelled struct {
	labels, former map[string]string
	until          time.Time
}

// RightsOf returns what a namespace may do in a Kafka cluster, and false if its labels cannot be read.
func (n *Namespaces) RightsOf(ctx context.Context, reader client.Reader, kc *v1beta1.KafkaCluster, namespace string, now time.Time) (Rights, bool) {
	if namespace == kc.Namespace {
		return Rights{Rights: cluster.RightsOf(kc, namespace, nil)}, true
	}
	found, isRead := n.labelsOf(ctx, reader, namespace, now)
	if !isRead {
		return Rights{}, false
	}
	rights := Rights{Rights: cluster.RightsOf(kc, namespace, found.labels)}
	if found.former != nil {
		rights.Former = cluster.RightsOf(kc, namespace, found.former)
	}
	return rights, true
}

// labelsOf reads the labels of a namespace once in a while. Koperator may read namespaces by name, and not list them. While they cannot be
// read, those of the last look count.
func (n *Namespaces) labelsOf(ctx context.Context, reader client.Reader, name string, now time.Time) (labelled, bool) {
	if n.known == nil {
		n.known, n.asked = map[string]labelled{}, map[string]bool{}
	}
	n.asked[name] = true
	if !now.Before(n.nextLook) {
		n.nextLook = now.Add(LookEvery)
	}
	before, isKnown := n.known[name]
	if isKnown && now.Before(before.until) {
		return before, true
	}
	namespace := &corev1.Namespace{}
	if err := reader.Get(ctx, client.ObjectKey{Name: name}, namespace); err != nil {
		return before, isKnown
	}
	found := labelled{labels: namespace.Labels, until: n.nextLook}
	if isKnown && !maps.Equal(before.labels, found.labels) {
		found.former, found.until = before.labels, now.Add(LookEvery) // also if this look is late
	}
	n.known[name] = found
	return found, true
}

// Settle ends a pass: it forgets the namespaces that the pass did not ask for, and returns in how long to look at the others again; zero if
// there are none.
func (n *Namespaces) Settle(now time.Time) time.Duration {
	maps.DeleteFunc(n.known, func(name string, _ labelled) bool { return !n.asked[name] })
	clear(n.asked)
	if len(n.known) == 0 {
		return 0
	}
	next := n.nextLook
	for _, found := range n.known {
		if found.until.After(now) && found.until.Before(next) {
			next = found.until
		}
	}
	return next.Sub(now)
}

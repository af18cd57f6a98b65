package authority

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"koperator.dev/koperator/internal/pki"
)

// Kafka's Raft client keeps the certificate, and the CAs that it trusts, from the start of its process. So the order of a rotation is:
// everybody trusts both CAs; everybody is restarted with that; the new CA signs; everybody is restarted with new certificates; the old
// CA is trusted no more. In any other order, brokers stop receiving metadata, silently.
//
// The next CA is made together with the first one, and each certificate asks for a restart in its life anyway. So when a rotation
// begins, its first two steps were done long ago, and the fourth one comes by itself.

// Facts are what a step follows from.
type Facts struct {
	Now time.Time
	pki.Succession
	// Given is the CA that the spec names; nil if Koperator makes its own.
	Given *pki.Authority
	// Requested: a person wants the next CA to sign.
	Requested bool
	// Nodes are those that have a Pod.
	Nodes []Node
	// OutageUntil is when Kafka was last out of reach. The Secrets of users do not change meanwhile.
	OutageUntil time.Time
}

// Node is one node of Kafka that has a Pod.
type Node struct {
	ID int32
	// Trusts are the fingerprints of the CAs that its process was started with; empty if that is unknown.
	Trusts []string
	// Accepts are those that its listeners were last seen to accept.
	Accepts []string
	// Behind: its listeners do not show yet that they have what its Secret has.
	Behind bool
}

// Step is what to do with the CAs of a cluster.
type Step string

// Steps, in the order of a rotation.
const (
	// Wait: nothing can be done now, or nothing has to be.
	Wait Step = ""
	// MakeNext makes the next CA. Everybody trusts it from then on.
	MakeNext Step = "MakeNext"
	// Adopt makes the given CA the next one.
	Adopt Step = "Adopt"
	// Promote lets the next CA sign. The old one stays trusted.
	Promote Step = "Promote"
	// Retire ends the trust in the old CA.
	Retire Step = "Retire"
	// Replace makes a new CA, because the old one is of no use to anybody.
	Replace Step = "Replace"
	// Refuse: the Secret has a CA that nobody trusts. Nothing must be issued.
	Refuse Step = "Refuse"
)

// Plan is the next step.
type Plan struct {
	Step Step
	// Reason says why the step is taken, or what a rotation waits for; empty if there is none.
	Reason string
	// Restart are the nodes that have to be restarted before the next CA can sign, and Urgent says that this cannot wait any longer.
	Restart []int32
	Urgent  bool
}

// due, urgent and last are what is left of a CA's life when it is to be rotated, when restarts for that wait for nobody any more, and when
// the next CA signs in any case: soon nobody could connect to anybody. A week is enough for the restarts that follow, and somebody who
// replaces a CA of one's own late still gets them in order.
func (f Facts) due() time.Duration    { return f.life() / 3 }
func (f Facts) urgent() time.Duration { return f.life() / 10 }
func (f Facts) last() time.Duration   { return min(f.life()/40, 7*24*time.Hour) }

// life is that of the CA that signs. One of ours has lived before it signs.
func (f Facts) life() time.Duration { return min(f.Signer.Life(), pki.AuthorityValidity) }

const (
	// Clients that read what they trust only when they start have a year to do so. If a person wants another CA, they have an hour.
	patience        = pki.LeafValidity
	patienceOnOrder = time.Hour
	// knownAfter is the age of the next CA from which an outage makes nobody wait: clients have had their hour before it.
	knownAfter = 24 * time.Hour
)

// Next plans the next step.
func Next(f Facts) Plan {
	for _, check := range []func(Facts) (Plan, bool){isUseless, isForgotten, hasOldFormer, lacksGiven, lacksNext} {
		if plan, ok := check(f); ok {
			return plan
		}
	}
	return rotate(f)
}

func (f Facts) left() time.Duration { return f.Signer.NotAfter().Sub(f.Now) }

// isUseless: with an expired CA, all certificates have expired. The next one may still be good.
func isUseless(f Facts) (Plan, bool) {
	if f.left() > 0 || f.Given != nil || !f.Next.IsZero() && f.Next.NotAfter().After(f.Now) {
		return Plan{}, false
	}
	return Plan{Step: Replace, Reason: "the CA has expired on " + f.Signer.NotAfter().Format(time.DateOnly)}, true
}

// isForgotten: somebody has restored an old copy of the Secret. A certificate of a CA that nodes do not trust would lock them out.
func isForgotten(f Facts) (Plan, bool) {
	strangers := f.strangers(f.Signer)
	switch {
	case len(strangers) == 0 || len(f.Former) > 0 && len(f.strangersToAll(f.Former)) == 0:
		return Plan{}, false // they know its predecessor
	case !f.Next.IsZero() && len(f.strangers(f.Next)) == 0:
		return Plan{Step: Promote, Reason: fmt.Sprintf("the Secret is an old copy: its CA has been replaced, and %s only the next one", trust(strangers))}, true
	}
	return Plan{Step: Refuse, Reason: fmt.Sprintf("the Secret has another CA than the one that %s: restore the latest copy", trust(strangers))}, true
}

func hasOldFormer(f Facts) (Plan, bool) {
	if len(f.Former) == 0 || f.Now.Before(f.FormerUntil) {
		return Plan{}, false
	}
	return Plan{Step: Retire, Reason: "all certificates of the old CA have expired"}, true
}

func lacksGiven(f Facts) (Plan, bool) {
	if f.Given == nil || f.Given.Is(f.Signer) || f.Given.Is(f.Next) {
		return Plan{}, false
	}
	return Plan{Step: Adopt, Reason: whyGiven}, true
}

const whyGiven = "spec.certificateAuthority names another CA"

// lacksNext makes the next CA when a rotation is over, or when another one has to begin.
func lacksNext(f Facts) (Plan, bool) {
	if f.hasSuccessor() || f.Given != nil || f.Next.IsZero() && len(f.Former) > 0 && f.why() == "" {
		return Plan{}, false
	}
	return Plan{Step: MakeNext, Reason: "everybody has to know the next CA long before it signs"}, true
}

// hasSuccessor tells whether the next CA lasts long enough to take over one day. One of ours always does. One that the spec has named, and
// does not any more, may have expired by then, and nobody could connect to anybody.
func (f Facts) hasSuccessor() bool {
	return !f.Next.IsZero() && f.Next.NotAfter().Sub(f.Signer.NotAfter()) > pki.AuthorityValidity/2
}

// why says why another CA should sign; empty if none should.
func (f Facts) why() string {
	switch {
	case f.Given != nil && f.Given.Is(f.Signer):
		return ""
	case f.Given != nil:
		return whyGiven
	case f.Requested:
		return "somebody asked for it"
	case f.left() < f.due():
		return fmt.Sprintf("the present CA expires on %s", f.Signer.NotAfter().Format(time.DateOnly))
	}
	return ""
}

// rotate lets the next CA sign as soon as everybody trusts it.
func rotate(f Facts) Plan {
	if strangers := f.startedWithout(f.Signer); len(f.Former) > 0 && len(strangers) > 0 { // it could not wait for them
		return Plan{Restart: strangers, Urgent: true, Reason: fmt.Sprintf("%s restarted to trust the present CA", are(strangers))}
	}
	why := f.why()
	if why == "" {
		return Plan{}
	}
	strangers := f.startedWithout(f.Next)
	plan := Plan{Restart: strangers, Urgent: f.left() < f.urgent()}
	since, wait := f.Now.Sub(f.NextSince), patience
	switch {
	case f.Requested || f.Given != nil && !f.Given.Renews(f.Signer):
		wait = patienceOnOrder
	case f.Given != nil: // without a person, as cert-manager does
		wait = min(patience, f.due()/2)
	}
	switch {
	case f.left() < f.last():
		plan.Step, plan.Reason = Promote, why+", which cannot wait any longer"
	case len(strangers) > 0:
		plan.Reason = fmt.Sprintf("%s; first, %s restarted to trust the next CA", why, are(strangers))
	case since < wait && f.left() > f.urgent():
		plan.Reason = fmt.Sprintf("%s; clients learn of the next CA until %s", why, f.NextSince.Add(wait).UTC().Format(time.RFC3339))
	case since < knownAfter && f.Now.Sub(f.OutageUntil) < patienceOnOrder && f.left() > f.urgent():
		plan.Reason = why + "; clients learn of the next CA until Kafka has been reachable for an hour"
	case f.isBehind():
		plan.Reason = why + "; some nodes have not read their certificates again yet"
	default:
		plan.Step, plan.Reason = Promote, why
	}
	return plan
}

func (f Facts) isBehind() bool {
	return slices.ContainsFunc(f.Nodes, func(n Node) bool { return n.Behind })
}

// strangers are the nodes that refuse certificates of a CA. A node of which nothing is known trusts the CA that signs.
func (f Facts) strangers(a pki.Authority) []int32 {
	ca := a.Fingerprint()
	return f.which(func(n Node) bool {
		isKnown := slices.Contains(n.Trusts, ca) && slices.Contains(n.Accepts, ca)
		return !isKnown && (len(n.Trusts) > 0 || !a.Is(f.Signer))
	})
}

// strangersToAll are the nodes that trust none of several CAs.
func (f Facts) strangersToAll(bundle []byte) []int32 {
	known := pki.Fingerprints(bundle)
	return f.which(func(n Node) bool {
		return len(n.Trusts) > 0 && !slices.ContainsFunc(n.Trusts, func(ca string) bool { return slices.Contains(known, ca) })
	})
}

// startedWithout are the nodes that have to be restarted before a CA can sign.
func (f Facts) startedWithout(a pki.Authority) []int32 {
	fingerprint := a.Fingerprint()
	return f.which(func(n Node) bool { return !slices.Contains(n.Trusts, fingerprint) })
}

func (f Facts) which(is func(Node) bool) []int32 {
	var ids []int32
	for _, n := range f.Nodes {
		if is(n) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

func trust(ids []int32) string { return named(ids, "trusts", "trust") }
func are(ids []int32) string   { return named(ids, "is", "are") }

// most is how many nodes are named.
const most = 10

func named(ids []int32, one, several string) string {
	if len(ids) == 1 {
		return fmt.Sprintf("node %d %s", ids[0], one)
	}
	var names []string
	for _, id := range ids[:min(len(ids), most)] {
		names = append(names, fmt.Sprint(id))
	}
	if len(ids) > most {
		names = append(names, "...")
	}
	return fmt.Sprintf("nodes %s %s", strings.Join(names, ", "), several)
}

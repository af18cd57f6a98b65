package authority

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"koperator.dev/koperator/internal/pki"
)

// Kafka's Raft client loads its certificate and trusted CAs only at startup, so in any other order of rotation brokers
// silently stop receiving metadata. A rotation rarely needs extra restarts: the next CA is created with the first one,
// and certificate renewals restart the nodes anyway.

// Facts are the planner's input.
type Facts struct {
	Now time.Time
	pki.Succession
	// Given is the custom CA from the spec; nil if Koperator generates the CA.
	Given *pki.Authority
	// Requested: a user has requested a rotation.
	Requested bool
	// Nodes are those that have a Pod.
	Nodes []Node
	// OutageUntil is when Kafka was last unreachable. User Secrets are not updated during an outage.
	OutageUntil time.Time
}

// Node is one node of Kafka that has a Pod.
type Node struct {
	ID int32
	// Trusts are the fingerprints of the CAs that its process was started with; empty if that is unknown.
	Trusts []string
	// Accepts are those that its listeners were last seen to accept.
	Accepts []string
	// Behind: its listeners have not reloaded its current Secret yet.
	Behind bool
}

// Step is what to do with the CAs of a cluster.
type Step string

// Steps, in the order of a rotation.
const (
	// Wait: nothing can be done now, or nothing has to be.
	Wait Step = ""
	// MakeNext generates the next CA and adds it to the trust bundle.
	MakeNext Step = "MakeNext"
	// Adopt makes the custom CA the next one.
	Adopt Step = "Adopt"
	// AddParents stores the CAs above the custom CA, for clients.
	AddParents Step = "AddParents"
	// Promote lets the next CA sign. The old one stays trusted.
	Promote Step = "Promote"
	// Retire removes the previous CA from the trust bundle.
	Retire Step = "Retire"
	// Replace starts over with a new CA, because the current one has expired without a successor.
	Replace Step = "Replace"
	// Refuse: nodes do not trust the CA in the Secret, so it must not issue certificates.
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

// due, urgent and last are thresholds for the CA's remaining validity. At due, rotation begins. At urgent, its restarts
// become urgent. At last, the next CA signs unconditionally, because all connections are about to fail. A week is
// enough for the restarts that follow, and still allows an orderly rotation if a user replaces a custom CA late.
func (f Facts) due() time.Duration    { return f.life() / 3 }
func (f Facts) urgent() time.Duration { return f.life() / 10 }
func (f Facts) last() time.Duration   { return min(f.life()/40, 7*24*time.Hour) }

// life is the signer's validity period, without the time that a generated CA spends as the next CA.
func (f Facts) life() time.Duration { return min(f.Signer.Life(), pki.AuthorityValidity) }

const (
	// Clients that load their trust store only at startup have a year to pick up the next CA, or an hour in a manual rotation.
	patience        = pki.LeafValidity
	patienceOnOrder = time.Hour
	// knownAfter is the next CA's age after which an outage no longer delays rotation: clients have already had their hour.
	knownAfter = 24 * time.Hour
)

// Next plans the next step.
func Next(f Facts) Plan {
	for _, check := range []func(Facts) (Plan, bool){isUseless, isForgotten, hasOldFormer, lacksGiven, lacksParents, lacksNext} {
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
	return Plan{Step: Replace, Reason: "the CA expired on " + f.Signer.NotAfter().Format(time.DateOnly)}, true
}

// isForgotten detects a Secret restored from an old backup. Certificates from an untrusted CA would lock nodes out.
func isForgotten(f Facts) (Plan, bool) {
	strangers := f.strangers(f.Signer)
	switch {
	case len(strangers) == 0 || len(f.Former) > 0 && len(f.strangersToAll(f.Former)) == 0:
		return Plan{}, false // they know its predecessor
	case !f.Next.IsZero() && len(f.strangers(f.Next)) == 0:
		return Plan{Step: Promote, Reason: fmt.Sprintf("the Secret is an old copy: its CA has been replaced, and %s only the next one", trust(strangers))}, true
	}
	const advice = "restore the latest copy, or switch to this CA by setting spec.stopped until all Pods are gone"
	return Plan{Step: Refuse, Reason: fmt.Sprintf("the CA in the Secret is not the one that %s: %s", trust(strangers), advice)}, true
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

func lacksParents(f Facts) (Plan, bool) {
	isNew := func(ca string) bool { return !slices.Contains(pki.Fingerprints(f.Parents), ca) }
	if f.Given == nil || !slices.ContainsFunc(pki.Fingerprints(f.Given.ParentsPEM), isNew) {
		return Plan{}, false
	}
	return Plan{Step: AddParents, Reason: "OpenSSL-based clients need the chain up to the root"}, true
}

// lacksNext makes the next CA when a rotation is over, or when another one has to begin.
func lacksNext(f Facts) (Plan, bool) {
	if f.hasSuccessor() || f.Given != nil || f.Next.IsZero() && len(f.Former) > 0 && f.why() == "" {
		return Plan{}, false
	}
	return Plan{Step: MakeNext, Reason: "nodes and clients must trust the next CA long before it signs"}, true
}

// hasSuccessor reports whether the next CA outlives the signer by enough to replace it. A generated CA always does, but
// a custom CA that has since been removed from the spec may expire first.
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
		return "a user requested the rotation"
	case f.left() < f.due():
		return fmt.Sprintf("the current CA expires on %s", f.Signer.NotAfter().Format(time.DateOnly))
	}
	return ""
}

// rotate promotes the next CA as soon as nodes and clients trust it.
func rotate(f Facts) Plan {
	if strangers := f.startedWithout(f.Signer); len(f.Former) > 0 && len(strangers) > 0 { // the promotion could not wait for them
		return Plan{Restart: strangers, Urgent: true, Reason: fmt.Sprintf("%s restarted to trust the current CA", are(strangers))}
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
	case f.Given != nil: // an automatic renewal, for example by cert-manager
		wait = min(patience, f.due()/2)
	}
	switch {
	case f.left() < f.last():
		plan.Step, plan.Reason = Promote, why+", which cannot wait any longer"
	case len(strangers) > 0:
		plan.Reason = fmt.Sprintf("%s; first, %s restarted to trust the next CA", why, are(strangers))
	case since < wait && f.left() > f.urgent():
		plan.Reason = fmt.Sprintf("%s; clients have until %s to pick up the next CA", why, f.NextSince.Add(wait).UTC().Format(time.RFC3339))
	case since < knownAfter && f.Now.Sub(f.OutageUntil) < patienceOnOrder && f.left() > f.urgent():
		plan.Reason = why + "; clients can pick up the next CA until Kafka has been reachable for an hour"
	case f.isBehind():
		plan.Reason = why + "; some nodes have not reloaded their certificates yet"
	default:
		plan.Step, plan.Reason = Promote, why
	}
	return plan
}

func (f Facts) isBehind() bool {
	return slices.ContainsFunc(f.Nodes, func(n Node) bool { return n.Behind })
}

// strangers returns the nodes that reject a CA's certificates. A node with an unknown trust store is assumed to trust the signer.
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

// Package fencing decides which heartbeats to send in the brokers' names. It is pure.
//
// Kafka fences a broker nine seconds after its last heartbeat. Decide does so at once if the broker's port has closed, or if both
// witnesses find it silent: our own connections, and the active controller. After an election, it vouches for the brokers that answer us,
// because they can take longer than a session to find the new controller.
//
// A mistake costs clients about two seconds, after which a live broker unfences itself. The limits keep mistakes from adding up.
package fencing

import (
	"fmt"
	"slices"
	"time"

	"koperator.dev/koperator/internal/kafka"
)

const (
	// silence is how long a broker must not have fetched. A healthy one does so twice a second.
	silence = 2 * time.Second
	// standbyDelay lets the leading replica act first, so that a broker is fenced once.
	standbyDelay = 300 * time.Millisecond
	// oneDomainFor outlasts a session, so by then Kafka has dealt with every other dead broker.
	oneDomainFor = 10 * time.Second
	// oncePer keeps a live broker that only we cannot reach from being fenced again and again.
	oncePer = 10 * time.Minute
	// vouchEvery counts from when an election is seen, which can be two seconds after it. Sessions end nine seconds after it.
	vouchEvery = 4 * time.Second
	// vouchFor ends the vouching for a broker that cannot reach the controller at all. A healthy one has needed 15 seconds.
	vouchFor = 20 * time.Second
	// recheck is the pace while a lost broker still fetches.
	recheck = 500 * time.Millisecond
)

// Evidence is why a broker is fenced.
type Evidence string

const (
	ProcessGone Evidence = "ProcessGone"
	Silent      Evidence = "Silent"
)

// Broker is a registered broker.
type Broker struct {
	ID int32
	kafka.Member
	Contact kafka.Contact
	// Domain is what fails together: its rack, or else its worker node.
	Domain string
}

// Facts are fresh from the active controller and the probes.
type Facts struct {
	// Now is after the controller has answered.
	Now  time.Time
	Term int32
	// Brokers are sorted by ID.
	Brokers []Broker
	// IsStandby is set in the replica that does not lead.
	IsStandby bool
}

// Fencing is a decision to fence a broker.
type Fencing struct {
	Broker
	Evidence Evidence
	// Why describes the evidence.
	Why string
}

// Plan is what to do now.
type Plan struct {
	Fence []Fencing
	// IsVouching is set for each round of vouching, even if Vouch is empty.
	IsVouching bool
	Vouch      []Broker
	// Spared says why brokers that seem dead are left to Kafka.
	Spared []string
	// Again is when to decide again, even if no fact changes, or zero.
	Again time.Duration
}

func (p *Plan) again(after time.Duration) {
	if p.Again == 0 || after < p.Again {
		p.Again = after
	}
}

// Decide needs a History that has observed the facts.
func Decide(f Facts, h *History) (p Plan) {
	domain := h.domainUnderWay(f.Now)
	for _, b := range f.Brokers {
		fencing, wait := accuse(f, h, b)
		if wait > 0 {
			p.again(wait)
		}
		if fencing.Evidence == "" {
			continue
		}
		if why := whySpared(b, domain); why != "" {
			p.Spared = append(p.Spared, fmt.Sprintf("broker %d is left to Kafka's session timeout, because %s", b.ID, why))
			continue
		}
		p.Fence = append(p.Fence, fencing)
		domain = b.Domain
	}
	p.planVouching(f, h)
	return p
}

// planVouching repeats its rounds for the brokers that are still looking for the new controller.
func (p *Plan) planVouching(f Facts, h *History) {
	if h.nextVouching.IsZero() {
		return
	}
	if wait := h.nextVouching.Sub(f.Now); wait > 0 {
		p.again(wait)
		return
	}
	p.IsVouching = true
	p.Vouch = slices.DeleteFunc(slices.Clone(f.Brokers), func(b Broker) bool {
		return b.Fenced || b.Contact.Reach != kafka.Answers || !h.knowsProcess(b) || h.hasFound[b.ID]
	})
	if slices.ContainsFunc(p.Vouch, Broker.isLooking) {
		p.again(vouchEvery)
	}
}

// isLooking reports whether the broker has yet to find the active controller.
func (b Broker) isLooking() bool { return b.FetchedAgo < 0 }

// accuse returns the evidence against a broker, if any, or else how long until there may be some.
func accuse(f Facts, h *History, b Broker) (_ Fencing, wait time.Duration) {
	if b.Fenced || !b.Contact.Reach.IsLost() {
		return Fencing{}, 0
	}
	if !h.knowsProcess(b) || h.hasFenced(b, f.Now) {
		return Fencing{}, 0
	}
	if left := standbyDelay - f.Now.Sub(b.Contact.Since); f.IsStandby && left > 0 {
		return Fencing{}, left
	}
	if b.Contact.Reach == kafka.Refuses {
		return Fencing{b, ProcessGone, fmt.Sprintf("its connection has closed, and %s refuses a new one", b.Contact.Address)}, 0
	}
	unheardFor := b.FetchedAgo
	if unheardFor < 0 { // a new controller knows nothing of the time before
		unheardFor = f.Now.Sub(h.termSince)
	}
	if unheardFor < silence {
		return Fencing{}, recheck
	}
	const precision = 100 * time.Millisecond
	return Fencing{b, Silent, fmt.Sprintf("%s has not answered for %s, and the active controller has not heard from it for %s",
		b.Contact.Address, f.Now.Sub(b.Contact.AskedAt).Round(precision), unheardFor.Round(precision))}, 0
}

func whySpared(b Broker, domainUnderWay string) string {
	if b.LastInSync != "" { // with unclean leader election, a mistake would lose records
		return "it has the only in-sync replica of " + b.LastInSync
	}
	if domainUnderWay != "" && domainUnderWay != b.Domain {
		return "a broker in " + domainUnderWay + " has just been fenced"
	}
	return ""
}

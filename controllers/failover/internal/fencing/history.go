package fencing

import (
	"slices"
	"time"
)

// History is what earlier passes have seen and done. Without it, Kafka's own timeouts apply until the brokers have answered again. The
// zero value is ready to use.
type History struct {
	processes map[int32]process
	term      int32
	termSince time.Time
	// nextVouching is zero once this term needs no more.
	nextVouching time.Time
	// hasFound are the brokers that were vouched for after they had found this term's controller.
	hasFound map[int32]bool
	// lastDomain is that of the latest fencing.
	lastDomain string
	lastAt     time.Time
}

// process is one registration of a broker.
type process struct {
	epoch            int64
	seenAt, fencedAt time.Time
}

// Observe notes new processes and elections.
func (h *History) Observe(f Facts) {
	processes := make(map[int32]process, len(f.Brokers))
	for _, b := range f.Brokers {
		known, exists := h.processes[b.ID]
		if !exists || known.epoch != b.Epoch {
			known = process{epoch: b.Epoch, seenAt: f.Now}
		}
		processes[b.ID] = known
	}
	h.processes = processes
	isFirst := h.termSince.IsZero()
	if !isFirst && f.Term == h.term {
		return
	}
	h.term, h.termSince, h.hasFound = f.Term, f.Now, map[int32]bool{}
	if !isFirst {
		h.nextVouching = f.Now.Add(vouchEvery)
	}
}

// Fenced records the controller's answer, whatever it is: each repeat would renew the session, and keep the next process out for longer.
func (h *History) Fenced(b Broker, now time.Time) {
	known := h.processes[b.ID]
	known.fencedAt = now
	h.processes[b.ID] = known
	h.lastDomain, h.lastAt = b.Domain, now
}

// Vouched records a round of vouching.
func (h *History) Vouched(brokers []Broker, now time.Time) {
	for _, b := range brokers {
		h.hasFound[b.ID] = !b.isLooking()
	}
	h.nextVouching = time.Time{}
	if now.Sub(h.termSince) < vouchFor && slices.ContainsFunc(brokers, Broker.isLooking) {
		h.nextVouching = now.Add(vouchEvery)
	}
}

// knowsProcess reports whether the process with this epoch has answered at the probed address. Until then, a closed port can be that of a
// previous Pod, or one that Kafka has yet to open.
func (h *History) knowsProcess(b Broker) bool {
	return !b.Contact.AskedAt.Before(h.processes[b.ID].seenAt)
}

func (h *History) hasFenced(b Broker, now time.Time) bool {
	at := h.processes[b.ID].fencedAt
	return !at.IsZero() && now.Sub(at) < oncePer
}

// domainUnderWay is the only failure domain in which brokers may be fenced now, or empty for any.
func (h *History) domainUnderWay(now time.Time) string {
	if now.Sub(h.lastAt) >= oneDomainFor {
		return ""
	}
	return h.lastDomain
}

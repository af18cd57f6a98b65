package fencing

import (
	"slices"
	"time"

	"koperator.dev/koperator/internal/kafka"
)

const (
	// vouchEvery counts from when an election is seen, which can be two seconds after it. Sessions end nine seconds after it.
	vouchEvery = 4 * time.Second
	// vouchFor ends the vouching if most brokers cannot reach the controller at all. A healthy one has needed 15 seconds.
	vouchFor = 20 * time.Second
)

// Round is one round of heartbeats that renew sessions after an election, because brokers can take longer than a session to find the new
// controller.
type Round struct {
	Brokers []Broker
	// IsLast is set if the term needs no further round.
	IsLast bool
}

func (p *Plan) planVouching(f Facts, h *History) {
	if h.nextVouching.IsZero() {
		return
	}
	if wait := h.nextVouching.Sub(f.Now); wait > 0 {
		p.again(wait)
		return
	}
	brokers := slices.DeleteFunc(f.unfenced(), func(b Broker) bool {
		return b.Contact.Reach != kafka.Answers || !h.knowsProcess(b) || h.hasFound[b.ID]
	})
	isOver := f.Now.Sub(h.termSince) >= vouchFor
	isLast := isOver || f.haveMostFound() || !slices.ContainsFunc(brokers, Broker.isLooking)
	p.Vouching = &Round{Brokers: brokers, IsLast: isLast}
	if !isLast {
		p.again(vouchEvery)
	}
}

// haveMostFound reports whether most of the others have found the controller, as seen from a broker that has not. That broker probably
// cannot reach it, and its partitions stall for as long as we keep it unfenced.
func (f Facts) haveMostFound() bool {
	brokers := f.unfenced()
	others := len(brokers) - 1
	found := len(slices.DeleteFunc(brokers, Broker.isLooking))
	return 2*found > others
}

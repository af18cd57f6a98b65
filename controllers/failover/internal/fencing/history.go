package fencing

import "time"

const (
	// oneRackFor outlasts a session, so by then Kafka has dealt with every other dead broker.
	oneRackFor = 10 * time.Second
	// oncePer keeps a live broker with a bad network from being fenced again and again.
	oncePer = 10 * time.Minute
)

// History is what earlier passes have seen and done. Without it, Kafka's own timeouts apply until the brokers have answered again. The
// zero value is ready to use.
type History struct {
	brokers   map[int32]brokerHistory
	term      int32
	termSince time.Time
	// nextVouching is zero once this term needs no more.
	nextVouching time.Time
	// hasFound are the brokers that were vouched for after they had found this term's controller.
	hasFound map[int32]bool
}

type brokerHistory struct {
	process
	isFenced bool
	// fencedSeenAt is when we last learned that it had been fenced, by whomever.
	fencedSeenAt time.Time
}

// process is one registration of a broker.
type process struct {
	epoch                int64
	seenAt, fencedByUsAt time.Time
}

// Observe notes new processes, fencings and elections.
func (h *History) Observe(f Facts) {
	h.observeBrokers(f)
	isFirst := h.termSince.IsZero()
	if !isFirst && f.Term == h.term {
		return
	}
	h.term = f.Term
	h.termSince = f.Now
	h.hasFound = map[int32]bool{}
	if !isFirst {
		h.nextVouching = f.Now.Add(vouchEvery)
	}
}

func (h *History) observeBrokers(f Facts) {
	brokers := make(map[int32]brokerHistory, len(f.Brokers))
	for _, b := range f.Brokers {
		known, exists := h.brokers[b.ID]
		if !exists || known.epoch != b.Epoch {
			known.process = process{epoch: b.Epoch, seenAt: f.Now}
		}
		if b.Fenced && !known.isFenced {
			known.fencedSeenAt = f.Now
		}
		known.isFenced = b.Fenced
		brokers[b.ID] = known
	}
	h.brokers = brokers
}

// Fenced records the controller's answer, whatever it is: each repeat would renew the session, and keep the next process out for longer.
func (h *History) Fenced(b Broker, now time.Time) {
	known := h.brokers[b.ID]
	known.fencedByUsAt = now
	known.fencedSeenAt = now // a live broker can be back before our next look
	h.brokers[b.ID] = known
}

// Vouched records a round of vouching.
func (h *History) Vouched(round Round, now time.Time) {
	for _, b := range round.Brokers {
		h.hasFound[b.ID] = !b.isLooking()
	}
	h.nextVouching = now.Add(vouchEvery)
	if round.IsLast {
		h.nextVouching = time.Time{}
	}
}

// knowsProcess reports whether the process with this epoch has answered at the probed address. Until then, a closed port can be that of a
// previous Pod, or one that Kafka has yet to open.
func (h *History) knowsProcess(b Broker) bool {
	return !b.Contact.AskedAt.Before(h.brokers[b.ID].seenAt)
}

func (h *History) hasFenced(b Broker, now time.Time) bool {
	return now.Before(h.brokers[b.ID].fencedByUsAt.Add(oncePer))
}

func (h *History) isNewlyFenced(b Broker, now time.Time) bool {
	return now.Before(h.brokers[b.ID].fencedSeenAt.Add(oneRackFor))
}

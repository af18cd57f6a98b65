// Package slowness finds the brokers that are repeatedly far behind their peers. It is pure.
//
// Such a broker catches up just often enough to stay in the ISR, so every write with acks=all waits for it. It has two signs. A starved or
// paused process answers late. A broker whose disk stalls answers at once, but cannot append to the metadata log, and so fetches that late.
//
// One pause of up to 25 seconds accuses nobody, and neither does a start. If the observer or the active controller is slow, all brokers seem so.
package slowness

import (
	"cmp"
	"slices"
	"time"

	"koperator.dev/koperator/internal/kafka"
)

// Interval is the time between two samples.
const Interval = time.Second

const (
	window = 30 * time.Second
	// warmUp lets a new process compile its code, and load its coordinators.
	warmUp = 30 * time.Second
	// fetchEvery is how long the active controller holds an idle fetch.
	fetchEvery = 500 * time.Millisecond
	// A sample is late if its delay is at least lateAfter, and peerFactor times that of a typical peer.
	lateAfter  = time.Second
	peerFactor = 4
	// A broker is slow from leastStalls stalls with leastLate late samples in the window, until it has no late sample in it.
	leastStalls, leastLate = 3, 6
	// mostlyLate is enough without that many stalls, for a disk that hangs.
	mostlyLate = 25
)

// The symptoms of a slow broker.
const (
	AnswersLate = "it keeps answering seconds later than the other brokers, so check its CPU, memory and network"
	FetchesLate = "it keeps fetching metadata seconds later than the other brokers, so check its disk"
)

// Broker is one sample.
type Broker struct {
	ID      int32
	Contact kafka.Contact
	// FetchedAgo is the age of its last metadata fetch. It is not positive if that is unknown.
	FetchedAgo time.Duration
}

// Delays say how overdue a broker is.
type Delays struct{ Answer, Fetch time.Duration }

func (d Delays) longest() time.Duration { return max(d.Answer, d.Fetch) }

// Verdict sums up the window for one broker.
type Verdict struct {
	ID    int32
	Worst Delays
	// Symptom is empty unless the broker is slow.
	Symptom string
}

// History has the samples of the window. The zero value is ready to use.
type History struct{ brokers map[int32]*record }

type record struct {
	address string
	since   time.Time
	samples []sample
	symptom string
}

type sample struct {
	at time.Time
	Delays
	isLate, beginsStall bool
}

// Add takes a sample of all brokers. It forgets those that do not listen, or have not answered yet.
func (h *History) Add(now time.Time, brokers []Broker) {
	records, delays := map[int32]*record{}, map[int32]Delays{}
	var sorted []time.Duration
	for _, b := range brokers {
		if b.Contact.Reach.IsLost() || b.Contact.AskedAt.IsZero() {
			continue
		}
		r := h.brokers[b.ID]
		if r == nil || r.address != b.Contact.Address {
			r = &record{address: b.Contact.Address, since: now}
		}
		records[b.ID], delays[b.ID] = r, delaysOf(b, now)
		sorted = append(sorted, delays[b.ID].longest())
	}
	h.brokers = records
	slices.Sort(sorted)
	for id, r := range records {
		if now.Sub(r.since) >= warmUp {
			r.add(sample{at: now, Delays: delays[id], isLate: isLate(delays[id].longest(), sorted)})
		}
	}
}

func delaysOf(b Broker, now time.Time) Delays {
	d := Delays{Fetch: max(b.FetchedAgo-fetchEvery, 0)}
	if !b.Contact.WaitingSince.IsZero() {
		d.Answer = max(now.Sub(b.Contact.WaitingSince), 0)
	}
	return d
}

// isLate compares a delay with the lower median of the others. For a delay above that, this is the same place among all.
func isLate(delay time.Duration, sorted []time.Duration) bool {
	if len(sorted) < 2 {
		return false
	}
	return delay >= lateAfter && delay >= peerFactor*sorted[(len(sorted)-2)/2]
}

func (r *record) add(s sample) {
	s.beginsStall = s.isLate && !r.isInStall(s)
	r.samples = append(slices.DeleteFunc(r.samples, func(old sample) bool { return s.at.Sub(old.at) >= window }), s)
	var late, stalls int
	symptom := FetchesLate
	for _, s := range r.samples {
		if s.isLate {
			late++
		}
		if s.beginsStall {
			stalls++
		}
		if s.isLate && s.Answer >= lateAfter {
			symptom = AnswersLate
		}
	}
	keepsStalling := stalls >= leastStalls && late >= leastLate
	if late == 0 {
		r.symptom = ""
	} else if keepsStalling || late >= mostlyLate {
		r.symptom = cmp.Or(r.symptom, symptom)
	}
}

// isInStall reports whether the last late sample belongs to the same stall: one of its delays has grown with the time since. Each is
// compared with itself, because a broker that wakes up answers before it fetches.
func (r *record) isInStall(s sample) bool {
	for _, last := range slices.Backward(r.samples) {
		if last.isLate {
			growth := s.at.Sub(last.at) - fetchEvery
			return s.Answer >= last.Answer+growth || s.Fetch >= last.Fetch+growth
		}
	}
	return false
}

// Verdicts are sorted by ID.
func (h *History) Verdicts() (verdicts []Verdict) {
	for id, r := range h.brokers {
		v := Verdict{ID: id, Symptom: r.symptom}
		for _, s := range r.samples {
			v.Worst = Delays{max(v.Worst.Answer, s.Answer), max(v.Worst.Fetch, s.Fetch)}
		}
		verdicts = append(verdicts, v)
	}
	slices.SortFunc(verdicts, func(a, b Verdict) int { return cmp.Compare(a.ID, b.ID) })
	return verdicts
}

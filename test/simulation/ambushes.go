package simulation

import (
	"math/rand/v2"
	"slices"
	"strings"
	"time"
	"unicode"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/test/simulation/world"
)

// A program takes its decisive steps within milliseconds, and a trouble at a time by chance almost never falls between two of them. So
// some troubles lie in wait for a request, and prefer those that the program seldom makes.

const (
	// mostAmbushes is how many there are in one run.
	mostAmbushes = 24
	// oneIn is how seldom a request of a new kind meets an ambush. The more of them there are, the more seldom.
	oneIn = 4
	// common is how many requests of a kind make it one that no ambush waits for.
	common = 25
)

// ambushes are the events that wait for a request.
type ambushes struct {
	// missed are the indexes of a replayed story's events that have not met their request yet, and waiting those of them that are due.
	missed, waiting []int
	// sent has the requests by their kind.
	sent map[string]sent
	// chance makes up new ones; nil in a replay.
	chance *rand.Rand
	// budget is how many it may still make up, of these kinds.
	budget int
	sudden []kind
	// lastEvent is when the last event happened that was no ambush.
	lastEvent time.Time
}

// sent is how many requests of a kind there were, and when the last one was.
type sent struct {
	count int
	last  time.Time
}

// kindOfRequest is what a request has in common with those about other nodes and other operations.
func kindOfRequest(program, what string) string {
	if at := strings.IndexFunc(what, unicode.IsDigit); at >= 0 && !strings.HasPrefix(what, "apply") {
		what = what[:at]
	}
	if verb, rest, hasName := strings.Cut(what, " "+clusterName+"-"); hasName {
		what = verb
		if rest == "disruption" || rest == "cruise-control" {
			what += " " + rest
		}
	}
	return program + ": " + strings.TrimSpace(what)
}

// sending lets those events happen that wait for a request.
func (r *run) sending(p *world.Program, what string) {
	if r.calm {
		return
	}
	request := kindOfRequest(p.Name, what)
	before := r.sent[request]
	r.sent[request] = sent{before.count + 1, r.Now()}
	if len(r.waiting) > 0 {
		r.spring(request)
	}
	if r.budget > 0 && before.count < common && r.chance.IntN(oneIn*(1+before.count/4)) == 0 {
		r.budget--
		r.ambush(p, request, latest(r.lastEvent, before.last.Add(time.Microsecond)))
	}
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

func (r *run) spring(request string) {
	all := r.waiting
	matches := func(i int) bool { return r.story.Events[i].During == request }
	r.waiting = slices.DeleteFunc(slices.Clone(all), matches)
	for _, i := range all {
		if matches(i) {
			r.missed = slices.DeleteFunc(r.missed, func(other int) bool { return other == i })
			r.happen(r.story.Events[i])
		}
	}
}

// ambush lets a request go wrong or take long, and mostly something else happen at that moment. In a replay, the events begin to wait at
// a time since which there was no other request of the kind.
func (r *run) ambush(p *world.Program, request string, since time.Time) {
	how, _ := pick(r.chance, []world.Failure{world.IsSlow, aFailure(r.chance)})
	events := []Event{{What: hasBadRequest, Name: p.Name, How: string(how)}}
	if e, ok := r.choose(r.sudden, r.chance); ok && r.chance.IntN(4) > 0 {
		events = append(events, e)
	}
	for _, e := range events {
		e.At, e.During = metav1.Duration{Duration: since.Sub(r.ready)}, request
		r.story.Events = append(r.story.Events, e)
		r.happen(e)
	}
}

// suddenKinds are some of what can change the facts under a program's feet within seconds: few in one run, so that they meet many requests.
func suddenKinds(random *rand.Rand) []kind {
	all := slices.DeleteFunc(slices.Concat(machines, processes, networks, people, edits), func(k kind) bool {
		return !slices.Contains([]string{goesDown, isDrained, isKilled, seesNoChanges, crashes, staysAway, isDeleted, isCancelled, isAsItWas}, k.what)
	})
	random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all[:3]
}

// Package simulation tests Koperator's components against an in-memory model under random faults. A run uses one thread and
// simulated time, so it is fast and its seed reproduces it.
//
//  1. Create a KafkaCluster in the model (package world), and wait until it is ready.
//  2. Inject faults and user actions, generated from the seed or replayed from a scenario.
//  3. Check the invariants on every write and periodically, counting checks and exemptions.
//  4. End the faults. A simulated user follows the advice in the status, and the cluster must converge within an hour.
//  5. After a violation, Shrink reduces the scenario to the events that cause it.
//
// Event names and invariant names are stored in scenario files, so they must not change. See README.md.
package simulation

import (
	"context"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/test/simulation/world"
)

// Broken is an invariant violation.
type Broken struct {
	// Rule names the invariant, and How describes the violation.
	Rule, How string
	At        time.Duration
}

// amounts are numbers and durations.
var amounts = regexp.MustCompile(`(\d+(\.\d+)?(ms|[hms])?)+`)

// Kind is the violation without its numbers. Violations of the same kind are probably one bug.
func (b Broken) Kind() string {
	text := amounts.ReplaceAllString(b.Rule+": "+b.How, "")
	return text[:min(len(text), 120)]
}

// Result is the outcome of a scenario.
type Result struct {
	Story  Story
	Broken *Broken
	// Lasted is the simulated time that has passed.
	Lasted time.Duration
	// Reconciles counts the passes of all components.
	Reconciles int
	// Missed are the indexes of the scenario's events that were never injected, because their request did not come.
	Missed []int
	// Tally counts the checks and exemptions of each invariant.
	Tally Tally
}

// Verdict is one line that depends only on which invariant the run broke, for comparing two versions of the code.
func (r Result) Verdict() string {
	if r.Broken == nil {
		return fmt.Sprintf("seed %d: ok", r.Story.Seed)
	}
	return fmt.Sprintf("seed %d: %s", r.Story.Seed, r.Broken.Rule)
}

// Options are for those who want to know more.
type Options struct {
	// Trace receives the log.
	Trace func(string)
	// Ignore lists known violations, as prefixes of "invariant: description".
	Ignore []string
}

// run is one run.
type run struct {
	*world.World
	Options
	scenario Story
	broken   *Broken
	tally    Tally
	// ready is when the scenario begins.
	ready time.Time
	// calm is set once the faults have ended.
	calm bool
	// copied is a user's backup of the CA Secret.
	copied map[string][]byte
	issuer issuer
	// holds are the fields that a user has set for a while.
	holds []string
	// endings end the faults that are still active.
	endings []func()
	// notBefore is the earliest end of a random run's faults.
	notBefore time.Time
	// hasLostDisks means that a worker node's local volumes were destroyed.
	hasLostDisks bool
	triggers
	invariants
}

// clusterName is the name of the one KafkaCluster.
const clusterName = "orders"

var (
	background = context.Background()
	key        = world.Key(clusterName)
)

func newRun(s Story, o Options) *run {
	r := &run{World: world.New(s.Seed), Options: o, scenario: s, tally: Tally{}}
	r.Engine.Trace, r.Kubernetes.HasLocalVolumes = o.Trace, s.Local
	r.Kafka.ReportsSizes = s.BuiltIn
	r.Kafka.SetByHand(kafka.ClusterWide, foreign, "20000")
	return r
}

// beginEmpty makes the cluster of a scenario, without topics, and waits until it runs.
func beginEmpty(s Story, o Options) *run {
	r := newRun(s, o)
	r.watch()
	r.sent, r.Sending = map[string]sent{}, r.sending
	kc := newCluster(s)
	r.initial = &kc.Spec
	if s.Certified {
		r.certify("")
	}
	must(r.As("a person").Create(background, kc.DeepCopy()))
	r.start()
	r.settle(1)
	return r
}

func begin(s Story, o Options) *run {
	r := beginEmpty(s, o)
	r.addTopics()
	if s.Tenants {
		r.addTenants()
	}
	r.settle(2)
	if s.Unguarded {
		r.ageCluster()
	}
	r.ready, r.lastEvent = r.Now(), r.Now()
	return r
}

// withoutEnvoy is the number of components in a cluster without external access.
const withoutEnvoy = 2

// start starts Koperator's components.
func (r *run) start() {
	r.AddBrokerManager()
	r.AddCruiseControlManager()
	if r.scenario.Outside {
		r.AddEnvoyManager()
	}
}

// must ends the run for an error that can only come from a mistake in the simulation.
func must(err error) {
	if err != nil {
		panic(err)
	}
}

// Random generates and runs a scenario with the given number of events. Zero brokers means a random number.
func Random(seed uint64, brokers, events int, o Options) Result {
	random := randomFor(seed)
	r := begin(beginning(seed, brokers, random), o)
	kinds := pickKinds(random, r.scenario)
	if random.IntN(3) > 0 {
		r.armTriggers(random)
	}
	at := time.Duration(0)
	for range events {
		at += pause(random)
		r.After(at, func() { r.injectRandom(kinds, random) })
		if r.scenario.isAboutTopics() {
			at = r.workOnTopics(at, random)
		}
	}
	r.Run(at+time.Minute, r.isOver)
	ends := max(at+time.Minute, r.notBefore.Sub(r.ready))
	r.Run(ends-at-time.Minute, r.isOver)
	r.scenario.Ends = &metav1.Duration{Duration: ends}
	return r.end()
}

func (r *run) armTriggers(random *rand.Rand) {
	r.random, r.budget, r.sudden = rand.New(rand.NewPCG(r.scenario.Seed, 3)), maxTriggers, suddenKinds(random)
}

// extendFaults extends a random run so that a fault can take effect.
func (r *run) extendFaults(d time.Duration) { r.notBefore = latest(r.notBefore, r.Now().Add(d)) }

// endAfter ends a fault after a while, or when all faults end.
func (r *run) endAfter(d time.Duration, end func()) {
	end = sync.OnceFunc(end)
	r.endings = append(r.endings, end)
	r.After(d, end)
}

// randomFor returns the random source for a seed's events. It is separate from the engine's, so that timing does not affect it.
func randomFor(seed uint64) *rand.Rand { return rand.New(rand.NewPCG(seed, 2)) }

// Subjects are what only some runs are about.
var Subjects = map[string]func(Story) bool{
	"topics":    Story.isAboutTopics,
	"users":     func(s Story) bool { return s.Tenants },
	"alerts":    func(s Story) bool { return s.Alerted },
	"built-in":  func(s Story) bool { return s.BuiltIn },
	"local":     func(s Story) bool { return s.Local },
	"outside":   func(s Story) bool { return s.Outside },
	"unguarded": func(s Story) bool { return s.Unguarded },
}

// IsAbout reports whether the run of a seed is about one of the Subjects. Every run is about the empty subject.
func IsAbout(subject string, seed uint64, brokers int) bool {
	return subject == "" || Subjects[subject](beginning(seed, brokers, randomFor(seed)))
}

// pause is the time between two events: some come at once, and some after everything has calmed down.
func pause(random *rand.Rand) time.Duration {
	most := []time.Duration{20 * time.Second, 3 * time.Minute, 15 * time.Minute}[random.IntN(3)]
	return time.Duration(random.Int64N(int64(most)))
}

// injectRandom lets something of these kinds happen.
func (r *run) injectRandom(kinds []kind, random *rand.Rand) {
	if e, ok := r.choose(kinds, random); ok {
		r.record(e)
	}
}

// choose makes up an event of one of these kinds that can happen now.
func (r *run) choose(kinds []kind, random *rand.Rand) (Event, bool) {
	for range 10 {
		k := kinds[random.IntN(len(kinds))]
		if e, ok := k.choose(r, random); ok {
			e.What = k.what
			return e, true
		}
	}
	return Event{}, false
}

// record lets an event happen now, and writes it down.
func (r *run) record(e Event) {
	e.At = metav1.Duration{Duration: r.Now().Sub(r.ready)}
	r.scenario.Events, r.lastEvent = append(r.scenario.Events, e), r.Now()
	r.inject(e)
}

// Replay runs a scenario.
func Replay(s Story, o Options) Result {
	r := begin(s, o)
	r.expect(s.Unaided)
	last := time.Duration(0)
	for i, e := range s.Events {
		if e.During != "" {
			r.missed = append(r.missed, i)
		}
		r.After(e.At.Duration, func() {
			if e.During != "" {
				r.waiting = append(r.waiting, i)
				return
			}
			r.inject(e)
		})
		last = max(last, e.At.Duration)
	}
	if s.Ends != nil {
		r.Run(s.Ends.Duration, r.isOver)
		return r.end()
	}
	r.Run(last+time.Minute, r.isOver)
	if len(r.waiting) > 0 {
		r.Run(15*time.Minute, func() bool { return r.isOver() || len(r.waiting) == 0 })
		r.Run(time.Minute, r.isOver)
	}
	return r.end()
}

// expect requires these lines in the log, in order, before the faults end.
func (r *run) expect(lines []string) {
	if len(lines) == 0 {
		return
	}
	r.Engine.Trace = func(line string) {
		if len(lines) > 0 && strings.Contains(line, lines[0]) {
			lines = lines[1:]
		}
		if r.Options.Trace != nil {
			r.Options.Trace(line)
		}
	}
	r.endings = append(r.endings, func() {
		if c := r.check("Koperator needs no help"); len(lines) > 0 {
			c.breaks("the log lacks %q", lines[0])
		}
	})
}

func (r *run) inject(e Event) {
	r.Log("=== %s", e)
	if e.Kind == "Topic" {
		r.disturb(e.Name)
	}
	kindOf(e.What).do(r, e)
}

func kindOf(what string) kind {
	for _, k := range kinds {
		if k.what == what {
			return k
		}
	}
	panic(fmt.Sprintf("nothing is called %q", what))
}

// CPUTime is how long this process has computed.
func CPUTime() time.Duration {
	usage := syscall.Rusage{}
	must(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func (r *run) isOver() bool { return r.broken != nil }

// end stops the faults and waits for the cluster to converge.
func (r *run) end() Result {
	r.endFaults()
	r.settle(6)
	r.outliveAlerts()
	result := Result{Story: r.scenario, Broken: r.broken, Lasted: r.Elapsed(), Missed: r.missed, Tally: r.tally}
	for _, p := range r.Programs {
		result.Reconciles += p.Reconciles
	}
	r.Close()
	return result
}

// settle waits until the cluster is as its spec says, and stays so for so many half minutes. It has an hour for that. If that is impossible, the status has to say
// why, and then the spec is restored.
func (r *run) settle(halfMinutes int) {
	const step = 30 * time.Second
	c := r.check("the cluster settles")
	calm, began, corrected := r.Now(), r.Now(), false
	for good := 0; good < halfMinutes && r.broken == nil; r.Run(step, r.isOver) {
		wait, why := r.check("the cluster settles: within an hour"), r.unsettled()
		if why == "" {
			good++
			continue
		}
		good = 0
		switch {
		case c.excused("half of the voters lost their disks", r.hasLostQuorum()):
			return
		case wait.excused("a fault still delays Cruise Control", r.Cruise.IsHeldUp()):
			began = r.Now()
		case wait.excused("manually approved operations are still copying", r.copiesBacklog(calm) && r.Now().Sub(calm) < time.Hour):
			began = began.Add(step)
		case wait.excused(withinDeadline, r.Now().Sub(began) < time.Hour):
		case !corrected && c.excused("the status names a field, and the user reverts it", r.isExplained() && r.takeBack()):
			began, corrected = r.Now(), true
		default:
			c.breaks("%s", why)
			return
		}
	}
}

// copiesBacklog reports whether Kafka is copying for a manually approved operation from before the faults ended. Any number of those can be
// queued, and they run one at a time.
func (r *run) copiesBacklog(calm time.Time) bool {
	op := r.executing()
	return op != nil && op.Spec.Approval == v1beta1.ApprovalManual && op.CreationTimestamp.Time.Before(calm) && r.Kafka.IsCopying()
}

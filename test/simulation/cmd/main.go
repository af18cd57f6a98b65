// Command cmd simulates Koperator under random faults. Workers run consecutive seeds, shrink each run that violates an invariant, and print
// it as a scenario. The command then prints the counts of checks and exemptions, and exits with 1 after any violation.
package main

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"runtime/pprof"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/test/simulation"
)

type options struct {
	seed     uint64
	runs     int
	limit    time.Duration
	brokers  int
	events   int
	about    string
	pileUps  bool
	builtIn  bool
	ignore   string
	stories  string
	replay   string
	workers  int
	whole    bool
	shrink   time.Duration
	verdicts string
	verbose  bool
	profile  string
}

func main() {
	var o options
	flag.Uint64Var(&o.seed, "seed", uint64(time.Now().UnixNano()), "The first run's seed. Each further run has the next one.")
	flag.IntVar(&o.runs, "runs", 0, "Stop after so many runs. 0: no limit.")
	flag.DurationVar(&o.limit, "for", 10*time.Minute, "Stop after this time.")
	flag.IntVar(&o.brokers, "brokers", 0, "Initial number of brokers. 0: random.")
	flag.IntVar(&o.events, "events", 12, "Events in each run.")
	subjects := strings.Join(slices.Sorted(maps.Keys(simulation.Subjects)), ", ")
	flag.StringVar(&o.about, "about", "", "Leave out the seeds whose runs are not about this: one of "+subjects+".")
	flag.BoolVar(&o.pileUps, "pile-ups", false, "Compound failures: short runs with several severe faults at once. Ignores -brokers and -events.")
	flag.StringVar(&o.ignore, "ignore", "", "Violations to ignore, separated by semicolons. Each is a prefix of `invariant: description`.")
	flag.StringVar(&o.stories, "stories", "", "Save scenarios that violate an invariant in this directory.")
	flag.StringVar(&o.replay, "replay", "", "Replay the scenario in this file; with -runs, under that many seeds.")
	flag.BoolVar(&o.builtIn, "built-in", false, "With -replay: use the built-in engine in place of Cruise Control.")
	flag.IntVar(&o.workers, "workers", runtime.NumCPU(), "Runs at the same time.")
	flag.BoolVar(&o.whole, "whole", false, "Do not shrink failing scenarios.")
	flag.DurationVar(&o.shrink, "shrink-for", 2*time.Minute, "Stop shrinking a scenario after this time.")
	flag.StringVar(&o.verdicts, "verdicts", "", "Write one line for each seed to this file, in the order of the seeds: ok, or the violated invariant.")
	flag.BoolVar(&o.verbose, "v", false, "Print everything that happens.")
	flag.StringVar(&o.profile, "profile", "", "Write a CPU profile to this file.")
	flag.Parse()
	if o.about != "" && simulation.Subjects[o.about] == nil {
		fmt.Fprintf(os.Stderr, "no run is about %q: choose one of %s\n", o.about, subjects)
		os.Exit(2)
	}
	if o.about != "" && o.pileUps {
		fmt.Fprintln(os.Stderr, "compound failures affect only nodes: omit -about or -pile-ups")
		os.Exit(2)
	}
	if o.verdicts != "" && o.replay != "" {
		fmt.Fprintln(os.Stderr, "verdicts are those of random runs: leave out -verdicts or -replay")
		os.Exit(2)
	}
	debug.SetGCPercent(1600) // a run needs little memory, and makes much garbage
	log.SetLogger(logr.Discard())
	stop := startProfile(o.profile)
	ok := run(o)
	stop()
	if !ok {
		os.Exit(1)
	}
}

// startProfile begins a CPU profile, if a file is named, and returns what ends it.
func startProfile(file string) func() {
	if file == "" {
		return func() {}
	}
	to, err := os.Create(file)
	if err == nil {
		err = pprof.StartCPUProfile(to)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "writing a profile:", err)
	}
	return pprof.StopCPUProfile
}

func run(o options) bool {
	settings := simulation.Options{Ignore: strings.FieldsFunc(o.ignore, func(r rune) bool { return r == ';' })}
	if o.verbose {
		settings.Trace = func(line string) { fmt.Println(line) }
	}
	if o.replay != "" {
		return replay(o.replay, max(1, o.runs), o.builtIn, settings)
	}
	h := &search{options: o, settings: settings, next: o.seed, began: time.Now(), found: map[string]int{}, told: map[string]bool{}}
	h.tally, h.verdictOf = simulation.Tally{}, map[uint64]string{}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop) // the first signal lets the runs end and prints the result, a second one does not
	var workers sync.WaitGroup
	for range o.workers {
		workers.Go(func() { h.work(ctx) })
	}
	workers.Wait()
	fmt.Printf("\n%s\n%s\n", h.tally, h)
	for _, rule := range slices.SortedFunc(maps.Keys(h.found), func(a, b string) int { return h.found[b] - h.found[a] }) {
		fmt.Printf("%4d x %s\n", h.found[rule], rule)
	}
	if err := h.saveVerdicts(); err != nil {
		fmt.Fprintln(os.Stderr, "writing the verdicts:", err)
		return false
	}
	return len(h.found) == 0
}

// saveVerdicts writes the verdicts in the order of their seeds, whichever run finished first.
func (h *search) saveVerdicts() error {
	if h.verdicts == "" {
		return nil
	}
	var b strings.Builder
	for _, seed := range slices.Sorted(maps.Keys(h.verdictOf)) {
		fmt.Fprintln(&b, h.verdictOf[seed])
	}
	return os.WriteFile(h.verdicts, []byte(b.String()), 0o644)
}

// replay runs a scenario under consecutive seeds, starting with its own. If the outcomes differ, the bug depends on timing.
func replay(file string, runs int, builtIn bool, settings simulation.Options) bool {
	text, err := os.ReadFile(file)
	scenario := simulation.Story{}
	if err == nil {
		err = yaml.UnmarshalStrict(text, &scenario)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "reading the scenario:", err)
		return false
	}
	if builtIn {
		scenario = scenario.WithBuiltIn()
	}
	fmt.Println(scenario.Tell())
	broken := 0
	for range runs {
		result := simulation.Replay(scenario, settings)
		if result.Broken != nil {
			fmt.Printf("seed %d: %s: %s\n", scenario.Seed, result.Broken.Rule, result.Broken.How)
			broken++
		}
		for _, i := range result.Missed {
			fmt.Printf("seed %d: never injected: %s\n", scenario.Seed, scenario.Events[i])
		}
		scenario.Seed++
	}
	fmt.Printf("%d of %d runs violated an invariant\n", broken, runs)
	return broken == 0
}

// keep saves a scenario in a directory.
func keep(folder, name string, result simulation.Result) {
	if folder == "" {
		return
	}
	result.Story.Breaks = result.Broken.Rule
	text, err := yaml.Marshal(result.Story)
	if err == nil {
		err = os.MkdirAll(folder, 0o755)
	}
	if err == nil {
		err = os.WriteFile(filepath.Join(folder, name), text, 0o644)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "writing the scenario:", err)
	}
}

// search is one run after the other.
type search struct {
	options
	settings simulation.Options
	began    time.Time

	mu               sync.Mutex
	next             uint64
	runs, reconciles int
	lasted           time.Duration
	// found counts violations by kind, and told holds the scenarios already printed.
	found map[string]int
	told  map[string]bool
	// tally sums up the checks of all runs, and verdictOf has the verdict of each seed.
	tally     simulation.Tally
	verdictOf map[uint64]string
}

func (h *search) work(ctx context.Context) {
	for ctx.Err() == nil {
		seed, more := h.take()
		if !more {
			return
		}
		if !simulation.IsAbout(h.about, seed, h.brokers) {
			continue
		}
		result := h.run(seed)
		if !h.isInteresting(result) {
			continue
		}
		if !h.whole {
			shrinking, cancel := context.WithTimeout(ctx, h.shrink)
			result = simulation.ShrinkContext(shrinking, result, h.settings)
			cancel()
		}
		if h.isNew(result) {
			fmt.Printf("\rseed %d: %s: %s\n%s\n\n", seed, result.Broken.Rule, result.Broken.How, result.Story.Tell())
			keep(h.stories, fmt.Sprintf("%d.yaml", seed), result)
		}
	}
}

func (h *search) run(seed uint64) simulation.Result {
	if h.pileUps {
		return simulation.PileUp(seed, h.settings)
	}
	return simulation.Random(seed, h.brokers, h.events, h.settings)
}

// take returns the seed of the next run, if there is time for one.
func (h *search) take() (seed uint64, more bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.next++
	return h.next - 1, (h.options.runs == 0 || h.next <= h.seed+uint64(h.options.runs)) && time.Since(h.began) < h.limit
}

// each is how many runs with the same kind of violation are shrunk, since several bugs can cause it.
const each = 5

// isInteresting counts a run, and reports whether it should be shrunk.
func (h *search) isInteresting(r simulation.Result) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.runs, h.reconciles, h.lasted = h.runs+1, h.reconciles+r.Reconciles, h.lasted+r.Lasted
	h.tally.Add(r.Tally)
	h.verdictOf[r.Story.Seed] = r.Verdict()
	if info, err := os.Stderr.Stat(); err == nil && info.Mode()&os.ModeCharDevice != 0 {
		fmt.Fprintf(os.Stderr, "\r%s", h)
	}
	if r.Broken == nil {
		return false
	}
	h.found[r.Broken.Kind()]++
	return h.found[r.Broken.Kind()] <= each
}

// isNew reports whether this is the first scenario with these events and this violation.
func (h *search) isNew(r simulation.Result) bool {
	plot := r.Broken.Kind() + r.Story.Plot()
	h.mu.Lock()
	defer h.mu.Unlock()
	isKnown := h.told[plot]
	h.told[plot] = true
	return !isKnown
}

func (h *search) String() string {
	cpu := simulation.CPUTime().Seconds()
	return fmt.Sprintf("%d runs, %.2f years, %d kinds of violation; per second of CPU: %.2f runs, %.0f passes",
		h.runs, h.lasted.Hours()/24/365, len(h.found), float64(h.runs)/cpu, float64(h.reconciles)/cpu)
}

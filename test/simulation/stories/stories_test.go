// Package stories replays the regression scenarios in this directory, and some fixed seeds.
package stories

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/internal/testenv"
	"koperator.dev/koperator/internal/testenv/assets"
	"koperator.dev/koperator/test/simulation"
)

// seedVariable makes the test binary print only the outcome of one run.
const seedVariable = "SIMULATION_SEED"

func TestMain(m *testing.M) {
	if seed, err := strconv.ParseUint(os.Getenv(seedVariable), 10, 64); err == nil {
		fmt.Print(outcome(seed))
		return
	}
	testenv.Main(m)
}

// outcome is a digest of everything that happens in a run, and the invariant that it breaks.
func outcome(seed uint64) string {
	sum := sha256.New()
	result := simulation.Random(seed, 0, 12, simulation.Options{Trace: func(line string) { fmt.Fprintln(sum, line) }})
	broken := ""
	if result.Broken != nil {
		broken = result.Broken.Rule
	}
	return fmt.Sprintf("%x %s", sum.Sum(nil), broken)
}

// Ten random runs violate no invariant, apart from known bugs. A seed gives an identical run in any process.
func TestSeeds(t *testing.T) {
	assets.SkipIfShort(t, "many simulated runs")
	known := map[string]bool{"": true}
	for _, scenario := range readScenarios(t) {
		known[scenario.Breaks] = true
	}
	for seed := range uint64(10) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			var outcomes [2]string
			for i := range outcomes {
				again := exec.CommandContext(t.Context(), os.Args[0])
				again.Env = append(os.Environ(), fmt.Sprintf("%s=%d", seedVariable, seed))
				out, err := again.Output()
				if err != nil {
					t.Fatal(err)
				}
				outcomes[i] = string(out)
			}
			if outcomes[0] != outcomes[1] {
				t.Errorf("two runs differ: %q and %q", outcomes[0], outcomes[1])
			}
			if _, broken, complete := strings.Cut(outcomes[0], " "); !complete || !known[broken] {
				t.Errorf("%q: `make simulate SEED=%d` prints the scenario", outcomes[0], seed)
			}
		})
	}
}

func readScenarios(t *testing.T) map[string]simulation.Story {
	t.Helper()
	files, err := filepath.Glob("*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("no scenarios: %v", err)
	}
	stories := map[string]simulation.Story{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		scenario := simulation.Story{}
		if err := yaml.UnmarshalStrict(text, &scenario); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		stories[strings.TrimSuffix(file, ".yaml")] = scenario
	}
	return stories
}

// mostSeeds is how many seeds a scenario is replayed with at most, since some bugs depend on timing, and on where Pods are scheduled.
const mostSeeds = 8

// checkScenario replays a scenario under some seeds. Whether a request comes can depend on timing, so one replay that injects all faults is
// enough. Only `make test-full` continues after it.
func checkScenario(scenario simulation.Story, seeds int) error {
	var missed []string
	isComplete := false
	for range seeds {
		result := simulation.Replay(scenario, simulation.Options{})
		switch {
		case result.Broken == nil:
		case result.Broken.Rule == scenario.Breaks:
			return nil
		default:
			return fmt.Errorf("seed %d: %s: %s\n%s", scenario.Seed, result.Broken.Rule, result.Broken.How, scenario.Tell())
		}
		isComplete = isComplete || len(result.Missed) == 0
		if isComplete && scenario.Breaks == "" && !testenv.IsFull() {
			return nil
		}
		for _, i := range result.Missed {
			missed = append(missed, fmt.Sprintf("seed %d: %s", scenario.Seed, scenario.Events[i]))
		}
		scenario.Seed++
	}
	if !isComplete {
		return fmt.Errorf("no replay injects all faults: correct `during` or `at` of these events, whose request never came\n%s", strings.Join(missed, "\n"))
	}
	if scenario.Breaks != "" {
		return errors.New("the bug is fixed: remove `breaks` and `fault` from the scenario")
	}
	return nil
}

// A regression scenario violates no invariant, unless it is marked with an open bug.
func TestStories(t *testing.T) {
	assets.SkipIfShort(t, "many simulated runs")
	for name, scenario := range readScenarios(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if err := checkScenario(scenario, mostSeeds); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestStoryFailsIfAFaultIsNotInjected(t *testing.T) {
	t.Parallel()
	const sent, neverSent = "broker-manager: asks Kafka for its metadata", "broker-manager: get Nothing"
	scenario := simulation.Story{Seed: 1, Brokers: 3, Ends: &metav1.Duration{Duration: 5 * time.Minute}}
	for _, request := range []string{sent, neverSent} {
		scenario.Events = append(scenario.Events, simulation.Event{What: "has trouble with a request", Name: "broker-manager", How: "waits for", During: request})
	}
	if err := checkScenario(scenario, 1); err == nil || !strings.Contains(err.Error(), neverSent) || strings.Contains(err.Error(), sent) {
		t.Errorf("want an error that names only the request that is never sent, got: %v", err)
	}
}

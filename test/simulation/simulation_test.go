package simulation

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
)

// seedVariable makes this program print what became of one run, and nothing else.
const seedVariable = "SIMULATION_SEED"

func TestMain(m *testing.M) {
	if seed, err := strconv.ParseUint(os.Getenv(seedVariable), 10, 64); err == nil {
		fmt.Print(outcome(seed))
		return
	}
	testenv.Main(m)
}

// outcome is a digest of everything that happens in a run, and the rule that it breaks.
func outcome(seed uint64) string {
	sum := sha256.New()
	result := Random(seed, 0, 12, Options{Trace: func(line string) { fmt.Fprintln(sum, line) }})
	broken := ""
	if result.Broken != nil {
		broken = result.Broken.Rule
	}
	return fmt.Sprintf("%x %s", sum.Sum(nil), broken)
}

// Ten runs by chance break no rule but those of known faults. The same seed gives the same run, byte by byte, in any process.
func TestSeeds(t *testing.T) {
	known := map[string]bool{"": true}
	for _, story := range readStories(t) {
		known[story.Breaks] = true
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
				t.Errorf("%q: `make simulate SEED=%d` tells the story", outcomes[0], seed)
			}
		})
	}
}

func TestPileUps(t *testing.T) {
	for seed := range uint64(30) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			if result := PileUp(seed, Options{}); result.Broken != nil {
				t.Errorf("%s: %s\n%s", result.Broken.Rule, result.Broken.How, result.Story.Tell())
			}
		})
	}
}

// What a hunt saves is the run that it has seen, line by line: or a fault could get lost on its way into a file.
func TestSavedStoryIsTheSameRun(t *testing.T) {
	for seed := range uint64(4) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			var seen, replayed []string
			text, err := yaml.Marshal(Random(seed, 0, 6, Options{Trace: func(line string) { seen = append(seen, line) }}).Story)
			must(err)
			saved := Story{}
			must(yaml.UnmarshalStrict(text, &saved))
			Replay(saved, Options{Trace: func(line string) { replayed = append(replayed, line) }})
			for i := range min(len(seen), len(replayed)) {
				if seen[i] != replayed[i] {
					t.Fatalf("the run has\n%s\nand its replay\n%s", seen[i], replayed[i])
				}
			}
			if len(seen) != len(replayed) {
				t.Errorf("the run has %d lines, and its replay %d", len(seen), len(replayed))
			}
		})
	}
}

func readStories(t *testing.T) map[string]Story {
	t.Helper()
	files, err := filepath.Glob("stories/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("no stories: %v", err)
	}
	stories := map[string]Story{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		story := Story{}
		if err := yaml.UnmarshalStrict(text, &story); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		stories[strings.TrimSuffix(filepath.Base(file), ".yaml")] = story
	}
	return stories
}

// luck is under how many seeds a story is told: some faults need the right moment.
func luck(story Story) int {
	if story.Breaks != "" || testenv.IsFull() {
		return 8
	}
	return 2
}

// checkStory replays a story under some seeds. Whether a request comes can depend on timing, so one replay that injects all faults is enough.
func checkStory(story Story, seeds int) error {
	var missed []string
	isComplete := false
	for range seeds {
		result := Replay(story, Options{})
		switch {
		case result.Broken == nil:
		case result.Broken.Rule == story.Breaks:
			return nil
		default:
			return fmt.Errorf("seed %d: %s: %s\n%s", story.Seed, result.Broken.Rule, result.Broken.How, story.Tell())
		}
		isComplete = isComplete || len(result.Missed) == 0
		for _, i := range result.Missed {
			missed = append(missed, fmt.Sprintf("seed %d: %s", story.Seed, story.Events[i]))
		}
		story.Seed++
	}
	if !isComplete {
		return fmt.Errorf("no replay injects all faults: correct `during` or `at` of these events, whose request never came\n%s", strings.Join(missed, "\n"))
	}
	if story.Breaks != "" {
		return errors.New("the bug is fixed: remove `breaks` and `fault` from the story")
	}
	return nil
}

// A story of the past breaks no rule any more. One that is marked still breaks its rule, and no other.
func TestStories(t *testing.T) {
	for name, story := range readStories(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if err := checkStory(story, luck(story)); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestStoryFailsIfAFaultIsNotInjected(t *testing.T) {
	t.Parallel()
	const sent, neverSent = "broker-manager: asks Kafka for its metadata", "broker-manager: get Nothing"
	story := Story{Seed: 1, Brokers: 3, Ends: &metav1.Duration{Duration: 5 * time.Minute}}
	for _, request := range []string{sent, neverSent} {
		story.Events = append(story.Events, Event{What: hasBadRequest, Name: "broker-manager", How: "waits for", During: request})
	}
	if err := checkStory(story, 1); err == nil || !strings.Contains(err.Error(), neverSent) || strings.Contains(err.Error(), sent) {
		t.Errorf("want an error that names only the request that is never sent, got: %v", err)
	}
}

package simulation

import (
	"fmt"
	"testing"

	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/internal/testenv"
	"koperator.dev/koperator/internal/testenv/assets"
)

func TestMain(m *testing.M) { testenv.Main(m) }

func TestPileUps(t *testing.T) {
	assets.SkipIfShort(t, "many simulated runs")
	for seed := range uint64(30) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			if result := PileUp(seed, Options{}); result.Broken != nil {
				t.Errorf("%s: %s\n%s", result.Broken.Rule, result.Broken.How, result.Story.Tell())
			}
		})
	}
}

// A saved scenario replays its run line by line. Otherwise saving it could lose the bug.
func TestSavedStoryIsTheSameRun(t *testing.T) {
	assets.SkipIfShort(t, "many simulated runs")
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

package simulation

import (
	"slices"
	"strings"
	"testing"

	"koperator.dev/koperator/internal/testenv/assets"
)

// The model agrees with real Kafka and Kubernetes under every seed. See Model.
func TestModel(t *testing.T) {
	assets.SkipIfShort(t, "many simulated runs")
	models, err := ReadModels("model")
	if err != nil {
		t.Fatal(err)
	}
	for name, m := range models {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for seed := range uint64(3) {
				if outcome := m.Replay(seed, Options{}); !slices.Equal(outcome, m.Outcome) {
					t.Errorf("seed %d:\n%s\nwanted, as on a real cluster:\n%s", seed, strings.Join(outcome, "\n"), strings.Join(m.Outcome, "\n"))
				}
			}
		})
	}
}

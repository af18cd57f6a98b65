package adopt

import (
	"strings"
	"testing"
)

func TestPlanNamesTheOldThrottle(t *testing.T) {
	w := newWorld(t, "strimzi")
	w.patch(oldKafka, "spec: {cruiseControl: {config: {default.replication.throttle: 52428800}, autoRebalance: [{template: {name: slow}}]}}")
	for patch, isNamed := range map[string]bool{
		`{}`:                            true,
		`{"spec": {"rebalancing": {}}}`: true,
		`{"spec": {"rebalancing": {"replicationThrottle": "20Mi"}}}`: false,
	} {
		w.adopter.Patch = []byte(patch)
		p, _ := w.planWith(func(*facts) {})
		for _, text := range []string{"set spec.rebalancing.replicationThrottle to 50Mi", "KafkaRebalance templates"} {
			if strings.Contains(strings.Join(p.changes, "\n"), text) != isNamed {
				t.Errorf("with %s, %q should be named: %t, got %q", patch, text, isNamed, p.changes)
			}
		}
	}
}

package simulation

import (
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/internal/testenv/assets"
	"koperator.dev/koperator/test/simulation/apiserver"
)

const mostSteps = 8

var aQuarter = changeTo("spec.rollout", map[string]any{"maxUnavailable": "25%"})

// A roll of all brokers in three racks, of which a quarter may be away.
func BenchmarkRoll(b *testing.B) {
	for _, brokers := range []int{30, 100} {
		b.Run(fmt.Sprintf("%d brokers", brokers), func(b *testing.B) {
			for b.Loop() {
				steps, took := roll(b, brokers, aQuarter)
				b.ReportMetric(float64(len(steps)), "steps")
				b.ReportMetric(took.Minutes(), "simulated-minutes")
				if len(steps) > mostSteps {
					b.Errorf("so many brokers stop in each step: %v", steps)
				}
			}
		})
	}
}

// The first broker goes alone. Then a tenth of all go together, or what the spec says, rounded down.
func TestRollOfThirtyBrokers(t *testing.T) {
	assets.SkipIfShort(t, "a long simulation")
	t.Parallel()
	if steps, _ := roll(t, 30); steps[0] != 1 || slices.Max(steps) != 3 {
		t.Errorf("by default, so many brokers stop in each step: %v", steps)
	}
	if steps, _ := roll(t, 30, aQuarter); steps[0] != 1 || slices.Max(steps) != 7 || len(steps) > mostSteps {
		t.Errorf("with a quarter, so many brokers stop in each step: %v", steps)
	}
}

// roll gives all brokers a property that needs a restart, and counts those that stop together.
func roll(t testing.TB, brokers int, begins ...Change) (steps []int, took time.Duration) {
	t.Helper()
	r := beginEmpty(Story{Seed: 1, Brokers: brokers, Begins: append(begins, noCruiseControl)}, Options{})
	defer r.Close()
	r.Kafka.AddTopic("payments", 2, r.acrossRacks(10*brokers)...)
	r.settle(2)
	began, last, stopped := r.Now(), time.Time{}, 0
	r.API.Watch(func(c apiserver.Change) {
		if pod, ok := c.New.(*corev1.Pod); ok && pod.DeletionTimestamp != nil && c.Old.GetDeletionTimestamp() == nil {
			if r.Now().Sub(last) > time.Second {
				steps = append(steps, 0)
			}
			steps[len(steps)-1]++
			last, stopped = r.Now(), stopped+1
		}
	})
	r.edit(Event{Set: []Change{changeTo("spec.nodeGroups.1.config", map[string]any{"num.partitions": "6"})}})
	r.settle(1)
	if r.broken != nil || stopped != brokers {
		t.Fatalf("%d brokers were restarted: %+v", stopped, r.broken)
	}
	return steps, r.Now().Sub(began)
}

// acrossRacks gives each partition a replica in each rack.
func (r *run) acrossRacks(partitions int) [][]int32 {
	racks, names := map[string][]int32{}, []string{"zone-a", "zone-b", "zone-c"}
	for _, node := range r.cluster().Status.Nodes {
		racks[node.Rack] = append(racks[node.Rack], node.ID)
	}
	replicas := make([][]int32, partitions)
	for i := range replicas {
		for next := range names {
			rack := racks[names[(i+next)%len(names)]]
			replicas[i] = append(replicas[i], rack[r.Number(len(rack))])
		}
	}
	return replicas
}

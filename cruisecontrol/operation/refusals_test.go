package operation

import (
	"strings"
	"testing"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func TestWhatCruiseControlCannotDoIsRefusedAtOnce(t *testing.T) {
	for says, spec := range map[string]operationSpec{
		"concurrency.cluster is 2000": {Type: v1beta1.Rebalance, OperationPace: v1beta1.OperationPace{Concurrency: &v1beta1.OperationConcurrency{Cluster: 2000}}},
		"add `metrics: {}`":           {Type: v1beta1.Rebalance, Goals: []v1beta1.Goal{"CpuUsageDistributionGoal"}},
	} {
		inBubble(t, func(w *world) {
			kc := w.get()
			kc.Spec.Version = "4.4.0"
			w.must(w.api.Update(w, kc))
			w.operation("refused", spec)
			w.phase("refused", v1beta1.OperationFailed, 10*time.Second)
			if message := w.op("refused").Status.Summary.Message; !strings.Contains(message, says) {
				t.Errorf("got %q, want %q", message, says)
			}
		})
	}
}

func TestDryRunWaitsForARestartingBroker(t *testing.T) {
	inBubble(t, func(w *world) {
		w.kafka.StopBroker(w, 1)
		w.operation("plan", operationSpec{Type: v1beta1.Rebalance, DryRun: true})
		time.Sleep(time.Minute)
		if message := w.op("plan").Status.Summary.Message; !strings.Contains(message, "waiting for broker 1") {
			t.Errorf("got %q", message)
		}
		w.kafka.StartBroker(w, 1)
		w.phase("plan", v1beta1.OperationProposalOnly, time.Minute)
	})
}

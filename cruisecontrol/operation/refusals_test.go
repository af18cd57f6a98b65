package operation

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv/logtest"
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

// refuseReassignments makes Kafka refuse them all, until the returned function is called.
func (w *builtInWorld) refuseReassignments(why *kerr.Error) (accept func()) {
	var accepts atomic.Bool
	w.server.ControlKey(kmsg.AlterPartitionAssignments.Int16(), func(req kmsg.Request) (kmsg.Response, error, bool) {
		w.server.KeepControl()
		resp := req.ResponseKind().(*kmsg.AlterPartitionAssignmentsResponse)
		resp.ErrorCode = why.Code
		return resp, nil, !accepts.Load()
	})
	return func() { accepts.Store(true) }
}

// Kafka 4.4 refuses to keep a replica on a broker that a second removal has cordoned.
func TestInvalidAssignmentIsPlannedAgainAtOnce(t *testing.T) {
	w := newBuiltInWorld(t)
	accept, began := w.refuseReassignments(kerr.InvalidReplicaAssignment), w.Clock.Now()
	w.start("outdated", operationSpec{Type: v1beta1.RemoveBrokers, Brokers: []int32{2}})
	w.until("outdated", phaseIs(v1beta1.OperationBackingOff))
	if took := w.Clock.Since(began); took > 10*time.Second {
		t.Errorf("the attempt ended after %s", took)
	}
	if len(logtest.Lines(`"name":"outdated"`, "the attempt was stopped: .*INVALID_REPLICA_ASSIGNMENT")) == 0 {
		t.Error("the log does not say why")
	}
	accept()
	w.finish("outdated", v1beta1.OperationSucceeded)
}

func TestRefusedReassignmentIsLoggedOnce(t *testing.T) {
	w := newBuiltInWorld(t)
	w.refuseReassignments(kerr.ClusterAuthorizationFailed)
	w.start("repeated", operationSpec{Type: v1beta1.RemoveBrokers, Brokers: []int32{2}})
	w.until("repeated", phaseIs(v1beta1.OperationBackingOff))
	if lines := logtest.Lines(`"name":"repeated"`, `"PartitionsReassigned"`); len(lines) != 1 {
		t.Errorf("%d lines", len(lines))
	}
}

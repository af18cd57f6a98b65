package machine

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/client"
	"koperator.dev/koperator/internal/kafka"
)

// An edit changes the throttle and the concurrency, and both are refused. Each is tried, and the next pass tries again.
func TestPaceIsRefused(t *testing.T) {
	op := &v1beta1.CruiseControlOperation{}
	op.Spec.ReplicationThrottle = ptr.To(resource.MustParse("1Mi"))
	op.Spec.Concurrency = &v1beta1.OperationConcurrency{PerBroker: 2}
	op.Finalizers, op.Status.Phase = []string{v1beta1.FinalizerOperation}, v1beta1.OperationExecuting
	op.Status.Task = &v1beta1.OperationTask{Attempt: 1, UserTaskID: "id", Instance: "i", IntentAt: &metav1.MicroTime{}, SubmittedAt: &metav1.Time{}, ExecutedProposal: "h"}
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	f := Facts{
		Now: now, Operation: op, Record: &Record{Attempt: 1, Hash: "h", Moves: []Move{move(0, 1, 2)}, Concurrency: &v1beta1.OperationConcurrency{PerBroker: 1}},
		Cluster: Cluster{Instance: "i"}, Kafka: &kafka.Cluster{Brokers: map[int32]kafka.Broker{1: {ID: 1}}}, Throttles: &Throttles{},
		Seen: Seen{
			At: now, Instance: "i", Asked: "id", Task: &client.UserTask{Status: client.TaskInExecution}, Complete: true,
			Executor: &client.ExecutorState{Phase: client.InterBrokerReplicaMovementInProgress, TriggeredUserTaskID: "id"},
		},
	}
	tried := map[string]int{}
	for range 32 {
		step := Next(f)
		op.Status = step.Status
		if step.Action == nil {
			if tried["machine.SetThrottle"] != 1 || tried["machine.Admin"] == 0 {
				t.Errorf("tried %v", tried)
			}
			return
		}
		tried[fmt.Sprintf("%T", step.Action)]++
		f.Answer = &Answer{To: step.Action, Err: errors.New("it is refused")}
		if keep, ok := step.Action.(KeepRecord); ok {
			f.Record, f.Answer.Err = &keep.Record, nil
		}
	}
	t.Errorf("the pass does not end: %v", tried)
}

package machine

import (
	"testing"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
)

func TestInterruption(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*Facts)
		want   bool
	}{
		"the removal of a running broker":      {func(*Facts) {}, true},
		"the removal of a broker that is down": {func(f *Facts) { f.Kafka.Brokers[1] = kafka.Broker{Fenced: true} }, false},
		"another recovery":                     {func(f *Facts) { f.Operation.Spec.Type = v1beta1.FixOfflineReplicas }, false},
		"a rebalance waits":                    {func(f *Facts) { f.Queue[0].Spec.Type = v1beta1.Rebalance }, false},
		"the recovery is cancelled":            {func(f *Facts) { f.Queue[0].Spec.Cancel = true }, false},
		"the recovery has just had its turn":   {func(f *Facts) { f.Queue[0].Status.RetryAt = timeOf(f.Now) }, false},
		"the recovery had its turn long ago":   {func(f *Facts) { f.Queue[0].Status.RetryAt, f.Now = timeOf(f.Now), f.Now.Add(time.Hour) }, true},
	} {
		now := time.Unix(1000, 0)
		op, fix := &v1beta1.CruiseControlOperation{}, &v1beta1.CruiseControlOperation{}
		op.Spec.Type, op.Spec.Brokers, op.Status.Task = v1beta1.RemoveBrokers, []int32{1}, &v1beta1.OperationTask{SubmittedAt: timeOf(now)}
		fix.Spec.Type, fix.Status.Phase = v1beta1.FixOfflineReplicas, v1beta1.OperationQueued
		f := &Facts{Now: now, Operation: op, Queue: []*v1beta1.CruiseControlOperation{fix}, Kafka: &kafka.Cluster{Brokers: map[int32]kafka.Broker{1: {}}}}
		if test.change(f); (interruption(f) != "") != test.want {
			t.Errorf("%s: got %q", name, interruption(f))
		}
	}
}

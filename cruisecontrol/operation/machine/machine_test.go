package machine

import (
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func TestReleasedNamesStillReachTheLease(t *testing.T) {
	op := &v1beta1.CruiseControlOperation{}
	op.Finalizers, op.Status.Engine, op.Status.Phase = []string{v1beta1.FinalizerOperation}, v1beta1.EngineBuiltIn, v1beta1.OperationSubmitting
	f := Facts{Operation: op, Cluster: Cluster{Engine: v1beta1.EngineBuiltIn}, Record: &Record{Engine: v1beta1.EngineBuiltIn, Attempt: 1}}
	if action := Next(f).Action; action != (TakeGrant{}) {
		t.Errorf("got %T, want TakeGrant", action)
	}
	if f.Granted = true; Next(f).Status.Phase != v1beta1.OperationExecuting {
		t.Errorf("got %+v", Next(f))
	}
}

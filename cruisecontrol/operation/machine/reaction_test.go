package machine

import (
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/client"
)

func TestOnlyANarrowPlanIsWidened(t *testing.T) {
	for wasWide, want := range map[bool]v1beta1.OperationPhase{false: v1beta1.OperationQueued, true: v1beta1.OperationBackingOff} {
		op := &v1beta1.CruiseControlOperation{}
		m := &machine{status: &op.Status, Facts: Facts{Operation: op, Record: &Record{Brokers: Brokers{IncludeRemoved: wasWide}}}}
		m.planFailed(&client.Error{Class: client.EmptyRack})
		if op.Status.Phase != want {
			t.Errorf("with removed brokers %t: %s, want %s", wasWide, op.Status.Phase, want)
		}
	}
}

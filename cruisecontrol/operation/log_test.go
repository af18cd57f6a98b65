package operation

import (
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv/logtest"
)

func TestMovesAndThrottlesAreLogged(t *testing.T) {
	w := newBuiltInWorld(t)
	w.start("logged", operationSpec{Type: v1beta1.AddBrokers, Brokers: []int32{3}, OperationPace: v1beta1.OperationPace{ReplicationThrottle: new(resource.MustParse("50Mi"))}})
	w.finish("logged", v1beta1.OperationSucceeded)
	for _, want := range []string{
		`for AddBrokers.*"PartitionsReassigned".*"items":\["\S+ to \[`, `throttled.rate=\d+.*"ThrottleSet"`, `"ThrottleRemoved"`, `"Succeeded"`,
	} {
		if len(logtest.Lines(`"name":"logged"`, want)) == 0 {
			t.Errorf("no line matches %s", want)
		}
	}
}

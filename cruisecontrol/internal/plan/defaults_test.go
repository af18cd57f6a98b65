package plan

import (
	"cmp"
	"fmt"
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"

	"koperator.dev/koperator/internal/cluster"
)

func TestRemovalWithoutSettings(t *testing.T) {
	for name, c := range map[string]struct {
		rebalancing *v1beta1.Automation
		allowed     string
		want        string
	}{
		"a new cluster":            {nil, "true", "[Automatic]"},
		"pending since an upgrade": {nil, "", "[Manual]"},
		"the default, spelled out": {&v1beta1.Automation{Enabled: new(true)}, "", "[Manual]"},
		"turned off":               {&v1beta1.Automation{Enabled: off()}, "true", "[]"},
	} {
		s := running(1, 2, 3, 4)
		s.addTopic("payments", 8, 2)
		s.edit(func(spec *v1beta1.KafkaClusterSpec) { spec.CruiseControl, spec.Rebalancing = nil, c.rebalancing })
		s.dropBroker(4)
		s.manage()
		facts := s.facts()
		facts.Cluster.Annotations = map[string]string{cluster.AnnotationMovesAllowed: c.allowed}
		var approvals []v1beta1.ApprovalMode
		for _, creation := range Of(facts).Create {
			approvals = append(approvals, cmp.Or(creation.Operation.Spec.Approval, v1beta1.ApprovalAutomatic))
		}
		if got := fmt.Sprint(approvals); got != c.want {
			t.Errorf("%s: got %s", name, got)
		}
	}
}

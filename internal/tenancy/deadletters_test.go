package tenancy

import (
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func TestATeamOwnsOnlyItsOwnDeadLetters(t *testing.T) {
	others := v1beta1.NamespaceSelector{MatchLabels: map[string]v1beta1.LabelValue{"team": "other"}}
	kc := &v1beta1.KafkaCluster{Spec: v1beta1.KafkaClusterSpec{AllowedNamespaces: []v1beta1.AllowedNamespaces{
		{Owns: []v1beta1.NamePrefix{"pay."}, Reads: []v1beta1.NamePrefix{"shop."}},
		{Selector: others, Owns: []v1beta1.NamePrefix{"shop.", "pay.cards.", "dlq.pay.audit."}},
	}}}
	own := RightsOf(kc, "pay", nil)
	for name, want := range map[string]bool{
		"dlq.pay.jobs": true, "dlq.pay.jobs.*": true, "dlq.shop.jobs": false, "dlq.pay.cards.x": false, "dlq.pay.audit.x": false, "dlq.*": false, "dlq.pay.*": false,
	} {
		for _, rights := range []Rights{own, RightsIn(own.Published())} {
			if p := ParsePattern(name); rights.Owns(p) != want || rights.Reads(p) != want {
				t.Errorf("%s: owns %t, reads %t", name, rights.Owns(p), rights.Reads(p))
			}
		}
	}
	if got := PrefixesOf(kc).Of("dlq.pay.jobs"); got != "pay." {
		t.Errorf("the dead letters count for %q", got)
	}
}

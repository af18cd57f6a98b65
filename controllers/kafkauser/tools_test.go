package kafkauser

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/tenancy"
)

func TestAStreamsApplicationNeedsOnlyItsID(t *testing.T) {
	spec := &v1beta1.KafkaUserSpec{Consume: []v1beta1.Consumption{{Topics: []v1beta1.TopicPattern{"in"}, Group: "app", Type: v1beta1.GroupStreams}}}
	got, _ := accessOf(spec, "u", tenancy.Rights{Everything: true})
	for _, want := range []string{"CREATE TOPIC app-*", "WRITE TOPIC app-*", "READ TOPIC app-*", "DELETE TOPIC app-*", "WRITE TRANSACTIONAL_ID app-*"} {
		if !strings.Contains(lines(got.acls), want) {
			t.Errorf("it may not %s:\n%s", want, lines(got.acls))
		}
	}
}

func TestATeamLearnsItsPrefixesAndNoOthers(t *testing.T) {
	w := newWorld(t)
	w.r.Image = func(context.Context) (string, error) { return "broker-manager:1", nil }
	team := w.NewNamespace("pay-")
	others := v1beta1.NamespaceSelector{MatchLabels: map[string]v1beta1.LabelValue{"team": "other"}}
	w.editCluster(func(spec *v1beta1.KafkaClusterSpec) {
		spec.AllowedNamespaces = []v1beta1.AllowedNamespaces{{Owns: []v1beta1.NamePrefix{"pay."}}, {Selector: others, Owns: []v1beta1.NamePrefix{"pay.cards.", "secret."}}}
	})
	u := w.user("billing", "", func(u *v1beta1.KafkaUser) {
		u.Namespace = team
		u.Spec.ClusterRef.Namespace = w.Namespace
	})
	w.pass()
	w.Must(w.Client.Get(w, client.ObjectKeyFromObject(u), u))
	if got := fmt.Sprint(u.Status.Prefixes, u.Status.Images); got != "&{[pay.] [] [pay.cards.]} &{docker.io/apache/kafka:4.3.1 broker-manager:1}" {
		t.Errorf("the status has %s", got)
	}
	if refusal := meta.FindStatusCondition(u.Status.Conditions, v1beta1.ConditionReady).Message; !strings.Contains(refusal, "owns pay.*, except pay.cards.*") {
		t.Errorf("the refusal is %q", refusal)
	}
}

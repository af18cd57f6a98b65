package top

import (
	"fmt"
	"strings"
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/usage"
)

func TestATeamWithoutTopicsShowsItsBudget(t *testing.T) {
	kc := &v1beta1.KafkaCluster{}
	kc.Spec.AllowedNamespaces, kc.Spec.Metrics = []v1beta1.AllowedNamespaces{{Owns: []v1beta1.NamePrefix{"pay."}}}, &v1beta1.Metrics{Users: []string{"*"}}
	kc.Status.StorageBudgets = []v1beta1.StorageBudgetStatus{{Prefixes: []string{"pay."}, MaxBytes: 50 << 20}}
	u := &v1beta1.KafkaUser{
		Spec:   v1beta1.KafkaUserSpec{Produce: []v1beta1.TopicPattern{"pay.in"}},
		Status: v1beta1.KafkaUserStatus{Username: "pay.app", Binding: &v1beta1.BindingReference{}},
	}
	u.Namespace = "pay"
	sample := Sample{Scraped: true, Users: map[string]User{"pay.app": {}}}
	report := ReportOn(kc, usage.OwnersOf(kc, nil, []*v1beta1.KafkaUser{u}), sample, Options{})
	if got := fmt.Sprint(report.Tables[0].Rows); !strings.Contains(got, "0% of 50 MiB") {
		t.Errorf("got %s", got)
	}
}

package access

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func billing(t *testing.T) *v1beta1.KafkaUser {
	u := &v1beta1.KafkaUser{}
	err := yaml.UnmarshalStrict([]byte(`
metadata: {name: billing, namespace: pay}
spec:
  produce: [pay.invoices, shop.orders]
  consume: [{topics: ["pay.o*"], group: pay.billing}, {topics: [pay.in], group: pay.fraud, type: Streams}]
  acls:
  - {resource: Topic, name: pay.old, operations: [Read], permission: Deny}
  - {resource: Topic, name: pay.office, operations: [Write], host: 10.0.0.1}
status: {binding: {name: billing-kafka}, prefixes: {owns: [pay.], reads: [shop.], except: [pay.cards.]}}`), u)
	if err != nil {
		t.Fatal(err)
	}
	return u
}

func TestCheck(t *testing.T) {
	for question, want := range map[string]string{
		"consume pay.orders":                "billing may read topic pay.orders",
		"describe pay.invoices":             "billing may describe",
		"describe pay.old":                  "billing may describe",
		"create pay.fraud-counts-changelog": "billing may create",
		"transact pay.fraud-0_1":            "billing may use",
		"write pay.office":                  "may write to topic pay.office from 10.0.0.1",
		"create pay.billing-counts":         "may not create",
		"consume pay.old":                   "remove the Deny ACL on Topic pay.old",
		"consume shop.orders":               `- {topics: ["shop.orders"], group: "pay.billing"}`,
		"produce shop.orders":               "namespace pay owns pay.* and may read shop.*, except pay.cards.*",
		"consume pay.cards.pins":            "use one of its prefixes",
		"read pay.invoices":                 "Add this entry to the others in its spec.consume:\n  - {",
		"truncate pay.orders":               `- {resource: Topic, name: "pay.orders", operations: [Delete]}`,
		"join console-consumer-1":           "may not use group console-consumer-1, because",
	} {
		needs, err := ParseNeeds(strings.Fields(question))
		if err != nil {
			t.Fatal(err)
		}
		got := Check(billing(t), needs[0])
		if !strings.Contains(got.Text, want) || got.IsAllowed == strings.Contains(got.Text, "may not") {
			t.Errorf("%s: got %+v, want %s", question, got, want)
		}
	}
}

func TestTheSuggestedLinesAllowIt(t *testing.T) {
	for _, verb := range Verbs() {
		u := billing(t)
		u.Spec = v1beta1.KafkaUserSpec{}
		need := verbs[verb].On("pay.new")
		_, lines, _ := strings.Cut(Check(u, need).Text, "\n")
		if err := yaml.UnmarshalStrict([]byte(lines), &u.Spec); err != nil || !Check(u, need).IsAllowed {
			t.Errorf("%s: %v with\n%s", need, err, lines)
		}
	}
}

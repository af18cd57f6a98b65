package terms

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/tenancy"
	"koperator.dev/koperator/internal/usage"
)

func TestSurplus(t *testing.T) {
	// From the oldest. A capital letter has access.
	const names = "cBaD"
	var users []*v1beta1.KafkaUser
	for age, name := range strings.Split(names, "") {
		u := &v1beta1.KafkaUser{ObjectMeta: metav1.ObjectMeta{Name: name, CreationTimestamp: metav1.NewTime(time.Unix(int64(age), 0))}}
		if name == strings.ToUpper(name) {
			u.Status.Binding = &v1beta1.BindingReference{}
		}
		users = append(users, u)
	}
	for limit, want := range map[int32]string{0: "", 1: "ca", 2: "ca", 3: "a", 4: ""} {
		got := ""
		for _, u := range Surplus(users, limit) {
			got += u.Name
		}
		if got != want {
			t.Errorf("a limit of %d refuses %q, want %q", limit, got, want)
		}
	}
}

func TestDenials(t *testing.T) {
	const uncounted = -1
	for name, c := range map[string]struct {
		operation        v1beta1.ACLOperation
		limit            int32
		partitions       int
		isOverBudget     bool
		isWanted, isKept bool
	}{
		"below the limit":           {operation: v1beta1.OperationCreate, limit: 2, partitions: 1},
		"at the limit":              {operation: v1beta1.OperationCreate, limit: 2, partitions: 2, isWanted: true},
		"it adds partitions":        {operation: v1beta1.OperationAlter, limit: 2, partitions: 2, isWanted: true},
		"it only writes":            {operation: v1beta1.OperationWrite, limit: 2, partitions: 2, isOverBudget: true},
		"not counted":               {operation: v1beta1.OperationAll, limit: 2, partitions: uncounted, isKept: true},
		"no limit":                  {operation: v1beta1.OperationAll, partitions: uncounted},
		"over budget, not counted":  {operation: v1beta1.OperationAll, limit: 2, partitions: uncounted, isOverBudget: true, isWanted: true},
		"over budget, but no limit": {operation: v1beta1.OperationAll, isOverBudget: true, isWanted: true},
	} {
		kc := &v1beta1.KafkaCluster{}
		kc.Spec.AllowedNamespaces = []v1beta1.AllowedNamespaces{{Owns: []v1beta1.NamePrefix{"pay."}, MaxPartitions: c.limit}}
		if c.isOverBudget {
			kc.Status.StorageBudgets = []v1beta1.StorageBudgetStatus{{Prefixes: []string{"pay."}, ProducerByteRate: 1}}
		}
		var counted *usage.Partitions
		if c.partitions != uncounted {
			counted = new(usage.CountPartitions(kc, []kafka.Partition{{Topic: "pay.a"}, {Topic: "pay.b"}}[:c.partitions], nil))
		}
		u := &v1beta1.KafkaUser{ObjectMeta: metav1.ObjectMeta{Namespace: "pay"}}
		u.Spec.ACLs = []v1beta1.ACL{{Resource: v1beta1.ResourceTopic, Name: "pay.*", Operations: []v1beta1.ACLOperation{c.operation}}}
		wanted, kept := NewPlanner(kc, counted).Of(u, tenancy.RightsOf(kc, u.Namespace, nil)).Denials("pay.app")
		isRight := (len(wanted) > 0) == c.isWanted && (len(kept) > 0) == c.isKept
		if !isRight {
			t.Errorf("%s: it gets %v, and keeps %v", name, wanted, kept)
		}
	}
}

func TestOnlyGrantedWritesAreThrottled(t *testing.T) {
	kc := &v1beta1.KafkaCluster{}
	for _, team := range []string{"pay", "web"} {
		selector := v1beta1.NamespaceSelector{MatchLabels: map[string]v1beta1.LabelValue{"team": v1beta1.LabelValue(team)}}
		kc.Spec.AllowedNamespaces = append(kc.Spec.AllowedNamespaces, v1beta1.AllowedNamespaces{Selector: selector, Owns: []v1beta1.NamePrefix{v1beta1.NamePrefix(team + ".")}})
	}
	kc.Status.StorageBudgets = []v1beta1.StorageBudgetStatus{{Prefixes: []string{"pay."}, ProducerByteRate: 1024}}
	for team, want := range map[string]int64{"pay": 1024, "web": 0} {
		u := &v1beta1.KafkaUser{ObjectMeta: metav1.ObjectMeta{Namespace: team}, Spec: v1beta1.KafkaUserSpec{Produce: []v1beta1.TopicPattern{"pay.in", "web.in"}}}
		if got := NewPlanner(kc, nil).Of(u, tenancy.RightsOf(kc, team, map[string]string{"team": team})).Throttle.Rate; got != want {
			t.Errorf("%s gets %d, want %d", team, got, want)
		}
	}
}

func TestWritersLearnOfTheirStoppedTopics(t *testing.T) {
	kc := &v1beta1.KafkaCluster{}
	kc.Status.DiskBrake = &v1beta1.DiskBrakeStatus{StoppedTopics: "clicks,pay.in"}
	for produces, want := range map[v1beta1.TopicPattern]string{"pay.*": "Kafka refuses writes to pay.in,", "views": ""} {
		u := &v1beta1.KafkaUser{Spec: v1beta1.KafkaUserSpec{Produce: []v1beta1.TopicPattern{produces}}}
		got := strings.Join(NewPlanner(kc, nil).Of(u, tenancy.RightsOf(kc, "", nil)).Warnings(), "")
		if !strings.HasPrefix(got, want) || (got == "") != (want == "") {
			t.Errorf("a writer of %s is told %q", produces, got)
		}
	}
}

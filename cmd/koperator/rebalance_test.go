package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func TestRebalance(t *testing.T) {
	w := newOnCall(t, "{}")
	w.edit("{rebalancing: {replicationThrottle: 5Mi}}")
	admin := w.as("admin", "system:masters") // the world's own client would not notice its writes
	operations := func() []v1beta1.CruiseControlOperation {
		list := &v1beta1.CruiseControlOperationList{}
		w.Must(admin.List(w, list, client.InNamespace(w.Namespace)))
		return list.Items
	}
	proposal := &v1beta1.OperationProposal{Hash: strings.Repeat("a", 64), ComputedAt: metav1.Now(), ReplicaMovements: 1, Brokers: []v1beta1.BrokerLoadChange{
		{ID: 100, Before: v1beta1.BrokerLoad{Leaders: 4, BytesInPerSecond: 3 << 20}, After: v1beta1.BrokerLoad{Leaders: 4, BytesInPerSecond: 1 << 20}},
	}}
	const table = `BROKER +LEADERS +TRAFFIC IN\n100 +4 +3 MiB/s → 1 MiB/s\n`
	for _, c := range []struct {
		phases, want string
		dryRun, yes  bool
	}{
		{phases: "Queued AwaitingApproval AwaitingApproval Executing Executing Succeeded", yes: true, want: table + `approved\n\S+ AwaitingApproval\n\S+ Executing\n\S+ Succeeded\n<nil>`},
		{phases: "AwaitingApproval Failed", yes: true, want: "operation orders-rebalance-.*: Failed$"},
		{phases: "AwaitingApproval Executing", yes: true, want: "the rebalance continues"},
		{phases: "AwaitingApproval", want: table + "not approved"},
		{phases: "Queued", want: "interrupted$"},
		{phases: "ProposalOnly", dryRun: true, want: table + "<nil>"},
	} {
		var out strings.Builder
		target, err := admin.find(w, []string{"orders"}, &out)
		w.Must(err)
		r := &rebalance{target: target, dryRun: c.dryRun, isConfirmed: func() bool { return c.yes }}
		fmt.Fprint(&out, r.run(w, func(yield func() bool) {
			for phase := range strings.FieldsSeq(c.phases) {
				op := &operations()[0]
				if op.Spec.Approval != v1beta1.ApprovalManual || op.Spec.ReplicationThrottle.String() != "5Mi" || op.Spec.DryRun != c.dryRun {
					t.Fatalf("%s: got %+v", c.phases, op.Spec)
				}
				op.Status.Phase, op.Status.Proposal = v1beta1.OperationPhase(phase), proposal.DeepCopy()
				w.Must(admin.Status().Update(w, op))
				if !yield() {
					return
				}
			}
		}))
		left := operations()
		if !regexp.MustCompile(c.want).MatchString(out.String()) || (len(left) > 0) != c.yes {
			t.Errorf("%s: %d operations are left; want %s, got\n%s", c.phases, len(left), c.want, &out)
		}
		for i := range left {
			w.Must(w.Client.Delete(w, &left[i]))
		}
	}
}

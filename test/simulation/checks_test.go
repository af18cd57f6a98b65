package simulation

import (
	"strings"
	"testing"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/test/simulation/world"
)

func TestExemptionsAreCounted(t *testing.T) {
	t.Parallel()
	r := begin(Story{Seed: 1, Brokers: 3}, Options{Ignore: []string{"nobody is restarted without a reason", oneAtATime}})
	defer r.Close()
	r.Kubernetes.Fail(r.Kubernetes.Machine(r.podOf(0).Spec.NodeName), time.Minute)
	must(r.As(world.BrokerManager).Delete(background, r.podOf(1).DeepCopy()))
	if r.broken != nil {
		t.Fatalf("the failure does not excuse the stop: %+v", r.broken)
	}
	sum := Tally{}
	sum.Add(r.tally)
	sum.Add(r.tally)
	table := strings.Join(strings.Fields(sum.String()), " ")
	if want := "2 2 " + keepsMajority + " 2 " + unnoticedFailure; !strings.Contains(table, want) {
		t.Errorf("the table lacks %q:\n%s", want, sum)
	}
}

func TestSmallClusterRestartsOnlyForAReason(t *testing.T) {
	t.Parallel()
	r := begin(Story{Seed: 1, Brokers: 3}, Options{})
	defer r.Close()
	r.wasSmall = true
	must(r.As(world.BrokerManager).Delete(background, r.podOf(0).DeepCopy()))
	if r.broken == nil || r.broken.Rule != "nobody is restarted without a reason" {
		t.Errorf("a node with the current replication factor is restarted, and the verdict is %+v", r.broken)
	}
}

func TestLostVolumeIsRecognizedByReason(t *testing.T) {
	t.Parallel()
	r := begin(Story{Seed: 1, Brokers: 3}, Options{})
	defer r.Close()
	kc := r.cluster().DeepCopy()
	kc.Status.BlockedBy = []v1beta1.BlockedBy{{Node: new(int32(firstBroker)), Reason: "VolumeLost", Message: "any wording"}}
	if r.awaitsLostClaim(kc, firstBroker) {
		t.Error("the status alone excuses a node that has all its PVCs")
	}
	must(r.As("a person").Delete(background, r.claim(claimName(firstBroker, "a")).DeepCopy()))
	r.deletePod(firstBroker)
	r.Run(5*time.Minute, func() bool { return r.claim(claimName(firstBroker, "a")) == nil })
	if !r.awaitsLostClaim(kc, firstBroker) {
		t.Error("the reason does not excuse a node whose PVC is gone")
	}
}

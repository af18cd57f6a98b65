//go:build e2e && full

package e2e

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// TestReboots reboots a machine before an operation is planned, and during one. Cruise
// Control would move everything off a broker that is down, and here it could: the cluster has no racks, and enough other brokers.
func TestReboots(t *testing.T) {
	needLocalCluster(t)
	tell(t, func(t *testing.T) series {
		kc := patient(depotSpec(newNamespace(t), []int32{100, 101, 102, 103}))
		kc.Spec.RackAwareness = noRacks()
		kc.Spec.Config["min.insync.replicas"] = "1"
		kc.Spec.NodeGroups[0].IDs = ordersControllers
		kc.Spec.NodeGroups[1].Volumes = []v1beta1.Volume{volume(dataVolume, "256Mi"), volume(extraVolume, "256Mi")}
		kc.Spec.NodeGroups[1].MetadataVolume = dataVolume
		d := startDepot(t, kc, 2)
		return d.series(story{"BeforeThePlan", d.rebootsBeforeThePlan}, story{"DuringARemoval", d.rebootsDuringRemoval})
	})
}

// While a broker is down nothing is planned, and an operation of any type says whom it waits for. They all share one reboot, because a
// broker that goes down again and again has to run for minutes before anything is planned.
func (d *depot) rebootsBeforeThePlan(t *testing.T) {
	d.skewedTopic(t, "skewed", 6, 100, 101)
	r := d.prepareReboot(t)
	r.cutPower(t)
	other := slices.DeleteFunc(d.brokerIDs(t), func(id int32) bool { return id == r.broker })[0]
	for _, spec := range []v1beta1.CruiseControlOperationSpec{
		{Type: v1beta1.RemoveBrokers, Brokers: []int32{other}},
		{Type: v1beta1.AddBrokers, Brokers: []int32{other}},
		{Type: v1beta1.RemoveDisks, Volumes: []v1beta1.BrokerVolumes{{Broker: other, Names: []string{extraVolume}}}},
		{Type: v1beta1.RebalanceDisks},
		{Type: v1beta1.DemoteBrokers, Brokers: []int32{r.broker}}, // that of another broker moves no replica, and does not wait
		{Type: v1beta1.ChangeReplicationFactor, Topics: &v1beta1.TopicReplication{Names: []string{cargoTopic}, ReplicationFactor: 3}},
		{Type: v1beta1.FixOfflineReplicas},
	} {
		r.startWaiting(t, spec)
		r.deleteOperation(t)
	}
	r.startWaiting(t, v1beta1.CruiseControlOperationSpec{Type: v1beta1.Rebalance})
	r.finish(t)
}

// startWaiting starts an operation that has to wait for the broker, without a proposal.
func (r *reboot) startWaiting(t *testing.T, spec v1beta1.CruiseControlOperationSpec) {
	t.Helper()
	r.start(t, spec)
	op := r.watch.wait(t, patience, spec.Type, "to wait for the broker", func(op *v1beta1.CruiseControlOperation) bool {
		return op.Status.Proposal != nil || strings.Contains(stepOf(op).message, fmt.Sprintf("broker %d", r.broker))
	})
	if op.Status.Proposal != nil {
		t.Fatalf("%s was planned while broker %d was down: %v", spec.Type, r.broker, stepOf(op))
	}
}

// The power is cut while an operation is executed.
func (d *depot) rebootsDuringRemoval(t *testing.T) {
	r := d.prepareReboot(t)
	r.start(t, v1beta1.CruiseControlOperationSpec{Type: v1beta1.RemoveBrokers, Brokers: []int32{103}})
	// The operation could be over before the power is off.
	r.standIn.inject(t, `{"kind": "CompletedBeforeExecution", "duration": "4s"}`)
	r.approveUntil(t, v1beta1.OperationExecuting)
	r.cutPower(t)
	r.finish(t)
}

// reboot is that of a machine with one broker, beside an operation.
type reboot struct {
	*depot
	machine string
	broker  int32
	watch   *operationWatch
	op      *v1beta1.CruiseControlOperation
	// stays are the partitions of the broker that no approved plan takes from it.
	stays map[string]bool
}

// prepareReboot chooses a machine without Cruise Control, which would otherwise forget the operation.
func (d *depot) prepareReboot(t *testing.T) *reboot {
	t.Helper()
	pods, spared := d.podList(t), d.standIn.mustPod(t).Spec.NodeName
	brokersOn := map[string][]int32{}
	for _, id := range d.brokerIDs(t) {
		brokersOn[pods[id].Spec.NodeName] = append(brokersOn[pods[id].Spec.NodeName], id)
	}
	for _, machine := range sorted(brokersOn) {
		if ids := brokersOn[machine]; machine != spared && len(ids) == 1 {
			return &reboot{depot: d, machine: machine, broker: ids[0], watch: d.watchOperations(t), stays: d.partitionsOn(t, ids[0])}
		}
	}
	t.Fatalf("no machine but %s has a single broker: %v", spared, brokersOn)
	return nil
}

func (d *depot) partitionsOn(t *testing.T, id int32) map[string]bool {
	t.Helper()
	metadata, err := describeTopics(t.Context(), d.kafka)
	if err != nil {
		t.Fatal(err)
	}
	names := map[string]bool{}
	for _, topic := range metadata.Topics {
		for _, p := range topic.Partitions {
			if slices.Contains(p.Replicas, id) {
				names[fmt.Sprintf("%s-%d", *topic.Topic, p.Partition)] = true
			}
		}
	}
	return names
}

func (r *reboot) start(t *testing.T, spec v1beta1.CruiseControlOperationSpec) {
	t.Helper()
	spec.ClusterRef.Name, spec.Approval = r.name, v1beta1.ApprovalManual
	if !slices.Contains([]v1beta1.OperationType{v1beta1.RemoveDisks, v1beta1.RebalanceDisks, v1beta1.DemoteBrokers}, spec.Type) {
		spec.ReplicationThrottle = new(resource.MustParse(throttle))
	}
	r.op = &v1beta1.CruiseControlOperation{Spec: spec}
	r.op.GenerateName, r.op.Namespace = "beside-a-reboot-", r.namespace
	if err := kube.Create(t.Context(), r.op); err != nil {
		t.Fatal(err)
	}
}

// cutPower returns when Kafka has fenced the broker.
func (r *reboot) cutPower(t *testing.T) {
	t.Helper()
	r.killNode(t, r.machine)
	waitFor(t, patience, fmt.Sprintf("broker %d to be fenced", r.broker), func(ctx context.Context) (string, bool) {
		metadata, err := describeTopics(ctx, r.kafka)
		return fmt.Sprint(err), err == nil && len(metadata.Brokers) < len(r.brokerIDs(t))
	})
}

// approveUntil approves each proposal until the operation is in a phase.
func (r *reboot) approveUntil(t *testing.T, phase v1beta1.OperationPhase) {
	t.Helper()
	waitFor(t, 2*patience, fmt.Sprintf("%s to be %s", r.op.Name, phase), func(ctx context.Context) (string, bool) {
		if err := kube.Get(ctx, client.ObjectKeyFromObject(r.op), r.op); err != nil {
			return err.Error(), false
		}
		if p := r.op.Status.Proposal; r.op.Status.Phase == v1beta1.OperationAwaitingApproval && p.Hash != r.op.Spec.ApprovedProposal {
			r.allow(t, p.Report)
			modify(t, r.op, func() { r.op.Spec.ApprovedProposal = p.Hash })
		}
		if r.op.Status.Phase.IsFinished() && r.op.Status.Phase != phase {
			t.Fatalf("%s has ended before it was %s: %v", r.op.Name, phase, stepOf(r.op))
		}
		return stepOf(r.op).String(), r.op.Status.Phase == phase
	})
}

// allow reads in a report which partitions leave the broker.
func (r *reboot) allow(t *testing.T, report string) {
	t.Helper()
	config := &corev1.ConfigMap{}
	if err := kube.Get(t.Context(), client.ObjectKey{Namespace: r.namespace, Name: report}, config); err != nil {
		t.Fatal(err)
	}
	if len(config.BinaryData) == 0 {
		return // replicas only move between volumes
	}
	var plan map[string][]struct {
		Partition int32   `json:"p"`
		New       []int32 `json:"new"`
	}
	text, err := gzip.NewReader(bytes.NewReader(config.BinaryData["plan.json.gz"]))
	if err == nil {
		err = json.NewDecoder(text).Decode(&plan)
	}
	if err != nil {
		t.Fatalf("reading the plan in %s: %v", report, err)
	}
	for topic, moves := range plan {
		for _, move := range moves {
			if !slices.Contains(move.New, r.broker) {
				delete(r.stays, fmt.Sprintf("%s-%d", topic, move.Partition))
			}
		}
	}
}

// finish lets the machine come back, once Cruise Control has seen that it is gone. The operation succeeds, and the broker has kept its data.
func (r *reboot) finish(t *testing.T) {
	t.Helper()
	holds(t, 15*time.Second, "that nothing is proposed while a broker is down", func(ctx context.Context) (string, bool) {
		err := kube.Get(ctx, client.ObjectKeyFromObject(r.op), r.op)
		return fmt.Sprint(stepOf(r.op), err), r.op.Status.Phase != v1beta1.OperationAwaitingApproval
	})
	fault(t, "heal-node", r.machine)
	r.waitReady(t, patience)
	r.approveUntil(t, v1beta1.OperationSucceeded)
	has := r.partitionsOn(t, r.broker)
	t.Logf("broker %d had to keep %d replicas, and has %d", r.broker, len(r.stays), len(has))
	if lost := slices.DeleteFunc(sorted(r.stays), func(name string) bool { return has[name] }); len(lost) > 0 {
		t.Errorf("nobody has approved that these leave broker %d: %v", r.broker, lost)
	}
	r.requireWhole(t, cargoTopic)
	r.deleteOperation(t) // until then, Koperator would keep a broker or a volume empty
}

func (r *reboot) deleteOperation(t *testing.T) {
	t.Helper()
	if err := kube.Delete(t.Context(), r.op); err != nil {
		t.Fatal(err)
	}
	r.watch.waitGone(t, time.Minute, r.op)
}

//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// fleet is a cluster of nine brokers in three zones, of which three may restart together.
type fleet struct{ *testCluster }

var fleetBrokers = []int32{100, 101, 102, 103, 104, 105, 106, 107, 108}

// TestFleet does to nine brokers what is done to every cluster again and again, while it is used.
func TestFleet(t *testing.T) {
	kc := newCluster("fleet", newNamespace(t), []int32{0, 1, 2}, fleetBrokers)
	kc.Spec.Rollout = &v1beta1.Rollout{MaxUnavailable: ptr.To(intstr.FromInt32(3))}
	f := &fleet{startBusy(t, kc, 9, 3)}
	f.tell(t,
		story{"RollsInFewSteps", f.rollsInFewSteps},
		story{"MachinesAreDrained", f.machinesAreDrained},
		story{"MachineIsGoneForGood", f.machineIsGoneForGood},
	)
}

// Nine brokers get a new configuration in four steps: one alone, and then as many of a zone as may go together. For those who
// use Kafka, that is not worse than the restart of a single broker.
//
// On two cores the limit of the stall is a close call: beside eleven other JVMs, a broker that has just started takes over three seconds
// for its first Produce request.
func (f *fleet) rollsInFewSteps(t *testing.T) {
	f.logZones(t)
	cu := f.keepBusy(t, "roll")
	ofOne := cu.restartOne(t, 104)
	before, watch := f.lives(t), f.observe(t)

	f.change(t, func(spec *v1beta1.KafkaClusterSpec) { spec.Config[restartingProperty] = "400" })
	took := waitFor(t, 10*time.Minute, "the brokers' turn", func(context.Context) (string, bool) {
		return watch.String(), len(watch.stepsOf(fleetBrokers)) > 0
	})
	ofControllers := cu.takeWorst(t)
	took += f.waitReady(t, 15*time.Minute)
	ofAll, steps := cu.takeWorst(t), watch.stepsOf(fleetBrokers)
	t.Logf("SPEED: rolling restart of twelve nodes: %s; the brokers went in %d steps: %v", seconds(took), len(steps), steps)
	t.Logf("STALL: the longest wait of a record was %s with one broker restarted, %s with all controllers, and %s with all brokers",
		seconds(ofOne), seconds(ofControllers), seconds(ofAll))

	f.requireRestarted(t, before)
	if len(steps) > 4 || len(steps[0]) != 1 {
		t.Errorf("the brokers went in the steps %v; wanted four at most, and one broker alone in the first", steps)
	}
	if ofAll > 2*ofOne {
		t.Errorf("a record waited %s while all brokers restarted; wanted twice the %s of one restart at most", seconds(ofAll), seconds(ofOne))
	}
	cu.leave(t)
}

func (f *fleet) logZones(t *testing.T) {
	t.Helper()
	zones := map[string][]int32{}
	pods := f.podList(t)
	for _, id := range fleetBrokers {
		zone := zoneOf(t, pods[id])
		zones[zone] = append(zones[zone], id)
	}
	t.Logf("the brokers of each zone: %v", zones)
}

func (c *testCluster) requireRestarted(t *testing.T, before map[int32]life) {
	t.Helper()
	now := c.lives(t)
	for _, id := range sorted(before) {
		if now[id] == before[id] {
			t.Errorf("node %d was not restarted", id)
		}
	}
}

// One machine after the other is drained by somebody who never looks at Kafka.
func (f *fleet) machinesAreDrained(t *testing.T) {
	f.haveMachinesAlone(t)
	before := f.lives(t)
	cu := f.keepBusy(t, "drain")
	machines := &corev1.NodeList{}
	if err := kube.List(t.Context(), machines); err != nil {
		t.Fatal(err)
	}
	for i := range machines.Items {
		f.drain(t, machines.Items[i].Name)
	}
	took := f.waitReady(t, 10*time.Minute)
	t.Logf("Ready %s after the last machine; the longest wait of a record was %s", seconds(took), seconds(cu.takeWorst(t)))
	f.requireRestarted(t, before)
	cu.leave(t)
}

// drain empties a machine of the cluster's Pods, and lets them come back at once.
func (f *fleet) drain(t *testing.T, machine string) {
	t.Helper()
	ids := whoRunsOn(t, f.podList(t), machine)
	uncordon := func() { _, _ = kubectl(context.Background(), "uncordon", machine) }
	f.undo = append(f.undo, uncordon)
	begin := time.Now()
	if out, err := kubectl(t.Context(), "drain", machine, "--pod-selector="+v1beta1.LabelCluster+"="+f.name,
		"--ignore-daemonsets", "--delete-emptydir-data", "--timeout=10m"); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	t.Logf("SPEED: %s was drained of %v in %s", machine, ids, seconds(time.Since(begin)))
	uncordon()
}

// A machine burns down with its disks, on which were a controller and some brokers. All that a person does is to delete its Node. The
// nodes of Kafka are rebuilt on the other machines, and nobody who uses Kafka loses anything.
func (f *fleet) machineIsGoneForGood(t *testing.T) {
	f.haveMachinesAlone(t)
	manager, err := managerPod(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	pods := f.podList(t)
	machine := ""
	for _, id := range []int32{0, 1} { // controllers are on different machines
		if machine == "" || machine == manager.Spec.NodeName {
			machine = pods[id].Spec.NodeName
		}
	}
	before, lost, cu := f.lives(t), whoRunsOn(t, pods, machine), f.serve(t, "gone")
	f.killNode(t, machine)
	// Kafka is Ready without this worker, but the next test needs it.
	f.undo = append(f.undo, func() {
		waitFor(t, patience, machine+" to register again", func(ctx context.Context) (string, bool) {
			err := checkNodes(ctx)
			return fmt.Sprint(err), err == nil
		})
	})
	fault(t, "lose-disks", machine)
	if out, err := kubectl(t.Context(), "delete", "node", machine); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	waitFor(t, 3*time.Minute, "the loss to be noticed", func(ctx context.Context) (string, bool) {
		kc, err := f.get(ctx)
		if err != nil {
			return err.Error(), false
		}
		ready := conditionOf(kc, v1beta1.ConditionReady)
		return ready.Message, ready.Status == metav1.ConditionFalse
	})
	took := f.waitReady(t, 25*time.Minute)
	cu.waitInSync(t)
	t.Logf("SPEED: %v were rebuilt after %s; the longest wait of a record was %s", lost, seconds(took), seconds(cu.takeWorst(t)))
	f.requireSameLives(t, before, lost...)
	for id, pod := range f.podList(t) {
		if pod.Spec.NodeName == machine {
			t.Errorf("node %d runs on %s, which is gone", id, machine)
		}
	}
	cu.leave(t)
}

//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// TestTimeouts has the faults that broker-manager waits out before it acts. It needs a build with the tag shorttimeouts.
func TestTimeouts(t *testing.T) {
	needLocalCluster(t)
	tell(t, func(t *testing.T) series {
		kc := newCluster("frozen", newNamespace(t), ordersControllers, ordersBrokers)
		kc.Spec.PodTemplate = withGracePeriod(30 * time.Second) // a frozen process ignores SIGTERM
		v := &veteran{startBusy(t, kc, 12, 3)}
		return v.series(story{"NodesFreeze", v.nodesFreeze}, story{"MachineIsGoneForGood", v.machineIsGoneForGood})
	})
}

// The processes of the active controller and of a broker stop without ending. The controller's Pod soon looks as if it were starting.
// Both are restarted, and nobody else is.
func (v *veteran) nodesFreeze(t *testing.T) {
	before, leader := v.lives(t), describeQuorum(t, v.dial(t)).LeaderID
	frozen := []*corev1.Pod{v.pod(t, ordersBrokers[0]), v.pod(t, leader)}
	for _, pod := range frozen {
		t.Cleanup(freezeKafka(t, pod))
	}
	for _, pod := range frozen {
		v.waitBack(t, pod, patience)
	}
	v.waitReady(t, patience)
	v.requireSameLives(t, before, leader, ordersBrokers[0])
}

// A machine burns down with its disks, on which were a controller and a broker. All that a person does is to delete its Node. The
// nodes of Kafka are rebuilt on the other machines, and nobody who uses Kafka loses anything.
func (v *veteran) machineIsGoneForGood(t *testing.T) {
	v.haveMachinesAlone(t)
	manager, err := managerPod(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	pods := v.podList(t)
	machine := ""
	for _, id := range []int32{0, 1} { // controllers are on different machines
		if machine == "" || machine == manager.Spec.NodeName {
			machine = pods[id].Spec.NodeName
		}
	}
	before, lost, cu := v.lives(t), whoRunsOn(t, pods, machine), v.serve(t, "gone")
	v.killNode(t, machine)
	// Kafka is Ready without this worker, but the next test needs it.
	v.undo = append(v.undo, func() {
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
		kc, err := v.get(ctx)
		if err != nil {
			return err.Error(), false
		}
		ready := conditionOf(kc, v1beta1.ConditionReady)
		return ready.Message, ready.Status == metav1.ConditionFalse
	})
	took := v.waitReady(t, 10*time.Minute)
	cu.waitInSync(t)
	logSpeed(t, "%v were rebuilt after %s; the longest wait of a record was %s", lost, seconds(took), seconds(cu.takeWorst(t)))
	v.requireSameLives(t, before, lost...)
	for id, pod := range v.podList(t) {
		if pod.Spec.NodeName == machine {
			t.Errorf("node %d runs on %s, which is gone", id, machine)
		}
	}
	cu.leave(t)
}

//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// TestNodePorts reaches the brokers without DNS and without a load balancer, at the addresses of machines.
func TestNodePorts(t *testing.T) {
	needLocalCluster(t)
	tell(t, func(t *testing.T) series {
		kc := shopSpec(newNamespace(t))
		kc.Spec.Nodes = nil
		for i := range kc.Spec.NodeGroups { // every node can move to another machine
			kc.Spec.NodeGroups[i].Volumes[0].StorageClassName = new("network")
		}
		kc.Spec.RackAwareness = noRacks()
		accessOf(&kc.Spec, portListener).Service = &v1beta1.ExternalService{Type: v1beta1.ExternalNodePort}
		s := &shop{testCluster: start(t, kc)}
		s.pace = paceOfCustomers
		s.keepLedger(t, 3, 3)
		return s.series(story{"MachineLeaves", s.machineLeaves})
	})
}

// A machine is drained and deleted, as by an autoscaler. The brokers that announced it get another one, and the others keep their address.
func (s *shop) machineLeaves(t *testing.T) {
	s.haveMachinesAlone(t)
	watched, before := s.watchConnections(t, "machine-leaves", shopBrokers...), s.external(t, portListener)
	lost := before.Brokers[0].Host
	machine := machineAt(t, lost)
	s.undo = append(s.undo, func() {
		healNode(machine) // its kubelet registers the Node again
		waitMachineBack(t, machine)
		cordonNode(t, machine, false)
	})
	if _, err := kubectl(t.Context(), "drain", machine, "--ignore-daemonsets", "--delete-emptydir-data", "--timeout=8m"); err != nil {
		t.Fatal(err)
	}
	s.waitReady(t, patience)
	fault(t, "kill-node", machine)
	if _, err := kubectl(t.Context(), "delete", "node", machine); err != nil {
		t.Fatal(err)
	}
	s.waitEvent(t, "the loss of the address", func(e *eventsv1.Event) bool { return e.Reason == "AddressLost" && strings.HasPrefix(e.Note, "Ready") })
	took := s.waitReady(t, 5*time.Minute)
	logSpeed(t, "from the deletion of a Node until brokers announce others: %s", seconds(took))
	for _, was := range before.Brokers {
		if now := externalBrokerOf(s.external(t, portListener), was.ID); now.Port != was.Port || (now.Host == was.Host) == (was.Host == lost) {
			t.Errorf("broker %d was at %s:%d, and is at %s:%d", was.ID, was.Host, was.Port, now.Host, now.Port)
		}
	}
	watched.end(t) // its reader began with the former addresses
	s.startCallers(t).end(t)
}

// waitMachineBack waits until a Node exists and is ready.
func waitMachineBack(t *testing.T, name string) {
	t.Helper()
	waitFor(t, patience, "Node "+name+" to be ready", func(ctx context.Context) (string, bool) {
		node := &corev1.Node{}
		err := kube.Get(ctx, client.ObjectKey{Name: name}, node)
		return fmt.Sprint(err), err == nil && nodeIsReady(node)
	})
}

// machineAt is the name of the Node with an address.
func machineAt(t *testing.T, address string) string {
	t.Helper()
	nodes := &corev1.NodeList{}
	if err := kube.List(t.Context(), nodes); err != nil {
		t.Fatal(err)
	}
	for _, node := range nodes.Items {
		if slices.ContainsFunc(node.Status.Addresses, func(a corev1.NodeAddress) bool { return a.Address == address }) {
			return node.Name
		}
	}
	t.Fatalf("no Node has the address %s", address)
	return ""
}

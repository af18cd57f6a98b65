package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/reconcile"
)

func (w *onCall) requireStops(want string) {
	w.Helper()
	kc, err := reconcile.ReadCluster(w, w.as("admin", "system:masters"), w.Key("orders"))
	w.Must(err)
	var got []string
	for _, stop := range cluster.Stops(kc) {
		by, _, _ := strings.Cut(stop.By, " (")
		got = append(got, fmt.Sprint(stop.Nodes, " ", by))
	}
	if strings.Join(got, "; ") != want {
		w.Errorf("the stops are %q, want %s", got, want)
	}
}

func TestStopAndStart(t *testing.T) {
	w := newOnCall(t, "{}")
	w.types("stop orders", "", "Error: name the nodes")
	w.types("stop orders 7", "", "Error: orders has no node 7")
	w.types("stop orders --rack a", "", "Error: the status shows no racks")
	w.types("stop orders 100 --for 5s", "", "Error: --for must be at least 1m")
	kc := w.Cluster("orders")
	w.ChangeStatus(kc, func() {
		for id, rack := range map[int32]string{100: "a", 101: "a", 102: "b"} {
			node := cluster.StatusOf(&kc.Status, id)
			node.Rack, node.Phase = rack, v1beta1.NodeRunning
		}
	})
	w.types("stop orders --rack A", "", `Error: no broker is in the rack "A", only in a, b`)
	w.types("stop orders 100 101", "", "Error: only 1 of 3 controllers would be left")
	w.edit("{nodeGroups: [{name: all, roles: [controller, broker], ids: [100, 101, 102, 103, 104], volumes: [{name: a, size: 1Gi}]}]}")
	w.types("stop orders --rack a", "n\n", "stop nodes 100, 101 of orders.*1 of 5 brokers.*Error: not approved")
	w.types("stop orders 100 101", "n\n", "1 of 5 controllers stay in service.*could not check the partitions and the quorum: .*Error: not approved")
	w.requireStops("")
	w.types("stop orders --rack a --wait=false", "y\n", "to undo it, run kubectl koperator start orders 100 101 -n ")
	w.types("stop orders --rack a --wait=false", "", "^$")
	w.requireStops(`[100 101] user "admin"`)
	w.types("start orders-101 --wait=false", "", "keeps node 100 stopped")
	w.requireStops(`[100] user "admin"`)
	w.types("start orders --rack a --wait=false", "", "lifting")
	w.requireStops("")
	w.edit("{nodes: [{id: 102, stopped: true}]}")
	w.types("start orders 102", "", "Error: node 102 is stopped by the spec")
}

func TestStartKeepsTheEndOfTheOtherNodesStop(t *testing.T) {
	w := newOnCall(t, "{}")
	w.create(&v1beta1.KafkaAdjustment{}, `{metadata: {name: pair, annotations: {%s: "2027-01-01T10:00:00Z"}},
  spec: {clusterRef: {name: orders}, approved: true, stop: {nodes: [101, 102], duration: 2h}}}`, v1beta1.AnnotationInEffectSince)
	w.types("start orders 101 --wait=false", "", "keeps node 102 stopped until 2027-01-01T12:00:00Z")
	kc, err := reconcile.ReadCluster(w, w.Client, w.Key("orders"))
	w.Must(err)
	stops := cluster.Stops(kc)
	if len(stops) != 1 || stops[0].Until.UTC().Format(time.RFC3339) != "2027-01-01T12:00:00Z" {
		t.Errorf("the stops are %v", stops)
	}
}

func TestStartKeepsTheAdjustmentOfAnAlert(t *testing.T) {
	w := newOnCall(t, "{}")
	a := &v1beta1.KafkaAdjustment{}
	w.create(a, `{metadata: {name: slow}, spec: {clusterRef: {name: orders}, approved: true, stop: {nodes: [101]},
  cause: {alert: Slow, command: stopBroker, startsAt: "2027-01-01T00:00:00Z"}}}`)
	w.requireStops(`[101] alert "Slow"`)
	w.types("start orders 101 --wait=false", "", "lifting KafkaAdjustment slow")
	w.requireStops("")
	w.Must(w.as("admin", "system:masters").Get(w, w.Key("slow"), a))
}

func TestProgressOfStopAndStart(t *testing.T) {
	kc := &v1beta1.KafkaCluster{Status: v1beta1.KafkaClusterStatus{Nodes: []v1beta1.NodeStatus{{ID: 1, Phase: v1beta1.NodeRunning}}}}
	expect := func(progress func(*v1beta1.KafkaCluster, []int32) (string, bool), want string) {
		t.Helper()
		if line, isDone := progress(kc, []int32{1}); fmt.Sprint(line, " ", isDone) != want {
			t.Errorf("got %s %t, want %s", line, isDone, want)
		}
	}
	kc.Status.BlockedBy = []v1beta1.BlockedBy{{Action: "Stop", Node: new(int32(1)), Message: "too few"}}
	expect(progressOfStop, "waiting: too few false")
	node := &kc.Status.Nodes[0]
	kc.Status.BlockedBy, node.Phase = nil, v1beta1.NodeStopping
	expect(progressOfStop, "stopping node 1 false")
	node.Phase = v1beta1.NodeStopped
	expect(progressOfStop, "stopped node 1 true")
	node.Phase, node.Conditions = v1beta1.NodeJoining, []metav1.Condition{{Type: v1beta1.ConditionNodeHealthy, Message: "starting"}}
	expect(progressOfStart, "node 1: starting false")
	node.Phase = v1beta1.NodeRunning
	kc.Status.Conditions = []metav1.Condition{{Type: v1beta1.ConditionNodesReady, Status: "True"}, {Type: v1beta1.ConditionReplicasInSync, Message: "behind"}}
	expect(progressOfStart, "catching up: behind false")
	kc.Status.Conditions[1].Status = "True"
	expect(progressOfStart, "started node 1, and all replicas are in sync true")
}

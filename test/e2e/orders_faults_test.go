//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// A broker's process dies. Kubernetes starts it again in its place, with nobody's help, and it finds its data.
func (o *orders) brokerProcessIsKilled(t *testing.T) {
	needLocalCluster(t)
	const victim = 100
	before := o.lives(t)
	tr := o.trafficOn(t, "process-is-killed")
	withoutManager(t, func() {
		pod := o.pod(t, victim)
		old, err := kafkaRuns(pod.Name)
		if err != nil || len(old) != 1 {
			t.Fatalf("wanted one Kafka process in Pod %s, found %v (%v)", pod.Name, old, err)
		}
		killProcess(t, pod, "kafka", "kafka.Kafka")
		running := waitFor(t, patience, "a new Kafka process", func(context.Context) (string, bool) {
			now, err := kafkaRuns(pod.Name)
			return fmt.Sprintf("processes %v, %v", now, err), len(now) == 1 && !slices.Contains(now, old[0])
		})
		ready := running + waitFor(t, patience, "the broker to be ready", func(context.Context) (string, bool) {
			pod := o.pod(t, victim)
			return describePod(pod), podIsReady(pod) && lifeOf(pod).restarts == before[victim].restarts+1
		})
		logSpeed(t, "from the crash of a broker to its process running again: %s, to serving again: %s", seconds(running), seconds(ready))
		if running > 5*time.Second {
			t.Logf("this is more than the 5 s that are aimed at")
		}
	})
	o.requireSameLives(t, before, victim)
	if now := o.lives(t)[victim]; now.pod != before[victim].pod {
		t.Error("the Pod was replaced: a crash is repaired in place")
	}
	waitInSync(t, o.kafka, tr.topic)
	tr.end(t, o.testCluster)
}

// waitLost waits until status says of a Kafka node that its Kubernetes node does not answer.
func (o *orders) waitLost(t *testing.T, id int32, node string) {
	t.Helper()
	status := o.waitBroker(t, id, patience, "reported with its node", func(status v1beta1.NodeStatus) bool {
		healthy := healthOf(status)
		return healthy.Status == metav1.ConditionFalse && strings.Contains(healthy.Message, node)
	})
	t.Logf("%d: %s: %s", id, healthOf(status).Reason, healthOf(status).Message)
}

// A node of Kubernetes loses its power, with a broker and a controller on it. Kafka goes on with what is left, status
// says which node does not answer, and when the power is back everything is as it was.
func (o *orders) nodeLosesPower(t *testing.T) {
	o.haveMachinesAlone(t)
	node, lost := o.nodeToLose(t)
	before, claims := o.lives(t), o.claims(t)
	tr := o.trafficOn(t, "node-loses-power")
	o.killNode(t, node)
	stall := tr.waitForMore(t, patience, "with the node dead")
	t.Logf("Kafka served again %s after the node had died", seconds(stall))
	for _, id := range lost {
		o.waitLost(t, id, node)
	}
	kc := o.mustGet(t)
	if ready := conditionOf(kc, v1beta1.ConditionReady); ready.Status != metav1.ConditionFalse {
		t.Errorf("the cluster is Ready (%s) with a dead node", ready.Message)
	}
	if !slices.ContainsFunc(kc.Status.BlockedBy, func(b v1beta1.BlockedBy) bool { return strings.Contains(b.Message, node) }) {
		t.Errorf("status.blockedBy does not name %s: %+v", node, kc.Status.BlockedBy)
	}
	// Brokers may be fenced for a moment while they look for the new active controller.
	tr.waitForMore(t, patience, "all the while")

	fault(t, "heal-node", node)
	took := o.waitReady(t, patience)
	t.Logf("from the power being back to all six Ready: %s", seconds(took))
	o.requireSameLives(t, before, lost...)
	if now := o.claims(t); !maps.Equal(now, claims) {
		t.Errorf("the claims were %v and are %v now", claims, now)
	}
	waitInSync(t, o.kafka, tr.topic)
	tr.end(t, o.testCluster)
}

// nodeToLose picks the node of the active controller, if broker-manager itself runs elsewhere, and says who else is on it.
func (o *orders) nodeToLose(t *testing.T) (string, []int32) {
	t.Helper()
	manager, err := managerPod(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	pods := o.podList(t)
	chosen := pods[activeController(t, o.kafka)].Spec.NodeName
	for _, id := range ordersBrokers {
		if chosen == manager.Spec.NodeName {
			chosen = pods[id].Spec.NodeName
		}
	}
	t.Logf("broker-manager runs on %s", manager.Spec.NodeName)
	return chosen, whoRunsOn(t, pods, chosen)
}

func whoRunsOn(t *testing.T, pods map[int32]*corev1.Pod, node string) []int32 {
	t.Helper()
	var ids []int32
	for _, id := range sorted(pods) {
		if pods[id].Spec.NodeName == node {
			ids = append(ids, id)
		}
	}
	t.Logf("%v run on %s", ids, node)
	return ids
}

//go:build e2e && full

package e2e

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/test/monitoring"
)

// alerted is a cluster whose manifest is in Git, and that alerts change.
type alerted struct {
	*depot
	manifest string
}

// TestAlerts runs a real Prometheus, and two Alertmanagers that both post every alert.
func TestAlerts(t *testing.T) {
	tell(t, func(t *testing.T) series {
		kc := alone(depotSpec(newNamespace(t), []int32{100, 101}))
		kc.Spec.Alerts = &v1beta1.Alerts{
			Mode: v1beta1.AlertsManual, MaxChangesPerDay: 3, StabilizationWindow: &metav1.Duration{Duration: 45 * time.Second},
			UpScale: &v1beta1.UpScaleLimits{MaxBrokers: 3}, ResizePvc: &v1beta1.VolumeLimits{MaxSize: resource.MustParse("1Gi")},
			Resources: &v1beta1.ResourceLimits{MaxCPU: new(resource.MustParse("1"))},
		}
		upScale := map[string]string{"command": "upScale"}
		monitor(t, kc, 2,
			monitoring.Rule{Alert: "BrokerDown", Expr: "kafka_controller_kafkacontroller_fencedbrokercount > 0 and on () " + trafficOf(cargoTopic), Annotations: upScale},
			monitoring.Rule{Alert: "Rush", Expr: trafficOf("rush"), Annotations: upScale},
			monitoring.Rule{
				Alert: "FillsUp", Expr: `kubelet_volume_stats_used_bytes{persistentvolumeclaim="depot-100-a"} > 8e6`,
				Annotations: map[string]string{"command": "resizePvc", "incrementBy": "50%"},
			},
		)
		a := &alerted{depot: startDepot(t, kc, 1), manifest: filepath.Join(t.TempDir(), "depot.yaml")}
		kc.SetGroupVersionKind(v1beta1.GroupVersion.WithKind("KafkaCluster"))
		kc.Spec.Alerts.Mode = v1beta1.AlertsAutomatic
		text, err := yaml.Marshal(kc)
		if err := errors.Join(err, os.WriteFile(a.manifest, text, 0o600)); err != nil {
			t.Fatal(err)
		}
		return a.testCluster.series(a.inOrder("AlertsScaleAClusterFromGit",
			story{"ReceiverDiesBetweenAcceptingAndActing", a.receiverDiesBetweenAcceptingAndActing},
			story{"BrokerIsMerelyDown", a.brokerIsMerelyDown},
			story{"LoadAddsABroker", a.loadAddsABroker},
			story{"LimitsHold", a.limitsHold},
			story{"GitUndoesNothing", a.gitUndoesNothing},
			story{"ClusterIsCreatedAgain", a.clusterIsCreatedAgain},
			story{"GitTakesOver", a.gitTakesOver},
		))
	})
}

func trafficOf(topic string) string {
	return `sum by (namespace, kafka_cr) (kafka_server_brokertopicmetrics_bytesinpersec_total{topic="` + topic + `"}) > 0`
}

func (a *alerted) receiverDiesBetweenAcceptingAndActing(t *testing.T) {
	a.waitAdjustment(t, "FillsUp Proposed to approve it")
	withoutProgram(t, receiverName, func() {
		a.requireCapacity(t, 100, "256Mi")
		mustKubectl(t, "apply", "-f", a.manifest)
	})
	a.waitAdjustment(t, "FillsUp InEffect since")
	a.waitAdjustment(t, "FillsUp")
	a.requireCapacity(t, 100, "384Mi")
}

func (a *alerted) brokerIsMerelyDown(t *testing.T) {
	pod := a.pod(t, 101)
	uncordon := func() { _, _ = kubectl(context.Background(), "uncordon", pod.Spec.NodeName) }
	defer uncordon()
	mustKubectl(t, "cordon", pod.Spec.NodeName)
	mustKubectl(t, "delete", "pod", "--wait=false", "--namespace="+a.namespace, pod.Name)
	name := a.waitAdjustment(t, "add broker 102 BrokerDown Proposed waiting for all nodes")
	uncordon()
	a.waitAdjustment(t, name+" add broker 102 BrokerDown Withdrawn the alert is resolved")
}

func (a *alerted) loadAddsABroker(t *testing.T) {
	rush := a.trafficOn(t, "rush")
	a.waitAdjustment(t, "add broker 102 Rush InEffect")
	a.waitAdjustment(t, "add broker 102 Rush InEffect since")
	if a.replicasOn(t, 102)[102] == 0 {
		t.Error("the adjustment is complete, and its broker has no data")
	}
	rush.end(t, a.testCluster)
}

func (a *alerted) limitsHold(t *testing.T) {
	token, before := a.senderToken(t), a.lives(t)
	postAlert(t, token, a.alert("More", 100, map[string]string{"command": "upScale"}), http.StatusOK)
	more := a.waitAdjustment(t, "More Refused spec.alerts.upScale.maxBrokers is 3")
	mustKubectl(t, "delete", "ka", "--namespace="+a.namespace, more)
	postAlert(t, token, a.fillsUp("Again", 100), http.StatusOK)
	a.waitAdjustment(t, "Again Refused the cooldown")

	cpu := func() int64 { return a.pod(t, 100).Spec.Containers[0].Resources.Requests.Cpu().MilliValue() }
	want := cpu() + 100
	postAlert(t, token, a.alert("Slow", 100, map[string]string{"command": "resources", "cpuIncrementBy": "100m"}), http.StatusOK)
	a.waitAdjustment(t, "Slow InEffect since")
	waitFor(t, patience, "more CPU", func(context.Context) (string, bool) { return "the same", cpu() == want })

	postAlert(t, token, a.fillsUp("Fourth", 101), http.StatusOK)
	fourth := a.waitAdjustment(t, "Fourth Refused spec.alerts.maxChangesPerDay is 3")
	mustKubectl(t, "patch", "ka", "--namespace="+a.namespace, fourth, "--type=merge", "-p", `{"spec":{"approved":true}}`)
	a.waitAdjustment(t, "Fourth InEffect since")
	a.requireSameLives(t, before)
}

func (a *alerted) gitUndoesNothing(t *testing.T) {
	before := a.lives(t)
	for _, command := range [][]string{{"diff"}, {"apply"}, {"apply", "--server-side"}, {"diff", "--server-side"}, {"replace"}} {
		mustKubectl(t, append(command, "-f", a.manifest)...) // diff fails if there is drift
		a.waitReady(t, patience)
		if phase := brokerStatus(a.mustGet(t), 102).Phase; phase != v1beta1.NodeRunning {
			t.Fatalf("after kubectl %v, broker 102 is %q", command, phase)
		}
	}
	a.requireSameLives(t, before)
}

// Topics have one replica here, so broker 102 has the only copy of its data.
func (a *alerted) clusterIsCreatedAgain(t *testing.T) {
	claims, replicas := a.claims(t), a.replicasOn(t, 102)
	mustKubectl(t, "delete", "-f", a.manifest)
	mustKubectl(t, "apply", "-f", a.manifest)
	a.waitReady(t, patienceOfStart)
	a.requireWhole(t, cargoTopic)
	if !maps.Equal(claims, a.claims(t)) || !maps.Equal(replicas, a.replicasOn(t, 102)) {
		t.Errorf("claims and replicas were %v and %v, and are %v and %v", claims, replicas, a.claims(t), a.replicasOn(t, 102))
	}
}

func (a *alerted) gitTakesOver(t *testing.T) {
	before := a.lives(t)
	a.addBrokers(t, []int32{102})
	a.waitAdjustment(t, "add broker 102 Rush Superseded")
	a.waitReady(t, patience)
	a.requireSameLives(t, before)
	guard := a.guard(t, 102)
	mustKubectl(t, "apply", "-f", a.manifest)
	// The third broker gave the internal topics a third replica. docs/scaling.md says how to go back.
	if err := kube.Create(t.Context(), &v1beta1.CruiseControlOperation{
		ObjectMeta: metav1.ObjectMeta{Namespace: a.namespace, Name: "fewer-replicas"},
		Spec: v1beta1.CruiseControlOperationSpec{
			ClusterRef: v1beta1.ClusterReference{Name: a.name}, Type: v1beta1.ChangeReplicationFactor,
			Topics: &v1beta1.TopicReplication{Names: []string{"__*"}, ReplicationFactor: 2},
		},
	}); err != nil {
		t.Fatal(err)
	}
	a.waitReady(t, patienceOfStart)
	guard.end(t)
	a.requireGone(t, 102)
	a.requireWhole(t, cargoTopic)
}

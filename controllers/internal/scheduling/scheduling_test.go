package scheduling

import (
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/inventory"
)

func workersIn(zones ...string) Workers {
	workers := Workers{}
	for i, zone := range zones {
		name := fmt.Sprint("worker-", i)
		workers[name] = &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{corev1.LabelHostname: name, corev1.LabelTopologyZone: zone}}}
	}
	return workers
}

func TestRacksNeedZonesOnAllUsableWorkers(t *testing.T) {
	withControlPlane := workersIn("a", "")
	withControlPlane["worker-1"].Spec.Taints = []corev1.Taint{{Key: "control-plane", Effect: corev1.TaintEffectNoSchedule}}
	for name, c := range map[string]struct {
		workers Workers
		spec    *v1beta1.RackAwareness
		want    bool
	}{
		"zones":                    {workersIn("a", "b"), nil, true},
		"a laptop":                 {workersIn(""), nil, false},
		"some zones":               {workersIn("a", ""), nil, false},
		"some zones, as asked":     {workersIn("a", ""), &v1beta1.RackAwareness{}, true},
		"the default, spelled out": {workersIn("a", ""), &v1beta1.RackAwareness{Enabled: new(true)}, false},
		"no follower fetching":     {workersIn("a", ""), &v1beta1.RackAwareness{FollowerFetching: new(false)}, false},
		"a tainted one lacks one":  {withControlPlane, nil, true},
	} {
		kc := &v1beta1.KafkaCluster{Spec: v1beta1.KafkaClusterSpec{RackAwareness: c.spec}}
		if got := HasRack(&inventory.Cluster{Resource: kc}, &corev1.Pod{}, corev1.LabelTopologyZone, c.workers); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestOneBrokerGetsNoRackAlone(t *testing.T) {
	peer := &inventory.Node{Pod: &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{v1beta1.AnnotationNode: "worker-1"}}}}
	peer.Running = &inventory.Running{}
	c := &inventory.Cluster{Resource: &v1beta1.KafkaCluster{}, Nodes: []*inventory.Node{peer}}
	if HasRack(c, &corev1.Pod{}, corev1.LabelTopologyZone, workersIn("a", "b")) {
		t.Error("it would get a replica of every new partition")
	}
}

func TestSpreadIsRequiredOnlyOfNewNodes(t *testing.T) {
	created := time.Unix(1_800_000_000, 0)
	for name, c := range map[string]struct {
		workers   Workers
		spreading v1beta1.Spreading
		boundTo   string
		age       time.Duration
		want      []string
	}{
		"a new node":     {workers: workersIn("a", "b"), want: []string{corev1.LabelHostname, corev1.LabelTopologyZone}},
		"no zones":       {workers: workersIn("", ""), want: []string{corev1.LabelHostname}},
		"turned off":     {workers: workersIn("a", "b"), spreading: v1beta1.SpreadingPreferred},
		"a bound volume": {workers: workersIn("a", "b"), boundTo: "pv-1"},
		"a long wait":    {workers: workersIn("a", "b"), age: patience},
	} {
		pvc := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{CreationTimestamp: metav1.NewTime(created)}}
		pvc.Spec.VolumeName = c.boundTo
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{}}}
		pod.Spec.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{TopologyKey: corev1.LabelTopologyZone, WhenUnsatisfiable: corev1.ScheduleAnyway}}
		kc := &v1beta1.KafkaCluster{Spec: v1beta1.KafkaClusterSpec{Spreading: c.spreading}}
		RequireSpread(pod, kc, &inventory.Node{Claimed: []*inventory.Volume{{PVC: pvc}}}, c.workers, created.Add(c.age))
		var required []string
		for _, constraint := range pod.Spec.TopologySpreadConstraints[1:] {
			required = append(required, constraint.TopologyKey)
		}
		if !slices.Equal(required, c.want) {
			t.Errorf("%s: the Pod requires %v", name, required)
		}
	}
}

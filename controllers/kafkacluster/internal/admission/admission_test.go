package admission

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"k8s.io/utils/clock"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/snapshot/snapshottest"
	"koperator.dev/koperator/controllers/kafkacluster/internal/kube"
	"koperator.dev/koperator/internal/podtemplate"
)

// A PVC that returns does not have the annotation itself.
func TestStartScriptIsToldOfRetiredVoters(t *testing.T) {
	c := snapshottest.Running(t, snapshottest.Orders())
	c.PVC(100, "a").Annotations[v1beta1.AnnotationRetiredVoters] = "first second"
	s := c.Snapshot()
	checker := Checker{API: &kube.API{Cluster: s.Resource, Clock: clock.RealClock{}}, Inventory: s.Cluster, Namespace: func() (podtemplate.Namespace, error) { return podtemplate.Namespace{}, nil }}
	pod, err := checker.Render(s.Node(0), s.Node(0).Wanted.Pod)
	if err != nil {
		t.Fatal(err)
	}
	variables := desired.KafkaOf(pod).Env
	if !slices.Contains(variables, corev1.EnvVar{Name: "RETIRED_VOTERS", Value: "first second"}) {
		t.Errorf("the start script gets %v", variables)
	}
}

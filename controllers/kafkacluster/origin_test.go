package kafkacluster_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/controllers/kafkacluster/internal/report"
)

// loseAllVolumes deletes all Pods and PVCs, and returns the PVCs.
func (w *world) loseAllVolumes() []corev1.PersistentVolumeClaim {
	w.Helper()
	lost := w.allPVCs()
	w.Must(w.Client.DeleteAllOf(w, &corev1.PersistentVolumeClaim{}, client.InNamespace(w.Namespace)))
	w.Must(w.Client.DeleteAllOf(w, &corev1.Pod{}, client.InNamespace(w.Namespace), client.GracePeriodSeconds(0)))
	w.FinishClaims()
	w.Kafka.SetDown(true)
	w.Clock.Step(time.Minute)
	return lost
}

func (w *world) allPVCs() []corev1.PersistentVolumeClaim {
	w.Helper()
	list := &corev1.PersistentVolumeClaimList{}
	w.Must(w.Client.List(w, list, client.InNamespace(w.Namespace)))
	return list.Items
}

func (w *world) requireWaitsForVolumes() {
	w.Helper()
	w.DropStatus("orders")
	w.RestartManager()
	w.PassAndPlay(4)
	if pvcs := w.allPVCs(); len(pvcs) > 0 || w.Exists("orders-0", &corev1.Pod{}) {
		w.Fatalf("it starts again, with %d PVCs", len(pvcs))
	}
	ready, message := w.Condition("orders", v1beta1.ConditionReady), w.Cluster("orders").Status.Summary.Message
	if ready.Reason != report.ReasonAllVolumesLost || !strings.HasPrefix(message, "all PVCs are gone") {
		w.Fatalf("Ready is %+v, and the message %q", ready, message)
	}
}

func TestClusterWithoutVolumesStartsEmptyOnlyWithConsent(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.loseAllVolumes()
	w.requireWaitsForVolumes()

	w.acceptLoss()
	w.PassAndPlay(4)
	if harness.Environment(w.Pod("orders-0"), harness.InitialControllers) == "" {
		t.Error("the controller is not formatted as an initial voter, so no quorum would form")
	}
	w.Kafka.SetDown(false)
	w.PassAndPlay(3)
	if ready := w.Condition("orders", v1beta1.ConditionReady); ready.Status != metav1.ConditionTrue {
		t.Fatalf("after the consent, Ready is %+v", ready)
	}

	w.loseAllVolumes()
	w.requireWaitsForVolumes()
}

func TestAnAcceptedLossNamesTheRemainingPods(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Must(w.Client.DeleteAllOf(w, &corev1.PersistentVolumeClaim{}, client.InNamespace(w.Namespace)))
	for _, pvc := range w.allPVCs() {
		pvc.Finalizers = nil
		w.Must(w.Client.Update(w, &pvc))
	}
	w.Pass("orders")
	w.acceptLoss()
	w.Pass("orders")
	if message := w.Cluster("orders").Status.Summary.Message; !strings.Contains(message, "the loss is accepted. To start empty, delete the remaining Pods") {
		t.Errorf("the message is %q", message)
	}
}

func TestVolumesThatGoWhileTheClusterIsStopped(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = true })
	w.Cycles(4)
	w.loseAllVolumes()
	w.Must(w.Client.DeleteAllOf(w, &corev1.ConfigMap{}, client.InNamespace(w.Namespace)))
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = false })
	w.requireWaitsForVolumes()
}

// The PVCs that docs/repair.md creates for retained PersistentVolumes.
func TestRetainedVolumesAreReattached(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	id := w.Started().Status.ClusterID
	lost := w.loseAllVolumes()
	w.requireWaitsForVolumes()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = true })
	for _, old := range lost {
		pvc := &corev1.PersistentVolumeClaim{Spec: old.Spec, ObjectMeta: metav1.ObjectMeta{
			Name: old.Name, Namespace: old.Namespace, Labels: map[string]string{},
			Annotations: map[string]string{v1beta1.AnnotationClusterID: id, v1beta1.AnnotationQuorumEstablished: "true"},
		}}
		for _, label := range []string{v1beta1.LabelCluster, v1beta1.LabelNodeID, v1beta1.LabelVolume, v1beta1.LabelController} {
			if value := old.Labels[label]; value != "" {
				pvc.Labels[label] = value
			}
		}
		w.Must(w.Client.Create(w, pvc))
		w.PassAndPlay(1)
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = false })
	w.Kafka.SetDown(false)
	w.PassAndPlay(4)
	if ready := w.Condition("orders", v1beta1.ConditionReady); ready.Status != metav1.ConditionTrue {
		t.Fatalf("Ready is %+v", ready)
	}
	if voters := harness.Environment(w.Pod("orders-0"), harness.InitialControllers); voters != "" {
		t.Errorf("a blank volume would be formatted for the voters %s", voters)
	}
}

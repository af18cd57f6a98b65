package kafkacluster_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

// emptyNamespace does what deleting and recreating the namespace would, and applies the manifest again.
func (w *world) emptyNamespace() {
	w.Helper()
	kc := w.Cluster("orders")
	kc.Finalizers = nil
	w.Must(w.Client.Update(w, kc))
	w.Must(w.Client.Delete(w, kc))
	w.loseAllVolumes()
	for _, kind := range []client.Object{&corev1.ConfigMap{}, &corev1.Secret{}} {
		w.Must(w.Client.DeleteAllOf(w, kind, client.InNamespace(w.Namespace)))
	}
	w.bindVolumes()
	w.Must(w.Client.Create(w, w.Orders()))
}

func (w *world) allowReattachment() {
	w.Helper()
	kc := w.Cluster("orders")
	metav1.SetMetaDataAnnotation(&kc.ObjectMeta, inventory.AnnotationReattach, "true")
	w.Must(w.Client.Update(w, kc))
}

// passAndBind survives a crash of broker-manager.
func (w *world) passAndBind(passes int) {
	w.Helper()
	for range passes {
		if _, err := w.TryPass("orders"); w.Crash != nil && w.Crash.Happened {
			w.RestartManager()
		} else {
			w.Must(err)
		}
		w.bindVolumes()
		w.Play()
	}
}

// bindings says which PVC has which volume, and what a node needs to know about it.
func (w *world) bindings() (all []string) {
	for _, pvc := range w.allPVCs() {
		a := pvc.Annotations
		all = append(all, fmt.Sprint(pvc.Name, pvc.Spec.VolumeName, pvc.Labels, a[v1beta1.AnnotationClusterID], a[v1beta1.AnnotationFormatted],
			a[v1beta1.AnnotationInitialControllers], a[v1beta1.AnnotationAuthorizer], a[v1beta1.AnnotationMetadataLog]))
	}
	slices.Sort(all)
	return all
}

func (w *world) mustBeBack(before []string) {
	w.Helper()
	if after := w.bindings(); !slices.Equal(after, before) {
		w.Fatalf("the PVCs are\n%s\nand were\n%s", strings.Join(after, "\n"), strings.Join(before, "\n"))
	}
	w.mustHaveVolumes("orders", "Bound Retain")
	if ready := w.Condition("orders", v1beta1.ConditionReady); ready.Status != metav1.ConditionTrue {
		w.Fatalf("Ready is %+v", ready)
	}
	if voters := harness.Environment(w.Pod("orders-0"), harness.InitialControllers); voters != "" {
		w.Errorf("a blank volume would be formatted for the voters %s", voters)
	}
}

func TestReattachAfterTheNamespaceWasDeleted(t *testing.T) {
	t.Parallel()
	testenv.AtEveryCrash(t, func(t *testing.T, crash *testenv.Crash) string {
		w := newWorld(t)
		w.startRetained()
		before := w.bindings()
		w.emptyNamespace()
		w.Crash = crash
		w.RestartManager()
		w.passAndBind(4)
		message := w.Cluster("orders").Status.Summary.Message
		if len(w.allPVCs()) > 0 || !strings.Contains(message, inventory.AnnotationReattach+"=true") {
			t.Fatalf("there are %d PVCs, and the message is %q", len(w.allPVCs()), message)
		}
		if w.Exists("orders-ca", &corev1.Secret{}) {
			t.Error("a new CA is in the way of the saved one")
		}

		w.allowReattachment()
		w.passAndBind(3)
		w.Kafka.SetDown(false)
		w.passAndBind(4)
		w.mustBeBack(before)
		return ""
	})
}

func TestReattachVolumesThatAnEarlierClusterHasReserved(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startRetained()
	before := w.bindings()
	w.emptyNamespace()
	for _, pv := range w.persistentVolumes() {
		pv.Spec.ClaimRef.UID = ""
		w.Must(w.Client.Update(w, pv))
	}
	w.allowReattachment()
	w.passAndBind(4)
	w.Kafka.SetDown(false)
	w.passAndBind(4)
	w.mustBeBack(before)
}

func TestADeletedNamespaceRetainsItsVolumesAndReservesNone(t *testing.T) {
	testenv.NeedsAPIServer(t, "a terminating namespace")
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.allowReattachment()
	w.bindVolumes()
	w.RestartManager()
	w.Must(w.Client.Delete(w, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.Namespace}}))
	w.Must(w.Client.DeleteAllOf(w, &corev1.Pod{}, client.InNamespace(w.Namespace)))
	w.Repair()
	w.mustHaveVolumes("orders", "Bound Retain")
	w.loseAllVolumes()
	w.bindVolumes()
	w.Repair()
	w.bindVolumes()
	w.mustHaveVolumes("orders", "Released Retain")
}

func TestReattachNothingThatWasGivenUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startRetained()
	w.emptyNamespace()
	w.passAndBind(2)
	w.acceptLoss()
	w.passAndBind(4)
	w.Kafka.Edit(func(s *kafkafake.State) { s.ID = w.Cluster("orders").Status.ClusterID })
	w.Kafka.SetDown(false)
	w.passAndBind(4)
	w.mustHaveVolumes("orders", "Bound Retain, Released Retain")
	w.mustWarnOnce("PersistentVolumes that the cluster no longer uses (6)")

	second := w.bindings()
	w.emptyNamespace()
	w.allowReattachment()
	w.passAndBind(4)
	if got := w.bindings(); !slices.Equal(got, second) {
		t.Errorf("the PVCs are %v, want %v", got, second)
	}
}

func TestReattachTheNewerVolumeOfARebuiltNode(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startRetained()
	w.allowReattachment() // it must not undo the rebuild
	w.Must(w.Client.Delete(w, testenv.Get(w.World, harness.Claim102, &corev1.PersistentVolumeClaim{})))
	w.Remove(w.Pod("orders-102"))
	w.Kafka.Stop(102)
	w.FinishClaims()
	w.bindVolumes()
	w.passAndBind(3)
	w.Kafka.Start(102)
	w.passAndBind(3)
	w.mustHaveVolumes("orders-102", "Bound Retain, Released Retain")

	rebuilt := w.bindings()
	w.emptyNamespace()
	w.allowReattachment()
	w.passAndBind(4)
	if got := w.bindings(); !slices.Equal(got, rebuilt) {
		t.Errorf("the PVCs are %v, want %v", got, rebuilt)
	}
	w.mustHaveVolumes("orders-102", "Bound Retain, Released Retain")
}

// The steps of docs/repair.md for one deleted PVC.
func TestReattachOneReservedVolume(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startRetained()
	before := w.bindings()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { harness.OwnEntry(spec, 102).Paused = true })
	w.Must(w.Client.Delete(w, testenv.Get(w.World, harness.Claim102, &corev1.PersistentVolumeClaim{})))
	w.Remove(w.Pod("orders-102"))
	w.FinishClaims()
	w.passAndBind(2)
	for _, pv := range w.persistentVolumes() {
		if pv.Status.Phase == corev1.VolumeReleased {
			w.mustWarnOnce("kubectl patch pv " + pv.Name)
			pv.Spec.ClaimRef.UID = ""
			w.Must(w.Client.Update(w, pv))
		}
	}
	w.passAndBind(4)
	w.mustBeBack(before)
}

func TestReattachIsAdvisedBeforeAQuorumRecovery(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startRetained()
	controllers := []client.DeleteAllOfOption{client.InNamespace(w.Namespace), client.MatchingLabels{v1beta1.LabelController: "true"}, client.GracePeriodSeconds(0)}
	w.Must(w.Client.DeleteAllOf(w, &corev1.PersistentVolumeClaim{}, controllers...))
	w.Must(w.Client.DeleteAllOf(w, &corev1.Pod{}, controllers...))
	w.FinishClaims()
	w.bindVolumes()
	w.Pass("orders")
	if said := w.Condition("orders", v1beta1.ConditionSpecAccepted).Message; !strings.HasPrefix(said, "deleted PVCs have left their data") {
		t.Errorf("the status says %q", said)
	}
}

// The provisioner has yet to delete them.
func TestReattachNoPurgedVolume(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startRetained()
	w.emptyNamespace()
	for _, pv := range w.persistentVolumes() {
		pv.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimDelete
		w.Must(w.Client.Update(w, pv))
	}
	w.Pass("orders")
	if len(w.allPVCs()) == 0 {
		t.Errorf("the new cluster waits: %s", w.Cluster("orders").Status.Summary.Message)
	}
}

func TestReattachNoVolumeOfAnotherNamespace(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startRetained()
	w.emptyNamespace()
	w.allowReattachment()
	for _, pv := range w.persistentVolumes() {
		pv.Spec.ClaimRef.Namespace = "another"
		w.Must(w.Client.Update(w, pv))
	}
	w.PassAndPlay(3)
	for _, pvc := range w.allPVCs() {
		if pvc.Spec.VolumeName != "" {
			t.Errorf("PVC %s names %s", pvc.Name, pvc.Spec.VolumeName)
		}
	}
}

func TestReattachCannotBeMissedWhileTheListFails(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startRetained()
	w.emptyNamespace()
	w.interceptVolumes(func() error { return errors.New("timeout") })
	if _, err := w.TryPass("orders"); err == nil || len(w.allPVCs()) > 0 {
		t.Errorf("there are %d PVCs, and the error is %v", len(w.allPVCs()), err)
	}
}

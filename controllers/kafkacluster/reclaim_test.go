package kafkacluster_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/reclaim"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/testenv"
)

// bindVolumes plays the provisioner and the volume binder. New volumes get the policy Delete, and released ones with it are deleted.
func (w *world) bindVolumes() {
	w.Helper()
	claims := map[string]corev1.PersistentVolumeClaim{}
	for _, pvc := range w.allPVCs() {
		if pvc.Spec.VolumeName == "" {
			pv := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "pvc-" + string(pvc.UID)}, Spec: corev1.PersistentVolumeSpec{
				AccessModes: pvc.Spec.AccessModes, Capacity: pvc.Spec.Resources.Requests, PersistentVolumeReclaimPolicy: corev1.PersistentVolumeReclaimDelete,
				ClaimRef: &corev1.ObjectReference{Namespace: pvc.Namespace, Name: pvc.Name},
			}}
			pv.Spec.HostPath = &corev1.HostPathVolumeSource{Path: "/tmp/disk"}
			w.Must(w.Client.Create(w, pv))
			pvc.Spec.VolumeName = pv.Name
			w.Must(w.Client.Update(w, &pvc))
		}
		claims[pvc.Spec.VolumeName] = pvc
	}
	for _, pv := range w.persistentVolumes() {
		pvc, isClaimed := claims[pv.Name]
		if isClaimed && pv.Spec.ClaimRef.UID == "" {
			pv.Spec.ClaimRef.UID = pvc.UID
			w.Must(w.Client.Update(w, pv))
		}
		phase := corev1.VolumeReleased
		switch pv.Spec.ClaimRef.UID {
		case "":
			phase = corev1.VolumeAvailable
		case pvc.UID:
			phase = corev1.VolumeBound
		}
		w.ChangeStatus(pv, func() { pv.Status.Phase = phase })
		if phase == corev1.VolumeReleased && pv.Spec.PersistentVolumeReclaimPolicy == corev1.PersistentVolumeReclaimDelete {
			pv.Finalizers = nil
			w.Must(w.Client.Update(w, pv))
			w.Must(w.Client.Delete(w, pv))
		}
	}
}

func (w *world) persistentVolumes() (ours []*corev1.PersistentVolume) {
	w.Helper()
	list := &corev1.PersistentVolumeList{}
	w.Must(w.Client.List(w, list))
	for i := range list.Items {
		if ref := list.Items[i].Spec.ClaimRef; ref != nil && ref.Namespace == w.Namespace {
			ours = append(ours, &list.Items[i])
		}
	}
	return ours
}

// volumesOf describes the PersistentVolumes whose PVCs have a prefix, such as "Bound Retain, Released Retain".
func (w *world) volumesOf(prefix string) string {
	w.Helper()
	var states []string
	for _, pv := range w.persistentVolumes() {
		if strings.HasPrefix(pv.Spec.ClaimRef.Name, prefix) {
			states = append(states, fmt.Sprint(pv.Status.Phase, " ", pv.Spec.PersistentVolumeReclaimPolicy))
		}
	}
	slices.Sort(states)
	return strings.Join(slices.Compact(states), ", ")
}

func (w *world) mustHaveVolumes(prefix, want string) {
	w.Helper()
	if got := w.volumesOf(prefix); got != want {
		w.Fatalf("the volumes of %s are %q, want %q", prefix, got, want)
	}
}

// startRetained starts a cluster, whose volumes broker-manager first sees after a restart, as in an upgrade.
func (w *world) startRetained() *v1beta1.KafkaCluster {
	w.Helper()
	kc := w.Started()
	w.bindVolumes()
	w.RestartManager()
	w.PassUntilIdle("orders")
	w.mustHaveVolumes("orders", "Bound Retain")
	return kc
}

// interceptVolumes calls a function before each request about PersistentVolumes, which fails if that returns an error.
func (w *world) interceptVolumes(before func() error) {
	check := func(obj any, request func() error) error {
		if kind := fmt.Sprintf("%T", obj); strings.TrimSuffix(kind, "List") == "*v1.PersistentVolume" {
			if err := before(); err != nil {
				return err
			}
		}
		return request()
	}
	funcs := interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
			return check(obj, func() error { return c.Get(ctx, key, obj, opts...) })
		},
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			return check(list, func() error { return c.List(ctx, list, opts...) })
		},
		Patch: func(ctx context.Context, c client.WithWatch, obj client.Object, patch client.Patch, opts ...client.PatchOption) error {
			return check(obj, func() error { return c.Patch(ctx, obj, patch, opts...) })
		},
	}
	w.Intercept(funcs)
	w.Reconciler.Reader = w.Reconciler.Client
}

func TestRetainedVolumesCostNoRequests(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startRetained()
	requests := 0
	w.interceptVolumes(func() error { requests++; return nil })
	w.PassAndPlay(3)
	if requests != 0 {
		t.Errorf("idle passes send %d requests", requests)
	}
	w.Clock.Step(time.Hour)
	w.Repair()
	if requests != 1 {
		t.Errorf("checking all volumes again takes %d requests", requests)
	}
}

func TestRetainedVolumeOfARemovedBrokerIsFreed(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startRetained()
	w.Edit("orders", harness.DropNode(102))
	w.Cycles(8)
	w.bindVolumes()
	w.mustHaveVolumes("orders-102", "")
	w.mustHaveVolumes("orders", "Bound Retain")
}

func TestRetainedVolumesGetTheirOwnPolicyBackUnderDelete(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.bindVolumes()
	for _, pv := range w.persistentVolumes() {
		if pv.Spec.ClaimRef.Name == harness.Claim102 {
			pv.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimRetain
			w.Must(w.Client.Update(w, pv))
		}
	}
	w.Repair()
	w.mustHaveVolumes("orders", "Bound Retain")

	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.VolumeDeletionPolicy = v1beta1.DeleteVolumes })
	w.Repair() // the PVCs get their owner
	w.Must(w.Client.Delete(w, w.Cluster("orders")))
	w.Repair()
	w.mustHaveVolumes("orders-101", "Bound Delete")
	w.mustHaveVolumes("orders-102", "Bound Retain")
	for _, pv := range w.persistentVolumes() {
		if len(pv.Labels)+len(pv.Annotations) > 0 {
			t.Errorf("%s keeps %v and %v", pv.Spec.ClaimRef.Name, pv.Labels, pv.Annotations)
		}
	}
}

func TestRetainedVolumeOfAReplacedPVCIsFreedWithIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startRetained()
	pvc := testenv.Get(w.World, harness.Claim102, &corev1.PersistentVolumeClaim{})
	delete(pvc.Labels, v1beta1.LabelVolume)
	pvc.Annotations[v1beta1.AnnotationReplaced] = "2027-01-01T00:00:00Z"
	w.Must(w.Client.Update(w, pvc))
	w.Repair()
	w.mustHaveVolumes("orders-102", "Bound Delete")
}

func TestRetainedOnlyIfTheVolumeNamesThePVC(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.bindVolumes()
	for _, pv := range w.persistentVolumes() {
		pv.Spec.ClaimRef.UID = "another"
		w.Must(w.Client.Update(w, pv))
	}
	w.Repair()
	w.mustHaveVolumes("orders", "Bound Delete")
}

func TestRetainedVolumesNeedAPermission(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.interceptVolumes(func() error {
		return apierrors.NewForbidden(corev1.Resource("persistentvolumes"), "", errors.New("no role allows it"))
	})
	w.Started()
	w.bindVolumes()
	w.PassUntilIdle("orders")
	if message := w.Cluster("orders").Status.Summary.Message; !strings.Contains(message, "bind the ClusterRole koperator-broker-manager-volumes") {
		t.Errorf("the message is %q", message)
	}
	w.Edit("orders", harness.DropNode(102))
	w.Cycles(8)
	if w.Exists(harness.Claim102, &corev1.PersistentVolumeClaim{}) {
		t.Error("the broker is not removed")
	}

	w.Reconciler.Client = w.Program()
	w.Reconciler.Reader = w.Client
	w.Clock.Step(time.Hour)
	w.PassUntilIdle("orders")
	if pv := w.persistentVolumes(); !slices.ContainsFunc(pv, func(pv *corev1.PersistentVolume) bool { return pv.Labels[reclaim.LabelNamespace] == w.Namespace }) {
		t.Error("with the permission, no volume is retained")
	}
	if message := w.Cluster("orders").Status.Summary.Message; strings.Contains(message, "ClusterRole") {
		t.Errorf("with the permission, the message is %q", message)
	}
}

func TestMessageOffersTheRetainedVolumesOfDeletedPVCs(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startRetained()
	w.Kafka.AddTopic("clicks", 1, []int32{100, 101, 102})
	w.passAndBind(2)
	for name, id := range map[string]int32{"orders-100": 100, "orders-101": 101, "orders-102": 102} {
		w.Must(w.Client.Delete(w, testenv.Get(w.World, name+"-a", &corev1.PersistentVolumeClaim{})))
		w.Remove(w.Pod(name))
		w.Kafka.Stop(id)
	}
	w.FinishClaims()
	w.bindVolumes()
	w.passAndBind(5)
	if message := w.headline(); !strings.HasSuffix(message, `{"claimRef": {"uid": null}}}'`) {
		t.Errorf("MESSAGE is %q", message)
	}
}

func TestOnlyReplicaWaitsForItsRetainedVolume(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startRetained()
	w.Kafka.AddTopic("clicks", 1, []int32{102})
	w.passAndBind(2)
	w.Must(w.Client.Delete(w, testenv.Get(w.World, harness.Claim102, &corev1.PersistentVolumeClaim{})))
	w.Remove(w.Pod("orders-102"))
	w.Kafka.Stop(102)
	w.FinishClaims()
	w.passAndBind(5)
	w.mustHaveVolumes("orders-102", "Released Retain")
	w.requireHeadline("kubectl patch pv")
}

package kafkacluster_test

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster/internal/certificates"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/testenv"
)

// teams returns the value of the label team on every object of the cluster.
func (w *world) teams() map[string]string {
	teams := map[string]string{}
	for _, list := range []client.ObjectList{
		&corev1.PodList{}, &corev1.ConfigMapList{}, &corev1.SecretList{}, &corev1.PersistentVolumeClaimList{}, &corev1.ServiceList{},
		&corev1.ServiceAccountList{}, &policyv1.PodDisruptionBudgetList{}, &networkingv1.NetworkPolicyList{},
	} {
		w.Must(w.Client.List(w, list, client.InNamespace(w.Namespace), client.HasLabels{v1beta1.LabelCluster}))
		w.Must(harness.EachItem(list, func(obj client.Object) { teams[harness.KindAndName(obj)] = obj.GetLabels()["team"] }))
	}
	return teams
}

func team(name v1beta1.LabelValue) *v1beta1.Metadata {
	if name == "" {
		return nil
	}
	return &v1beta1.Metadata{Labels: map[string]v1beta1.LabelValue{"team": name}}
}

func TestCommonMetadataChangesWithoutARestart(t *testing.T) {
	testenv.NeedsAPIServer(t, "it knows which fields of a Pod or PVC may change")
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.CommonMetadata = team("payments")
	w.Start(kc)
	before := w.Pods()
	for _, name := range []v1beta1.LabelValue{"payments", "billing", ""} {
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.CommonMetadata = team(name) })
		w.Clock.Step(certificates.RenewInterval)
		w.Cycles(2)
		for object, has := range w.teams() {
			if has != string(name) {
				t.Errorf("%s has the team %q instead of %q", object, has, name)
			}
		}
	}
	if restarted := w.Replaced(before); len(restarted) > 0 {
		t.Errorf("%v were restarted", restarted)
	}
}

func TestVolumeHasItsOwnMetadataAndAttributes(t *testing.T) {
	testenv.NeedsAPIServer(t, "it knows which fields of a Pod or PVC may change")
	t.Parallel()
	w := newWorld(t)
	w.Started()
	before := w.Pods()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.CommonMetadata, spec.NodeGroups[1].Volumes[0].Metadata = team("payments"), team("storage")
		harness.OwnEntry(spec, 102).Volumes = []v1beta1.Volume{{Name: harness.VolumeA, VolumeAttributesClassName: new("fast")}}
	})
	w.Cycles(2)
	for name, want := range map[string]string{"orders-0-metadata": "payments ", "orders-101-a": "storage ", "orders-102-a": "storage fast"} {
		pvc := testenv.Get(w.World, name, &corev1.PersistentVolumeClaim{})
		if got := pvc.Labels["team"] + " " + ptr.Deref(pvc.Spec.VolumeAttributesClassName, ""); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
	if restarted := w.Replaced(before); len(restarted) > 0 {
		t.Errorf("%v were restarted", restarted)
	}
}

func TestRecommendedLabelsOfATemplateArriveInPlace(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	before := w.Pods()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.PodTemplate = &runtime.RawExtension{Raw: []byte(`{"metadata":{"labels":{"app.kubernetes.io/part-of":"shop"}}}`)}
	})
	w.Cycles(2)
	if has := w.Pod("orders-100").Labels; has["app.kubernetes.io/part-of"] != "shop" || len(w.Replaced(before)) > 0 {
		t.Errorf("got %v, and %v were restarted", has, w.Replaced(before))
	}
}

// Velero restores a Pod with its annotations and without its owner, and the scheduler places it again.
func TestRestoredPodIsAdoptedAndGetsItsRack(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.RackAwareness = &v1beta1.RackAwareness{}
	w.Start(kc)
	pod := w.Pod("orders-100")
	pod.OwnerReferences, pod.Annotations[v1beta1.AnnotationNode] = nil, "in-the-old-cluster"
	w.Must(w.Client.Update(w, pod))
	w.Pass("orders")
	if !metav1.IsControlledBy(w.Pod("orders-100"), kc) {
		t.Error("the Pod has no owner")
	}
	if why := w.NodeStatus("orders", 100).RestartReason; !strings.Contains(why, "rack of another worker node") {
		t.Errorf("its restart reason is %q", why)
	}
}

func TestTemplateAndCommonMetadataDoNotFight(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.CommonMetadata = &v1beta1.Metadata{Labels: map[string]v1beta1.LabelValue{"app.kubernetes.io/part-of": "all"}}
	w.Start(kc)
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.PodTemplate = &runtime.RawExtension{Raw: []byte(`{"metadata":{"labels":{"app.kubernetes.io/part-of":"shop"}}}`)}
	})
	w.Cycles(2)
	before := w.Pod("orders-100").ResourceVersion
	if w.Pass("orders"); w.Pod("orders-100").ResourceVersion != before {
		t.Error("each pass writes the Pod")
	}
}

package kafkacluster_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/compare"
	"koperator.dev/koperator/internal/podtemplate"
	"koperator.dev/koperator/internal/testenv"
)

// mutatePods installs a MutatingAdmissionPolicy with these JSON patches, and waits until it is in force.
func (w *world) mutatePods(onResize bool, patches string) {
	w.Helper()
	rules := `{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}`
	if onResize {
		rules += `, {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods/resize]}`
	}
	for kind, spec := range map[string]string{
		"MutatingAdmissionPolicyBinding": "policyName: " + w.Namespace,
		"MutatingAdmissionPolicy": fmt.Sprintf(`reinvocationPolicy: Never, mutations: [{patchType: JSONPatch, jsonPatch: {expression: %q}}],
 matchConstraints: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %s}}, resourceRules: [%s]}`, "["+patches+"]", w.Namespace, rules),
	} {
		obj := &unstructured.Unstructured{}
		w.Must(yaml.Unmarshal(fmt.Appendf(nil, "{apiVersion: admissionregistration.k8s.io/v1, kind: %s, metadata: {name: %s}, spec: {%s}}", kind, w.Namespace, spec), obj))
		err := w.Client.Create(w, obj)
		if meta.IsNoMatchError(err) || apierrors.IsNotFound(err) {
			w.Skip("this API server has no MutatingAdmissionPolicy: `make test-full PART=kubernetes` runs this test")
		}
		w.Must(err)
	}
	var err error
	for range 300 {
		probe := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "probe", Namespace: w.Namespace}}
		probe.Spec.Containers = []corev1.Container{{Name: "a", Image: "a", Resources: corev1.ResourceRequirements{Requests: memoryOf("1Mi")}}}
		w.Must(compare.Convert(podtemplate.PodSecurity(1), &probe.Spec.SecurityContext))
		w.Must(compare.Convert(podtemplate.ContainerSecurity(), &probe.Spec.Containers[0].SecurityContext))
		if err = w.Client.Create(w, probe, client.DryRunAll); err == nil && !probe.Spec.Containers[0].Resources.Requests.Cpu().IsZero() {
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
	w.Fatalf("the policy is not in force: %v", err)
}

func memoryOf(amount string) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(amount)}
}

func (w *world) mustWarnOnce(parts ...string) {
	w.Helper()
	for _, part := range parts {
		if said := w.Condition("orders", v1beta1.ConditionSpecAccepted).Message; strings.Count(said, part) != 1 {
			w.Errorf("want %q once in %q", part, said)
		}
	}
}

const raiseCPU = `JSONPatch{op: "add", path: "/spec/containers/0/resources/requests/cpu", value: "3"}`

func TestAdmissionRaisesCPU(t *testing.T) {
	testenv.NeedsAPIServer(t, "admission policies")
	t.Parallel()
	for onResize, resized := range map[bool]string{true: "3 20Gi", false: "2 20Gi"} {
		t.Run(fmt.Sprint("on resize ", onResize), func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.mutatePods(onResize, raiseCPU)
			worker := testenv.Get(w.World, w.Node("zone-a"), &corev1.Node{})
			w.ChangeStatus(worker, func() {
				worker.Status.Allocatable = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("8"), corev1.ResourceMemory: resource.MustParse("64Gi")}
			})
			kc := w.Orders()
			harness.Requests("1", "16Gi", 101, 102)(&kc.Spec)
			w.Start(kc)
			w.MustRequest("orders-102", "3 16Gi")
			w.mustWarnOnce("cpu 3/100, memory 16Gi/0 instead of cpu 1/100")
			for _, step := range [][2]string{{"1", "3 20Gi"}, {"2", resized}} {
				w.Edit("orders", harness.Requests(step[0], "20Gi", 102))
				w.MustStop("")
				w.RestartManager()
				w.MustStop("")
				w.MustRequest("orders-102", step[1])
				if told := w.Told("Resized"); len(told) != 1 {
					t.Errorf("want one resize, got %v", told)
				}
			}
		})
	}
}

func TestAdmissionInjectsASidecarAndNdots(t *testing.T) {
	testenv.NeedsAPIServer(t, "admission policies")
	t.Parallel()
	w := newWorld(t)
	w.mutatePods(false, raiseCPU+`, JSONPatch{op: "add", path: "/spec/containers/-", value: {"name": dyn("mesh"), "image": dyn("mesh"),
			"securityContext": dyn({"allowPrivilegeEscalation": dyn(false), "capabilities": dyn({"drop": ["ALL"]})})}},
		JSONPatch{op: "add", path: "/spec/dnsConfig", value: {"options": [{"name": "ndots", "value": "1"}]}}`)
	w.Started()
	w.MustStop("")
	w.mustWarnOnce("keeps the changes", "container mesh", "ndots:1")
	if got := w.Pod("orders-100").Annotations["kubectl.kubernetes.io/default-container"]; got != "kafka" {
		t.Errorf("the default container is %q", got)
	}
}

func TestAdmissionLimitsMemoryBelowTheHeap(t *testing.T) {
	testenv.NeedsAPIServer(t, "a LimitRange")
	t.Parallel()
	w := newWorld(t)
	w.LimitContainers(corev1.LimitRangeItem{Default: memoryOf("512Mi"), Min: memoryOf("300Mi")})
	kc := w.Orders()
	kc.Spec.Metrics = &v1beta1.Metrics{} // its init container needs less than the minimum
	w.Start(kc)
	w.MustRequest("orders-102", "100m 512Mi")
	w.mustWarnOnce("heap of 1Gi leaves too little of the memory limit of 512Mi: set")
	for _, step := range [][2]string{{"2Gi", ""}, {"256Mi", "orders-102"}} {
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
			harness.OwnEntry(spec, 102).JVM = &v1beta1.JVM{Heap: new(resource.MustParse(step[0]))}
		})
		w.MustStop(step[1])
		if step[1] == "" && !strings.Contains(w.BlockedBy("restart of broker 102").Message, "heap of 2Gi") {
			t.Errorf("status says %+v", w.Cluster("orders").Status.BlockedBy)
		}
	}
}

func TestAdmissionAssignsIDsOnlyToNewClusters(t *testing.T) {
	t.Parallel()
	for _, isNew := range []bool{true, false} {
		w := newWorld(t)
		if isNew {
			w.PlayOpenShift()
		}
		w.Started()
		w.PlayOpenShift()
		w.RestartManager()
		w.MustStop("")
		for _, name := range []string{"orders-0", "orders-100"} {
			w.Replace(name)
		}
		for name := range w.Pods() {
			if s := w.Pod(name).Spec.SecurityContext; (s.RunAsUser == nil) != isNew || (s.FSGroup == nil) != isNew || !*s.RunAsNonRoot {
				t.Errorf("new cluster: %v, and %s has %v", isNew, name, s)
			}
		}
	}
}

func TestDefaultRegistryArrivesWithTheNextPod(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	before := w.Pods()
	w.RestartManager()
	w.Reconciler.DefaultRegistry = "registry.example.com/mirror/"
	if w.MustStop(""); !maps.Equal(before, w.Pods()) {
		t.Fatal("the flag restarts nodes")
	}
	w.Remove(w.Pod("orders-100"))
	w.Pass("orders")
	w.MustRequest("orders-100", "100m 1408Mi")
	pod := w.RefuseImage("orders-100", "ImagePullBackOff", "not found")
	if got := harness.ImagesOf(pod) + " " + desired.HeapOf(pod); got != "registry.example.com/mirror/kafka:4.3.1 -Xms1024m -Xmx1024m" {
		t.Errorf("the next Pod has %s", got)
	}
	if w.MustStop(""); w.Pod("orders-100").UID != pod.UID {
		t.Error("a Pod is replaced by one with the same image")
	}
}

func TestAdmissionOfANewLimitRangeHoldsTheRestart(t *testing.T) {
	testenv.NeedsAPIServer(t, "a LimitRange")
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.LimitContainers(corev1.LimitRangeItem{Default: memoryOf("512Mi")})
	w.RequestRestart("orders-102")
	w.MustStop("")
	if b := w.BlockedBy("restart of broker 102"); !strings.Contains(b.Message, "memory limit of 512Mi") {
		t.Errorf("got %+v", b)
	}
}

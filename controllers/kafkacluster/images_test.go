package kafkacluster_test

import (
	"maps"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/testenv"
)

// downgrade gives a node the image and the reporter's single address that commit d68fc8cf gave it.
func (w *world) downgrade(name string) {
	w.Helper()
	pod, config := w.Pod(name), testenv.Get(w.World, name, &corev1.ConfigMap{})
	pod.Spec.Containers[0].Image = "apache/kafka:4.3.1"
	delete(pod.Annotations, v1beta1.AnnotationDefaultImages)
	w.Must(w.Client.Update(w, pod))
	config.Data[desired.PropertiesKey] = strings.ReplaceAll(config.Data[desired.PropertiesKey], ",orders-bootstrap."+w.Namespace+".svc:9091", "")
	w.Must(w.Client.Update(w, config))
}

func TestNewDefaultsArriveWithTheNextPod(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.Metrics, kc.Spec.CruiseControl = &v1beta1.Metrics{}, &v1beta1.CruiseControl{Image: "cc"}
	w.Start(kc)
	for name := range w.Pods() {
		w.downgrade(name)
	}
	before := w.Pods()
	w.RestartManager()
	w.Reconciler.JMXExporterImage = "jmx-exporter:next"
	w.PassUntilIdle("orders")
	if rollout := w.Cluster("orders").Status.Summary.Rollout; rollout != "" || !maps.Equal(before, w.Pods()) {
		t.Fatalf("the upgrade restarts nodes: %s", rollout)
	}
	w.Replace("orders-100")
	if got := harness.ImagesOf(w.Pod("orders-100")); got != "cc jmx-exporter:next docker.io/apache/kafka:4.3.1" {
		t.Errorf("the next Pod has the images %s", got)
	}
	if got := w.File("orders-100")["cruise.control.metrics.reporter.bootstrap.servers"]; !strings.Contains(got, ",orders-bootstrap.") {
		t.Errorf("its reporter has the addresses %s", got)
	}
}

// After an upgrade to CRI-O 1.34, a Pod with a short image name never starts again.
func TestPodWithoutImageIsReplacedOnlyForOtherDefaults(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	pod := w.RefuseImage("orders-100", "ImageInspectError", "short name")
	pod.Spec.Containers[0].Image = "mirror.example.com/apache/kafka:4.3.1" // as a webhook would
	w.Must(w.Client.Update(w, pod))
	w.PassUntilIdle("orders")
	if message := w.Cluster("orders").Status.Summary.Message; w.Pods()[pod.Name] != pod.UID || !strings.Contains(message, "short name") {
		t.Fatalf("the Pod is replaced by one that is no better, or the message lacks the cause: %s", message)
	}
	w.downgrade(pod.Name)
	w.Pass("orders")
	w.Play()
	w.Pass("orders")
	if got := harness.ImagesOf(w.Pod(pod.Name)); got != "docker.io/apache/kafka:4.3.1" {
		t.Errorf("the Pod has the image %s", got)
	}
}

// A runtime may resolve only short names to a mirror. Naming the image that way leaves the intent as it is.
func TestPodWithoutImageGetsTheShortNameFromTheSpec(t *testing.T) {
	t.Parallel()
	const name, short = "orders-100", "apache/kafka:4.3.1"
	w := newWorld(t)
	w.Started()
	w.RefuseImage(name, "ImagePullBackOff", "docker.io is unreachable")
	w.PassUntilIdle("orders")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Image = short })
	w.Pass("orders")
	w.Play()
	w.Pass("orders")
	if got := harness.ImagesOf(w.Pod(name)); got != short {
		t.Errorf("the Pod has the image %s", got)
	}
}

func TestMetricsWithoutAnyImage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Reconciler.JMXExporterImage = ""
	w.Started()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Metrics = &v1beta1.Metrics{} })
	w.Pass("orders")
	c := w.Condition("orders", v1beta1.ConditionSpecAccepted)
	if c.Status != metav1.ConditionFalse || !strings.Contains(c.Message, "set spec.metrics.image") || len(w.Stopping()) > 0 {
		t.Errorf("got %+v, and %v stop", c, w.Stopping())
	}
}

// A namespace that was copied from OpenShift has its annotation, but nothing assigns IDs.
func TestImageWithANamedUserStartsAfterTheAdvice(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.PlayOpenShift()
	w.Create(w.Orders())
	w.Pass("orders") // PVCs
	w.Pass("orders") // Pods
	refuse := func() {
		w.Play()
		for name := range w.Pods() {
			if w.Pod(name).Spec.SecurityContext.RunAsUser == nil {
				w.RefuseImage(name, "CreateContainerConfigError", "container has runAsNonRoot and image has non-numeric user (appuser), cannot verify user is non-root")
			}
		}
	}
	refuse()
	w.Pass("orders")
	if message := w.Cluster("orders").Status.Summary.Message; !strings.Contains(message, "set podTemplate.spec.securityContext.runAsUser to 1001") {
		t.Errorf("the message lacks the fix: %s", message)
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.PodTemplate = &runtime.RawExtension{Raw: []byte(`{"spec": {"securityContext": {"runAsUser": 1001}}}`)}
	})
	for range 2 * len(w.Pods()) {
		w.Pass("orders")
		refuse()
	}
	for name := range w.Pods() {
		if s := w.Pod(name).Spec.SecurityContext; s.RunAsUser == nil || s.FSGroup == nil {
			t.Errorf("%s has %v", name, s)
		}
	}
}

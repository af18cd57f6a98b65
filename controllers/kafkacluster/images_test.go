package kafkacluster

import (
	"maps"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/testenv"
)

func imagesOf(pod *corev1.Pod) string {
	var images []string
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		images = append(images, c.Image)
	}
	return strings.Join(images, " ")
}

// downgrade gives a node the image and the reporter's single address that commit d68fc8cf gave it.
func (w *world) downgrade(name string) {
	w.Helper()
	pod, config := w.pod(name), testenv.Get(w.World, name, &corev1.ConfigMap{})
	pod.Spec.Containers[0].Image = "apache/kafka:4.3.1"
	delete(pod.Annotations, v1beta1.AnnotationDefaultImages)
	w.Must(w.Client.Update(w, pod))
	config.Data[desired.PropertiesKey] = strings.ReplaceAll(config.Data[desired.PropertiesKey], ",orders-bootstrap."+w.Namespace+".svc:9091", "")
	w.Must(w.Client.Update(w, config))
}

// refuseImage plays a kubelet that cannot get Kafka's image.
func (w *world) refuseImage(name, reason, message string) *corev1.Pod {
	w.Helper()
	pod := w.pod(name)
	w.ChangeStatus(pod, func() {
		pod.Status.Conditions = nil
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
			Name: desired.KafkaContainer, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}},
		}}
	})
	w.stopInKafka(name)
	return pod
}

func TestNewDefaultsArriveWithTheNextPod(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.orders()
	kc.Spec.Metrics, kc.Spec.CruiseControl = &v1beta1.Metrics{}, &v1beta1.CruiseControl{Image: "cc"}
	w.start(kc)
	for name := range w.pods() {
		w.downgrade(name)
	}
	before := w.pods()
	w.restart()
	w.r.JMXExporterImage = "jmx-exporter:next"
	w.passUntilIdle("orders")
	if rollout := w.Cluster("orders").Status.Summary.Rollout; rollout != "" || !maps.Equal(before, w.pods()) {
		t.Fatalf("the upgrade restarts nodes: %s", rollout)
	}
	w.replace("orders-100")
	if got := imagesOf(w.pod("orders-100")); got != "cc jmx-exporter:next docker.io/apache/kafka:4.3.1" {
		t.Errorf("the next Pod has the images %s", got)
	}
	if got := w.file("orders-100")["cruise.control.metrics.reporter.bootstrap.servers"]; !strings.Contains(got, ",orders-bootstrap.") {
		t.Errorf("its reporter has the addresses %s", got)
	}
}

// After an upgrade to CRI-O 1.34, a Pod with a short image name never starts again.
func TestPodWithoutImageIsReplacedOnlyForOtherDefaults(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	pod := w.refuseImage("orders-100", "ImageInspectError", "short name")
	pod.Spec.Containers[0].Image = "mirror.example.com/apache/kafka:4.3.1" // as a webhook would
	w.Must(w.Client.Update(w, pod))
	w.passUntilIdle("orders")
	if message := w.Cluster("orders").Status.Summary.Message; w.pods()[pod.Name] != pod.UID || !strings.Contains(message, "short name") {
		t.Fatalf("the Pod is replaced by one that is no better, or the message lacks the cause: %s", message)
	}
	w.downgrade(pod.Name)
	w.pass("orders")
	w.play()
	w.pass("orders")
	if got := imagesOf(w.pod(pod.Name)); got != "docker.io/apache/kafka:4.3.1" {
		t.Errorf("the Pod has the image %s", got)
	}
}

// A runtime may resolve only short names to a mirror. Naming the image that way leaves the intent as it is.
func TestPodWithoutImageGetsTheShortNameFromTheSpec(t *testing.T) {
	t.Parallel()
	const name, short = "orders-100", "apache/kafka:4.3.1"
	w := newWorld(t)
	w.started()
	w.refuseImage(name, "ImagePullBackOff", "docker.io is unreachable")
	w.passUntilIdle("orders")
	w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Image = short })
	w.pass("orders")
	w.play()
	w.pass("orders")
	if got := imagesOf(w.pod(name)); got != short {
		t.Errorf("the Pod has the image %s", got)
	}
}

func TestMetricsWithoutAnyImage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.r.JMXExporterImage = ""
	w.started()
	w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Metrics = &v1beta1.Metrics{} })
	w.pass("orders")
	c := w.condition("orders", v1beta1.ConditionSpecAccepted)
	if c.Status != metav1.ConditionFalse || !strings.Contains(c.Message, "set spec.metrics.image") || len(w.stopping()) > 0 {
		t.Errorf("got %+v, and %v stop", c, w.stopping())
	}
}

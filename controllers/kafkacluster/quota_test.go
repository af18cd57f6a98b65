package kafkacluster_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/testenv"
)

func addShipper(resources string) func(*v1beta1.KafkaClusterSpec) {
	return func(spec *v1beta1.KafkaClusterSpec) {
		harness.OwnEntry(spec, 102).PodTemplate = &runtime.RawExtension{Raw: []byte(`{"spec": {"containers": [{"name": "shipper", "image": "shipper", "resources": ` + resources + `,
			"securityContext": {"allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}}}]}}`)}
	}
}

func (w *world) previewHold(id int32) string {
	w.Helper()
	preview, err := kafkacluster.PreviewOf(w, w.Client, w.Clock, w.Cluster("orders"))
	w.Must(err)
	for _, n := range preview.Nodes {
		if n.ID == id {
			return n.Held
		}
	}
	return ""
}

func TestSidecarHasToFitTheQuota(t *testing.T) {
	testenv.NeedsAPIServer(t, "a ResourceQuota")
	t.Parallel()
	w := newWorld(t)
	w.StartSized(harness.Requests("1", "4Gi", 102))
	w.ExhaustQuota(corev1.ResourceRequestsMemory, "40Gi")
	w.leaveRoom("32Mi")
	for resources, want := range map[string]string{`{"limits": {"memory": "64Mi"}}`: "exceeded quota team", `{}`: "shipper"} {
		w.Edit("orders", addShipper(resources))
		w.MustStop("")
		if b := w.BlockedBy("restart of broker 102"); !strings.Contains(b.Message, want) {
			t.Errorf("with %s, the status says %+v", resources, b)
		}
		if held := w.previewHold(102); !strings.Contains(held, want) {
			t.Errorf("with %s, the preview says %q", resources, held)
		}
	}

	w.Edit("orders", addShipper(`{"limits": {"memory": "32Mi"}}`))
	if held := w.previewHold(102); held != "" {
		t.Errorf("the preview says %q", held)
	}
	w.MustStop("orders-102")
}

// Another Pod takes the room while the broker stops.
func TestPreviousPodReturnsAfterAQuotaRefusal(t *testing.T) {
	testenv.NeedsAPIServer(t, "a ResourceQuota")
	t.Parallel()
	w := newWorld(t)
	w.StartSized(harness.Requests("1", "4Gi", 102))
	w.Edit("orders", harness.Requests("1", "8Gi", 102))
	w.MustStop("orders-102")
	w.ExhaustQuota(corev1.ResourceRequestsMemory, "40Gi")
	w.leaveRoom("5Gi")
	w.Remove(w.Pod("orders-102"))
	w.StopInKafka("orders-102")
	_, _ = w.TryPass("orders")
	if w.Exists("orders-102", &corev1.Pod{}) {
		t.Fatal("the change is given up while the quota may still count the deleted Pod")
	}
	if waits := w.Waits(); strings.Contains(waits, "is being created") {
		t.Errorf("the status says %s", waits)
	}

	w.Clock.Step(time.Minute)
	w.Pass("orders")
	w.MustRequest("orders-102", "1 4Gi")
	w.Play()
	w.StartInKafka("orders-102")

	w.leaveRoom("5Gi") // the prediction says that it fits, as it did before
	w.PassElections()
	w.MustStop("")
	if b := w.BlockedBy("restart of broker 102"); !strings.Contains(b.Message, "exceeded quota: team") {
		t.Errorf("the status says %+v", b)
	}
	w.Clock.Step(time.Hour)
	w.MustStop("orders-102")
}

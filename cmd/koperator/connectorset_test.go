package main

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/connect"
	"koperator.dev/koperator/internal/testenv/mockconnect"
)

func (w *onCall) createSet() *v1beta1.KafkaConnectorSet {
	set := &v1beta1.KafkaConnectorSet{}
	w.create(set, `{metadata: {name: cdc, finalizers: [%s]}, spec: {clusterRef: {name: orders}, version: 4.3.1, config: {a.setting: leak-worker-setting},
  connectors: [{name: runs, class: a.B, config: {api.token: leak-token}}, {name: stopped, class: a.B, state: Stopped}]}}`, v1beta1.FinalizerConnectorSet)
	return set
}

func (w *onCall) runWorker(kubelet int32, isReady corev1.ConditionStatus) {
	pod := &corev1.Pod{}
	w.create(pod, `{metadata: {name: cdc-worker-0, labels: {%s: cdc}, annotations: {kafka.koperator.dev/worker.properties: a.setting=leak-earlier-setting}},
  spec: {nodeName: %s, securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}},
    volumes: [{name: secrets, projected: {sources: [{secret: {name: db}}]}}],
    containers: [{name: connect, image: a, securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}]}}`, v1beta1.LabelConnectorSet, w.addWorkerNode(kubelet))
	w.ChangeStatus(pod, func() {
		pod.Status.Phase = corev1.PodRunning
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: isReady}}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "connect", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
	})
}

func TestCommandsKnowSets(t *testing.T) {
	w := newOnCall(t, "{}")
	set := w.createSet()
	w.types("why cdc", "", "has not processed the spec")
	w.ChangeStatus(set, func() {
		w.Must(yaml.Unmarshal([]byte(`{observedGeneration: 1, connectors: [{name: runs, reason: Failed, message: it has failed}, {name: stopped, reason: Stopped}],
  conditions: [{type: Ready, status: "False", reason: Failed, message: "runs: it has failed", lastTransitionTime: "2027-01-01T00:00:00Z"}]}`), &set.Status))
	})
	kubelet := httptest.NewTLSServer(http.HandlerFunc(func(out http.ResponseWriter, _ *http.Request) {
		fmt.Fprintln(out, "2027-01-12T10:00:01Z refused leak-database, leak-worker-setting and leak-token")
	}))
	defer kubelet.Close()
	w.create(&corev1.Secret{}, `{metadata: {name: db}, stringData: {password: leak-database}}`)
	w.runWorker(int32(kubelet.Listener.Addr().(*net.TCPAddr).Port), corev1.ConditionFalse)

	w.types("why kafkaconnectorset.kafka.koperator.dev/cdc", "", `^cdc\n├─ connector runs \(Failed\): it has failed\n└─ Pod cdc-worker-0: not ready`)
	w.types("why cdc runs", "", "Error: cdc is a KafkaConnectorSet, which has no nodes")
	w.types("why kopcs/orders", "", "Error: reading KafkaConnectorSet")
	w.types("logs cdc", "", "^cdc-worker-0/connect refused")
	w.types("offsets get cdc runs", "", "Error: no worker is ready")
	files := w.bundle("", "wrote")
	if _, rest, hasLeaked := strings.Cut(fmt.Sprint(files), "leak"); hasLeaked {
		t.Errorf("the bundle has leak%.100s", rest)
	}
	if !strings.Contains(files["orders/resources/KafkaConnectorSet.yaml"], "it has failed") || !strings.Contains(files["orders/logs/cdc-worker-0/connect.log"], "refused") {
		t.Error("the bundle lacks the set or its log")
	}
	w.types("release", "", "KafkaConnectorSet \\S+/cdc no longer waits")
}

func TestOffsets(t *testing.T) {
	w := newOnCall(t, "{}")
	workers := w.startWorkers(t)
	workers.Connectors["stopped"] = &mockconnect.Connector{State: connect.Stopped, Offsets: []byte(`{"offsets": [{"partition": {}, "offset": {"lsn": 1}}]}`)}

	const large = "9007199254740993" // no float64 has it
	edited := strings.Replace(w.types("offsets get cdc stopped", "", `"lsn": 1\n`), "1", large, 1)
	w.types("offsets set cdc stopped -", edited, `before the change.*"lsn": 1\n.*changed the offsets`)
	w.types("offsets reset cdc stopped", "n\n", "Error: not approved")
	for _, wrong := range []string{"", "{}", "offsets: []", `{"offsets": [{"partition": {}}]}`, `{"offsets": [{"partition": {}, "ofset": {}}]}`, edited + edited} {
		w.types("offsets set cdc stopped -", wrong, "Error: the file must have")
	}
	w.types("offsets get cdc stopped", "", large)
	w.types("offsets reset cdc stopped --yes", "", "deleted the offsets")
	w.types("offsets get cdc stopped", "", `"offsets": null`)
	w.types("offsets reset cdc runs --yes", "", "Error: connector runs is not stopped")
	w.types("offsets get cdc runs", "", "Error: .*404: Connector runs not found")
	w.types("offsets get cdc other", "", `Error: cdc has no connector other, only \[runs stopped\]`)
}

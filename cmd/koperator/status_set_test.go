package main

import (
	"bytes"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func TestStatusOfASet(t *testing.T) {
	w := newOnCall(t, "{}")
	set := w.createSet()
	w.types("status cdc", "", "^cdc: Kafka Connect 4.3.1, waiting for Koperator\n├─ workers: none ready")
	w.ChangeStatus(set, func() {
		w.Must(yaml.Unmarshal([]byte(`{observedGeneration: 1, readyWorkers: 1/2, readyConnectors: 1/2,
  connectors: [{name: runs, reason: Failed, message: task 1 has failed, tasks: 1/2, restarts: 3}, {name: stopped, ready: true, reason: Stopped}],
  conditions: [{type: Ready, status: "False", observedGeneration: 1, reason: WorkerDown, message: a worker is down, lastTransitionTime: "2027-01-01T00:00:00Z"}]}`), &set.Status))
	})
	w.runWorker(1, corev1.ConditionFalse)
	want := regexp.QuoteMeta(`cdc: Kafka Connect 4.3.1, not ready
├─ WorkerDown: a worker is down
├─ workers: 1 of 2 ready
│  └─ Pod cdc-worker-0: not ready
└─ connectors: 1 of 2 ready
   ├─ runs: Failed, 1 of 2 tasks running
   │  ├─ task 1 has failed
   │  └─ automatic restarts: 3
   └─ stopped: Stopped
`) + "$"
	w.types("status cdc", "", "^"+want)
	w.types("status kopcs/cdc", "", "^"+want)
	w.types("status", "", "^orders: .*\n"+want)
	w.types("status cd", "", "Error: no such KafkaCluster or KafkaConnectorSet")
	w.allow("jane", rbacv1.PolicyRule{APIGroups: readKafka.APIGroups, Resources: []string{"kafkaconnectorsets"}, Verbs: readKafka.Verbs})
	w.types("status --as jane", "", "^cdc: .*runs: Failed.*not shown: pods is forbidden")

	var out bytes.Buffer
	c := &connection{Client: w.Client, clock: w.Clock, namespace: w.Namespace}
	w.Must(c.watchStatus(w, []string{"cdc"}, displayFor(&out), after(func() {
		out.Reset()
		w.ChangeStatus(set, func() {
			set.Status.Connectors[1] = v1beta1.ConnectorStatus{Name: "stopped", Reason: "Running", Tasks: "1/1"}
		})
	})))
	if got := out.String(); strings.Count(got, "\n") != 1 || !strings.HasSuffix(got, " cdc > connectors > stopped: Running, 1 of 1 tasks running\n") {
		t.Errorf("the watch has printed:\n%s", got)
	}

	w.Must(w.Client.Delete(w, w.Cluster("orders")))
	w.patch(w.Cluster("orders"), "metadata: {finalizers: null}")
	w.types("status", "", "^"+regexp.QuoteMeta("cdc: "))
}

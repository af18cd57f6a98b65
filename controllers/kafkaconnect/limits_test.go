package kafkaconnect

import (
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/connect"
	"koperator.dev/koperator/internal/testenv/mockconnect"
)

func TestAWorkerPastALimitGetsNoCalls(t *testing.T) {
	w := newWorld(t)
	w.deploy()
	w.inWorkers(func(m *mockconnect.Workers) {
		for i := range 300 {
			m.Connectors[fmt.Sprint("unlisted", i)] = &mockconnect.Connector{State: connect.Running}
		}
	})
	w.runFor(10 * time.Second)
	w.requireStatus("^False LimitExceeded: worker cdc-worker-0: .* more than 200 connectors")
	w.requireChanges()
}

func TestHangingValidationsAreBoundedAndBlockNoStop(t *testing.T) {
	w := newEmptyWorld(t)
	w.createCluster()
	var names []string
	for i := range 30 {
		names = append(names, fmt.Sprint("c", i))
	}
	w.createSet("cdc", names...)
	w.deploy()
	var hanging atomic.Int32
	w.inWorkers(func(m *mockconnect.Workers) {
		m.Validate = func(r *http.Request, _ map[string]string) string {
			hanging.Add(1)
			<-r.Context().Done()
			return ""
		}
	})
	t.Cleanup(func() { w.r.forget(w.Key("cdc")) })
	w.edit(func(spec *v1beta1.KafkaConnectorSetSpec) { spec.Connectors[0].State = v1beta1.ConnectorStopped })
	w.Clock.Step(2 * time.Minute)
	_, err := w.r.Reconcile(w, reconcile.Request{NamespacedName: w.Key("cdc")})
	w.Must(err)
	w.eventually(func() bool { return hanging.Load() >= validationsPerSet })
	w.eventually(func() bool { return len(w.takeChanges()) > 0 })
	time.Sleep(200 * time.Millisecond) // the other validations would have arrived with the first
	if got := hanging.Load(); got != validationsPerSet {
		t.Errorf("%d validations are in flight", got)
	}
}

func TestSecretsAreLimited(t *testing.T) {
	for count, want := range map[int]string{200: "more than 128 Secrets", 5: "more than 4 MiB"} {
		w := newWorld(t)
		var references v1beta1.ConfigValue
		for i := range count {
			references += v1beta1.ConfigValue(fmt.Sprintf("${secrets:s%d:k}", i))
		}
		for i := range 5 {
			meta := metav1.ObjectMeta{Namespace: w.Namespace, Name: fmt.Sprint("s", i)}
			w.Must(w.Client.Create(w, &corev1.Secret{ObjectMeta: meta, Data: map[string][]byte{"k": make([]byte, 1e6)}}))
		}
		w.edit(func(spec *v1beta1.KafkaConnectorSetSpec) { spec.Connectors[0].Config["hosts"] = references })
		w.pass()
		w.requireStatus("^False LimitExceeded: .*" + want)
	}
}

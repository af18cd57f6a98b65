package kafkaconnect

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv"
	"koperator.dev/koperator/internal/testenv/mockconnect"
)

func TestACopyOfASetNeverStarts(t *testing.T) {
	w := newWorld(t)
	w.deploy()
	duplicate := &v1beta1.KafkaConnectorSet{Spec: w.set().Spec}
	duplicate.Namespace, duplicate.Name = w.Namespace, "a-copy"
	w.Must(w.Client.Create(w, duplicate))
	for range 4 { // Kafka reports no member of the group, as during a restart
		_, err := w.r.Reconcile(w, reconcile.Request{NamespacedName: w.Key("a-copy")})
		w.Must(err)
		w.readyUsers()
	}
	status := fmt.Sprint(testenv.Get(w.World, "a-copy", duplicate).Status.Conditions)
	if len(w.deployments()) != 1 || !strings.Contains(status, "GroupInUse the KafkaConnectorSet cdc in namespace "+w.Namespace) {
		t.Errorf("there are %d workers, and the copy says %s", len(w.deployments()), status)
	}
	w.deploy()
}

func TestATolerantSourceStopsBeforeASinkMakesItsTopicVisible(t *testing.T) {
	w := newWorld(t)
	w.edit(func(spec *v1beta1.KafkaConnectorSetSpec) {
		spec.Connectors[0].Config["errors.tolerance"] = "all"
		spec.Connectors[0].Config["topic"] = "payments.events"
	})
	w.runFor(30 * time.Second)
	w.takeChanges()
	requireTolerance := func(want string) {
		w.Helper()
		w.inWorkers(func(m *mockconnect.Workers) {
			if got := m.Connectors["a"].Config["errors.tolerance"]; got != want {
				w.Errorf("errors.tolerance is %s, want %s", got, want)
			}
		})
	}

	w.edit(func(spec *v1beta1.KafkaConnectorSetSpec) {
		spec.Connectors = append(spec.Connectors, v1beta1.Connector{Name: "c", Class: mockconnect.SinkClass, Config: v1beta1.Config{"topics": "payments.events"}})
	})
	w.pass()
	w.requireChanges("PUT /connectors/a/stop")
	w.runFor(time.Minute)
	w.requireStatus("\na Running: errors.tolerance is turned off, .* payments.events")
	requireTolerance("none")

	w.edit(func(spec *v1beta1.KafkaConnectorSetSpec) { spec.Connectors = spec.Connectors[:2] })
	w.runFor(time.Minute)
	requireTolerance("all")
	if acls := fmt.Sprint(w.user().Spec.ACLs); strings.Contains(acls, "payments.events") {
		t.Errorf("the source is tolerant again, with the ACLs %s", acls)
	}
}

func TestASinkWithProduceHasItsGroup(t *testing.T) {
	w := newWorld(t)
	w.edit(func(spec *v1beta1.KafkaConnectorSetSpec) {
		spec.Connectors[0].Class = mockconnect.SinkClass
		spec.Connectors[0].Config["topics"] = "payments.events"
	})
	w.runFor(time.Minute)
	w.requireStatus("^True")
	if acls := fmt.Sprint(w.user().Spec.ACLs); !strings.Contains(acls, "payments.cdc.a ") || !strings.Contains(acls, "payments.events") {
		t.Errorf("the ACLs are %s", acls)
	}
}

package kafkaconnect

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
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

func TestARemovedConnectorsPasswordStaysOutOfTheStatus(t *testing.T) {
	w := newWorld(t)
	w.create(&corev1.Secret{}, `{metadata: {name: pg}, data: {password: czNjcmV0LW9mLWI=}}`) // s3cret-of-b
	w.edit(func(s *v1beta1.KafkaConnectorSetSpec) { s.Connectors[1].Config["password"] = "${secrets:pg:password}" })
	w.deploy()
	w.edit(func(s *v1beta1.KafkaConnectorSetSpec) { s.Connectors = s.Connectors[:1] })
	w.deploy()
	pod := testenv.Get(w.World, "cdc-worker-0", &corev1.Pod{})
	w.ChangeStatus(pod, func() {
		pod.Status.Conditions = nil
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "connect", RestartCount: 1,
			State:                corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}},
			LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error", Message: "ERROR org.postgresql.util.PSQLException: Unable to parse URL jdbc:postgresql://db/billing/s3cret-of-b hunter2-first"}}}}
	})
	w.Told("WorkerDown")
	w.pass()
	if got := w.show("cdc") + fmt.Sprint(w.Told("WorkerDown")); strings.Contains(got, "s3cret-of-b") {
		t.Error(got)
	}
}

func TestTheWorkersOwnTopicsLeaveASourceTolerant(t *testing.T) {
	w := newWorld(t)
	w.edit(func(s *v1beta1.KafkaConnectorSetSpec) {
		s.Connectors = s.Connectors[:1]
		s.Connectors[0].Produce = []v1beta1.TopicPattern{"payments.public.*"}
		s.Connectors[0].Config["errors.tolerance"], s.Connectors[0].Config["topic.prefix"] = "all", "payments"
	})
	w.runFor(time.Minute)
	if got := w.workers["cdc"].Connectors["a"].Config["errors.tolerance"]; got != "all" {
		t.Error(got, w.show("cdc"))
	}
}

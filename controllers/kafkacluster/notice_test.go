package kafkacluster_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
)

// probe makes these nodes silent, and all others answer.
func (w *world) probe(silent ...int32) {
	contacts := map[int32]kafka.Contact{}
	for _, id := range []int32{0, 1, 2, 100, 101, 102} {
		contacts[id] = kafka.Contact{Target: kafka.Target{Address: w.Pod(fmt.Sprint("orders-", id)).Status.PodIP + ":9091"}, Reach: kafka.Answers}
	}
	for _, id := range silent {
		contacts[id] = kafka.Contact{Target: contacts[id].Target, Reach: kafka.Silent}
	}
	w.Reconciler.Contacts = func(types.NamespacedName) map[int32]kafka.Contact { return contacts }
}

func (w *world) notice() {
	w.Helper()
	_, err := w.Reconciler.Notice(w, ctrl.Request{NamespacedName: w.Key("orders")})
	w.Must(err)
}

func (w *world) requireSummary(ready metav1.ConditionStatus, brokers, message string) {
	w.Helper()
	summary := w.Cluster("orders").Status.Summary
	if got := w.Condition("orders", v1beta1.ConditionReady).Status; got != ready || summary.Brokers != brokers || !strings.HasPrefix(summary.Message, message) {
		w.Errorf("Ready is %s, and the summary %+v", got, summary)
	}
}

func TestAnUnreachableBrokerIsReportedBeforeKafkaIsAsked(t *testing.T) {
	t.Parallel()
	const message = "broker 101: it is unreachable: Kubernetes Node"
	w := newWorld(t)
	w.Started()
	w.Clock.Step(time.Minute)
	w.probe(101)
	calls := len(w.Kafka.Calls())
	w.notice()
	w.requireSummary(metav1.ConditionFalse, "2/3", message)
	if len(w.Kafka.Calls()) > calls {
		t.Error("Kafka was asked")
	}
	w.PassUntilIdle("orders")
	w.requireSummary(metav1.ConditionFalse, "2/3", message)

	w.Kafka.Crash(101)
	w.PassUntilIdle("orders")
	if status := fmt.Sprint(w.Cluster("orders").Status); strings.Contains(status, "is running") || !strings.Contains(status, "it is unreachable") {
		t.Errorf("once it is fenced, the status is %s", status)
	}
	w.Kafka.Start(101)
	w.probe()
	w.PassUntilIdle("orders")
	w.requireSummary(metav1.ConditionTrue, "3/3", "")
}

func TestNoNodeIsBlamedForTheProbesOwnTrouble(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Clock.Step(time.Minute)
	w.probe(0, 1, 2, 100, 101, 102)
	w.notice()
	w.requireSummary(metav1.ConditionTrue, "3/3", "")

	w.probe(101)
	pod := w.Pod("orders-101")
	w.ChangeStatus(pod, func() { // the kubelet has found the open port first
		for i := range pod.Status.Conditions {
			pod.Status.Conditions[i].LastTransitionTime = metav1.NewTime(w.Clock.Now())
		}
	})
	w.notice()
	w.requireSummary(metav1.ConditionTrue, "3/3", "")
}

func TestFailoverSaysThatItIsOffUntilTheUpgradeEnds(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	kc := w.Cluster("orders")
	kc.Spec.Failover = &v1beta1.Failover{}
	kc.Spec.Rollout = &v1beta1.Rollout{Policy: v1beta1.RolloutManual}
	w.Must(w.Client.Update(w, kc))
	pod := &corev1.Pod{}
	w.Must(w.Client.Get(w, w.Key("orders-0"), pod))
	pod.Labels[v1beta1.LabelVersion] = "4.2.0"
	pod.Spec.Containers[0].Image = "apache/kafka:4.2.0"
	w.Must(w.Client.Update(w, pod))
	w.PassUntilIdle("orders")
	if got := w.Condition("orders", v1beta1.ConditionSpecAccepted).Message; !strings.Contains(got, "spec.failover is off on Kafka 4.2.0") {
		t.Error(got)
	}
}

func TestFailoverSaysThatItIsOff(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	kc := w.Cluster("orders")
	kc.Spec.Failover, kc.Spec.Version = &v1beta1.Failover{}, "4.9.0"
	w.Must(w.Client.Update(w, kc))
	w.PassUntilIdle("orders")
	if got := w.Condition("orders", v1beta1.ConditionSpecAccepted).Message; !strings.Contains(got, "spec.failover is off") {
		t.Error(got)
	}
}

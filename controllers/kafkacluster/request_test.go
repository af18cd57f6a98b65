package kafkacluster_test

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/controllers/kafkacluster/internal/rollout"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

func (w *world) hangAtStart(name string) {
	w.PlayPod(w.Pod(name))
	pod := w.Pod(name)
	w.ChangeStatus(pod, func() {
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: metav1.NewTime(w.Clock.Now())}}
		pod.Status.ContainerStatuses[0].Ready = false
	})
}

// cure does what the docs say to bring a change to a node that is stuck.
func (w *world) cure(name string) {
	w.RequestRestart(name)
	w.Must(w.Client.Delete(w, w.Pod(name)))
	_, _ = w.TryPass("orders")
	w.Remove(w.Pod(name))
	_, _ = w.TryPass("orders")
	_, _ = w.TryPass("orders")
}

func TestCureReachesTheSecondCombinedNode(t *testing.T) {
	t.Parallel()
	const timeout = "controller.quorum.election.timeout.ms"
	for name, notReady := range map[string][]string{"all have restarted": {"orders-0", "orders-1", "orders-2"}, "their ports are still open": nil} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.StartCombined()
			w.Kafka.Edit(func(s *kafkafake.State) { s.Quorum.Leader = -1 })
			for _, name := range notReady {
				w.hangAtStart(name)
			}
			w.Clock.Step(time.Hour)
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.NodeGroups[0].Config = v1beta1.Config{timeout: "5000"} })
			w.Pass("orders")
			w.cure("orders-0")
			w.hangAtStart("orders-0") // one of three is no majority
			w.Clock.Step(time.Hour)
			w.cure("orders-1")
			if a, b := w.File("orders-0")[timeout], w.File("orders-1")[timeout]; a != "5000" || b != "5000" {
				t.Errorf("node 0 has %q, and node 1 has %q", a, b)
			}
		})
	}
}

func TestHangingBrokerDoesNotBlameTheChange(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.Crash(102)
	w.hangAtStart("orders-102")
	w.Clock.Step(time.Hour)
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Rollout = &v1beta1.Rollout{Policy: v1beta1.RolloutManual}
		spec.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"}
	})
	w.Pass("orders")
	w.cure("orders-102")
	w.hangAtStart("orders-102") // as before
	w.Clock.Step(time.Hour)
	w.RequestRestart("orders-100")
	w.PassElections()
	if b := w.BlockedBy("restart of broker 100"); b.Reason == rollout.WaitFirstFailed {
		t.Errorf("%s", b.Message)
	}
}

func TestDeletedPodComesBackIfTheNextIsRefused(t *testing.T) {
	testenv.NeedsAPIServer(t, "it refuses a PriorityClass that does not exist")
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[1].PodTemplate = &runtime.RawExtension{Raw: []byte(`{"spec": {"priorityClassName": "no-such-class"}}`)}
	})
	if w.cure("orders-100"); !w.Exists("orders-100", &corev1.Pod{}) {
		t.Errorf("broker 100 has no Pod: %s", w.Cluster("orders").Status.Summary.Message)
	}
}

func TestRequestForACrashingNode(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.Crash(102)
	w.CrashLoop(w.Pod("orders-102"))
	before := w.Pods()
	w.RequestRestart("orders-102")
	w.Clock.Step(time.Hour)
	if w.PassElections(); w.Pods()["orders-102"] == before["orders-102"] {
		t.Errorf("not restarted; reason %q, wait %q", w.NodeStatus("orders", 102).RestartReason, w.BlockedBy("restart of broker 102").Reason)
	}
}

// The controllers have no leader, and the cure is in the spec. The gate stops none of them.
func TestRequestedChangeComesWithADeletedPod(t *testing.T) {
	t.Parallel()
	const timeout = "controller.quorum.election.timeout.ms"
	w := newWorld(t)
	w.Started()
	w.Kafka.Edit(func(s *kafkafake.State) { s.Quorum.Leader = -1 })
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.NodeGroups[0].Config = v1beta1.Config{timeout: "5000"} })
	w.RequestRestart("orders-1")
	w.RequestRestart("orders-2")
	evicted := w.Pod("orders-2")
	w.ChangeStatus(evicted, func() {
		evicted.Status.Conditions = append(evicted.Status.Conditions, corev1.PodCondition{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue})
	})
	for _, name := range []string{"orders-0", "orders-1", "orders-2"} {
		w.Must(w.Client.Delete(w, w.Pod(name)))
	}
	w.Cycles(3)
	for name, want := range map[string]string{"orders-0": "", "orders-1": "5000", "orders-2": ""} {
		if got := w.File(name)[timeout]; got != want {
			t.Errorf("%s has %s=%q, want %q", name, timeout, got, want)
		}
	}
}

// A healthy broker is annotated and deleted, and crashes with the change. No other one may get it.
func TestHealthyBrokerBlamesTheChange(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"}
	})
	w.RequestRestart("orders-100")
	w.Must(w.Client.Delete(w, w.Pod("orders-100")))
	w.Pass("orders")
	w.ComesBackCrashing(100)
	if w.File("orders-100")["num.partitions"] != "4" {
		t.Fatal("setup: it lacks the change")
	}
	w.PassElections()
	if got := w.Stopping(); len(got) > 0 {
		t.Errorf("%v stop for the change that broker 100 crashes with", got)
	}
}

// The quota has room for the Pod as it was, and not for the next one.
func TestDeletedPodDoesNotOutgrowTheQuota(t *testing.T) {
	testenv.NeedsAPIServer(t, "a ResourceQuota")
	t.Parallel()
	w := newWorld(t)
	w.StartSized(harness.Requests("1", "4Gi", 102))
	w.ExhaustQuota(corev1.ResourceRequestsMemory, "40Gi")
	w.Edit("orders", harness.Requests("1", "8Gi", 102))
	w.MustStop("")
	w.RequestRestart("orders-102")
	w.Must(w.Client.Delete(w, w.Pod("orders-102")))
	_, _ = w.TryPass("orders")
	if note := testenv.Get(w.World, "orders-102", &corev1.ConfigMap{}).Annotations[v1beta1.AnnotationAttempt]; note != "" {
		t.Errorf("its next Pod gets the change: %s", note)
	}
}

// The quorum is away for a while. Controller 0 gets a change by hand and crashes with it; the others elect a leader.
func TestControllerWithoutQuorumBlamesACrash(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.Edit(func(s *kafkafake.State) { s.Quorum.Leader = -1 })
	w.Edit("orders", harness.SetConfig("controller.quorum.election.timeout.ms", "5000"))
	w.Pass("orders")
	w.cure("orders-0")
	w.Crashing = "orders-0"
	w.PlayPod(w.Pod("orders-0"))
	w.Clock.Step(time.Hour)
	w.Pass("orders")
	w.cure("orders-1")
	if got := w.File("orders-1")["controller.quorum.election.timeout.ms"]; got != "" {
		t.Errorf("controller 1 gets the change that controller 0 crashes with")
	}
}

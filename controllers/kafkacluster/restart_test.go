package kafkacluster_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/kafkacluster/internal/gate"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

// A changed property restarts every node once, one at a time, controllers first and the active one as the last of them,
// and takes no partition below its min.insync.replicas.
func TestConfigChangeRollsOneByOne(t *testing.T) {
	testenv.NeedsAPIServer(t, "a rolling restart, as a real server sees it")
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("payments", 2, []int32{100, 101, 102}, []int32{101, 102, 100})
	w.Edit("orders", harness.SetConfig("num.partitions", "4"))
	order := w.Roll()
	want := []string{"orders-1", "orders-2", "orders-0", "orders-100", "orders-101", "orders-102"}
	if !slices.Equal(order, want) {
		t.Errorf("restarted %v, want %v", order, want)
	}
	if v := w.Kafka.Violations(); len(v) > 0 {
		t.Error(v)
	}
	if !strings.Contains(testenv.Get(w.World, "orders-100", &corev1.ConfigMap{}).Data["server.properties"], "num.partitions=4") {
		t.Error("the broker does not run with the new property")
	}
}

// What waits is in status before anything is restarted, with why.
func TestPendingRestartIsShown(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("payments", 2, []int32{100, 101, 102})
	w.Kafka.Crash(102)
	w.Edit("orders", harness.SetConfig("num.partitions", "4"))
	for range 3 {
		w.Pass("orders")
		w.Play()
	}
	broker := w.NodeStatus("orders", 100)
	if !strings.Contains(broker.RestartReason, "num.partitions") {
		t.Errorf("the reason does not name the property: %q", broker.RestartReason)
	}
	if slices.Contains(w.Stopping(), "orders-100") {
		t.Error("a broker is stopped while that takes a partition below its min.insync.replicas")
	}
	if b := w.BlockedBy("restart of broker 100"); b.Message == "" {
		t.Errorf("blockedBy does not explain the wait: %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

// A configuration that breaks the first node that gets it is not given to a second one, and is taken back when the spec
// is corrected.
func TestBadConfigurationStopsAtItsFirstVictim(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", harness.SetConfig("some.plugin.class", "not.there"))
	victim := ""
	for range 6 {
		w.Pass("orders")
		for _, name := range w.Stopping() {
			if victim != "" && name != victim {
				t.Fatalf("%s was stopped after %s had not come back", name, victim)
			}
			victim = name
		}
		w.Play()
		w.Pass("orders")
		w.Crashing = victim // as soon as it starts again
	}
	if victim == "" {
		t.Fatal("nothing was restarted")
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Config = nil })
	w.Pass("orders")
	w.Crashing = ""
	for range 4 {
		w.Pass("orders")
		w.Play()
	}
	if ready := w.Condition("orders", v1beta1.ConditionReady); ready.Status != metav1.ConditionTrue {
		t.Fatalf("the cluster does not heal: %+v", ready)
	}
}

// A container that cannot be created, because its disk is still attached to another machine, say, does not stop the work on others.
func TestContainerThatIsNotCreatedHoldsUpNobody(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Remove(w.Pod("orders-102"))
	w.StopInKafka("orders-102")
	w.Pass("orders")
	pod := w.Pod("orders-102")
	w.Must(w.Client.SubResource("binding").Create(w, pod, &corev1.Binding{Target: corev1.ObjectReference{Kind: "Node", Name: w.Node("zone-a")}}))
	pod = w.Pod("orders-102")
	w.ChangeStatus(pod, func() {
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: metav1.NewTime(w.Clock.Now())}}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: desired.KafkaContainer, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}}}}
	})
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[0].Config = v1beta1.Config{"num.partitions": "4"}
	})
	if w.Pass("orders"); len(w.Stopping()) > 0 {
		t.Fatalf("%v stop while a broker is about to start", w.Stopping())
	}
	w.Clock.Step(time.Hour)
	w.Pass("orders")
	if w.Pass("orders"); len(w.Stopping()) != 1 {
		t.Errorf("nobody is restarted: %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

// A broker that loses its Pod does not get a configuration that another one does not start with: that would cost the cluster two.
func TestBadConfigurationHasNoSecondVictim(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"}
	})
	w.Pass("orders")
	w.Crashing = "orders-100"
	if got := w.Stopping(); !slices.Equal(got, []string{w.Crashing}) {
		t.Fatalf("%v stop, want %s", got, w.Crashing)
	}
	w.Cycles(4)
	w.Replace("orders-102") // its machine reboots
	if w.File("orders-102")["num.partitions"] == "4" {
		t.Error("it has the configuration that the first one does not start with")
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "5"}
	})
	w.Crashing = ""
	w.Cycles(16)
	for _, name := range []string{"orders-100", "orders-101", "orders-102"} {
		if got := w.File(name)["num.partitions"]; got != "5" {
			t.Errorf("%s does not get what has been corrected, but %q: %+v", name, got, w.Cluster("orders").Status.BlockedBy)
		}
	}
}

// A broker that runs, was a member and is none any more is restarted after a while.
func TestFencedBrokerIsRestarted(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.Edit(func(s *kafkafake.State) {
		broker := s.Brokers[101]
		broker.Fenced = true
		s.Brokers[101] = broker
	})
	w.Pass("orders")
	if len(w.Stopping()) > 0 {
		t.Fatal("a broker is restarted the moment it is fenced")
	}
	w.Clock.Step(4 * time.Minute)
	w.Pass("orders")
	if !slices.Equal(w.Stopping(), []string{"orders-101"}) {
		t.Fatalf("the fenced broker is not restarted: %v %+v", w.Stopping(), w.Cluster("orders").Status.BlockedBy)
	}
}

// Nobody is restarted while Kafka cannot be asked.
func TestNoRestartWithoutKafka(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.SetDown(true)
	w.Edit("orders", harness.SetConfig("num.partitions", "4"))
	for range 3 {
		w.Pass("orders")
	}
	if stopping := w.Stopping(); len(stopping) > 0 {
		t.Fatal(stopping)
	}
	if c := w.Condition("orders", v1beta1.ConditionKafkaReachable); c.Status != metav1.ConditionFalse {
		t.Errorf("the condition does not say that Kafka cannot be asked: %+v", c)
	}
}

// withAgent gives the brokers another container beside Kafka.
func withAgent(image string) func(*v1beta1.KafkaClusterSpec) { return withSidecar("agent", image) }

func withSidecar(name, image string) func(*v1beta1.KafkaClusterSpec) {
	return func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[1].PodTemplate = &runtime.RawExtension{Raw: fmt.Appendf(nil, `{"spec":{"containers":[{"name":%q,"image":%q,
			"securityContext":{"allowPrivilegeEscalation":false,"capabilities":{"drop":["ALL"]}}}]}}`, name, image)}
	}
}

// breakAgent lets the other container of a Pod fail, while Kafka runs.
func (w *world) breakAgent(name string) {
	w.Helper()
	pod := w.Pod(name)
	w.ChangeStatus(pod, func() {
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: metav1.NewTime(w.Clock.Now())}}
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, corev1.ContainerStatus{
			Name: "agent", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}},
		})
	})
}

// A container beside Kafka fails in the first broker that gets it. The others do not get it, and a correction waits for nothing.
func TestBrokenSidecar(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	withAgent("agent:1")(&kc.Spec)
	w.Start(kc)
	w.Edit("orders", withAgent("missing"))
	w.Pass("orders")
	w.Play()
	w.Pass("orders")
	w.Play()
	w.breakAgent("orders-100")
	for range 30 {
		w.Pass("orders")
		w.Clock.Step(time.Minute)
	}
	if stopping := w.Stopping(); len(stopping) > 0 {
		t.Fatalf("%v is restarted", stopping)
	}
	if message := w.Cluster("orders").Status.Summary.Message; !strings.Contains(message, "its container agent is not ready (ImagePullBackOff)") {
		t.Errorf("it is not told what is wrong: %s", message)
	}
	w.Edit("orders", withAgent("agent:2"))
	w.Pass("orders")
	if stopping := w.Stopping(); !slices.Equal(stopping, []string{"orders-100"}) {
		t.Errorf("%v is restarted with the corrected image: %+v", stopping, w.Cluster("orders").Status.BlockedBy)
	}
}

// A change that a broker has had for long is not blamed when a later restart fails, and holds nobody up.
func TestOldChangeIsNotBlamed(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", harness.SetConfig("num.partitions", "4"))
	w.Cycles(30)
	w.RequestRestart("orders-101")
	w.Crashing = "orders-101"
	w.Cycles(3)
	conditions := w.NodeStatus("orders", 101).Conditions
	if len(conditions) == 0 || strings.Contains(conditions[0].Message, "num.partitions") {
		t.Errorf("what the broker has run with is blamed: %+v", conditions)
	}
}

// The cache still shows the Pod that was stopped. Its broker must not come back without the change, only to be restarted once more.
func TestRestartIsNotInVainOnACacheThatLags(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	pods := &corev1.PodList{}
	w.Must(w.Client.List(w, pods, client.InNamespace(w.Namespace)))
	w.Edit("orders", harness.ConfigOf(102, "num.partitions", "4"))
	w.Pass("orders")
	program := w.Reconciler.Client
	w.Reconciler.Client = interceptor.NewClient(w.Program(), interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if list, isPods := list.(*corev1.PodList); isPods {
				pods.DeepCopyInto(list)
				return nil
			}
			return c.List(ctx, list, opts...)
		},
	})
	_, err := w.Reconciler.Change(w, reconcile.Request{NamespacedName: w.Key("orders")})
	w.Must(err)
	w.Reconciler.Client = program
	w.Play()
	w.Pass("orders")
	if got := w.File("orders-102")["num.partitions"]; got != "4" {
		t.Errorf("the broker comes back with num.partitions=%s", got)
	}
}

func TestWrongCorrectionHasNoSecondVictim(t *testing.T) {
	t.Parallel()
	partitions := func(value v1beta1.ConfigValue) func(*v1beta1.KafkaClusterSpec) {
		return func(spec *v1beta1.KafkaClusterSpec) {
			spec.NodeGroups[1].Config = v1beta1.Config{"num.partitions": value}
		}
	}
	for name, test := range map[string]struct {
		after   int
		correct func(*v1beta1.KafkaClusterSpec)
	}{
		"after the crash":           {4, partitions("5")},
		"while the first one stops": {0, partitions("5")},
		"of another property":       {4, harness.ConfigOf(100, "log.retention.hours", "5")},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.Started()
			before := w.Pods()
			w.Edit("orders", partitions("4"))
			w.Pass("orders")
			w.Crashing = "orders-100"
			w.Cycles(test.after)
			w.Edit("orders", test.correct)
			w.Cycles(6)
			if now := w.Pods(); now["orders-101"] != before["orders-101"] || now["orders-102"] != before["orders-102"] {
				t.Errorf("another broker has got it: %+v", w.Cluster("orders").Status.BlockedBy)
			}
		})
	}
}

// starting makes a Pod one whose Kafka runs and is not ready.
func (w *world) starting(name string) {
	w.Helper()
	pod := w.Pod(name)
	w.ChangeStatus(pod, func() { pod.Status.Conditions, pod.Status.ContainerStatuses[0].Ready = nil, false })
}

// failToStop is a pass that tries to stop a node in vain.
func (w *world) failToStop() {
	w.Helper()
	program := w.Reconciler.Client
	w.Reconciler.Client = interceptor.NewClient(w.Program(), interceptor.Funcs{
		Delete: func(context.Context, client.WithWatch, client.Object, ...client.DeleteOption) error {
			return errors.New("no answer")
		},
	})
	if _, err := w.TryPass("orders"); err == nil {
		w.Fatalf("nobody tries to stop a node: %+v", w.Cluster("orders").Status.BlockedBy)
	}
	w.Reconciler.Client = program
	w.Clock.Step(harness.StopAgainAfter)
}

func TestCorrectionOfAHangingStartSurvivesAFailedDelete(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", harness.ConfigOf(102, "num.partitions", "4"))
	w.Pass("orders")
	w.StopInKafka("orders-102")
	w.Play()
	w.Pass("orders")
	w.Play()
	w.starting("orders-102")
	w.Edit("orders", harness.ConfigOf(102, "num.partitions", "5"))
	w.failToStop()
	w.MustStop("orders-102")
}

func TestLogRecoveryIsNotInterruptedAfterAFailedDelete(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", harness.ConfigOf(102, "num.partitions", "4"))
	w.failToStop()
	w.starting("orders-102")
	w.MustStop("")
}

// Kafka has the broker of a combined node in sync until its former process is fenced, and the kubelet can report a crash late.
func TestNobodyStopsWhileACombinedNodeMayHaveCrashed(t *testing.T) {
	t.Parallel()
	for name, happen := range map[string]func(*world){
		"it has just started": func(w *world) {
			pod := w.Pod("orders-1")
			w.CrashLoop(pod)
			w.ChangeStatus(pod, func() { w.Run(pod) })
		},
		"there was an election": func(w *world) { w.Kafka.Edit(func(s *kafkafake.State) { s.Quorum.Leader = 2 }) },
		"the leader won again":  func(w *world) { w.Kafka.Edit(func(s *kafkafake.State) { s.Quorum.Epoch++ }) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.StartCombined()
			w.Kafka.AddTopic("payments", 2, []int32{100, 102, 1})
			w.MoveTo("zone-b", "orders-102")
			w.Pass("orders")
			w.Clock.Step(harness.WhileIdle)
			happen(w)
			w.Cordon("zone-b")
			if after := w.Pass("orders").RequeueAfter; after > harness.WhileWaiting {
				t.Errorf("the drain waits for %s", after)
			}
			if got := w.Released(); len(got) > 0 {
				t.Fatalf("%v are let go, and payments may be left with one replica", got)
			}
			w.Clock.Step(harness.WhileWaiting)
			w.Pass("orders")
			if got := w.Released(); !slices.Equal(got, []string{"orders-102"}) {
				t.Errorf("%v are let go after Kafka has had its time", got)
			}
		})
	}
}

// A restart would only delay a controller that fetches a long log, again and again.
func TestControllerThatCatchesUpSlowlyIsLeftAlone(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	staysBehind := func(lag int64) {
		w.Kafka.Edit(func(s *kafkafake.State) { s.Quorum.Voters[1].Lag, s.Quorum.Voters[1].CaughtUpAgo = lag, -1 })
		w.Clock.Step(2 * time.Minute)
		w.Pass("orders")
		w.Pass("orders")
	}
	for _, lag := range []int64{9000, 7000, 5000, 3000, 1000} {
		staysBehind(lag)
	}
	if got := w.Stopping(); len(got) > 0 {
		t.Fatalf("%v are restarted", got)
	}
	for _, lag := range []int64{1200, 1100, 1300} {
		staysBehind(lag)
	}
	if got := w.Stopping(); !slices.Equal(got, []string{"orders-1"}) {
		t.Errorf("%v are restarted, and controller 1 has come no closer for six minutes", got)
	}
}

// Kafka lists the lost volume of a controller, too, and that one is nearer to the leader until the very end.
func TestControllerThatFillsABlankVolumeIsLeftAlone(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	for i := range int64(5) {
		w.Kafka.Edit(func(s *kafkafake.State) {
			s.Quorum.Voters[1].Lag, s.Quorum.Voters[1].CaughtUpAgo = 100+240*i, time.Hour
			s.Quorum.Observers = []kafka.QuorumReplica{{ID: 1, DirectoryID: "blank", Lag: 90_000 - 10_000*i, CaughtUpAgo: -1}}
		})
		w.Clock.Step(2 * time.Minute)
		w.Pass("orders")
		w.Pass("orders")
	}
	if got := w.Stopping(); len(got) > 0 {
		t.Errorf("%v are restarted", got)
	}
}

// Linkerd's proxy makes a Pod ready at once, while Kafka still has the former process in sync.
func TestNobodyStopsWhileABrokerBehindLinkerdMayHaveCrashed(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	withSidecar("linkerd-proxy", "proxy:1")(&kc.Spec)
	w.Start(kc)
	w.Kafka.AddTopic("payments", 2, []int32{100, 101, 102})
	w.Clock.Step(harness.WhileIdle)
	pod := w.Pod("orders-101")
	w.CrashLoop(pod)
	w.ChangeStatus(pod, func() { w.Run(pod) })
	w.RequestRestart("orders-102")
	w.Pass("orders")
	if got := w.Stopping(); len(got) > 0 {
		t.Fatalf("%v are restarted, and payments may be left with one replica", got)
	}
	w.Clock.Step(harness.WhileWaiting)
	w.Pass("orders")
	if got := w.Stopping(); !slices.Equal(got, []string{"orders-102"}) {
		t.Errorf("%v are restarted after Kafka has had its time", got)
	}
}

func TestRestartWhileKafkaAndTheAPIServerAreAlwaysSlow(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	dawdle := func() { w.Clock.Step(gate.MaxSkew + time.Second) }
	w.Ask = func(a kafka.Admin) kafka.Admin { return harness.AfterQuorum{Admin: a, Happen: dawdle} }
	w.Reconciler.Reader = interceptor.NewClient(w.Client, interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			dawdle()
			return c.List(ctx, list, opts...)
		},
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
			dawdle()
			return c.Get(ctx, key, obj, opts...)
		},
	})
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Image = "example.com/kafka:other" })
	_, _ = w.TryPass("orders") // one slow pass could be a coincidence
	if len(w.PassUntilStopped()) == 0 {
		t.Errorf("nobody is restarted: %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

// Slow requests come together, so one of them does not show that the API server is always slow.
func TestSlowSpellAtClaims(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.RequestRestart("orders-1")
	w.Reconciler.Reader = interceptor.NewClient(w.Client, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
			switch obj.(type) {
			case *corev1.PersistentVolumeClaim:
				w.Must(w.Client.Delete(w, w.Pod("orders-2")))
				w.Clock.Step(10 * time.Second)
			case *v1beta1.KafkaCluster:
				w.Clock.Step(5 * time.Second)
			}
			return c.Get(ctx, key, obj, opts...)
		},
	})
	_, _ = w.TryPass("orders")
	if got := w.Stopping(); len(got) != 1 {
		t.Errorf("%v stop together", got)
	}
}

// Kubernetes keeps a deleted PVC only until its Pod stops.
func TestDeletedPVCsBlockTheRollingRestart(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		label  string
		change func(*v1beta1.KafkaClusterSpec)
	}{
		"of all nodes":   {v1beta1.LabelCluster, harness.SetConfig("num.partitions", "4")},
		"of the brokers": {v1beta1.LabelBroker, harness.ChangeBrokers},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.Started()
			w.Kafka.AddTopic("single-copy", 1, []int32{100}, []int32{101}, []int32{102})
			before := w.Pods()
			w.Must(w.Client.DeleteAllOf(w, &corev1.PersistentVolumeClaim{}, client.InNamespace(w.Namespace), client.HasLabels{test.label}))
			w.Edit("orders", test.change)
			if w.PassAndPlay(10); !maps.Equal(w.Pods(), before) {
				t.Errorf("the Pods were %v, and are %v", before, w.Pods())
			}
			if c := w.Condition("orders", v1beta1.ConditionStorageReady); c.Status != metav1.ConditionFalse || c.Reason != "ClaimTerminating" {
				t.Errorf("the status does not warn: %+v", c)
			}
		})
	}
}

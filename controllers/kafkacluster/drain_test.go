package kafkacluster_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/controllers/kafkacluster/internal/rollout"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

// When a machine is emptied, all brokers on it that may stop together are let go, because the first one cannot come back before.
func TestDrainedMachineGetsItsBrokersAway(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.PlayVolumes()
	w.Kafka.AddTopic("payments", 1, []int32{100, 101, 102})
	node := testenv.Get(w.World, w.Pod("orders-100").Spec.NodeName, &corev1.Node{}) // all are on it
	node.Spec.Unschedulable = true
	w.Must(w.Client.Update(w, node))
	w.Pass("orders")
	if got := w.Released(); !slices.Equal(got, []string{"orders-1"}) {
		t.Fatalf("%v are let go, want one controller first", got)
	}
	for _, name := range []string{"orders-0", "orders-1", "orders-2"} { // they are elsewhere
		pod := w.Pod(name)
		w.Remove(pod)
	}
	w.Pass("orders")
	other := w.Node("zone-b")
	for _, name := range []string{"orders-0", "orders-1", "orders-2"} {
		w.Must(w.Client.SubResource("binding").Create(w, w.Pod(name), &corev1.Binding{Target: corev1.ObjectReference{Kind: "Node", Name: other}}))
	}
	w.Play()
	w.Pass("orders")
	if got := w.Released(); !slices.Equal(got, []string{"orders-100", "orders-101"}) {
		t.Errorf("%v are let go, want two brokers: payments keeps one replica", got)
	}
	node = testenv.Get(w.World, node.Name, node)
	node.Spec.Unschedulable = false
	w.Must(w.Client.Update(w, node))
	w.Pass("orders")
	if got := w.Released(); len(got) > 0 {
		t.Errorf("%v may still be evicted", got)
	}
}

// A machine that was cordoned weeks ago, and that nobody drains, does not hold up the drain of another one.
func TestCordonedMachineHoldsUpNoDrain(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("payments", 2, []int32{100, 101, 102})
	w.MoveTo("zone-b", "orders-100")
	w.MoveTo("zone-c", "orders-101")
	w.Cordon("zone-b")
	w.Pass("orders")
	if got := w.Released(); !slices.Equal(got, []string{"orders-100"}) {
		t.Fatalf("%v may be evicted, want the broker on the cordoned machine", got)
	}
	w.Cordon("zone-c")
	w.Pass("orders")
	if got := w.MinAvailable(cluster.BrokersName("orders")); got != 2 || len(w.Released()) > 0 {
		t.Fatalf("%d brokers must be left and %v are let go, want any one broker to be let go", got, w.Released())
	}
	w.CrashLoop(w.Pod("orders-2")) // somebody is away, and cannot come back soon
	w.mustTakeTurns()
}

// What closes the budget of all brokers for good does not keep those from being drained that nobody needs.
func TestClosedBudgetHoldsUpNoDrain(t *testing.T) {
	t.Parallel()
	for name, happen := range map[string]func(*world){
		"a container is not ready": func(w *world) { w.breakAgent("orders-102") },
		"a partition has one replica": func(w *world) {
			w.Kafka.AddTopic("scratch", 1, []int32{102})
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
				spec.Rollout = &v1beta1.Rollout{UnprotectedPartitions: v1beta1.UnprotectedBlock}
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.Started()
			w.MoveTo("zone-b", "orders-100")
			w.MoveTo("zone-c", "orders-101")
			happen(w)
			w.Cordon("zone-b")
			w.Cordon("zone-c")
			w.mustTakeTurns()
		})
	}
}

// mustTakeTurns wants the brokers of two machines to be let go, one after the other.
func (w *world) mustTakeTurns() {
	w.Helper()
	turns := map[string]bool{}
	for range 4 {
		w.Pass("orders")
		for _, name := range w.Released() {
			turns[name] = true
		}
		w.Clock.Step(harness.TurnToEmpty)
	}
	if len(turns) != 2 {
		w.Errorf("only %v have had their turn", turns)
	}
}

// Nobody is evicted beside a broker that is restarted, also if its machine is being emptied.
func TestNobodyIsEvictedBesideARestart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("payments", 2, []int32{100, 101, 102})
	w.MoveTo("zone-b", "orders-100")
	w.Cordon("zone-b")
	w.RequestRestart("orders-102")
	for range 5 {
		if w.Pass("orders"); len(w.Stopping()) > 0 {
			break
		}
	}
	if !slices.Equal(w.Stopping(), []string{"orders-102"}) {
		t.Fatalf("%v stop, want orders-102", w.Stopping())
	}
	if got := w.MinAvailable(cluster.BrokersName("orders")); got != 3 || len(w.Released()) > 0 {
		t.Errorf("%v may be evicted, and %d brokers must be left, want all", w.Released(), got)
	}
}

// A broker that is restarted on a cordoned machine could not come back: its disk may be there.
func TestNobodyIsRestartedOnACordonedMachine(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.MoveTo("zone-b", "orders-100")
	w.Cordon("zone-b")
	before := w.Pods()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"}
	})
	w.Cycles(12)
	if got := w.Replaced(before); !slices.Equal(got, []string{"orders-101", "orders-102"}) {
		t.Errorf("%v were restarted, want the brokers on other machines", got)
	}
	if b := w.BlockedBy("restart of broker 100"); b.Reason != rollout.WaitCordoned {
		t.Errorf("it is not told why: %+v", b)
	}
}

// The drain waits until no broker knows only the controller on its machine. The broker beside that controller may not come back before the
// drain ends, and the other one could not be restarted without it.
func TestStrandedBrokerOnACordonedMachineGoesLast(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("payments", 2, []int32{100, 101, 102})
	w.MoveTo("zone-b", "orders-1")
	w.MoveTo("zone-b", "orders-100")
	w.Cordon("zone-b")
	for _, name := range []string{"orders-100", "orders-101"} {
		pod := w.Pod(name)
		pod.Annotations[v1beta1.AnnotationControllers] = "1,7,8"
		w.Must(w.Client.Update(w, pod))
	}
	before := w.Pods()
	w.MustStop("orders-101")
	for range 10 {
		w.Cycle()
		w.Clock.Step(harness.LeadersSettle)
	}
	if got := w.Replaced(before); !slices.Equal(got, []string{"orders-100", "orders-101"}) {
		t.Errorf("%v were restarted, want both stranded brokers: %+v", got, w.Cluster("orders").Status.BlockedBy)
	}
	if got := w.Released(); !slices.Equal(got, []string{"orders-1"}) {
		t.Errorf("%v are let go, want the controller", got)
	}
}

// Kubernetes counts Pods that are ready. That a node is needed, although all are, is for the disruption budgets to know.
func TestBudgetIsClosedForWhoIsNeeded(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("payments", 2, []int32{100, 101, 102})
	w.Pass("orders")
	if brokers, controllers := w.MinAvailable(cluster.BrokersName("orders")), w.MinAvailable(cluster.ControllersName("orders")); brokers != 2 || controllers != 2 {
		t.Errorf("%d brokers and %d controllers must be left, want 2 of each", brokers, controllers)
	}
	w.Kafka.Edit(func(s *kafkafake.State) {
		s.Partitions[0].ISR, s.Partitions[0].Offline = []int32{100, 101}, []int32{102} // a failed disk
		s.Quorum.Voters[2].CaughtUpAgo = time.Hour
	})
	w.Pass("orders")
	if brokers, controllers := w.MinAvailable(cluster.BrokersName("orders")), w.MinAvailable(cluster.ControllersName("orders")); brokers != 3 || controllers != 3 {
		t.Errorf("%d brokers and %d controllers must be left, want all", brokers, controllers)
	}
}

// While a broker catches up, nobody else is evicted, although all Pods are ready.
func TestBudgetIsClosedWhileABrokerCatchesUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.PlayVolumes()
	w.Kafka.AddTopic("payments", 2, []int32{100, 101, 102})
	left := func() int {
		w.Pass("orders")
		return w.MinAvailable(cluster.BrokersName("orders"))
	}
	if got := left(); got != 2 {
		t.Errorf("%d brokers must be left by an eviction, want 2", got)
	}
	w.Kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{100, 101} })
	if got := left(); got != 3 {
		t.Errorf("%d brokers must be left by an eviction while 102 catches up, want all", got)
	}
}

// A broker that keeps crashing serves nobody. It holds nobody up who empties its machine.
func TestCrashingBrokerHoldsUpNoDrain(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Crashing = "orders-102"
	w.MoveTo("zone-b", "orders-102")
	w.Kafka.Stop(102)
	w.Cordon("zone-b")
	w.Pass("orders")
	if got := w.Released(); !slices.Equal(got, []string{"orders-102"}) {
		t.Errorf("%v may be evicted", got)
	}
}

// The only controller takes all brokers for alive when it starts. One that is evicted then hands its partitions to those that it may not reach.
func TestNoBrokerIsEvictedBesideANewController(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", harness.DropNode(1))
	w.Edit("orders", harness.DropNode(2))
	w.Cycles(8)
	w.Clock.Step(time.Minute)
	w.Replace("orders-0")
	for _, want := range []int{3, 2} {
		w.Pass("orders")
		if left := w.MinAvailable(cluster.BrokersName("orders")); left != want {
			t.Errorf("%d brokers have to stay, want %d", left, want)
		}
		w.Clock.Step(2 * harness.DefaultSession)
	}
}

// A controller that has just been elected takes all brokers for alive, too. The machine of one that it has not heard may be gone.
func TestNoBrokerStopsBesideOneThatANewLeaderHasNotHeard(t *testing.T) {
	t.Parallel()
	elect := func(w *world, leader int32, unheard ...int32) {
		w.Kafka.Edit(func(s *kafkafake.State) { s.Quorum.Leader, s.Unheard = leader, unheard })
	}
	for name, happen := range map[string]func(*world){
		"one is silent":       func(w *world) { elect(w, 1, 102) },
		"nobody is heard yet": func(w *world) { elect(w, 1, 100, 101, 102) },
		"in a slow pass": func(w *world) {
			w.AfterFirstLook(func() { w.Clock.Step(2 * harness.DefaultSession); elect(w, 1, 102) })
		},
		"twice": func(w *world) {
			elect(w, 1, 102)
			w.Pass("orders")
			w.Clock.Step(2 * harness.DefaultSession)
			elect(w, 2, 102)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.Started()
			happen(w)
			w.Edit("orders", harness.ConfigOf(100, "num.partitions", "4"))
			w.Pass("orders")
			if w.Pass("orders"); len(w.Stopping()) > 0 {
				t.Fatalf("%v stop", w.Stopping())
			}
			w.Clock.Step(2 * harness.DefaultSession)
			if w.Pass("orders"); len(w.Stopping()) == 0 {
				t.Errorf("broker 100 still waits, although the others have kept their sessions: %+v", w.Cluster("orders").Status.BlockedBy)
			}
		})
	}
}

// losesAnswer writes the first change of a Pod, and says that it has failed.
type losesAnswer struct {
	client.Client
	once *sync.Once
}

func (c losesAnswer) Patch(ctx context.Context, obj client.Object, patch client.Patch, options ...client.PatchOption) error {
	err := c.Client.Patch(ctx, obj, patch, options...)
	if _, isPod := obj.(*corev1.Pod); isPod {
		c.once.Do(func() { err = errors.New("the answer was lost") })
	}
	return err
}

func TestNobodyIsRestartedBesideAReleaseThatSeemedToFail(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("payments", 2, []int32{100, 101, 102})
	w.MoveTo("zone-b", "orders-100")
	w.Cordon("zone-b")
	w.RequestRestart("orders-102")
	w.Reconciler.Client = losesAnswer{w.Reconciler.Client, &sync.Once{}}
	for range 5 {
		_, _ = w.TryPass("orders")
		if len(w.Stopping()) > 0 && len(w.Released()) > 0 {
			t.Fatalf("%v stop, and %v may be evicted", w.Stopping(), w.Released())
		}
	}
	if len(w.Stopping()) == 0 {
		t.Error("nobody is restarted")
	}
}

// The next Pod of a broker that was let go is in the budget again. It is ready before anybody has asked Kafka whether it is in sync.
func TestBudgetStaysClosedAfterARelease(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.MoveTo("zone-b", "orders-100")
	w.Cordon("zone-b")
	w.Pass("orders")
	if left := w.MinAvailable(cluster.BrokersName("orders")); left != 3 || len(w.Released()) != 1 {
		t.Errorf("%v are let go, and %d brokers have to stay", w.Released(), left)
	}
}

func TestNeighbourIsNotReleasedWhileABrokerCatchesUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("payments", 1, []int32{101, 100})
	w.MoveTo("zone-b", "orders-100")
	w.MoveTo("zone-b", "orders-102")
	w.Kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{101} })
	w.Cordon("zone-b")
	if w.Pass("orders"); len(w.Released()) > 0 {
		t.Errorf("%v are let go", w.Released())
	}
}

// A release lasts until the next pass, and the broker can be in sync and needed before that.
func TestBrokerIsNotReleasedWhileItCatchesUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("payments", 2, []int32{101, 100, 102})
	w.MoveTo("zone-b", "orders-100")
	w.Kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{101, 102} })
	w.Cordon("zone-b")
	for _, want := range []int{0, 1} {
		if w.Pass("orders"); len(w.Released()) != want {
			t.Errorf("%v are let go, want %d", w.Released(), want)
		}
		w.Clock.Step(time.Hour)
	}
}

func TestCrashingControllerStaysIfTheQuorumWaitsForIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.MoveTo("zone-b", "orders-1")
	w.CrashLoop(w.Pod("orders-1"))
	w.Cordon("zone-b")
	w.Pass("orders")
	if got := w.Released(); !slices.Equal(got, []string{"orders-1"}) {
		t.Fatalf("%v are let go, and the others are a majority", got)
	}
	w.CrashLoop(w.Pod("orders-2"))
	w.Pass("orders")
	if got := w.Released(); len(got) > 0 {
		t.Errorf("%v are let go", got)
	}
	w.Clock.Step(time.Hour)
	w.Pass("orders")
	if len(w.Released()) == 0 {
		t.Error("the drain waits for ever")
	}
}

// The next Pod is ready before it votes. If broker-manager is slow or dies, Kubernetes would let another controller go.
func TestRepairClosesTheBudgetBeforeItMakesAPod(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Remove(w.Pod("orders-1"))
	w.Repair()
	if left := w.MinAvailable("orders-controllers"); left != 3 {
		t.Errorf("only %d controllers have to stay", left)
	}
}

// The pass that has released a node can wait for Kafka for long, while kubectl drain tries every five seconds.
func TestReleaseIsTakenBackWithoutKafka(t *testing.T) {
	t.Parallel()
	for name, happen := range map[string]func(*world){
		"another Pod terminates":      func(w *world) { w.Must(w.Client.Delete(w, w.Pod("orders-101"))) },
		"another Pod is gone at once": func(w *world) { w.Remove(w.Pod("orders-101")) },
		"another node crashes":        func(w *world) { w.CrashLoop(w.Pod("orders-101")) },
		"its claim is deleted":        func(w *world) { w.Must(w.Client.Delete(w, w.ClaimOf(harness.VolumeA))) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.Started()
			w.MoveTo("zone-b", "orders-102")
			w.Cordon("zone-b")
			w.Pass("orders")
			w.withdraw()
			if !inventory.IsEvictable(w.Pod("orders-102")) {
				t.Fatal("it is not let go")
			}
			happen(w)
			if w.withdraw(); inventory.IsEvictable(w.Pod("orders-102")) {
				t.Error("it may still be evicted")
			}
		})
	}
}

// The two passes must not take turns at the label.
func TestReleaseStaysBesideANodeThatWasDown(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.MoveTo("zone-b", "orders-102")
	w.Cordon("zone-b")
	w.Pass("orders")
	w.CrashLoop(w.Pod("orders-2"))
	w.PassUntilIdle("orders")
	if w.withdraw(); !inventory.IsEvictable(w.Pod("orders-102")) {
		t.Error("the broker is kept for a controller")
	}
}

// withdraw is the only pass that comes while a change waits for Kafka and a repair for the API server.
func (w *world) withdraw() {
	w.Helper()
	_, err := w.Reconciler.Withdraw(w, reconcile.Request{NamespacedName: w.Key("orders")})
	w.Must(err)
}

// Karpenter takes a local volume for one that can move, and terminates its machine.
func TestKarpenterLeavesLocalVolumesAlone(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	node := testenv.Get(w.World, w.Pod("orders-102").Spec.NodeName, &corev1.Node{})
	w.LocalVolume(corev1.LabelHostname, node.Name)
	node.Labels["karpenter.sh/nodepool"] = "default"
	w.Must(w.Client.Update(w, node))
	w.Pass("orders")
	for name, want := range map[string]string{"orders-102": "true", "orders-101": ""} {
		if got := w.Pod(name).Annotations["karpenter.sh/do-not-disrupt"]; got != want {
			t.Errorf("%s has do-not-disrupt %q, want %q", name, got, want)
		}
	}
}

// The only controller and a broker share a machine. With the controller gone first, nobody could say that the broker may follow.
func TestDrainTakesTheOnlyControllerLast(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.NodeGroups[0].IDs = []int32{0}
	w.Create(kc)
	w.Pass("orders")
	w.Pass("orders")
	w.Play()
	w.Kafka.AddBrokers(100, 101, 102)
	w.Kafka.AddVoters(0)
	w.PassUntilIdle("orders")
	w.Kafka.AddTopic("payments", 2, []int32{100, 101, 102})
	w.MoveTo("zone-b", "orders-0")
	w.MoveTo("zone-b", "orders-100")
	w.Clock.Step(time.Minute)
	if w.PassUntilIdle("orders"); w.MinAvailable(cluster.ControllersName("orders")) != 0 {
		t.Error("the budget is closed, so no autoscaler would begin to empty the machine")
	}
	w.Cordon("zone-b")
	if w.PassUntilIdle("orders"); !inventory.IsEvictable(w.Pod("orders-100")) || inventory.IsEvictable(w.Pod("orders-0")) {
		t.Fatal("the broker does not go first")
	}
	w.Must(w.Client.Delete(w, w.Pod("orders-100")))
	if w.Pass("orders"); w.MinAvailable(cluster.ControllersName("orders")) != 1 || inventory.IsEvictable(w.Pod("orders-0")) {
		t.Error("the controller may go while the broker needs it to shut down")
	}
	w.Remove(w.Pod("orders-100"))
	w.Kafka.Stop(100)
	w.Pass("orders")
	w.Unschedulable("orders-100")
	w.Clock.Step(10 * time.Minute)
	if w.PassUntilIdle("orders"); !inventory.IsEvictable(w.Pod("orders-0")) {
		t.Error("the controller does not follow")
	}
}

// holdUpDrain cordons the machine of broker 100, which a topic cannot do without.
func (w *world) holdUpDrain() {
	w.Helper()
	w.Kafka.AddTopic("scratch", 1, []int32{100})
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Rollout = &v1beta1.Rollout{UnprotectedPartitions: v1beta1.UnprotectedBlock}
	})
	w.MoveTo("zone-b", "orders-100")
	w.Cordon("zone-b")
	w.Clock.Step(time.Hour)
	w.PassUntilIdle("orders")
}

func TestStatusSaysWhyADrainWaits(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.holdUpDrain()
	if got := w.Cluster("orders").Status.Summary.Message; !strings.Contains(got, "eviction of broker 100") || !strings.Contains(got, "scratch") {
		t.Errorf("the status says %q", got)
	}
}

func TestEvictionHidesNoOutage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartExternal()
	w.holdUpDrain()
	w.Envoy.Accepted = nil
	w.PlayEnvoyManager()
	w.Clock.Step(time.Minute)
	_, _ = w.TryPass("orders")
	if got, want := w.Cluster("orders").Status.Summary.Message, w.Condition("orders", v1beta1.ConditionReady).Message; got != want {
		t.Errorf("kubectl get says %q, want %q", got, want)
	}
}

// Broker 102 stays out of sync with a partition that broker 100 has no part in.
func TestDrainSaysThatABrokerLags(t *testing.T) {
	t.Parallel()
	const waited = 20 * time.Minute
	for _, id := range []string{"100", "102"} {
		w := newWorld(t)
		w.Started()
		w.Kafka.AddTopic("logs", 1, []int32{101, 102})
		w.MoveTo("zone-b", "orders-"+id)
		w.Kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{101} })
		w.Cordon("zone-b")
		w.Pass("orders")
		w.Clock.Step(waited)
		w.PassUntilIdle("orders")
		if b := w.BlockedBy("eviction of broker " + id); b.Reason != "CatchingUp" {
			t.Errorf("the drain has waited %s for broker %s, and the status says %+v", waited, id, b)
		}
		w.Clock.Step(waited)
		if w.PassUntilIdle("orders"); len(w.Released()) != 1 {
			t.Errorf("the drain of broker %s still waits for a replica that is stuck: %s", id, w.Waits())
		}
	}
}

// While the status lags behind the adjustments, other passes read the KafkaCluster past the cache. That request can be slow too.
func TestExemptionIsRevokedFromTheCacheAlone(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.MoveTo("zone-b", "orders-102")
	w.Cordon("zone-b")
	if w.Pass("orders"); len(w.Released()) != 1 {
		t.Fatalf("%v are exempt:\n%s", w.Released(), w.Waits())
	}
	kc := w.Cluster("orders")
	w.ChangeStatus(kc, func() { kc.Status.ObservedAdjustments = "deleted" })
	w.Reconciler.Reader = interceptor.NewClient(w.Client, interceptor.Funcs{
		Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object, ...client.GetOption) error {
			return harness.ErrTimedOut
		},
	})
	w.Must(w.Client.Delete(w, w.Pod("orders-101")))
	if w.withdraw(); len(w.Released()) > 0 {
		t.Errorf("%v may still be evicted", w.Released())
	}
}

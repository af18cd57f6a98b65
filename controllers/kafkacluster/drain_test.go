package kafkacluster

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/rollout"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

// released are the nodes that may be evicted although the disruption budget is exhausted.
func (w *world) released() []string {
	w.Helper()
	var names []string
	for _, name := range []string{"orders-0", "orders-1", "orders-2", "orders-100", "orders-101", "orders-102"} {
		if pod := w.pod(name); pod.Labels[v1beta1.LabelReleased] != "" {
			names = append(names, name)
		}
	}
	return names
}

// When a machine is emptied, all brokers on it that may stop together are let go, because the first one cannot come back before.
func TestDrainedMachineGetsItsBrokersAway(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.playVolumes()
	w.kafka.AddTopic("payments", 1, []int32{100, 101, 102})
	node := testenv.Get(w.World, w.pod("orders-100").Spec.NodeName, &corev1.Node{}) // all are on it
	node.Spec.Unschedulable = true
	w.Must(w.Client.Update(w, node))
	w.pass("orders")
	if got := w.released(); !slices.Equal(got, []string{"orders-1"}) {
		t.Fatalf("%v are let go, want one controller first", got)
	}
	for _, name := range []string{"orders-0", "orders-1", "orders-2"} { // they are elsewhere
		pod := w.pod(name)
		w.remove(pod)
	}
	w.pass("orders")
	other := w.node("zone-b")
	for _, name := range []string{"orders-0", "orders-1", "orders-2"} {
		w.Must(w.Client.SubResource("binding").Create(w, w.pod(name), &corev1.Binding{Target: corev1.ObjectReference{Kind: "Node", Name: other}}))
	}
	w.play()
	w.pass("orders")
	if got := w.released(); !slices.Equal(got, []string{"orders-100", "orders-101"}) {
		t.Errorf("%v are let go, want two brokers: payments keeps one replica", got)
	}
	node = testenv.Get(w.World, node.Name, node)
	node.Spec.Unschedulable = false
	w.Must(w.Client.Update(w, node))
	w.pass("orders")
	if got := w.released(); len(got) > 0 {
		t.Errorf("%v may still be evicted", got)
	}
}

// moveTo restarts a node on the machine of a zone.
func (w *world) moveTo(zone, name string) {
	w.Helper()
	w.remove(w.pod(name))
	w.pass("orders")
	w.Must(w.Client.SubResource("binding").Create(w, w.pod(name), &corev1.Binding{Target: corev1.ObjectReference{Kind: "Node", Name: w.node(zone)}}))
	w.play()
	w.passUntilIdle("orders")
}

func (w *world) cordon(zone string) {
	w.Helper()
	node := testenv.Get(w.World, w.node(zone), &corev1.Node{})
	node.Spec.Unschedulable = true
	w.Must(w.Client.Update(w, node))
}

// left is how many nodes an eviction must leave.
func (w *world) left(budget string) int {
	w.Helper()
	return testenv.Get(w.World, budget, &policyv1.PodDisruptionBudget{}).Spec.MinAvailable.IntValue()
}

// A machine that was cordoned weeks ago, and that nobody drains, does not hold up the drain of another one.
func TestCordonedMachineHoldsUpNoDrain(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 2, []int32{100, 101, 102})
	w.moveTo("zone-b", "orders-100")
	w.moveTo("zone-c", "orders-101")
	w.cordon("zone-b")
	w.pass("orders")
	if got := w.released(); !slices.Equal(got, []string{"orders-100"}) {
		t.Fatalf("%v may be evicted, want the broker on the cordoned machine", got)
	}
	w.cordon("zone-c")
	w.pass("orders")
	if got := w.left(cluster.BrokersName("orders")); got != 2 || len(w.released()) > 0 {
		t.Fatalf("%d brokers must be left and %v are let go, want any one broker to be let go", got, w.released())
	}
	w.crashLoop(w.pod("orders-2")) // somebody is away, and cannot come back soon
	w.mustTakeTurns()
}

// What closes the budget of all brokers for good does not keep those from being drained that nobody needs.
func TestClosedBudgetHoldsUpNoDrain(t *testing.T) {
	t.Parallel()
	for name, happen := range map[string]func(*world){
		"a container is not ready": func(w *world) { w.breakAgent("orders-102") },
		"a partition has one replica": func(w *world) {
			w.kafka.AddTopic("scratch", 1, []int32{102})
			w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
				spec.Rollout = &v1beta1.Rollout{UnprotectedPartitions: v1beta1.UnprotectedBlock}
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.started()
			w.moveTo("zone-b", "orders-100")
			w.moveTo("zone-c", "orders-101")
			happen(w)
			w.cordon("zone-b")
			w.cordon("zone-c")
			w.mustTakeTurns()
		})
	}
}

// mustTakeTurns wants the brokers of two machines to be let go, one after the other.
func (w *world) mustTakeTurns() {
	w.Helper()
	turns := map[string]bool{}
	for range 4 {
		w.pass("orders")
		for _, name := range w.released() {
			turns[name] = true
		}
		w.Clock.Step(turnToEmpty)
	}
	if len(turns) != 2 {
		w.Errorf("only %v have had their turn", turns)
	}
}

// Nobody is evicted beside a broker that is restarted, also if its machine is being emptied.
func TestNobodyIsEvictedBesideARestart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 2, []int32{100, 101, 102})
	w.moveTo("zone-b", "orders-100")
	w.cordon("zone-b")
	w.askFor("orders-102")
	for range 5 {
		if w.pass("orders"); len(w.stopping()) > 0 {
			break
		}
	}
	if !slices.Equal(w.stopping(), []string{"orders-102"}) {
		t.Fatalf("%v stop, want orders-102", w.stopping())
	}
	if got := w.left(cluster.BrokersName("orders")); got != 3 || len(w.released()) > 0 {
		t.Errorf("%v may be evicted, and %d brokers must be left, want all", w.released(), got)
	}
}

// A broker that is restarted on a cordoned machine could not come back: its disk may be there.
func TestNobodyIsRestartedOnACordonedMachine(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.moveTo("zone-b", "orders-100")
	w.cordon("zone-b")
	before := w.pods()
	w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"}
	})
	w.cycles(12)
	if got := w.replaced(before); !slices.Equal(got, []string{"orders-101", "orders-102"}) {
		t.Errorf("%v were restarted, want the brokers on other machines", got)
	}
	if b := w.blockedBy("restart of broker 100"); b.Reason != rollout.WaitCordoned {
		t.Errorf("it is not told why: %+v", b)
	}
}

// The drain waits until no broker knows only the controller on its machine. The broker beside that controller may not come back before the
// drain ends, and the other one could not be restarted without it.
func TestStrandedBrokerOnACordonedMachineGoesLast(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 2, []int32{100, 101, 102})
	w.moveTo("zone-b", "orders-1")
	w.moveTo("zone-b", "orders-100")
	w.cordon("zone-b")
	for _, name := range []string{"orders-100", "orders-101"} {
		pod := w.pod(name)
		pod.Annotations[v1beta1.AnnotationControllers] = "1,7,8"
		w.Must(w.Client.Update(w, pod))
	}
	before := w.pods()
	w.mustStop("orders-101")
	for range 10 {
		w.cycle()
		w.Clock.Step(leadersSettle)
	}
	if got := w.replaced(before); !slices.Equal(got, []string{"orders-100", "orders-101"}) {
		t.Errorf("%v were restarted, want both stranded brokers: %+v", got, w.Cluster("orders").Status.BlockedBy)
	}
	if got := w.released(); !slices.Equal(got, []string{"orders-1"}) {
		t.Errorf("%v are let go, want the controller", got)
	}
}

// Kubernetes counts Pods that are ready. That a node is needed, although all are, is for the disruption budgets to know.
func TestBudgetIsClosedForWhoIsNeeded(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 2, []int32{100, 101, 102})
	w.pass("orders")
	if brokers, controllers := w.left(cluster.BrokersName("orders")), w.left(cluster.ControllersName("orders")); brokers != 2 || controllers != 2 {
		t.Errorf("%d brokers and %d controllers must be left, want 2 of each", brokers, controllers)
	}
	w.kafka.Edit(func(s *kafkafake.State) {
		s.Partitions[0].ISR, s.Partitions[0].Offline = []int32{100, 101}, []int32{102} // a failed disk
		s.Quorum.Voters[2].CaughtUpAgo = time.Hour
	})
	w.pass("orders")
	if brokers, controllers := w.left(cluster.BrokersName("orders")), w.left(cluster.ControllersName("orders")); brokers != 3 || controllers != 3 {
		t.Errorf("%d brokers and %d controllers must be left, want all", brokers, controllers)
	}
}

// While a broker catches up, nobody else is evicted, although all Pods are ready.
func TestBudgetIsClosedWhileABrokerCatchesUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.playVolumes()
	w.kafka.AddTopic("payments", 2, []int32{100, 101, 102})
	left := func() int {
		w.pass("orders")
		return w.left(cluster.BrokersName("orders"))
	}
	if got := left(); got != 2 {
		t.Errorf("%d brokers must be left by an eviction, want 2", got)
	}
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{100, 101} })
	if got := left(); got != 3 {
		t.Errorf("%d brokers must be left by an eviction while 102 catches up, want all", got)
	}
}

// A broker that keeps crashing serves nobody. It holds nobody up who empties its machine.
func TestCrashingBrokerHoldsUpNoDrain(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.crashing = "orders-102"
	w.moveTo("zone-b", "orders-102")
	w.kafka.Stop(102)
	w.cordon("zone-b")
	w.pass("orders")
	if got := w.released(); !slices.Equal(got, []string{"orders-102"}) {
		t.Errorf("%v may be evicted", got)
	}
}

// afterFirstLook lets something happen when a pass has asked Kafka for its quorum, which is the end of its first look.
func (w *world) afterFirstLook(happen func()) {
	once := sync.OnceFunc(happen)
	w.ask = func(admin kafka.Admin) kafka.Admin { return afterQuorum{admin, once} }
}

type afterQuorum struct {
	kafka.Admin
	happen func()
}

func (a afterQuorum) Quorum(ctx context.Context) (kafka.Quorum, error) {
	defer a.happen()
	return a.Admin.Quorum(ctx)
}

// The only controller takes all brokers for alive when it starts. One that is evicted then hands its partitions to those that it may not reach.
func TestNoBrokerIsEvictedBesideANewController(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.edit("orders", dropNode(1))
	w.edit("orders", dropNode(2))
	w.cycles(8)
	w.Clock.Step(time.Minute)
	w.replace("orders-0")
	for _, want := range []int{3, 2} {
		w.pass("orders")
		if left := w.left(cluster.BrokersName("orders")); left != want {
			t.Errorf("%d brokers have to stay, want %d", left, want)
		}
		w.Clock.Step(2 * defaultSession)
	}
}

// A controller that has just been elected takes all brokers for alive, too. The machine of one that it has not heard may be gone.
func TestNoBrokerStopsBesideOneThatANewLeaderHasNotHeard(t *testing.T) {
	t.Parallel()
	elect := func(w *world, leader int32, unheard ...int32) {
		w.kafka.Edit(func(s *kafkafake.State) { s.Quorum.Leader, s.Unheard = leader, unheard })
	}
	for name, happen := range map[string]func(*world){
		"one is silent":       func(w *world) { elect(w, 1, 102) },
		"nobody is heard yet": func(w *world) { elect(w, 1, 100, 101, 102) },
		"in a slow pass": func(w *world) {
			w.afterFirstLook(func() { w.Clock.Step(2 * defaultSession); elect(w, 1, 102) })
		},
		"twice": func(w *world) {
			elect(w, 1, 102)
			w.pass("orders")
			w.Clock.Step(2 * defaultSession)
			elect(w, 2, 102)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.started()
			happen(w)
			w.edit("orders", configOf(100, "num.partitions", "4"))
			w.pass("orders")
			if w.pass("orders"); len(w.stopping()) > 0 {
				t.Fatalf("%v stop", w.stopping())
			}
			w.Clock.Step(2 * defaultSession)
			if w.pass("orders"); len(w.stopping()) == 0 {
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
	w.started()
	w.kafka.AddTopic("payments", 2, []int32{100, 101, 102})
	w.moveTo("zone-b", "orders-100")
	w.cordon("zone-b")
	w.askFor("orders-102")
	w.r.Client = losesAnswer{w.r.Client, &sync.Once{}}
	for range 5 {
		_, _ = w.tryPass("orders")
		if len(w.stopping()) > 0 && len(w.released()) > 0 {
			t.Fatalf("%v stop, and %v may be evicted", w.stopping(), w.released())
		}
	}
	if len(w.stopping()) == 0 {
		t.Error("nobody is restarted")
	}
}

// The next Pod of a broker that was let go is in the budget again. It is ready before anybody has asked Kafka whether it is in sync.
func TestBudgetStaysClosedAfterARelease(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.moveTo("zone-b", "orders-100")
	w.cordon("zone-b")
	w.pass("orders")
	if left := w.left(cluster.BrokersName("orders")); left != 3 || len(w.released()) != 1 {
		t.Errorf("%v are let go, and %d brokers have to stay", w.released(), left)
	}
}

func TestNeighbourIsNotReleasedWhileABrokerCatchesUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 1, []int32{101, 100})
	w.moveTo("zone-b", "orders-100")
	w.moveTo("zone-b", "orders-102")
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{101} })
	w.cordon("zone-b")
	if w.pass("orders"); len(w.released()) > 0 {
		t.Errorf("%v are let go", w.released())
	}
}

// A release lasts until the next pass, and the broker can be in sync and needed before that.
func TestBrokerIsNotReleasedWhileItCatchesUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 2, []int32{101, 100, 102})
	w.moveTo("zone-b", "orders-100")
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{101, 102} })
	w.cordon("zone-b")
	for _, want := range []int{0, 1} {
		if w.pass("orders"); len(w.released()) != want {
			t.Errorf("%v are let go, want %d", w.released(), want)
		}
		w.Clock.Step(time.Hour)
	}
}

func TestCrashingControllerStaysIfTheQuorumWaitsForIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.moveTo("zone-b", "orders-1")
	w.crashLoop(w.pod("orders-1"))
	w.cordon("zone-b")
	w.pass("orders")
	if got := w.released(); !slices.Equal(got, []string{"orders-1"}) {
		t.Fatalf("%v are let go, and the others are a majority", got)
	}
	w.crashLoop(w.pod("orders-2"))
	w.pass("orders")
	if got := w.released(); len(got) > 0 {
		t.Errorf("%v are let go", got)
	}
	w.Clock.Step(time.Hour)
	w.pass("orders")
	if len(w.released()) == 0 {
		t.Error("the drain waits for ever")
	}
}

// The next Pod is ready before it votes. If broker-manager is slow or dies, Kubernetes would let another controller go.
func TestRepairClosesTheBudgetBeforeItMakesAPod(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.remove(w.pod("orders-1"))
	w.repair()
	if left := w.left("orders-controllers"); left != 3 {
		t.Errorf("only %d controllers have to stay", left)
	}
}

// The pass that has released a node can wait for Kafka for long, while kubectl drain tries every five seconds.
func TestReleaseIsTakenBackWithoutKafka(t *testing.T) {
	t.Parallel()
	for name, happen := range map[string]func(*world){
		"another Pod terminates":      func(w *world) { w.Must(w.Client.Delete(w, w.pod("orders-101"))) },
		"another Pod is gone at once": func(w *world) { w.remove(w.pod("orders-101")) },
		"another node crashes":        func(w *world) { w.crashLoop(w.pod("orders-101")) },
		"its claim is deleted":        func(w *world) { w.Must(w.Client.Delete(w, w.claimOf(volumeA))) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.started()
			w.moveTo("zone-b", "orders-102")
			w.cordon("zone-b")
			w.pass("orders")
			w.withdraw()
			if !inventory.IsEvictable(w.pod("orders-102")) {
				t.Fatal("it is not let go")
			}
			happen(w)
			if w.withdraw(); inventory.IsEvictable(w.pod("orders-102")) {
				t.Error("it may still be evicted")
			}
		})
	}
}

// The two passes must not take turns at the label.
func TestReleaseStaysBesideANodeThatWasDown(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.moveTo("zone-b", "orders-102")
	w.cordon("zone-b")
	w.pass("orders")
	w.crashLoop(w.pod("orders-2"))
	w.passUntilIdle("orders")
	if w.withdraw(); !inventory.IsEvictable(w.pod("orders-102")) {
		t.Error("the broker is kept for a controller")
	}
}

// repair is a pass of repair alone, as while the other one waits for Kafka.
func (w *world) repair() {
	w.Helper()
	_, err := w.r.Repair(w, reconcile.Request{NamespacedName: w.Key("orders")})
	w.Must(err)
}

// withdraw is the only pass that comes while a change waits for Kafka and a repair for the API server.
func (w *world) withdraw() {
	w.Helper()
	_, err := w.r.Withdraw(w, reconcile.Request{NamespacedName: w.Key("orders")})
	w.Must(err)
}

// Karpenter takes a local volume for one that can move, and terminates its machine.
func TestKarpenterLeavesLocalVolumesAlone(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	node := testenv.Get(w.World, w.pod("orders-102").Spec.NodeName, &corev1.Node{})
	w.localVolume(corev1.LabelHostname, node.Name)
	node.Labels["karpenter.sh/nodepool"] = "default"
	w.Must(w.Client.Update(w, node))
	w.pass("orders")
	for name, want := range map[string]string{"orders-102": "true", "orders-101": ""} {
		if got := w.pod(name).Annotations["karpenter.sh/do-not-disrupt"]; got != want {
			t.Errorf("%s has do-not-disrupt %q, want %q", name, got, want)
		}
	}
}

// The only controller and a broker share a machine. With the controller gone first, nobody could say that the broker may follow.
func TestDrainTakesTheOnlyControllerLast(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.orders()
	kc.Spec.NodeGroups[0].IDs = []int32{0}
	w.create(kc)
	w.pass("orders")
	w.pass("orders")
	w.play()
	w.kafka.AddBrokers(100, 101, 102)
	w.kafka.AddVoters(0)
	w.passUntilIdle("orders")
	w.kafka.AddTopic("payments", 2, []int32{100, 101, 102})
	w.moveTo("zone-b", "orders-0")
	w.moveTo("zone-b", "orders-100")
	w.Clock.Step(time.Minute)
	if w.passUntilIdle("orders"); w.left(cluster.ControllersName("orders")) != 0 {
		t.Error("the budget is closed, so no autoscaler would begin to empty the machine")
	}
	w.cordon("zone-b")
	if w.passUntilIdle("orders"); !inventory.IsEvictable(w.pod("orders-100")) || inventory.IsEvictable(w.pod("orders-0")) {
		t.Fatal("the broker does not go first")
	}
	w.Must(w.Client.Delete(w, w.pod("orders-100")))
	if w.pass("orders"); w.left(cluster.ControllersName("orders")) != 1 || inventory.IsEvictable(w.pod("orders-0")) {
		t.Error("the controller may go while the broker needs it to shut down")
	}
	w.remove(w.pod("orders-100"))
	w.kafka.Stop(100)
	w.pass("orders")
	w.unschedulable("orders-100")
	w.Clock.Step(10 * time.Minute)
	if w.passUntilIdle("orders"); !inventory.IsEvictable(w.pod("orders-0")) {
		t.Error("the controller does not follow")
	}
}

// holdUpDrain cordons the machine of broker 100, which a topic cannot do without.
func (w *world) holdUpDrain() {
	w.Helper()
	w.kafka.AddTopic("scratch", 1, []int32{100})
	w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Rollout = &v1beta1.Rollout{UnprotectedPartitions: v1beta1.UnprotectedBlock}
	})
	w.moveTo("zone-b", "orders-100")
	w.cordon("zone-b")
	w.Clock.Step(time.Hour)
	w.passUntilIdle("orders")
}

func TestStatusSaysWhyADrainWaits(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.holdUpDrain()
	if got := w.Cluster("orders").Status.Summary.Message; !strings.Contains(got, "eviction of broker 100") || !strings.Contains(got, "scratch") {
		t.Errorf("the status says %q", got)
	}
}

func TestEvictionHidesNoOutage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.reached()
	w.holdUpDrain()
	w.envoy.accepted = nil
	w.tell()
	w.Clock.Step(time.Minute)
	_, _ = w.tryPass("orders")
	if got, want := w.Cluster("orders").Status.Summary.Message, w.condition("orders", v1beta1.ConditionReady).Message; got != want {
		t.Errorf("kubectl get says %q, want %q", got, want)
	}
}

// Broker 102 stays out of sync with a partition that broker 100 has no part in.
func TestDrainSaysThatABrokerLags(t *testing.T) {
	t.Parallel()
	const waited = 20 * time.Minute
	for _, id := range []string{"100", "102"} {
		w := newWorld(t)
		w.started()
		w.kafka.AddTopic("logs", 1, []int32{101, 102})
		w.moveTo("zone-b", "orders-"+id)
		w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{101} })
		w.cordon("zone-b")
		w.pass("orders")
		w.Clock.Step(waited)
		w.passUntilIdle("orders")
		if b := w.blockedBy("eviction of broker " + id); b.Reason != "CatchingUp" {
			t.Errorf("the drain has waited %s for broker %s, and the status says %+v", waited, id, b)
		}
		w.Clock.Step(waited)
		if w.passUntilIdle("orders"); len(w.released()) != 1 {
			t.Errorf("the drain of broker %s still waits for a replica that is stuck: %s", id, w.waits())
		}
	}
}

// While the status lags behind the adjustments, other passes read the KafkaCluster past the cache. That request can be slow too.
func TestExemptionIsRevokedFromTheCacheAlone(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.moveTo("zone-b", "orders-102")
	w.cordon("zone-b")
	if w.pass("orders"); len(w.released()) != 1 {
		t.Fatalf("%v are exempt:\n%s", w.released(), w.waits())
	}
	kc := w.Cluster("orders")
	w.ChangeStatus(kc, func() { kc.Status.ObservedAdjustments = "deleted" })
	w.r.Reader = interceptor.NewClient(w.Client, interceptor.Funcs{
		Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object, ...client.GetOption) error {
			return errTimedOut
		},
	})
	w.Must(w.Client.Delete(w, w.pod("orders-101")))
	if w.withdraw(); len(w.released()) > 0 {
		t.Errorf("%v may still be evicted", w.released())
	}
}

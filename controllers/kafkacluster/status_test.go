package kafkacluster_test

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/kafkacluster/internal/gate"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/controllers/kafkacluster/internal/rollout"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

// A node that is well has nothing in status that says so: the status of a thousand nodes has to fit into etcd.
func TestStatusOfAHealthyNode(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Started()
	node := w.NodeStatus("orders", 101)
	if len(node.Conditions) > 0 || len(node.Volumes) != 1 || node.Phase != v1beta1.NodeRunning || node.UID == "" || node.Version != "4.3.1" {
		t.Errorf("got %+v", node)
	}
	if v := node.Volumes[0]; v != (v1beta1.VolumeStatus{Name: "a", UID: v.UID}) || v.UID == "" {
		t.Errorf("got %+v", v)
	}
	if len(kc.Status.BlockedBy) > 0 || kc.Status.Summary.Message != "" {
		t.Errorf("blocked by %+v", kc.Status.BlockedBy)
	}
}

// While the controllers elect a leader, Kafka says nothing about its quorum. Status can be written all the same.
func TestStatusDuringAnElection(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	if kc := w.Started(); kc.Status.Quorum == nil || len(kc.Status.Quorum.Voters) != 3 {
		t.Fatalf("got %+v", kc.Status.Quorum)
	}
	w.Kafka.Edit(func(s *kafkafake.State) { s.Quorum = kafka.Quorum{Leader: -1} })
	w.Pass("orders")
	if kc := testenv.Get(w.World, "orders", &v1beta1.KafkaCluster{}); kc.Status.Quorum != nil {
		t.Errorf("got %+v", kc.Status.Quorum)
	}
}

// While much happens in a large cluster, its status is not written in each pass: that would cost the API server more than all the rest.
func TestStatusThatTakesLongToWrite(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.RestartManager()
	w.Reconciler.Client = interceptor.NewClient(w.Program(), interceptor.Funcs{
		SubResourceApply: func(ctx context.Context, c client.Client, name string, obj runtime.ApplyConfiguration, opts ...client.SubResourceApplyOption) error {
			w.Clock.Step(100 * time.Millisecond)
			return c.SubResource(name).Apply(ctx, obj, opts...)
		},
	})
	reports := func(id int32) bool { return w.NodeStatus("orders", id).Phase != v1beta1.NodeRunning }
	w.Remove(w.Pod("orders-100"))
	if w.Pass("orders"); !reports(100) {
		t.Error("the first change is not reported at once")
	}
	w.Remove(w.Pod("orders-101"))
	if next := w.Pass("orders"); reports(101) || next.RequeueAfter > time.Second {
		t.Errorf("the second change is reported at once, or too late: the next pass comes after %s", next.RequeueAfter)
	}
	w.Clock.Step(time.Second)
	if w.Pass("orders"); !reports(101) {
		t.Error("the second change is not reported")
	}
}

// A volume has the size of the nearest level that gives one. If that level goes, the claim stays as large as it is, and status
// shows its capacity.
func TestVolumeThatWouldShrink(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.Nodes = []v1beta1.Node{{ID: 101, Volumes: []v1beta1.Volume{harness.VolumeOf(harness.VolumeA, "20Gi")}}}
	w.Start(kc)
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Nodes = nil })
	w.PassUntilIdle("orders")
	claim := testenv.Get(w.World, "orders-101-a", &corev1.PersistentVolumeClaim{})
	if got := claim.Spec.Resources.Requests.Storage().String(); got != "20Gi" {
		t.Errorf("the claim asks for %s", got)
	}
	if v := w.NodeStatus("orders", 101).Volumes[0]; v.Capacity != "20Gi" || v.Phase != v1beta1.VolumeInUse {
		t.Errorf("got %+v", v)
	}
	if v := w.NodeStatus("orders", 100).Volumes[0]; v.Capacity != "" {
		t.Errorf("a volume as large as in the spec has a capacity: %+v", v)
	}
	if c := w.Condition("orders", v1beta1.ConditionStorageReady); c.Status != metav1.ConditionTrue {
		t.Errorf("got %+v", c)
	}
}

// Claims are found by their labels: the replacement of one has another name.
func TestClaimWithAnotherName(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Must(w.Client.Create(w, w.ClaimNamed("restored-from-backup", "101", harness.VolumeA)))
	w.Started()
	if w.Exists("orders-101-a", &corev1.PersistentVolumeClaim{}) {
		t.Error("a second claim was made for the same volume")
	}
	if !harness.IsMounted(w.Pod("orders-101"), "restored-from-backup") || harness.IsMounted(w.Pod("orders-100"), "restored-from-backup") {
		t.Error("the claim is not used by its node, or by another one too")
	}
}

// Of two claims with the same labels, a node keeps the one that it has, in whatever order they are listed.
func TestTwoClaimsOfAVolume(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	pods := w.Pods()
	for _, name := range []string{"a-copy", "z-copy"} {
		w.Must(w.Client.Create(w, w.ClaimNamed(name, "101", harness.VolumeA)))
	}
	w.Play()
	w.RestartManager()
	for range 4 {
		w.Pass("orders")
	}
	if reason := w.NodeStatus("orders", 101).RestartReason; reason != "" || w.Pod("orders-101").UID != pods["orders-101"] {
		t.Errorf("the node is given another volume: %s", reason)
	}
	w.Replace("orders-101")
	if !harness.IsMounted(w.Pod("orders-101"), "orders-101-a") {
		t.Error("a lost Pod comes back with another volume")
	}
}

// A copy can have all labels and annotations of the original, and a name that comes before it.
func TestExactCopyOfAClaim(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Must(w.Client.Create(w, w.ClaimNamed("restored", "101", harness.VolumeA)))
	w.Started()
	for _, original := range []string{"restored", "orders-102-a"} {
		claim := testenv.Get(w.World, original, &corev1.PersistentVolumeClaim{})
		w.Must(w.Client.Create(w, &corev1.PersistentVolumeClaim{
			ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: "copy-of-" + original, Labels: claim.Labels, Annotations: claim.Annotations},
			Spec:       corev1.PersistentVolumeClaimSpec{AccessModes: claim.Spec.AccessModes, Resources: claim.Spec.Resources},
		}))
	}
	w.Replace("orders-101")
	w.Replace("orders-102")
	if !harness.IsMounted(w.Pod("orders-101"), "restored") || !harness.IsMounted(w.Pod("orders-102"), "orders-102-a") {
		t.Error("a broker that was lost for a moment came back on a copy of its volume")
	}
}

// A claim that has lost a label gets it back, and the node that has it runs on.
func TestClaimThatHasLostALabel(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Must(w.Client.Create(w, w.ClaimNamed("restored", "101", harness.VolumeA)))
	w.Started()
	before := w.Pods()
	for _, label := range []string{v1beta1.LabelVolume, v1beta1.LabelNodeID, v1beta1.LabelCluster} {
		for _, name := range []string{"restored", "orders-102-a"} {
			claim := testenv.Get(w.World, name, &corev1.PersistentVolumeClaim{})
			delete(claim.Labels, label)
			w.Must(w.Client.Update(w, claim))
		}
		for range 4 {
			w.Pass("orders")
			w.Play()
		}
		for _, name := range []string{"restored", "orders-102-a"} {
			if testenv.Get(w.World, name, &corev1.PersistentVolumeClaim{}).Labels[label] == "" {
				t.Errorf("claim %s did not get back its label %s", name, label)
			}
		}
	}
	if now := w.Pods(); !maps.Equal(now, before) || w.Exists("orders-101-a", &corev1.PersistentVolumeClaim{}) {
		t.Error("a node was restarted, or given another volume")
	}
}

// A claim that only says which node it belongs to is somebody's own, and none of Kafka's volumes.
func TestClaimWithoutAVolume(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	for _, id := range []string{"102", "7"} {
		claim := w.ClaimNamed("backup-of-"+id, id, "")
		delete(claim.Labels, v1beta1.LabelVolume)
		w.Must(w.Client.Create(w, claim))
	}
	before := w.Pods()
	w.Cycles(6)
	for _, name := range []string{"backup-of-102", "backup-of-7"} {
		if claim := testenv.Get(w.World, name, &corev1.PersistentVolumeClaim{}); !claim.DeletionTimestamp.IsZero() {
			t.Errorf("claim %s was deleted", name)
		}
	}
	if kc := w.Cluster("orders"); !maps.Equal(w.Pods(), before) || len(kc.Status.Nodes) != 6 {
		t.Errorf("it counts as a volume: %+v", kc.Status.Nodes)
	}
}

// The first line of status is the cause, and what only waits for it comes last.
func TestCausesComeFirst(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.HoldLease("move-data")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[0].Config = v1beta1.Config{"num.partitions": "4"}
	})
	w.Pass("orders")
	blocked := w.Cluster("orders").Status.BlockedBy
	if b := blocked[0]; b.Action != "Restart" || *b.Node != 1 || b.Reason != gate.ReasonDisruption || !strings.HasPrefix(b.Message, "move-data comes first") {
		t.Errorf("the first entry is %+v", b)
	}
	if b := blocked[len(blocked)-1]; b.Reason != rollout.WaitActiveControllerLast {
		t.Errorf("the last entry is %+v", b)
	}

	since := blocked[0].Since
	w.Clock.Step(time.Minute)
	w.CrashLoop(w.Pod("orders-102"))
	w.Pass("orders")
	status := w.Cluster("orders").Status
	if b := status.BlockedBy[0]; b.Action != "Start" || *b.Node != 102 || b.Reason != nodestate.ReasonCrashing || !strings.HasPrefix(status.Summary.Message, "broker 102: Kafka exited") {
		t.Errorf("the crash is not the first entry: %+v, %s", b, status.Summary.Message)
	}
	if b := w.BlockedBy("restart of controller 1"); !b.Since.Equal(&since) {
		t.Errorf("blocked since %s, and not since %s", b.Since, since)
	}
}

// Every change has an entry, also where a node has several of the same kind.
func TestEveryBlockedChangeIsShown(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.SetVolumes(102, "b", "c")
	w.Cycles(8)
	w.Place("b")
	w.Kafka.Edit(func(s *kafkafake.State) {
		for i := range s.LogDirs[102] {
			s.LogDirs[102][i].Replicas = 1
		}
	})
	w.SetVolumes(102)
	w.Cycles(2)
	var messages []string
	for _, b := range w.Cluster("orders").Status.BlockedBy {
		if b.Action == "RemoveVolume" && ptr.Deref(b.Node, 0) == 102 {
			messages = append(messages, b.Message)
		}
	}
	if len(messages) != 2 || !strings.HasPrefix(messages[0], "volume b stays") || !strings.HasPrefix(messages[1], "volume c stays") {
		t.Errorf("got %q", messages)
	}
}

// The longer a broker waits for its data to move, the less often Kafka is asked. When some has moved, or if broker-manager has
// started again, it is asked often.
func TestPaceOfPasses(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	for _, topic := range []string{"payments", "logs"} {
		w.Kafka.AddTopic(topic, 1, []int32{102, 100})
	}
	w.Edit("orders", harness.DropNode(102))
	for range 12 { // the others are restarted
		w.PassUntilIdle("orders")
		w.Play()
	}
	check := func(when string, want time.Duration) {
		t.Helper()
		if result := w.Pass("orders"); result.RequeueAfter != want {
			t.Errorf("%s, the next pass comes after %s, not after %s", when, result.RequeueAfter, want)
		}
	}
	check("at first", harness.WhileWorking)
	w.Clock.Step(100 * time.Second)
	check("after 100 seconds", 10*time.Second)
	w.Clock.Step(time.Hour)
	check("after an hour", harness.WhileWaiting)
	w.RestartManager()
	check("in a new process", harness.WhileWorking)
	w.Clock.Step(time.Hour)
	w.Kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].Replicas, s.Partitions[0].ISR = []int32{100}, []int32{100} })
	check("when data has moved", harness.WhileWorking)
}

// The status of a large cluster is the most expensive write, and a drain can move replicas for hours.
func TestStatusIsNotWrittenForEachReplicaThatMoves(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	const moves = 30
	w.Kafka.AddTopic("payments", 1, slices.Repeat([][]int32{{102, 100}}, moves+1)...)
	w.Edit("orders", harness.DropNode(102))
	for range 12 { // the others are restarted
		w.PassUntilIdle("orders")
		w.Play()
	}
	w.Writes = nil
	for i := range moves {
		w.Kafka.Edit(func(s *kafkafake.State) {
			s.Partitions[i].Replicas, s.Partitions[i].ISR, s.Partitions[i].Leader = []int32{100}, []int32{100}, 100
		})
		w.Clock.Step(harness.WhileWorking)
		w.Pass("orders")
	}
	if most := int(moves * harness.WhileWorking / harness.WhileWaiting); len(w.Writes) > most {
		t.Errorf("%d writes in a minute, want at most %d: %v", len(w.Writes), most, w.Writes)
	}
	w.Clock.Step(harness.WhileWaiting)
	w.Pass("orders")
	if b := w.BlockedBy("removal of broker 102"); !strings.Contains(b.Message, "(1 left)") {
		t.Errorf("the count does not follow: %+v", b)
	}
}

// A node that never starts does not slow down what happens to the others.
func TestPaceBesideABrokenNode(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("payments", 1, []int32{102, 100})
	w.Crashing = "orders-101"
	w.Play()
	w.Edit("orders", harness.DropNode(102))
	if result := w.Pass("orders"); result.RequeueAfter != harness.WhileWorking {
		t.Errorf("the next look at the data of 102 comes after %s", result.RequeueAfter)
	}
}

// Broker-manager starts again, with a new version of it, say. That is no news about the cluster.
func TestStartChangesNoStatus(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	before := w.Started()
	w.RestartManager()
	request := reconcile.Request{NamespacedName: w.Key("orders")}
	for range 2 {
		_, err := w.Reconciler.Change(w, request) // both begin at the same time, and this one can be faster
		w.Must(err)
		if ready := w.Condition("orders", v1beta1.ConditionReady); ready.Status != metav1.ConditionTrue {
			t.Fatalf("the cluster is not ready any more: %s", ready.Message)
		}
		_, err = w.Reconciler.Repair(w, request)
		w.Must(err)
	}
	if after := w.Cluster("orders"); after.ResourceVersion != before.ResourceVersion {
		t.Errorf("the status was written again")
	}
}

// Kubernetes merges Events that differ only in their texts.
func TestEachNodeHasEventsOfItsOwn(t *testing.T) {
	testenv.NeedsAPIServer(t, "the Events API")
	t.Parallel()
	w := newWorld(t)
	w.Started()
	broadcaster := events.NewBroadcaster(&events.EventSinkImpl{Interface: kubernetes.NewForConfigOrDie(testenv.APIServer(t)).EventsV1()})
	w.Must(broadcaster.StartRecordingToSinkWithContext(t.Context()))
	defer broadcaster.Shutdown()
	w.Reconciler.Recorder = broadcaster.NewRecorder(testenv.Scheme(), "broker-manager")
	w.EvictByKubelet("orders-100")
	w.EvictByKubelet("orders-101")
	w.Pass("orders")
	w.Must(wait.PollUntilContextTimeout(w, 20*time.Millisecond, 30*time.Second, true, func(ctx context.Context) (bool, error) {
		list := &eventsv1.EventList{}
		err := w.Client.List(ctx, list, client.InNamespace(w.Namespace), client.MatchingFields{"reason": "PodReplaced"})
		return len(list.Items) == 2, err
	}))
}

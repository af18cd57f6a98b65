package kafkacluster

import (
	"context"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv"
)

const initialControllers = "INITIAL_CONTROLLERS"

func environment(pod *corev1.Pod, name string) string {
	for _, variable := range pod.Spec.Containers[0].Env {
		if variable.Name == name {
			return testenv.ValueOf(variable, pod)
		}
	}
	return ""
}

// A controller's blank volume is formatted as that of an initial voter at the first start of its cluster and never again:
// with it, a voter whose volume is lost would come back with an empty log as if nothing had happened.
func TestOnlyTheFirstStartFormatsInitialVoters(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.orders()
	w.create(kc)
	w.pass("orders")
	if w.Exists("orders-0", &corev1.Pod{}) {
		t.Fatal("a Pod was made before its claims were seen")
	}
	w.pass("orders")
	voters := environment(w.pod("orders-0"), initialControllers)
	if strings.Count(voters, "@") != 3 || environment(w.pod("orders-2"), initialControllers) != voters {
		t.Fatalf("controllers are not formatted with the same three voters: %q", voters)
	}
	if v := environment(w.pod("orders-100"), initialControllers); v != "" {
		t.Fatalf("a broker is formatted with voters: %q", v)
	}

	w.play()
	w.kafka.AddBrokers(100, 101, 102)
	w.kafka.AddVoters(0, 1, 2)
	w.passUntilIdle("orders")
	for _, m := range []string{"orders-0-metadata", "orders-100-a"} {
		claim := testenv.Get(w.World, m, &corev1.PersistentVolumeClaim{})
		if claim.Annotations[v1beta1.AnnotationQuorumEstablished] != "true" {
			t.Errorf("claim %s does not know that the first start is over", m)
		}
	}

	// A machine can lose the mark of the start script together with a local volume, while the Pod stays.
	if v := environment(w.pod("orders-0"), initialControllers); v != "" {
		t.Errorf("the next container of the first Pod can be formatted with voters: %q", v)
	}

	uid := w.pod("orders-0").UID
	w.remove(w.pod("orders-0"))
	w.restart() // nothing of this rests on memory, nor on status
	w.dropStatus("orders")
	w.pass("orders")
	again := w.pod("orders-0")
	if again.UID == uid {
		t.Fatal("the Pod was not made again")
	}
	if v := environment(again, initialControllers); v != "" {
		t.Fatalf("a controller of an established quorum is formatted with voters: %q", v)
	}
}

// Nothing restarts after the first start is over: the voters are no part of what a Pod was made from.
func TestEndOfFirstStartRestartsNothing(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.started()
	for _, broker := range kc.Status.Nodes {
		if broker.RestartReason != "" {
			t.Errorf("node %d waits for a restart: %s", broker.ID, broker.RestartReason)
		}
	}
}

func TestClusterIDComesFromTheVolumes(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	before := w.started()
	w.dropStatus("orders")
	w.restart()
	w.passUntilIdle("orders")
	after := w.Cluster("orders")
	if after.Status.ClusterID == "" || after.Status.ClusterID != before.Status.ClusterID {
		t.Fatalf("cluster id was %q and is %q after the loss of status", before.Status.ClusterID, after.Status.ClusterID)
	}
}

// The program works on several nodes side by side, and comes to the same result.
func TestNodesAreMadeSideBySide(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.r.Parallel = 8
	w.started()
	w.Writes = nil
	w.pass("orders")
	if len(w.Writes) > 0 {
		t.Errorf("an idle pass writes: %v", w.Writes)
	}
}

// A controller that loses its Pod before the first start is over is still one of the initial voters, also on a cluster that was paused
// meanwhile. Formatted in another way, it would never find the quorum.
func TestPauseDoesNotSpoilTheFirstStart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.create(w.orders())
	w.pass("orders")
	w.pass("orders")
	for name, edit := range map[string]func(*v1beta1.KafkaClusterSpec){
		"orders-0": func(spec *v1beta1.KafkaClusterSpec) { spec.Paused = true },
		"orders-1": configOf(1, "num.io.threads", "abc"),
	} {
		w.edit("orders", edit)
		w.remove(w.pod(name))
		w.pass("orders")
		pod := &corev1.Pod{}
		if w.Exists(name, pod) && environment(pod, initialControllers) == "" {
			t.Errorf("%s is not formatted as an initial voter", name)
		}
	}
	w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Paused, spec.Nodes = false, nil })
	w.pass("orders")
	for _, name := range []string{"orders-0", "orders-1", "orders-2"} {
		if environment(w.pod(name), initialControllers) == "" {
			t.Errorf("%s is not formatted as an initial voter", name)
		}
	}
}

// startedAndDeleted starts a cluster, and deletes it with its Pods before anybody has noticed.
func (w *world) startedAndDeleted() {
	w.Helper()
	w.Must(w.Client.Delete(w, w.started()))
	for name := range w.pods() {
		w.remove(w.pod(name))
	}
}

// A cluster that is created again has new nodes: they do not start with the configuration that an earlier one has left.
func TestClusterThatIsCreatedAgainStartsAsItsSpecSays(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startedAndDeleted()
	w.pass("orders")
	again := w.orders()
	again.Spec.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"}
	w.create(again)
	w.pass("orders")
	if got := w.file("orders-100")["num.partitions"]; got != "4" {
		t.Errorf("num.partitions is %q", got)
	}
}

// A cluster is created again while the garbage collector deletes the volumes of the former one. With one of them and two blank ones, the
// controllers would never find a majority.
func TestVolumesThatAreAboutToGoAreLeftAlone(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.orders()
	kc.Spec.VolumeDeletionPolicy = v1beta1.DeleteVolumes
	w.Must(w.Client.Delete(w, w.start(kc)))
	for name := range w.pods() {
		w.remove(w.pod(name))
	}
	w.pass("orders")
	collect := func(names ...string) {
		for _, name := range names {
			w.Must(w.Client.Delete(w, testenv.Get(w.World, name, &corev1.PersistentVolumeClaim{})))
		}
		w.finishClaims()
	}
	collect("orders-1-metadata", "orders-2-metadata")
	again := w.orders()
	again.Spec.VolumeDeletionPolicy = v1beta1.DeleteVolumes
	w.create(again)
	w.pass("orders")
	collect("orders-0-metadata", "orders-100-a", "orders-101-a", "orders-102-a")
	w.pass("orders")
	w.pass("orders")
	for _, name := range []string{"orders-0", "orders-1", "orders-2"} {
		if !w.Exists(name, &corev1.Pod{}) || environment(w.pod(name), initialControllers) == "" {
			t.Errorf("%s is not formatted as an initial voter: %+v", name, w.Cluster("orders").Status.BlockedBy)
		}
	}
}

// Until the nodes run, each claim is written once. And while Kafka does not answer, the status is not written again and again.
func TestFirstStartWritesLittle(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.kafka.SetDown(true)
	w.create(w.orders())
	w.passUntilIdle("orders")
	w.play()
	w.passUntilIdle("orders")
	if claims := slices.DeleteFunc(w.Writes, func(write string) bool { return !strings.Contains(write, "PersistentVolumeClaim") }); len(claims) != 6 {
		t.Errorf("six claims take %d writes: %v", len(claims), claims)
	}
	w.Writes = nil
	for range 4 {
		w.Clock.Step(whileWaiting)
		w.pass("orders")
	}
	if len(w.Writes) > 0 {
		t.Errorf("it writes while it waits for Kafka: %v", w.Writes)
	}
}

func TestNewClaimsAreNotLookedForOneByOne(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.r.Reader = interceptor.NewClient(w.Program(), interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, options ...client.GetOption) error {
			if _, isClaim := obj.(*corev1.PersistentVolumeClaim); isClaim {
				t.Errorf("it asks for claim %s", key.Name)
			}
			return c.Get(ctx, key, obj, options...)
		},
	})
	w.create(w.orders())
	if w.pass("orders"); !w.Exists("orders-102-"+volumeA, &corev1.PersistentVolumeClaim{}) {
		t.Error("no claim is created")
	}
}

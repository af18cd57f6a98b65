package kafkacluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

const claim102 = "orders-102-a"

// A broker that the spec no longer has runs on, with its volumes, until Kafka itself reports nothing on it: whatever status
// says, and also if status says nothing.
func TestRemovedBrokerIsKeptWhileItHoldsData(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 1, []int32{102, 100})
	w.edit("orders", dropNode(102))
	for range 3 {
		w.pass("orders")
	}
	if phase := w.nodeStatus("orders", 102).Phase; phase != v1beta1.NodeDraining {
		t.Fatalf("phase is %s, want Draining", phase)
	}

	w.dropStatus("orders") // as after a restore from Git
	w.restart()
	w.remove(w.pod("orders-102")) // it is repaired like any other
	for range 3 {
		w.pass("orders")
	}
	w.pod("orders-102")
	testenv.Get(w.World, claim102, &corev1.PersistentVolumeClaim{})

	w.kafka.SetDown(true) // nobody can be asked: nothing is deleted
	for range 3 {
		w.pass("orders")
	}
	w.pod("orders-102")
	testenv.Get(w.World, claim102, &corev1.PersistentVolumeClaim{})
}

func TestBrokerPutBackIntoSpecIsNotRemoved(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.started()
	uid := w.pod("orders-102").UID
	w.kafka.AddTopic("payments", 1, []int32{102, 100})
	w.edit("orders", dropNode(102))
	w.pass("orders")
	w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.NodeGroups = kc.Spec.NodeGroups })
	w.passUntilIdle("orders")
	if w.pod("orders-102").UID != uid || w.nodeStatus("orders", 102).Phase != v1beta1.NodeRunning {
		t.Fatalf("the broker did not just go on: %+v", w.nodeStatus("orders", 102))
	}
}

// A broker that is put back while it is being taken away is a new one, which starts with a volume.
func TestBrokerComesBackWhileItIsTakenAway(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.edit("orders", dropNode(102))
	w.pass("orders")
	w.play()
	w.edit("orders", addNodes(1, 102))
	w.pass("orders")
	if w.Exists("orders-102", &corev1.Pod{}) {
		t.Fatal("it starts on volumes that are being deleted")
	}
	w.kafka.Stop(102)
	for range 5 {
		w.pass("orders")
		w.finishClaims()
	}
	if !w.Exists("orders-102", &corev1.Pod{}) || !mounts(w.pod("orders-102"), volumeA) {
		t.Errorf("it does not start with its volume: %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

// The order is: empty, stopped, fenced, unregistered, and only then its volumes go.
func TestEmptyBrokerIsRemovedInOrder(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.edit("orders", dropNode(102))
	w.pass("orders")
	if pod := w.pod("orders-102"); pod.DeletionTimestamp.IsZero() {
		t.Fatalf("an empty broker is not stopped: %+v", w.Cluster("orders").Status.BlockedBy)
	}
	w.play()
	w.pass("orders")
	if w.Exists("orders-102", &corev1.Pod{}) || slices.Contains(w.kafka.Changes(), "UnregisterBroker(102)") {
		t.Fatalf("a broker that is not fenced yet was made again or unregistered: %v", w.kafka.Changes())
	}
	testenv.Get(w.World, claim102, &corev1.PersistentVolumeClaim{})

	w.kafka.Stop(102)
	w.pass("orders")
	if !slices.Contains(w.kafka.Changes(), "UnregisterBroker(102)") {
		t.Fatalf("a fenced broker was not unregistered: %v", w.kafka.Changes())
	}
	for range 3 {
		w.pass("orders")
		if slices.ContainsFunc(w.Cluster("orders").Status.BlockedBy, func(b v1beta1.BlockedBy) bool { return b.Reason == "ClaimTerminating" }) {
			t.Fatal("status calls the deletion of the removed broker's claims a problem")
		}
		w.finishClaims()
	}
	if w.Exists(claim102, &corev1.PersistentVolumeClaim{}) || w.Exists("orders-102", &corev1.ConfigMap{}) || w.Exists("orders-102-tls", &corev1.Secret{}) {
		t.Fatal("something of the broker is left")
	}
	w.pass("orders")
	if broker := w.nodeStatus("orders", 102); broker.Phase != "" {
		t.Fatalf("the broker is still in status: %+v", broker)
	}
	if violations := w.kafka.Violations(); len(violations) > 0 {
		t.Fatal(violations)
	}
}

// finishClaims is the API server's protection of claims that Pods use, which ends with the Pod.
func (w *world) finishClaims() {
	w.Helper()
	claims := &corev1.PersistentVolumeClaimList{}
	w.Must(w.Client.List(w, claims, client.InNamespace(w.Namespace)))
	for i := range claims.Items {
		if claim := &claims.Items[i]; !claim.DeletionTimestamp.IsZero() {
			claim.Finalizers = nil
			w.Must(w.Client.Update(w, claim))
		}
	}
}

func (w *world) withFiveVoters() {
	w.Helper()
	w.started()
	w.edit("orders", addNodes(0, 3, 4))
	w.pass("orders")
	w.pass("orders")
	if v := environment(w.pod("orders-3"), initialControllers); v != "" {
		w.Fatalf("a controller that is added later is formatted as an initial voter: %q", v)
	}
	w.play()
	w.kafka.Edit(func(s *kafkafake.State) {
		for _, id := range []int32{3, 4} {
			s.Quorum.Observers = append(s.Quorum.Observers, kafka.QuorumReplica{ID: id, DirectoryID: kafkafake.DirectoryID(id)})
		}
	})
	for range 4 {
		w.pass("orders")
	}
	if got := w.Cluster("orders").Status.Quorum.Voters; !slices.Equal(got, []int32{0, 1, 2, 3, 4}) {
		w.Fatalf("voters are %v; Kafka was told %v", got, w.kafka.Changes())
	}
}

// Kafka still counts a controller whose Pod stops. Without it, the two voters that are left of three would be no majority.
func TestVoterThatStopsIsRemovedFirst(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.Must(w.Client.Delete(w, w.pod("orders-2")))
	w.edit("orders", dropNode(1))
	w.edit("orders", dropNode(2))
	w.pass("orders")
	if told := w.Told("VoterRemoved"); len(told) != 1 || !strings.Contains(told[0], "controller 2") {
		t.Errorf("told %q", told)
	}
}

// Three of five voters would be left by the eviction, and two of four after the removal.
func TestNoControllerIsReleasedWhileAVoterIsRemoved(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.withFiveVoters()
	w.moveTo("zone-b", "orders-1")
	w.cordon("zone-b")
	w.pass("orders")
	if !slices.Contains(w.released(), "orders-1") {
		t.Fatalf("%v are released", w.released())
	}
	w.edit("orders", dropNode(4))
	w.pass("orders")
	if voters := fmt.Sprint(w.kafka.Changes()); !strings.Contains(voters, "emove") || len(w.released()) > 0 {
		t.Errorf("%v are released, and Kafka was told %s", w.released(), voters)
	}
}

// A controller that the spec no longer has stops voting before it stops.
func TestRemovedControllerStopsVotingFirst(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.withFiveVoters()
	uid := w.pod("orders-4").UID
	w.edit("orders", dropNode(4))
	w.pass("orders") // the voter goes
	if w.pod("orders-4").UID != uid {
		t.Fatal("a controller was stopped while it voted")
	}
	if phase := w.nodeStatus("orders", 4).Phase; phase != v1beta1.NodeRemoving {
		t.Errorf("a controller, which holds no data, is %s", phase)
	}
	w.pass("orders")
	if w.pod("orders-4").DeletionTimestamp.IsZero() {
		t.Fatalf("a controller that votes no more is not stopped: %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

// A controller is unregistered once it is gone, if the metadata.version allows that. A failure is tried again.
func TestRemovedControllerIsUnregistered(t *testing.T) {
	t.Parallel()
	for release, want := range map[string]int{"4.3": 0, "4.4": 2} {
		t.Run(release, func(t *testing.T) {
			w := newWorld(t)
			w.withFiveVoters()
			w.kafka.Edit(func(s *kafkafake.State) { s.MetadataVersion = kafka.MetadataVersionOf(release) })
			w.kafka.Inject(kafkafake.Fault{Method: "UnregisterController", Call: 1})
			unregistered := func() int { return strings.Count(fmt.Sprint(w.kafka.Calls()), "UnregisterController(4)") }
			w.edit("orders", dropNode(4))
			for range 8 {
				hasPod := w.Exists("orders-4", &corev1.Pod{})
				if _, _ = w.tryPass("orders"); hasPod && unregistered() > 0 {
					t.Fatal("a controller that still runs is unregistered")
				}
				w.play()
				w.finishClaims()
			}
			if got := unregistered(); got != want || w.nodeStatus("orders", 4).Phase != "" {
				t.Errorf("unregistered %d times, want %d; the controller is %+v", got, want, w.nodeStatus("orders", 4))
			}
		})
	}
}

// What happens to data when the KafkaCluster goes is what the policy says at that time, also if it was another before.
func TestVolumeDeletionPolicy(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	owned := func() bool {
		return len(testenv.Get(w.World, claim102, &corev1.PersistentVolumeClaim{}).OwnerReferences) > 0
	}
	if owned() {
		t.Fatal("claims are owned by default: their data would go with the KafkaCluster")
	}
	for policy, want := range map[v1beta1.VolumeDeletionPolicy]bool{v1beta1.DeleteVolumes: true, v1beta1.RetainVolumes: false} {
		w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.VolumeDeletionPolicy = policy })
		w.pass("orders")
		if owned() != want {
			t.Errorf("policy %s: claims are owned: %v, want %v", policy, owned(), want)
		}
	}
}

func TestShutdownStopsBrokersFirst(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.started()
	w.Must(w.Client.Delete(w, kc))
	w.pass("orders")
	stopping := func(name string) bool { return !w.pod(name).DeletionTimestamp.IsZero() }
	if !stopping("orders-100") || stopping("orders-0") {
		t.Fatal("controllers are stopped before brokers are gone")
	}
	w.play()
	w.pass("orders")
	if !stopping("orders-0") {
		t.Fatal("controllers are not stopped after the brokers")
	}
	w.play()
	w.pass("orders")
	if w.Exists("orders", &v1beta1.KafkaCluster{}) {
		t.Fatal("the KafkaCluster does not go")
	}
}

func TestShutdownStopsCombinedNodesBeforeControllers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.orders()
	combined := *kc.Spec.NodeGroups[0].DeepCopy()
	combined.Name, combined.IDs, combined.Roles = "combined", []int32{0, 1}, []v1beta1.Role{v1beta1.RoleBroker, v1beta1.RoleController}
	kc.Spec.NodeGroups[0].IDs = []int32{2}
	kc.Spec.NodeGroups = append(kc.Spec.NodeGroups, combined)
	w.kafka.AddBrokers(0, 1)
	w.Must(w.Client.Delete(w, w.start(kc)))
	w.pass("orders")
	for _, want := range [][]string{{"orders-0", "orders-1"}, {"orders-2"}} {
		w.play()
		if w.pass("orders"); !slices.Equal(w.stopping(), want) {
			t.Fatalf("%v are stopping, want %v", w.stopping(), want)
		}
	}
}

// A KafkaCluster made again over retained volumes is the same Kafka cluster.
func TestRecreatedClusterTakesItsVolumesOver(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	before := w.started()
	authority := testenv.Get(w.World, "orders-ca", &corev1.Secret{}).Data[corev1.TLSCertKey]
	w.Must(w.Client.Delete(w, before))
	for range 3 {
		w.pass("orders")
		w.play()
	}
	again := w.orders()
	w.Must(w.Client.Create(w, again))
	w.restart()
	w.pass("orders")
	w.pass("orders")
	w.play()
	w.passUntilIdle("orders")
	after := w.Cluster("orders")
	if after.UID == before.UID || after.Status.ClusterID != before.Status.ClusterID {
		t.Fatalf("cluster id was %s and is %s", before.Status.ClusterID, after.Status.ClusterID)
	}
	if v := environment(w.pod("orders-0"), initialControllers); v != "" {
		t.Fatalf("volumes of an established quorum are formatted as initial voters: %q", v)
	}
	if string(testenv.Get(w.World, "orders-ca", &corev1.Secret{}).Data[corev1.TLSCertKey]) != string(authority) {
		t.Error("clients that trust the cluster have to trust another authority")
	}
}

// A cluster that is made again starts also if its manifest says that it is paused, and has a volume more.
func TestRecreatedClusterStartsThoughPaused(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Must(w.Client.Delete(w, w.started()))
	w.cycles(4)
	w.collectGarbage()
	again := w.orders()
	group := &again.Spec.NodeGroups[1]
	again.Spec.Paused, group.MetadataVolume, group.Volumes = true, volumeA, append(group.Volumes, volumeOf(volumeB, "10Gi"))
	w.Must(w.Client.Create(w, again))
	w.restart()
	for range 3 {
		w.pass("orders")
	}
	if !w.Exists("orders-100", &corev1.Pod{}) {
		t.Errorf("its brokers do not start: %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

// What an earlier KafkaCluster has told Kafka is on the retained volumes. It is ours as well, and leaves with the spec.
func TestRecreatedClusterForgetsItsOldConfig(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.orders()
	kc.Spec.Config = v1beta1.Config{"log.retention.ms": "1000"}
	w.start(kc)
	w.Must(w.Client.Delete(w, w.Cluster("orders")))
	w.cycles(4)
	w.collectGarbage()
	w.Must(w.Client.Create(w, w.orders()))
	w.restart()
	w.cycles(6)
	if got := w.dynamic(kafka.ClusterWide); got["log.retention.ms"] != "" {
		t.Errorf("Kafka still has %v", got)
	}
}

// collectGarbage deletes ConfigMaps whose owner is gone, which nobody else does here.
func (w *world) collectGarbage() {
	w.Helper()
	configs := &corev1.ConfigMapList{}
	w.Must(w.Client.List(w, configs, client.InNamespace(w.Namespace)))
	for i := range configs.Items {
		if len(configs.Items[i].OwnerReferences) > 0 {
			w.Must(w.Client.Delete(w, &configs.Items[i]))
		}
	}
}

// A volume that the spec no longer has is kept in Kafka's configuration and mounted.
func TestRemovedVolumeIsKept(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.setVolumes(102, volumeB)
	for range 8 {
		w.pass("orders")
		w.play()
	}
	uid := w.pod("orders-102").UID
	if !mounts(w.pod("orders-102"), volumeB) {
		t.Fatal("the volume that was added is not mounted")
	}
	w.setVolumes(102)
	w.passUntilIdle("orders")
	if pod := w.pod("orders-102"); pod.UID != uid || !mounts(pod, volumeB) {
		t.Fatal("the volume was taken away")
	}
	volumes := w.nodeStatus("orders", 102).Volumes
	if len(volumes) != 2 || volumes[1].Phase != v1beta1.VolumeDraining {
		t.Fatalf("the volume's status is not Draining: %+v", volumes)
	}
}

func mounts(pod *corev1.Pod, volume string) bool {
	return slices.ContainsFunc(pod.Spec.Containers[0].VolumeMounts, func(m corev1.VolumeMount) bool { return m.MountPath == cluster.VolumePath(volume) })
}

// foreignClaim makes a volume of another Kafka cluster that has the labels of broker 103.
func (w *world) foreignClaim() *corev1.PersistentVolumeClaim {
	w.Helper()
	claim := w.claimNamed("orders-103-a", "103", volumeA)
	claim.Annotations = map[string]string{v1beta1.AnnotationClusterID: "anotherKafkaClusterAAA"}
	w.Must(w.Client.Create(w, claim))
	return claim
}

// A KafkaCluster that is deleted with its volumes does not take those of another Kafka cluster along.
func TestForeignVolumeOutlivesTheCluster(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.orders()
	kc.Spec.VolumeDeletionPolicy = v1beta1.DeleteVolumes
	w.start(kc)
	foreign := w.foreignClaim()
	w.Must(w.Client.Delete(w, w.Cluster("orders")))
	w.cycles(4)
	claim := testenv.Get(w.World, foreign.Name, &corev1.PersistentVolumeClaim{})
	if len(claim.OwnerReferences) > 0 || claim.Annotations[v1beta1.AnnotationClusterID] != "anotherKafkaClusterAAA" {
		t.Errorf("it was made ours, and is deleted with the KafkaCluster: %+v", claim.ObjectMeta)
	}
}

// Nobody waits for the node that a volume of another Kafka cluster seems to belong to: it never starts.
func TestForeignVolumeHoldsNobodyUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.foreignClaim()
	w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"}
	})
	if restarted := w.roll(); len(restarted) != 3 {
		t.Errorf("%v were restarted, want three brokers", restarted)
	}
}

// A volume of another Kafka cluster is neither used nor deleted: this cluster cannot say what is on it.
func TestForeignVolumeIsNotTouched(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	foreign := w.foreignClaim()
	for range 3 {
		w.pass("orders")
	}
	if claim := testenv.Get(w.World, foreign.Name, &corev1.PersistentVolumeClaim{}); !claim.DeletionTimestamp.IsZero() {
		t.Fatal("the claim was deleted")
	}
	w.edit("orders", addNodes(1, 103))
	w.pass("orders")
	w.pass("orders")
	if w.Exists("orders-103", &corev1.Pod{}) {
		t.Fatal("a broker was started on the volume")
	}
	claim := testenv.Get(w.World, foreign.Name, &corev1.PersistentVolumeClaim{})
	if claim.Annotations[v1beta1.AnnotationClusterID] != "anotherKafkaClusterAAA" {
		t.Fatal("the claim was made ours")
	}
	if broker := w.nodeStatus("orders", 103); !strings.Contains(broker.Conditions[0].Message, "another Kafka cluster") {
		t.Errorf("status does not say what is wrong: %+v", broker)
	}
}

func (w *world) isOwned(name string, obj client.Object) bool {
	w.Helper()
	w.Must(w.Client.Get(w, client.ObjectKey{Namespace: w.Namespace, Name: name}, obj))
	return len(obj.GetOwnerReferences()) > 0
}

func (w *world) startedWithDelete() *v1beta1.KafkaCluster {
	w.Helper()
	kc := w.orders()
	kc.Spec.VolumeDeletionPolicy = v1beta1.DeleteVolumes
	return w.start(kc)
}

// For kubectl delete --cascade=orphan, the garbage collector takes the owner off everything before the KafkaCluster goes.
func TestOrphanedVolumesStay(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.startedWithDelete()
	w.Must(w.Client.Delete(w, kc.DeepCopy()))
	orphans := map[string]client.Object{claim102: &corev1.PersistentVolumeClaim{}, "orders-ca": &corev1.Secret{}}
	for name, obj := range orphans {
		w.orphan(name, obj)
	}
	w.Clock.Step(time.Hour)
	w.r.Client = staleCluster{w.r.Client, kc}
	_, _ = w.tryPass("orders")
	w.restart()
	w.cycles(4)
	for name, obj := range orphans {
		if w.Exists("orders", &v1beta1.KafkaCluster{}) || w.isOwned(name, obj) {
			t.Errorf("the KafkaCluster is not gone, or %s goes with it", name)
		}
	}
}

func TestRetainDoesNotWaitForAPause(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startedWithDelete()
	w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Paused, spec.VolumeDeletionPolicy = true, v1beta1.RetainVolumes
	})
	w.pass("orders")
	if w.isOwned(claim102, &corev1.PersistentVolumeClaim{}) {
		t.Error("the claim would go with the KafkaCluster")
	}
}

func TestCopyOfARemovedVolumeStays(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.withSecondVolume()
	backup := w.claimNamed("backup", "102", volumeB)
	backup.Spec.VolumeName = "restored"
	w.Must(w.Client.Create(w, backup))
	w.place(volumeA)
	w.setVolumes(102)
	w.cycles(12)
	if w.claimOf(volumeB) != nil || !w.Exists("backup", backup) || w.volume(volumeB).Name != "" {
		t.Errorf("the volume has not gone, or its copy has: %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

// A Pod on a machine that does not answer never stops. Only a person knows whether it is gone for good.
func TestDeadMachineHoldsUpAnEnd(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.started()
	w.moveTo("zone-b", "orders-102")
	node := testenv.Get(w.World, w.node("zone-b"), &corev1.Node{})
	w.ChangeStatus(node, func() {
		node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionUnknown}}
	})
	w.edit("orders", dropNode(102))
	for range 3 {
		w.pass("orders")
	}
	if blocked := fmt.Sprint(w.Cluster("orders").Status.BlockedBy); !strings.Contains(blocked, "out-of-service") {
		t.Errorf("the removal does not say what to do: %s", blocked)
	}
	w.Told("")
	w.Must(w.Client.Delete(w, kc))
	w.pass("orders")
	if told := w.Told("DeletionWaits"); len(told) != 1 || !strings.Contains(told[0], "out-of-service") {
		t.Errorf("the deletion does not say what to do: %q", told)
	}
}

// staleCluster is a cache that does not know yet that the KafkaCluster has been changed or deleted.
type staleCluster struct {
	client.Client
	kc *v1beta1.KafkaCluster
}

func (c staleCluster) Get(ctx context.Context, key client.ObjectKey, obj client.Object, options ...client.GetOption) error {
	if kc, isCluster := obj.(*v1beta1.KafkaCluster); isCluster {
		c.kc.DeepCopyInto(kc)
		return nil
	}
	return c.Client.Get(ctx, key, obj, options...)
}

// The next KafkaCluster finds the ConfigMaps of the nodes, which describe Pods with the former owner.
func TestClusterIsCreatedOverOrphans(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Must(w.Client.Delete(w, w.started()))
	w.cycles(4)
	w.orphan("orders-100", &corev1.ConfigMap{})
	again := w.orders()
	setConfig("num.partitions", "4")(&again.Spec)
	w.create(again)
	w.pass("orders")
	w.pass("orders")
	if pod := w.pod("orders-100"); !metav1.IsControlledBy(pod, w.Cluster("orders")) {
		t.Errorf("the Pod belongs to %+v", pod.OwnerReferences)
	}
}

// orphan does what the garbage collector does for kubectl delete --cascade=orphan.
func (w *world) orphan(name string, obj client.Object) {
	w.Helper()
	w.isOwned(name, obj)
	obj.SetOwnerReferences(nil)
	w.Must(w.Client.Update(w, obj))
}

// Whoever creates a copy of a KafkaCluster owns the finalizer in it.
func TestCopiedClusterCanBeDeleted(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.orders()
	kc.Finalizers = []string{v1beta1.FinalizerShutdown}
	w.Must(w.Client.Delete(w, w.start(kc)))
	for range 5 {
		_, _ = w.tryPass("orders")
		w.play()
	}
	if w.Exists("orders", &v1beta1.KafkaCluster{}) {
		t.Error("the KafkaCluster does not go")
	}
}

// The record must not bring back a broker whose ConfigMap was the last thing to go.
func TestBrokerIsRemovedOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.edit("orders", dropNode(102))
	w.cycles(10)
	if told := fmt.Sprint(w.Told("Removed")); strings.Count(told, "removed broker 102") != 1 {
		t.Errorf("told %s", told)
	}
}

// A combined node does not become another one because its claim has lost a label.
func TestClaimLosesTheLabelOfOneRole(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startCombined()
	w.kafka.AddTopic("scratch", 1, []int32{2})
	claim, before := testenv.Get(w.World, "orders-2-metadata", &corev1.PersistentVolumeClaim{}), w.pods()
	delete(claim.Labels, v1beta1.LabelBroker)
	w.Must(w.Client.Update(w, claim))
	w.cycles(8)
	now := &corev1.PersistentVolumeClaim{}
	if !w.Exists(claim.Name, now) || now.UID != claim.UID || now.DeletionTimestamp != nil {
		t.Fatalf("the only copy of scratch is deleted: %v", w.kafka.Changes())
	}
	if stopped := w.replaced(before); len(stopped) > 0 || now.Labels[v1beta1.LabelBroker] != "true" {
		t.Errorf("%v were stopped, and the claim has the labels %v", stopped, now.Labels)
	}
}

// The proxies of a cluster "a" with a group "102" have a Secret of the same name as broker 102 of a cluster "a-envoy".
func TestSecretOfAnotherClusterStays(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	secret := testenv.Get(w.World, "orders-102-tls", &corev1.Secret{})
	secret.OwnerReferences[0].Name, secret.OwnerReferences[0].UID = "other", "other"
	w.Must(w.Client.Update(w, secret))
	w.edit("orders", dropNode(102))
	w.pass("orders")
	w.play()
	w.kafka.Stop(102)
	for range 6 {
		w.pass("orders")
		w.finishClaims()
	}
	if stays := w.Exists("orders-102", &corev1.ConfigMap{}); stays || !w.Exists(secret.Name, secret) {
		t.Errorf("the Secret is deleted, or the broker stays (%t)", stays)
	}
}

// A user who restores a PVC by hand may leave out the role labels.
func TestPVCWithoutRolesIsKeptWhileKafkaIsDown(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	pvc := w.handMadePVC("103")
	w.Must(w.Client.Create(w, pvc))
	w.kafka.SetDown(true)
	for range 3 {
		w.pass("orders")
	}
	if !w.Exists(pvc.Name, pvc) || !pvc.DeletionTimestamp.IsZero() {
		t.Error("the PVC is deleted")
	}
}

func (w *world) handMadePVC(id string) *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{
			Name: "orders-" + id + "-a", Namespace: w.Namespace,
			Labels: map[string]string{v1beta1.LabelCluster: "orders", v1beta1.LabelNodeID: id, v1beta1.LabelVolume: volumeA},
		},
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("10Gi")}},
		},
	}
}

// The ID of a draining broker is given to a controller, the broker loses its Pod, and the edit is reverted.
func TestIDInAnotherRoleWaitsForItsData(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startWithTopic(1, 102)
	w.edit("orders", dropNode(102))
	w.pass("orders")
	w.edit("orders", addNodes(0, 102))
	w.passAndPlay(3)
	w.remove(w.pod("orders-102"))
	w.kafka.Crash(102)
	w.passAndPlay(3)
	w.edit("orders", dropNode(102))
	w.passAndPlay(6)
	if pvc := w.claimOf(volumeA); pvc == nil || !pvc.DeletionTimestamp.IsZero() {
		t.Error("the PVC with the only replica is deleted")
	}
}

func TestReusedIDIsNotCordoned(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startWithTopic(1, 102, 100)
	cordon := func() (dirs string) {
		w.kafka.Edit(func(s *kafkafake.State) { dirs = s.Configs[102][cordonedLogDirs] })
		return dirs
	}
	w.edit("orders", dropNode(102))
	if w.cycles(4); cordon() == "" {
		t.Fatal("the leaving broker is not cordoned")
	}
	empty := []kafka.LogDir{{Path: "/var/lib/kafka/a/kafka-logs", Cordoned: true}}
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions, s.LogDirs[102] = nil, slices.Clone(empty) })
	if w.cycles(8); w.claimOf(volumeA) != nil {
		t.Fatalf("the broker is not removed:\n%s", w.waits())
	}
	w.edit("orders", addNodes(1, 102))
	w.passAndPlay(3)
	w.kafka.Edit(func(s *kafkafake.State) { s.Brokers[102], s.LogDirs[102] = kafka.Broker{ID: 102}, empty })
	for range 5 {
		w.passAndPlay(1)
		w.Clock.Step(11 * time.Minute)
	}
	if cordon() != "" {
		t.Errorf("the new broker has the cordon %q:\n%s", cordon(), w.waits())
	}
}

func TestDrainingBrokerComesBackWithoutItsConfigMap(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startWithTopic(1, 102)
	w.edit("orders", dropNode(102))
	w.pass("orders")
	w.Must(w.Client.Delete(w, testenv.Get(w.World, "orders-102", &corev1.ConfigMap{})))
	w.remove(w.pod("orders-102"))
	w.kafka.Crash(102)
	if w.passAndPlay(5); w.isStopped("orders-102") {
		t.Errorf("the only replica stays down:\n%s", w.waits())
	}
}

// Kafka refuses a cordon under an old metadata.version. It is requested again after the upgrade, and not in every pass.
func TestRefusedCordonIsNotRepeated(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startWithTopic(1, 102, 100)
	w.kafka.Inject(kafkafake.Fault{Method: "AlterDynamicConfig", Err: kerr.InvalidConfig})
	w.edit("orders", dropNode(102))
	_, _ = w.tryPass("orders")
	w.kafka.ResetCalls()
	for range 10 {
		_, _ = w.tryPass("orders")
	}
	isCordon := func(change string) bool { return strings.Contains(change, cordonedLogDirs) }
	if changes := w.kafka.Changes(); slices.ContainsFunc(changes, isCordon) || !strings.Contains(w.waits(), "CordonRefused") {
		t.Errorf("the request is repeated, or the refusal is forgotten: %v\n%s", changes, w.waits())
	}
	w.kafka.ClearFaults()
	w.kafka.Edit(func(s *kafkafake.State) { s.MetadataVersion = kafka.MetadataVersionOf("4.3") })
	if w.pass("orders"); !slices.ContainsFunc(w.kafka.Changes(), isCordon) {
		t.Errorf("no cordon under the new metadata.version: %v", w.kafka.Changes())
	}
}

// Nothing can be created in a terminating namespace, and the RoleBinding for Secrets is deleted with everything else.
func TestClusterDoesNotBlockTheDeletionOfItsNamespace(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.intercept(interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
			if _, isSecret := obj.(*corev1.Secret); isSecret {
				return apierrors.NewForbidden(corev1.Resource("secrets"), key.Name, errors.New("the RoleBinding is gone"))
			}
			return c.Get(ctx, key, obj, opts...)
		},
	})
	w.r.Reader = w.r.Client
	w.Must(w.Client.Delete(w, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.Namespace}}))
	for _, kind := range []client.Object{&v1beta1.KafkaCluster{}, &corev1.Pod{}, &corev1.PersistentVolumeClaim{}, &corev1.Secret{}} {
		w.Must(w.Client.DeleteAllOf(w, kind, client.InNamespace(w.Namespace)))
	}
	for _, name := range w.stopping() {
		_, _ = w.tryPass("orders")
		pod := w.pod(name)
		w.remove(pod)
		pvc := testenv.Get(w.World, desired.ClaimOf(pod, desired.VolumesOf(pod)[0]), &corev1.PersistentVolumeClaim{})
		pvc.Finalizers = nil
		w.Must(w.Client.Update(w, pvc))
	}
	if w.passAndPlay(2); w.Exists("orders", &v1beta1.KafkaCluster{}) {
		t.Errorf("the KafkaCluster keeps the finalizers %v", w.Cluster("orders").Finalizers)
	}
}

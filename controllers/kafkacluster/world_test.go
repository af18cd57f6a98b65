package kafkacluster

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/blocked"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/pki"
	"koperator.dev/koperator/internal/testenv"
)

func TestMain(m *testing.M) { testenv.Main(m) }

// Timeouts that users rely on.
const (
	cutOffAfter       = time.Minute
	defaultSession    = 9 * time.Second
	diskReturnsWithin = 2 * time.Minute
	patience          = time.Minute
	stopAgainAfter    = 5 * time.Second
	turnToEmpty       = time.Minute
)

const (
	cordonedLogDirs = "cordoned.log.dirs"
	uncleanElection = "unclean.leader.election.enable"
)

// world is a Reconciler without caches, a fake Kafka, and what a test plays around them.
type world struct {
	*testenv.World
	kafka *kafkafake.Kafka
	r     *Reconciler
	// clients are what clients of Kafka were asked for with.
	clients []kafka.Config
	// crashing is the Pod that ends again and again when it is played.
	crashing string
	// envoy plays envoy-manager; nil if it does not run.
	envoy *envoyManager
	// ask stands between the Reconciler and Kafka; nil for nothing.
	ask func(kafka.Admin) kafka.Admin
	// files are the server.properties that brokers were started with.
	files map[int32]map[string]string
	// addresses counts those that Pods have got.
	addresses int
	// deletedByGate is set when the gate deletes a Pod.
	deletedByGate atomic.Bool
}

func newWorld(t *testing.T) *world {
	t.Helper()
	w := &world{World: testenv.New(t), kafka: kafkafake.New(), files: map[int32]map[string]string{}}
	w.restart()
	return w
}

// restart is what a crash of broker-manager is: everything in its memory is gone.
func (w *world) restart() {
	if w.Crash != nil {
		w.Crash.Happened = false
	}
	w.r = &Reconciler{Client: w.Program(), Reader: w.Client, Recorder: w.Events, Clients: w, Clock: w.Clock, JMXExporterImage: "jmx-exporter:default"}
}

// For and Forget make the world the Clients of its Reconciler.
func (w *world) For(_ string, config kafka.Config) (kafka.Admin, error) {
	w.clients = append(w.clients, config)
	if w.ask != nil {
		return w.ask(w.kafka), nil
	}
	return w.kafka, nil
}

func (w *world) Forget(string) {}

// pass repairs once, and then changes once.
func (w *world) pass(name string) reconcile.Result {
	w.Helper()
	result, err := w.tryPass(name)
	w.Must(err)
	return result
}

func (w *world) tryPass(name string) (reconcile.Result, error) {
	request := reconcile.Request{NamespacedName: w.Key(name)}
	_, unwithdrawn := w.r.Withdraw(w, request)
	repaired, failure := w.r.Repair(w, request)
	changed, err := w.r.Change(w, request)
	if repaired.RequeueAfter > 0 && (changed.RequeueAfter == 0 || repaired.RequeueAfter < changed.RequeueAfter) {
		changed = repaired
	}
	return changed, errors.Join(unwithdrawn, failure, err)
}

func (w *world) pod(name string) *corev1.Pod {
	w.Helper()
	return testenv.Get(w.World, name, &corev1.Pod{})
}

// orders is a cluster of three controllers (0, 1, 2) and three brokers (100, 101, 102).
func (w *world) orders() *v1beta1.KafkaCluster {
	return &v1beta1.KafkaCluster{
		ObjectMeta: metav1.ObjectMeta{Name: "orders", Namespace: w.Namespace},
		Spec: v1beta1.KafkaClusterSpec{
			Version: "4.3.1",
			NodeGroups: []v1beta1.NodeGroup{
				{Name: "controllers", Roles: []v1beta1.Role{v1beta1.RoleController}, IDs: []int32{0, 1, 2}, Volumes: []v1beta1.Volume{volumeOf("metadata", "1Gi")}},
				{Name: "brokers", Roles: []v1beta1.Role{v1beta1.RoleBroker}, IDs: []int32{100, 101, 102}, Volumes: []v1beta1.Volume{volumeOf(volumeA, "10Gi")}},
			},
			Listeners: []v1beta1.Listener{{Name: "internal", Port: 9093}},
		},
	}
}

func volumeOf(name, size string) v1beta1.Volume {
	return v1beta1.Volume{Name: name, Size: ptr.To(resource.MustParse(size))}
}

// addNodes adds ids to a group, which is known by its place.
func addNodes(group int, ids ...int32) func(*v1beta1.KafkaClusterSpec) {
	return func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[group].IDs = append(spec.NodeGroups[group].IDs, ids...)
	}
}

// dropNode removes an id from its group.
func dropNode(id int32) func(*v1beta1.KafkaClusterSpec) {
	return func(spec *v1beta1.KafkaClusterSpec) {
		for i := range spec.NodeGroups {
			group := &spec.NodeGroups[i]
			group.IDs = slices.DeleteFunc(group.IDs, func(other int32) bool { return other == id })
		}
	}
}

// ownEntry is the entry of a node in spec.nodes, made if there is none.
func ownEntry(spec *v1beta1.KafkaClusterSpec, id int32) *v1beta1.Node {
	at := slices.IndexFunc(spec.Nodes, func(n v1beta1.Node) bool { return n.ID == id })
	if at < 0 {
		at = len(spec.Nodes)
		spec.Nodes = append(spec.Nodes, v1beta1.Node{ID: id})
	}
	return &spec.Nodes[at]
}

func setConfig(key, value string) func(*v1beta1.KafkaClusterSpec) {
	return func(spec *v1beta1.KafkaClusterSpec) { spec.Config = v1beta1.Config{key: v1beta1.ConfigValue(value)} }
}

func configOf(id int32, key, value string) func(*v1beta1.KafkaClusterSpec) {
	return func(spec *v1beta1.KafkaClusterSpec) {
		ownEntry(spec, id).Config = v1beta1.Config{key: v1beta1.ConfigValue(value)}
	}
}

// blockedBy is the entry of status for a change that is blocked, in the words of status; the zero one if there is none.
func (w *world) blockedBy(change string) v1beta1.BlockedBy {
	w.Helper()
	for _, b := range w.Cluster("orders").Status.BlockedBy {
		if inWords(b) == change {
			return b
		}
	}
	return v1beta1.BlockedBy{}
}

// started is orders with everything running, as after a first start that is over.
func (w *world) started() *v1beta1.KafkaCluster {
	w.Helper()
	return w.start(w.orders())
}

// startCombined is the same with controllers that are brokers, too. They have run for a while.
func (w *world) startCombined() {
	w.Helper()
	kc := w.orders()
	kc.Spec.NodeGroups[0].Roles = []v1beta1.Role{v1beta1.RoleBroker, v1beta1.RoleController}
	w.kafka.AddBrokers(0, 1, 2)
	w.start(kc)
	w.Clock.Step(whileIdle)
}

func (w *world) start(kc *v1beta1.KafkaCluster) *v1beta1.KafkaCluster {
	w.Helper()
	w.create(kc)
	return w.finishStart(kc)
}

func (w *world) finishStart(kc *v1beta1.KafkaCluster) *v1beta1.KafkaCluster {
	w.Helper()
	w.pass(kc.Name) // claims
	w.pass(kc.Name) // Pods
	w.play()
	w.kafka.AddBrokers(100, 101, 102)
	w.kafka.AddVoters(0, 1, 2)
	w.passUntilIdle(kc.Name)
	if ready := w.condition(kc.Name, v1beta1.ConditionReady); ready.Status != metav1.ConditionTrue {
		w.Fatalf("a cluster whose Pods all run is not ready: %+v", ready)
	}
	return w.Cluster(kc.Name)
}

// passUntilIdle makes as many passes as it takes until one changes nothing.
func (w *world) passUntilIdle(name string) {
	w.Helper()
	for range 10 {
		before := w.Cluster(name).ResourceVersion
		w.pass(name)
		if w.Cluster(name).ResourceVersion == before {
			return
		}
	}
	w.Fatal("status changes in every pass")
}

func (w *world) condition(name, kind string) metav1.Condition {
	w.Helper()
	if c := meta.FindStatusCondition(w.Cluster(name).Status.Conditions, kind); c != nil {
		return *c
	}
	return metav1.Condition{}
}

// play is the kubelet, the scheduler, the volume binder, and envoy-manager if it runs: claims are bound, Pods are
// scheduled, run and are ready, Pods that are to stop are gone, and where all that is becomes known.
func (w *world) play() {
	w.Helper()
	claims := &corev1.PersistentVolumeClaimList{}
	w.Must(w.Client.List(w, claims, client.InNamespace(w.Namespace)))
	for i := range claims.Items {
		claim := &claims.Items[i]
		w.ChangeStatus(claim, func() {
			claim.Status.Phase = corev1.ClaimBound
			claim.Status.Capacity = corev1.ResourceList{corev1.ResourceStorage: claim.Spec.Resources.Requests[corev1.ResourceStorage]}
		})
	}
	pods := &corev1.PodList{}
	w.Must(w.Client.List(w, pods, client.InNamespace(w.Namespace)))
	for i := range pods.Items {
		w.playPod(&pods.Items[i])
	}
	if w.envoy != nil {
		w.tell()
	}
}

func (w *world) playPod(pod *corev1.Pod) {
	w.Helper()
	if !pod.DeletionTimestamp.IsZero() {
		w.Must(client.IgnoreNotFound(w.Client.Delete(w, pod, client.GracePeriodSeconds(0))))
		return
	}
	if pod.Spec.NodeName == "" {
		w.Must(w.Client.SubResource("binding").Create(w, pod, &corev1.Binding{Target: corev1.ObjectReference{Kind: "Node", Name: w.node("zone-a")}}))
		w.Must(w.Client.Get(w, client.ObjectKeyFromObject(pod), pod))
	}
	if pod.Name == w.crashing {
		w.crashLoop(pod)
		return
	}
	w.ChangeStatus(pod, func() { w.run(pod) })
}

// run is a Pod whose Kafka serves.
func (w *world) run(pod *corev1.Pod) {
	w.Helper()
	if pod.Status.PodIP == "" {
		w.addresses++
		pod.Status.PodIP = fmt.Sprintf("10.0.%d.%d", w.addresses/250, w.addresses%250+1)
		pod.Status.PodIPs = []corev1.PodIP{{IP: pod.Status.PodIP}}
	}
	pod.Status.Phase = corev1.PodRunning
	if !nodestate.IsReady(pod) {
		if id := idOf(pod.Name); pod.Labels[v1beta1.LabelBroker] == "true" {
			w.files[id] = w.file(pod.Name)
		}
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(w.Clock.Now())}}
	}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: desired.KafkaContainer, ContainerID: "containerd://" + pod.Name, Ready: true, Resources: &desired.KafkaOf(pod).Resources, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
}

// node makes a Node in a zone; there is one in each.
func (w *world) node(zone string) string {
	w.Helper()
	name := fmt.Sprintf("%s-%s", w.Namespace, zone)
	if !w.Exists(name, &corev1.Node{}) {
		node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{corev1.LabelTopologyZone: zone}}}
		w.Must(w.Client.Create(w, node))
		// Nodes have no namespace, so each pass of every later test would list it.
		w.Cleanup(func() { w.Must(client.IgnoreNotFound(w.Client.Delete(context.WithoutCancel(w), node))) })
	}
	return name
}

// remove deletes a Pod as if its kubelet had stopped it.
func (w *world) remove(pod *corev1.Pod) {
	w.Helper()
	w.Must(w.Client.Delete(w, pod, client.GracePeriodSeconds(0)))
}

// replace loses the Pod of a broker, which Kafka notices a moment later, and lets the next one run.
func (w *world) replace(name string) {
	w.Helper()
	w.remove(w.pod(name))
	w.pass("orders")
	w.stopInKafka(name)
	w.play()
	w.startInKafka(name)
	w.passUntilIdle("orders")
}

// dropStatus deletes the whole status, as a restored backup would.
func (w *world) dropStatus(name string) {
	w.Helper()
	kc := w.Cluster(name)
	kc.Status = v1beta1.KafkaClusterStatus{}
	w.Must(w.Client.Status().Update(w, kc))
}

// pods are the names and UIDs of the Pods of the world.
func (w *world) pods() map[string]types.UID {
	w.Helper()
	list := &corev1.PodList{}
	w.Must(w.Client.List(w, list, client.InNamespace(w.Namespace)))
	pods := map[string]types.UID{}
	for i := range list.Items {
		if list.Items[i].DeletionTimestamp.IsZero() {
			pods[list.Items[i].Name] = list.Items[i].UID
		}
	}
	return pods
}

// edit changes the spec of a cluster as a person would.
func (w *world) edit(name string, change func(*v1beta1.KafkaClusterSpec)) {
	w.Helper()
	kc := w.Cluster(name)
	change(&kc.Spec)
	w.Must(w.Client.Update(w, kc))
}

func (w *world) nodeStatus(name string, id int32) v1beta1.NodeStatus {
	w.Helper()
	return ptr.Deref(cluster.StatusOf(&w.Cluster(name).Status, id), v1beta1.NodeStatus{})
}

// create makes a KafkaCluster whose Kafka is the fake one.
func (w *world) create(kc *v1beta1.KafkaCluster) {
	w.Helper()
	w.Must(w.Client.Create(w, kc))
	w.kafka.Edit(func(s *kafkafake.State) {
		s.ID = desired.ClusterID(string(kc.UID))
		s.Configs[kafka.ClusterWide] = desired.ClusterDefaults(kc) // as the first controller does (KIP-966)
	})
}

func eachItem(list client.ObjectList, visit func(client.Object)) error {
	return meta.EachListItem(list, func(item runtime.Object) error {
		if obj, ok := item.(client.Object); ok {
			visit(obj)
		}
		return nil
	})
}

func kindAndName(obj client.Object) string { return fmt.Sprintf("%T/%s", obj, obj.GetName()) }

func inWords(b v1beta1.BlockedBy) string {
	if b.Node == nil {
		return blocked.Action(b.Action).Of(nil)
	}
	return blocked.Action(b.Action).Of(&snapshot.Node{Node: &inventory.Node{ID: *b.Node, Broker: *b.Node >= 100}})
}

func isMounted(pod *corev1.Pod, pvc string) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == pvc
	})
}

func certificateOf(leaf pki.Leaf) *x509.Certificate {
	return cmp.Or(pki.Certificates(leaf.CertificatePEM)...)
}

// intercept puts functions between the Reconciler and its cache and writes, until it restarts.
func (w *world) intercept(funcs interceptor.Funcs) {
	w.r.Client = interceptor.NewClient(w.Program(), funcs)
}

// passAndPlay lets Kubernetes react to some passes. Unlike cycles, it leaves Kafka and terminating PVCs alone.
func (w *world) passAndPlay(passes int) {
	w.Helper()
	for range passes {
		w.pass("orders")
		w.play()
	}
}

// waits returns status.blockedBy as text.
func (w *world) waits() string {
	w.Helper()
	var lines []string
	for _, b := range w.Cluster("orders").Status.BlockedBy {
		lines = append(lines, fmt.Sprintf("%s: %s: %s", inWords(b), b.Reason, b.Message))
	}
	return strings.Join(lines, "\n")
}

// isStopped reports whether a Pod is terminating or gone.
func (w *world) isStopped(name string) bool { return w.pods()[name] == "" }

// changeBrokers makes all brokers need a restart.
func changeBrokers(spec *v1beta1.KafkaClusterSpec) {
	spec.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"}
}

package main

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/testenv"
)

// onCall is an administrator with a cluster whose objects broker-manager has created.
type onCall struct {
	*world
	kubeconfig string
	manager    *kafkacluster.Reconciler
}

// newOnCall begins with a merge patch of the spec.
func newOnCall(t testing.TB, spec string) *onCall {
	w := &onCall{world: newWorld(t), kubeconfig: testenv.Kubeconfig(t, nil, envtest.User{Name: "admin", Groups: []string{"system:masters"}})}
	w.manager = &kafkacluster.Reconciler{Client: w.Client, Reader: w.Client, Recorder: w.Events, Clock: w.Clock}
	w.edit(spec)
	w.pass()
	return w
}

func (w *onCall) pass() {
	w.Helper()
	for _, pass := range []reconcile.Func{w.manager.Repair, w.manager.Repair, w.manager.Change} {
		_, err := pass(w, ctrl.Request{NamespacedName: w.Key("orders")})
		w.Must(err)
	}
}

func (w *onCall) edit(spec string) {
	w.Helper()
	w.patch(w.Cluster("orders"), "spec: "+spec)
}

func (w *onCall) patch(obj client.Object, text string) {
	w.Helper()
	patch, err := yaml.YAMLToJSON([]byte(text))
	w.Must(err)
	w.Must(w.Client.Patch(w, obj, client.RawPatch(types.MergePatchType, patch)))
}

func (w *onCall) create(obj client.Object, text string, args ...any) {
	w.Helper()
	w.Must(yaml.UnmarshalStrict(fmt.Appendf(nil, text, args...), obj))
	obj.SetNamespace(w.Namespace)
	w.Must(w.Client.Create(w, obj))
}

func (w *onCall) pod(name string) *corev1.Pod { return testenv.Get(w.World, name, &corev1.Pod{}) }

// types runs a command, whose output has to match a pattern. It may fail only if the pattern has "Error".
func (w *onCall) types(line, input, pattern string) string {
	w.Helper()
	var out bytes.Buffer
	command := newCommand()
	command.SetArgs(append(strings.Fields(line), "--kubeconfig", w.kubeconfig, "--namespace", w.Namespace))
	command.SetIn(strings.NewReader(input))
	command.SetOut(&out)
	command.SetErr(&out)
	if err := command.ExecuteContext(w); (err != nil) != strings.Contains(pattern, "Error") || !regexp.MustCompile("(?s)"+pattern).Match(out.Bytes()) {
		w.Errorf("%s: want %s, got\n%s", line, pattern, &out)
	}
	return out.String()
}

// start puts all Pods on a worker node, whose kubelet serves their logs. Kafka is starting, and has crashed once in orders-101.
func (w *onCall) start(kubelet http.HandlerFunc) {
	server := httptest.NewTLSServer(kubelet)
	w.Cleanup(server.Close)
	workerNode := w.addWorkerNode(int32(server.Listener.Addr().(*net.TCPAddr).Port))
	for _, name := range []string{"orders-100", "orders-101", "orders-102"} {
		w.Must(w.Client.SubResource("binding").Create(w, w.pod(name), &corev1.Binding{Target: corev1.ObjectReference{Kind: "Node", Name: workerNode}}))
		pod := w.pod(name)
		w.ChangeStatus(pod, func() {
			pod.Status.Phase = corev1.PodRunning
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "kafka", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
		})
	}
	w.crash("orders-101", "")
}

func (w *onCall) crash(name, lastWords string) {
	pod := w.pod(name)
	w.ChangeStatus(pod, func() {
		pod.Status.ContainerStatuses[0].RestartCount++
		pod.Status.ContainerStatuses[0].LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 1, Message: lastWords}
	})
	w.pass()
}

func (w *onCall) warn(about client.Object, reason, message string) {
	w.create(&corev1.Event{}, `{metadata: {generateName: e}, type: Warning, reason: %s, message: %q, involvedObject: {namespace: %s, name: %s, uid: %q}}`,
		reason, message, w.Namespace, about.GetName(), about.GetUID())
}

// after has a first round, and one after each step.
func after(steps ...func()) rounds {
	return func(yield func() bool) {
		for i := 0; yield() && i < len(steps); i++ {
			steps[i]()
		}
	}
}

func TestWhyFindsClaimsMachinesAndEvents(t *testing.T) {
	w := newOnCall(t, "{}")
	pod, pvc := w.pod("orders-100"), testenv.Get(w.World, "orders-100-a", &corev1.PersistentVolumeClaim{})
	w.ChangeStatus(pod, func() {
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: "0/3 nodes"}}
	})
	w.pass()
	w.warn(pvc, "ProvisioningFailed", "no such \x1bStorageClass")
	pod.UID = "earlier"
	w.warn(pod, "BackOff", "long ago")
	w.types("why orders-100", "", `Pod orders-100: 0/3 nodes\n[^\n]*PVC orders-100-a: Pending\n.*Event ProvisioningFailed.*no such StorageClass`)
	w.types("why orders 101", "", `node 101.*node 100.*ProvisioningFailed.*node 101: see above`) // controllers wait for each other
	w.types("why orders 7", "", `Error: orders has no node 7, only nodes 100, 101, 102`)
	w.allow("jane", readKafka)
	w.types("why orders --as jane", "", `0/3 nodes.*Pod orders-100: not shown.*forbidden`)

	w.create(&corev1.PersistentVolume{}, `{metadata: {name: %s}, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], local: {path: /disk},
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [gone]}]}]}}}}`, w.Namespace)
	w.patch(pvc, "spec: {volumeName: "+w.Namespace+"}")
	w.ChangeStatus(pvc, func() { pvc.Status.Phase, pvc.Status.Capacity = corev1.ClaimBound, pvc.Spec.Resources.Requests })
	w.types("why orders 100", "", `needs a worker node with kubernetes.io/hostname In \[gone\].*there is no such worker node`)
}

func TestWhyNamesUnfinishedWork(t *testing.T) {
	w := newOnCall(t, "{}")
	for annotation, want := range map[string]string{
		v1beta1.AnnotationRestore: "clients are denied.*--abandon", v1beta1.AnnotationRetentionHeld: "--release-retention", v1beta1.AnnotationQuorumRecovery: "recover-quorum orders",
	} {
		kc := w.Cluster("orders")
		kc.Annotations = map[string]string{annotation: "{}"}
		w.Must(w.Client.Update(w, kc))
		w.types("why orders", "", want)
	}
}

func TestWhyShowsAWarning(t *testing.T) {
	w := newOnCall(t, "{}")
	kc := w.Cluster("orders")
	w.ChangeStatus(kc, func() {
		kc.Status.Summary.Message = "no Service routes to broker 0"
		kc.Status.BlockedBy = nil
		meta.FindStatusCondition(kc.Status.Conditions, v1beta1.ConditionReady).Status = metav1.ConditionTrue
	})
	w.types("why orders", "", "no Service routes")
}

func TestWhyNoDataMoves(t *testing.T) {
	w := newOnCall(t, "{}")
	kc, now := w.Cluster("orders"), metav1.NewTime(w.Clock.Now())
	w.ChangeStatus(kc, func() {
		kc.Status.BlockedBy = []v1beta1.BlockedBy{{Node: new(int32(102)), Action: "Remove", Reason: "HoldsReplicas", Message: "42 left", Since: now}}
		kc.Status.Conditions = []metav1.Condition{{
			Type: v1beta1.ConditionDataPlaced, Status: metav1.ConditionFalse, Reason: "TooFewBrokers", Message: "two brokers are too few", LastTransitionTime: now,
		}}
	})
	w.types("why orders 102", "", `42 left\n[^\n]*two brokers are too few`)
}

func TestWatchIntoAPipe(t *testing.T) {
	w := newOnCall(t, "{}")
	c, op := &connection{Client: w.Client, clock: w.Clock, namespace: w.Namespace}, &v1beta1.CruiseControlOperation{}
	var out bytes.Buffer
	w.Must(c.watchStatus(w, nil, displayFor(&out), after(
		func() { out.Reset(); w.Clock.Step(time.Hour) },
		func() { w.create(op, `{metadata: {name: even}, spec: {clusterRef: {name: orders}, type: Rebalance}}`) },
		func() { c.Client = w.As("nobody") },
		func() { c.Client = w.Client; w.Must(w.Client.Delete(w, op)) },
	)))
	want := `^[\d:]+ orders > operation even: Rebalance, Pending\n\S+ out of date: .*\n\S+ over: out of date.*\n\S+ over: orders > operation even.*\n$`
	if !regexp.MustCompile(want).Match(out.Bytes()) {
		t.Errorf("got\n%s", &out)
	}
	w.types("status order --watch", "", "Error: no such KafkaCluster")
}

func TestRestart(t *testing.T) {
	w := newOnCall(t, "{rollout: {policy: Manual}}")
	w.start(http.NotFound)
	w.types("restart orders", "", "Error: specify either nodes")
	w.types("restart orders 100 7", "", "Error: orders has no node 7")
	w.types("restart orders-101 100", "", `Error.*"orders-101" not found`) // a cluster of another namespace
	w.types("restart payments-2", "", `Error.*"payments-2" not found`)
	w.edit(`{nodes: [{id: 102, config: {num.partitions: "3"}}]}`)
	w.types("restart orders --pending", "", "Error: broker-manager has not processed")
	w.pass()
	w.types("restart orders --pending", "", `^node 102 restarts as soon as that is safe\n$`)
	workerNode := testenv.Get(w.World, w.pod("orders-100").Spec.NodeName, &corev1.Node{})
	for _, drained := range []string{"{taints: [{key: karpenter.sh/disrupted, effect: NoSchedule}]}", "{taints: [], unschedulable: true}"} {
		w.patch(workerNode, "spec: "+drained)
		w.types("restart orders --all", "", "Error: node 100 may not come back.*is cordoned")
	}
	w.allow("jane", readKafka, rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"pods"}, Verbs: []string{"patch"}})
	w.types("restart orders 102 --as jane", "", "could not check.*forbidden.*node 102 restarts")
	w.types("pause orders", "", "the whole cluster")
	w.types("restart orders-101 --force", "", "node 101 is paused")
	for name, want := range map[string]string{"orders-100": "", "orders-101": "yes", "orders-102": "yes"} {
		if got := w.pod(name).Annotations[v1beta1.AnnotationRestart]; got != want {
			t.Errorf("%s has the annotation %q", name, got)
		}
	}
}

// Neither a pause nor the adjustments of the cluster leave a trace in the spec.
func TestPauseAndResume(t *testing.T) {
	w := newOnCall(t, "{}")
	w.types("pause orders-102", "", `: node 102\n`)
	w.edit(`{nodes: [{id: 101, config: {num.partitions: "3"}}]}`)
	w.create(&v1beta1.KafkaAdjustment{}, `{metadata: {name: grow}, spec: {clusterRef: {name: orders}, approved: true, growVolume: {node: 100, name: a, size: 2Gi}}}`)
	before := w.Cluster("orders").Spec
	w.types("pause orders 100 101 102", "", `: nodes 101, 100, 102\n`)
	w.types("pause orders", "", `: the whole cluster\n`)
	w.types("resume orders", "", `: nodes 101, 100, 102\n`)
	w.types("resume orders 100 101 102", "", `: nothing\n`)
	w.types("resume orders", "", `: nothing\n`)
	if got := w.Cluster("orders").Spec; !equality.Semantic.DeepEqual(got, before) {
		t.Errorf("the spec is %+v", got)
	}
}

func TestApprove(t *testing.T) {
	w, op, a := newOnCall(t, "{}"), &v1beta1.CruiseControlOperation{}, &v1beta1.KafkaAdjustment{}
	w.create(op, `{metadata: {name: even}, spec: {clusterRef: {name: orders}, type: ChangeReplicationFactor, topics: {names: [payments], replicationFactor: 1}, approval: Manual}}`)
	w.types("approve operation even --yes", "", "Error.*is not awaiting approval")
	propose := func(hash string) {
		w.ChangeStatus(op, func() {
			op.Status.Phase, op.Status.Proposal = v1beta1.OperationAwaitingApproval, &v1beta1.OperationProposal{Hash: hash, ComputedAt: metav1.Now(), DataToMove: 3 << 30}
		})
	}
	seen, c := strings.Repeat("a", 64), w.as("admin", "system:masters")
	propose(seen)
	w.types("approve operation even", "\n", "replication factor 1 for payments.*3 GiB.*Error: not approved")
	w.Must(c.approve(w, "operation", "even", io.Discard, func() bool { propose(strings.Repeat("b", 64)); return true }))
	if got := testenv.Get(w.World, "even", op).Spec.ApprovedProposal; got != seen {
		t.Errorf("approved %q, which nobody has seen", got)
	}

	const grow = `{metadata: {name: grow}, spec: {clusterRef: {name: orders}, growVolume: {node: 100, name: a, size: %s}}}`
	w.create(a, grow, "2Gi")
	if c.approve(w, "adjustment", "grow", io.Discard, func() bool {
		w.Must(w.Client.Delete(w, a))
		w.create(&v1beta1.KafkaAdjustment{}, grow, "2Ti")
		return true
	}) == nil {
		t.Error("approved another adjustment of the same name")
	}
	w.types("approve adjustment grow", "y\n", "2Ti.*approved")
	if !testenv.Get(w.World, "grow", a).Spec.Approved {
		t.Error("the adjustment is not approved")
	}
}

func TestDiff(t *testing.T) {
	w := newOnCall(t, "{}")
	w.start(http.NotFound)
	for _, name := range []string{"orders-100-a", "orders-101-a", "orders-102-a"} { // An unbound PVC could still shrink.
		w.patch(testenv.Get(w.World, name, &corev1.PersistentVolumeClaim{}), "spec: {volumeName: "+name+"}")
	}
	const original = `kind: ConfigMap
---
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata: {name: orders}
spec:
  version: 4.3.1
  nodeGroups: [{name: all, roles: [controller, broker], ids: [100, 101, 102], volumes: [{name: a, size: 1Gi}]}]
  `
	replaced := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(original) }
	version := w.Cluster("orders").ResourceVersion
	for edit, want := range map[string]string{
		original: `^orders: 0 of 3 nodes would restart\n$`,
		original + `config: {num.io.threads: "16"}`:              `0 of 3.*without a restart: num.io.threads: 8 -> 16`,
		original + `config: {num.io.threads: many}`:              `not accepted.*Error`,
		original + `metrics: {}`:                                 `3 of 3.*jmx-exporter added.*Error`,
		original + `confg: {}`:                                   `Error.*unknown field`,
		original + `stopped: true`:                               `stop, because.*Error`,
		replaced("4.3.1", "4.3.2") + `rollout: {policy: Manual}`: `3 of 3.*nodes 100, 101, 102.*image.*blocked: spec.rollout.policy is Manual.*Error`,
		replaced("1Gi", "2Gi"):                                   `0 of 3.*volume a grows to 2Gi`,
		replaced("1Gi", "500Mi"):                                 `keeps the size 1Gi.*cannot shrink`,
		replaced("102", "103"):                                   `node 102.*removal.*node 103.*first start.*the controllers change.*Error`,
		original + `certificateAuthority: {secretName: ours}`:    `0 of 3.*another CA.*Error`,
		original + "\n---\n{kind: List, items: [{apiVersion: kafka.koperator.dev/v1beta1, kind: KafkaCluster, metadata: {name: listed}}]}": `Error.*"listed" not found`,
		"kind: ConfigMap": `Error.*no KafkaCluster`,
	} {
		w.types("diff -f - --fail-on-restart", edit, want)
	}
	if w.Cluster("orders").ResourceVersion != version {
		t.Error("diff has changed the cluster")
	}

	const edit = `nodes: [{id: 102, config: {num.partitions: "3"}}]`
	foreseen := w.types("diff -f -", original+edit, `1 of 3.*node 102`)
	w.edit("{paused: true, " + edit + "}")
	w.pass()
	if reason := w.Cluster("orders").Status.Nodes[2].RestartReason; !strings.Contains(foreseen, "restart: "+reason+"\n") {
		t.Errorf("broker-manager says %q, and diff said\n%s", reason, foreseen)
	}
	w.types("diff orders", "", `1 of 3.*spec.paused is true`)
	w.types("diff -f -", original, `0 of 3`)
	w.patch(w.Cluster("orders"), `metadata: {annotations: {`+corev1.LastAppliedConfigAnnotation+`: '{"spec": {"version": "4.3.1"}}'}}`)
	w.types("diff -f -", original, `1 of 3.*spec.paused is true`) // kubectl apply would keep both
}

// None of these changes what a Pod is created from.
func TestDiffForeseesWhatFollows(t *testing.T) {
	w := newOnCall(t, `{resources: {requests: {cpu: "1"}},
  nodeGroups: [{name: all, roles: [controller, broker], ids: [100, 101, 102], volumes: [{name: a, size: 1Gi}]},
    {name: more, roles: [broker], ids: [200, 201], volumes: [{name: a, size: 1Gi}]}],
  nodes: [{id: 100, podTemplate: {spec: {containers: [{name: kafka, resizePolicy: [{resourceName: cpu, restartPolicy: RestartContainer}]}]}}}]}`)
	original := w.Cluster("orders").Spec
	twoCPUs := &corev1.ResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("2")}}
	for want, edit := range map[string]func(*v1beta1.KafkaClusterSpec){
		`^orders: 0 of 5 nodes would restart\n$`:     func(*v1beta1.KafkaClusterSpec) {},
		`1 of 5.*node 100.*resizePolicy.*Error`:      func(s *v1beta1.KafkaClusterSpec) { s.Resources = twoCPUs },
		`0 of 5.*if the worker node has room.*Error`: func(s *v1beta1.KafkaClusterSpec) { s.NodeGroups[1].Resources = twoCPUs },
		`node 201.*removal.*Error`:                   func(s *v1beta1.KafkaClusterSpec) { s.NodeGroups[1].IDs = []int32{200} },
		`the controllers change.*Error`:              func(s *v1beta1.KafkaClusterSpec) { s.NodeGroups[0].IDs = []int32{100, 101, 102, 103, 104, 105, 106} },
	} {
		kc := w.Cluster("orders")
		kc.Spec = *original.DeepCopy()
		edit(&kc.Spec)
		w.Must(w.Client.Update(w, kc))
		w.types("diff orders --fail-on-restart", "", want)
	}
}

func TestDiffWarnsOfOtherGroupsOfProxies(t *testing.T) {
	before := &v1beta1.KafkaCluster{Spec: v1beta1.KafkaClusterSpec{Listeners: []v1beta1.Listener{{Name: "outside"}}}}
	if err := yaml.Unmarshal([]byte(`external: {mode: PortPerBroker}`), &before.Spec.Listeners[0]); err != nil {
		t.Fatal(err)
	}
	grouped := before.DeepCopy()
	grouped.Spec.Envoy = &v1beta1.Envoy{Groups: []v1beta1.EnvoyGroup{{Name: "a", Brokers: []int32{100}}}}
	scaled := grouped.DeepCopy()
	scaled.Spec.Envoy.Groups[0].Replicas = new(int32(5))
	if moved, same := risksOf(before, grouped), risksOf(grouped, scaled); len(moved) != 1 || len(same) != 0 {
		t.Errorf("a new group: %q; more proxies: %q", moved, same)
	}
}

func TestStatusShowsWhatMayBeRead(t *testing.T) {
	w := newOnCall(t, "{}")
	w.allow("jane", rbacv1.PolicyRule{APIGroups: readKafka.APIGroups, Resources: []string{"kafkaclusters"}, Verbs: []string{"list"}})
	w.types("status orders --as jane", "", "0 of 3 nodes running.*not shown: cruisecontroloperations.*not shown: kafkatopics")
}

func TestLogs(t *testing.T) {
	w := newOnCall(t, "{}")
	w.start(func(out http.ResponseWriter, r *http.Request) {
		switch query := r.URL.Query(); {
		case query.Get("previous") == "true":
			fmt.Fprint(out, "2027-01-12T09:00:00Z crashed\n")
		case strings.Contains(r.URL.Path, "orders-100"):
			fmt.Fprint(out, "2027-01-12T10:00:01Z one\n2027-01-12T10:00:03Z three\n")
		case strings.Contains(r.URL.Path, "orders-101"):
			fmt.Fprintf(out, "2027-01-12T10:00:02Z tail=%s\n", query.Get("tailLines"))
		default:
			http.Error(out, "no \x1bsuch \u202elog", http.StatusBadRequest)
		}
	})
	w.types("logs orders", "", `^orders-102/kafka: no such log\s*\norders-100/kafka one\norders-101/kafka tail=100\norders-100/kafka three\nError: some logs are missing`)
	w.types("logs orders-101 --tail 5", "", `^orders-101/kafka tail=5\n$`)
	w.types("logs orders --previous", "", `^orders-101/kafka crashed\n$`)
	w.types("logs orders --of envoy", "", `Error: no container`)

	var out bytes.Buffer
	node, err := w.as("admin", "system:masters").find(w, []string{"orders-101"}, &out)
	w.Must(err)
	l := &logs{target: node, of: ofKafka, notes: io.Discard, options: corev1.PodLogOptions{Follow: true, TailLines: new(int64(5))}}
	w.Must(l.follow(w, after(func() {}, func() { w.crash("orders-101", "") })))
	if got := slices.Sorted(strings.Lines(out.String())); !slices.Equal(got, []string{"orders-101/kafka tail=\n", "orders-101/kafka tail=5\n"}) {
		t.Errorf("following a container that starts again: %q", got)
	}
}

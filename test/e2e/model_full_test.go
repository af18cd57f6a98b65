//go:build e2e && full

package e2e

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/test/simulation"
)

// model is a cluster on which the stories of the simulation are told.
type model struct {
	*testCluster
	spec  v1beta1.KafkaClusterSpec
	admin kafka.Admin
}

// TestModel tells the stories of test/simulation/model with the real Kafka. If the outcome of one is not as its file says, the
// simulation is wrong: correct the file, and then test/simulation/world.
func TestModel(t *testing.T) {
	needLocalCluster(t)
	stories, err := simulation.ReadModels(filepath.Join(settings.root, "test", "simulation", "model"))
	if err != nil {
		t.Fatal(err)
	}
	m := newModel(t)
	for _, name := range sorted(stories) {
		t.Run(name, func(t *testing.T) { m.tell(t, stories[name]) })
	}
}

func newModel(t *testing.T) *model {
	t.Helper()
	kc := depotSpec(newNamespace(t), ordersBrokers)
	kc.Name = simulation.ClusterName
	kc.Spec.NodeGroups[0].IDs = ordersControllers
	kc.Spec.Nodes = simulation.Places()
	kc.Spec.Failover = &v1beta1.Failover{}
	m := &model{testCluster: start(t, kc), spec: kc.Spec}
	m.admin = m.connect(t)
	return m
}

// connect makes a client as broker-manager has it.
func (m *model) connect(t *testing.T) kafka.Admin {
	t.Helper()
	secret := &corev1.Secret{}
	if err := kube.Get(t.Context(), client.ObjectKey{Namespace: m.namespace, Name: m.name + "-admin"}, secret); err != nil {
		t.Fatal(err)
	}
	config := kafka.Config{CA: secret.Data["ca.crt"], Certificate: secret.Data["tls.crt"], Key: secret.Data["tls.key"], Dialer: dialPod, Timeout: 5 * time.Second}
	for i := range 3 {
		config.Seeds = append(config.Seeds, m.address(ordersBrokers[i], replicationPort))
		config.Controllers = append(config.Controllers, m.address(ordersControllers[i], controllerPort))
	}
	admin, err := kafka.New(config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(admin.Close)
	return admin
}

// happening is something that is due some time after the story has begun.
type happening struct {
	at time.Duration
	do func()
}

func (m *model) tell(t *testing.T, story simulation.Model) {
	m.prepare(t)
	for _, e := range story.Events {
		if e.What == "goes down" {
			m.moveActiveControllerTo(t, machineIn(t, simulation.ZoneOf(e.Name)))
		}
	}
	defer m.undoFaults()
	w := &simulation.Witness{Kafka: m.admin, Kubernetes: kube, Cluster: client.ObjectKey{Namespace: m.namespace, Name: m.name}}
	w.Look(t.Context(), time.Now())
	var plan []happening
	last := time.Duration(0)
	for _, e := range story.Events {
		plan = append(plan, m.plan(t, e)...)
		last = max(last, e.At.Duration)
	}
	slices.SortStableFunc(plan, func(a, b happening) int { return int(a.at - b.at) })
	begin := time.Now()
	for !story.IsOver(time.Since(begin), last, w) {
		if time.Since(begin) > 8*time.Minute {
			t.Fatalf("the story does not end: %s", strings.Join(w.Tell(t.Context(), nil), "; "))
		}
		for len(plan) > 0 && time.Since(begin) >= plan[0].at {
			plan[0].do()
			plan = plan[1:]
		}
		w.Look(t.Context(), time.Now())
		time.Sleep(lookEvery)
	}
	outcome := w.Tell(t.Context(), m.lost(t))
	t.Logf("told in %s:\n%s", seconds(time.Since(begin)), strings.Join(outcome, "\n"))
	if !slices.Equal(outcome, story.Outcome) {
		t.Errorf("the outcome is not as the simulation has it:\n%s", strings.Join(story.Outcome, "\n"))
	}
}

// prepare makes everything as it was in the beginning, with new topics.
func (m *model) prepare(t *testing.T) {
	t.Helper()
	begin := time.Now()
	m.restart(t)
	m.change(t, func(spec *v1beta1.KafkaClusterSpec) {
		now := spec.NodeGroups[1].IDs
		m.spec.DeepCopyInto(spec)
		for _, id := range now {
			if !slices.Contains(spec.NodeGroups[1].IDs, id) { // it goes when the others have come
				spec.NodeGroups[1].IDs = append(spec.NodeGroups[1].IDs, id)
			}
		}
	})
	m.waitReady(t, 5*time.Minute)
	m.change(t, func(spec *v1beta1.KafkaClusterSpec) { m.spec.DeepCopyInto(spec) })
	m.waitReady(t, 5*time.Minute)
	cl := m.dial(t)
	defer cl.Close()
	admin := kadm.NewClient(cl)
	for _, topic := range simulation.Topics {
		waitFor(t, time.Minute, "the old topic "+topic.Name+" to be gone", func(ctx context.Context) (string, bool) {
			_, err := admin.DeleteTopic(ctx, topic.Name)
			topics, listErr := admin.ListTopics(ctx)
			return fmt.Sprint(err, listErr), listErr == nil && !topics.Has(topic.Name)
		})
		createTopic(t, cl, topic.Name, topic.Replicas...)
		least := map[string]string{"min.insync.replicas": strconv.Itoa(topic.MinISR)}
		if err := m.admin.AlterTopicConfigs(t.Context(), map[string]kafka.ConfigChange{topic.Name: {Set: least}}); err != nil {
			t.Fatal(err)
		}
		m.write(t, topic)
		waitInSync(t, cl, topic.Name)
	}
	t.Logf("prepared in %s", seconds(time.Since(begin)))
}

// restart deletes the Pods that the story before has left behind broken.
func (m *model) restart(t *testing.T) {
	t.Helper()
	pods := &corev1.PodList{}
	if err := kube.List(t.Context(), pods, client.InNamespace(m.namespace), client.HasLabels{v1beta1.LabelNodeID}); err != nil {
		t.Fatal(err)
	}
	for i := range pods.Items {
		if !podIsReady(&pods.Items[i]) {
			m.deleteObject(t, "Pod", pods.Items[i].Name)
		}
	}
}

// moveActiveControllerTo makes a power cut the worst one, after which Kafka alone would sometimes fence healthy brokers.
func (m *model) moveActiveControllerTo(t *testing.T, machine string) {
	t.Helper()
	cl := m.dial(t)
	defer cl.Close()
	for {
		id := activeController(t, cl)
		if m.pod(t, id).Spec.NodeName == machine {
			return
		}
		t.Logf("restarting controller %d, until the active one is on %s", id, machine)
		m.deletePod(t, id)
		m.waitReady(t, patience)
	}
}

// write writes a record to each partition.
func (m *model) write(t *testing.T, topic simulation.Topic) {
	t.Helper()
	cl := m.dial(t, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	defer cl.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for partition := range topic.Replicas {
		record := &kgo.Record{Topic: topic.Name, Partition: int32(partition), Value: []byte("1")}
		if err := cl.ProduceSync(ctx, record).FirstErr(); err != nil {
			t.Fatalf("writing to %s: %v", topic.Name, err)
		}
	}
}

// lost are the topics with a partition that leads and has no record.
func (m *model) lost(t *testing.T) []string {
	t.Helper()
	cl := m.dial(t)
	defer cl.Close()
	var lost []string
	for _, topic := range simulation.Topics {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		offsets, err := kadm.NewClient(cl).ListEndOffsets(ctx, topic.Name)
		cancel()
		if err != nil {
			t.Logf("reading the ends of %s: %v", topic.Name, err)
		}
		empty := false
		offsets.Each(func(o kadm.ListedOffset) { empty = empty || o.Err == nil && o.Offset == 0 })
		if empty {
			lost = append(lost, topic.Name)
		}
	}
	return lost
}

// plan says what an event does, and what ends it.
func (m *model) plan(t *testing.T, e simulation.Event) []happening {
	t.Helper()
	do, undo := m.deed(t, e)
	plan := []happening{{e.At.Duration, func() { t.Log(e); do() }}}
	if undo != nil {
		plan = append(plan, happening{e.At.Duration + e.For.Duration, undo})
	}
	return plan
}

// deed does an event to the real cluster.
func (m *model) deed(t *testing.T, e simulation.Event) (do, undo func()) {
	t.Helper()
	switch e.What {
	case "is killed":
		return func() { killProcess(t, m.pod(t, *e.Node), "kafka", "kafka.Kafka") }, nil
	case "is frozen":
		return m.freeze(t, *e.Node)
	case "goes down":
		node := machineIn(t, simulation.ZoneOf(e.Name))
		return func() { m.killNode(t, node) }, func() { fault(t, "heal-node", node) }
	case "is cordoned":
		return m.cordon(t, machineIn(t, simulation.ZoneOf(e.Name)))
	case "is evicted":
		return func() { m.askToEvict(t, e.Name) }, nil
	case "is deleted by a person":
		return func() { m.deleteObject(t, e.Kind, e.Name) }, nil
	}
	if len(e.Set) == 0 {
		t.Fatalf("nobody knows how %q is done here", e.What)
	}
	return func() {
		m.change(t, func(spec *v1beta1.KafkaClusterSpec) {
			kc, err := simulation.Edit(&v1beta1.KafkaCluster{Spec: *spec}, e.Set)
			if err != nil {
				t.Fatal(err)
			}
			*spec = kc.Spec
		})
	}, nil
}

func machineIn(t *testing.T, zone string) string {
	t.Helper()
	nodes := &corev1.NodeList{}
	if err := kube.List(t.Context(), nodes, client.MatchingLabels{corev1.LabelTopologyZone: zone}); err != nil || len(nodes.Items) != 1 {
		t.Fatalf("finding the node in %s: %d, %v", zone, len(nodes.Items), err)
	}
	return nodes.Items[0].Name
}

// freeze stops the process of a broker without ending it.
func (m *model) freeze(t *testing.T, id int32) (do, undo func()) {
	t.Helper()
	thaw := func() {}
	return func() {
		thaw = freezeKafka(t, m.pod(t, id))
		m.undo = append(m.undo, thaw)
	}, func() { thaw() }
}

func freezeKafka(t *testing.T, pod *corev1.Pod) (thaw func()) {
	t.Helper()
	return freezeProcess(t, pod, "kafka", "kafka.Kafka")
}

func freezeProcess(t *testing.T, pod *corev1.Pod, container, marker string) (thaw func()) {
	t.Helper()
	pids, err := processesOf(pod, container, marker)
	if err != nil || len(pids) == 0 {
		t.Fatalf("finding the process of %s: %v", pod.Name, err)
	}
	signal := func(s syscall.Signal) {
		for _, pid := range pids {
			_ = syscall.Kill(pid, s)
		}
	}
	signal(syscall.SIGSTOP)
	return func() { signal(syscall.SIGCONT) }
}

// cordon lets a node take no new Pods.
func (m *model) cordon(t *testing.T, name string) (do, undo func()) {
	t.Helper()
	set := func(unschedulable bool) {
		node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}
		modify(t, node, func() { node.Spec.Unschedulable = unschedulable })
	}
	undo = func() { set(false) }
	return func() { m.undo = append(m.undo, undo); set(true) }, undo
}

func (m *model) askToEvict(t *testing.T, name string) {
	t.Helper()
	of := metav1.ObjectMeta{Namespace: m.namespace, Name: name}
	err := kube.SubResource("eviction").Create(t.Context(), &corev1.Pod{ObjectMeta: of}, &policyv1.Eviction{ObjectMeta: of})
	if err != nil && !apierrors.IsTooManyRequests(err) {
		t.Fatalf("evicting %s: %v", name, err)
	}
	t.Logf("evicting %s: %v", name, errors.Unwrap(err))
}

func (m *model) deleteObject(t *testing.T, kind, name string) {
	t.Helper()
	if _, err := kubectl(t.Context(), "delete", kind, name, "--namespace="+m.namespace, "--wait=false"); err != nil {
		t.Fatal(err)
	}
}

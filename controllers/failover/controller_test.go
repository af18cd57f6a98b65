package failover

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

func TestMain(m *testing.M) { testenv.Main(m) }

// world has three combined nodes, each on its own worker node. It is also the mock Prober.
type world struct {
	*testenv.World
	r       *Reconciler
	kafka   *kafkafake.Kafka
	targets map[int32]kafka.Target
	lost    map[int32]kafka.Contact
}

func (w *world) Watch(_ kafka.Config, targets map[int32]kafka.Target) error {
	w.targets = targets
	return nil
}

func (w *world) Close() { w.targets = nil }

func (w *world) Contacts() map[int32]kafka.Contact {
	contacts := map[int32]kafka.Contact{}
	for id, target := range w.targets {
		contacts[id] = kafka.Contact{Target: target, Reach: kafka.Answers, AskedAt: w.Clock.Now()}
		if lost, isLost := w.lost[id]; isLost {
			contacts[id] = lost
		}
	}
	return contacts
}

func newWorld(t *testing.T, change func(*v1beta1.KafkaClusterSpec)) *world {
	w := &world{World: testenv.New(t), kafka: kafkafake.New(), lost: map[int32]kafka.Contact{}}
	w.kafka.AddVoters(0, 1, 2)
	w.kafka.AddBrokers(0, 1, 2)
	w.kafka.AddTopic("payments", 2, []int32{0, 1, 2})
	elected := make(chan struct{})
	close(elected)
	w.r = &Reconciler{
		Client: w.Program(), Reader: w.Client, Recorder: w.Events, Clock: w.Clock, Elected: elected,
		NewProber: func(func()) kafka.Prober { return w }, NewAdmin: func(kafka.Config) (kafka.Admin, error) { return w.kafka, nil },
	}
	kc := &v1beta1.KafkaCluster{ObjectMeta: w.named("orders"), Spec: v1beta1.KafkaClusterSpec{
		Version: "4.4.0", Failover: &v1beta1.Failover{}, NodeGroups: []v1beta1.NodeGroup{{
			Name: "all", Roles: []v1beta1.Role{v1beta1.RoleController, v1beta1.RoleBroker}, IDs: []int32{0, 1, 2},
			Volumes: []v1beta1.Volume{{Name: "a", Size: new(resource.MustParse("1Gi"))}},
		}},
	}}
	change(&kc.Spec)
	w.Must(w.Client.Create(w, kc))
	w.Must(w.Client.Create(w, &corev1.Secret{ObjectMeta: w.named(cluster.AdminSecretName("orders"))}))
	for id := range 3 {
		pod := &corev1.Pod{ObjectMeta: w.named(fmt.Sprint("orders-", id)), Spec: corev1.PodSpec{NodeName: fmt.Sprint("worker-", id), Containers: []corev1.Container{restricted}}}
		pod.Labels = map[string]string{v1beta1.LabelCluster: "orders", v1beta1.LabelNodeID: fmt.Sprint(id), v1beta1.LabelBroker: "true", v1beta1.LabelController: "true"}
		w.Must(w.Client.Create(w, pod))
		w.ChangeStatus(pod, func() { pod.Status.PodIP = fmt.Sprint("10.0.0.", id+1) })
	}
	w.pass()
	w.Clock.Step(time.Second)
	return w
}

var restricted = corev1.Container{Name: "kafka", Image: "kafka", SecurityContext: &corev1.SecurityContext{
	RunAsNonRoot: new(true), AllowPrivilegeEscalation: new(false), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
	SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
}}

func asItIs(*v1beta1.KafkaClusterSpec) {}

func (w *world) named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: w.Namespace, Name: name}
}

func (w *world) pass() {
	w.Helper()
	_, err := w.r.Watch(w, reconcile.Request{NamespacedName: w.Key("orders")})
	w.Must(err)
	w.Must(w.act())
}

func (w *world) act() error {
	_, err := w.r.Act(w, reconcile.Request{NamespacedName: w.Key("orders")})
	return err
}

func (w *world) crash(id int32) {
	w.lost[id] = kafka.Contact{Target: w.targets[id], Reach: kafka.Refuses, AskedAt: w.Clock.Now()}
}

func (w *world) requireHeartbeats(want ...string) {
	w.Helper()
	var got []string
	for _, call := range w.kafka.Calls() {
		if call.Method == "Heartbeat" {
			got = append(got, call.Args)
		}
	}
	if !slices.Equal(got, want) {
		w.Errorf("got the heartbeats %q, want %q", got, want)
	}
}

func TestAFencingHasAnEventAndAMetric(t *testing.T) {
	testenv.NeedsAPIServer(t, "each controller keeps one path on a real server")
	w := newWorld(t, asItIs)
	w.crash(1)
	w.pass()
	w.pass()
	w.requireHeartbeats("1 fence=true")
	if told := w.Told("BrokerFenced"); len(told) != 1 || !strings.Contains(told[0], "10.0.0.2:9091 refuses") {
		t.Errorf("the Events are %q", told)
	}
	if got := testenv.Scrape(t, w.Namespace, `fencings_total.*ProcessGone.* 1$`); len(got) != 1 || len(w.Writes) > 0 {
		t.Errorf("the metric is %q, and the writes are %q", got, w.Writes)
	}
}

func TestItOnlyWatchesWithoutTheFieldOrOnAnUnknownRelease(t *testing.T) {
	for _, change := range []func(*v1beta1.KafkaClusterSpec){
		func(spec *v1beta1.KafkaClusterSpec) { spec.Failover = nil },
		func(spec *v1beta1.KafkaClusterSpec) { spec.Version = "4.40.0" },
	} {
		w := newWorld(t, change)
		w.crash(1)
		w.pass()
		if calls := w.kafka.Calls(); len(calls) > 0 || w.r.Contacts(w.Key("orders"))[1].Reach != kafka.Refuses {
			t.Errorf("the calls are %v, and the contacts %v", calls, w.r.Contacts(w.Key("orders")))
		}
	}
}

func TestAHeartbeatIsRepeatedOnlyIfItHadNoEffect(t *testing.T) {
	for hadEffect, want := range map[bool][]string{false: {"1 fence=true", "1 fence=true"}, true: {"1 fence=true"}} {
		w := newWorld(t, asItIs)
		w.kafka.Inject(kafkafake.Fault{Method: "Heartbeat", Call: 1, AfterEffect: hadEffect})
		w.crash(1)
		if w.act() == nil {
			t.Error("the pass would not be retried")
		}
		w.pass()
		w.requireHeartbeats(want...)
	}
}

func TestItVouchesOnceAfterAnElection(t *testing.T) {
	w := newWorld(t, asItIs)
	w.kafka.Crash(0)
	w.kafka.Edit(func(s *kafkafake.State) { s.Quorum.Epoch++ })
	for range 5 {
		w.pass()
		w.Clock.Step(2 * time.Second)
	}
	w.requireHeartbeats("1 fence=false", "2 fence=false")
}

func TestItWorksWithoutTheSecretAndEndsWithTheCluster(t *testing.T) {
	w := newWorld(t, asItIs)
	w.Must(w.Client.Delete(w, &corev1.Secret{ObjectMeta: w.named(cluster.AdminSecretName("orders"))}))
	w.Clock.Step(time.Hour)
	w.crash(2)
	w.pass()
	w.requireHeartbeats("2 fence=true")
	w.Must(w.Client.Delete(w, w.Cluster("orders")))
	w.pass()
	if w.targets != nil || len(testenv.Scrape(t, w.Namespace, "fencings_total")) > 0 {
		t.Errorf("it still probes %v, or has metrics", w.targets)
	}
}

// seriesRecorder is a test double that counts series, as client-go merges Events into them.
type seriesRecorder map[string]bool

func (r seriesRecorder) Eventf(_, related runtime.Object, _, reason, action, _ string, _ ...any) {
	r[fmt.Sprint(related, reason, action)] = true
}

func TestEachFencingHasItsOwnEvent(t *testing.T) {
	w, series := newWorld(t, asItIs), seriesRecorder{}
	w.r.Recorder = series
	for _, id := range []int32{1, 2} {
		w.crash(id)
		w.pass()
		w.Clock.Step(time.Minute)
	}
	if len(series) != 2 {
		t.Errorf("got %v", series)
	}
}

package kafkacluster_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/brake"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/jmxexporter"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

// withTeam starts a cluster in which a team's user writes to a topic on broker 101.
func withTeam(t *testing.T, edit func(*v1beta1.KafkaClusterSpec)) (w *world, team string) {
	w = newWorld(t)
	w.Started()
	w.Kafka.AddTopic("pay.in", 1, []int32{101})
	user := &v1beta1.KafkaUser{Spec: v1beta1.KafkaUserSpec{
		ClusterRef: v1beta1.NamespacedClusterReference{Name: "orders", Namespace: w.Namespace}, Produce: []v1beta1.TopicPattern{"pay.in"},
	}}
	user.Name, user.Namespace = "app", w.NewNamespace("pay-")
	w.Must(w.Client.Create(w, user))
	w.ChangeStatus(user, func() { user.Status.Username, user.Status.Binding = "pay.app", &v1beta1.BindingReference{Name: "app"} })
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.AllowedNamespaces = []v1beta1.AllowedNamespaces{{Owns: []v1beta1.NamePrefix{"pay."}}}
		edit(spec)
	})
	return w, user.Namespace
}

// storeForTeam takes one step, in which the team's topic grows to this size.
func (w *world) storeForTeam(sizeMiB, freeMiB int64) v1beta1.KafkaClusterStatus {
	w.Helper()
	w.Kafka.Edit(func(s *kafkafake.State) {
		s.LogDirs[101] = volumeWithPayments(sizeMiB, freeMiB)
		s.LogDirs[101][0].Partitions[0].Topic = "pay.in"
	})
	w.Clock.Step(brake.Step)
	if next := w.Pass("orders").RequeueAfter; next > brake.Step {
		w.Errorf("the next sample comes after %s", next)
	}
	return w.Cluster("orders").Status
}

func TestStorageBudget(t *testing.T) {
	t.Parallel()
	w, team := withTeam(t, func(spec *v1beta1.KafkaClusterSpec) {
		spec.AllowedNamespaces[0].MaxStorage = new(resource.MustParse("300Mi"))
	})
	step := func(sizeMiB, wantRate int64) {
		t.Helper()
		if got := w.storeForTeam(sizeMiB, 500).StorageBudgets; len(got) != 1 || got[0].UsedBytes != sizeMiB<<20 || got[0].ProducerByteRate != wantRate {
			t.Fatalf("at %d MiB: got %+v, want the rate %d", sizeMiB, got, wantRate)
		}
	}
	step(180, 0)
	step(300, 4<<20)
	if got := testenv.Scrape(t, w.Namespace, `tenant_(stored.* 3.145728e\+08|written.* 8.388608e\+06)$`); len(got) != 2 || !strings.Contains(got[0], team) {
		t.Errorf("the metrics are %q", got)
	}
	w.RestartManager()
	step(300, 4<<20)
	step(300, 2<<20)
	over := w.Told("OverBudget")
	step(100, 0)
	if within := w.Told("WithinBudget"); len(over) != 2 || len(within) != 1 || !strings.Contains(over[0], "pay.* use 100%") {
		t.Errorf("Events say %q and %q", over, within)
	}
}

func TestARetryIsNoStepOfABudget(t *testing.T) {
	t.Parallel()
	w, _ := withTeam(t, func(spec *v1beta1.KafkaClusterSpec) {
		spec.AllowedNamespaces[0].MaxStorage, spec.DiskBrake = new(resource.MustParse("300Mi")), &v1beta1.DiskBrake{}
	})
	w.storeForTeam(0, 500)
	before := w.storeForTeam(300, 500).StorageBudgets[0].ProducerByteRate
	w.Kafka.Inject(kafkafake.Fault{Method: "Quotas", Err: kafka.ErrUnreachable})
	w.Clock.Step(brake.Step)
	for range 5 {
		w.Clock.Step(time.Second)
		_, _ = w.TryPass("orders")
	}
	if got := w.Cluster("orders").Status.StorageBudgets[0].ProducerByteRate; got != before/2 {
		t.Errorf("the quota went from %d to %d", before, got)
	}
}

func TestDiskBrakeNamesTheHeaviestWriters(t *testing.T) {
	t.Parallel()
	w, _ := withTeam(t, func(spec *v1beta1.KafkaClusterSpec) { spec.DiskBrake = &v1beta1.DiskBrake{UsedPercent: 10} })
	w.Clock.Step(brake.FarthestLook)
	for _, size := range []int64{100, 160, 220} {
		w.storeForTeam(size, 1000-size)
	}
	const want = "so the writers of pay.* (pay.app) are throttled to 512Ki, and other producers to 2Mi bytes per second"
	if got := w.storeForTeam(250, 750).Summary.Message; !strings.Contains(got, want) {
		t.Errorf("got %q", got)
	}
	w.RestartManager()
	if got := w.storeForTeam(260, 740).DiskBrake; !strings.Contains(got.Message, want) {
		t.Errorf("after a restart: %+v", got)
	}
}

func TestUsersAreMeasuredOnRequest(t *testing.T) {
	t.Parallel()
	w, _ := withTeam(t, func(spec *v1beta1.KafkaClusterSpec) { spec.Metrics = &v1beta1.Metrics{Image: "exporter"} })
	for _, users := range [][]string{nil, {"pay.*"}, nil} {
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Metrics.Users = users })
		w.Clock.Step(brake.Step)
		w.Pass("orders")
		quotas, err := w.Kafka.Quotas(w)
		w.Must(err)
		config := testenv.Get(w.World, jmxexporter.SecretName("orders"), &corev1.Secret{}).Data[string(jmxexporter.Kafka)]
		isMeasured, isExported := quotas[desired.MeterUser][kafka.ConsumerByteRate] > 0, strings.Contains(string(config), "type=Fetch,user=pay.app")
		if isMeasured != (users != nil) || isExported != (users != nil) {
			t.Errorf("with %q: measured is %v, and exported %v", users, isMeasured, isExported)
		}
	}
}

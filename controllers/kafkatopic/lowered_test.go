package kafkatopic

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/tenants"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

// beginCopy makes the topic a, whose only replica is being copied to two other brokers.
func (w *world) beginCopy(properties v1beta1.Config) {
	w.Helper()
	w.create("a", func(k *v1beta1.KafkaTopic) { k.Spec.ReplicationFactor, k.Spec.Config = 1, properties })
	w.pass()
	w.edit("a", func(k *v1beta1.KafkaTopic) { k.Spec.ReplicationFactor = 3 })
	w.expectMinInSync("1")
	w.copyReplicas()
	w.restart()
}

func (w *world) copyReplicas() {
	w.kafka.Edit(func(s *kafkafake.State) {
		all := []int32{100, 101, 102}
		s.Partitions[0].Replicas = all
		s.Reassignments = []kafka.Reassignment{{TopicPartition: kafka.TopicPartition{Topic: "a"}, Replicas: all, Adding: all[1:]}}
	})
}

func (w *world) expectMinInSync(want string) {
	w.Helper()
	w.pass()
	if got := w.actual("a").Config[minInSync]; got != want {
		w.Errorf("min.insync.replicas is %q, want %q", got, want)
	}
}

func TestPausedWhileReplicasAreCopied(t *testing.T) {
	w := newWorld(t)
	w.beginCopy(config(minInSync, "2"))
	w.edit("a", func(k *v1beta1.KafkaTopic) { k.Spec.Paused = true })
	w.expectMinInSync("1")
	w.kafka.Edit(func(s *kafkafake.State) { s.Reassignments = nil })
	w.expectMinInSync("2")

	// What a person sets on a paused topic stays.
	w.Must(w.kafka.AlterTopicConfigs(w, map[string]kafka.ConfigChange{"a": {Set: map[string]string{minInSync: "1"}}}))
	w.expectMinInSync("1")
}

// A namespace keeps its rights for a minute after it has lost its label. After that, nobody could raise min.insync.replicas again.
func TestNamespaceLosesItsRightBeforeTheCopy(t *testing.T) {
	w := newWorld(t)
	namespace := w.admitPayments()
	topic := w.create("a", func(k *v1beta1.KafkaTopic) {
		k.Namespace, k.Spec.Name, k.Spec.ReplicationFactor, k.Spec.Config = namespace.Name, "payments.a", 1, config(minInSync, "2")
	})
	w.pass()
	w.expect(topic, "", "")
	topic.Spec.ReplicationFactor = 3
	w.Must(w.Client.Update(w, topic))
	for _, want := range []string{"1", "2", "2"} {
		if w.pass(); w.actual("payments.a").Config[minInSync] != want {
			t.Fatalf("min.insync.replicas is not %s: %v", want, w.actual("payments.a").Config)
		}
		delete(namespace.Labels, "team")
		w.Must(w.Client.Update(w, namespace))
		w.Clock.Step(tenants.LookEvery)
	}
	w.expect(topic, "NamespaceNotAllowed", "")
}

func TestNamespaceThatLosesItsRightStillChangesConfig(t *testing.T) {
	w := newWorld(t)
	namespace := w.admitPayments()
	topic := w.create("a", func(k *v1beta1.KafkaTopic) {
		k.Namespace, k.Spec.Name, k.Spec.ReplicationFactor = namespace.Name, "payments.a", 1
	})
	w.pass()
	w.expect(topic, "", "")
	delete(namespace.Labels, "team")
	w.Must(w.Client.Update(w, namespace))
	w.Clock.Step(tenants.LookEvery)
	topic.Spec.ReplicationFactor, topic.Spec.Config = 3, config(retentionMs, "-1")
	w.Must(w.Client.Update(w, topic))
	w.pass()
	w.expect(topic, reasonChanging, "losing permission")
	if got := w.actual("payments.a").Config; len(got) != 1 || got[retentionMs] != "-1" {
		t.Errorf("got %v", got)
	}
}

func TestDeletedWhileReplicasAreCopied(t *testing.T) {
	w := newWorld(t)
	w.beginCopy(nil)
	w.delete("a")
	w.expectMinInSync("1")
	w.kafka.Edit(func(s *kafkafake.State) { s.Reassignments = nil })
	w.expectMinInSync("")
	if w.Exists("a", &v1beta1.KafkaTopic{}) {
		t.Error("the KafkaTopic stays")
	}
}

// The request for the replicas may be on its way to Kafka.
func TestDeletedJustBeforeReplicasAreCopied(t *testing.T) {
	w := newWorld(t)
	w.create("a", func(k *v1beta1.KafkaTopic) { k.Spec.ReplicationFactor = 1 })
	w.pass()
	w.edit("a", func(k *v1beta1.KafkaTopic) { k.Spec.ReplicationFactor = 3 })
	w.expectMinInSync("1")
	w.delete("a")
	w.Clock.SetTime(testenv.Get(w.World, "a", &v1beta1.KafkaTopic{}).DeletionTimestamp.Time)
	w.expectMinInSync("1")
	w.Clock.Step(lateCopy)
	if w.expectMinInSync(""); w.Exists("a", &v1beta1.KafkaTopic{}) {
		t.Error("the KafkaTopic stays")
	}
}

func TestNamespaceIsDeletedWhileReplicasAreCopied(t *testing.T) {
	testenv.NeedsAPIServer(t, "a terminating namespace")
	w := newWorld(t)
	w.beginCopy(nil)
	w.Must(w.Client.Delete(w, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.Namespace}}))
	w.delete("a")
	w.expectMinInSync("")
	if w.Exists("a", &v1beta1.KafkaTopic{}) {
		t.Error("the namespace waits for the KafkaTopic")
	}
}

// A broker-manager that has just started gets a moment to connect to Kafka, and no more.
func TestNamespaceIsDeletedWhileKafkaIsAway(t *testing.T) {
	testenv.NeedsAPIServer(t, "a terminating namespace")
	for outage, want := range map[time.Duration]string{time.Second: "", time.Minute: "1"} {
		w := newWorld(t)
		w.beginCopy(nil)
		w.delete("a")
		w.pass()
		w.Clock.Step(5 * time.Minute) // the moment begins with the deletion of the namespace
		w.Must(w.Client.Delete(w, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.Namespace}}))
		w.absent = true
		w.pass()
		w.Clock.Step(outage)
		w.pass()
		w.absent = false
		w.expectMinInSync(want)
		if w.Exists("a", &v1beta1.KafkaTopic{}) {
			t.Errorf("Kafka was away for %s, and the namespace waits for the KafkaTopic", outage)
		}
	}
}

func TestKafkaIsBackJustWhenTheNamespaceHasWaitedEnough(t *testing.T) {
	testenv.NeedsAPIServer(t, "a terminating namespace")
	w := newWorld(t)
	w.beginCopy(nil)
	w.Must(w.Client.Delete(w, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.Namespace}}))
	w.delete("a")
	w.absent = true
	w.pass()
	w.Clock.Step(connectGrace)
	w.absent = false
	w.expectMinInSync("")
}

// failsOnce loses the first change of properties.
type failsOnce struct {
	kafka.Admin
	hasFailed bool
}

func (f *failsOnce) AlterTopicConfigs(ctx context.Context, changes map[string]kafka.ConfigChange) error {
	if !f.hasFailed {
		f.hasFailed = true
		return kafka.ErrUnreachable
	}
	return f.Admin.AlterTopicConfigs(ctx, changes)
}

func TestNamespaceIsDeletedAndOneRequestFails(t *testing.T) {
	testenv.NeedsAPIServer(t, "a terminating namespace")
	w := newWorld(t)
	w.beginCopy(nil)
	w.delete("a")
	w.pass()
	w.Clock.Step(5 * time.Minute)
	w.Must(w.Client.Delete(w, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.Namespace}}))
	w.real = &failsOnce{Admin: w.kafka}
	_, _ = w.r.Reconcile(w, reconcile.Request{NamespacedName: w.Key("orders")})
	w.expectMinInSync("")
}

// The time that the namespace waits would pass, and the first write that works would be the one that lets the KafkaTopic go.
func TestNamespaceIsDeletedWhileWritesAreRefused(t *testing.T) {
	testenv.NeedsAPIServer(t, "a terminating namespace")
	w := newWorld(t)
	w.beginCopy(nil)
	w.Must(w.Client.Delete(w, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.Namespace}}))
	w.delete("a")
	w.r.Client = interceptor.NewClient(w.Program(), interceptor.Funcs{
		Patch: func(context.Context, client.WithWatch, client.Object, client.Patch, ...client.PatchOption) error {
			return errors.New("the server is busy")
		},
	})
	_, _ = w.r.Reconcile(w, reconcile.Request{NamespacedName: w.Key("orders")})
	if value := w.actual("a").Config[minInSync]; value != "" {
		t.Errorf("min.insync.replicas is %s", value)
	}
}

// The copies that have begun go on, and the topic would accept no writes.
func TestFactorLeavesTheSpecWhileReplicasAreCopied(t *testing.T) {
	w := newWorld(t)
	w.beginCopy(config(minInSync, "2"))
	w.edit("a", func(k *v1beta1.KafkaTopic) { k.Spec.ReplicationFactor = 0 })
	w.expectMinInSync("1")
	w.kafka.Edit(func(s *kafkafake.State) { s.Reassignments = nil })
	w.expectMinInSync("2")
}

// The factor was taken back, and min.insync.replicas restored, while the request for the copies was on its way.
func TestCopiesBeginAfterTheFactorWasTakenBack(t *testing.T) {
	w := newWorld(t)
	w.create("a", func(k *v1beta1.KafkaTopic) { k.Spec.ReplicationFactor = 1 })
	w.expectMinInSync("")
	w.copyReplicas()
	w.expectMinInSync("1")
}

// kubectl replace takes away the note and the finalizer.
func TestReplacedWhileReplicasAreCopied(t *testing.T) {
	w := newWorld(t)
	w.beginCopy(nil)
	w.edit("a", func(k *v1beta1.KafkaTopic) { k.Annotations, k.Finalizers = nil, nil })
	w.expectMinInSync("1")
	w.kafka.Edit(func(s *kafkafake.State) { s.Reassignments = nil })
	w.expectMinInSync("")
	if got := testenv.Get(w.World, "a", &v1beta1.KafkaTopic{}).Status.Conditions; len(got) != 1 || got[0].Reason != reasonReady {
		t.Errorf("the conditions are %+v", got)
	}
}

// Kafka can refuse a property for days, and a deletion must wait all that time.
func TestReplacedWhileKafkaRefusesAProperty(t *testing.T) {
	w := newWorld(t)
	w.beginCopy(nil)
	w.kafka.ResetCalls()
	w.kafka.Inject(kafkafake.Fault{Method: "AlterTopicConfigs", Call: 1, Err: kafka.Refusals{"a": kerr.InvalidConfig}})
	w.edit("a", func(k *v1beta1.KafkaTopic) { k.Spec.Config = config("nonsense", "1") })
	w.pass()
	w.edit("a", func(k *v1beta1.KafkaTopic) { k.Annotations, k.Finalizers = nil, nil })
	w.pass()
	w.delete("a")
	w.expectMinInSync("1")
	w.kafka.Edit(func(s *kafkafake.State) { s.Reassignments = nil })
	w.expectMinInSync("")
}

func TestDeletedRightAfterItsNote(t *testing.T) {
	w := newWorld(t)
	w.beginCopy(nil)
	w.edit("a", func(k *v1beta1.KafkaTopic) { k.Annotations = nil })
	w.delete("a")
	w.expectMinInSync("1")
	w.kafka.Edit(func(s *kafkafake.State) { s.Reassignments = nil })
	w.expectMinInSync("")
	if w.Exists("a", &v1beta1.KafkaTopic{}) {
		t.Error("the KafkaTopic stays")
	}
}

// Nothing waits for a cluster that is gone, but its disks may come back.
func TestClusterIsDeletedDuringTheCopy(t *testing.T) {
	w := newWorld(t)
	w.beginCopy(nil)
	w.delete("a")
	w.Must(w.Client.Delete(w, w.Cluster("orders")))
	w.pass()
	if w.Exists("a", &v1beta1.KafkaTopic{}) || len(w.Told(conditionLowered)) == 0 {
		t.Error("wanted the KafkaTopic to go, with a warning")
	}
}

// A restore from a backup gives a KafkaTopic another UID, and no status.
func TestRestoredWhileReplicasAreCopied(t *testing.T) {
	for name, properties := range map[string]v1beta1.Config{"default": nil, "its own value": {minInSync: "2"}} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.beginCopy(properties)
			old := testenv.Get(w.World, "a", &v1beta1.KafkaTopic{})
			w.edit("a", func(k *v1beta1.KafkaTopic) { k.Finalizers = nil })
			w.delete("a")
			topic := w.create("a", func(k *v1beta1.KafkaTopic) {
				k.Annotations, k.Finalizers, k.Spec = old.Annotations, old.Finalizers, old.Spec
			})
			w.expectMinInSync("1")
			w.kafka.Edit(func(s *kafkafake.State) { s.Reassignments = nil })
			w.real = &failsOnce{Admin: w.kafka}
			_, _ = w.r.Reconcile(w, reconcile.Request{NamespacedName: w.Key("orders")})
			w.expectMinInSync(string(properties[minInSync]))
			w.expect(topic, "", "")
		})
	}
}

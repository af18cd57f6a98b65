package kafkatopic

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

func keyOf(obj client.Object) client.ObjectKey { return client.ObjectKeyFromObject(obj) }

func config(pairs ...string) v1beta1.Config {
	c := v1beta1.Config{}
	for i := 0; i < len(pairs); i += 2 {
		c[pairs[i]] = v1beta1.ConfigValue(pairs[i+1])
	}
	return c
}

// The life of a topic: it is created, grows, gets other properties, is corrected, and stays when its KafkaTopic goes.
func TestTopic(t *testing.T) {
	testenv.NeedsAPIServer(t, "this controller's path through a real server")
	w := newWorld(t)
	topic := w.create("clicks", func(k *v1beta1.KafkaTopic) {
		k.Spec.Name, k.Spec.Partitions, k.Spec.ReplicationFactor, k.Spec.Config = "Clicks_v1", 2, 3, config("retention.ms", "1000", "segment.ms", "5")
	})
	expect := func(partitions int32, config map[string]string) {
		t.Helper()
		w.pass()
		w.expect(topic, "", "")
		if actual := w.actual("Clicks_v1"); actual == nil || actual.Partitions != partitions || actual.Replicas != 3 || !maps.Equal(actual.Config, config) {
			t.Errorf("got %+v", actual)
		}
		if topic.Status.Partitions != partitions || topic.Status.ReplicationFactor != 3 || topic.Status.TopicName != "Clicks_v1" {
			t.Errorf("status is %+v", topic.Status)
		}
	}
	expect(2, map[string]string{"retention.ms": "1000", "segment.ms": "5"})

	w.edit("clicks", func(k *v1beta1.KafkaTopic) { k.Spec.Partitions, k.Spec.Config = 4, config("retention.ms", "2000") })
	expect(4, map[string]string{"retention.ms": "2000"})

	// Somebody changes what is ours, and sets something else.
	w.Must(w.kafka.AlterTopicConfigs(w, map[string]kafka.ConfigChange{"Clicks_v1": {Set: map[string]string{"retention.ms": "1", "max.message.bytes": "7"}}}))
	expect(4, map[string]string{"retention.ms": "2000", "max.message.bytes": "7"})

	w.edit("clicks", func(k *v1beta1.KafkaTopic) { k.Spec.Config = nil })
	expect(4, map[string]string{"max.message.bytes": "7"})

	w.kafka.ResetCalls()
	w.Writes = nil
	w.pass()
	if changes := w.kafka.Changes(); len(changes) > 0 || len(w.Writes) > 0 {
		t.Errorf("nothing has changed, and still: %v %v", changes, w.Writes)
	}
	w.delete("clicks")
	w.pass()
	if w.actual("Clicks_v1") == nil {
		t.Error("the topic is gone with its KafkaTopic")
	}
}

// Whatever there is already is changed only on request.
func TestTopicExists(t *testing.T) {
	w := newWorld(t)
	w.kafka.AddTopic("old", 1, []int32{100, 101})
	same := w.create("old")
	w.pass()
	w.expect(same, "", "")
	w.kafka.AddTopic("other", 1, []int32{100, 101})
	other := w.create("other", func(k *v1beta1.KafkaTopic) { k.Spec.Partitions, k.Spec.Config = 3, config("retention.ms", "1000") })
	w.kafka.ResetCalls()
	w.pass()
	w.expect(other, "TopicExists", "partitions is 1 and not 3, retention.ms is not set and not 1000")
	if changes := w.kafka.Changes(); len(changes) > 0 {
		t.Errorf("it is changed: %v", changes)
	}
	w.edit("other", func(k *v1beta1.KafkaTopic) { k.Spec.Adopt = true })
	w.pass()
	w.expect(other, "", "")
	w.edit("other", func(k *v1beta1.KafkaTopic) { k.Spec.Adopt = false })
	w.Must(w.kafka.AlterTopicConfigs(w, map[string]kafka.ConfigChange{"other": {Set: map[string]string{"retention.ms": "1"}}}))
	w.pass()
	w.expect(other, "", "")
	if got := w.actual("other"); got.Partitions != 3 || got.Config["retention.ms"] != "1000" {
		t.Errorf("a topic that was taken over is %+v", got)
	}
}

// admitPayments makes a namespace that may have the topics payments.*.
func (w *world) admitPayments() *corev1.Namespace {
	w.Helper()
	kc := w.Cluster("orders")
	kc.Spec.AllowedNamespaces = []v1beta1.AllowedNamespaces{{Selector: v1beta1.NamespaceSelector{MatchLabels: map[string]v1beta1.LabelValue{"team": "payments"}}, Owns: []v1beta1.NamePrefix{"payments."}}}
	w.Must(w.Client.Update(w, kc))
	namespace := &corev1.Namespace{}
	w.Must(w.Client.Get(w, client.ObjectKey{Name: w.NewNamespace("payments-")}, namespace))
	namespace.Labels["team"] = "payments"
	w.Must(w.Client.Update(w, namespace))
	return namespace
}

// What a team cannot have is a condition on its KafkaTopic, and nothing else stops.
func TestTenants(t *testing.T) {
	w := newWorld(t)
	team, stranger := w.admitPayments().Name, w.NewNamespace("stranger-")
	in := func(namespace string) func(*v1beta1.KafkaTopic) {
		return func(k *v1beta1.KafkaTopic) { k.Namespace = namespace }
	}
	mine, foreign := w.create("payments.in", in(team)), w.create("cards.in", in(team))
	outside := w.create("payments.out", in(stranger))
	internal := w.create("offsets", func(k *v1beta1.KafkaTopic) { k.Spec.Name = "__consumer_offsets" })
	lost := w.create("lost", func(k *v1beta1.KafkaTopic) { k.Spec.Config = config("nonsense", "1") })
	late := w.create("late", func(k *v1beta1.KafkaTopic) { k.Spec.Name = "payments.in" })
	w.pass()
	w.expect(mine, "", "")
	w.expect(foreign, "NameNotAllowed", "may not manage the topic cards.in")
	w.expect(outside, "NamespaceNotAllowed", "ask its owner to add it to spec.allowedNamespaces")
	w.expect(internal, "InternalTopic", "__consumer_offsets is an internal Kafka topic")
	w.expect(lost, "RefusedByKafka", "Unknown topic config name: nonsense")
	w.expect(late, "TopicTaken", "the KafkaTopic payments.in in namespace "+team)
}

// What Kafka refuses is not asked for again and again, and whatever has been refused is nobody's: somebody else may create the topic.
func TestRefusedTopic(t *testing.T) {
	w := newWorld(t)
	topic := w.create("lost", func(k *v1beta1.KafkaTopic) { k.Spec.Partitions, k.Spec.Config = 2, config("nonsense", "1") })
	w.pass()
	w.expect(topic, "RefusedByKafka", "Unknown topic config name: nonsense")
	w.kafka.ResetCalls()
	w.pass()
	w.Clock.Step(firstPause - time.Second)
	w.pass()
	if changes := w.kafka.Changes(); len(changes) > 0 {
		t.Errorf("it is tried again at once: %v", changes)
	}
	for range 20 {
		w.Clock.Step(lastPause / 2)
		w.pass()
	}
	if changes := w.kafka.Changes(); len(changes) == 0 || len(changes) > 14 {
		t.Errorf("in 100 minutes, it is tried %d times", len(changes))
	}
	w.kafka.AddTopic("lost", 1, []int32{100})
	w.edit("lost", func(k *v1beta1.KafkaTopic) { k.Spec.Config = nil })
	w.pass()
	w.expect(topic, "TopicExists", "partitions is 1 and not 2")
}

// A namespace has no more partitions than the owner of the cluster gives it. What exists stays.
func TestTooManyPartitions(t *testing.T) {
	w := newWorld(t)
	team := w.NewNamespace("payments-")
	kc := w.Cluster("orders")
	kc.Spec.AllowedNamespaces = []v1beta1.AllowedNamespaces{{Owns: []v1beta1.NamePrefix{"payments."}, MaxPartitions: 5}}
	w.Must(w.Client.Update(w, kc))
	create := func(name string, partitions int32) *v1beta1.KafkaTopic {
		return w.create(name, func(k *v1beta1.KafkaTopic) { k.Namespace, k.Spec.Partitions = team, partitions })
	}
	first, second, third := create("payments.a", 3), create("payments.b", 3), create("payments.c", 2)
	w.pass()
	w.expect(first, "", "")
	w.expect(second, "TooManyPartitions", "and the KafkaCluster's spec.allowedNamespaces limits it to 5: cannot add 3 more")
	w.expect(third, "", "")
	first.Spec.Partitions = 4
	w.Must(w.Client.Update(w, first))
	w.pass()
	w.expect(first, "TooManyPartitions", "cannot add 1 more")
}

// Another program, or another controller, adds and removes the replicas. It learns from the status what to do.
func TestReplicationFactor(t *testing.T) {
	w := newWorld(t)
	topic := w.create("clicks", func(k *v1beta1.KafkaTopic) { k.Spec.ReplicationFactor = 1 })
	w.pass()
	w.edit("clicks", func(k *v1beta1.KafkaTopic) { k.Spec.ReplicationFactor = 3 })
	w.pass()
	w.expect(topic, "ChangingReplicationFactor", "the replication factor is 1, and will be 3")
	if topic.Status.DesiredReplicationFactor != 3 || topic.Status.ReplicationFactor != 1 {
		t.Errorf("status is %+v", topic.Status)
	}

	// What does not depend on the rest of the spec, or on an answer of Kafka, goes on.
	w.absent = true
	w.edit("clicks", func(k *v1beta1.KafkaTopic) { k.Spec.Config = config("retention.ms", "1000") })
	w.pass()
	w.Clock.Step(connectGrace)
	w.pass()
	if w.expect(topic, "KafkaUnreachable", ""); topic.Status.DesiredReplicationFactor != 3 {
		t.Errorf("while Kafka cannot be asked, status is %+v", topic.Status)
	}
	w.absent = false
	partitions := w.actual("clicks").Partitions
	w.edit("clicks", func(k *v1beta1.KafkaTopic) { k.Spec.Partitions = partitions + 1 })
	w.pass()
	w.edit("clicks", func(k *v1beta1.KafkaTopic) { k.Spec.Partitions = partitions })
	w.pass()
	if w.expect(topic, "PartitionsCannotShrink", ""); topic.Status.DesiredReplicationFactor != 3 {
		t.Errorf("with too few partitions in the spec, status is %+v", topic.Status)
	}
	w.edit("clicks", func(k *v1beta1.KafkaTopic) { k.Spec.Partitions = 0 })
	w.Must(w.kafka.Reassign(w, map[kafka.TopicPartition][]int32{{Topic: "clicks"}: {100, 101, 102}, {Topic: "clicks", Partition: 1}: {100, 101, 102}}))
	w.pass()
	w.expect(topic, "", "")
	if topic.Status.DesiredReplicationFactor != 0 || topic.Status.ReplicationFactor != 3 {
		t.Errorf("status is %+v", topic.Status)
	}

	// What cannot be done does not hold up the rest.
	w.edit("clicks", func(k *v1beta1.KafkaTopic) { k.Spec.Partitions = 3 })
	w.pass()
	w.edit("clicks", func(k *v1beta1.KafkaTopic) { k.Spec.Partitions, k.Spec.ReplicationFactor = 2, 2 })
	w.pass()
	if w.expect(topic, "PartitionsCannotShrink", ""); topic.Status.DesiredReplicationFactor != 2 {
		t.Errorf("the replication factor never changes: %+v", topic.Status)
	}
}

// A team with many topics holds up nobody, and nothing is forgotten.
func TestManyTopics(t *testing.T) {
	shortPasses(t, 3)
	w := newWorld(t)
	for i := range 8 {
		w.create(fmt.Sprintf("a%d", i), func(k *v1beta1.KafkaTopic) { k.Spec.Config = config("retention.ms", "1000") })
	}
	for range 5 {
		w.pass()
	}
	late := w.create("late", func(k *v1beta1.KafkaTopic) {
		k.Spec.Config, k.Spec.DeletionPolicy = config("retention.ms", "1000"), v1beta1.DeleteTopic
	})
	w.pass()
	w.expect(late, "", "")
	if !slices.Equal(parseRecord(late.Annotations[v1beta1.AnnotationTopicConfig]).Keys, []string{retentionMs}) || len(late.Finalizers) != 1 {
		t.Errorf("it is not noted what is ours: %+v", late.ObjectMeta)
	}
}

// Data goes in batches, so that nobody waits for long. What Kafka does not delete keeps its KafkaTopic, which says why.
func TestManyTopicsAreDeleted(t *testing.T) {
	shortPasses(t, 3)
	w := newWorld(t)
	var topics []*v1beta1.KafkaTopic
	for i := range 5 {
		topics = append(topics, w.create(fmt.Sprintf("a%d", i), func(k *v1beta1.KafkaTopic) {
			k.Annotations, k.Spec.DeletionPolicy = map[string]string{v1beta1.AnnotationConfirmDeletion: k.Name}, v1beta1.DeleteTopic
		}))
	}
	w.pass()
	w.pass()
	for _, topic := range topics {
		w.delete(topic.Name)
	}
	w.kafka.Inject(kafkafake.Fault{Method: "DeleteTopics", Call: 1, Err: kafka.Refusals{"a0": kerr.TopicDeletionDisabled}, AfterEffect: true})
	_, err := w.r.Reconcile(w, reconcile.Request{NamespacedName: w.Key("orders")})
	w.Must(err)
	w.expect(topics[0], "RefusedByKafka", "Topic deletion is disabled")
	w.pass()
	for _, topic := range topics {
		if w.Exists(topic.Name, &v1beta1.KafkaTopic{}) || w.actual(topic.Name) != nil {
			t.Errorf("%s stays", topic.Name)
		}
	}
}

// Whoever replaces a KafkaTopic by another manifest takes away our annotation, and still means the same topic.
func TestTopicIsReplaced(t *testing.T) {
	w := newWorld(t)
	topic := w.create("clicks", func(k *v1beta1.KafkaTopic) { k.Spec.Partitions = 1 })
	w.pass()
	w.edit("clicks", func(k *v1beta1.KafkaTopic) { k.Annotations, k.Finalizers, k.Spec.Partitions = nil, nil, 3 })
	w.pass()
	w.expect(topic, "", "")
	if got := w.actual("clicks"); got.Partitions != 3 {
		t.Errorf("got %+v", got)
	}
}

// A short retention that stayed would go on deleting records, while the KafkaTopic is ready.
func TestPropertyIsRemovedByAReplacement(t *testing.T) {
	w := newWorld(t)
	topic := w.create("clicks", func(k *v1beta1.KafkaTopic) { k.Spec.Config = v1beta1.Config{"retention.ms": "60000"} })
	w.pass()
	w.edit("clicks", func(k *v1beta1.KafkaTopic) { k.Annotations, k.Spec.Config = nil, nil })
	w.pass()
	w.expect(topic, "", "")
	if got := w.actual("clicks").Config; len(got) > 0 || len(topic.Status.ManagedConfig) > 0 {
		t.Errorf("the topic has %v, and status names %v", got, topic.Status.ManagedConfig)
	}
}

// The reason why a KafkaTopic is not ready says nothing about whose topic it is.
func TestTopicIsReplacedWhileItIsNotReady(t *testing.T) {
	w := newWorld(t)
	topic := w.create("clicks", func(k *v1beta1.KafkaTopic) { k.Spec.Partitions = 1 })
	w.pass()
	w.edit("clicks", func(k *v1beta1.KafkaTopic) { k.Spec.ReplicationFactor = 9 })
	w.pass()
	w.edit("clicks", func(k *v1beta1.KafkaTopic) { k.Annotations, k.Spec.ReplicationFactor, k.Spec.Partitions = nil, 0, 3 })
	w.pass()
	w.expect(topic, "", "")
}

// Kafka is away for a while: what was seen last is still shown, without a write for each topic, and everything happens when it is back.
func TestKafkaIsAway(t *testing.T) {
	w := newWorld(t)
	first := w.create("first")
	w.pass()
	w.absent = true
	second := w.create("second")
	w.Clock.Step(connectGrace)
	w.pass()
	w.Clock.Step(connectGrace)
	w.pass()
	w.expect(first, "", "")
	w.expect(second, "KafkaUnreachable", "the cluster is not ready")
	w.edit("first", func(k *v1beta1.KafkaTopic) { k.Spec.Partitions = 2 })
	w.pass()
	w.expect(first, "KafkaUnreachable", "the cluster is not ready")
	if first.Status.Partitions != 1 {
		t.Errorf("status forgets what is known: %+v", first.Status)
	}
	w.absent = false
	w.pass()
	w.expect(first, "", "")
	w.expect(second, "", "")
	if told := w.Told("KafkaUnreachable"); len(told) > 0 {
		t.Errorf("each topic has an Event: %v", told)
	}
}

// Whenever broker-manager starts, it has not connected to Kafka yet. That is no reason to write on thousands of KafkaTopics, twice.
func TestStart(t *testing.T) {
	w := newWorld(t)
	w.create("a")
	w.pass()
	w.restart()
	w.Writes, w.absent = nil, true
	w.pass()
	w.Clock.Step(whileUnreachable)
	w.absent = false
	w.pass()
	if len(w.Writes) > 0 {
		t.Errorf("nothing has changed, and still: %v", w.Writes)
	}
}

// Data is deleted only on request, and only when nobody uses it.
func TestTopicIsDeleted(t *testing.T) {
	w := newWorld(t)
	deletes := func(k *v1beta1.KafkaTopic) { k.Spec.DeletionPolicy = v1beta1.DeleteTopic }
	topics := map[string]*v1beta1.KafkaTopic{}
	for _, name := range []string{"quiet", "written", "read", "confirmed", "kept", "paused", "lost"} {
		topics[name] = w.create(name, deletes)
	}
	w.pass()
	use := func(written int64) {
		w.kafka.Edit(func(s *kafkafake.State) {
			s.Uses["written"], s.Uses["read"], s.Uses["confirmed"] = kafka.Use{End: written}, kafka.Use{Group: "billing"}, kafka.Use{Group: "billing"}
		})
	}
	use(1)
	w.kafka.Edit(func(s *kafkafake.State) {
		for i := range s.Partitions {
			if p := &s.Partitions[i]; p.Topic == "lost" {
				p.Leader, p.ISR = -1, nil
			}
		}
	})
	w.edit("paused", func(k *v1beta1.KafkaTopic) { k.Spec.Paused = true })
	for name := range topics {
		w.delete(name)
	}
	w.edit("kept", func(k *v1beta1.KafkaTopic) { k.Spec.DeletionPolicy = "" })
	w.edit("confirmed", func(k *v1beta1.KafkaTopic) { k.Annotations[v1beta1.AnnotationConfirmDeletion] = "confirmed" })
	left := func() string {
		var names []string
		for _, name := range []string{"quiet", "written", "read", "confirmed", "kept", "paused"} {
			exists, hasData := w.Exists(name, &v1beta1.KafkaTopic{}), w.actual(name) != nil
			names = append(names, fmt.Sprintf("%s: %t %t", name, exists, hasData))
		}
		return strings.Join(names, ", ")
	}
	w.pass()
	if got, want := left(), "quiet: true true, written: true true, read: true true, confirmed: false false, kept: false true, paused: false true"; got != want {
		t.Errorf("at first:\n got %s\nwant %s", got, want)
	}
	w.expect(topics["quiet"], "Deleting", "")
	w.Clock.Step(quiet)
	use(2)
	w.pass()
	if got, want := left(), "quiet: false false, written: true true, read: true true, confirmed: false false, kept: false true, paused: false true"; got != want {
		t.Errorf("later:\n got %s\nwant %s", got, want)
	}
	w.expect(topics["written"], "InUse", "clients write to the topic")
	w.expect(topics["read"], "InUse", "the consumer group billing reads the topic, and continues if that stops soon. Applying the manifest again does not cancel the deletion")
	w.expect(topics["lost"], "KafkaUnreachable", "until Kafka reports whether the topic is in use")
	w.kafka.Edit(func(s *kafkafake.State) { s.Uses["read"] = kafka.Use{} })
	w.Clock.Step(quiet - time.Second)
	w.pass()
	if w.actual("read") == nil {
		t.Error("a group whose members are gone for a moment loses its topic")
	}
	w.Clock.Step(time.Second)
	w.pass()
	if w.actual("written") != nil || w.actual("read") == nil {
		t.Error("nobody writes any more, and the topic stays; or the first look that finds no group is enough")
	}
	w.Clock.Step(quiet)
	w.pass()
	w.expect(topics["read"], "ConfirmDeletion", "pending for over")
}

// slowUses is a Kafka that takes long to say who uses topics.
type slowUses struct {
	kafka.Admin
	wait func()
}

func (s slowUses) Uses(ctx context.Context, topics []string) (map[string]kafka.Use, error) {
	s.wait()
	return s.Admin.Uses(ctx, topics)
}

// The time without clients begins with Kafka's answer: they may have written until then.
func TestSlowAnswerDoesNotShortenTheWait(t *testing.T) {
	w := newWorld(t)
	w.create("news", func(k *v1beta1.KafkaTopic) { k.Spec.DeletionPolicy = v1beta1.DeleteTopic })
	w.pass()
	w.delete("news")
	w.real = slowUses{w.kafka, func() { w.Clock.Step(quiet - time.Second) }}
	w.pass()
	w.real = nil
	w.Clock.Step(time.Second)
	w.pass()
	if w.actual("news") == nil {
		t.Fatal("the topic is deleted after one second without clients")
	}
	w.Clock.Step(quiet)
	w.pass()
	if w.actual("news") != nil {
		t.Error("nobody uses the topic, and it stays")
	}
}

// No namespace and no cluster ever waits for a topic, and then the data stays.
func TestNothingWaitsForATopic(t *testing.T) {
	w := newWorld(t)
	deletes := func(k *v1beta1.KafkaTopic) { k.Spec.DeletionPolicy = v1beta1.DeleteTopic }
	w.create("a", deletes)
	w.create("b", deletes)
	w.pass()
	w.delete("a")
	w.Must(w.Client.Delete(w, w.Cluster("orders")))
	w.pass()
	if w.Exists("a", &v1beta1.KafkaTopic{}) || w.actual("a") == nil {
		t.Error("without its cluster, the KafkaTopic stays, or its data does not")
	}
	if b := testenv.Get(w.World, "b", &v1beta1.KafkaTopic{}); b != nil {
		w.expect(b, "ClusterNotFound", "there is no KafkaCluster orders")
	}
}

// broker-manager ends before or after each of its writes, and the next one comes to the same result.
func TestCrashes(t *testing.T) {
	testenv.AtEveryCrash(t, func(t *testing.T, crash *testenv.Crash) string {
		w := newWorld(t)
		w.create("clicks", func(k *v1beta1.KafkaTopic) { k.Spec.Config = config("retention.ms", "1000") })
		w.Crash = crash
		_, _ = w.r.Reconcile(w, reconcile.Request{NamespacedName: w.Key("orders")})
		w.Crash = nil
		w.restart()
		w.edit("clicks", func(k *v1beta1.KafkaTopic) { k.Spec.Config = config("segment.ms", "5") })
		w.pass()
		if got := w.actual("clicks"); got == nil || !maps.Equal(got.Config, map[string]string{"segment.ms": "5"}) {
			t.Errorf("the topic is %+v", got)
		}
		return ""
	})
}

// A change of min.insync.replicas would make Kafka forget which broker the partition waits for.
func TestMinInSyncWaitsForALeader(t *testing.T) {
	w := newWorld(t)
	topic := w.create("clicks")
	w.pass()
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].Leader, s.Partitions[0].ISR = -1, nil })
	w.edit("clicks", func(k *v1beta1.KafkaTopic) { k.Spec.Config = v1beta1.Config{minInSync: "1", "retention.ms": "5"} })
	w.pass()
	w.expect(topic, "NoLeader", "partition 0")
	if config := w.actual("clicks").Config; config[minInSync] != "" || config["retention.ms"] != "5" {
		t.Errorf("the topic has %v", config)
	}
	w.expect(topic, "NoLeader", "bring the brokers")
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].Eligible = []int32{999} }) // which has been moved away
	w.pass()
	w.expect(topic, "NoLeader", "elect its last leader")
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].Leader = 101 })
	w.pass()
	w.expect(topic, "", "")
}

// Flink, and whoever else assigns partitions itself, commits offsets without being a member of its group.
func TestTopicIsNotDeletedUnderCommits(t *testing.T) {
	w := newWorld(t)
	topic := w.create("backlog", func(k *v1beta1.KafkaTopic) { k.Spec.DeletionPolicy = v1beta1.DeleteTopic })
	w.pass()
	w.delete("backlog")
	for committed := range int64(3) {
		w.kafka.Edit(func(s *kafkafake.State) { s.Uses["backlog"] = kafka.Use{End: 9, Committed: committed} })
		w.pass()
		w.Clock.Step(quiet)
	}
	w.expect(topic, "InUse", "a consumer group commits offsets")
}

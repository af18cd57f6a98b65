package kafkatopic

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

// shortPasses lets a pass work on so many topics, until the test ends.
func shortPasses(t *testing.T, topics int) {
	before := mostAtOnce
	t.Cleanup(func() { mostAtOnce = before })
	mostAtOnce = topics
}

// A pass changes only so many topics. What it leaves for the next one is neither forgotten nor taken for done.
func TestChangesTakeSeveralPasses(t *testing.T) {
	shortPasses(t, 2)
	w := newWorld(t)
	names := make([]string, 6)
	for i := range names {
		names[i] = fmt.Sprintf("a%d", i)
		w.create(names[i], func(k *v1beta1.KafkaTopic) { k.Spec.Config = config("retention.ms", "1000") })
	}
	w.pass()
	for i, name := range names {
		w.edit(name, func(k *v1beta1.KafkaTopic) {
			if k.Spec.Config = nil; i < 3 {
				k.Spec.Config = config("retention.ms", "2000")
			}
		})
	}
	w.pass()
	for i, name := range names {
		if got := w.actual(name).Config["retention.ms"]; (i < 3) != (got == "2000") || i >= 3 && got != "" {
			t.Errorf("%s still has retention.ms %s", name, got)
		}
		w.edit(name, deletes)
	}
	w.pass()
	for _, name := range names {
		if len(testenv.Get(w.World, name, &v1beta1.KafkaTopic{}).Finalizers) == 0 {
			t.Errorf("the deletion of %s would not wait for us", name)
		}
	}
}

// What Kafka refuses causes no writes in every pass: each of them would start another pass.
func TestRefusedTopicComesToRest(t *testing.T) {
	w := newWorld(t)
	w.create("lost", func(k *v1beta1.KafkaTopic) { k.Spec.Config = config("nonsense", "1") })
	w.pass()
	w.Writes = nil
	w.pass()
	if len(w.Writes) > 0 {
		t.Errorf("nothing has changed, and still: %v", w.Writes)
	}
}

// A wrong name or property is given up after a day, until the cluster changes. What Kafka refuses for another reason can heal at any time.
func TestBadInputIsGivenUp(t *testing.T) {
	for why, isGivenUp := range map[error]bool{kerr.InvalidConfig: true, kerr.InvalidTopicException: true, kerr.InvalidReplicationFactor: false} {
		w := newWorld(t)
		topic := w.create("a")
		w.kafka.Inject(kafkafake.Fault{Method: "CreateTopics", Err: kafka.Refusals{"a": why}})
		for range 3 {
			w.kafka.ResetCalls()
			w.Clock.Step(24 * time.Hour)
			w.pass()
		}
		if changes := w.kafka.Changes(); (len(changes) == 0) != isGivenUp {
			t.Errorf("%v: two days later, Kafka gets %v", why, changes)
		}
		w.expect(topic, "RefusedByKafka", "")
		w.kafka.ClearFaults()
		kc := w.Cluster("orders")
		kc.Spec.Config["num.io.threads"] = "9"
		w.Must(w.Client.Update(w, kc))
		w.pass()
		w.expect(topic, "", "")
	}
}

// One change that Kafka refuses does not hold up the others.
func TestPartOfAChangeIsRefused(t *testing.T) {
	w := newWorld(t)
	topic := w.create("a")
	w.pass()
	w.kafka.Inject(kafkafake.Fault{Method: "AddPartitions", Err: kafka.Refusals{"a": kerr.PolicyViolation}})
	w.edit("a", func(k *v1beta1.KafkaTopic) { k.Spec.Partitions, k.Spec.Config = 3, config("retention.ms", "1000") })
	w.pass()
	w.expect(topic, "RefusedByKafka", "")
	if w.actual("a").Config["retention.ms"] != "1000" {
		t.Error("Kafka refuses partitions, and the config is not changed")
	}
}

// Whoever has changed a KafkaTopic a moment ago is not told that our note came too late.
func TestNoteComesTooLate(t *testing.T) {
	w := newWorld(t)
	topic := w.create("a", func(k *v1beta1.KafkaTopic) { k.Spec.Config = config("retention.ms", "1000") })
	isLate := true
	w.r.Client = interceptor.NewClient(w.Program(), interceptor.Funcs{Patch: func(ctx context.Context, c client.WithWatch, obj client.Object, patch client.Patch, opts ...client.PatchOption) error {
		if isLate {
			isLate = false
			return apierrors.NewConflict(schema.GroupResource{Resource: "kafkatopics"}, obj.GetName(), errors.New("the object has been modified"))
		}
		return c.Patch(ctx, obj, patch, opts...)
	}})
	w.pass()
	w.expect(topic, "", "")
	if told := w.Told("Failed"); len(told) > 0 || isLate {
		t.Errorf("got %v", told)
	}
}

// Kafka is not asked again in every pass to delete what it does not delete.
func TestDeletionIsRefused(t *testing.T) {
	w := newWorld(t)
	topic := w.create("a", deletes, func(k *v1beta1.KafkaTopic) { k.Annotations = map[string]string{v1beta1.AnnotationConfirmDeletion: "a"} })
	w.pass()
	w.delete("a")
	w.kafka.Inject(kafkafake.Fault{Method: "DeleteTopics", Err: kafka.Refusals{"a": kerr.TopicDeletionDisabled}})
	w.pass()
	w.kafka.ResetCalls()
	for range 5 {
		w.pass()
	}
	if changes := w.kafka.Changes(); len(changes) > 0 {
		t.Errorf("it is tried again at once: %v", changes)
	}
	w.expect(topic, "RefusedByKafka", "Topic deletion is disabled: set delete.topic.enable")
	w.expect(topic, "RefusedByKafka", "deletionPolicy: Retain")
	w.kafka.ClearFaults()
	w.Clock.Step(firstPause)
	w.pass()
	if w.Exists("a", topic) || w.actual("a") != nil {
		t.Error("it is not tried again")
	}
}

// A topic that has needed nothing for some passes is skipped. Whatever concerns it is still noticed.
func TestSettledTopic(t *testing.T) {
	w := newWorld(t)
	team := w.team(3)
	topic := w.create("payments.a", func(k *v1beta1.KafkaTopic) {
		k.Namespace, k.Spec.Partitions, k.Spec.Config = team, 2, config("retention.ms", "1000")
	})
	settle := func() { w.pass(); w.pass() }
	settle()
	w.Must(w.kafka.AlterTopicConfigs(w, map[string]kafka.ConfigChange{"payments.a": {Set: map[string]string{"retention.ms": "1"}}}))
	settle()
	if got := w.actual("payments.a").Config["retention.ms"]; got != "1000" {
		t.Errorf("retention.ms stays %s", got)
	}
	large := w.create("payments.b", func(k *v1beta1.KafkaTopic) { k.Namespace, k.Spec.Partitions = team, 2 })
	settle()
	w.expect(large, "TooManyPartitions", "has 2 partitions")
	rival := w.create("rival", func(k *v1beta1.KafkaTopic) { k.Namespace, k.Spec.Name = team, "payments.a" })
	settle()
	w.expect(rival, "TopicTaken", "")
	w.Must(w.Client.Delete(w, rival))
	settle()
	kc := w.Cluster("orders")
	kc.Spec.AllowedNamespaces[0].Owns = []v1beta1.NamePrefix{"billing."}
	w.Must(w.Client.Update(w, kc))
	w.pass()
	w.expect(topic, "NameNotAllowed", "")
}

// Whatever a team does with many topics, a pass stays short, and serves the team that came after it.
func TestNamespacesTakeTurns(t *testing.T) {
	shortPasses(t, 3)
	w := newWorld(t)
	var topics []*v1beta1.KafkaTopic
	add := func(namespace string) {
		name := fmt.Sprint("payments.", len(topics))
		topics = append(topics, w.create(name, deletes, func(k *v1beta1.KafkaTopic) {
			k.Namespace, k.Annotations = namespace, map[string]string{v1beta1.AnnotationConfirmDeletion: name}
		}))
	}
	large, small := w.team(0), w.NewNamespace("small-")
	addAll := func() {
		topics = nil
		for range 6 {
			add(large)
		}
		add(small)
	}
	patchAll := func(spec string) {
		for _, k := range topics {
			w.Must(w.Client.Patch(w, k, client.RawPatch(types.MergePatchType, []byte(`{"spec":`+spec+`}`))))
		}
	}
	deleteAll := func() {
		for _, k := range topics {
			w.Must(w.Client.Delete(w, k))
		}
	}
	expectTurns := func(what string, waits func(*v1beta1.KafkaTopic) bool) {
		t.Helper()
		result, err := w.r.Reconcile(w, reconcile.Request{NamespacedName: w.Key("orders")})
		w.Must(err)
		if done := slices.DeleteFunc(slices.Clone(topics), waits); len(done) != 3 || done[2].Namespace != small || result.RequeueAfter != whileChanging {
			t.Errorf("one pass has %s %d topics, and the next comes in %s: want two of the large team and one of the small", what, len(done), result.RequeueAfter)
		}
		if w.pass(); slices.ContainsFunc(topics, waits) {
			t.Errorf("some topics are never %s", what)
		}
	}
	exists := func(k *v1beta1.KafkaTopic) bool { return w.Client.Get(w, keyOf(k), k) == nil }

	addAll()
	expectTurns("created", func(k *v1beta1.KafkaTopic) bool { return w.actual(k.Name) == nil })
	patchAll(`{"partitions":2}`)
	expectTurns("changed", func(k *v1beta1.KafkaTopic) bool { return w.actual(k.Name).Partitions != 2 })
	patchAll(`{"replicationFactor":9}`)
	expectTurns("refused", func(k *v1beta1.KafkaTopic) bool { return exists(k) && k.Status.ObservedGeneration != k.Generation })
	deleteAll()
	expectTurns("deleted", func(k *v1beta1.KafkaTopic) bool { return w.actual(k.Name) != nil })
	addAll()
	w.pass()
	deleteAll()
	patchAll(`{"deletionPolicy":"Retain"}`)
	expectTurns("retained", exists)
}

// Kafka would close the connection, and so fail the topics of all teams in the same request.
func TestHugeConfigIsNotSent(t *testing.T) {
	w := newWorld(t)
	huge := w.create("huge", func(k *v1beta1.KafkaTopic) { k.Spec.Config = config("cleanup.policy", strings.Repeat("x", 1<<15)) })
	w.pass()
	if changes := w.kafka.Changes(); len(changes) > 0 {
		t.Fatalf("Kafka gets %d requests", len(changes))
	}
	w.expect(huge, "InvalidConfig", "too long")
}

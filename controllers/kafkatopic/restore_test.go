package kafkatopic

import (
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/testenv"
)

func TestHeldRetention(t *testing.T) {
	w := newWorld(t)
	hold := func(topics string) {
		kc := w.Cluster("orders")
		kc.Annotations = map[string]string{v1beta1.AnnotationRetentionHeld: topics}
		w.Must(w.Client.Update(w, kc))
	}
	expect := func(name, retention, reason string) {
		t.Helper()
		w.pass()
		w.pass() // settles the topic
		ready := meta.FindStatusCondition(testenv.Get(w.World, name, &v1beta1.KafkaTopic{}).Status.Conditions, v1beta1.ConditionReady)
		if got := w.actual(name).Config[retentionMs]; got != retention || ready.Reason != reason {
			t.Errorf("%s has retention.ms %s and reason %s, want %s and %s", name, got, ready.Reason, retention, reason)
		}
	}
	hold("*")
	for _, name := range []string{"a", "ab"} {
		w.Must(w.kafka.CreateTopics(w, kafka.NewTopic{Name: name, Partitions: 1, ReplicationFactor: 3, Config: map[string]string{retentionMs: "-1"}}))
	}
	for _, name := range []string{"a", "ab", "new"} {
		w.create(name, func(k *v1beta1.KafkaTopic) { k.Spec.Adopt, k.Spec.Config = true, config(retentionMs, "60000") })
	}
	expect("a", "-1", "RetentionHeld")
	expect("new", "60000", reasonReady)

	hold("other ab")
	expect("a", "60000", reasonReady)
	expect("ab", "-1", "RetentionHeld")

	hold("")
	expect("ab", "60000", reasonReady)
}

func TestARestoreSuspendsTimestampProperties(t *testing.T) {
	const kind = "message.timestamp.type"
	w := newWorld(t)
	w.Must(w.kafka.CreateTopics(w, kafka.NewTopic{Name: "a", Partitions: 1, ReplicationFactor: 3, Config: map[string]string{kind: "CreateTime"}}))
	w.create("a", func(k *v1beta1.KafkaTopic) { k.Spec.Adopt, k.Spec.Config = true, config(kind, "LogAppendTime") })
	for _, c := range []struct{ restoring, want string }{{"a", "CreateTime"}, {"other", "LogAppendTime"}} {
		kc := w.Cluster("orders")
		kc.Annotations = map[string]string{v1beta1.AnnotationRestoring: c.restoring}
		w.Must(w.Client.Update(w, kc))
		w.pass()
		w.pass()
		if got := w.actual("a").Config[kind]; got != c.want {
			t.Errorf("while %s is restored, the type is %s, want %s", c.restoring, got, c.want)
		}
	}
}

package kafkatopic

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	kafkaac "koperator.dev/koperator/apis/kafka/v1beta1/applyconfiguration/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

func (w *world) setReader(topic, group string) {
	w.kafka.Edit(func(s *kafkafake.State) { s.Uses[topic] = kafka.Use{Group: group} })
}

// wait runs the passes that a waiting deletion asks for.
func (w *world) wait(d time.Duration) {
	w.Helper()
	for range d / quiet {
		w.Clock.Step(quiet)
		w.pass()
	}
}

// A mistaken prune is reverted by a tool that applies nothing, and the consumer stops for a release.
func TestBlockedDeletionAsksAgain(t *testing.T) {
	w := newWorld(t)
	topic := w.create("ledger", deletes)
	w.pass()
	w.setReader("ledger", "billing")
	w.delete("ledger")
	w.pass()
	w.expect(topic, "InUse", "Applying the manifest again does not cancel the deletion")
	w.wait(quiet)
	w.setReader("ledger", "")
	w.deleteStatus("ledger")
	w.wait(10 * time.Minute)
	if w.actual("ledger") == nil {
		t.Fatal("the topic is deleted minutes after the request")
	}
	w.expect(topic, "ConfirmDeletion", `pending for over 1m20s. Applying the manifest again does not cancel the deletion. To keep the topic, first run `+
		"`kubectl patch kafkatopic ledger -n "+w.Namespace+` --type merge -p '{"spec":{"deletionPolicy":"Retain"}}'`)
	w.expectIdle()
	w.confirm("ledger")
	w.pass()
	if w.actual("ledger") != nil || w.Exists("ledger", topic) {
		t.Error("a confirmed deletion still waits")
	}
}

// An application and its topic are removed in one commit.
func TestDeletionOutlastsDepartingClients(t *testing.T) {
	w := newWorld(t)
	w.create("ledger", deletes)
	w.pass()
	w.edit("ledger", func(k *v1beta1.KafkaTopic) { k.Labels = map[string]string{"release": "2"} })
	w.pass()
	w.setReader("ledger", "billing")
	w.delete("ledger")
	w.pass()
	w.setReader("ledger", "")
	w.wait(time.Minute)
	if w.actual("ledger") != nil {
		t.Errorf("the topic stays: %s", w.message("ledger"))
	}
}

func TestOvertakenDeletionAsksAgain(t *testing.T) {
	partitions := func(count int32) func(*v1beta1.KafkaTopic) {
		return func(k *v1beta1.KafkaTopic) { k.Spec.Partitions = count }
	}
	for name, overtake := range map[string]func(*world){
		"another spec": func(w *world) { w.edit("ledger", partitions(2)) },
		"and the same spec again": func(w *world) {
			w.edit("ledger", partitions(2))
			w.edit("ledger", partitions(0))
		},
		"another label": func(w *world) {
			w.edit("ledger", func(k *v1beta1.KafkaTopic) { k.Labels = map[string]string{"release": "2"} })
		},
		"another annotation": func(w *world) { w.edit("ledger", func(k *v1beta1.KafkaTopic) { k.Annotations["commit"] = "5e" }) },
		"a replacement":      func(w *world) { w.edit("ledger", func(k *v1beta1.KafkaTopic) { k.Annotations = nil }) },
		"an upgrade":         func(w *world) { w.downgrade("ledger") },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			topic := w.create("ledger", deletes)
			w.pass()
			w.delete("ledger")
			w.pass()
			overtake(w)
			w.wait(2 * quiet)
			if w.actual("ledger") == nil {
				t.Fatal("the topic is deleted")
			}
			w.expect(topic, "ConfirmDeletion", "the deletion needs confirmation")
			w.edit("ledger", func(k *v1beta1.KafkaTopic) { k.Spec.DeletionPolicy = v1beta1.RetainTopic })
			w.pass()
			if w.actual("ledger") == nil || w.Exists("ledger", topic) {
				t.Error("Retain does not keep the topic and release the KafkaTopic")
			}
		})
	}
}

func TestApplyingTheSameManifestAsksAgain(t *testing.T) {
	lastApplied := func(k *v1beta1.KafkaTopic) {
		metav1.SetMetaDataAnnotation(&k.ObjectMeta, corev1.LastAppliedConfigAnnotation, "{}")
	}
	for name, apply := range map[string]func(*world){
		"client-side": func(w *world) { w.edit("ledger", lastApplied) },
		"server-side": func(w *world) {
			manifest := kafkaac.KafkaTopic("ledger", w.Namespace).WithSpec(kafkaac.KafkaTopicSpec().WithDeletionPolicy(v1beta1.DeleteTopic))
			w.Must(w.Client.Apply(w, manifest, client.FieldOwner("git")))
		},
	} {
		t.Run(name, func(t *testing.T) {
			testenv.NeedsAPIServer(t, "managed fields")
			w := newWorld(t)
			for _, isAppliedAgain := range []bool{false, true} {
				topic := w.create("ledger", deletes)
				apply(w)
				w.pass()
				w.delete("ledger")
				w.Clock.SetTime(testenv.Get(w.World, "ledger", topic).DeletionTimestamp.Time)
				w.pass()
				if isAppliedAgain {
					apply(w)
				}
				w.wait(quiet)
				if exists := w.actual("ledger") != nil; exists != isAppliedAgain {
					t.Fatalf("applied again: %t, and the topic exists: %t", isAppliedAgain, exists)
				}
				if isAppliedAgain {
					w.expect(topic, "ConfirmDeletion", "applied again")
				}
			}
		})
	}
}

// The cache can show a KafkaTopic for one more pass after its topic was deleted.
func TestDeletedTopicIsNotReportedAsRetained(t *testing.T) {
	w := newWorld(t)
	topic := w.create("ledger", deletes)
	w.pass()
	w.delete("ledger")
	w.Must(w.kafka.DeleteTopics(w, map[string][16]byte{"ledger": w.actual("ledger").ID}))
	w.pass()
	if w.Exists("ledger", topic) || len(w.Told("TopicRetained")) > 0 {
		t.Error("the KafkaTopic stays, or its topic is reported as retained")
	}
}

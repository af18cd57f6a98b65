package kafkatopic

import (
	"testing"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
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

// A mistaken prune is reverted, which leaves no trace, and the consumer stops for a release.
func TestBlockedDeletionAsksAgain(t *testing.T) {
	w := newWorld(t)
	topic := w.create("ledger", deletes)
	w.pass()
	w.setReader("ledger", "billing")
	w.delete("ledger")
	w.pass()
	w.expect(topic, "InUse", "Applying the manifest again does not cancel the deletion")
	w.wait(90 * time.Second)
	w.setReader("ledger", "")
	w.deleteStatus("ledger")
	w.wait(10 * time.Minute)
	if w.actual("ledger") == nil {
		t.Fatal("the topic is deleted minutes after the request")
	}
	w.expect(topic, "ConfirmDeletion", `pending for over 2m30s. Applying the manifest again does not cancel the deletion. To keep the topic, first run `+
		"`kubectl patch kafkatopic ledger -n "+w.Namespace+` --type merge -p '{"spec":{"deletionPolicy":"Retain"}}'`)
	w.expectIdle()
	w.confirm("ledger")
	w.pass()
	if w.actual("ledger") != nil || w.Exists("ledger", topic) {
		t.Error("a confirmed deletion still waits")
	}
}

// An application and its topic are removed in one commit, and its consumer is killed without leaving its group.
func TestDeletionOutlastsDepartingClients(t *testing.T) {
	w := newWorld(t)
	w.create("ledger", deletes)
	w.pass()
	w.edit("ledger", func(k *v1beta1.KafkaTopic) { k.Labels = map[string]string{"release": "2"} })
	w.pass()
	w.setReader("ledger", "billing")
	w.delete("ledger")
	w.pass()
	w.wait(time.Minute)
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

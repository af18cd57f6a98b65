package kafkarestore

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/restoreplanner"
	"koperator.dev/koperator/internal/advice"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/cluster"
)

// storeReleased writes a journal as the kubectl plugin of commit d0b0840c did.
func (w *world) storeReleased(fields string) {
	packed, err := format.Pack(json.RawMessage(fmt.Sprintf(`{"Cluster": %q, %s}`, w.Cluster("orders").UID, fields)))
	w.Must(err)
	w.create(&corev1.Secret{Data: map[string][]byte{"journal.json.gz": packed}}, `{metadata: {name: orders-restore}, type: kafka.koperator.dev/restore}`)
	w.annotate("kafka.koperator.dev/retention-held", "*")
}

func TestRetentionOfThePluginIsReleased(t *testing.T) {
	atEveryCrash(t, newWorld, func(w *world) {
		for name, retention := range map[string]string{"default": "-1", "changed": "5", "other": "-1"} {
			w.createTopic(name, format.RetentionMs, retention)
		}
		w.storeReleased(`"Running": null, "Held": {"payments": "60000", "default": "", "changed": "60000", "deleted": "60000"}, "HoldsAll": true`)
		w.settle()
		w.requireState(restored)
		w.annotate(v1beta1.AnnotationReleaseRetention, "true")
		w.settle()
		for topic, want := range map[string]string{"payments": "60000", "default": "", "changed": "5", "other": "-1"} {
			if got := w.config(topic)[format.RetentionMs]; got != want {
				w.Errorf("%s has the retention %q, want %q", topic, got, want)
			}
		}
		w.requireState(untouched)
	})
}

func newOrphan(t *testing.T) *world {
	w := newWorld(t)
	w.Must(w.kafka.CreateACLs(w, restoreplanner.Denials()))
	w.storeReleased(`"Running": {"ID": "abcdefgh", "Time": "2127-03-01T14:04:30.5Z", "Location": "s3://backups", "Asked": "0001-01-01T00:00:00Z",
		"Step": 1, "Held": {"payments": ""}, "Suspended": null}, "Held": null, "HoldsAll": false`)
	w.settle()
	w.requireRan()
	if text := advice.UnfinishedRestore(w.Cluster("orders")); !strings.Contains(text, "repeat its command") {
		t.Errorf("the cluster says %q", text)
	}
	if !cluster.IsStoppedByRestore(w.Cluster("orders")) {
		t.Error("the brokers can start on half-written volumes")
	}
	return w
}

func TestRestoreOfThePluginIsResumed(t *testing.T) {
	atEveryCrash(t, newOrphan, func(w *world) {
		w.apply(bucket, "once: true", "excludeTopics: [payments]")
		w.settle()
		w.requireStatus("Failed False Refused", "is unfinished")
		w.edit(func(spec *v1beta1.KafkaRestoreSpec) { spec.ExcludeTopics = nil })
		w.settle()
		w.requireRan(written, written, installed, installed, finished)
		w.requireState(restored)
	})
}

// Some brokers may have installed their records.
func TestAReleasedWriterIsNotPlannedAgain(t *testing.T) {
	w := newWorld(t)
	w.Must(w.kafka.CreateACLs(w, restoreplanner.Denials()))
	w.storeReleased(`"Running": {"ID": "r1", "Name": "rescue", "Time": "2127-03-01T14:04:30.5Z", "Location": "s3://backups", "Asked": "0001-01-01T00:00:00Z",
		"ClusterID": "orders-id", "Stage": "Writing", "Brokers": [0, 1], "WasLocked": true, "Held": {"payments": ""}, "Suspended": null}, "Held": null, "HoldsAll": false`)
	w.apply(bucket, "excludeTopics: [audit]")
	w.settle()
	w.requireStatus("Restoring False SpecChanged", "revert the change")
	w.edit(func(spec *v1beta1.KafkaRestoreSpec) { spec.ExcludeTopics = nil })
	w.settle()
	w.requireRan(written, written, installed, installed, finished)
	w.requireState(restored)
}

// The plugin stopped the cluster through its spec, which only a user can undo.
func TestClusterThatThePluginStoppedAwaitsItsUser(t *testing.T) {
	for name, end := range map[string]func(*world){
		"resumed":   func(w *world) { w.apply(bucket, "once: true") },
		"abandoned": func(w *world) { w.annotate(v1beta1.AnnotationAbandonRestore, "true") },
	} {
		t.Run(name, func(t *testing.T) {
			w := newOrphan(t)
			setStopped := func(isStopped bool) {
				kc := w.Cluster("orders")
				kc.Spec.Stopped = isStopped
				w.Must(w.Client.Update(w, kc))
				w.settle()
			}
			setStopped(true)
			end(w)
			w.settle()
			if name == "resumed" {
				w.requireStatus("Restoring Unknown Starting", "remove its spec.stopped")
			}
			if len(w.denied()) == 0 {
				t.Error("clients are admitted to a stopped cluster")
			}
			setStopped(false)
			w.requireState(restored)
		})
	}
}

func TestRestoreOfThePluginIsAbandoned(t *testing.T) {
	atEveryCrash(t, newOrphan, func(w *world) {
		w.annotate(v1beta1.AnnotationAbandonRestore, "true")
		w.settle()
		w.requireRan(discarded, discarded)
		w.requireState(restored)
	})
}

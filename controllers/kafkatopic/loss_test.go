package kafkatopic

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/restoreplanner"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

const lostMessage = "has lost all earlier records"

func (w *world) deleteInKafka(name string) {
	w.Helper()
	w.Clock.Step(time.Minute)
	w.Must(w.kafka.DeleteTopics(w, map[string][16]byte{name: w.actual(name).ID}))
}

func (w *world) backUp(exclude ...v1beta1.TopicGlob) {
	w.Helper()
	w.Must(w.Client.Create(w, &v1beta1.KafkaBackup{
		ObjectMeta: metav1.ObjectMeta{Name: "nightly", Namespace: w.Namespace},
		Spec: v1beta1.KafkaBackupSpec{
			ClusterRef: v1beta1.ClusterReference{Name: "orders"}, ExcludeTopics: exclude,
			Destination: v1beta1.BackupDestination{Volume: &v1beta1.VolumeDestination{ClaimName: "backups"}},
		},
	}))
}

func (w *world) annotateCluster(key, value string) {
	w.Helper()
	w.editCluster(func(kc *v1beta1.KafkaCluster) { kc.Annotations = map[string]string{key: value} })
	w.rest()
}

func (w *world) lostMetric() (count float64) {
	w.Helper()
	families, err := metrics.Registry.Gather()
	w.Must(err)
	for _, family := range families {
		for _, series := range family.Metric {
			if family.GetName() == "koperator_cluster_lost_topics" && series.Label[1].GetValue() == w.Namespace {
				count += series.Gauge.GetValue()
			}
		}
	}
	return count
}

func TestLossLastsUntilConfirmed(t *testing.T) {
	for name, lose := range map[string]func(*world){
		"recreated by Koperator": func(w *world) { w.deleteInKafka("ledger") },
		"recreated by a client": func(w *world) {
			w.deleteInKafka("ledger")
			w.Must(w.kafka.CreateTopics(w, kafka.NewTopic{Name: "ledger"}))
		},
		"recreated by a client that is just faster": func(w *world) {
			w.deleteInKafka("ledger")
			w.kafka.Inject(kafkafake.Fault{Method: "CreateTopics", Err: kafka.Refusals{"ledger": kerr.TopicAlreadyExists}, AfterEffect: true})
		},
		"during the upgrade": func(w *world) {
			w.downgrade("ledger")
			w.deleteInKafka("ledger")
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			topic := w.create("ledger")
			w.rest()
			for range 2 { // the first confirmation stays on the KafkaTopic
				lose(w)
				w.rest()
				w.expect(topic, reasonLost, lostMessage)
				w.deleteStatus("ledger")
				w.restart()
				w.rest()
				w.edit("ledger", func(k *v1beta1.KafkaTopic) { delete(k.Annotations, v1beta1.AnnotationTopicConfig) })
				w.rest()
				w.expect(topic, reasonLost, lostMessage)
				if !meta.IsStatusConditionFalse(topic.Status.Conditions, v1beta1.ConditionRecordsIntact) || w.lostMetric() != 1 {
					t.Errorf("the metric or a condition is missing: %+v", topic.Status)
				}
				w.expectIdle()
				w.confirm("ledger")
				w.rest()
				w.expect(topic, "", "")
			}
			w.edit("ledger", func(k *v1beta1.KafkaTopic) { delete(k.Annotations, v1beta1.AnnotationConfirmLoss) }) // as Flux does
			w.rest()
			if status := w.topic("ledger").Status; len(status.Conditions) != 1 || status.LostAt != nil || w.lostMetric() > 0 {
				t.Errorf("a confirmed loss is still reported: %+v", status)
			}
		})
	}
}

func TestLossSurvivesCrashes(t *testing.T) {
	testenv.AtEveryCrash(t, func(t *testing.T, crash *testenv.Crash) string {
		w := newWorld(t)
		topic := w.create("ledger")
		w.rest()
		w.deleteInKafka("ledger")
		w.Crash = crash
		for range 2 {
			_, _ = w.r.Reconcile(w, reconcile.Request{NamespacedName: w.Key("orders")})
		}
		w.Crash = nil
		w.restart()
		w.rest()
		w.expect(topic, reasonLost, lostMessage)
		return ""
	})
}

func TestLossOfATopicThatCannotComeBack(t *testing.T) {
	w := newWorld(t)
	paused := w.create("paused")
	refused := w.create("refused")
	w.rest()
	w.edit("paused", func(k *v1beta1.KafkaTopic) { k.Spec.Paused = true })
	w.edit("refused", withConfig("nonsense", "1"))
	w.deleteInKafka("paused")
	w.deleteInKafka("refused")
	w.rest()
	w.expect(paused, reasonLost, lostMessage)
	w.expect(refused, "RefusedByKafka", lostMessage)
	w.confirm("paused")
	w.confirm("refused")
	w.rest()
	for _, name := range []string{"paused", "refused"} {
		if message := w.message(name); strings.Contains(message, lostMessage) {
			t.Errorf("%s still says: %s", name, message)
		}
	}
	w.expectIdle()
}

func TestRestoredTopicIsNotLost(t *testing.T) {
	w := newWorld(t)
	w.backUp()
	topic := w.create("ledger")
	other := w.create("other")
	w.rest()
	w.deleteInKafka("other")
	w.deleteInKafka("ledger")
	command := fmt.Sprintf("`kubectl koperator restore orders -n %s --backup nightly --topic ledger`. If clients have written since, add --into with a new name, and --time %s", w.Namespace, stamp(w.Clock.Now().Add(-time.Second)))
	w.rest()
	w.expect(topic, reasonLost, command)
	if told := w.Told(reasonLost); len(told) != 2 {
		t.Errorf("the Events are %v", told)
	}
	w.deleteInKafka("ledger") // to free its name
	w.rest()
	w.expect(topic, reasonLost, command)

	w.annotateCluster(v1beta1.AnnotationRestoring, "ledger")
	w.expect(topic, reasonLost, "A restore is running")
	w.annotateCluster(v1beta1.AnnotationRestoring, "") // it was abandoned
	w.expect(topic, reasonLost, command)
	w.annotateCluster(v1beta1.AnnotationRestored, restoreplanner.Restored{At: w.Clock.Now(), Topic: "ledger"}.String())
	w.expect(topic, "", "")
	w.expect(other, reasonLost, lostMessage)

	w.deleteInKafka("ledger")
	w.rest()
	w.expect(topic, reasonLost, lostMessage)
}

func TestRestoredClusterLacksOnlyWhatWasLeftOut(t *testing.T) {
	w := newWorld(t)
	w.backUp("scratch*")
	ledger := w.create("ledger")
	damaged := w.create("damaged")
	scratch := w.create("scratch")
	w.rest()
	for _, name := range []string{"ledger", "damaged", "scratch"} {
		w.deleteInKafka(name)
	}
	w.rest()
	w.annotateCluster(v1beta1.AnnotationRestored, restoreplanner.Restored{At: w.Clock.Now(), Exclude: []string{"damaged"}}.String())
	w.expect(ledger, "", "")
	w.expect(damaged, reasonLost, "kubectl koperator restore")
	w.expect(scratch, reasonLost, lostMessage+". To accept the loss")
}

func TestExportedManifestKnowsNoLoss(t *testing.T) {
	w := newWorld(t)
	w.create("ledger")
	w.rest()
	w.deleteInKafka("ledger")
	w.rest()
	exported := w.topic("ledger")
	w.delete("ledger")
	w.deleteInKafka("ledger")
	topic := w.create("ledger", func(k *v1beta1.KafkaTopic) { k.Annotations = exported.Annotations })
	w.rest()
	w.expect(topic, "", "")
}

// A broker that lags does not know a topic yet.
func TestTopicThatReappearsIsNotLost(t *testing.T) {
	w := newWorld(t)
	topic := w.create("ledger")
	w.rest()
	w.real = withoutTopics{w.kafka}
	w.pass()
	w.real = nil
	w.rest()
	w.expect(topic, "", "")
}

type withoutTopics struct{ kafka.Admin }

func (withoutTopics) Topics(context.Context, []string) (map[string]kafka.Topic, error) {
	return nil, nil
}

func TestRestoreCommandStaysWithinTheBackup(t *testing.T) {
	w := newWorld(t)
	w.backUp()
	backup := testenv.Get(w.World, "nightly", &v1beta1.KafkaBackup{})
	stalled := metav1.NewTime(w.Clock.Now().Add(-time.Hour))
	w.ChangeStatus(backup, func() { backup.Status.RecoverableUntil = &stalled })
	topic := w.create("ledger")
	w.rest()
	w.deleteInKafka("ledger")
	w.rest()
	w.expect(topic, reasonLost, "--time "+stamp(stalled.Time))
}

//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/test/monitoring"
)

const damageAlert = "KafkaBackupDamaged"

// alerting is a protected cluster whose Prometheus has the bundled rules.
type alerting struct {
	*protected
	prometheus *monitoring.Stack
}

// TestBackupChecksItself requires mistakes in Git and damage in the bucket to show before a disaster, while nobody runs a command.
func TestBackupChecksItself(t *testing.T) {
	needLocalCluster(t)
	s3 := startS3(t)
	tell(t, func(t *testing.T) series {
		kc := oneNode("orders", newNamespace(t), 0)
		a := &alerting{prometheus: monitor(t, kc, 1)}
		a.protected = protect(t, s3, kc)
		a.deployForTheFirstTime(t)
		return a.series(
			story{"AllowEmptyIsForgotten", a.allowEmptyIsForgotten},
			story{"SourceIsMistyped", a.sourceIsMistyped},
			story{"DeletedObjectAndDrill", a.deletedObjectAndDrill},
			story{"ObjectIsCorrupted", a.objectIsCorrupted}, // last, because Prometheus goes with the namespace
		)
	})
}

// deployForTheFirstTime leaves allowEmpty in Git after the first records have arrived.
func (a *alerting) deployForTheFirstTime(t *testing.T) {
	a.standby = &v1beta1.KafkaRestore{ObjectMeta: metav1.ObjectMeta{Namespace: a.namespace, Name: a.name}, Spec: v1beta1.KafkaRestoreSpec{
		ClusterRef: v1beta1.ClusterReference{Name: a.name}, From: v1beta1.RestoreSource{BackupName: a.backup.Name}, AllowEmpty: true,
	}}
	createAll(t, a.standby)
	a.waitRestore(t, a.standby, v1beta1.RestoreSkipped)
	a.write(t, entryTopic, 1000)
	a.checkpoint(t)
}

// waitAlert waits until an alert of this namespace is in a state, or with the empty one, until it is gone.
func (a *alerting) waitAlert(t *testing.T, name, want string) {
	t.Helper()
	took := waitFor(t, patience, fmt.Sprintf("%s to have the state %q", name, want), func(ctx context.Context) (string, bool) {
		scraped, err := a.prometheus.Query(ctx, fmt.Sprintf(`koperator_backup_condition{namespace=%q}`, a.namespace))
		if len(scraped) == 0 {
			return fmt.Sprint("the backup has no metrics, or: ", err), false
		}
		alerts, err := a.prometheus.Query(ctx, fmt.Sprintf(`ALERTS{alertname=%q, namespace=%q}`, name, a.namespace))
		state := ""
		if len(alerts) > 0 {
			state = alerts[0]["alertstate"]
		}
		return fmt.Sprint(alerts, err), err == nil && state == want
	})
	t.Logf("%s has the state %q after %s", name, want, seconds(took))
}

func (a *alerting) allowEmptyIsForgotten(t *testing.T) {
	const alert, reason = "KafkaRestoreUnprepared", "AllowEmpty"
	prepared := a.waitStandby(t, v1beta1.ConditionPrepared, reason, isFalseFor(reason))
	waitFor(t, patience, "a Warning Event", func(ctx context.Context) (string, bool) {
		events := &eventsv1.EventList{}
		err := kube.List(ctx, events, a.inNamespace())
		return fmt.Sprint("none, or: ", err), slices.ContainsFunc(events.Items, func(e eventsv1.Event) bool {
			return e.Regarding.Kind == "KafkaRestore" && e.Type == corev1.EventTypeWarning && e.Reason == reason
		})
	})
	a.waitAlert(t, alert, "pending") // it fires after 15 minutes

	extract(t, prepared.Message, `(?i)(remove spec\.allowEmpty)`)
	a.edit(t, func(spec *v1beta1.KafkaRestoreSpec) { spec.AllowEmpty = false })
	a.waitPrepared(t)
	a.waitAlert(t, alert, "")
}

func isFalseFor(reason string) func(metav1.Condition) bool {
	return func(c metav1.Condition) bool { return c.Status == metav1.ConditionFalse && c.Reason == reason }
}

// waitPrepared waits until the KafkaRestore has read a checkpoint, and is ready.
func (a *alerting) waitPrepared(t *testing.T) {
	t.Helper()
	a.waitStandby(t, v1beta1.ConditionPrepared, "True", func(c metav1.Condition) bool { return c.Status == metav1.ConditionTrue })
	if ready := restoreCondition(a.standby, v1beta1.ConditionReady); ready.Status != metav1.ConditionTrue {
		t.Errorf("the restore is prepared, but not ready: %s", ready.Message)
	}
	if source := a.standby.Status.Source; source == nil || source.LatestCheckpoint == nil {
		t.Fatalf("status.source is %+v", source)
	}
}

func (a *alerting) sourceIsMistyped(t *testing.T) {
	readFrom := func(mistype func(*v1beta1.S3Destination)) {
		destination := a.backup.Spec.Destination.DeepCopy()
		mistype(destination.S3)
		a.edit(t, func(spec *v1beta1.KafkaRestoreSpec) {
			spec.From, spec.AllowEmpty = v1beta1.RestoreSource{Destination: destination}, false
		})
	}
	for _, mistake := range []struct {
		reason  string
		mistype func(*v1beta1.S3Destination)
	}{
		{"SourceUnreadable", func(d *v1beta1.S3Destination) { d.SecretName += "-typo" }},
		{task.ReasonNoBackup, func(d *v1beta1.S3Destination) { d.Prefix += "-typo" }},
		{"SourceUnreadable", func(d *v1beta1.S3Destination) { d.Bucket += "-typo" }},
	} {
		readFrom(mistake.mistype)
		a.waitStandby(t, v1beta1.ConditionPrepared, mistake.reason, isFalseFor(mistake.reason))
		ready := restoreCondition(a.standby, v1beta1.ConditionReady)
		if phase := a.standby.Status.Phase; phase != v1beta1.RestoreSkipped || !isFalseFor(mistake.reason)(ready) {
			t.Errorf("the restore is %s, and Ready is %s with the reason %s", phase, ready.Status, ready.Reason)
		}
	}

	a.refreshBackup(t)
	readFrom(func(*v1beta1.S3Destination) {})
	a.waitPrepared(t)
	if got, known := a.standby.Status.Source.LatestCheckpoint, a.backup.Status.RecoverableUntil; got.Before(known) {
		t.Errorf("the restore has found the checkpoint of %s, and there is one of %s", got, known)
	}
}

func (a *alerting) refreshBackup(t *testing.T) {
	t.Helper()
	succeed(t, kube.Get(t.Context(), client.ObjectKeyFromObject(a.backup), a.backup))
}

// waitHealed waits until the backup has found damage, and has written a checkpoint that does without the damaged file.
func (a *alerting) waitHealed(t *testing.T) {
	t.Helper()
	a.waitAlert(t, damageAlert, "firing")
	a.write(t, entryTopic, 10)
	a.checkpoint(t)
	intact := backupCondition(a.backup, v1beta1.ConditionIntact)
	t.Logf("%s\n%s", intact.Message, mustKubectl(t, "get", "kafkabackups", "--namespace="+a.namespace, "-o=wide"))
	// The earlier checkpoints in the window still need the file.
	if !isFalseFor("Damaged")(intact) {
		t.Errorf("Intact is %s with the reason %s", intact.Status, intact.Reason)
	}
}

// deletedObjectAndDrill proves the healed backup with a drill, which then must leave the emptied destination to its source.
func (a *alerting) deletedObjectAndDrill(t *testing.T) {
	a.write(t, auditTopic, 50)
	a.checkpoint(t)
	a.waitAlert(t, damageAlert, "")
	key, _ := a.lastChunk(t, auditTopic)
	a.s3.remove(t, key)
	a.waitHealed(t)

	drill := &testCluster{name: a.name, namespace: newNamespace(t)}
	apply(t, writeManifests(t, strings.ReplaceAll(a.manifests(t), a.namespace, drill.namespace)))
	named := metav1.ObjectMeta{Namespace: drill.namespace, Name: drill.name}
	drill.waitRestore(t, &v1beta1.KafkaRestore{ObjectMeta: named}, v1beta1.RestoreSucceeded)
	a.requireBooks(t, drill)
	replaceSavedCredentials(t, drill.namespace)
	a.emptyDestination(t, &v1beta1.KafkaBackup{ObjectMeta: named})
}

// replaceSavedCredentials follows the message of a KafkaUser whose Secret is for a principal of another namespace.
func replaceSavedCredentials(t *testing.T, namespace string) {
	t.Helper()
	in := "--namespace=" + namespace
	message := mustKubectl(t, "get", "kafkauser", pulseTopic, in, `-o=jsonpath={.status.conditions[?(@.type=="Ready")].message}`)
	mustKubectl(t, "delete", "secret", in, extract(t, message, `the Secret (\S+) was saved from .* delete the Secret`))
	waitUser(t, &v1beta1.KafkaUser{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: pulseTopic}})
}

func (a *alerting) emptyDestination(t *testing.T, drill *v1beta1.KafkaBackup) {
	waitBackup(t, drill, task.ReasonTaken, "")
	// The drill's worker would win a race now. It tries again twice in each interval.
	thaw := a.freezeWorker(t)
	defer thaw()
	a.s3.remove(t, sorted(a.s3.objects(t, a.prefix))...)
	holds(t, 3*checkpointEvery, "that the drill writes nothing", func(context.Context) (string, bool) {
		keys := sorted(a.s3.objects(t, a.prefix))
		return fmt.Sprint(keys), len(keys) == 0
	})
	thaw()

	a.checkpoint(t)
	a.waitAlert(t, damageAlert, "")
	requireUsable(t, a.backup)
	waitBackup(t, drill, task.ReasonTaken, "")
	t.Log("\n" + mustKubectl(t, "get", "kafkabackups,kafkarestores,kafkausers", "--namespace="+drill.Namespace))
	if owners := a.files(t, format.OwnersDir); len(owners) != 1 || !strings.Contains(owners[0], a.namespace) {
		t.Errorf("the destination has the owners %v", owners)
	}
}

func (a *alerting) objectIsCorrupted(t *testing.T) {
	a.write(t, entryTopic, 50)
	a.checkpoint(t)
	a.waitAlert(t, damageAlert, "")
	a.corrupt(t, entryTopic)
	// The worker may have read the file already, and its next verification is days away.
	out, err := run(t.Context(), filepath.Join(settings.root, "bin", "kubectl-koperator"), "backup", "verify", a.backup.Name, "--namespace="+a.namespace)
	if err == nil {
		t.Fatalf("the plugin has found no damage: %s", out)
	}
	a.waitHealed(t)
	waitFor(t, patience, "the verification to end", func(context.Context) (string, bool) {
		a.refreshBackup(t)
		return "no status.lastVerified", a.backup.Status.LastVerified != nil
	})

	apply(t, a.loseNamespace(t))
	a.waitRestored(t)
	a.requireBooks(t, a.testCluster)
}

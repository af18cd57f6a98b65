package kafkarestore

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/task"
)

const skipped = "Skipped True HasRecords"

func (w *world) requirePrepared(want string) {
	w.Helper()
	c := meta.FindStatusCondition(w.restore().Status.Conditions, v1beta1.ConditionPrepared)
	if c == nil || fmt.Sprint(c.Status, " ", c.Reason) != want {
		w.Errorf("Prepared is %+v, want %s", c, want)
	}
}

func (w *world) requireInspections(after time.Duration, want int) {
	w.Helper()
	w.inspections = 0
	w.Clock.Step(after)
	w.settle(w.requireUndisturbed)
	if w.inspections != want {
		w.Errorf("%d inspections after %s, want %d", w.inspections, after, want)
	}
}

func newStandingBy(t *testing.T, spec ...string) *world {
	w := newWorld(t)
	w.produce("payments")
	w.apply(spec...)
	return w
}

func TestAWaitingRestoreReadsItsSource(t *testing.T) {
	atEveryCrash(t, func(t *testing.T) *world { return newStandingBy(t, bucket) }, func(w *world) {
		w.requireInspections(0, 1)
		w.requireStatus(skipped, "last seen to reach "+format.Stamp(w.source.Checkpoint))
		w.requirePrepared("True Prepared")
		w.requireState(untouched)
	})

	w := newStandingBy(t, bucket)
	w.requireInspections(0, 1)
	w.requireInspections(59*time.Minute, 0)
	w.requireInspections(time.Minute, 1)
	w.failures = map[task.Kind]task.Report{task.Inspect: {Problem: "bucket backup does not exist"}}
	w.edit(func(spec *v1beta1.KafkaRestoreSpec) { spec.From.Destination.S3.Bucket = "backup" })
	w.requireInspections(0, 1)
	w.requireStatus("Skipped False SourceUnreadable", "from s3://backup: bucket backup does not exist")
	w.requirePrepared("False SourceUnreadable")
	w.failures = nil
	w.requireInspections(30*time.Second, 1)
	w.requireStatus(skipped, "the cluster has records")
}

func TestAWaitingRestoreFollowsItsKafkaBackup(t *testing.T) {
	w := newStandingBy(t, "from: {backupName: orders}")
	backup := &v1beta1.KafkaBackup{}
	w.create(backup, `{metadata: {name: orders}, spec: {clusterRef: {name: orders}, destination: {volume: {claimName: backup}}}}`)
	w.requireInspections(0, 1)
	backup.Spec.Destination.Volume.Path = "new"
	w.Must(w.Client.Update(w, backup))
	w.failures = map[task.Kind]task.Report{task.Inspect: {Reason: task.ReasonNoBackup, Problem: "no checkpoint"}}
	w.requireInspections(0, 1)
	w.requireStatus("Skipped False NoBackup", "pvc://backup/new")
	w.Must(w.Client.Delete(w, backup))
	w.settle()
	w.requireStatus("Skipped False BackupNotFound", "there is no KafkaBackup orders")
}

func TestAForgottenAllowEmptyWarns(t *testing.T) {
	w := newWorld(t)
	empty := task.Report{Reason: task.ReasonNoBackup}
	w.failures = map[task.Kind]task.Report{task.Plan: empty, task.Inspect: empty}
	w.apply(bucket, "allowEmpty: true")
	w.settle()
	w.requireStatus("Skipped True NoBackup", "starts empty")
	w.produce("payments")
	w.settle()
	w.requireStatus(skipped, "remove spec.allowEmpty")
	w.requirePrepared("False AllowEmpty")
	if events := w.Told("AllowEmpty"); len(events) != 1 || !strings.HasPrefix(events[0], "Warning") {
		t.Errorf("the Events are %s", events)
	}
	w.failures = nil
	w.edit(func(spec *v1beta1.KafkaRestoreSpec) { spec.AllowEmpty = false })
	w.settle()
	w.requirePrepared("True Prepared")
}

func TestOtherMistakesShowBeforeTheDisaster(t *testing.T) {
	for want, mistake := range map[string]func(*world){
		"False OtherCluster":     func(w *world) { w.source.Owner.ClusterID = "lost" },
		"False TopicsExcluded":   func(w *world) { w.edit(exclude) },
		"False NeedsChoice":      func(w *world) { w.source.Obstacle = "this checkpoint has no topic audit" },
		"False CheckpointTooOld": func(w *world) { w.source.Checkpoint = w.source.Checkpoint.Add(-2 * time.Hour) },
		"Unknown SourceUnchecked": func(w *world) {
			w.create(&corev1.PersistentVolumeClaim{}, `{metadata: {name: single}, spec: {accessModes: [ReadWriteOncePod], resources: {requests: {storage: 1Gi}}}}`)
			worker := w.brokerPod(7)
			worker.Labels, worker.Spec.Volumes[0].PersistentVolumeClaim.ClaimName = nil, "single"
			w.Must(w.Client.Create(w, worker))
			w.ChangeStatus(worker, func() { worker.Status.Phase = corev1.PodRunning })
			w.edit(func(spec *v1beta1.KafkaRestoreSpec) { spec.From.Destination.Volume.ClaimName = "single" })
		},
	} {
		w := newStandingBy(t, volume, "maxCheckpointAgeMinutes: 60")
		mistake(w)
		w.settle()
		w.requireStatus(skipped, "")
		w.requirePrepared(want)
	}
}

func TestASourceThatTheRestoredClusterNeverContinuesIsReported(t *testing.T) {
	w := newWorld(t)
	w.source.Owner.ClusterID = "lost"
	w.Clock.Step(time.Hour)
	w.apply(bucket)
	w.settle()
	w.requirePrepared("True Prepared")
	w.requireInspections(24*time.Hour, 1)
	w.requirePrepared("False CheckpointTooOld")
}

func TestATimeMustGoOnceTheRestoredClusterHasACheckpoint(t *testing.T) {
	w := newWorld(t)
	w.source = task.Source{Checkpoint: w.Clock.Now().Add(-time.Hour), Owner: format.Owner{ClusterID: "lost"}}
	w.apply(bucket, `time: "`+earlier+`"`)
	w.settle()
	w.requirePrepared("True Prepared")
	w.source = task.Source{Checkpoint: w.Clock.Now().Add(time.Hour), Owner: format.Owner{ClusterID: "orders-id"}}
	w.requireInspections(10*time.Minute, 1)
	w.requireStatus(succeeded, "remove spec.time")
	w.edit(func(spec *v1beta1.KafkaRestoreSpec) { spec.Time = "" })
	w.requireInspections(0, 1)
	w.requireStatus(succeeded, "at 2127-03-01T14:04:31Z")
	w.requirePrepared("True Prepared")
}

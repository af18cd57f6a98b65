package kafkarestore

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/restoreplanner"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

const (
	planned       = "Plan: 2 brokers, denied []"
	plannedLocked = "Plan: 2 brokers, denied [GROUP:* TOPIC:*]"
	prepared      = "Prepare: 2 brokers, denied [GROUP:* TOPIC:*]"
	served        = "Serve: 0 brokers, denied [GROUP:* TOPIC:*]"
	written       = "Write: 0 brokers, denied [GROUP:* TOPIC:*]"
	installed     = "Install: 0 brokers, denied [GROUP:* TOPIC:*]"
	discarded     = "Discard: 0 brokers, denied [GROUP:* TOPIC:*]"
	finished      = "Finish: 2 brokers, denied [GROUP:* TOPIC:*]"

	succeeded = "Succeeded True Restored"
)

// atEveryCrash counts the writes from the end of begin.
func atEveryCrash(t *testing.T, begin func(*testing.T) *world, story func(*world)) {
	testenv.AtEveryCrash(t, func(t *testing.T, crash *testenv.Crash) string {
		w := begin(t)
		w.Writes, w.Crash = nil, crash
		story(w)
		return ""
	})
}

func TestOrderOfSteps(t *testing.T) {
	for name, story := range map[string]struct {
		spec, end string
		tasks     []string
	}{
		"new cluster":      {bucket, restored, []string{plannedLocked, prepared, written, written, installed, installed, finished}},
		"once, from a PVC": {volume + ", once: true", restored, []string{planned, prepared, served, written, written, installed, installed, finished}},
		"one topic": {
			bucket + ", topic: payments", `2 brokers, denied [], held "payments", left [journal]`,
			[]string{planned, "Prepare: 2 brokers, denied [TOPIC:payments]", "Produce: 2 brokers, denied [TOPIC:payments]"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			atEveryCrash(t, newWorld, func(w *world) {
				w.apply(story.spec)
				w.settle(func() {
					if name == "new cluster" && w.admitsClients() && !slices.Contains(w.ran, finished) {
						w.Fatalf("clients are admitted after %q", w.ran)
					}
				})
				w.requireRan(story.tasks...)
				w.requireStatus(succeeded, "at 2127-03-01T14:04:31Z")
				w.requireState(story.end)
				if r := restoreplanner.RestoredOf(w.Cluster("orders")); r.At.IsZero() || !r.Covers("payments") || r.Covers("other") == (name == "one topic") {
					w.Errorf("KafkaTopics are told of the restore %v", r)
				}
				if status := w.restore().Status; status.Plan.Description != "The plan." || w.Cluster("orders").Generation != 1 || !w.admitsClients() {
					w.Errorf("the status is %+v, or the cluster's spec has changed, or clients stay out", status)
				}
			})
		})
	}
}

func TestClusterWithRecordsIsLeftAlone(t *testing.T) {
	for spec, want := range map[string]string{
		bucket:                       "Skipped True HasRecords",
		bucket + ", once: true":      "Failed False Refused",
		bucket + ", topic: payments": "Failed False Refused",
		bucket + `, time: "2127-03-01T14:05:00Z"`: "Failed False Refused",
	} {
		w := newWorld(t)
		w.produce("payments")
		w.apply(spec)
		w.settle(w.requireUndisturbed)
		w.requireState(untouched)
		w.requireStatus(want, "has records")
		if !w.admitsClients() {
			t.Errorf("%s keeps new users out", spec)
		}
	}
}

func TestAMistypedBackupIsReportedBeforeTheDisaster(t *testing.T) {
	w := newWorld(t)
	w.produce("payments")
	w.apply("from: {backupName: order}")
	w.settle(func() { w.requireState(untouched) })
	w.requireStatus("Pending False BackupNotFound", "there is no KafkaBackup order")
	if !w.admitsClients() {
		t.Error("it keeps new users out")
	}
	w.create(&v1beta1.KafkaBackup{}, `{metadata: {name: order}, spec: {clusterRef: {name: orders}, destination: {volume: {claimName: backup}}}}`)
	w.settle()
	w.requireStatus("Skipped True HasRecords", "has records")
}

func TestOfflinePartitionDoesNotPassForEmpty(t *testing.T) {
	w := newWorld(t)
	w.produce("payments")
	w.kafka.Edit(func(s *kafkafake.State) { s.Cluster.Partitions[0].Leader = -1 })
	w.apply(bucket)
	w.settle(func() { w.requireState(untouched) })
	w.requireStatus("Pending False Error", "no leader")
}

func TestRestoreStaysInGit(t *testing.T) {
	w := newWorld(t)
	w.apply(bucket)
	w.settle()
	w.ran = nil
	w.Must(w.Client.Delete(w, w.restore()))
	w.apply(bucket)
	w.settle(w.requireUndisturbed)
	w.requireState(restored)
	w.requireStatus(succeeded, "at 2127-03-01T14:04:31Z")
	w.requireRan()

	w.kafka.Edit(func(s *kafkafake.State) { s.Timestamps = nil })
	w.annotate(v1beta1.AnnotationAcceptMetadataLoss, "2027-04-01T00:00:00Z")
	if w.admitsClients() {
		t.Error("a cluster that starts over admits clients")
	}
	w.settle()
	w.requireRan(plannedLocked, prepared, written, written, installed, installed, finished)
}

func TestFirstDeploymentHasNoBackup(t *testing.T) {
	begin := func(t *testing.T) *world {
		w := newWorld(t)
		w.failures = map[task.Kind]task.Report{task.Plan: {Reason: task.ReasonNoBackup}}
		w.apply(bucket)
		w.settle()
		w.requireStatus("Planning False NoBackup", "set spec.allowEmpty")
		if w.admitsClients() {
			t.Error("clients are admitted")
		}
		return w
	}
	atEveryCrash(t, begin, func(w *world) {
		w.edit(func(spec *v1beta1.KafkaRestoreSpec) { spec.AllowEmpty = true })
		w.settle()
		w.requireStatus("Skipped True NoBackup", "starts empty")
		w.requireState(untouched)
	})
}

func TestClusterWithClientsIsLockedOnlyAfterApproval(t *testing.T) {
	w := newWorld(t)
	w.admitClient()
	w.apply(bucket, "requireApproval: true", "approvedPlan: earlier")
	w.settle()
	id := w.restore().Status.Plan.ID
	w.requireStatus("AwaitingApproval Unknown AwaitingApproval", id)
	if !w.admitsClients() {
		t.Error("clients are denied")
	}
	w.edit(func(spec *v1beta1.KafkaRestoreSpec) { spec.ApprovedPlan = id })
	w.settle()
	w.requireRan(planned, prepared, written, written, installed, installed, finished)
}

func TestRefusals(t *testing.T) {
	for name, refuse := range map[string]func(*world){
		"by the plan": func(w *world) { w.proposal.Refusals = []string{"no room"} },
		"later": func(w *world) {
			w.failures = map[task.Kind]task.Report{task.Prepare: {Reason: task.ReasonRefused, Problem: "no room"}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			atEveryCrash(t, newWorld, func(w *world) {
				refuse(w)
				w.apply(bucket, "once: true")
				w.settle()
				w.requireStatus("Failed False Refused", "no room")
				w.requireState(untouched)
			})
			w := newWorld(t)
			refuse(w)
			w.apply(bucket)
			w.settle(func() {
				if w.admitsClients() {
					t.Fatal("a new cluster admits clients")
				}
			})
			w.proposal.Refusals, w.failures = nil, nil
			w.Clock.Step(time.Minute)
			w.settle()
			w.requireStatus(succeeded, "")
		})
	}
}

// newUnfinished has a restore whose writers have failed.
func newUnfinished(t *testing.T) *world {
	w := newWorld(t)
	w.failures = map[task.Kind]task.Report{task.Write: {Problem: "the volume is full"}}
	w.apply(volume)
	w.settle()
	w.requireStatus("Restoring False TaskFailed", "the volume is full")
	w.failures, w.ran = nil, nil
	return w
}

const unfinished = `0 brokers, denied [GROUP:* TOPIC:*], held "*", left [orders-0 orders-1 orders-restore NetworkPolicy journal annotation finalizer]`

func TestFailedTaskIsRetriedAndNothingTimesOut(t *testing.T) {
	w := newUnfinished(t)
	w.startsSlowly = true
	for range 2 {
		w.Clock.Step(24 * time.Hour)
		w.settle()
	}
	w.requireStatus("Restoring False Starting", "waiting for broker 0")
	w.startsSlowly = false
	w.settle()
	w.requireRan(written, written, installed, installed, finished)
	w.requireState(restored)
}

func TestWriterHasItsBrokersVolumeAndUser(t *testing.T) {
	testenv.NeedsAPIServer(t, "the Pods must be valid and restricted")
	w := newUnfinished(t)
	pod := testenv.Get(w.World, "orders-1", &corev1.Pod{})
	job, err := task.Parse(restoreplanner.ContainerOf(pod).Args[1])
	w.Must(err)
	if got := fmt.Sprintln(desired.ClaimOf(pod, "a"), *pod.Spec.SecurityContext.RunAsUser, job.Server); got != "orders-1-a 1000 192.0.2.1:8443\n" {
		t.Errorf("the PVC, user and server are %s", got)
	}
}

func TestDeletionAbandons(t *testing.T) {
	atEveryCrash(t, newUnfinished, func(w *world) {
		w.Must(w.Client.Delete(w, w.restore()))
		w.settle()
		w.requireRan(discarded, discarded)
		w.requireState(restored)
		if r := restoreplanner.RestoredOf(w.Cluster("orders")); !r.At.IsZero() {
			w.Errorf("an abandoned restore passes for a successful one: %v", r)
		}
		w.annotate(v1beta1.AnnotationReleaseRetention, "true")
		w.annotate(v1beta1.AnnotationAcceptAbandonedRestore, "true")
		w.settle()
		w.requireState(untouched)
	})
}

func TestDeletedJournalAdmitsNobody(t *testing.T) {
	w := newUnfinished(t)
	w.Must(w.Client.Delete(w, testenv.Get(w.World, "orders-restore", &corev1.Secret{})))
	w.settle()
	w.requireStatus("Restoring False JournalLost", "delete this KafkaRestore")
	w.requireState(unfinished)
	w.Must(w.Client.Delete(w, w.restore()))
	w.settle()
	w.requireState(`2 brokers, denied [], held "*", left [journal]`)
}

func TestDeletedClusterBlocksNoDeletion(t *testing.T) {
	w := newUnfinished(t)
	w.Must(w.Client.Delete(w, w.Cluster("orders")))
	w.Must(w.Client.Delete(w, w.restore()))
	w.pass()
	if w.Exists("rescue", &v1beta1.KafkaRestore{}) {
		t.Error("the KafkaRestore still exists")
	}
}

func TestTopicWaitsForTheCluster(t *testing.T) {
	w := newWorld(t)
	w.create(&v1beta1.KafkaRestore{}, `{metadata: {name: a-topic}, spec: {clusterRef: {name: orders}, topic: payments, %s}}`, bucket)
	w.apply(bucket)
	w.settle()
	w.requireRan(plannedLocked, prepared, written, written, installed, installed, finished)
}

func TestClusterWithoutACLs(t *testing.T) {
	w := newWorld(t)
	w.kafka.Edit(func(s *kafkafake.State) { s.Users.NoAuthorizer = true })
	w.apply(bucket)
	w.settle()
	w.requireStatus(succeeded, "")
	if plan := w.restore().Status.Plan.Description; !strings.Contains(plan, "keep clients away yourself") {
		t.Errorf("no warning in\n%s", plan)
	}
}

func TestSuspendedPropertiesComeBack(t *testing.T) {
	w := newWorld(t)
	w.createTopic("again", "message.timestamp.type", "CreateTime", format.MaxMessageBytes, "1073741824")
	w.proposal.Suspended = map[string]map[string]string{"again": {"message.timestamp.type": "LogAppendTime", format.MaxMessageBytes: ""}}
	w.apply(bucket, "topic: payments", "into: again")
	var noted []string
	w.settle(func() { noted = append(noted, w.Cluster("orders").Annotations[v1beta1.AnnotationRestoring]) })
	if got := fmt.Sprintf("%q %v", slices.Compact(noted), w.config("again")); got != `["" "again" ""] map[message.timestamp.type:LogAppendTime]` {
		t.Errorf("got %s", got)
	}
}

func TestSeveralTopicsAreDeniedAndAdmittedTogether(t *testing.T) {
	w := newWorld(t)
	w.proposal.Checkpoint, w.proposal.Latest = w.Clock.Now().Add(-3*time.Hour), w.Clock.Now() // an old deletion is no stalled backup
	w.apply(bucket, "topics: [refunds, payments]")
	var noted []string
	w.settle(func() { noted = append(noted, w.Cluster("orders").Annotations[v1beta1.AnnotationRestoring]) })
	w.requireStatus(succeeded, "")
	restored := restoreplanner.RestoredOf(w.Cluster("orders"))
	if !slices.Contains(noted, "payments refunds") || !restored.Covers("refunds") || restored.Covers("other") {
		t.Errorf("the cluster has noted %q, and then %v", slices.Compact(noted), restored)
	}
	if last := w.ran[len(w.ran)-1]; !strings.HasSuffix(last, "denied [TOPIC:payments TOPIC:refunds]") || len(w.denied()) > 0 {
		t.Errorf("%s. Afterwards: %v", last, w.denied())
	}
}

func TestReadWriteOncePodIsNamed(t *testing.T) {
	w := newWorld(t)
	w.create(&corev1.PersistentVolumeClaim{}, `{metadata: {name: single}, spec: {accessModes: [ReadWriteOncePod], resources: {requests: {storage: 1Gi}}}}`)
	worker := w.brokerPod(7)
	worker.Labels, worker.Spec.Volumes[0].PersistentVolumeClaim.ClaimName = nil, "single"
	w.Must(w.Client.Create(w, worker))
	w.ChangeStatus(worker, func() { worker.Status.Phase = corev1.PodRunning })
	w.apply(`from: {destination: {volume: {claimName: single}}}`, "topic: payments")
	w.settle()
	w.requireStatus("Planning False Error", "ReadWriteOncePod, and Pod orders-7 uses it")
}

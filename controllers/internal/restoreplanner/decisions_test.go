package restoreplanner

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/journal"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/kafka"
)

func TestAnAttemptBelongsToTheVolumes(t *testing.T) {
	j := journal.Journal{Cluster: "old", Running: &journal.Attempt{Name: "rescue", ClusterID: "same", Stage: journal.Writing}}
	all := []v1beta1.KafkaRestore{{ObjectMeta: metav1.ObjectMeta{Name: "rescue"}}}
	for clusterID, continues := range map[string]bool{"same": true, "other": false} {
		recreated := &v1beta1.KafkaCluster{ObjectMeta: metav1.ObjectMeta{UID: "new"}, Status: v1beta1.KafkaClusterStatus{ClusterID: clusterID}}
		if got := Revise(j, recreated, all); (got != nil) != continues {
			t.Errorf("with the %s cluster ID, the attempt is %+v", clusterID, got)
		}
	}
}

func TestABackupWithoutRecordsAdmitsNobody(t *testing.T) {
	run := Run{Pod: &corev1.Pod{Status: corev1.PodStatus{Phase: corev1.PodSucceeded}}, Report: task.Report{Proposal: &task.Proposal{IsEmpty: true}}}
	request := Request{Destination: v1beta1.BackupDestination{S3: &v1beta1.S3Destination{Bucket: "backups"}}}
	if state, attempt := Judge(&v1beta1.KafkaRestore{}, request, run, true, time.Time{}); attempt != nil || state.Reason != task.ReasonNoBackup || state.Phase.IsFinal() {
		t.Errorf("got %+v and %+v", state, attempt)
	}
}

func TestOnlyAllowedClientsCount(t *testing.T) {
	allowed := kafka.User{ACLs: []kafka.ACL{{}}}
	if AdmitsClients(map[string]kafka.User{desired.CruiseControlUser: allowed, Everyone: {ACLs: Denials()}}) {
		t.Error("a new cluster with Cruise Control would not be locked")
	}
	if !AdmitsClients(map[string]kafka.User{"shop": allowed}) {
		t.Error("a cluster with a client would be locked")
	}
}

func TestAChangedRetentionIsNotReleased(t *testing.T) {
	configs := map[string]map[string]string{"held": {format.RetentionMs: format.Unlimited}, "changed": {format.RetentionMs: "5"}}
	if got := Releases(map[string]string{"held": "1", "changed": "1"}, configs); len(got) != 1 || got["held"].Set[format.RetentionMs] != "1" {
		t.Errorf("got %+v", got)
	}
}

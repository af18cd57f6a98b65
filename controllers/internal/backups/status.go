package backups

import (
	"cmp"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/bytesize"
	"koperator.dev/koperator/internal/reconcile"
)

// Reasons of the conditions, besides those in a worker's report.
const (
	ReasonClusterNotFound = "ClusterNotFound"
	ReasonNoListener      = "NoListener"
	ReasonUserNotReady    = "UserNotReady"
	ReasonFailed          = "Failed"
	ReasonStopped         = "Stopped"
	ReasonFirstCopy       = "FirstCopy"
	ReasonWorkerDown      = "WorkerDown"
	ReasonStalled         = "Stalled"
	ReasonLogUnreadable   = "LogUnreadable"
	ReasonGap             = "Gap"
	ReasonOffline         = "PartitionOffline"
)

// Facts are what a pass has found.
type Facts struct {
	// Reason and Message say why the workers could not be deployed.
	Reason, Message string
	// Paused is the result of WhyPaused.
	Paused  string
	Workers []Worker
}

// Worker is what is known of a worker's Pod.
type Worker struct {
	Name string
	// Trouble is why its container does not run.
	Trouble string
	Report  task.Report
	// Unreadable is why its log cannot be read.
	Unreadable string
}

// stallLimit allows for a rolling restart, and for a worker that moves to another node.
func stallLimit(b *v1beta1.KafkaBackup) time.Duration { return 2*time.Minute + 3*interval(b) }

// firstCopyLimit is when a first copy counts as stalled, so that one that never ends raises an alert.
const firstCopyLimit = 24 * time.Hour

// Status keeps the last known window while the first worker does not report.
func Status(b *v1beta1.KafkaBackup, f Facts, now time.Time) v1beta1.KafkaBackupStatus {
	status := *b.Status.DeepCopy()
	status.ObservedGeneration = b.Generation
	conditions := reconcile.Conditions{List: &status.Conditions, Generation: b.Generation, Now: now}
	state := &task.BackupState{}
	if len(f.Workers) > 0 && f.Workers[0].Report.Backup != nil {
		state = f.Workers[0].Report.Backup
		status.RecoverableFrom, status.RecoverableUntil, status.LastGap = timeOf(state.From), timeOf(state.Until), timeOf(state.GapTime)
		status.Topics = int32(state.Topics)
		if !state.IsUnmeasured {
			status.Size, status.SizeBytes = bytesize.Format(state.Bytes), state.Bytes
			status.EarlierHistories = historiesOf(state.Earlier)
		}
		isContinuous, reason, message := continuity(state)
		conditions.Set(v1beta1.ConditionContinuous, reconcile.StatusOf(isContinuous), reason, message)
	}
	ready, reason, message := readiness(b, f, status.RecoverableUntil, state, now)
	if ready == metav1.ConditionTrue {
		message = remarkOn(status)
	}
	conditions.Set(v1beta1.ConditionReady, ready, reason, message)
	return status
}

// remarkOn returns the MESSAGE of a backup that is ready.
func remarkOn(status v1beta1.KafkaBackupStatus) string {
	if c := meta.FindStatusCondition(status.Conditions, v1beta1.ConditionContinuous); c != nil && c.Status == metav1.ConditionFalse {
		return "records are missing: " + c.Message
	}
	if status.Topics == 0 {
		return "no topic is copied: the cluster has none that spec.topics and spec.excludeTopics select"
	}
	if len(status.EarlierHistories) > 0 {
		return "the backup from before the restore never expires: see status.earlierHistories"
	}
	return ""
}

// maxHistories is the limit in the CRD's schema.
const maxHistories = 20

func historiesOf(all []task.History) (histories []v1beta1.BackupHistory) {
	for _, h := range all[max(0, len(all)-maxHistories):] {
		histories = append(histories, v1beta1.BackupHistory{
			Number: int32(h.Number), RecoverableFrom: timeOf(h.From), RecoverableUntil: timeOf(h.Until), Size: bytesize.Format(h.Bytes),
		})
	}
	return histories
}

func timeOf(at time.Time) *metav1.Time {
	if at.IsZero() {
		return nil
	}
	return &metav1.Time{Time: format.RoundUp(at)}
}

func continuity(state *task.BackupState) (isContinuous bool, reason, message string) {
	switch {
	case state.Offline != "":
		return false, ReasonOffline, state.Offline + " is offline, so the latest checkpoint has it only as far as it was copied"
	case state.Gap != "":
		return false, ReasonGap, state.Gap
	}
	return true, v1beta1.ConditionContinuous, ""
}

func readiness(b *v1beta1.KafkaBackup, f Facts, until *metav1.Time, state *task.BackupState, now time.Time) (_ metav1.ConditionStatus, reason, message string) {
	if f.Paused != "" {
		return metav1.ConditionUnknown, ReasonStopped, f.Paused
	}
	if f.Reason != "" {
		return metav1.ConditionFalse, f.Reason, f.Message
	}
	isCurrent := until != nil && now.Sub(until.Time) <= stallLimit(b)
	isOverdue := !isCurrent && now.Sub(b.CreationTimestamp.Time) > stallLimit(b)
	for _, w := range f.Workers {
		// Brokers that restart cause passing errors.
		isPassing := w.Report.Reason == task.ReasonKafka && isCurrent
		switch {
		case w.Trouble != "":
			return metav1.ConditionFalse, ReasonWorkerDown, w.Name + ": " + w.Trouble
		case w.Unreadable != "" && isOverdue:
			return metav1.ConditionFalse, ReasonLogUnreadable, fmt.Sprintf("the backup's state is unknown, because the log of %s cannot be read: %s", w.Name, w.Unreadable)
		case w.Report.Problem != "" && !isPassing:
			return metav1.ConditionFalse, cmp.Or(w.Report.Reason, ReasonFailed), w.Report.Problem
		}
	}
	missing, age := state.Missing, now.Sub(cmp.Or(state.Since, b.CreationTimestamp.Time))
	switch {
	case isCurrent:
		return metav1.ConditionTrue, v1beta1.ConditionReady, ""
	case until == nil && missing != "" && age <= firstCopyLimit:
		return metav1.ConditionUnknown, ReasonFirstCopy, missing
	case until == nil && age <= stallLimit(b):
		return metav1.ConditionUnknown, ReasonFirstCopy, "waiting for the first checkpoint"
	case missing != "":
		return metav1.ConditionFalse, ReasonStalled, missing + ": if this does not shrink, raise spec.workers or spec.consumerByteRate"
	}
	return metav1.ConditionFalse, ReasonStalled, fmt.Sprintf("there is no recent checkpoint: see kubectl describe pod -n %s -l %s=%s", b.Namespace, v1beta1.LabelBackup, b.Name)
}

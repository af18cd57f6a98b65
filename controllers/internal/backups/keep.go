package backups

import (
	"cmp"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/restores"
	"koperator.dev/koperator/internal/backup/task"
)

// Keep returns the earliest time that unfinished restores need from a backup, or zero. A change restarts the first worker, so a time
// counts only in the older half of the window.
func Keep(b *v1beta1.KafkaBackup, all []v1beta1.KafkaRestore, now time.Time) (keep time.Time) {
	for i := range all {
		at := neededBy(&all[i], b)
		if !at.IsZero() && at.Before(cmp.Or(keep, now.Add(-retention(b)/2))) {
			keep = at.UTC()
		}
	}
	return keep
}

func neededBy(r *v1beta1.KafkaRestore, b *v1beta1.KafkaBackup) time.Time {
	request, _ := restores.RequestOf(r, b) // an invalid time needs nothing
	isFromHere := cmp.Or(r.Spec.From.BackupName, b.Name) == b.Name && task.LocationOf(request.Destination) == task.LocationOf(b.Spec.Destination)
	switch {
	case !isFromHere || restores.HasEnded(r):
		return time.Time{}
	case request.Time.IsZero() && r.Status.Plan != nil:
		return r.Status.Plan.Checkpoint.Time
	}
	return request.Time
}

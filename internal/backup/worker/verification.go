package worker

import (
	"context"
	"time"

	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/damage"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/store"
	"koperator.dev/koperator/internal/backup/task"
)

// sliceSteps is how long a verification reads before it stores its progress, and lets other chores run.
const sliceSteps = 30

func (i *inspector) isVerificationDue() bool {
	if i.Verification.Every == 0 {
		return false
	}
	v := i.found.Verification
	return v.IsRunning() || i.Clock.Since(v.Began) >= i.Verification.Every
}

// verify reads the next files of the running pass, or begins one. It follows a survey.
func (i *inspector) verify(ctx context.Context, a archive.Archive) error {
	v := &i.found.Verification
	if !v.IsRunning() {
		*v = format.Verification{Began: i.Clock.Now().UTC(), Ended: v.Ended}
	}
	size := i.status.update(func(*task.BackupState) {}).Bytes
	end := i.Clock.Now().Add(sliceSteps * i.step())
	admit := func(file store.File) bool {
		if i.Clock.Now().After(end) {
			return false
		}
		// A slow download earns only a short burst.
		if earliest := i.Clock.Now().Add(-i.step()); i.nextRead.Before(earliest) {
			i.nextRead = earliest
		}
		wait := i.nextRead.Sub(i.Clock.Now())
		i.nextRead = i.nextRead.Add(damage.ReadTime(i.Verification, size, file.Size))
		return i.sleep(ctx, wait) == nil
	}
	isComplete, err := a.InspectAll(ctx, *v, admit, func(file archive.Inspection) {
		i.note(file)
		v.LastFile = file.Key
	})
	if isComplete {
		*v = format.Verification{Began: v.Began, Ended: i.Clock.Now().UTC().Add(time.Nanosecond)}
	}
	// After a finding, the survey reports. Otherwise the backup would seem verified and intact.
	if !i.isSurveyDue() {
		i.report(*i.health)
	}
	return err
}

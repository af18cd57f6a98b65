package restoreplanner

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/journal"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/reconcile"
)

// maxDescription is the limit in the CRD's schema.
const maxDescription = 32768

// Judge decides on the result of a Plan task. It returns an attempt if that may begin.
func Judge(r *v1beta1.KafkaRestore, request Request, run Run, enforcesACLs bool, now time.Time) (State, *journal.Attempt) {
	p, location := run.Report.Proposal, task.LocationOf(request.Destination)
	isEmpty := p != nil && p.IsEmpty && IsStanding(r)
	switch {
	case run.Report.Reason == task.ReasonNoBackup || isEmpty:
		return noBackup(r, location), nil
	case run.HasFailed():
		return State{Phase: v1beta1.RestorePlanning, Reason: task.ReasonFailed, Message: run.failure(), NeedsHelp: true}, nil
	case !run.IsDone():
		return State{Phase: v1beta1.RestorePlanning, Reason: ReasonPlanning, Message: "reading " + location}.With([]Run{run}, now), nil
	case p == nil:
		return unfit(r, fmt.Sprintf("the log of Pod %s has no plan: remove spec.image", run.Pod.Name)), nil
	}
	a := &journal.Attempt{
		Restore: request.Restore, Name: r.Name, Location: location, Asked: request.Time, Planned: run.Report.Time,
		Stage: journal.Preparing, Held: p.Held, Suspended: p.Suspended, Owner: p.Owner, Lacks: p.Lacks, Undo: p.Undo,
	}
	a.ID = hashOf(run.Pod.UID, run.Report.Time)
	a.Time = p.Checkpoint
	a.Later = p.Later
	text := p.Text
	if !enforcesACLs {
		text += "The cluster does not enforce ACLs: keep clients away yourself until the restore is complete.\n"
	}
	if len(p.Refusals) > 0 {
		refused := unfit(r, strings.Join(p.Refusals, "; "))
		refused.Plan = planOf(a, text)
		return refused, nil
	}
	if why := whyRevoked(r, p.Access, a.Planned); why != "" && r.Spec.ApprovedPlan != a.ID {
		message := fmt.Sprintf("the checkpoint of %s %s: read status.plan, then set spec.approvedPlan to %s", format.Stamp(a.Time), why, a.ID)
		return State{Phase: v1beta1.RestoreAwaitingApproval, Reason: task.ReasonRevokedACLs, Message: message, NeedsHelp: true, Plan: planOf(a, text)}, nil
	}
	if why := whyStale(r, cmp.Or(p.Latest, a.Time), p.HadStalled, a.Planned); why != "" && r.Spec.ApprovedPlan != a.ID {
		message := fmt.Sprintf("the checkpoint of %s %s, and later records are lost: read status.plan, then set spec.approvedPlan to %s", format.Stamp(a.Time), why, a.ID)
		return State{Phase: v1beta1.RestoreAwaitingApproval, Reason: ReasonTooOld, Message: message, NeedsHelp: true, Plan: planOf(a, text)}, nil
	}
	return offer(r, a, text)
}

// defaultMaxAge is for the stalls that leave no trace in the destination, such as expired credentials. It includes the time since the
// disaster: an unattended recovery begins within minutes, and a later one has a user who can approve it.
const defaultMaxAge = time.Hour

// whyStale says why a checkpoint needs approval, or is empty. A user who sets an age or a time has said what is acceptable.
func whyStale(r *v1beta1.KafkaRestore, checkpoint time.Time, hadStalled bool, now time.Time) string {
	age := now.Sub(checkpoint)
	limit := time.Duration(r.Spec.MaxCheckpointAgeMinutes) * time.Minute
	switch {
	case limit > 0 && age > limit:
		return "is older than spec.maxCheckpointAgeMinutes"
	case limit > 0 || r.Spec.Time != "":
		return ""
	case hadStalled:
		return "is the last one before the backup stalled"
	case age > defaultMaxAge:
		return "is over an hour old, so the backup may have stalled"
	}
	return ""
}

// whyRevoked says why a checkpoint's ACLs need approval, or is empty. A time accepts the loss of records, but not the return of access.
// Without one, whyStale covers an old backup.
func whyRevoked(r *v1beta1.KafkaRestore, access task.Access, now time.Time) string {
	if access.Revoked != "" {
		return "brings back revoked ACLs of " + access.Revoked
	}
	limit := cmp.Or(time.Duration(r.Spec.MaxCheckpointAgeMinutes)*time.Minute, defaultMaxAge)
	isBackupOld := now.Sub(access.KnownUntil) > limit
	if r.Spec.Time != "" && access.Granted != "" && isBackupOld {
		return fmt.Sprintf("has ACLs of %s, which may have been revoked after the backup ended at %s", access.Granted, format.Stamp(access.KnownUntil))
	}
	return ""
}

// PlanLife is how long a plan waits for its approval before it is made again, and how long its checkpoint is kept from expiring.
const PlanLife = 24 * time.Hour

// IsPlanStale reports whether to repeat a Plan task that has succeeded, but has begun no attempt.
func IsPlanStale(s State, run Run, now time.Time) bool {
	if !run.IsDone() {
		return false
	}
	if s.Phase == v1beta1.RestoreAwaitingApproval {
		return now.Sub(run.Report.Time) > PlanLife
	}
	return s.NeedsHelp && run.IsRetryDue(now)
}

// WhileLocked keeps a one-time restore from failing, which would admit clients to the target that it has kept empty.
func (s State) WhileLocked() State {
	if s.Phase == v1beta1.RestoreFailed {
		s.Phase = v1beta1.RestorePlanning
		s.NeedsHelp = true
	}
	return s
}

// Claim is Judge for an unclaimed attempt, which a restore resumes if it asks for the same.
func Claim(r *v1beta1.KafkaRestore, request Request, a journal.Attempt, now time.Time) (State, *journal.Attempt) {
	if !request.Continues(&a) {
		return unfit(r, fmt.Sprintf("the restore of %s is unfinished: repeat its command to resume it, or abandon it with kubectl koperator restore %s -n %s --abandon",
			Describe(&a), r.Spec.ClusterRef.Name, r.Namespace)), nil
	}
	a.Name = r.Name
	a.IsUnclaimed = false
	a.Planned = now
	return offer(r, &a, fmt.Sprintf("The interrupted restore of %s will resume.", Describe(&a)))
}

func offer(r *v1beta1.KafkaRestore, a *journal.Attempt, text string) (State, *journal.Attempt) {
	if r.Spec.RequireApproval && r.Spec.ApprovedPlan != a.ID {
		message := "read status.plan, then set spec.approvedPlan to " + a.ID
		return State{Phase: v1beta1.RestoreAwaitingApproval, Reason: ReasonAwaitingApproval, Message: message, Plan: planOf(a, text)}, nil
	}
	state := StateOf(a)
	state.Plan = planOf(a, text)
	return state, a
}

func planOf(a *journal.Attempt, text string) *v1beta1.RestorePlan {
	return &v1beta1.RestorePlan{ID: a.ID, Checkpoint: metav1.NewTime(format.RoundUp(a.Time)), Description: reconcile.Shorten(text, maxDescription)}
}

// unfit ends a one-time restore. A standing one plans again, because giving up would admit clients to an empty cluster.
func unfit(r *v1beta1.KafkaRestore, message string) State {
	if IsStanding(r) {
		return State{Phase: v1beta1.RestorePlanning, Reason: task.ReasonRefused, Message: message, NeedsHelp: true}
	}
	return State{Phase: v1beta1.RestoreFailed, Reason: task.ReasonRefused, Message: message}
}

func noBackup(r *v1beta1.KafkaRestore, location string) State {
	if r.Spec.AllowEmpty {
		message := location + " has no records, so the cluster starts empty. Remove spec.allowEmpty once it has some"
		return State{Phase: v1beta1.RestoreSkipped, Reason: task.ReasonNoBackup, Message: message}
	}
	advice := "or wait until the KafkaBackup is ready"
	if IsStanding(r) {
		advice = "or set spec.allowEmpty if this is the first deployment"
	}
	state := unfit(r, location+" has no checkpoint with records: check the bucket and prefix or the path, "+advice)
	state.Reason = task.ReasonNoBackup
	return state
}

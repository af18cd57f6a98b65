package restoreplanner

import (
	"maps"
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/journal"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/cluster"
)

var titles = map[journal.Stage]string{
	journal.Locked:     "denying clients until the restore is complete",
	journal.Preparing:  "denying clients, and creating the topics",
	journal.Producing:  "producing the records, and restoring their groups",
	journal.Writing:    "stopping the cluster, and writing its volumes",
	journal.Installing: "installing the records",
	journal.Discarding: "deleting the staged records",
	journal.Starting:   "starting the cluster",
	journal.Resetting:  "resetting the topics for a new plan",
	journal.Finishing:  "restoring group offsets, ACLs and quotas",
	journal.Admitting:  "admitting clients",
	journal.Ended:      "clients are admitted",
	journal.Lost:       "the restore's progress is lost",
}

// StartOver is the advice for an attempt that cannot continue.
const StartOver = "stop the clients, delete this KafkaRestore and its topics, and restore again"

// Title says what happens in a stage.
func Title(stage journal.Stage) string { return titles[stage] }

// Advance returns an attempt whose stage is done, in its next one.
func Advance(a journal.Attempt) *journal.Attempt {
	switch {
	case a.Stage == journal.Preparing && a.Topic != "":
		a.Stage = journal.Producing
	case a.Stage == journal.Preparing:
		a.Stage = journal.Writing
	case a.Stage == journal.Writing:
		a.Stage = journal.Installing
	case a.Stage == journal.Installing || a.Stage == journal.Discarding:
		a.Stage = journal.Starting
	case a.Stage == journal.Starting && a.Replans:
		a.Stage = journal.Resetting
	case a.Stage == journal.Resetting:
		return relock(a)
	case a.Stage == journal.Starting && a.Outcome == nil:
		a.Stage = journal.Finishing
	case a.Stage == journal.Admitting:
		a.Stage = journal.Ended
	default:
		a.Stage = journal.Admitting
	}
	return &a
}

// EndEarly returns an attempt that only cleans up. It deletes no record that Kafka has.
func EndEarly(a journal.Attempt, reason, message string) *journal.Attempt {
	a.Outcome = &journal.Outcome{Reason: reason, Message: message}
	a.Replans = false
	a.IsUnclaimed = false
	if a.Stage.UsesVolumes() {
		a.Stage = journal.Discarding
	} else if a.Stage != journal.Starting {
		a.Stage = journal.Admitting
	}
	return &a
}

// CanReplan reports whether an attempt is in a stage that may not have given Kafka any record. A topic must also be empty.
func CanReplan(a *journal.Attempt) bool {
	if a.Undo == nil { // a journal of v0.7.0 or earlier, whose writers installed records at once
		return false
	}
	return a.Stage == journal.Preparing || a.Stage == journal.Writing || a.Stage == journal.Producing
}

// Replan returns an attempt that undoes its work, and keeps denying clients until the next plan.
func Replan(a journal.Attempt) *journal.Attempt {
	a.Replans = true
	if a.Stage == journal.Writing {
		a.Stage = journal.Discarding
		return &a
	}
	a.Stage = journal.Resetting
	return &a
}

// Refuse handles a target that has become unfit since the plan, for example because it has received records.
func Refuse(a journal.Attempt, why string) *journal.Attempt {
	if a.WasLocked {
		return relock(a)
	}
	// Those records are not the backup's, so they must not get its retention or other settings.
	a.Held = nil
	a.Suspended = nil
	return EndEarly(a, task.ReasonRefused, why)
}

// Lock returns the attempt of a new cluster that has no plan yet.
func Lock(name string) *journal.Attempt {
	return &journal.Attempt{Name: name, Stage: journal.Locked, WasLocked: true}
}

// relock drops an attempt's plan, and keeps its target.
func relock(a journal.Attempt) *journal.Attempt {
	locked := Lock(a.Name)
	locked.Topic = a.Topic
	locked.Into = a.Into
	locked.More = a.More
	return locked
}

// Revise returns the running attempt after what users have deleted: its journal, its cluster or its KafkaRestore.
func Revise(j journal.Journal, kc *v1beta1.KafkaCluster, all []v1beta1.KafkaRestore) *journal.Attempt {
	a := j.Running
	if note := cluster.RestoreOf(kc); a == nil && note != nil && note.Name != "" {
		return &journal.Attempt{Name: note.Name, Restore: task.Restore{Topic: note.Topic, Into: note.Topic, More: note.More}, Stage: journal.Lost}
	}
	if a == nil || isForAnother(j, kc) {
		return nil
	}
	isWanted := slices.ContainsFunc(all, func(r v1beta1.KafkaRestore) bool {
		locksOtherTopic := a.Stage == journal.Locked && !slices.Equal(a.Targets(), TopicsOf(&r).Targets())
		return r.Name == a.Name && r.DeletionTimestamp.IsZero() && !locksOtherTopic
	})
	isEnding := a.Outcome != nil || a.Stage == journal.Admitting || a.Stage == journal.Ended
	if a.IsUnclaimed {
		isWanted = kc.Annotations[v1beta1.AnnotationAbandonRestore] != "true"
		isEnding = false
	}
	if isWanted || isEnding {
		return a
	}
	return EndEarly(*a, ReasonAbandoned, "the restore was abandoned. Its topics may be empty or incomplete: delete them before you restore again")
}

// isForAnother is false for a KafkaCluster that was created again on the same volumes, which still have the deny ACLs.
func isForAnother(j journal.Journal, kc *v1beta1.KafkaCluster) bool {
	return j.Cluster != kc.UID && j.Running.ClusterID != kc.Status.ClusterID
}

// WithResult records how a whole cluster's restore ends, before clients are admitted, and before backup workers start and look for it.
func WithResult(j journal.Journal) journal.Journal {
	a := j.Running
	if a == nil || a.Stage != journal.Admitting || a.Topic != "" {
		return j
	}
	switch {
	case a.Outcome == nil:
		j.Abandoned = nil
		j.Restored = &journal.Origin{
			ID: a.ID, ClusterID: a.ClusterID, Location: a.Location, Checkpoint: a.Time, Asked: a.Asked, Planned: a.Planned,
			Exclude: a.Exclude, Owner: a.Owner, Lacks: a.Lacks,
		}
	case a.Outcome.Reason == ReasonAbandoned:
		j.Abandoned = &journal.Abandonment{ClusterID: a.ClusterID, Time: a.Since}
	}
	return j
}

// WasAbandoned reports whether clients were admitted to this cluster without its records.
func WasAbandoned(j journal.Journal, kc *v1beta1.KafkaCluster) bool {
	return j.Abandoned != nil && j.Abandoned.ClusterID == kc.Status.ClusterID
}

// Annotations returns what a KafkaCluster tells other controllers about its restores. An empty value removes one. hasPods keeps the
// cluster stopped until the brokers' Pod names are free.
func Annotations(j journal.Journal, kc *v1beta1.KafkaCluster, hasPods bool) map[string]string {
	wanted := map[string]string{v1beta1.AnnotationRestore: "", v1beta1.AnnotationRestoring: "", v1beta1.AnnotationAbandonRestore: ""}
	a, held := j.Running, heldTopics(j.AfterAttempt())
	// A deleted journal must not release retention.
	wasRefused := a != nil && a.Outcome != nil && a.Outcome.Reason == task.ReasonRefused
	isLocked := a != nil && a.Stage == journal.Locked
	if held != "" || wasRefused || isLocked {
		wanted[v1beta1.AnnotationRetentionHeld] = held
	}
	if a == nil || a.Stage == journal.Ended {
		return wanted
	}
	if a.Stage == journal.Admitting && a.Outcome == nil {
		wanted[v1beta1.AnnotationRestored] = Restored{At: a.Since, Topic: a.Into, More: a.More, Exclude: a.Exclude}.String()
	}
	// Without its journal, nothing says whether the volumes are complete.
	staysStopped := a.Stage == journal.Lost || (a.Stage == journal.Starting && hasPods)
	stops := a.Stage.UsesVolumes() || (staysStopped && cluster.IsStoppedByRestore(kc))
	note := cluster.Restore{Name: a.Name, Topic: a.Into, More: a.More, Stops: stops}
	wanted[v1beta1.AnnotationRestore] = note.String()
	wanted[v1beta1.AnnotationRestoring] = strings.Join(a.Targets(), " ")
	return wanted
}

// heldTopics abbreviates a whole cluster's, whose names may not fit into an annotation.
func heldTopics(j journal.Journal) string {
	if j.HoldsAll && len(j.Held) > 0 {
		return "*"
	}
	return strings.Join(slices.Sorted(maps.Keys(j.Held)), " ")
}

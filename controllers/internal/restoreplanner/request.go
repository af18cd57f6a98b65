// Package restoreplanner decides each step of a KafkaRestore, and builds its Pods and its status. internal/backup has what the Pods do.
//
// A whole cluster gets its topics, stops, has its volumes written, and starts again. Single topics are created, and their records are produced.
// In both cases an ACL denies all clients from the first change to the last, so none sees or disturbs a partial result.
package restoreplanner

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/journal"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/compare"
	"koperator.dev/koperator/internal/reconcile"
)

// Request is a KafkaRestore with its KafkaBackup resolved.
type Request struct {
	// Restore has no ID.
	task.Restore
	Destination v1beta1.BackupDestination
	Template    *runtime.RawExtension
}

// RequestOf takes the KafkaBackup that the restore names, if it does.
func RequestOf(r *v1beta1.KafkaRestore, backup *v1beta1.KafkaBackup) (Request, error) {
	request := Request{
		Restore:     TopicsOf(r),
		Destination: ptr.Deref(r.Spec.From.Destination, backup.Spec.Destination),
		Template:    cmp.Or(r.Spec.PodTemplate, backup.Spec.PodTemplate),
	}
	for _, topic := range r.Spec.ExcludeTopics {
		request.Exclude = append(request.Exclude, string(topic))
	}
	slices.Sort(request.Exclude)
	if r.Spec.Time == "" {
		return request, nil
	}
	at, err := time.Parse(time.RFC3339, r.Spec.Time)
	if err != nil {
		return request, fmt.Errorf("correct spec.time: %w", err)
	}
	request.Time = at
	return request, nil
}

// TopicsOf returns the topics of a restore, sorted, or none for the whole cluster.
func TopicsOf(r *v1beta1.KafkaRestore) task.Restore {
	if len(r.Spec.Topics) == 0 {
		return task.Restore{Topic: string(r.Spec.Topic), Into: string(cmp.Or(r.Spec.Into, r.Spec.Topic))}
	}
	var names []string
	for _, topic := range r.Spec.Topics {
		names = append(names, string(topic))
	}
	slices.Sort(names)
	return task.Restore{Topic: names[0], Into: names[0], More: names[1:]}
}

// Continues reports whether an attempt does what is requested.
func (r Request) Continues(a *journal.Attempt) bool {
	isSameTime := r.Time.IsZero() || r.Time.Equal(a.Asked) || r.Time.Equal(format.RoundUp(a.Time))
	isSameTopics := a.Topic == r.Topic && slices.Equal(a.Targets(), r.Targets()) && slices.Equal(a.Exclude, r.Exclude)
	return a.Location == task.LocationOf(r.Destination) && isSameTopics && isSameTime
}

// IsStanding reports whether a restore fills its cluster whenever that is new.
func IsStanding(r *v1beta1.KafkaRestore) bool { return TopicsOf(r).Topic == "" && !r.Spec.Once }

// IsAwaited reports whether a restore has yet to check a cluster. No ACL may admit a client before that.
func IsAwaited(r *v1beta1.KafkaRestore, kc *v1beta1.KafkaCluster) bool {
	isForCluster := r.Spec.ClusterRef.Name == kc.Name && r.DeletionTimestamp.IsZero()
	return isForCluster && IsStanding(r) && r.Status.ObservedCluster != cluster.Incarnation(kc)
}

// HasEnded reports whether a restore has a result for its current spec.
func HasEnded(r *v1beta1.KafkaRestore) bool {
	return r.Status.Phase.IsFinal() && r.Status.ObservedGeneration == r.Generation
}

// IsSettled reports whether a restore's result still holds.
func IsSettled(r *v1beta1.KafkaRestore, kc *v1beta1.KafkaCluster, j journal.Journal) bool {
	hidesAbandonment := IsStanding(r) && r.Status.Phase == v1beta1.RestoreSkipped && WasAbandoned(j, kc)
	return HasEnded(r) && !IsAwaited(r, kc) && !hidesAbandonment
}

// Compare puts standing restores first, because a single topic's records would make the cluster unfit for them.
func Compare(a, b v1beta1.KafkaRestore) int {
	switch {
	case IsStanding(&a) == IsStanding(&b):
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	case IsStanding(&a):
		return -1
	}
	return 1
}

// Describe says what an attempt restores.
func Describe(a *journal.Attempt) string {
	what := "the cluster"
	if a.Topic != "" {
		what = fmt.Sprintf("topic %s into %s", a.Topic, a.Into)
	}
	const most = 5
	if len(a.More) > 0 {
		what = "the topics " + reconcile.List(a.Sources(), most)
	}
	if len(a.Exclude) > 0 {
		what += " without " + reconcile.List(a.Exclude, most)
	}
	return fmt.Sprintf("%s from %s at %s", what, a.Location, format.Stamp(a.Time))
}

// hashOf returns a short name for some values. It starts with a letter, so YAML takes it for a string.
func hashOf(values ...any) string {
	return "r" + compare.Hash(values...)[:10]
}

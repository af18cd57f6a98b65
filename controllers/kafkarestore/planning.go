package kafkarestore

import (
	"cmp"
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/restoreplanner"
	"koperator.dev/koperator/internal/apply"
	"koperator.dev/koperator/internal/backup/journal"
	"koperator.dev/koperator/internal/reconcile"
)

// consider works toward the plan of a restore that has not begun, or has only locked its cluster.
func (s *scope) consider(ctx context.Context, r *v1beta1.KafkaRestore) (restoreplanner.State, error) {
	state, err := s.decide(ctx, r)
	// The plan is in its Pod's log, and its approval must outlast an outage. Another attempt waits for all Pods to go.
	isInterrupted := err != nil || state.Reason == restoreplanner.ReasonClusterNotReady
	isItsTurn := s.journal.Running == nil || s.owns(*r)
	if isInterrupted && isItsTurn {
		s.pods.keep(restoreplanner.PlannerName(r))
	}
	if err == nil && state.Phase == v1beta1.RestoreSkipped { // allowEmpty has accepted the empty cluster
		err = s.forgetAbandoned(ctx)
	}
	if err != nil || !state.Phase.IsFinal() || !s.owns(*r) {
		return state, err
	}
	unlocking := restoreplanner.EndEarly(*s.journal.Running, state.Reason, state.Message)
	return restoreplanner.StateOf(unlocking), s.enter(ctx, unlocking)
}

func (s *scope) decide(ctx context.Context, r *v1beta1.KafkaRestore) (restoreplanner.State, error) {
	if a := s.journal.Running; a != nil && !s.owns(*r) {
		return s.queue(ctx, r, a)
	}
	if first := &s.restores[0]; first != r && restoreplanner.IsAwaited(first, s.cluster) {
		return restoreplanner.Pending(restoreplanner.ReasonQueued, "waiting for the KafkaRestore "+first.Name), nil
	}
	t, err := s.target()
	if err != nil {
		return restoreplanner.Pending(restoreplanner.ReasonClusterNotReady, err.Error()), nil
	}
	written, err := s.check(ctx, r, t)
	if err != nil {
		return restoreplanner.State{}, err
	}
	s.isChecked[r.Name] = true
	if len(written) > 0 {
		return s.skip(ctx, r, written)
	}
	if why := restoreplanner.WhyNotServing(s.cluster); why != "" && restoreplanner.TopicsOf(r).Topic == "" {
		return restoreplanner.Pending(restoreplanner.ReasonClusterNotReady, why), nil
	}
	return s.plan(ctx, r, t)
}

// skip ends a restore whose target has records. One that waits for a disaster must name a backup that exists.
func (s *scope) skip(ctx context.Context, r *v1beta1.KafkaRestore, written []string) (restoreplanner.State, error) {
	state := restoreplanner.Occupied(r, s.cluster, s.journal.Journal, written)
	if state.Phase != v1beta1.RestoreSkipped || s.owns(*r) {
		return state, nil
	}
	if _, err := s.backupOf(ctx, r); err != nil {
		return restoreplanner.State{}, err
	}
	return state, nil
}

// queue waits for another attempt, or takes over an unclaimed one.
func (s *scope) queue(ctx context.Context, r *v1beta1.KafkaRestore, a *journal.Attempt) (restoreplanner.State, error) {
	s.isChecked[r.Name] = true // that attempt either denies all clients, or has found the cluster in use
	if !a.IsUnclaimed {
		return restoreplanner.Pending(restoreplanner.ReasonQueued, "waiting for the restore "+cmp.Or(a.Name, a.ID)), nil
	}
	b, err := s.builder(ctx, r)
	if err != nil {
		return restoreplanner.State{}, err
	}
	state, claimed := restoreplanner.Claim(r, b.Request, *a, s.now)
	if claimed == nil {
		return state, nil
	}
	return state, s.begin(ctx, r, claimed)
}

// check returns the topics whose records prevent a restore. It locks a cluster that has neither records nor clients.
func (s *scope) check(ctx context.Context, r *v1beta1.KafkaRestore, t target) ([]string, error) {
	if s.owns(*r) {
		// Only a super user can have written since. The plan then refuses, and the other clients stay out.
		missing, err := t.missingDenials(ctx, restoreplanner.TopicsOf(r).Targets())
		if err != nil || len(missing) == 0 {
			return nil, err
		}
	}
	written, err := t.written(ctx, restoreplanner.TopicsOf(r).Targets())
	locks := restoreplanner.IsStanding(r) || s.owns(*r)
	if err != nil || len(written) > 0 || !locks {
		return written, err
	}
	if !s.owns(*r) {
		users, _, err := t.users(ctx)
		if err != nil || restoreplanner.AdmitsClients(users) {
			return nil, err
		}
		// The journal describes records that are gone, unless it still holds the retention of an abandoned restore's topics.
		if !restoreplanner.WasAbandoned(s.journal.Journal, s.cluster) {
			s.journal.Journal = journal.Journal{}
		}
		if err := s.begin(ctx, r, restoreplanner.Lock(r.Name)); err != nil {
			return nil, err
		}
	}
	return nil, t.deny(ctx, restoreplanner.TopicsOf(r).Targets())
}

// plan leaves the proposal in its Pod's log until it is approved.
func (s *scope) plan(ctx context.Context, r *v1beta1.KafkaRestore, t target) (restoreplanner.State, error) {
	planning := restoreplanner.State{Phase: v1beta1.RestorePlanning}
	b, err := s.builder(ctx, r)
	if err != nil {
		return planning, err
	}
	pod, err := b.Planner(r)
	if err != nil {
		return planning, err
	}
	run, err := s.pods.run(ctx, pod)
	if err != nil {
		return planning, err
	}
	if run.IsDone() && run.LogErr != nil {
		return planning, fmt.Errorf("%w. If this lasts, delete that Pod", run.LogErr)
	}
	_, enforcesACLs, err := t.users(ctx, restoreplanner.Everyone)
	if err != nil {
		return planning, err
	}
	state, a := restoreplanner.Judge(r, b.Request, run, enforcesACLs, s.now)
	if s.owns(*r) {
		state = state.WhileLocked()
	}
	if restoreplanner.IsPlanStale(state, run, s.now) {
		return state, s.pods.remove(ctx, run.Pod)
	}
	if a == nil {
		return state, nil
	}
	a.WasLocked = s.owns(*r)
	s.journal.DefaultRetention = run.Report.Proposal.DefaultRetention
	// The status comes first, because only it keeps the plan's description.
	if err := s.report(ctx, r, state); err != nil {
		return planning, err
	}
	return state, s.begin(ctx, r, a)
}

func (s *scope) builder(ctx context.Context, r *v1beta1.KafkaRestore) (restoreplanner.Builder, error) {
	b, err := s.plainBuilder(ctx, r)
	if err != nil {
		return b, err
	}
	b.Request, err = s.request(ctx, r)
	return b, err
}

func (s *scope) request(ctx context.Context, r *v1beta1.KafkaRestore) (restoreplanner.Request, error) {
	backup, err := s.backupOf(ctx, r)
	if err != nil {
		return restoreplanner.Request{}, err
	}
	return restoreplanner.RequestOf(r, backup)
}

// backupOf returns an empty one for a restore that names its destination.
func (s *scope) backupOf(ctx context.Context, r *v1beta1.KafkaRestore) (*v1beta1.KafkaBackup, error) {
	backup, name := &v1beta1.KafkaBackup{}, r.Spec.From.BackupName
	if name == "" {
		return backup, nil
	}
	err := s.Client.Get(ctx, client.ObjectKey{Namespace: r.Namespace, Name: name}, backup)
	if apierrors.IsNotFound(err) {
		missing := fmt.Errorf("there is no KafkaBackup %s in namespace %s: create it, or use spec.from.destination", name, r.Namespace)
		return nil, reconcile.WithReason(restoreplanner.ReasonBackupNotFound, missing)
	}
	return backup, err
}

// plainBuilder is for Pods that do not read the backup.
func (s *scope) plainBuilder(ctx context.Context, r *v1beta1.KafkaRestore) (b restoreplanner.Builder, err error) {
	b = restoreplanner.Builder{Cluster: s.cluster, Image: r.Spec.Image, Request: restoreplanner.Request{Template: r.Spec.PodTemplate}}
	b.Namespace, err = apply.ReadNamespace(ctx, s.Reader, s.name.Namespace)
	if err == nil && b.Image == "" {
		b.Image, err = s.Image(ctx)
	}
	return b, err
}

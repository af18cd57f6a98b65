package kafkarestore

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/reclaim"
	"koperator.dev/koperator/controllers/internal/restoreplanner"
	"koperator.dev/koperator/internal/advice"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/reconcile"
)

// checkBackups decides whether a cluster without a standing restore may get ACLs, and notes that on it for tenants.CheckRestores.
func (s *scope) checkBackups(ctx context.Context) error {
	list := &v1beta1.KafkaBackupList{}
	if err := s.Client.List(ctx, list, client.InNamespace(s.name.Namespace)); err != nil {
		return fmt.Errorf("listing KafkaBackups: %w", err)
	}
	awaited := restoreplanner.AwaitedBackups(s.cluster, list.Items, s.restores)
	if len(awaited) == 0 {
		return s.withdrawHold(ctx)
	}
	if s.cluster.Spec.Stopped {
		return nil
	}
	if s.now.Sub(s.cluster.CreationTimestamp.Time) < restoreplanner.Patience { // its clients wait for the next pass
		s.pace.Changed(s.now)
	}
	s.poll()
	isInUse, err := s.isInUse(ctx)
	if isInUse {
		return s.noteCheck(ctx, cluster.BackupCheck{})
	}
	if s.journal.Running != nil { // it waits for all Pods to go
		return nil
	}
	if err != nil { // the KafkaCluster reports that Kafka does not answer
		s.inspectEarly(ctx, awaited)
		return nil
	}
	check, isKnown := s.inspectBackups(ctx, awaited)
	if !isKnown {
		return nil
	}
	return s.noteCheck(ctx, check)
}

// isInUse reports whether it is too late to keep clients out, or impossible, or whether a user has given up a restore.
func (s *scope) isInUse(ctx context.Context) (bool, error) {
	t, err := s.target()
	if err != nil {
		return false, err
	}
	users, enforcesACLs, err := t.users(ctx)
	if err != nil {
		return false, err
	}
	if !enforcesACLs || restoreplanner.AdmitsClients(users) || restoreplanner.WasAbandoned(s.journal.Journal, s.cluster) {
		return true, nil
	}
	written, err := t.written(ctx, nil)
	return len(written) > 0, err
}

// inspectEarly reads the destinations while a cluster starts for the first time, so that empty ones do not delay its clients.
func (s *scope) inspectEarly(ctx context.Context, backups []*v1beta1.KafkaBackup) {
	if s.cluster.Annotations[cluster.AnnotationEstablished] == "" {
		s.inspectBackups(ctx, backups)
		return
	}
	for _, b := range backups {
		s.pods.keep(restoreplanner.BackupInspectorName(b))
	}
}

// inspectBackups returns the first reason to keep clients out. That there is none is known only once every Pod has ended.
func (s *scope) inspectBackups(ctx context.Context, backups []*v1beta1.KafkaBackup) (check cluster.BackupCheck, isKnown bool) {
	isKnown = true
	for _, b := range backups {
		found, err := s.inspectBackup(ctx, b)
		if err != nil {
			found = &restoreplanner.Inspection{Problem: err.Error()}
		}
		if found == nil {
			isKnown = false
			continue
		}
		if why := restoreplanner.WhyNotEmpty(b.Name, *found); why != "" && check.Backup == "" {
			check = cluster.BackupCheck{Backup: b.Name, Why: why}
		}
	}
	return check, isKnown || check.Backup != ""
}

// inspectBackup returns nil until its Pod has ended.
func (s *scope) inspectBackup(ctx context.Context, backup *v1beta1.KafkaBackup) (*restoreplanner.Inspection, error) {
	if err := s.checkPreviousVolume(ctx, backup); err != nil {
		return nil, err
	}
	b, err := s.plainBuilder(ctx, &v1beta1.KafkaRestore{})
	if err != nil {
		return nil, err
	}
	pod, err := b.BackupInspector(backup)
	if err != nil {
		return nil, err
	}
	run, err := s.pods.run(ctx, pod)
	if err != nil {
		return nil, err
	}
	if restoreplanner.IsInspectionStale(run, s.now) {
		err = s.pods.remove(ctx, run.Pod)
	}
	return restoreplanner.InspectionOf(task.LocationOf(backup.Spec.Destination), run, s.now), err
}

// checkPreviousVolume fails if a backup's records may be on a volume that its PVC no longer has.
func (s *scope) checkPreviousVolume(ctx context.Context, backup *v1beta1.KafkaBackup) error {
	destination := backup.Spec.Destination.Volume
	if destination == nil {
		return nil
	}
	volumes, err := reclaim.Volumes{Reader: s.Reader, Namespace: backup.Namespace}.OfBackup(ctx, backup.Name)
	if reconcile.IsRefusal(err) { // without the permission, none was retained
		return nil
	}
	if name := restoreplanner.PreviousVolume(destination.ClaimName, volumes); name != "" {
		return fmt.Errorf("its previous PersistentVolume %s is not that of PVC %s. Restore from that volume (docs/restore.md#a-backups-previous-volume), or delete it", name, destination.ClaimName)
	}
	return err
}

func (s *scope) noteCheck(ctx context.Context, check cluster.BackupCheck) error {
	check.Of = s.incarnation
	return s.annotate(ctx, map[string]string{v1beta1.AnnotationBackupCheck: check.String()})
}

// withdrawHold removes the message about a KafkaBackup that is gone, or that a KafkaRestore has taken over from.
func (s *scope) withdrawHold(ctx context.Context) error {
	if advice.HeldByBackup(s.cluster) == "" {
		return nil
	}
	return s.annotate(ctx, map[string]string{v1beta1.AnnotationBackupCheck: ""})
}

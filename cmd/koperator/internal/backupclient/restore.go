// Package backupclient is the kubectl plugin's side of a backup: it creates a KafkaRestore, has its plan approved and follows it, or
// runs a verification.
package backupclient

import (
	"cmp"
	"context"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/procedure"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/commonmeta"
)

// managedBy marks the KafkaRestores that the plugin deletes once they have ended.
const managedBy = "kubectl-koperator"

// Restore is one run of kubectl koperator restore.
type Restore struct {
	procedure.Runner
	Client  client.Client
	Clock   clock.PassiveClock
	Cluster client.ObjectKey
	// IsUnattended means that Confirm asks no user.
	IsUnattended bool
}

func (c Restore) readCluster(ctx context.Context) (*v1beta1.KafkaCluster, error) {
	kc := &v1beta1.KafkaCluster{}
	if err := c.Client.Get(ctx, c.Cluster, kc); err != nil {
		return nil, fmt.Errorf("reading KafkaCluster in namespace %s: %w", c.Cluster.Namespace, err)
	}
	return kc, nil
}

func (c Restore) with(flag string) string {
	return fmt.Sprintf("kubectl koperator restore %s -n %s %s", c.Cluster.Name, c.Cluster.Namespace, flag)
}

func isOwn(r *v1beta1.KafkaRestore) bool { return r.Labels[v1beta1.LabelManagedBy] == managedBy }

// Restore starts a restore or follows the running one, and returns when clients can use the records.
func (c Restore) Restore(ctx context.Context, spec v1beta1.KafkaRestoreSpec) error {
	kc, err := c.readCluster(ctx)
	if err != nil {
		return err
	}
	r, err := c.findEarlier(ctx, kc, spec)
	if err != nil {
		return err
	}
	if r != nil {
		return c.resume(ctx, r, spec)
	}
	r = &v1beta1.KafkaRestore{Spec: spec, ObjectMeta: metav1.ObjectMeta{
		Namespace: kc.Namespace, GenerateName: kc.Name + "-", Labels: map[string]string{v1beta1.LabelManagedBy: managedBy},
		OwnerReferences: []metav1.OwnerReference{{APIVersion: v1beta1.GroupVersion.String(), Kind: "KafkaCluster", Name: kc.Name, UID: kc.UID}},
	}}
	r.Spec.ClusterRef.Name = kc.Name
	r.Spec.Once = true
	r.Spec.RequireApproval = true
	commonmeta.Of(kc.Spec.CommonMetadata).Sync(r)
	if err := c.Client.Create(ctx, r); err != nil {
		return fmt.Errorf("creating a KafkaRestore: %w", err)
	}
	return (&follower{Restore: c, restore: r}).run(ctx)
}

// recently is for how long a repeated command reports the success of an interrupted one, instead of restoring again.
const recently = time.Hour

// findEarlier returns the restore that is running, or that an interrupted command has started.
func (c Restore) findEarlier(ctx context.Context, kc *v1beta1.KafkaCluster, spec v1beta1.KafkaRestoreSpec) (*v1beta1.KafkaRestore, error) {
	list := &v1beta1.KafkaRestoreList{}
	if err := c.Client.List(ctx, list, client.InNamespace(kc.Namespace)); err != nil {
		return nil, fmt.Errorf("listing KafkaRestores: %w", err)
	}
	running := ptr.Deref(cluster.RestoreOf(kc), cluster.Restore{}).Name
	for _, r := range list.Items {
		if r.Name == running {
			return &r, nil
		}
		isSame := isOwn(&r) && r.Spec.ClusterRef.Name == kc.Name && c.isSameRequest(ctx, &r, spec)
		isUnderWay := r.Spec.ApprovedPlan != "" && !r.Status.Phase.IsFinal()
		isRecent := r.Status.ObservedCluster == cluster.Incarnation(kc) && c.Clock.Since(readyOf(&r).LastTransitionTime.Time) < recently
		hasJustSucceeded := r.Status.Phase == v1beta1.RestoreSucceeded && isRecent
		wasInterrupted := isUnderWay || hasJustSucceeded
		if isSame && wasInterrupted {
			return &r, nil
		}
	}
	return nil, nil
}

func (c Restore) isSameRequest(ctx context.Context, r *v1beta1.KafkaRestore, spec v1beta1.KafkaRestoreSpec) bool {
	isPlanned := r.Status.Plan != nil && spec.Time == format.Stamp(r.Status.Plan.Checkpoint.Time)
	isSameTime := spec.Time == "" || spec.Time == r.Spec.Time || isPlanned
	isSameTopic := hasSameTopics(spec, r.Spec) && cmp.Or(spec.Into, spec.Topic) == cmp.Or(r.Spec.Into, r.Spec.Topic)
	isSameRest := sets.New(spec.ExcludeTopics...).Equal(sets.New(r.Spec.ExcludeTopics...))
	if !isSameTime || !isSameTopic || !isSameRest {
		return false
	}
	// If its KafkaBackup is gone, broker-manager compares the locations.
	previous := c.locationOf(ctx, r.Spec.From)
	return previous == "" || previous == c.locationOf(ctx, spec.From)
}

func hasSameTopics(a, b v1beta1.KafkaRestoreSpec) bool {
	return a.Topic == b.Topic && sets.New(a.Topics...).Equal(sets.New(b.Topics...))
}

func (c Restore) locationOf(ctx context.Context, from v1beta1.RestoreSource) string {
	if from.Destination != nil {
		return task.LocationOf(*from.Destination)
	}
	backup := &v1beta1.KafkaBackup{}
	_ = c.Client.Get(ctx, client.ObjectKey{Namespace: c.Cluster.Namespace, Name: from.BackupName}, backup) // its location is then empty
	return task.LocationOf(backup.Spec.Destination)
}

func (c Restore) resume(ctx context.Context, r *v1beta1.KafkaRestore, spec v1beta1.KafkaRestoreSpec) error {
	isSame := c.isSameRequest(ctx, r, spec)
	ready := readyOf(r)
	// The restore's own messages advise other flags, and broker-manager then plans again.
	needsUser := ready.Status == metav1.ConditionFalse || r.Status.Phase == v1beta1.RestoreAwaitingApproval
	isCorrection := isOwn(r) && needsUser && hasSameTopics(spec, r.Spec) && !c.DryRun
	if !isSame && !isCorrection {
		return fmt.Errorf("the KafkaRestore %s is unfinished, and restores something else: wait for it, edit it, or abandon it with %s", r.Name, c.with("--abandon"))
	}
	if isSame {
		c.Say("The KafkaRestore %s has already begun this restore.", r.Name)
	} else {
		c.Say("Changing the unfinished KafkaRestore %s. Clients stay denied.", r.Name)
	}
	if c.DryRun {
		return nil
	}
	f := &follower{Restore: c, restore: r, knownProblem: ready}
	if isOwn(r) && !r.Status.Phase.IsFinal() {
		// The user may have corrected the credentials.
		err := f.edit(ctx, func(s *v1beta1.KafkaRestoreSpec) {
			s.From = spec.From
			s.Image = spec.Image
			s.ExcludeTopics = spec.ExcludeTopics
			s.Into = spec.Into
			// The same command without --time continues with the same checkpoint, unless it reverts a change.
			if !isSame || spec.Time != "" || ready.Reason == task.ReasonSpecChanged {
				s.Time = spec.Time
			}
		})
		if err != nil {
			return err
		}
	}
	return f.run(ctx)
}

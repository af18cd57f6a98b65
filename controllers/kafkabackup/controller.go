// Package kafkabackup deploys each KafkaBackup's workers, and reports what their logs say. No record passes through broker-manager.
package kafkabackup

import (
	"cmp"
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkabackup/internal/backups"
	"koperator.dev/koperator/internal/apply"
	pass "koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/semantic"
)

// pollInterval is how often the workers' objects and logs are read. They are not cached, so clusters without a backup pay nothing.
const pollInterval = 10 * time.Second

// Reconciler reconciles KafkaBackups.
type Reconciler struct {
	Client client.Client
	// Reader reads past the cache.
	Reader   client.Reader
	Recorder events.EventRecorder
	Clock    clock.PassiveClock
	// Image returns the workers' image.
	Image func(context.Context) (string, error)
	// Log returns the last lines of a worker's log.
	Log func(context.Context, *corev1.Pod) ([]byte, error)

	appliers pass.Memories[apply.Applier]
}

// Controller is the reconciler and everything that starts a pass.
func (r *Reconciler) Controller() pass.Controller {
	return pass.Controller{Name: "kafkabackup", Kind: "KafkaBackup", Reconciler: r, Watches: []pass.Watch{
		{Object: &v1beta1.KafkaBackup{}, Requests: pass.Requests(pass.Itself).If(pass.SpecChanged)},
		{Object: &v1beta1.KafkaUser{}, Requests: itsBackup},
	}}
}

func itsBackup(_ context.Context, old, obj client.Object) []reconcile.Request {
	user := pass.Latest(old, obj)
	name := user.GetLabels()[v1beta1.LabelBackup]
	if name == "" {
		return nil
	}
	return []reconcile.Request{{NamespacedName: client.ObjectKey{Namespace: user.GetNamespace(), Name: name}}}
}

// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkabackups,verbs=get;list;watch
// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkabackups/status,verbs=patch

// scope is one pass over a backup.
type scope struct {
	*Reconciler
	backup  *v1beta1.KafkaBackup
	cluster *v1beta1.KafkaCluster
	applier *apply.Applier
	pin     backups.Pin
}

// Reconcile never touches the destination, so a deleted KafkaBackup leaves its data behind.
func (r *Reconciler) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	s := &scope{Reconciler: r, backup: &v1beta1.KafkaBackup{}}
	err := r.Client.Get(ctx, request.NamespacedName, s.backup)
	if apierrors.IsNotFound(err) || !s.backup.DeletionTimestamp.IsZero() {
		r.appliers.Forget(request.NamespacedName)
		table.Set(request.NamespacedName, nil)
		return reconcile.Result{}, nil
	}
	if err != nil {
		return reconcile.Result{}, err
	}
	s.applier = r.appliers.Of(request.NamespacedName, func() *apply.Applier { return apply.New(r.Client, v1beta1.OwnerBroker) })
	deployErr := s.deploy(ctx)
	workers, readErr := s.readWorkers(ctx)
	facts := backups.Facts{Workers: workers, Pin: s.pin}
	if s.cluster != nil {
		facts.Paused = backups.WhyPaused(s.cluster)
	}
	if err := cmp.Or(deployErr, readErr); err != nil {
		facts.Reason, facts.Message = pass.Explain([]error{err}, backups.ReasonFailed)
	}
	return reconcile.Result{RequeueAfter: pollInterval}, s.writeStatus(ctx, backups.Status(s.backup, facts, r.Clock.Now()))
}

func (s *scope) writeStatus(ctx context.Context, status v1beta1.KafkaBackupStatus) error {
	table.Set(client.ObjectKeyFromObject(s.backup), seriesOf(status))
	if semantic.Equal(status, s.backup.Status) {
		return nil
	}
	changed := s.backup.DeepCopy()
	changed.Status = status
	if err := s.Client.Status().Patch(ctx, changed, client.MergeFrom(s.backup), client.FieldOwner(v1beta1.OwnerBroker)); err != nil {
		return client.IgnoreNotFound(fmt.Errorf("writing status: %w", err))
	}
	for _, condition := range status.Conditions {
		pass.Events{Recorder: s.Recorder, Regarding: s.backup}.Announce(s.backup.Status.Conditions, condition, pass.EventPolicy{Quiet: []string{backups.ReasonUserNotReady}})
	}
	return nil
}

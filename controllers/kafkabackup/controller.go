// Package kafkabackup deploys each KafkaBackup's workers, and reports what their logs say. No record passes through broker-manager.
package kafkabackup

import (
	"context"
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/owned"
	"koperator.dev/koperator/controllers/kafkabackup/internal/backups"
	"koperator.dev/koperator/internal/apply"
	pass "koperator.dev/koperator/internal/reconcile"
)

// pollInterval is how often the workers' objects and logs are read. They are not cached, so clusters without a backup pay nothing.
const pollInterval = 10 * time.Second

var kind = owned.Kind{Name: "KafkaBackup", Noun: "backup", Label: v1beta1.LabelBackup}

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

	appliers     pass.Memories[apply.Applier]
	volumeChecks pass.Memories[volumeCheck]
}

// Controller is the reconciler and everything that starts a pass.
func (r *Reconciler) Controller() pass.Controller {
	return pass.Controller{Name: "kafkabackup", Kind: kind.Name, Reconciler: r, Watches: []pass.Watch{
		{Object: &v1beta1.KafkaBackup{}, Requests: pass.Requests(pass.Itself).If(pass.SpecChanged)},
		kind.Users(),
	}}
}

// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkabackups,verbs=get;list;watch
// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkabackups/status,verbs=patch

// scope is one pass over a backup.
type scope struct {
	*Reconciler
	pass.Pass
	backup  *v1beta1.KafkaBackup
	cluster *v1beta1.KafkaCluster
	objects owned.Objects
	facts   backups.Facts
}

var steps = []pass.Step[*scope]{
	{Name: "deploying the workers", Run: (*scope).deploy},
	{Name: "reading the workers", Run: (*scope).readWorkers},
	{Name: "retaining the volume", Run: (*scope).retainVolume},
}

// Reconcile never touches the destination, so a deleted KafkaBackup leaves its data behind.
func (r *Reconciler) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	s := &scope{Reconciler: r, backup: &v1beta1.KafkaBackup{}}
	err := r.Client.Get(ctx, request.NamespacedName, s.backup)
	if apierrors.IsNotFound(err) || !s.backup.DeletionTimestamp.IsZero() {
		r.appliers.Forget(request.NamespacedName)
		r.volumeChecks.Forget(request.NamespacedName)
		table.Set(request.NamespacedName, nil)
		return reconcile.Result{}, nil
	}
	if err != nil {
		return reconcile.Result{}, err
	}
	applier := r.appliers.Of(request.NamespacedName, func() *apply.Applier { return apply.New(r.Client, v1beta1.OwnerBroker) })
	s.objects = owned.Objects{Kind: kind, Owner: s.backup, Reader: r.Reader, Applier: applier}
	_ = pass.Run(ctx, s, steps) // the status reports the errors, and the next poll retries
	s.Again(pollInterval)
	return s.Result(s.AgainAfterConflict(s.writeStatus(ctx)))
}

func (s *scope) writeStatus(ctx context.Context) error {
	if len(s.Failures) > 0 {
		s.facts.Problem = pass.Explain(backups.ReasonFailed, errors.Unwrap(s.Failures[0])) // without the step's name
	}
	status := backups.Status(s.backup, s.facts, s.Clock.Now())
	s.reportVolume(&status)
	table.Set(client.ObjectKeyFromObject(s.backup), seriesOf(status))
	_, err := pass.Writer[*v1beta1.KafkaBackup]{Client: s.Client, Owner: v1beta1.OwnerBroker}.Status(ctx, s.backup, status, func() {
		pass.Events{Recorder: s.Recorder, Regarding: s.backup}.AnnounceAll(s.backup.Status.Conditions, status.Conditions, pass.EventPolicy{Quiet: []string{backups.ReasonUserNotReady}})
	})
	return err
}

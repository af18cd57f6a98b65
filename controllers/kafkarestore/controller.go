// Package kafkarestore runs the KafkaRestores of each cluster, one at a time. Package restoreplanner makes the decisions.
//
// A stage is saved in the journal before anything is done for it, and can be repeated. So a pass can end at any write.
package kafkarestore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/restoreplanner"
	"koperator.dev/koperator/internal/backup/journal"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// Reconciler reconciles the KafkaRestores of KafkaClusters.
type Reconciler struct {
	Client client.Client
	// Reader reads past the cache. A stale status or annotation would repeat a restore.
	Reader   client.Reader
	Recorder events.EventRecorder
	Clients  kafka.Clients
	Clock    clock.PassiveClock
	// Image returns broker-manager's image.
	Image func(context.Context) (string, error)
	// Log returns the last lines of a task's log.
	Log func(context.Context, *corev1.Pod) ([]byte, error)

	paces reconcile.Memories[reconcile.Pace]
}

// Controller is the reconciler and everything that starts a pass.
func (r *Reconciler) Controller() reconcile.Controller {
	return reconcile.Controller{Name: "kafkarestore", Reconciler: r, Watches: []reconcile.Watch{
		{Object: &v1beta1.KafkaRestore{}, Requests: reconcile.Requests(itsCluster).If(restoreMatters)},
		{Object: &v1beta1.KafkaCluster{}, Requests: reconcile.Requests(reconcile.Itself).If(reconcile.SpecChanged)},
		{Object: &v1beta1.KafkaBackup{}, Requests: reconcile.Requests(backedUpCluster).If(reconcile.SpecChanged)},
	}}
}

func backedUpCluster(_ context.Context, old, obj client.Object) []ctrl.Request {
	b := reconcile.Latest(old, obj).(*v1beta1.KafkaBackup)
	return []ctrl.Request{{NamespacedName: client.ObjectKey{Namespace: b.Namespace, Name: b.Spec.ClusterRef.Name}}}
}

func itsCluster(_ context.Context, old, obj client.Object) []ctrl.Request {
	r := reconcile.Latest(old, obj).(*v1beta1.KafkaRestore)
	return []ctrl.Request{{NamespacedName: client.ObjectKey{Namespace: r.Namespace, Name: r.Spec.ClusterRef.Name}}}
}

// restoreMatters ignores changes of the status, except its deletion.
func restoreMatters(old, obj client.Object) bool {
	return reconcile.SpecChanged(old, obj) || obj.(*v1beta1.KafkaRestore).Status.ObservedGeneration <= 0
}

// The Pods are not cached, so passes poll while a restore is unfinished. They slow down while it stays in one stage.
const (
	fastestPoll = time.Second
	slowestPoll = 5 * time.Second
)

// scope is one pass over the restores of one cluster.
type scope struct {
	*Reconciler
	reconcile.Pass
	name     types.NamespacedName
	now      time.Time
	pace     *reconcile.Pace
	restores []v1beta1.KafkaRestore
	// cluster is nil if it is gone or being deleted.
	cluster *v1beta1.KafkaCluster
	journal *journalSecret
	pods    *taskPods
	// isChecked has the restores that no longer need to keep ACLs out of this cluster, by name.
	isChecked map[string]bool
	// incarnation is the cluster's at the start of the pass.
	incarnation string
	// hasReportedEnd is set if the attempt had ended before this pass, which so reports its result.
	hasReportedEnd bool
}

// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkarestores,verbs=get;list;watch;patch
// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkarestores/status,verbs=patch

// Reconcile takes the restores of a cluster one step further.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	s, err := r.observe(ctx, request.NamespacedName)
	if err != nil {
		return ctrl.Result{}, err
	}
	defer s.setMetrics()
	if s.cluster == nil {
		r.paces.Forget(s.name)
		message := fmt.Sprintf("there is no KafkaCluster %s in namespace %s", s.name.Name, s.name.Namespace)
		return s.Result(errors.Join(s.reportAll(ctx, restoreplanner.ReasonClusterNotFound, message), s.releaseFinalizers(ctx, nil)))
	}
	err = s.journal.load(ctx)
	// This needs no journal, and a failure must stop no restore.
	checkErr := s.checkBackups(ctx)
	isUnused := len(s.restores) == 0 && !s.isAnnotated() && s.journal.IsEmpty()
	isRefused := apierrors.IsForbidden(err) || errors.Is(err, errNoJournal)
	if isUnused && isRefused {
		return s.Result(errors.Join(checkErr, s.pruneChecks(ctx)))
	}
	if err != nil {
		return s.Result(errors.Join(err, checkErr, s.reportAll(ctx, restoreplanner.ReasonError, err.Error())))
	}
	return s.Result(errors.Join(checkErr, s.run(ctx)))
}

func (r *Reconciler) observe(ctx context.Context, name types.NamespacedName) (*scope, error) {
	s := &scope{Reconciler: r, name: name, now: r.Clock.Now(), isChecked: map[string]bool{}}
	s.pace = r.paces.Of(name, func() *reconcile.Pace { return &reconcile.Pace{} })
	list := &v1beta1.KafkaRestoreList{}
	if err := r.Reader.List(ctx, list, client.InNamespace(name.Namespace)); err != nil {
		return nil, fmt.Errorf("listing KafkaRestores: %w", err)
	}
	s.restores = slices.DeleteFunc(list.Items, func(r v1beta1.KafkaRestore) bool { return r.Spec.ClusterRef.Name != name.Name })
	slices.SortFunc(s.restores, restoreplanner.Compare)
	kc, err := reconcile.ReadCluster(ctx, r.Reader, name)
	if apierrors.IsNotFound(err) || errors.Is(err, reconcile.ErrFirstFormat) {
		return s, nil
	}
	if err != nil || !kc.DeletionTimestamp.IsZero() {
		return s, err
	}
	s.cluster = cluster.WithoutExpiredStops(kc, s.now)
	s.incarnation = cluster.Incarnation(kc)
	s.journal = &journalSecret{client: r.Client, reader: r.Reader, cluster: kc}
	s.pods = &taskPods{Reconciler: r, cluster: kc}
	return s, s.pods.list(ctx)
}

func (s *scope) run(ctx context.Context) error {
	// Only its cluster ID tells whether a new KafkaCluster has the volumes that the attempt has begun on.
	if s.journal.Running != nil && s.cluster.Status.ClusterID == "" {
		s.poll()
		return nil
	}
	if err := s.acceptAbandoned(ctx); err != nil {
		return err
	}
	if err := s.enter(ctx, restoreplanner.Revise(s.journal.Journal, s.cluster, s.restores)); err != nil {
		return err
	}
	if err := errors.Join(s.advanceOwnerless(ctx), s.advanceEach(ctx)); err != nil {
		return err
	}
	if err := s.closeEnded(ctx); err != nil {
		return err
	}
	return errors.Join(s.prune(ctx), s.releaseFinalizers(ctx, s.journal.Running), s.releaseRetention(ctx))
}

func (s *scope) poll() { s.Again(s.pace.Next(s.now, fastestPoll, slowestPoll)) }

// owns reports whether the running attempt is that of a restore.
func (s *scope) owns(r v1beta1.KafkaRestore) bool {
	return s.journal.Running != nil && s.journal.Running.Name == r.Name
}

// advanceOwnerless ends an attempt that has no KafkaRestore.
func (s *scope) advanceOwnerless(ctx context.Context) error {
	a := s.journal.Running
	if a == nil || a.IsUnclaimed || slices.ContainsFunc(s.restores, s.owns) {
		return nil
	}
	s.poll()
	_, err := s.advance(ctx, &v1beta1.KafkaRestore{})
	return err
}

// advanceEach fails only if it cannot write a status. Other errors are in the status, and the next poll retries.
func (s *scope) advanceEach(ctx context.Context) (failures error) {
	for i := range s.restores {
		r := &s.restores[i]
		isIdle := restoreplanner.IsSettled(r, s.cluster, s.journal.Journal) || !r.DeletionTimestamp.IsZero()
		if isIdle && !s.owns(*r) {
			failures = errors.Join(failures, s.standBy(ctx, r))
			continue
		}
		step := s.consider
		if s.owns(*r) && s.journal.Running.Stage != journal.Locked {
			step = s.advance
		}
		state, err := step(ctx, r)
		if err != nil {
			problem := reconcile.Explain(restoreplanner.ReasonError, err)
			state = state.Blocked(problem.Reason, problem.Message)
			s.pods.keepsAll = s.pods.keepsAll || s.owns(*r)
		}
		failures = errors.Join(failures, s.report(ctx, r, state))
		s.poll()
	}
	return failures
}

// pruneChecks is prune for a cluster that has run no restore.
func (s *scope) pruneChecks(ctx context.Context) error {
	if len(s.pods.existing) == 0 {
		return nil
	}
	return s.prune(ctx)
}

func (s *scope) prune(ctx context.Context) error {
	if len(s.pods.existing) > 0 {
		s.poll()
	}
	return s.pods.prune(ctx)
}

// Package balance is cruisecontrol-manager's KafkaCluster controller. Each pass reads Kubernetes, Cruise Control and Kafka,
// applies Cruise Control's Secret, topics and objects, creates and withdraws operations, and writes this component's part of the
// status. Packages deployment and plan make the decisions, and this package does the I/O.
package balance

import (
	"context"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/internal/session"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/servertime"
)

// Reconciler reconciles KafkaClusters.
type Reconciler struct {
	Client client.Client
	// Reader asks the API server itself: for Secrets and Leases, and where a stale cache could do harm.
	Reader   client.Reader
	Recorder events.EventRecorder
	Clock    clock.PassiveClock
	// ServerClock is the API server's clock, which times certificate renewals.
	ServerClock *servertime.Clock
	Sessions    *session.Sessions
	// Namespace is cruisecontrol-manager's own, the only one that can connect to Cruise Control; empty for any.
	Namespace string
	// JMXExporterImage is the default of spec.metrics.image.
	JMXExporterImage string

	memories reconcile.Memories[memory]
}

// Controller lists everything that starts a pass.
func (r *Reconciler) Controller() reconcile.Controller {
	ours := reconcile.Requests(reconcile.ItsCluster).If(isCruiseControl)
	changed := ours.If(reconcile.SpecChanged)
	return reconcile.Controller{Name: "cruisecontrol", Reconciler: r, Watches: []reconcile.Watch{
		{Object: &v1beta1.KafkaCluster{}, Requests: reconcile.Requests(reconcile.Itself).If(clusterMatters)},
		reconcile.Adjustments(),
		reconcile.Operations(),
		{Object: &v1beta1.KafkaTopic{}, Requests: reconcile.ItsReplication},
		{Object: &corev1.Pod{}, Requests: ours},
		{Object: &corev1.Service{}, Requests: ours},
		{Object: &corev1.ServiceAccount{}, Requests: ours},
		{Object: &corev1.ConfigMap{}, Requests: ours},
		{Object: &appsv1.Deployment{}, Requests: changed},
		{Object: &policyv1.PodDisruptionBudget{}, Requests: changed},
		{Object: &networkingv1.NetworkPolicy{}, Requests: changed},
	}}
}

// clusterMatters ignores this component's own status writes, unless a condition appears or disappears: the status may have been
// deleted, or a pass with a stale cache may have written a condition that must be removed.
func clusterMatters(old, obj client.Object) bool {
	return reconcile.NodesChanged(old, obj) || len(ownConditionsOf(old)) != len(ownConditionsOf(obj))
}

func ownConditionsOf(obj client.Object) []metav1.Condition {
	return reconcile.CruiseControlPart.Of(obj.(*v1beta1.KafkaCluster)).Conditions
}

func isCruiseControl(old, obj client.Object) bool {
	return reconcile.Latest(old, obj).GetLabels()[v1beta1.LabelComponent] == v1beta1.ComponentCruiseControl
}

// steps are a pass, in order.
var steps = []reconcile.Step[*scope]{
	{Name: "issuing credentials", Run: (*scope).issueSecret},
	{Name: "creating topics", Run: (*scope).createTopics},
	{Name: "applying objects", Run: (*scope).applyObjects},
	{Name: "rolling out Cruise Control", Run: (*scope).rollOut},
	{Name: "deleting objects", Run: (*scope).deleteObjects},
	{Name: "releasing the grant", Run: (*scope).releaseLease},
	{Name: "updating throttles", Run: (*scope).updateThrottles},
	{Name: "planning operations", Run: (*scope).planOperations},
	{Name: "changing replication factors", Run: (*scope).changeReplication},
	{Name: "scheduling rebalances", Run: (*scope).scheduleRebalances},
	{Name: "rebalancing on goal violation", Run: (*scope).rebalanceOnViolation},
	{Name: "deleting expired operations", Run: (*scope).deleteExpired},
}

// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkaclusters,verbs=get;list;watch
// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkaadjustments,verbs=list;watch
// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkaclusters/status,verbs=patch
// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkaclusters/finalizers,verbs=update
// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkatopics,verbs=list;watch
// +kubebuilder:rbac:groups=events.k8s.io,resources=events,verbs=create;patch

// Reconcile makes a pass over one KafkaCluster.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	kc, err := reconcile.ReadCluster(ctx, r.Client, req.NamespacedName)
	switch {
	case apierrors.IsNotFound(err):
		return r.forget(ctx, req.NamespacedName)
	case err != nil:
		return ctrl.Result{}, fmt.Errorf("reading KafkaCluster: %w", err)
	case !kc.DeletionTimestamp.IsZero():
		return ctrl.Result{}, nil // the garbage collector deletes Cruise Control after the brokers
	}
	s, err := r.observe(ctx, kc)
	if err != nil {
		return ctrl.Result{}, err
	}
	err = reconcile.Run(ctx, s, steps)
	err = errors.Join(err, s.writeStatus(ctx))
	s.measureLoad(ctx) // last, so that it delays no decision
	return s.Result(err)
}

// forget drops the state of a deleted cluster. Manual operations outlive it, and still expire.
func (r *Reconciler) forget(ctx context.Context, name types.NamespacedName) (ctrl.Result, error) {
	r.memories.Forget(name)
	r.Sessions.Forget(name)
	forgetMetrics(name)
	operations, err := reconcile.OperationsOf(ctx, r.Client, name)
	if err != nil {
		return ctrl.Result{}, err
	}
	next, err := r.expire(ctx, nil, operations)
	return ctrl.Result{RequeueAfter: next}, err
}

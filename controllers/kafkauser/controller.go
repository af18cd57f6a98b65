// Package kafkauser reconciles KafkaUsers, all of a KafkaCluster's in one pass so that requests are batched. A pass reads the users
// from Kafka, revokes deleted users' access, decides on credentials, applies ACLs, quotas and SCRAM passwords, waits for the brokers, and then writes the
// client Secrets and the status. It does not depend on earlier passes, and one user's failure does not block the others.
package kafkauser

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/compare"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/servertime"
)

// Reconciler reconciles the KafkaUsers of KafkaClusters.
type Reconciler struct {
	Client client.Client
	// Reader asks the API server itself: Secrets are not cached.
	Reader   client.Reader
	Recorder events.EventRecorder
	Clients  kafka.Clients
	Clock    clock.PassiveClock
	// ServerClock is the API server's clock, which times credential rotation.
	ServerClock *servertime.Clock
	// Parallel is how many users are reconciled concurrently. Zero means one.
	Parallel int
	// Namespace is the operator's namespace.
	Namespace string
	// Image returns broker-manager's own. It may be nil.
	Image func(context.Context) (string, error)
	// DefaultRegistry replaces Docker Hub in Kafka's default image.
	DefaultRegistry string

	memories reconcile.Memories[memory]
}

// Controller is the reconciler and everything that starts a pass.
func (r *Reconciler) Controller() reconcile.Controller {
	return reconcile.Controller{Name: "kafkauser", Reconciler: r, Watches: []reconcile.Watch{
		// Changes batch up while a pass runs, so the first change needs no delay.
		{Object: &v1beta1.KafkaUser{}, Requests: reconcile.Requests(itsCluster).If(userMatters), AtOnce: true},
		{Object: &v1beta1.KafkaCluster{}, Requests: reconcile.Requests(reconcile.Itself).If(clusterMatters)},
		{Object: &corev1.Pod{}, Requests: reconcile.Requests(reconcile.ItsCluster).If(hasStarted)},
		{Object: &corev1.Pod{}, Requests: reconcile.Requests(reconcile.ItsCluster).If(presentsOtherHosts)},
	}}
}

func itsCluster(_ context.Context, old, obj client.Object) []ctrl.Request {
	user := reconcile.Latest(old, obj).(*v1beta1.KafkaUser)
	return []ctrl.Request{{NamespacedName: user.Spec.ClusterRef.From(user.Namespace)}}
}

// userMatters ignores our own changes of status. If the status or the finalizer was deleted, it is written again.
func userMatters(old, obj client.Object) bool {
	return reconcile.SpecChanged(old, obj) || len(obj.GetFinalizers()) < len(old.GetFinalizers()) ||
		old.(*v1beta1.KafkaUser).Status.ObservedGeneration > 0 && obj.(*v1beta1.KafkaUser).Status.ObservedGeneration <= 0
}

// clusterMatters ignores what users do not depend on.
func clusterMatters(old, obj client.Object) bool {
	if reconcile.SpecChanged(old, obj) {
		return true
	}
	before, after := &old.(*v1beta1.KafkaCluster).Status, &obj.(*v1beta1.KafkaCluster).Status
	if !slices.Equal(before.DiskBrake.Stopped(), after.DiskBrake.Stopped()) {
		return true
	}
	if before.DiskBrake.Rate() != after.DiskBrake.Rate() || before.MetadataVersion != after.MetadataVersion {
		return true
	}
	if !compare.Equal(before.DiskBrake.HeaviestWriters(), after.DiskBrake.HeaviestWriters()) || !compare.Equal(before.StorageBudgets, after.StorageBudgets) {
		return true
	}
	return isReachable(before) != isReachable(after) || startsAuthorizer(before) != startsAuthorizer(after) || !slices.EqualFunc(before.ExternalListeners, after.ExternalListeners, func(a, b v1beta1.ExternalListenerStatus) bool {
		return a.Name == b.Name && a.Bootstrap == b.Bootstrap
	})
}

func isReachable(status *v1beta1.KafkaClusterStatus) bool {
	return meta.IsStatusConditionTrue(status.Conditions, v1beta1.ConditionKafkaReachable)
}

// startsAuthorizer reports whether authorization is being enabled on a running cluster. Until the allow-all ACLs exist, any other ACL
// would close its topic to all remaining clients.
func startsAuthorizer(status *v1beta1.KafkaClusterStatus) bool {
	condition := meta.FindStatusCondition(status.Conditions, v1beta1.ConditionAuthorizationEnforced)
	return condition != nil && condition.Reason == v1beta1.ReasonAuthorizerStarting
}

// hasStarted reports whether a new broker process has started serving.
func hasStarted(old, obj client.Object) bool {
	if obj == nil {
		return false
	}
	now := processOf(obj.(*corev1.Pod))
	return now != "" && (old == nil || processOf(old.(*corev1.Pod)) != now)
}

// processOf identifies the process of a broker that serves; empty if it does not.
func processOf(pod *corev1.Pod) string {
	if pod.Labels[v1beta1.LabelBroker] == "" {
		return ""
	}
	return nodestate.Process(pod)
}

var steps = []reconcile.Step[*scope]{
	{Name: "querying Kafka", Run: (*scope).askKafka},
	{Name: "looking for lost passwords", Run: (*scope).compareBrokers},
	{Name: "retrying pending revocations", Run: (*scope).revokePending},
	{Name: "deleting leftover ACLs", Run: (*scope).deleteLeftovers},
	{Name: "revoking the access of deleted users", Run: (*scope).revokeDeleted},
	{Name: "checking reservations", Run: (*scope).refuseRetired},
	{Name: "protecting existing passwords", Run: (*scope).protectPasswords},
	{Name: "registering finalizers", Run: (*scope).registerFinalizers},
	{Name: "throttling writers", Run: (*scope).throttleWriters},
	{Name: "following the disk brake", Run: (*scope).followBrake},
	{Name: "reading Secrets", Run: (*scope).readSecrets},
	{Name: "comparing ACLs and quotas", Run: (*scope).compare},
	{Name: "checking the metadata log", Run: (*scope).holdCreations},
	{Name: "changing ACLs", Run: (*scope).changeACLs},
	{Name: "changing quotas", Run: (*scope).changeQuotas},
	{Name: "setting passwords", Run: (*scope).setPasswords},
	{Name: "waiting for the brokers", Run: (*scope).awaitBrokers},
	{Name: "writing Secrets", Run: (*scope).writeSecrets},
	{Name: "writing status", Run: (*scope).writeStatus},
	{Name: "ending retirements", Run: (*scope).endRetirements},
}

// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkausers,verbs=get;list;watch;patch
// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkausers/status,verbs=patch
// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkausers/finalizers,verbs=update
// +kubebuilder:rbac:groups="",resources=namespaces,verbs=get
// +kubebuilder:rbac:groups=apiextensions.k8s.io,resources=customresourcedefinitions,resourceNames=kafkausers.kafka.koperator.dev,verbs=get

// Reconcile brings the users of one KafkaCluster in line with their specs.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	s, err := r.observe(ctx, req.NamespacedName)
	if err != nil {
		return ctrl.Result{}, fmt.Errorf("reading KafkaUsers: %w", err)
	}
	s.followGroups(ctx)
	if len(s.users)+len(s.deleted.unrevoked) > 0 || s.canDeleteLeftovers() {
		err = reconcile.Run(ctx, s, steps)
	}
	s.settle()
	return s.Result(err)
}

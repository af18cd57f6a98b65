// Package kafkatopic reconciles KafkaTopics, all of a KafkaCluster's in one pass so that requests are batched. A pass compares the specs with
// cached Kafka metadata, deletes unused topics, updates what it has recorded of each, creates and alters topics, and writes the status.
package kafkatopic

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/tenants"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/tenancy"
)

// Reconciler reconciles the KafkaTopics of KafkaClusters.
type Reconciler struct {
	Client client.Client
	// Reader asks the API server itself: namespaces are not cached.
	Reader   client.Reader
	Recorder events.EventRecorder
	Clients  kafka.Clients
	Clock    clock.PassiveClock
	// Parallel is how many KafkaTopics are written concurrently. Zero means one.
	Parallel int
	// KafkaChanged starts a pass over the topics of a cluster whose partitions or configs have changed.
	KafkaChanged reconcile.Trigger

	memories reconcile.Memories[memory]
}

// Controller is the reconciler and everything that starts a pass.
func (r *Reconciler) Controller() reconcile.Controller {
	return reconcile.Controller{Name: "kafkatopic", Reconciler: r, Watches: []reconcile.Watch{
		// Changes batch up while a pass runs, so the first change needs no delay.
		{Object: &v1beta1.KafkaTopic{}, Requests: reconcile.Requests(itsCluster).If(topicMatters), AtOnce: true},
		{Object: &v1beta1.KafkaCluster{}, Requests: reconcile.Requests(reconcile.Itself).If(clusterMatters)},
		reconcile.Adjustments(),
	}, Sources: []source.Source{r.KafkaChanged.Source()}}
}

func itsCluster(_ context.Context, old, obj client.Object) []ctrl.Request {
	return []ctrl.Request{{NamespacedName: reconcile.ClusterOfTopic(reconcile.Latest(old, obj).(*v1beta1.KafkaTopic))}}
}

// topicMatters ignores the first status of each generation, which is most of our writes. A later status starts a pass, because the
// last pass may have relied on its stale predecessor. So does a deleted status.
func topicMatters(old, obj client.Object) bool {
	if reconcile.SpecChanged(old, obj) {
		return true
	}
	before, after := &old.(*v1beta1.KafkaTopic).Status, &obj.(*v1beta1.KafkaTopic).Status
	if before.ObservedGeneration != after.ObservedGeneration {
		return before.ObservedGeneration > 0 && after.ObservedGeneration <= 0
	}
	endsReadiness := meta.IsStatusConditionTrue(before.Conditions, v1beta1.ConditionReady) && !meta.IsStatusConditionTrue(after.Conditions, v1beta1.ConditionReady)
	return endsReadiness || before.Partitions != after.Partitions || len(before.Conditions) != len(after.Conditions)
}

// clusterMatters ignores what topics do not depend on.
func clusterMatters(old, obj client.Object) bool {
	if reconcile.SpecChanged(old, obj) {
		return true
	}
	before, after := old.(*v1beta1.KafkaCluster), obj.(*v1beta1.KafkaCluster)
	if !slices.Equal(stoppedTopics(before), stoppedTopics(after)) {
		return true
	}
	waitsDiffer := !slices.Equal(stoppedBrokers(before), stoppedBrokers(after))
	return isReachable(before) != isReachable(after) || isAvailable(before) != isAvailable(after) || configVersion(before) != configVersion(after) ||
		waitsDiffer || !slices.EqualFunc(before.Status.StorageBudgets, after.Status.StorageBudgets, isEquallyExceeded)
}

func isEquallyExceeded(a, b v1beta1.StorageBudgetStatus) bool {
	return tenancy.StorageBudget(a).IsExceeded() == tenancy.StorageBudget(b).IsExceeded()
}

func isReachable(kc *v1beta1.KafkaCluster) bool {
	return meta.IsStatusConditionTrue(kc.Status.Conditions, v1beta1.ConditionKafkaReachable)
}

var steps = []reconcile.Step[*scope]{
	{Name: "planning", Run: (*scope).planChanges},
	{Name: "deleting topics", Run: (*scope).deleteTopics},
	{Name: "recording ownership", Run: (*scope).recordOwnership},
	{Name: "recording unchanged topics", Run: (*scope).recordUnchanged},
	{Name: "creating topics", Run: (*scope).create},
	{Name: "adding partitions", Run: (*scope).addPartitions},
	{Name: "changing config", Run: (*scope).changeConfig},
	{Name: "pruning ownership", Run: (*scope).pruneOwnership},
	{Name: "finding backups", Run: (*scope).findBackups},
	{Name: "writing status", Run: (*scope).writeStatus},
}

// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkatopics,verbs=get;list;watch;patch
// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkatopics/status,verbs=patch
// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkatopics/finalizers,verbs=update
// +kubebuilder:rbac:groups="",resources=namespaces,verbs=get
// +kubebuilder:rbac:groups=apiextensions.k8s.io,resources=customresourcedefinitions,resourceNames=kafkatopics.kafka.koperator.dev,verbs=get

// Reconcile brings the topics of one Kafka cluster in line with their specs.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	s, err := r.observe(ctx, req.NamespacedName)
	if err != nil {
		return ctrl.Result{}, fmt.Errorf("reading KafkaTopics: %w", err)
	}
	if len(s.topics) > 0 {
		err = reconcile.Run(ctx, s, steps)
	}
	s.settle()
	s.setMetrics()
	return s.Result(err)
}

// memory is what is known between passes. It only saves requests and time.
type memory struct {
	// of is the KafkaCluster's UID, because a recreated cluster has the same name.
	of         types.UID
	namespaces tenants.Namespaces
	// unreachableSince is when Kafka became unreachable; zero while it is reachable.
	unreachableSince time.Time
	// activity holds the last sample of each topic whose deletion is waiting for its clients, by KafkaTopic.
	activity map[types.UID]activity
	// blockingSince is when each KafkaTopic began to block its namespace's deletion to restore min.insync.replicas.
	blockingSince map[types.UID]time.Time
	// refusals are the changes that Kafka rejected, by KafkaTopic.
	refusals map[types.UID]refusal
	// settled are the up-to-date topics, by Kafka name. They are valid for the state of the cluster in settledUnder.
	settled      map[string]settled
	settledUnder string
	// outages has the topics with unavailable partitions, by Kafka name.
	outages map[string]kafka.Outage
}

func newMemory() *memory {
	return &memory{activity: map[types.UID]activity{}, refusals: map[types.UID]refusal{}}
}

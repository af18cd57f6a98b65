// Package kafkatopic makes KafkaTopics real. A pass is over one KafkaCluster with all its topics, so that what Kafka has to be told goes
// together. What there is comes from the live picture of the cluster, without a request for each topic.
package kafkatopic

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/tenants"
	"koperator.dev/koperator/internal/kafka"
	pass "koperator.dev/koperator/internal/reconcile"
)

// Clients has the client of each Kafka cluster that the KafkaCluster's own controller has connected to.
type Clients interface {
	// Present is nil if there is none.
	Present(key string) kafka.Admin
}

// Reconciler reconciles the KafkaTopics of KafkaClusters.
type Reconciler struct {
	Client client.Client
	// Reader asks the API server itself: namespaces are not cached.
	Reader   client.Reader
	Recorder events.EventRecorder
	Clients  Clients
	Clock    clock.PassiveClock
	// Parallel is how many KafkaTopics are written side by side. Up to one: one after the other.
	Parallel int
	// KafkaChanged starts a pass over the topics of a cluster whose partitions or configs have changed.
	KafkaChanged pass.Trigger

	memories pass.Memories[memory]
}

// Controller is the reconciler and everything that starts a pass.
func (r *Reconciler) Controller() pass.Controller {
	return pass.Controller{Name: "kafkatopic", Reconciler: r, Watches: []pass.Watch{
		// While a pass runs, changes gather for the next one. So the first of them need not wait.
		{Object: &v1beta1.KafkaTopic{}, Requests: pass.Requests(itsCluster).If(topicMatters), AtOnce: true},
		{Object: &v1beta1.KafkaCluster{}, Requests: pass.Requests(pass.Itself).If(clusterMatters)},
		pass.Adjustments(),
	}, Sources: []source.Source{r.KafkaChanged.Source()}}
}

func itsCluster(_ context.Context, old, obj client.Object) []reconcile.Request {
	return []reconcile.Request{{NamespacedName: pass.ClusterOfTopic(pass.Latest(old, obj).(*v1beta1.KafkaTopic))}}
}

// topicMatters ignores the first status for a spec, which is most of what we write. A later one may be wrong by the time that the cache
// shows it, and the last pass has believed the one before. If the status was deleted, it is written again.
func topicMatters(old, obj client.Object) bool {
	if pass.SpecChanged(old, obj) {
		return true
	}
	before, after := &old.(*v1beta1.KafkaTopic).Status, &obj.(*v1beta1.KafkaTopic).Status
	isRevised := before.ObservedGeneration == after.ObservedGeneration && (before.Partitions != after.Partitions ||
		meta.IsStatusConditionTrue(before.Conditions, v1beta1.ConditionReady) && !meta.IsStatusConditionTrue(after.Conditions, v1beta1.ConditionReady))
	return isRevised || before.ObservedGeneration != 0 && after.ObservedGeneration == 0
}

// clusterMatters ignores what topics do not depend on.
func clusterMatters(old, obj client.Object) bool {
	return pass.SpecChanged(old, obj) || isReachable(old.(*v1beta1.KafkaCluster)) != isReachable(obj.(*v1beta1.KafkaCluster))
}

func isReachable(kc *v1beta1.KafkaCluster) bool {
	return meta.IsStatusConditionTrue(kc.Status.Conditions, v1beta1.ConditionKafkaReachable)
}

var steps = []pass.Step[*scope]{
	{Name: "planning", Run: (*scope).planChanges},
	{Name: "deleting topics", Run: (*scope).deleteTopics},
	{Name: "noting what is ours", Run: (*scope).note},
	{Name: "noting it again", Run: (*scope).noteAgain},
	{Name: "creating topics", Run: (*scope).create},
	{Name: "adding partitions", Run: (*scope).addPartitions},
	{Name: "changing config", Run: (*scope).changeConfig},
	{Name: "forgetting what is ours no more", Run: (*scope).forget},
	{Name: "writing status", Run: (*scope).writeStatus},
}

// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkatopics,verbs=get;list;watch;patch
// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkatopics/status,verbs=patch
// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkatopics/finalizers,verbs=update
// +kubebuilder:rbac:groups="",resources=namespaces,verbs=get
// +kubebuilder:rbac:groups=apiextensions.k8s.io,resources=customresourcedefinitions,resourceNames=kafkatopics.kafka.koperator.dev,verbs=get

// Reconcile brings the topics of one Kafka cluster in line with their specs.
func (r *Reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	s, err := r.observe(ctx, req.NamespacedName)
	if err != nil {
		return reconcile.Result{}, fmt.Errorf("reading KafkaTopics: %w", err)
	}
	if len(s.topics) > 0 {
		err = pass.Run(ctx, s, steps)
	}
	s.settle()
	return s.Result(err)
}

// memory is what is known between passes. It only saves requests and time.
type memory struct {
	// of is the KafkaCluster that this is about: another one can have the same name.
	of         types.UID
	namespaces tenants.Namespaces
	// away is since when Kafka cannot be asked; zero if it can.
	away time.Time
	// looked are the topics whose deletion waits for the end of their use, by KafkaTopic.
	looked map[types.UID]looked
	// hurried is since when KafkaTopics hold up their namespace to restore min.insync.replicas.
	hurried map[types.UID]time.Time
	// refusals are what Kafka has refused, by KafkaTopic.
	refusals map[types.UID]refusal
	// settled are the topics that need nothing, by their names in Kafka. That holds for the brokers and rights in settledUnder.
	settled      map[string]settled
	settledUnder string
}

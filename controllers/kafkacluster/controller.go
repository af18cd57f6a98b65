// Package kafkacluster makes a KafkaCluster real. Two reconcilers share the work and wait for nobody in common: repair knows
// Kubernetes alone and gives every node what it needs to run; change asks Kafka, and takes one disruptive step at a time on facts
// that are fresh. A small third one takes back the release of a Pod for eviction, which can wait for neither. Each pass reads
// everything once. Nothing rests on what an earlier pass or status remembers.
package kafkacluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	pass "koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/semantic"
	"koperator.dev/koperator/internal/servertime"
)

// Clients provides one shared client for each Kafka cluster.
type Clients interface {
	For(key string, config kafka.Config) (kafka.Admin, error)
	Forget(key string)
}

// Reconciler reconciles KafkaClusters.
type Reconciler struct {
	Client client.Client
	// Reader asks the API server itself, where a stale cache could do harm.
	Reader   client.Reader
	Recorder events.EventRecorder
	Clients  Clients
	Clock    clock.PassiveClock
	// Parallel is how many nodes are worked on side by side where they do not depend on one another. Up to one: one after the other.
	Parallel int
	// TokenKeys reads the public keys that an issuer of tokens publishes at an address.
	TokenKeys func(ctx context.Context, url string) (string, error)
	// ServerClock is what certificates are renewed by.
	ServerClock *servertime.Clock
	// Namespace of Koperator's programs, the only ones that may connect to ports of nodes that are not for clients; empty for any.
	Namespace string
	// JMXExporterImage is the default of spec.metrics.image.
	JMXExporterImage string

	// KafkaChanged starts a pass over a cluster whose brokers or partitions have changed.
	KafkaChanged pass.Trigger

	repairs, changes, withdrawals pass.Memories[memory]
	shared                        pass.Memories[shared]
}

// Controllers lists the reconcilers and everything that starts a pass.
func (r *Reconciler) Controllers() []pass.Controller {
	return []pass.Controller{
		{Name: "kafkacluster-repair", Reconciler: reconcile.Func(r.Repair), Watches: r.watches()},
		{Name: "kafkacluster", Reconciler: reconcile.Func(r.Change), Watches: append(r.watches(),
			pass.Watch{Object: &v1beta1.KafkaTopic{}, Requests: pass.ItsReplication}), Sources: []source.Source{r.KafkaChanged.Source()}},
		{Name: "kafkacluster-withdraw", Reconciler: reconcile.Func(r.Withdraw), Watches: []pass.Watch{
			{Object: &corev1.Pod{}, Requests: pass.ItsCluster}, {Object: &corev1.PersistentVolumeClaim{}, Requests: pass.ItsCluster},
		}},
	}
}

func (r *Reconciler) watches() []pass.Watch {
	return []pass.Watch{
		{Object: &v1beta1.KafkaCluster{}, Requests: pass.Requests(pass.Itself).If(clusterMatters)},
		pass.Adjustments(),
		// Every change of a Pod counts, even one of its status alone: nothing else shows that a broker has crashed.
		{Object: &corev1.Pod{}, Requests: pass.ItsCluster},
		{Object: &corev1.PersistentVolumeClaim{}, Requests: pass.ItsCluster},
		{Object: &corev1.ConfigMap{}, Requests: pass.ItsCluster},
		{Object: &corev1.Service{}, Requests: pass.ItsCluster},
		{Object: &corev1.ServiceAccount{}, Requests: pass.ItsCluster},
		{Object: &policyv1.PodDisruptionBudget{}, Requests: pass.Requests(pass.ItsCluster).If(pass.SpecChanged)},
		{Object: &networkingv1.NetworkPolicy{}, Requests: pass.ItsCluster},
		{Object: &coordinationv1.Lease{}, Requests: pass.ItsCluster},
		{Object: &corev1.Node{}, Requests: pass.Requests(r.clustersOnNode).If(nodeMatters)},
	}
}

// clusterMatters ignores Koperator's own changes of status, except those of envoy-manager, which broker-manager waits for, and
// failures of Cruise Control, which it reports. If the status was deleted, it is written again.
func clusterMatters(old, obj client.Object) bool {
	before, _ := old.(*v1beta1.KafkaCluster)
	after, _ := obj.(*v1beta1.KafkaCluster)
	return pass.SpecChanged(old, obj) ||
		len(ownConditions(after.Status.Conditions)) < len(ownConditions(before.Status.Conditions)) ||
		!semantic.Equal(externalStatus(&before.Status), externalStatus(&after.Status)) ||
		cluster.CruiseControlFailure(before) != cluster.CruiseControlFailure(after)
}

// nodeMatters ignores the heartbeats of Nodes. What matters is whether a Node exists, and whether it is out of
// service or being emptied.
func nodeMatters(old, obj client.Object) bool {
	before, _ := old.(*corev1.Node)
	after, _ := obj.(*corev1.Node)
	return before == nil || after == nil || isOutOfService(before) != isOutOfService(after) || isDrained(before) != isDrained(after)
}

// clustersOnNode starts a pass over each KafkaCluster that has a Pod on a Node.
func (r *Reconciler) clustersOnNode(ctx context.Context, old, obj client.Object) []reconcile.Request {
	pods := &corev1.PodList{}
	if err := r.Client.List(ctx, pods, client.UnsafeDisableDeepCopy); err != nil {
		return nil // only a cache that has not started fails, and then every cluster is reconciled anyway
	}
	var requests []reconcile.Request
	for i := range pods.Items {
		if pods.Items[i].Spec.NodeName != pass.Latest(old, obj).GetName() {
			continue
		}
		for _, request := range pass.ItsCluster(ctx, nil, &pods.Items[i]) {
			if !slices.Contains(requests, request) {
				requests = append(requests, request)
			}
		}
	}
	return requests
}

var (
	// repairSteps never ask Kafka, and wait for no other node.
	repairSteps = []pass.Step[*scope]{
		{Name: "registering the finalizer", Run: (*scope).registerFinalizer},
		{Name: "checking the spec", Run: (*scope).checkSpec},
		{Name: "restoring disruption budgets", Run: (*scope).restoreBudgets},
		{Name: "cancelling the stops of a former leader", Run: (*scope).cancelFormerStops},
		{Name: "applying services and policies", Run: (*scope).applyNetwork},
		{Name: "issuing certificates", Run: (*scope).issueCertificates},
		{Name: "preparing the JMX exporter", Run: (*scope).prepareExporter},
		{Name: "restoring labels", Run: (*scope).restoreLabels},
		{Name: "claiming volumes", Run: (*scope).claimVolumes},
		{Name: "recording volumes", Run: (*scope).writeRecord},
		{Name: "repairing Pods", Run: (*scope).repairPods},
		{Name: "writing racks on Pods", Run: (*scope).tellRacks},
		{Name: "guarding local volumes", Run: (*scope).guardLocalVolumes},
		{Name: "resizing Pods", Run: (*scope).resizePods},
	}
	// changeSteps take at most one disruptive step. Whatever comes before it may be slow: the gate looks again.
	changeSteps = []pass.Step[*scope]{
		{Name: "checking the spec", Run: (*scope).checkSpec},
		{Name: "cancelling earlier stops", Run: (*scope).cancelEarlierStops},
		{Name: "preparing listeners", Run: (*scope).prepareListeners},
		{Name: "applying the PodMonitor", Run: (*scope).applyPodMonitor},
		{Name: "asking Kafka", Run: (*scope).askKafka},
		{Name: "looking for brokers that are cut off", Run: (*scope).findCutOff},
		{Name: "guarding against evictions", Run: (*scope).applyBudgets},
		{Name: "noting what runs", Run: (*scope).endAttempts},
		{Name: "noting which volumes have data", Run: (*scope).noteFormatted},
		{Name: "changing the quorum", Run: (*scope).changeQuorum},
		{Name: "setting up authorization", Run: (*scope).authorize},
		{Name: "changing the configuration", Run: (*scope).changeConfig},
		{Name: "removing volumes", Run: (*scope).removeVolumes},
		{Name: "removing nodes", Run: (*scope).removeNodes},
		{Name: "adjusting internal topics", Run: (*scope).adjustInternalTopics},
		{Name: "changing replication factors", Run: (*scope).changeReplication},
		{Name: "rebuilding nodes", Run: (*scope).rebuildNodes},
		{Name: "restarting nodes", Run: (*scope).restartNodes},
		{Name: "noting metadata.version", Run: (*scope).noteMetadataVersion},
		{Name: "upgrading metadata.version", Run: (*scope).upgradeMetadata},
		{Name: "reloading certificates", Run: (*scope).reloadCertificates},
		{Name: "returning the grant", Run: (*scope).giveBack},
		{Name: "setting the disk brake", Run: (*scope).brakeProducers},
	}
)

// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkaclusters,verbs=get;list;watch;patch
// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkaadjustments,verbs=list;watch
// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkaclusters/status,verbs=patch
// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkaclusters/finalizers,verbs=update
// +kubebuilder:rbac:groups=events.k8s.io,resources=events,verbs=create;patch

// Repair gives every node of one KafkaCluster what it needs to run.
func (r *Reconciler) Repair(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	s, err := r.begin(ctx, req.NamespacedName, &r.repairs)
	if err != nil || s == nil {
		return reconcile.Result{}, err
	}
	if !s.cluster.DeletionTimestamp.IsZero() {
		return s.shutDown(ctx)
	}
	err = pass.Run(ctx, s, repairSteps)
	if isFirst := s.shared.report(s.Failures); isFirst {
		r.KafkaChanged.Start(req.String())
	}
	return s.Result(err)
}

// Change brings one KafkaCluster a step nearer to its spec, and reports its status.
func (r *Reconciler) Change(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	s, err := r.begin(ctx, req.NamespacedName, &r.changes)
	if err != nil || s == nil || !s.cluster.DeletionTimestamp.IsZero() {
		return reconcile.Result{}, err
	}
	if !s.shared.isRepaired() {
		return reconcile.Result{}, nil // it cannot ask Kafka yet, and would say that nobody can. The first repair starts the next pass
	}
	err = pass.Run(ctx, s, changeSteps)
	s.assess()
	err = errors.Join(err, s.writeStatus(ctx))
	s.Again(s.nextPass())
	return s.Result(err)
}

// Withdraw takes back the releases of Pods that another node's failure has made unsafe. No budget holds such a Pod back, and `kubectl drain`
// tries every five seconds, so this waits neither for Kafka nor for a slow repair.
func (r *Reconciler) Withdraw(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	pods, err := pass.ObjectsOf[*corev1.Pod](ctx, r.Client, &corev1.PodList{}, req.NamespacedName)
	if err != nil || !slices.ContainsFunc(pods, mayBeEvicted) {
		return reconcile.Result{}, err
	}
	kc, err := pass.ReadCluster(ctx, r.Client, req.NamespacedName) // begin may ask the API server
	if err != nil || !kc.DeletionTimestamp.IsZero() {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	s, err := r.observe(ctx, kc, r.withdrawals.Of(req.NamespacedName, newMemory))
	if err != nil {
		return reconcile.Result{}, err
	}
	s.findStates()
	return reconcile.Result{}, s.withdrawReleases(ctx)
}

// begin reads what a pass needs. The scope is nil if the cluster is gone.
func (r *Reconciler) begin(ctx context.Context, name types.NamespacedName, memories *pass.Memories[memory]) (*scope, error) {
	kc, err := r.readCluster(ctx, name)
	if err != nil {
		if apierrors.IsNotFound(err) {
			r.forget(name)
			return nil, nil
		}
		return nil, fmt.Errorf("reading KafkaCluster: %w", err)
	}
	memory := memories.Of(name, newMemory)
	if memory.of != "" && memory.of != kc.UID {
		// It was deleted and created again between two passes. What was made for the old one is about to be collected as garbage.
		r.forget(name)
		memory = memories.Of(name, newMemory)
	}
	memory.of = kc.UID
	s, err := r.observe(ctx, kc, memory)
	if err != nil {
		return nil, err
	}
	return s, s.confirmConsent(ctx)
}

// readCluster asks the API server when the adjustments have changed. Somebody may have written a broker into the spec and then deleted
// its adjustment, and the cache may know only of the deletion.
func (r *Reconciler) readCluster(ctx context.Context, name types.NamespacedName) (*v1beta1.KafkaCluster, error) {
	kc, err := pass.ReadCluster(ctx, r.Client, name)
	if err != nil || cluster.Adjustments(kc) == kc.Status.ObservedAdjustments {
		return kc, err
	}
	return pass.ReadCluster(ctx, r.Reader, name)
}

func (r *Reconciler) forget(name types.NamespacedName) {
	r.repairs.Forget(name)
	r.changes.Forget(name)
	r.withdrawals.Forget(name)
	r.shared.Forget(name)
	r.Clients.Forget(name.String())
	forgetMetrics(name)
	log.Log.V(1).Info("KafkaCluster is gone", "cluster", name)
}

// How often a pass comes when nothing happens in Kubernetes: to see what only Kafka can tell.
const (
	whileWorking = 2 * time.Second
	whileWaiting = 15 * time.Second
	whileIdle    = 60 * time.Second
)

// nextPass is short while only Kafka can tell what comes next, longer the longer that takes, and long when nothing is awaited.
func (s *scope) nextPass() time.Duration {
	switch {
	case len(s.Failures) == 0 && len(s.waits) == 0 && len(s.pendingRestarts()) == 0 && !s.anyoneOnTheWay() && !s.isOurs(s.grant) &&
		s.kafkaCluster != nil && s.quorum != nil && s.missingVoter() == nil && !s.mayCountDead():
		return whileIdle
	case len(s.Failures) == 0 && s.anyoneOnTheWay() && !slices.ContainsFunc(s.members, (*member).isJudgedByKafka):
		return whileWaiting // a watch reports when the Pods are ready
	}
	return s.memory.pace.Next(s.now, whileWorking, whileWaiting)
}

// anyoneOnTheWay tells whether a node is joining or leaving.
func (s *scope) anyoneOnTheWay() bool { return slices.ContainsFunc(s.members, (*member).isOnTheWay) }

func (m *member) isOnTheWay() bool {
	if m.state.Reason == nodestate.ReasonExternalAddress {
		return false // status tells when it can start
	}
	switch m.phase {
	case v1beta1.NodePending, v1beta1.NodeJoining, v1beta1.NodeRestarting, v1beta1.NodeDraining, v1beta1.NodeRemoving:
		return true
	case v1beta1.NodeRunning, v1beta1.NodeFailed:
	}
	return m.state.Kind == nodestate.CatchingUp || m.state.Kind == nodestate.Lost // no watch tells that a machine answers again
}

// isJudgedByKafka tells whether only Kafka knows how far a node is on its way: it is leaving, or its Pod is ready.
func (m *member) isJudgedByKafka() bool {
	return m.isOnTheWay() && (m.leaving() || m.pod == nil || m.notes.isReady)
}

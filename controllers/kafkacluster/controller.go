// Package kafkacluster reconciles KafkaClusters. It reads, runs lists of steps, and executes what the planners in its internal
// directory decide. Every pass:
//
//  1. takes an inventory of the cluster's objects, and a snapshot with each node's state;
//  2. runs all of its steps, even if one fails;
//  3. hands any disruption to the gate, which checks it against fresh facts.
//
// Four reconcilers share the work, so that none waits for what only another needs. Repair knows only Kubernetes, and gives each node what
// it needs to run. Change asks Kafka, carries out at most one disruption, and writes the status. Withdraw protects Pods from evictions that
// have become unsafe, and Notice reports an unreachable node at once.
//
// Between passes, memory holds caches and timers. The timers lead to restarts and rebuilds, but losing them only delays those.
package kafkacluster

import (
	"context"
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/kafkacluster/internal/eviction"
	"koperator.dev/koperator/controllers/kafkacluster/internal/rollout"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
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
	// Reader reads past the cache.
	Reader   client.Reader
	Recorder events.EventRecorder
	Clients  Clients
	Clock    clock.PassiveClock
	// Parallel is how many nodes are worked on concurrently.
	Parallel int
	// TokenKeys reads the public keys that a token issuer publishes at a URL.
	TokenKeys func(ctx context.Context, url string) (string, error)
	// PodLog reads the log of a Pod's Kafka container, or of its last crash. Without it, a full volume of a running broker counts as broken.
	PodLog func(ctx context.Context, pod *corev1.Pod) ([]byte, error)
	// ServerClock is the clock by which certificates are renewed.
	ServerClock *servertime.Clock
	// Namespace is that of Koperator's components, which alone may connect to the nodes' internal ports. Empty allows any.
	Namespace string
	// JMXExporterImage is the default of spec.metrics.image.
	JMXExporterImage string
	// DefaultRegistry replaces Docker Hub in the default Kafka image.
	DefaultRegistry string
	// KafkaChanged starts a pass over a cluster whose brokers or partitions have changed.
	KafkaChanged reconcile.Trigger
	// Contacts returns what the probes know of a cluster's nodes. It is optional.
	Contacts func(types.NamespacedName) map[int32]kafka.Contact
	// SlowBrokers returns the symptom of each slow broker of a cluster. It is optional.
	SlowBrokers func(types.NamespacedName) map[int32]string
	// LagWarning says whose unread records are about to expire. It is optional.
	LagWarning func(types.NamespacedName) string

	noticeLoss       reconcile.Trigger
	upgradeTurn      rollout.Turn
	repairs, changes reconcile.Memories[memory]
	shared           reconcile.Memories[shared]
}

// repairSteps never ask Kafka, and no node waits for another.
var repairSteps = []reconcile.Step[*repair]{
	{Name: "registering the finalizer", Run: (*repair).registerFinalizer},
	{Name: "reading PersistentVolumes", Run: (*repair).readPersistentVolumes},
	{Name: "looking for the data of an earlier cluster", Run: (*repair).inheritOrigin},
	{Name: "recording the first start", Run: (*repair).recordOrigin},
	{Name: "allowing automatic moves", Run: (*repair).allowMoves},
	{Name: "recording the retention", Run: (*repair).recordRetention},
	{Name: "restoring disruption budgets", Run: (*repair).restoreBudgets},
	{Name: "applying services and policies", Run: (*repair).applyNetwork},
	{Name: "issuing certificates", Run: (*repair).issueCertificates},
	{Name: "restoring labels", Run: (*repair).restoreLabels},
	{Name: "adopting volumes", Run: (*repair).adoptVolumes},
	{Name: "publishing host names", Run: (*repair).publishHosts},
	{Name: "reattaching volumes", Run: (*repair).reattachVolumes},
	{Name: "applying PVCs", Run: (*repair).applyPVCs},
	{Name: "recording volumes", Run: (*repair).writeLedger},
	{Name: "repairing Pods", Run: (*repair).repairPods},
	{Name: "annotating Pods", Run: (*repair).annotatePods},
	{Name: "updating labels and annotations", Run: (*repair).syncMetadata},
	{Name: "resizing Pods", Run: (*repair).resizePods},
	{Name: "retaining volumes", Run: (*repair).retainVolumes},
}

// changeSteps may be slow, because the gate reads the facts again.
var changeSteps = []reconcile.Step[*change]{
	{Name: "preparing listeners", Run: (*change).prepareListeners},
	{Name: "copying the credentials for tiered storage", Run: (*change).copyRemoteCredentials},
	{Name: "applying the PodMonitor", Run: (*change).applyPodMonitor},
	{Name: "checking direct addresses", Run: (*change).checkDirectAddresses},
	{Name: "finding proposed adjustments", Run: (*change).findProposedAdjustments},
	{Name: "asking Kafka", Run: (*change).observeKafka},
	{Name: "stopping nodes", Run: waiting((*change).stopNodes)}, // before any step that would wait for a slow one
	{Name: "guarding against evictions", Run: waiting((*change).allowEvictions)},
	{Name: "finding full volumes", Run: (*change).findFilledVolumes},
	{Name: "reading the logs of failed nodes", Run: (*change).readLogs},
	{Name: "checking the metadata log", Run: (*change).checkMetadata},
	{Name: "recording completed restarts", Run: (*change).endAttempts},
	{Name: "recording formatted volumes", Run: (*change).markFormatted},
	{Name: "finishing the adoption", Run: waiting((*change).finishAdoption)},
	{Name: "recording the use of tiered storage", Run: (*change).recordTiering},
	{Name: "changing the quorum", Run: waiting((*change).changeQuorum)},
	{Name: "setting up authorization", Run: (*change).authorize},
	{Name: "checking the configuration in effect", Run: (*change).checkEffect},
	{Name: "changing the configuration", Run: waiting((*change).changeConfig)},
	{Name: "removing volumes", Run: waiting((*change).removeVolumes)},
	{Name: "removing nodes", Run: waiting((*change).removeNodes)},
	{Name: "adjusting internal topics", Run: (*change).adjustInternalTopics},
	{Name: "following the number of brokers", Run: (*change).followGrowth},
	{Name: "rebuilding nodes", Run: waiting((*change).rebuildNodes)},
	{Name: "restarting nodes", Run: waiting((*change).restartNodes)},
	{Name: "upgrading metadata.version", Run: waiting((*change).upgradeMetadata)},
	{Name: "reloading certificates", Run: (*change).reloadCertificates},
	{Name: "returning the Lease", Run: (*change).returnLease},
	{Name: "returning leaders", Run: (*change).returnLeaders},
	{Name: "setting the disk brake", Run: (*change).brakeProducers},
}

// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkaclusters,verbs=get;list;watch;patch
// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkaadjustments,verbs=list;watch
// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkaclusters/status,verbs=patch
// +kubebuilder:rbac:groups=kafka.koperator.dev,resources=kafkaclusters/finalizers,verbs=update
// +kubebuilder:rbac:groups=events.k8s.io,resources=events,verbs=create;patch

// Repair gives every node of a KafkaCluster what it needs to run.
func (r *Reconciler) Repair(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	p, err := r.begin(ctx, req.NamespacedName, &r.repairs)
	if p == nil {
		return ctrl.Result{}, err
	}
	s := &repair{pass: p}
	if s.isNamespaceEnding(ctx) {
		return s.Result(s.leaveNamespace(ctx))
	}
	if !s.snap.Resource.DeletionTimestamp.IsZero() {
		return s.Result(s.shutDown(ctx))
	}
	err = reconcile.Run(ctx, s, repairSteps)
	if isFirst := s.shared.repairFailures.Swap(new(s.Failures)) == nil; isFirst {
		r.KafkaChanged.Start(req.String())
	}
	return s.Result(err)
}

// Change brings a KafkaCluster one step closer to its spec, and writes its status.
func (r *Reconciler) Change(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	p, err := r.begin(ctx, req.NamespacedName, &r.changes)
	// Before the first repair there are no credentials, and Kafka would be reported as unreachable. That repair starts the next pass.
	if p == nil || !p.snap.Resource.DeletionTimestamp.IsZero() || !p.shared.isRepaired() {
		return ctrl.Result{}, err
	}
	s, err := newChange(ctx, p)
	if err != nil {
		return ctrl.Result{}, err
	}
	s.pods.CancelStops(ctx) // before waiting for Kafka, which is slow just when another node has failed
	err = reconcile.Run(ctx, s, changeSteps)
	return s.Result(errors.Join(err, s.report(ctx)))
}

// Withdraw revokes the exemptions from eviction budgets that another node's failure has made unsafe. kubectl drain retries every five
// seconds, so this waits neither for Kafka nor for a slow repair, and reads only from the cache.
func (r *Reconciler) Withdraw(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	pods, err := reconcile.ObjectsOf[*corev1.Pod](ctx, r.Client, &corev1.PodList{}, req.NamespacedName)
	if err != nil || !slices.ContainsFunc(pods, inventory.IsEvictable) {
		return ctrl.Result{}, err
	}
	kc, err := reconcile.ReadCluster(ctx, r.Client, req.NamespacedName)
	if err != nil || !kc.DeletionTimestamp.IsZero() {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	p, err := r.observe(ctx, kc, newMemory(), nil)
	if err != nil {
		return ctrl.Result{}, err
	}
	for _, n := range eviction.Outdated(p.snap) {
		err = errors.Join(err, p.pods.Revoke(ctx, n))
	}
	return ctrl.Result{}, err
}

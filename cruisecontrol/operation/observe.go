package operation

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/internal/deployment"
	"koperator.dev/koperator/cruisecontrol/internal/outage"
	"koperator.dev/koperator/cruisecontrol/internal/plan"
	"koperator.dev/koperator/cruisecontrol/internal/session"
	"koperator.dev/koperator/cruisecontrol/operation/internal/decision"
	"koperator.dev/koperator/cruisecontrol/operation/internal/throttle"
	"koperator.dev/koperator/internal/ccclient"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/disruptionlock"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// scope is one pass over one operation.
type scope struct {
	*Reconciler
	facts   decision.Facts
	memory  *memory
	cluster *v1beta1.KafkaCluster
	session *session.Session
	// processes are the running Cruise Control processes.
	processes session.Processes
	// hasReadThrottles is false if the throttles in the facts come from memory.
	hasReadThrottles bool
	// written is the status as it is in the API server.
	written v1beta1.CruiseControlOperationStatus
}

func (s *scope) op() *v1beta1.CruiseControlOperation { return s.facts.Operation }

func (s *scope) clusterName() types.NamespacedName { return clusterOf(s.op()) }

func clusterOf(op *v1beta1.CruiseControlOperation) types.NamespacedName {
	return types.NamespacedName{Namespace: op.Namespace, Name: op.Spec.ClusterRef.Name}
}

// remember returns an operation's in-memory state.
func (r *Reconciler) remember(op *v1beta1.CruiseControlOperation) *memory {
	known := r.operations.Of(client.ObjectKeyFromObject(op), func() *memory { return &memory{} })
	if known.uid != op.UID {
		*known = memory{uid: op.UID, verified: reconcile.Verified{}}
	}
	return known
}

// read returns the current operation. It bypasses the cache if that is older than our last write, or if this process has not written
// the operation yet.
func (r *Reconciler) read(ctx context.Context, name types.NamespacedName) (*v1beta1.CruiseControlOperation, error) {
	op := &v1beta1.CruiseControlOperation{}
	if err := r.Client.Get(ctx, name, op); err != nil {
		return nil, err
	}
	if isOver(op) {
		return op, nil
	}
	if version := r.remember(op).version; version != "" {
		order, err := resourceversion.CompareResourceVersion(op.ResourceVersion, version)
		if err == nil && order >= 0 {
			return op, nil
		}
	}
	op = &v1beta1.CruiseControlOperation{}
	return op, r.Reader.Get(ctx, name, op)
}

// observe reads what matters in every phase.
func (r *Reconciler) observe(ctx context.Context, op *v1beta1.CruiseControlOperation) (*scope, error) {
	s := &scope{Reconciler: r, memory: r.remember(op), written: *op.Status.DeepCopy(), facts: decision.Facts{Operation: op}}
	s.facts.HoldsLease, s.facts.SpareRate = s.memory.holdsLease, s.memory.backoff.Rate()
	s.facts.RecentAllowance = s.memory.allowances.Peak()
	if err := s.readRecord(ctx); err != nil {
		return nil, err
	}
	if err := s.readCluster(ctx); err != nil {
		return nil, err
	}
	return s, nil
}

// readCluster reads the KafkaCluster. A missing cluster is recorded in the facts, not returned as an error.
func (s *scope) readCluster(ctx context.Context) error {
	kc, err := reconcile.ReadCluster(ctx, s.Client, s.clusterName())
	switch {
	case apierrors.IsNotFound(err):
		s.facts.Cluster = decision.Cluster{Gone: true, Problem: fmt.Sprintf("there is no KafkaCluster %s in this namespace: create it, or create another operation with the right clusterRef", s.clusterName().Name)}
		return nil
	case err != nil:
		return fmt.Errorf("reading KafkaCluster: %w", err)
	}
	s.facts.Cluster.Engine, s.facts.Cluster.Removed = cluster.Engine(kc), kc.Spec.CruiseControl == nil
	s.facts.Cluster.Volumes, s.facts.Cluster.DiskThreshold = cluster.VolumeSizes(kc), plan.DiskThreshold(kc)
	s.cluster, s.facts.Cluster.Resource, s.facts.Cluster.Ending = kc, kc, !kc.DeletionTimestamp.IsZero()
	if s.processes, err = s.Sessions.Processes(ctx, kc); err != nil {
		return err
	}
	if len(s.processes) > 0 { // only the oldest one can have a task: none is sent while several run
		s.facts.Cluster.Instance, s.facts.Cluster.InstanceSince = s.processes[0].Instance, s.processes[0].StartedAt
	}
	s.facts.Cluster.External = s.facts.Cluster.Instance == session.External
	if s.facts.Cluster.Former, err = s.findPrevious(ctx); err != nil {
		return err
	}
	s.facts.Cluster.Destinations, s.facts.Cluster.LeavingVolumes = staying(kc), plan.LeavingVolumes(kc)
	s.facts.Cluster.Patience, s.facts.Cluster.KeepsReplicas = outage.Limit(kc, outage.DefaultForBroker), !outage.IsRepaired(kc)
	s.facts.Cluster.SharesRacks = s.op().Spec.Type == v1beta1.ChangeReplicationFactor && !deployment.HasGoal(kc, s.op().Spec.Goals, "RackAwareGoal")
	if err := deployment.CheckOperation(kc, &s.op().Spec); err != nil {
		s.facts.Cluster.Refusal = err.Error()
	}
	s.facts.Cluster.Healthy, s.facts.Cluster.Unhealthy = healthy(kc), unhealthy(kc)
	s.facts.Cluster.Stops, s.facts.Cluster.YieldsTo = cluster.StopsByNode(kc), stopping(kc)
	s.facts.Cluster.Grows = slices.ContainsFunc(kc.Status.Nodes, gainsCapacity)
	s.facts.Windows = plan.WindowsOf(kc, s.op())
	return s.readFiles(ctx)
}

// findPrevious looks for a Cruise Control that may still execute the attempt, after spec.cruiseControl.external was set or removed.
func (s *scope) findPrevious(ctx context.Context) (string, error) {
	task := s.op().Status.Task
	switch {
	case task == nil || task.Instance == "" || s.facts.Cluster.Removed || deployment.IsManaged(s.cluster) == (task.Instance != session.External):
		return "", nil
	case task.Instance == session.External:
		return "restore spec.cruiseControl.external until this operation has finished, or briefly remove spec.cruiseControl if the external instance is permanently gone", nil
	}
	running, err := s.Sessions.InPods(ctx, s.cluster)
	for _, process := range running {
		// A Pod can report a restart so late that the new process has got the request.
		if process.Instance == task.Instance || task.IntentAt != nil && !process.StartedAt.After(task.IntentAt.Time) {
			return fmt.Sprintf("waiting for Pod %s to terminate", process.Pod), nil
		}
	}
	return "", err
}

// readFiles finds out whether Cruise Control runs with the capacities and properties that it should plan with.
func (s *scope) readFiles(ctx context.Context) error {
	if !deployment.IsManaged(s.cluster) {
		return nil
	}
	name := client.ObjectKey{Namespace: s.cluster.Namespace, Name: cluster.CruiseControlName(s.cluster.Name)}
	in := deployment.Input{ConfigMap: &corev1.ConfigMap{}, Deployment: &appsv1.Deployment{}}
	if err := s.Client.Get(ctx, name, in.ConfigMap); err != nil {
		return client.IgnoreNotFound(err)
	}
	if err := s.Client.Get(ctx, name, in.Deployment); apierrors.IsNotFound(err) {
		in.Deployment = nil
	} else if err != nil {
		return fmt.Errorf("reading the Cruise Control Deployment: %w", err)
	}
	var from reconcile.Versions
	from.AddSpec(s.cluster)
	from.AddNodes(s.cluster)
	from.Add(in.ConfigMap, in.Deployment)
	s.facts.Cluster.Outdated = s.memory.outdated.Of(from.String(), func() string { return deployment.Outdated(s.cluster, in) })
	return nil
}

// staying are the brokers of the spec that are not being removed.
func staying(kc *v1beta1.KafkaCluster) []int32 {
	leaving := map[int32]bool{}
	for i := range kc.Status.Nodes {
		leaving[kc.Status.Nodes[i].ID] = plan.IsLeaving(&kc.Status.Nodes[i])
	}
	return slices.DeleteFunc(cluster.Brokers(kc), func(id int32) bool { return leaving[id] })
}

// stopping leaves out the nodes whose stop waits for anything but a reassignment, because an operation may be what makes it safe.
func stopping(kc *v1beta1.KafkaCluster) (ids []int32) {
	for _, stop := range cluster.Stops(kc) {
		if wait := cluster.StopWait(kc, stop.Nodes); wait != nil && wait.Reason == cluster.StopAwaitsReassignment {
			ids = append(ids, stop.Nodes...)
			continue
		}
		ids = append(ids, slices.DeleteFunc(stop.Nodes, func(id int32) bool { return !cluster.IsOutOfService(kc, id) })...)
	}
	return ids
}

// healthy returns the nodes that broker-manager reports as healthy.
func healthy(kc *v1beta1.KafkaCluster) []int32 {
	var ids []int32
	for i := range kc.Status.Nodes {
		if node := &kc.Status.Nodes[i]; node.Phase == v1beta1.NodeRunning && len(node.Conditions) == 0 {
			ids = append(ids, node.ID)
		}
	}
	return ids
}

func unhealthy(kc *v1beta1.KafkaCluster) (ids []int32) {
	for i := range kc.Status.Nodes {
		if node := &kc.Status.Nodes[i]; meta.IsStatusConditionFalse(node.Conditions, v1beta1.ConditionNodeHealthy) {
			ids = append(ids, node.ID)
		}
	}
	return ids
}

func gainsCapacity(node v1beta1.NodeStatus) bool {
	return !plan.IsLeaving(&node) && slices.ContainsFunc(node.Volumes, func(v v1beta1.VolumeStatus) bool {
		return v.Phase == v1beta1.VolumeResizing || v.Phase == v1beta1.VolumeUnmounted
	})
}

// look reads what the current phase needs and this pass has not read yet.
func (s *scope) look(ctx context.Context) error {
	s.facts.Now = s.Clock.Now()
	if err := s.readQueue(ctx); err != nil {
		return err
	}
	s.restoreRecord(ctx)
	needs := needsOf(&s.facts, s.knowsThrottle())
	if err := s.readLease(ctx, needs.Grant); err != nil {
		return err
	}
	if !needs.Kafka && !needs.CruiseControl || !s.connect(ctx) {
		return nil
	}
	if needs.Kafka {
		s.askKafka(ctx, needs)
	}
	if needs.CruiseControl && !s.facts.Cluster.Removed {
		s.askCruiseControl(ctx, needs)
	}
	s.facts.Away, s.facts.Recovering = s.session.Away(), s.session.Recovering()
	s.facts.Traffic = s.session.Traffic()
	if s.namesCPUGoal() {
		s.facts.WithoutCPU = s.session.LastReport().WithoutCPU
	}
	s.noteChanges()
	s.facts.Now = s.Clock.Now()
	return errors.Join(s.findSpared(ctx), s.findDrained(ctx))
}

// namesCPUGoal reports whether the operation itself asks for CPU figures of the built-in reporter.
func (s *scope) namesCPUGoal() bool {
	goals := s.op().Spec.Goals
	if len(goals) == 0 || cluster.MetricsReporter(s.cluster) != v1beta1.MetricsReporterBuiltIn {
		return false
	}
	return deployment.UsesCPU(s.cluster, goals)
}

// findSpared finds the brokers that no proposal may drain, however long they are down.
func (s *scope) findSpared(ctx context.Context) error {
	if len(s.facts.Away) == 0 {
		return nil
	}
	all, err := reconcile.OperationsOf(ctx, s.Client, s.clusterName())
	s.facts.Spared = plan.Spared(plan.Facts{Cluster: s.cluster, Operations: all, Away: s.facts.Away})
	return err
}

// findDrained finds the brokers that must receive no replicas. For a rebalance, that includes brokers whose removal is between attempts.
func (s *scope) findDrained(ctx context.Context) error {
	if phase := s.op().Status.Phase; phase != v1beta1.OperationSettling && phase != v1beta1.OperationProposing || s.facts.Kafka == nil {
		return nil
	}
	all, err := reconcile.OperationsOf(ctx, s.Client, s.clusterName())
	s.facts.Emptied = plan.EmptiedByHand(plan.Facts{Cluster: s.cluster, Operations: all, Kafka: s.facts.Kafka, Now: s.facts.Now})
	for _, op := range all {
		isAtWork := op.Spec.Type == v1beta1.RemoveBrokers && !op.Status.Phase.IsFinished() && len(op.Status.History) > 0
		if isAtWork && s.op().Spec.Type == v1beta1.Rebalance {
			s.facts.Emptied = append(s.facts.Emptied, op.Spec.Brokers...)
		}
	}
	return err
}

// forgetSeen discards the observations, so that the next phase reads them again.
func (s *scope) forgetSeen() {
	f := &s.facts
	f.Seen, f.Kafka, f.KafkaError, f.Emptied = ccclient.Snapshot{}, nil, nil, nil
	f.Throttles, f.ThrottlesError, f.LogDirs, f.LogDirsError = nil, nil, nil, nil
	f.Copies, f.SpareRate, s.memory.backoff = throttle.Progress{}, 0, throttle.Backoff{}
	f.RecentAllowance, s.memory.allowances = throttle.Allowance{}, throttle.Allowances{}
}

// readQueue finds the head of the queue, using this pass's version of the operation instead of the cached one.
func (s *scope) readQueue(ctx context.Context) error {
	s.facts.Ahead, s.facts.Queue = "", nil
	if s.op().Status.Phase.IsFinished() || s.op().Spec.DryRun {
		return nil
	}
	all, err := s.operationsOf(ctx, s.clusterName())
	if err != nil {
		return err
	}
	for i := range all {
		if all[i].Name == s.op().Name {
			all[i] = *s.op()
		}
	}
	s.facts.Queue = decision.Runnable(all, s.facts.Cluster.LeavingVolumes, s.facts.Now)
	if q := s.facts.Queue; len(q) > 0 && q[0].Name != s.op().Name {
		s.facts.Ahead = q[0].Name
	}
	return nil
}

// readLease checks whether the Lease has another holder.
func (s *scope) readLease(ctx context.Context, matters bool) (err error) {
	s.facts.LeaseHolder = disruptionlock.Grant{}
	if !matters {
		return nil
	}
	holder, err := disruptionlock.Read(ctx, s.Reader, s.clusterName())
	if holder.Holder != s.op().Name {
		s.facts.LeaseHolder = holder
	}
	return err
}

// operationsOf are the operations of a cluster, shared with the cache and not to be changed.
func (r *Reconciler) operationsOf(ctx context.Context, cluster types.NamespacedName) ([]v1beta1.CruiseControlOperation, error) {
	list := &v1beta1.CruiseControlOperationList{}
	if err := r.Client.List(ctx, list, client.InNamespace(cluster.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("listing operations: %w", err)
	}
	return slices.DeleteFunc(list.Items, func(op v1beta1.CruiseControlOperation) bool { return op.Spec.ClusterRef.Name != cluster.Name }), nil
}

var errNoCluster = errors.New("the KafkaCluster cannot be used")

// connect opens the session, and records a failure in the facts.
func (s *scope) connect(ctx context.Context) bool {
	if s.session != nil {
		return true
	}
	err := errNoCluster
	if s.cluster != nil {
		s.session, err = s.Sessions.For(ctx, s.cluster)
	}
	if err != nil {
		s.session, s.facts.KafkaError, s.facts.Seen.Err = nil, err, err
	}
	return s.session != nil
}

// askKafka runs the queries that the phase needs, and records failures in the facts.
func (s *scope) askKafka(ctx context.Context, needs decision.Needs) {
	if s.facts.Kafka == nil && s.facts.KafkaError == nil {
		s.describeKafka(ctx)
	}
	if s.facts.Kafka == nil {
		return
	}
	lacksThrottles := s.facts.Throttles == nil && s.facts.ThrottlesError == nil
	if lacksThrottles && needs.Throttles {
		s.readThrottles(ctx)
	} else if lacksThrottles && s.knowsThrottle() {
		s.facts.Throttles = s.memory.throttles
	}
	brokers := needs.LogDirs
	if needs.AllLogDirs {
		brokers = running(s.facts.Kafka)
	}
	if needs.Copies {
		involved := throttle.BrokersToSample(movesToMeasure(&s.facts), s.facts.Kafka).Insert(brokers...)
		brokers = slices.DeleteFunc(running(s.facts.Kafka), func(id int32) bool { return !involved.Has(id) })
	}
	if (len(brokers) > 0 || needs.Copies) && s.facts.LogDirs == nil && s.facts.LogDirsError == nil {
		s.readLogDirs(ctx, brokers, needs)
	}
}

func (s *scope) describeKafka(ctx context.Context) {
	s.facts.Kafka, s.facts.KafkaError = nil, nil
	cluster, err := s.session.Describe(ctx)
	if err != nil {
		s.facts.KafkaError, s.facts.Copies = err, throttle.Progress{}
		return
	}
	s.facts.Kafka = &cluster
}

// running are the brokers that are not fenced.
func running(cluster *kafka.Cluster) []int32 {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(cluster.Brokers)), func(id int32) bool { return !cluster.Serves(id) })
}

// askCruiseControl reads Cruise Control's state, reusing a recent response.
func (s *scope) askCruiseControl(ctx context.Context, needs decision.Needs) {
	known := &s.facts.Seen
	if !known.At.IsZero() && (needs.Task == "" || needs.Task == known.Asked) {
		return
	}
	if err := s.processes.Ambiguity(); err != nil {
		s.facts.Seen = ccclient.Snapshot{Err: err}
		return
	}
	s.facts.Seen = s.session.Look(ctx, needs.MaxAge, needs.Task)
}

// noteChanges remembers when the cluster changed.
func (s *scope) noteChanges() {
	var executing *bool
	if e := s.facts.Seen.Executor; e != nil {
		executing = new(e.Phase != ccclient.NoTaskInProgress)
	}
	var failedBrokers []int32
	for id, since := range s.facts.Away {
		if s.facts.Now.Sub(since) >= s.facts.Cluster.Patience && s.facts.Cluster.Stops[id] == nil {
			failedBrokers = append(failedBrokers, id)
		}
	}
	known := s.clusters.Of(s.clusterName(), func() *changes { return &changes{} })
	s.facts.ChangedAt = known.see(s.facts.Kafka, failedBrokers, executing, s.facts.Now)
}

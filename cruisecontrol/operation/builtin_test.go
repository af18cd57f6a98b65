package operation

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/internal/session"
	"koperator.dev/koperator/cruisecontrol/operation/internal/throttle"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/disruptionlock"
	"koperator.dev/koperator/internal/testenv"
	"koperator.dev/koperator/test/cruisecontrol/backend"
	"koperator.dev/koperator/test/cruisecontrol/fakekafka"
	"koperator.dev/koperator/test/cruisecontrol/model"
)

type (
	operationSpec = v1beta1.CruiseControlOperationSpec
	operation     = v1beta1.CruiseControlOperation
)

// builtInWorld has a real API server, a fake Kafka behind the real client, and no Cruise Control. Brokers 0 to 3 have the volumes a and
// b. Topic t has twelve partitions of 200 MiB with two replicas each, on brokers 0 to 2.
type builtInWorld struct {
	*testenv.World
	kafka     *model.Model
	server    *fakekafka.Cluster
	addresses []string
	r         *Reconciler
}

func newBuiltInWorld(t *testing.T, racks ...string) *builtInWorld {
	t.Helper()
	w := &builtInWorld{World: testenv.New(t)}
	w.kafka = model.New(w.Clock)
	for id, rack := range append(racks, make([]string, 4-len(racks))...) {
		w.kafka.AddBroker(w, int32(id), rack, cluster.LogDir("a"), cluster.LogDir("b"))
	}
	var replicas [][]int32
	for i := range int32(12) {
		replicas = append(replicas, []int32{i % 3, (i + 1) % 3})
	}
	w.kafka.CreateTopic(w, "t", 200<<20, replicas...)
	server, err := fakekafka.New(context.WithoutCancel(w), w.kafka, 4)
	w.Must(err)
	w.Cleanup(server.Close)
	w.server, w.addresses = server, server.ListenAddrs()

	size := new(resource.MustParse("10Gi"))
	w.Must(w.Client.Create(w, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: "orders-cruisecontrol-manager"}}))
	w.Must(w.Client.Create(w, &v1beta1.KafkaCluster{
		ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: "orders"},
		Spec: v1beta1.KafkaClusterSpec{
			Version: "4.3.1", Rebalancing: &v1beta1.Automation{},
			NodeGroups: []v1beta1.NodeGroup{
				{Name: "controllers", Roles: []v1beta1.Role{v1beta1.RoleController}, IDs: []int32{100}, Volumes: []v1beta1.Volume{{Name: "a", Size: size}}},
				{
					Name: "default", Roles: []v1beta1.Role{v1beta1.RoleBroker}, IDs: []int32{0, 1, 2, 3}, MetadataVolume: "a",
					Volumes: []v1beta1.Volume{{Name: "a", Size: size}, {Name: "b", Size: size}},
				},
			},
		},
	}))
	w.restart()
	return w
}

// restart replaces cruisecontrol-manager with a process that remembers nothing.
func (w *builtInWorld) restart() {
	api := w.Program()
	sessions := session.New(api, api, session.Options{Clock: w.Clock, Dialer: func(ctx context.Context, network, address string) (net.Conn, error) {
		var id int
		if _, err := fmt.Sscanf(address, "orders-%d.orders-brokers.", &id); err == nil {
			address = w.addresses[id]
		}
		return (&net.Dialer{}).DialContext(ctx, network, address)
	}})
	w.Cleanup(func() { sessions.Forget(w.Key("orders")) })
	w.r = &Reconciler{Client: api, Reader: api, Recorder: w.Events, Clock: w.Clock, Sessions: sessions}
}

// start creates an operation and makes its first pass.
func (w *builtInWorld) start(name string, spec operationSpec) *operation {
	w.Helper()
	spec.ClusterRef.Name = "orders"
	w.Must(w.Client.Create(w, &operation{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: name}, Spec: spec}))
	op, _ := w.pass(name)
	return op
}

func (w *builtInWorld) pass(name string) (*operation, time.Duration) {
	w.Helper()
	result, err := w.r.Reconcile(w, reconcile.Request{NamespacedName: w.Key(name)})
	w.Must(err)
	return w.op(name), result.RequeueAfter
}

func (w *builtInWorld) op(name string) *operation { return testenv.Get(w.World, name, &operation{}) }

// until makes each pass at the time that the one before has asked for.
func (w *builtInWorld) until(name string, is func(*operation) bool) *operation {
	w.Helper()
	for range 400 {
		op, after := w.pass(name)
		if is(op) {
			return op
		}
		if op.Status.Phase.IsFinished() {
			break
		}
		w.Clock.Step(after)
	}
	w.Fatalf("%s is %s: %+v, %+v", name, w.op(name).Status.Phase, w.op(name).Status.Summary, w.op(name).Status.History)
	return nil
}

// finish waits for the last phase, and checks that nothing is left behind.
func (w *builtInWorld) finish(name string, phase v1beta1.OperationPhase) *operation {
	w.Helper()
	op := w.until(name, phaseIs(phase))
	held, err := disruptionlock.Read(w, w.Client, w.Key("orders"))
	w.Must(err)
	if len(op.Finalizers) > 0 || held.Holder == name || op.Status.Engine != v1beta1.EngineBuiltIn {
		w.Errorf("finalizers %v, grant %+v, engine %q", op.Finalizers, held, op.Status.Engine)
	}
	for resource, config := range w.kafka.Configs(w) {
		if len(config) > 0 {
			w.Errorf("%v still has %v", resource, config)
		}
	}
	if moving := w.moving(); slices.ContainsFunc(moving, func(tp backend.TopicPartition) bool { return tp.Topic == "t" }) || w.futureReplicas() > 0 {
		w.Errorf("still moving: %v, and %d replicas between volumes", moving, w.futureReplicas())
	}
	return op
}

func (w *builtInWorld) edit(name string, change func(*operationSpec)) {
	w.Helper()
	op := w.op(name)
	change(&op.Spec)
	w.Must(w.Client.Update(w, op))
}

func (w *builtInWorld) editCluster(change func(*v1beta1.KafkaClusterSpec)) {
	w.Helper()
	kc := w.Cluster("orders")
	change(&kc.Spec)
	w.Must(w.Client.Update(w, kc))
}

func (w *builtInWorld) state() backend.Cluster {
	state, err := w.kafka.Cluster(w)
	w.Must(err)
	return state
}

func (w *builtInWorld) moving() []backend.TopicPartition {
	moving, err := w.kafka.Reassignments(w)
	w.Must(err)
	return slices.Collect(maps.Keys(moving))
}

func (w *builtInWorld) futureReplicas() (count int) {
	for _, broker := range w.state().Brokers {
		for _, dir := range broker.LogDirs {
			count += len(dir.Future)
		}
	}
	return count
}

// counts are the replicas and the leaders of each broker.
func (w *builtInWorld) counts() (replicas, leaders [4]int) {
	for _, p := range w.state().Partitions {
		for _, id := range p.Replicas {
			replicas[id]++
		}
		if p.Leader >= 0 {
			leaders[p.Leader]++
		}
	}
	return replicas, leaders
}

func (w *builtInWorld) wantReplicas(want [4]int) {
	w.Helper()
	if replicas, _ := w.counts(); replicas != want {
		w.Errorf("the brokers have %v replicas, want %v", replicas, want)
	}
}

func (w *builtInWorld) wantMessage(op *operation, words string) {
	w.Helper()
	if op.Status.Summary == nil || !strings.Contains(op.Status.Summary.Message, words) {
		w.Errorf("%s is %s and says %+v, want %q", op.Name, op.Status.Phase, op.Status.Summary, words)
	}
}

func (w *builtInWorld) rate() string {
	return w.kafka.Configs(w)[backend.Resource{}][throttle.FollowerRate]
}

// slowRemoval moves the eight replicas of broker 0, two at a time and 20 seconds each.
func slowRemoval() operationSpec {
	return operationSpec{Type: v1beta1.RemoveBrokers, Brokers: []int32{0}, OperationPace: v1beta1.OperationPace{
		ReplicationThrottle: new(resource.MustParse("10Mi")), Concurrency: &v1beta1.OperationConcurrency{Cluster: 2},
	}}
}

func hasMoved(op *operation) bool {
	return op.Status.Progress != nil && op.Status.Progress.PartitionsFinished > 0
}

func TestBuiltInAddsBrokersAndElectsLeaders(t *testing.T) {
	w := newBuiltInWorld(t)
	op := w.start("up", operationSpec{Type: v1beta1.AddBrokers, Brokers: []int32{3}})
	if op.Status.Phase != v1beta1.OperationExecuting || len(w.moving()) == 0 {
		t.Errorf("the first pass has sent no reassignment: %s, %+v", op.Status.Phase, op.Status.Summary)
	}
	op = w.finish("up", v1beta1.OperationSucceeded)
	if replicas, leaders := w.counts(); replicas != [4]int{6, 6, 6, 6} || leaders != [4]int{3, 3, 3, 3} {
		t.Errorf("replicas %v, leaders %v", replicas, leaders)
	}
	if s := op.Status.Summary; s.Progress != "100%" || s.Moved != "1.2/1.2 GiB" || op.Status.Task.Attempt != 1 {
		t.Errorf("attempt %d: %+v", op.Status.Task.Attempt, s)
	}
}

func TestBuiltInRebalancesOnce(t *testing.T) {
	w := newBuiltInWorld(t)
	w.start("first", operationSpec{Type: v1beta1.Rebalance})
	loads := w.finish("first", v1beta1.OperationSucceeded).Status.Proposal.Brokers
	if len(loads) != 4 || loads[3].Before.Replicas != 0 || loads[3].After.Replicas != 6 {
		t.Errorf("the proposal shows %+v", loads)
	}
	w.wantReplicas([4]int{6, 6, 6, 6})
	w.wantMessage(w.start("second", operationSpec{Type: v1beta1.Rebalance}), "there was nothing to do")
}

func TestBuiltInDemotesBrokers(t *testing.T) {
	w := newBuiltInWorld(t)
	w.start("demote", operationSpec{Type: v1beta1.DemoteBrokers, Brokers: []int32{0}})
	w.finish("demote", v1beta1.OperationSucceeded)
	w.wantReplicas([4]int{8, 8, 8, 0})
	for _, p := range w.state().Partitions {
		if p.Leader == 0 || p.Replicas[0] == 0 {
			t.Errorf("%+v", p)
		}
	}
}

func TestBuiltInEmptiesAndFillsVolumes(t *testing.T) {
	w := newBuiltInWorld(t)
	onB := func() int { return len(w.state().Brokers[1].LogDirs[1].Replicas) }
	w.kafka.SetBandwidth(20 << 20)
	w.start("empty", operationSpec{Type: v1beta1.RemoveDisks, Volumes: []v1beta1.BrokerVolumes{{Broker: 1, Names: []string{"b"}}}})
	op := w.until("empty", func(op *operation) bool { return op.Status.Progress.DataMoved > 0 })
	if p := op.Status.Progress; w.futureReplicas() != 2 || p.Phase != "IntraBroker" || p.PartitionsFinished != 0 {
		t.Errorf("%d replicas move at once: %+v", w.futureReplicas(), p)
	}
	if w.finish("empty", v1beta1.OperationSucceeded); onB() != 0 {
		t.Fatalf("volume b has %d replicas", onB())
	}

	w.start("cancelled", operationSpec{Type: v1beta1.RebalanceDisks})
	w.edit("cancelled", func(spec *operationSpec) { spec.Cancel = true })
	if w.finish("cancelled", v1beta1.OperationCancelled); onB() != 0 {
		t.Errorf("%d moves were finished instead of cancelled", onB())
	}
	w.start("fill", operationSpec{Type: v1beta1.RebalanceDisks})
	if w.finish("fill", v1beta1.OperationSucceeded); onB() != 4 {
		t.Errorf("volume b has %d replicas", onB())
	}
}

// A volume is replaced in one edit, and the operation is faster than the restart that mounts the new one.
func TestBuiltInWaitsForTheVolumeThatHasTheRoom(t *testing.T) {
	w := newBuiltInWorld(t)
	w.kafka.CreateTopic(w, "large", 4<<30, []int32{1}, []int32{1})
	w.editCluster(func(spec *v1beta1.KafkaClusterSpec) { spec.NodeGroups[1].Volumes[1].Name = "c" })
	op := w.start("empty", operationSpec{Type: v1beta1.RemoveDisks, Volumes: []v1beta1.BrokerVolumes{{Broker: 1, Names: []string{"b"}}}})
	if op.Status.Phase != v1beta1.OperationQueued {
		t.Fatalf("it is %s: %+v", op.Status.Phase, op.Status.Summary)
	}
	w.kafka.AddBroker(w, 1, "", cluster.LogDir("c"))
	w.finish("empty", v1beta1.OperationSucceeded)
}

func TestBuiltInPlacesNewReplicasOnVolumesThatStay(t *testing.T) {
	w := newBuiltInWorld(t)
	w.editCluster(func(spec *v1beta1.KafkaClusterSpec) { spec.NodeGroups[1].Volumes = spec.NodeGroups[1].Volumes[:1] })
	w.start("down", operationSpec{Type: v1beta1.RemoveBrokers, Brokers: []int32{0}, DestinationBrokers: []int32{3}})
	w.finish("down", v1beta1.OperationSucceeded)
	w.wantReplicas([4]int{0, 8, 8, 8})
	if leaving := w.state().Brokers[3].LogDirs[1]; len(leaving.Replicas) > 0 {
		t.Errorf("%+v", leaving)
	}
}

func TestBuiltInFixesOfflineReplicas(t *testing.T) {
	w := newBuiltInWorld(t)
	w.kafka.FailDisk(w, 1, cluster.LogDir("b"))
	w.start("fix", operationSpec{Type: v1beta1.FixOfflineReplicas})
	if op := w.finish("fix", v1beta1.OperationSucceeded); op.Status.Proposal.ReplicaMovements != 4 {
		t.Errorf("%+v", op.Status.Proposal)
	}
	for _, p := range w.state().Partitions {
		if len(p.ISR) != 2 || len(p.Offline) > 0 {
			t.Errorf("%+v", p)
		}
	}
}

func TestBuiltInReplacesABrokerOnlyWhenItStaysDown(t *testing.T) {
	w := newBuiltInWorld(t)
	w.editCluster(func(spec *v1beta1.KafkaClusterSpec) {
		spec.Rebalancing.FixOfflineReplicas = &v1beta1.FixOfflineReplicasAutomation{After: &metav1.Duration{Duration: time.Minute}}
	})
	w.kafka.StopBroker(w, 1)
	w.Clock.Step(10 * time.Second)
	if w.wantMessage(w.start("fix", operationSpec{Type: v1beta1.FixOfflineReplicas}), "waiting for broker 1"); len(w.moving()) > 0 {
		t.Error("data moves off a broker that is merely down")
	}
	w.finish("fix", v1beta1.OperationSucceeded)
	w.wantReplicas([4]int{8, 0, 8, 8})
}

func TestBuiltInChangesReplicationFactors(t *testing.T) {
	w := newBuiltInWorld(t)
	for _, factor := range []int32{3, 1} {
		name := fmt.Sprint("to-", factor)
		w.start(name, operationSpec{Type: v1beta1.ChangeReplicationFactor, Topics: &v1beta1.TopicReplication{Names: []string{"*"}, ReplicationFactor: factor}})
		w.finish(name, v1beta1.OperationSucceeded)
		for _, p := range w.state().Partitions {
			if len(p.ISR) != int(factor) || len(p.Replicas) != int(factor) {
				t.Errorf("%+v", p)
			}
		}
	}
}

func TestBuiltInDryRunAndExcludedTopics(t *testing.T) {
	w := newBuiltInWorld(t)
	for pattern, want := range map[string]int32{"t.+": 6, "x|t": 0} {
		name := fmt.Sprint("dry-", want)
		w.start(name, operationSpec{Type: v1beta1.Rebalance, DryRun: true, ExcludedTopics: pattern})
		p := w.finish(name, v1beta1.OperationProposalOnly).Status.Proposal
		if p.ReplicaMovements != want || p.DataToMove != int64(want)*200<<20 || !w.Exists(p.Report, &corev1.ConfigMap{}) {
			t.Errorf("without %s: %+v", pattern, p)
		}
	}
	w.wantReplicas([4]int{8, 8, 8, 0})
}

// The approved moves are made, although a new proposal would differ by now. What was not approved needs another approval.
func TestBuiltInMovesOnlyWhatWasApproved(t *testing.T) {
	w := newBuiltInWorld(t)
	approve := func(hash string) { w.edit("down", func(spec *operationSpec) { spec.ApprovedProposal = hash }) }
	first := w.start("down", operationSpec{Type: v1beta1.RemoveBrokers, Brokers: []int32{0}, Approval: v1beta1.ApprovalManual}).Status.Proposal.Hash
	approve(strings.Repeat("0", 64))
	if op, _ := w.pass("down"); op.Status.Phase != v1beta1.OperationAwaitingApproval || len(w.moving()) > 0 {
		t.Fatalf("it is %s with a wrong hash", op.Status.Phase)
	}
	w.kafka.CreateTopic(w, "late", 200<<20, []int32{0, 1})
	w.restart()
	approve(first)
	op := w.until("down", func(op *operation) bool { return op.Status.Proposal.Hash != first })
	if replicas, _ := w.counts(); op.Status.Phase != v1beta1.OperationAwaitingApproval || replicas[0] != 1 || len(w.moving()) > 0 {
		t.Fatalf("it is %s, and the brokers have %v replicas", op.Status.Phase, replicas)
	}
	approve(op.Status.Proposal.Hash)
	w.finish("down", v1beta1.OperationSucceeded)
}

func TestBuiltInCountsAllAttemptsAgainstMaxDataToMove(t *testing.T) {
	w := newBuiltInWorld(t)
	spec := operationSpec{Type: v1beta1.RemoveBrokers, Brokers: []int32{0}, MaxDataToMove: new(resource.MustParse("1Gi"))}
	w.wantMessage(w.start("down", spec), "more than maxDataToMove")
	w.edit("down", func(spec *operationSpec) { spec.MaxDataToMove = new(resource.MustParse("1700Mi")) })
	w.until("down", phaseIs(v1beta1.OperationExecuting))
	w.kafka.CreateTopic(w, "late", 200<<20, []int32{0, 1})
	w.wantMessage(w.until("down", phaseIs(v1beta1.OperationAwaitingApproval)), "200.0 MiB after 1.6 GiB in earlier attempts")
}

func TestBuiltInFollowsItsPaceAndShowsProgress(t *testing.T) {
	w := newBuiltInWorld(t)
	w.start("down", slowRemoval())
	op := w.until("down", func(op *operation) bool {
		if moving := len(w.moving()); moving != 2 || w.rate() != "10485760" {
			t.Fatalf("%d partitions move at a rate of %q", moving, w.rate())
		}
		return op.Status.Summary.ETA != ""
	})
	if p := op.Status.Progress; p.Percent <= 0 || p.Percent >= 100 || p.PartitionsTotal != 8 || p.PartitionsInProgress != 2 || op.Status.Throttle == nil {
		t.Errorf("%+v, throttle %+v", p, op.Status.Throttle)
	}
	w.edit("down", func(spec *operationSpec) {
		spec.ReplicationThrottle, spec.Concurrency.Cluster = new(resource.MustParse("20Mi")), 4
	})
	if w.pass("down"); len(w.moving()) != 4 || w.rate() != "20971520" {
		t.Errorf("%d partitions move at a rate of %q", len(w.moving()), w.rate())
	}
	w.finish("down", v1beta1.OperationSucceeded)
}

func TestBuiltInCancelsOnlyItsOwnReassignments(t *testing.T) {
	w := newBuiltInWorld(t)
	w.kafka.CreateTopic(w, "other", 1<<40, []int32{1})
	w.editCluster(func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[1].Volumes[0].Size, spec.NodeGroups[1].Volumes[1].Size = new(resource.MustParse("10Ti")), new(resource.MustParse("10Ti"))
	})
	w.start("down", slowRemoval())
	w.until("down", hasMoved)
	foreign := backend.TopicPartition{Topic: "other"}
	w.Must(w.kafka.Reassign(w, map[backend.TopicPartition][]int32{foreign: {2}}))
	w.edit("down", func(spec *operationSpec) { spec.Cancel = true })
	w.finish("down", v1beta1.OperationCancelled)
	if replicas, _ := w.counts(); !slices.Equal(w.moving(), []backend.TopicPartition{foreign}) || replicas[0] != 6 {
		t.Errorf("moving: %v, replicas: %v", w.moving(), replicas)
	}
}

func TestBuiltInSurvivesWhatHappensHalfWay(t *testing.T) {
	for name, test := range map[string]struct {
		happens  func(*builtInWorld)
		attempts int32
	}{
		"the program restarts": {(*builtInWorld).restart, 1},
		"the status is deleted": {func(w *builtInWorld) {
			w.Must(w.Client.Status().Patch(w, w.op("down"), client.RawPatch(types.MergePatchType, []byte(`{"status":null}`))))
		}, 2},
		"the record is deleted and the program restarts": {func(w *builtInWorld) {
			w.Must(w.Client.Delete(w, testenv.Get(w.World, w.op("down").Status.Proposal.Report, &corev1.ConfigMap{})))
			w.restart()
		}, 2},
		"Cruise Control is added": {func(w *builtInWorld) {
			w.editCluster(func(spec *v1beta1.KafkaClusterSpec) {
				spec.CruiseControl = &v1beta1.CruiseControl{Image: "cruise-control"}
			})
		}, 1},
		"a destination restarts": {func(w *builtInWorld) {
			w.kafka.StopBroker(w, 3)
			w.wantMessage(w.until("down", func(op *operation) bool { return strings.HasPrefix(op.Status.Summary.Message, "waiting") }), "on broker 3 is offline")
			w.kafka.StartBroker(w, 3)
		}, 1},
		"a destination stays down for minutes": {func(w *builtInWorld) {
			w.kafka.StopBroker(w, 3)
			w.wantMessage(w.finish("down", v1beta1.OperationQueued), "waiting for broker 3")
			w.kafka.StartBroker(w, 3)
		}, 2},
		"a destination leaves the spec": {func(w *builtInWorld) {
			w.editCluster(func(spec *v1beta1.KafkaClusterSpec) { spec.NodeGroups[1].IDs = []int32{0, 1, 2} })
		}, 2},
		"another client reassigns a partition": {func(w *builtInWorld) {
			w.Must(w.kafka.Reassign(w, map[backend.TopicPartition][]int32{{Topic: "t", Partition: 11}: {0, 1}}))
		}, 2},
	} {
		t.Run(name, func(t *testing.T) {
			w := newBuiltInWorld(t)
			spec := slowRemoval()
			spec.ReplicationThrottle = new(resource.MustParse("100Mi"))
			w.start("down", spec)
			w.until("down", hasMoved)
			test.happens(w)
			op := w.finish("down", v1beta1.OperationSucceeded)
			if replicas, _ := w.counts(); replicas[0] != 0 || op.Status.Task.Attempt != test.attempts {
				t.Errorf("replicas %v after %d attempts: %+v", replicas, op.Status.Task.Attempt, op.Status.History)
			}
		})
	}
}

func TestBuiltInWaitsForOthers(t *testing.T) {
	w := newBuiltInWorld(t)
	owner := metav1.OwnerReference{APIVersion: v1beta1.GroupVersion.String(), Kind: "KafkaCluster", Name: "orders", UID: w.Cluster("orders").UID}
	_, err := disruptionlock.Take(w, w.Client, disruptionlock.Request{Cluster: w.Key("orders"), Owner: owner, Holder: disruptionlock.BrokerManager, What: "restart"}, w.Clock.Now())
	w.Must(err)
	w.wantMessage(w.start("down", slowRemoval()), "waiting for broker-manager")
	w.wantMessage(w.start("next", operationSpec{Type: v1beta1.Rebalance}), "waiting for operation down")
	w.Must(disruptionlock.Release(w, w.Client, w.Key("orders"), disruptionlock.BrokerManager))

	w.Must(w.kafka.AlterConfig(w, backend.Resource{}, map[string]string{throttle.FollowerRate: "7"}, nil))
	op, _ := w.pass("down")
	if w.wantMessage(op, "which this operation has not set"); len(w.moving()) > 0 || w.rate() != "7" {
		t.Errorf("moving: %v, rate: %q", w.moving(), w.rate())
	}
}

func TestBuiltInRefusesBadInput(t *testing.T) {
	w := newBuiltInWorld(t, "a", "b", "c", "b")
	w.kafka.CreateTopic(w, "wide", 1<<20, []int32{0, 1, 2})
	w.kafka.CreateTopic(w, "large", 9<<30, []int32{3})
	topics := func(name string, factor int32) *v1beta1.TopicReplication {
		return &v1beta1.TopicReplication{Names: []string{name}, ReplicationFactor: factor}
	}
	for name, test := range map[string]struct {
		spec          operationSpec
		reason, words string
	}{
		"goals":       {operationSpec{Type: v1beta1.Rebalance, Goals: []v1beta1.Goal{"RackAwareGoal"}}, "InvalidTask", "goals need Cruise Control"},
		"pattern":     {operationSpec{Type: v1beta1.Rebalance, ExcludedTopics: "(?!t).*"}, "InvalidTask", "RE2"},
		"topic":       {operationSpec{Type: v1beta1.ChangeReplicationFactor, Topics: topics("typo", 2)}, "InvalidTask", "no topic matches"},
		"added":       {operationSpec{Type: v1beta1.AddBrokers, Brokers: []int32{9}}, "UnknownBroker", "no broker 9"},
		"removed":     {operationSpec{Type: v1beta1.RemoveBrokers, Brokers: []int32{9}}, "UnknownBroker", "no broker 9"},
		"destination": {operationSpec{Type: v1beta1.Rebalance, DestinationBrokers: []int32{9}}, "UnknownBroker", "no broker 9"},
		"volume":      {operationSpec{Type: v1beta1.RemoveDisks, Volumes: []v1beta1.BrokerVolumes{{Broker: 1, Names: []string{"typo"}}}}, "UnknownVolume", "typo"},
		"brokers":     {operationSpec{Type: v1beta1.ChangeReplicationFactor, Topics: topics("t", 5)}, "TooFewBrokers", "5"},
		"racks":       {operationSpec{Type: v1beta1.RemoveBrokers, Brokers: []int32{0}}, "TooFewRacks", "wide"},
		"room":        {operationSpec{Type: v1beta1.RemoveBrokers, Brokers: []int32{3}}, "NotEnoughRoom", "large"},
	} {
		op := w.start(name, test.spec)
		if w.wantMessage(op, test.words); op.Status.Phase != v1beta1.OperationFailed || op.Status.Task.ErrorClass != test.reason {
			t.Errorf("%s is %s (%s), want Failed (%s)", name, op.Status.Phase, op.Status.Task.ErrorClass, test.reason)
		}
		t.Log(op.Status.Summary.Message)
	}
	w.wantReplicas([4]int{9, 9, 9, 1})
}

// Cruise Control's attempt is cleaned up, and its process has ended, before the built-in engine moves the rest.
func TestBuiltInTakesOverFromCruiseControl(t *testing.T) {
	inBubble(t, func(w *world) {
		w.remove("down", throttled)
		w.moving("down")
		w.cc.Kill()
		w.chooseBuiltIn()
		w.says("down", "waiting for Cruise Control to exit")
		if engine := w.op("down").Status.Engine; engine != v1beta1.EngineCruiseControl {
			t.Errorf("the engine is %q already", engine)
		}
		w.noInstance()
		w.phase("down", v1beta1.OperationSucceeded, time.Hour)
		if engine, left := w.op("down").Status.Engine, w.replicas()[0]; engine != v1beta1.EngineBuiltIn || left > 0 {
			t.Errorf("engine %q has left %d replicas", engine, left)
		}
		if rates, topics := w.rates(); len(rates) > 0 || topics {
			t.Error("a throttle is left")
		}
	})
}

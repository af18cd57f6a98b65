package kafkacluster

import (
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/gate"
	"koperator.dev/koperator/controllers/internal/kube"
	"koperator.dev/koperator/internal/grant"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

// An operation that waits for the leader of a partition does not hold up the restart that brings it back.
func TestLeaderComesBackDuringAnOperation(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 1, []int32{101, 100})
	w.kafka.Edit(func(s *kafkafake.State) {
		s.Partitions[0].Leader, s.Partitions[0].ISR, s.Partitions[0].Offline = -1, []int32{101}, []int32{101} // its disk was away for a while
	})
	w.holdGrant("orders-fix-offline-replicas-1")
	w.askFor("orders-100")
	w.askFor("orders-101")
	w.pass("orders")
	if got := w.stopping(); !slices.Equal(got, []string{"orders-101"}) {
		t.Errorf("%v stop, want orders-101: %+v", got, w.Cluster("orders").Status.BlockedBy)
	}
}

func (w *world) holdGrant(holder string) {
	w.Helper()
	kc := w.Cluster("orders")
	got, err := grant.Take(w, w.Client, grant.Request{
		Cluster: w.Key("orders"), Owner: (&kube.API{Cluster: kc}).Owner(), Labels: map[string]string{v1beta1.LabelCluster: kc.Name},
		Holder: holder, What: "moving data",
	}, w.Clock.Now())
	w.Must(err)
	if got.Holder != holder {
		w.Fatalf("somebody else holds it: %+v", got)
	}
}

func (w *world) giveGrantBack(holder string) {
	w.Helper()
	w.Must(grant.Release(w, w.Client, w.Key("orders"), holder))
}

func (w *world) grantHolder() string {
	w.Helper()
	got, err := grant.Read(w, w.Client, w.Key("orders"))
	w.Must(err)
	return got.Holder
}

// While an operation of Cruise Control disturbs the cluster, nothing is restarted and nobody is stopped for good; what is
// broken is repaired all the same.
func TestOperationHoldsOffEverythingButRepair(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.playVolumes()
	w.holdGrant("remove-102")
	before := w.pods()
	w.edit("orders", setConfig("num.partitions", "4"))
	w.edit("orders", dropNode(102))
	w.cycles(3)
	for name, uid := range w.pods() {
		if uid != before[name] {
			t.Errorf("%s was stopped", name)
		}
	}
	status := w.Cluster("orders").Status
	for _, what := range []string{"restart of controller 1", "removal of broker 102"} {
		if b := w.blockedBy(what); b.Reason != gate.ReasonDisruption || !strings.Contains(b.Message, "remove-102 comes first: moving data, since ") {
			t.Errorf("it is not told what %s waits for: %+v", what, status.BlockedBy)
		}
	}
	if d := status.Disruption; d == nil || d.Holder != "remove-102" || d.What != "moving data" || d.Since.IsZero() {
		t.Errorf("it is not told who disturbs the cluster: %+v", d)
	}
	w.remove(w.pod("orders-100"))
	w.pass("orders")
	w.pod("orders-100") // repaired
	if w.grantHolder() != "remove-102" {
		t.Errorf("the grant was taken away from the operation: %s", w.grantHolder())
	}

	w.giveGrantBack("remove-102")
	w.cycles(40)
	if w.Exists("orders-102", &corev1.Pod{}) || w.Cluster("orders").Status.Summary.Rollout != "" {
		t.Errorf("something still waits: %+v", w.Cluster("orders").Status.BlockedBy)
	}
	if w.grantHolder() != "" || w.Cluster("orders").Status.Disruption != nil {
		t.Errorf("the grant was not given back: %s, %+v", w.grantHolder(), w.Cluster("orders").Status.Disruption)
	}
}

// The grant is held while the node that was stopped is away, by whichever process, and not longer.
func TestGrantIsHeldWhileANodeIsAway(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"}
	})
	w.pass("orders")
	if !slices.Equal(w.stopping(), []string{"orders-100"}) || w.grantHolder() != grant.BrokerManager {
		t.Fatalf("%v are stopped, and %q holds the grant", w.stopping(), w.grantHolder())
	}
	w.kafka.Stop(100)
	w.restart() // nobody remembers
	for range 2 {
		w.pass("orders")
		if d := w.Cluster("orders").Status.Disruption; d == nil || d.Holder != grant.BrokerManager || d.What != "restart of broker 100" {
			t.Fatalf("it is not told who disturbs the cluster: %+v", d)
		}
	}
	lease := testenv.Get(w.World, grant.Name("orders"), &coordinationv1.Lease{})
	if lease.Labels[v1beta1.LabelCluster] != "orders" || len(lease.OwnerReferences) != 1 {
		t.Errorf("the Lease is not the cluster's: %+v", lease.ObjectMeta)
	}
	w.cycles(20)
	if w.grantHolder() != "" || w.Cluster("orders").Status.Summary.Rollout != "" {
		t.Errorf("%q holds the grant after all: %+v", w.grantHolder(), w.Cluster("orders").Status)
	}
}

// A voter goes when nobody else disturbs the cluster; one that is replaced by its own node's new volume waits for nobody.
func TestQuorumChangeTakesTheGrant(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.edit("orders", addNodes(0, 3))
	w.pass("orders")
	w.pass("orders")
	w.play()
	w.kafka.Edit(func(s *kafkafake.State) {
		s.Quorum.Observers = []kafka.QuorumReplica{{ID: 3, DirectoryID: kafkafake.DirectoryID(3)}}
	})
	w.holdGrant("add-103")
	w.cycles(3)
	if got := w.Cluster("orders").Status.Quorum.Voters; !slices.Equal(got, []int32{0, 1, 2, 3}) {
		t.Fatalf("a voter that is added waits: %v", got)
	}
	w.edit("orders", dropNode(3))
	w.cycles(3)
	if got := w.Cluster("orders").Status.Quorum.Voters; !slices.Equal(got, []int32{0, 1, 2, 3}) || w.blockedBy("change of the quorum").Reason != gate.ReasonDisruption {
		t.Fatalf("a voter that leaves does not wait: %v, %+v", got, w.Cluster("orders").Status.BlockedBy)
	}
	w.kafka.Edit(func(s *kafkafake.State) { // the volume of controller 2 is lost and another one in its place
		s.Quorum.Voters[2].DirectoryID = "anotherdirectoryAAAAAA"
		s.Quorum.Voters[2].CaughtUpAgo = 1 << 40
		s.Quorum.Observers = []kafka.QuorumReplica{{ID: 2, DirectoryID: kafkafake.DirectoryID(2)}}
	})
	w.cycles(4)
	if got := w.kafka.Changes(); !slices.Contains(got, "RemoveVoter(2 anotherdirectoryAAAAAA)") {
		t.Errorf("the lost volume still votes: %v", got)
	}
	w.giveGrantBack("add-103")
	w.cycles(6)
	if got := w.Cluster("orders").Status.Quorum.Voters; !slices.Equal(got, []int32{0, 1, 2}) || w.grantHolder() != "" {
		t.Errorf("voters are %v, and %q holds the grant: %v", got, w.grantHolder(), w.kafka.Changes())
	}
}

// A pass in which nothing is to be done writes nothing, also with a Cruise Control, and leaves what others write in status.
func TestOthersStatusStays(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.CruiseControl = &v1beta1.CruiseControl{Image: "cruise-control"}
	})
	w.cycles(30)
	kc := w.Cluster("orders")
	kc.Status.CruiseControl = &v1beta1.CruiseControlStatus{Phase: v1beta1.CruiseControlReady, Queued: 2}
	kc.Status.Conditions = append(kc.Status.Conditions, metav1.Condition{
		Type: v1beta1.ConditionDataPlaced, Status: metav1.ConditionFalse, Reason: "Moving", LastTransitionTime: metav1.NewTime(w.Clock.Now()),
	})
	w.Must(w.Client.Status().Update(w, kc))
	w.cycle()
	w.Writes = nil
	for range 3 {
		w.pass("orders")
	}
	if len(w.Writes) > 0 {
		t.Errorf("idle passes write: %v", w.Writes)
	}
	if status := w.Cluster("orders").Status; status.CruiseControl == nil || status.CruiseControl.Queued != 2 || w.condition("orders", v1beta1.ConditionDataPlaced).Reason != "Moving" {
		t.Errorf("what others wrote is gone: %+v", status)
	}
}

// Leaders are not moved for a restart that waits: an operation may just be moving them.
func TestNoElectionBesideAnOperation(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.playVolumes()
	w.kafka.AddTopic("payments", 1, []int32{101, 100})
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].Leader = 100 })
	w.holdGrant("demote-101")
	w.edit("orders", setConfig("num.partitions", "4"))
	w.cycles(3)
	if got := w.kafka.Changes(); w.elections() > 0 {
		t.Errorf("Kafka was told %v", got)
	}
	w.giveGrantBack("demote-101")
	w.cycles(2)
	if got := w.kafka.Changes(); w.elections() == 0 {
		t.Errorf("Kafka was told %v", got)
	}
}

// On a real Kafka, a stop right after the election made records wait four times as long as either did alone.
func TestLeadersSettleBeforeTheNextRestart(t *testing.T) {
	t.Parallel()
	w := withMisplacedLeader(t)
	w.edit("orders", configOf(102, "queued.max.requests", "400"))
	w.passUntilIdle("orders")
	w.Clock.Step(leadersSettle - time.Second)
	w.Writes = nil
	w.pass("orders")
	if len(w.Writes) > 0 || w.blockedBy("restart").Reason != "LeadersMoving" {
		t.Errorf("it does not wait quietly: %v, %+v", w.Writes, w.Cluster("orders").Status.BlockedBy)
	}
	w.Clock.Step(time.Second)
	w.pass("orders")
	if got := w.stopping(); !slices.Equal(got, []string{"orders-102"}) {
		t.Errorf("%v stop: %+v", got, w.Cluster("orders").Status.BlockedBy)
	}
}

// Leaders may have moved although the answer was lost.
func TestLeadersSettleAfterAnElectionThatFailed(t *testing.T) {
	t.Parallel()
	w := withMisplacedLeader(t)
	w.kafka.Inject(kafkafake.Fault{Method: "ElectLeaders", AfterEffect: true})
	w.edit("orders", configOf(102, "queued.max.requests", "400"))
	if _, err := w.tryPass("orders"); err == nil {
		t.Fatal("the election has not failed")
	}
	w.mustStop("")
	w.Clock.Step(leadersSettle)
	w.mustStop("orders-102")
}

func TestBrokerThatNeverCatchesUpFreesTheGrant(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 1, []int32{101, 100, 102})
	w.askFor("orders-100")
	w.cycle()
	w.cycle()
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{101, 102} })
	for _, holder := range []string{grant.BrokerManager, ""} {
		if w.pass("orders"); w.grantHolder() != holder {
			t.Fatalf("%q holds the grant, want %q", w.grantHolder(), holder)
		}
		w.Clock.Step(time.Hour)
	}
}

// withMisplacedLeader is a cluster with a partition that its preferred replica does not lead.
func withMisplacedLeader(t *testing.T) *world {
	t.Helper()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 1, []int32{101, 100, 102})
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].Leader = 100 })
	return w
}

// A disk fails during a rolling restart. FixOfflineReplicas needs the Lease.
func TestFailedDiskDoesNotKeepTheLease(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startWithTopic(1, 100, 101, 102)
	w.edit("orders", changeBrokers)
	for i := 0; i < 40 && w.file("orders-100")["num.partitions"] != "4"; i++ {
		w.cycle()
	}
	if w.grantHolder() == "" {
		t.Fatal("no rolling restart holds the Lease")
	}
	w.kafka.Edit(func(s *kafkafake.State) {
		p := &s.Partitions[0]
		p.ISR, p.Offline, p.Leader = []int32{101, 102}, []int32{100}, 101
	})
	for range 30 {
		w.passAndPlay(1)
		w.Clock.Step(time.Minute)
	}
	if holder := w.grantHolder(); holder != "" {
		t.Errorf("%s still holds the Lease after half an hour:\n%s", holder, w.waits())
	}
}

func TestLeaseIsKeptWhileTheConfigMapCacheLags(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.edit("orders", changeBrokers)
	stale := &corev1.ConfigMapList{}
	w.Must(w.Client.List(w, stale, client.InNamespace(w.Namespace), client.HasLabels{v1beta1.LabelCluster}))
	w.restart()
	w.freezeCache(stale)
	if w.pass("orders"); len(w.stopping()) == 0 {
		t.Fatalf("no broker is restarted:\n%s", w.waits())
	}
	if w.pass("orders"); w.grantHolder() == "" {
		t.Errorf("the Lease is free while %v stop", w.stopping())
	}
}

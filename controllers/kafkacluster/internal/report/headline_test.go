package report

import (
	"regexp"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/snapshot/snapshottest"
	"koperator.dev/koperator/controllers/kafkacluster/internal/rollout"
)

func statusOf(c *snapshottest.Cluster) *v1beta1.KafkaClusterStatus {
	return Status(&rollout.Survey{Cluster: c.Snapshot()}, Results{})
}

func requireMatch(t *testing.T, got, pattern string) {
	t.Helper()
	if !regexp.MustCompile(pattern).MatchString(got) {
		t.Errorf("got %q, want %s", got, pattern)
	}
}

// Each step adds a problem that is worse than all before it.
func TestHeadlineNamesTheWorstProblem(t *testing.T) {
	c := snapshottest.Running(t, snapshottest.Orders())
	c.AddTopic("payments", 2, 101, 102)
	c.Resource.Spec.Rebalancing = &v1beta1.Automation{}
	var given []metav1.Condition
	fail := func(kind, reason string) func() {
		return func() {
			given = append(given, metav1.Condition{Type: kind, Status: metav1.ConditionFalse, Reason: reason, Message: reason})
		}
	}
	for _, step := range []struct {
		happen func()
		want   string
	}{
		{func() {}, "^$"},
		{func() { c.Resource.Spec.Config = v1beta1.Config{"offsets.topic.replication.factor": "4"} }, "use at most 3, or add brokers$"},
		{func() { c.Resource.Spec.Config["retention.ms"] = "1" }, `add brokers \(and 1 more`},
		{fail(v1beta1.ConditionInternalTopicsReplicated, ReasonAddingReplicas), "^AddingReplicas$"},
		{func() {
			c.Resource.Status.Conditions = []metav1.Condition{{Type: v1beta1.ConditionDataPlaced, Status: metav1.ConditionFalse, Reason: "TooLittleRoom", Message: "no\nroom"}}
		}, "^no; room$"},
		{func() { c.Resource.Status.CruiseControl = &v1beta1.CruiseControlStatus{Stalled: "stalled"} }, "^stalled$"},
		{func() { c.CrashLoop(100, 1) }, "^broker 100: Kafka exited"},
		{fail(v1beta1.ConditionDiskSpaceAvailable, "VolumeNearlyFull"), "^VolumeNearlyFull$"},
		{func() { c.Quorum.Leader = -1 }, "^the controllers have no quorum; broker 100: Kafka exited"},
		{func() { c.CrashLoop(102, 1) }, "^partitions are below min.insync.replicas: broker 102: Kafka exited"},
		{func() { c.CrashLoop(101, 1) }, "^1 partition is offline: broker 101: Kafka exited"},
		{fail(v1beta1.ConditionDiskSpaceAvailable, "VolumeFull"), "^1 partition is offline: VolumeFull$"},
		{func() { c.Kafka, c.Quorum = nil, nil }, "^VolumeFull$"},
		{fail(v1beta1.ConditionMetadataIntact, "Lost"), "^Lost$"},
	} {
		step.happen()
		status := statusOf(c)
		for _, condition := range given {
			meta.SetStatusCondition(&status.Conditions, condition)
		}
		requireMatch(t, newReport(&rollout.Survey{Cluster: c.Snapshot()}, Results{}).headline(status), step.want)
	}
}

func TestFailedBrokerIsNamedBeforeAStoppedOne(t *testing.T) {
	c := snapshottest.Running(t, snapshottest.Orders())
	c.AddTopic("payments", 2, 100, 101, 102)
	c.Resource.Spec.Nodes = []v1beta1.Node{{ID: 100, Stopped: true}}
	c.LosePod(100)
	c.Configs[100].Annotations[inventory.AnnotationStopAllowed] = "true"
	c.CrashLoop(102, 1)
	requireMatch(t, statusOf(c).Summary.Message, "broker 102: Kafka exited.*broker 100: .*To start it")
}

func TestPartitionsOfRunningBrokers(t *testing.T) {
	c := snapshottest.Running(t, snapshottest.Orders())
	c.AddTopic("single", 2, 100)
	c.AddTopic("payments", 2, 100, 101, 102)
	p := &c.Kafka.Partitions[1]
	for _, step := range []struct {
		happen func()
		want   string
	}{
		{func() { p.ISR = []int32{100, 101} }, "^True AsWanted $"},
		{func() { p.ISR = []int32{100} }, "^False UnderMinISR .*broker 101 is out of sync"},
		{func() { p.ISR, p.Leader = nil, -1 }, "^False PartitionsOffline .*no in-sync replica is left"},
		{func() { p.Offline = []int32{102} }, "^False PartitionsOffline .*broker 102: one of its disks has failed"},
		{func() { p.Eligible = []int32{7} }, "^False PartitionsOffline .*elect its last leader"},
		{func() { c.Kafka = nil }, "^Unknown KafkaUnreachable"},
	} {
		step.happen()
		status := statusOf(c)
		got := meta.FindStatusCondition(status.Conditions, v1beta1.ConditionPartitionsAvailable)
		if got == nil || meta.IsStatusConditionTrue(status.Conditions, v1beta1.ConditionReady) != (c.Kafka != nil) {
			t.Fatalf("%s: got %+v", step.want, status.Conditions)
		}
		requireMatch(t, string(got.Status)+" "+got.Reason+" "+status.Summary.Message, step.want)
	}
}

package kafkacluster_test

import (
	"context"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster/internal/gate"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

// Topics get the replicas that they should have. Where there is Cruise Control, that is its task.
func TestReplicationFactorChanges(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.ReportSpecVolumes()
	w.Kafka.AddTopic("clicks", 1, []int32{100}, []int32{101})
	w.Kafka.AddTopic("views", 1, []int32{100})
	topic := &v1beta1.KafkaTopic{
		ObjectMeta: metav1.ObjectMeta{Name: "clicks", Namespace: w.Namespace},
		Spec:       v1beta1.KafkaTopicSpec{ClusterRef: v1beta1.NamespacedClusterReference{Name: "orders"}},
	}
	w.Must(w.Client.Create(w, topic))
	replicas := func(want int) {
		t.Helper()
		w.Pass("orders")
		cluster, err := w.Kafka.Describe(w)
		w.Must(err)
		for _, p := range cluster.Partitions {
			if expected := map[string]int{"clicks": want, "views": 1}[p.Topic]; expected > 0 && len(p.Replicas) != expected {
				t.Errorf("%s has the replicas %v, want %d", kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}, p.Replicas, expected)
			}
		}
	}
	desire := func(factor int32) {
		topic.Status = v1beta1.KafkaTopicStatus{ObservedGeneration: topic.Generation, TopicName: "clicks", DesiredReplicationFactor: factor}
		w.Must(w.Client.Status().Update(w, topic))
	}
	replicas(1)
	desire(3)
	replicas(3)

	// A Cruise Control that has left the spec may still be at work.
	w.HoldLease("orders-change-replication-factor-1")
	desire(2)
	replicas(3)
	if b := w.BlockedBy("change of a replication factor"); b.Reason != gate.ReasonDisruption {
		t.Errorf("it is not told what the topic waits for: %+v", w.Cluster("orders").Status.BlockedBy)
	}
	w.ReturnLease("orders-change-replication-factor-1")
	replicas(2)
	if holder := w.LeaseHolder(); holder != "" {
		t.Errorf("%s still holds the grant", holder)
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.CruiseControl = &v1beta1.CruiseControl{Image: "cruise-control"}
	})
	desire(3)
	replicas(2)
}

func TestReplicationFactorThatOnlyTheCacheShows(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("clicks", 1, []int32{100, 101, 102})
	topic := w.DesireReplicas("clicks", 1)
	w.Reconciler.Client = cachedTopic{w.Reconciler.Client, *topic.DeepCopy()}
	topic.Spec.ReplicationFactor = 3
	w.Must(w.Client.Update(w, topic))
	if got := w.ReplicasAfterPass(); len(got) != 3 {
		t.Errorf("the partition has the replicas %v", got)
	}
}

// cachedTopic is a cache that goes on showing a KafkaTopic as it was.
type cachedTopic struct {
	client.Client
	topic v1beta1.KafkaTopic
}

func (c cachedTopic) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	if topics, isTopics := list.(*v1beta1.KafkaTopicList); isTopics {
		topics.Items = []v1beta1.KafkaTopic{c.topic}
		return nil
	}
	return c.Client.List(ctx, list, options...)
}

// After a start of broker-manager, the status of a KafkaTopic can still ask for what its spec has taken back.
func TestReplicationFactorOfAnOldStatus(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("clicks", 1, []int32{100, 101, 102})
	topic := w.DesireReplicas("clicks", 1)
	topic.Spec.ReplicationFactor = 3
	w.Must(w.Client.Update(w, topic))
	w.Pass("orders")
	cluster, err := w.Kafka.Describe(w)
	w.Must(err)
	if got := cluster.Partitions[0].Replicas; len(got) != 3 {
		t.Errorf("the partition has the replicas %v", got)
	}
}

// A replica on a broker that is just being restarted still is in sync, but not for long: others stay.
func TestReplicationFactorShrinksDuringARestart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("clicks", 2, []int32{100, 101, 102})
	w.RequestRestart("orders-101")
	w.Pass("orders")
	if got := w.Stopping(); !slices.Equal(got, []string{"orders-101"}) {
		t.Fatalf("%v stop", got)
	}
	w.DesireReplicas("clicks", 2)
	w.Pass("orders")
	cluster, err := w.Kafka.Describe(w)
	w.Must(err)
	if got := cluster.Partitions[0].Replicas; !slices.Equal(got, []int32{100, 102}) {
		t.Errorf("the partition has the replicas %v", got)
	}
}

// Kafka has a broker in sync for some seconds after its end. The replicas that go are deleted at once, and it may never come back.
func TestReplicationFactorShrinksToABrokerThatLasts(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("clicks", 1, []int32{102, 100})
	w.CrashLoop(w.Pod("orders-102"))
	w.DesireReplicas("clicks", 1)
	if got := w.ReplicasAfterPass(); len(got) != 2 {
		t.Fatalf("the partition has the replicas %v, and nobody knows what becomes of broker 102", got)
	}
	w.Kafka.Crash(102)
	if got := w.ReplicasAfterPass(); !slices.Equal(got, []int32{100}) {
		t.Errorf("the partition has the replicas %v", got)
	}
}

// A broker whose claim is deleted is not stopped while it has replicas, so they cannot wait for its end.
func TestReplicationFactorShrinksOffADeletedClaim(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("clicks", 2, []int32{102, 100, 101})
	w.Must(w.Client.Delete(w, testenv.Get(w.World, harness.Claim102, &corev1.PersistentVolumeClaim{})))
	w.Edit("orders", harness.DropNode(102))
	w.DesireReplicas("clicks", 2)
	if got := w.ReplicasAfterPass(); !slices.Equal(got, []int32{100, 101}) {
		t.Errorf("the partition has the replicas %v: %+v", got, w.Cluster("orders").Status.BlockedBy)
	}
}

// A new leader of the quorum counts every broker as alive, also one that it has never heard of.
func TestReplicationFactorWaitsForANewController(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("clicks", 1, []int32{102, 100})
	w.Kafka.Edit(func(s *kafkafake.State) {
		s.Quorum.Leader = 2
		s.Quorum.Observers = []kafka.QuorumReplica{{ID: 102, CaughtUpAgo: -1}}
	})
	w.DesireReplicas("clicks", 1)
	if got := w.ReplicasAfterPass(); len(got) != 2 {
		t.Fatalf("the partition has the replicas %v, and broker 102 may be dead", got)
	}
	w.Clock.Step(harness.WhileWaiting)
	w.Kafka.Edit(func(s *kafkafake.State) { s.Quorum.Epoch++ })
	if got := w.ReplicasAfterPass(); len(got) != 2 {
		t.Fatalf("the partition has the replicas %v, and another election has given broker 102 another session", got)
	}
	w.Clock.Step(harness.WhileWaiting)
	if got := w.ReplicasAfterPass(); len(got) != 1 {
		t.Errorf("the partition has the replicas %v after Kafka has had its time", got)
	}
}

// Nobody takes a dead broker out of sync while the quorum has no leader, and the next leader would carry the request out.
func TestReplicationFactorWaitsForAnElection(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("clicks", 1, []int32{102, 100})
	w.Kafka.Inject(kafkafake.Fault{Method: "Quorum"})
	w.DesireReplicas("clicks", 1)
	if got := w.ReplicasAfterPass(); len(got) != 2 {
		t.Errorf("the partition has the replicas %v, and broker 102 may be dead", got)
	}
}

func TestReplicationFactorWaitsForRoom(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("clicks", 1, []int32{100, 101})
	w.DesireReplicas("clicks", 3)
	fill := func(bytes int64) {
		w.Kafka.Edit(func(s *kafkafake.State) {
			dirs := []kafka.LogDir{{Path: cluster.LogDir(harness.VolumeA), Partitions: []kafka.TopicPartition{{Topic: "clicks"}}, Sizes: []int64{4 << 30}, Bytes: 4 << 30}}
			s.LogDirs = map[int32][]kafka.LogDir{100: dirs, 101: dirs, 102: {{Path: cluster.LogDir(harness.VolumeA), Bytes: bytes}}}
		})
	}
	fill(7 << 30)
	if got := w.ReplicasAfterPass(); len(got) != 2 || w.BlockedBy("change of a replication factor").Reason != "NotEnoughRoom" {
		t.Errorf("without room, the replicas are %v: %s", got, w.Waits())
	}
	fill(3 << 30)
	if got := w.ReplicasAfterPass(); len(got) != 3 {
		t.Errorf("with room, the replicas are %v: %s", got, w.Waits())
	}
}

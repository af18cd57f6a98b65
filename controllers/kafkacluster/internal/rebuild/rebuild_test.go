package rebuild

import (
	"fmt"
	"testing"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/controllers/internal/snapshot/snapshottest"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/testenv/stories"
)

func TestStories(t *testing.T) {
	for name, tell := range allStories {
		t.Run(name, func(t *testing.T) {
			s := &story{id: 102}
			s.Cluster, s.Decide = snapshottest.Running(t, snapshottest.Orders()), s.decide
			s.AddTopic("payments", 1, 102, 100)
			tell(s)
			stories.Compare(t, name, s.String())
		})
	}
}

// story follows one node. The topic payments has replicas on the brokers 102 and 100.
type story struct {
	snapshottest.Story
	id           int32
	workerLostAt time.Time
}

func (s *story) decide(c *snapshot.Cluster) (said []string) {
	n := c.Node(s.id)
	add := func(subject string, step Step) {
		if step.Action != Wait {
			said = append(said, fmt.Sprintf("%s (%s)", step.Action, subject))
		}
		if step.Action == Warn && NeedsConfigMap(n) {
			said = append(said, "Its ConfigMap is created first")
		}
		said = append(said, snapshottest.Sentences(c, step.Waits)...)
	}
	for _, v := range MissingVolumes(n) {
		add("volume "+v.Name, ForVolume(c, n, v, false))
	}
	var stranded Stranded
	if !s.workerLostAt.IsZero() {
		stranded = Stranded{n.Claimed, c.Now.Sub(s.workerLostAt)}
	}
	if add(n.Title(), ForNode(c, n, stranded)); said == nil {
		return []string{"Nothing to do"}
	}
	return said
}

func (s *story) loseWorker() {
	s.Unschedulable(s.id)
	s.workerLostAt = s.Now
}

func (s *story) loseVolume() {
	s.LosePod(102)
	s.LosePVC(102, "b")
}

func (s *story) leaveAloneInSync() { s.Kafka.Partitions[0].ISR = []int32{102} }

var allStories = map[string]func(*story){
	"missing-pvc-safe": func(s *story) {
		s.LosePVC(102, "b")
		s.Given("a broker that still runs on the disk of a PVC that is gone")
		delete(s.Pods, 102)
		s.When("its Pod is gone too")
		s.Fence(102)
		s.When("Kafka has fenced it")
		s.AddTopic("scratch", 1, 102)
		s.When("it had a partition with one replica")
		s.Resource.Spec.Paused = true
		s.When("the cluster is paused")
	},
	"missing-pvc-unsafe": func(s *story) {
		s.leaveAloneInSync()
		s.loseVolume()
		s.Given("the last in-sync replica of a partition, whose PVC is gone")
		delete(s.Configs, 102)
		s.When("its ConfigMap is deleted before the warning is recorded")
		s.WriteLedger(inventory.LedgerEdits{})
		s.Drop(102)
		s.When("the broker leaves the spec")
	},
	"missing-pvc-unknown-isr": func(s *story) {
		s.loseVolume()
		s.Terminate(s.Pods[100])
		s.Given("a broker whose PVC is gone, while the Pod of the other in-sync replica is terminating")
		s.Kafka = nil
		s.When("Kafka does not answer")
	},
	"missing-pvc-after-election": func(s *story) {
		s.loseVolume()
		s.Quorum.Epoch++
		s.Quorum.Observers[0].CaughtUpAgo = -1
		s.Given("a broker whose PVC is gone, and a new quorum leader that has not heard from the other replica")
		s.Serve(100)
		s.When("it has")
	},
	"missing-pvc-of-leaving-volume": func(s *story) {
		s.Group(102).Volumes = snapshottest.Volumes("a")
		s.loseVolume()
		s.Given("a broker that has lost the PVC of a volume that the spec no longer has")
		s.Group(102).Config = v1beta1.Config{"num.network.threads": "many"}
		s.When("the spec becomes invalid")
		s.LosePod(100)
		delete(s.Configs, 102)
		s.When("the other replica fails, and the ConfigMap is lost")
	},
	"deleted-pvc-safe": func(s *story) {
		s.Terminate(s.PVC(102, "b"))
		s.Given("a running broker whose PVC is terminating")
		s.CrashLoop(102, 1)
		s.When("it crashes")
		s.Group(102).Config = v1beta1.Config{"num.partitions": "4"}
		s.When("the spec is corrected")
		s.Group(102).Config = nil
		s.Fail(102)
		s.When("the kubelet evicts the Pod instead")
		s.Drop(102)
		s.When("the broker leaves the spec")
	},
	"deleted-pvc-unsafe": func(s *story) {
		s.AddTopic("scratch", 1, 102)
		s.Terminate(s.PVC(102, "b"))
		s.Fail(102)
		s.Given("the only replica of a partition, with an evicted Pod and a terminating PVC")
	},
	"blank-volume-safe": func(s *story) {
		s.CrashLoop(102, desired.ExitBlank)
		s.Given("a broker that has found a volume unformatted")
		s.Resource.Spec.Paused = true
		s.When("the cluster is paused")
	},
	"blank-volume-unsafe": func(s *story) {
		s.AddTopic("scratch", 1, 102)
		s.CrashLoop(102, desired.ExitBlank)
		s.Given("the only replica of a partition, which has found a volume unformatted")
		s.Quorum = &kafka.Quorum{Leader: -1}
		s.When("the quorum has no leader")
	},
	"lost-worker-safe": func(s *story) {
		s.loseWorker()
		s.Given("a broker with local volumes on a worker node that is gone")
		s.Wait(10*time.Minute - time.Second)
		s.When("almost ten minutes have passed")
		s.Wait(time.Second)
		s.When("ten minutes have passed")
		s.Resource.Spec.Paused = true
		s.When("the cluster is paused")
	},
	"lost-worker-unsafe": func(s *story) {
		s.AddTopic("scratch", 1, 102)
		s.loseWorker()
		s.Wait(time.Hour)
		s.Given("the only replica of a partition, on a worker node that has been gone for an hour")
		s.Drop(102)
		s.When("the broker leaves the spec")
	},
	"lost-worker-of-controller": func(s *story) {
		s.id = 2
		s.loseWorker()
		s.Wait(time.Hour)
		s.Given("one of three controllers, on a worker node that has been gone for an hour")
		s.Terminate(s.Pods[1])
		s.When("the Pod of another voter is terminating")
	},
	"leaving-broker-without-pvcs": func(s *story) {
		s.leaveAloneInSync()
		s.Drop(102)
		s.loseVolume()
		s.LosePVC(102, "a")
		s.Given("a leaving broker that was the last in-sync replica, and has lost all its PVCs")
	},
	"foreign-volume": func(s *story) {
		s.PVC(102, "a").Annotations[v1beta1.AnnotationClusterID] = "another"
		s.CrashLoop(102, desired.ExitBlank)
		s.Given("a broker with an unformatted volume, and a volume of another Kafka cluster")
		s.loseVolume()
		s.When("it loses a PVC")
	},
}

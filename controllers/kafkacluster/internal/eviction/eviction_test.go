package eviction

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/controllers/internal/snapshot/snapshottest"
	"koperator.dev/koperator/controllers/kafkacluster/internal/rollout"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/testenv/stories"
)

func TestStories(t *testing.T) {
	for name, tell := range allStories {
		t.Run(name, func(t *testing.T) {
			s := &story{t: t}
			s.Cluster, s.Decide = snapshottest.Running(t, snapshottest.Orders()), s.decide
			s.AddTopic("payments", 2, 100, 101, 102)
			tell(s)
			stories.Compare(t, name, s.String())
		})
	}
}

// Such a broker may restart although a partition needs it, because it is back at once. An evicted one is not.
func TestRegrownVolumeAllowsNoEviction(t *testing.T) {
	c := snapshottest.Running(t, snapshottest.Orders())
	c.Pods[101].Spec.NodeName = c.Pods[100].Spec.NodeName
	for i, offline := range [][]int32{{101}, {100}, {100, 101}} {
		c.AddTopic(fmt.Sprint("t", i), 2, 102, 100, 101)
		p := &c.Kafka.Partitions[i]
		p.ISR, p.Offline = slices.DeleteFunc(p.ISR, func(id int32) bool { return slices.Contains(offline, id) }), offline
	}
	for _, id := range []int32{100, 101} {
		c.Pods[id].Annotations[inventory.AnnotationFilled] = fmt.Sprintf(`{"process":%q,"capacities":{"b":%d}}`, c.Snapshot().Node(id).Running.Process, 10<<30)
		pvc, size := c.PVC(id, "b"), resource.MustParse("20Gi")
		pvc.Spec.Resources.Requests[corev1.ResourceStorage], pvc.Status.Capacity[corev1.ResourceStorage] = size, size
	}
	if plan := rollout.Next((&rollout.Survey{Cluster: c.Snapshot()}).Facts()); len(plan.Restart) != 1 {
		t.Fatalf("want one restart before the cordon, got %+v", plan)
	}
	c.Cordon(100)
	survey := &rollout.Survey{Cluster: c.Snapshot()}
	if plan := Next(survey); len(plan.Exempt) > 0 || plan.Brokers > 0 {
		t.Errorf("got %+v", plan)
	}
	if waits := Waits(survey); len(waits) != 2 {
		t.Errorf("the drain waits for %+v, want both brokers", waits)
	}
}

// story has one worker for each node. The topic payments has three replicas, and needs two in sync.
type story struct {
	snapshottest.Story
	t *testing.T
}

func (*story) decide(c *snapshot.Cluster) (said []string) {
	for _, n := range Outdated(c) {
		said = append(said, "The exemption of "+n.Title()+" is revoked at once")
	}
	survey := &rollout.Survey{Cluster: c}
	plan := Next(survey)
	said = append(said, fmt.Sprintf("The budgets allow %d of the brokers and %d of the controllers to be evicted", plan.Brokers, plan.Controllers))
	for _, id := range plan.Exempt {
		said = append(said, "The Pod of "+c.Node(id).Title()+" is exempt")
	}
	return append(said, snapshottest.Sentences(c, Waits(survey))...)
}

// exempt stores an exemption, as the gate does.
func (s *story) exempt(id int32) {
	s.Pods[id].Labels[v1beta1.LabelReleased] = "true"
	s.Pods[id].Annotations[v1beta1.AnnotationReleasedWithout] = strings.Join(Unavailable(s.Snapshot(), []int32{id}), " ")
}

var allStories = map[string]func(*story){
	"budgets": func(s *story) {
		s.Given("a healthy cluster")
		s.LosePod(101)
		s.When("a broker is down")
		s.CreatePod(101)
		s.Serve(101)
		s.When("it is back, and not in the ISR yet")
		s.Kafka.Partitions[0].ISR = []int32{100, 101, 102}
		s.Fence(2)
		s.When("it is in the ISR, and a ready controller falls behind")
		s.Kafka = nil
		s.When("the brokers do not answer")
	},
	"leaving-voter": func(s *story) {
		s.Drop(2)
		s.Given("a voter that the spec no longer has")
	},
	"mixed-cluster": func(s *story) {
		kc := snapshottest.Orders()
		kc.Spec.NodeGroups[0].Roles = []v1beta1.Role{v1beta1.RoleBroker, v1beta1.RoleController}
		s.Cluster = snapshottest.Running(s.t, kc)
		s.Given("a healthy cluster with both combined nodes and brokers")
		s.Cordon(102)
		s.When("the worker node of broker 102 is cordoned")
	},
	"two-brokers-on-one-worker": func(s *story) {
		s.Pods[101].Spec.NodeName = "worker-102"
		s.Cordon(102)
		s.Given("two brokers that share a partition, on a cordoned worker node")
		s.Kafka.Partitions = nil
		s.When("they share none")
	},
	"workers-take-turns": func(s *story) {
		s.Cordon(101)
		s.Cordon(102)
		s.Given("two cordoned worker nodes with one broker each")
		s.Fence(2)
		s.When("a lagging controller closes its budget")
		s.Wait(time.Minute)
		s.When("a minute has passed")
		s.Wait(time.Minute)
		s.When("another minute has passed")
	},
	"needed-replica": func(s *story) {
		s.CrashLoop(101, 1)
		s.Cordon(102)
		s.Given("a broker on a cordoned worker node, while another replica is crash-looping")
	},
	"needed-voter": func(s *story) {
		s.Cordon(2)
		s.Given("a controller on a cordoned worker node")
		s.CrashLoop(1, 1)
		s.When("another controller is crash-looping")
	},
	"catching-up": func(s *story) {
		s.Fence(102)
		s.Serve(102)
		s.Cordon(102)
		s.Given("a broker on a cordoned worker node that has just started, and is not in the ISR")
		s.Wait(30 * time.Minute)
		s.When("it has not caught up for 30 minutes")
	},
	"stuck-replica": func(s *story) {
		s.AddTopic("refunds", 1, 100, 101)
		s.Kafka.Partitions[0].ISR, s.Kafka.Partitions[1].ISR = []int32{100, 102}, []int32{100}
		s.Cordon(102)
		s.Given("a broker on a cordoned worker node, while another lags in two partitions")
		s.Wait(20 * time.Minute)
		s.Kafka.Partitions[0].ISR = []int32{100, 101, 102}
		s.Wait(29 * time.Minute)
		s.When("it rejoined one ISR 29 minutes ago")
		s.Wait(time.Minute)
		s.When("it has rejoined none for 30 minutes")
		s.Workers["worker-102"].Spec.Unschedulable = false
		s.Cordon(100)
		s.When("the worker node with the last in-sync replica is cordoned instead")
	},
	"crashing-broker": func(s *story) {
		s.CrashLoop(102, 1)
		s.Cordon(102)
		s.Given("a crash-looping broker on a cordoned worker node")
		s.Terminate(s.PVC(102, "a"))
		s.When("its PVC is deleted")
	},
	"crashing-controller": func(s *story) {
		s.CrashLoop(2, 1)
		s.Cordon(2)
		s.Given("a crash-looping controller on a cordoned worker node")
		s.CrashLoop(1, 1)
		s.Quorum = &kafka.Quorum{Leader: -1}
		s.When("a second controller crashes, which ends the quorum")
		s.Wait(10 * time.Minute)
		s.When("ten minutes have passed")
	},
	"only-controller": func(s *story) {
		kc := snapshottest.Orders()
		kc.Spec.NodeGroups[0].IDs = []int32{0}
		s.Cluster = snapshottest.Running(s.t, kc)
		s.Pods[102].Spec.NodeName = "worker-0"
		s.Cordon(0)
		s.Given("the only controller and a broker on a cordoned worker node")
		s.exempt(102)
		s.Terminate(s.Pods[102])
		s.When("the broker is shutting down")
		s.CreatePod(102)
		s.Serve(102)
		s.When("it serves on another worker node")
	},
	"exemption-beside-failure": func(s *story) {
		s.Cordon(102)
		s.exempt(102)
		s.Given("an exempt broker on a cordoned worker node")
		s.Terminate(s.Pods[1])
		s.When("a user deletes the Pod of a controller")
	},
	"exemption-beside-known-failure": func(s *story) {
		s.CrashLoop(1, 1)
		s.Cordon(102)
		s.exempt(102)
		s.Given("a broker that was exempted while a controller was down")
		s.CrashLoop(101, 1)
		s.When("another broker crashes")
	},
	"exemption-with-deleted-pvc": func(s *story) {
		s.Cordon(102)
		s.exempt(102)
		s.Terminate(s.PVC(102, "a"))
		s.Given("an exempt broker whose PVC has just been deleted")
	},
}

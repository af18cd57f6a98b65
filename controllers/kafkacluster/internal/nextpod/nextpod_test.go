package nextpod

import (
	"cmp"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/blueprint"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/controllers/internal/snapshot/snapshottest"
	"koperator.dev/koperator/internal/testenv/stories"
)

func TestStories(t *testing.T) {
	for name, tell := range allStories {
		t.Run(name, func(t *testing.T) {
			s := &story{t: t, id: 102}
			s.Cluster, s.Decide = snapshottest.Running(t, snapshottest.Orders()), s.decide
			tell(s)
			stories.Compare(t, name, s.String())
		})
	}
}

// story follows one node.
type story struct {
	snapshottest.Story
	t  *testing.T
	id int32
}

func (s *story) decide(c *snapshot.Cluster) []string {
	p, n := New(c), c.Node(s.id)
	d := p.Decide(n)
	said := []string{fmt.Sprintf("%s: %s", d.Action, d.Why)}
	if d.Attempt.Exists() {
		said = append(said, "It first stores "+describe(n, d.Attempt))
	}
	switch {
	case d.DryRun && d.KeepIfRefused:
		said = append(said, "If the dry run fails, the Pod stays")
	case d.DryRun && d.Attempt.Exists():
		said = append(said, "If the dry run fails, the node returns as it was")
	case d.Action == CreateAsItWas && p.MayFallBackToSpec(n):
		said = append(said, "If that Pod is refused, the node may follow the spec")
	case d.Action == CreateFromSpec && Renewed(n).Exists():
		said = append(said, "The Pod is "+describe(n, Renewed(n)))
	}
	if IsAttemptOver(n) {
		said = append(said, "The attempt is over")
	}
	return said
}

func describe(n *snapshot.Node, a inventory.Attempt) string {
	what := "an earlier configuration"
	if a.Configuration == n.NextConfiguration() {
		what = "the spec"
	}
	return fmt.Sprintf("an attempt at %s, which blames %s for a failure", what, cmp.Or(a.Changes, "no change"))
}

func (s *story) set(key string, value v1beta1.ConfigValue) {
	s.Group(s.id).Config = v1beta1.Config{key: value}
}

func (s *story) change()         { s.set("num.partitions", "4") }
func (s *story) breakSpec()      { s.set("num.network.threads", "many") }
func (s *story) requestRestart() { s.Pods[s.id].Annotations[v1beta1.AnnotationRestart] = "yes" }

func (s *story) storeAttempt(id int32) {
	s.Configs[id].Annotations[v1beta1.AnnotationAttempt] = RestartAttempt(s.Snapshot().Node(id)).String()
}

// restart gives a node the spec's Pod, as a rolling restart does.
func (s *story) restart(id int32) {
	stored := RestartAttempt(s.Snapshot().Node(id))
	s.CreatePod(id)
	s.Configs[id].Annotations[v1beta1.AnnotationAttempt] = stored.String()
}

var allStories = map[string]func(*story){
	"first-start": func(s *story) {
		s.Cluster, s.id = snapshottest.New(s.t, snapshottest.Orders()), 0
		s.Given("a controller of a new cluster")
		s.CreatePVCs()
		s.When("its PVC exists")
		s.CreatePod(0)
		s.When("its Pod exists")
		s.CrashLoop(0, 1)
		s.change()
		s.When("it crashes, and the spec is corrected")
		s.LosePod(0)
		s.When("its Pod is gone")
		s.breakSpec()
		s.When("the spec becomes invalid")
	},
	"new-broker": func(s *story) {
		s.Group(102).IDs, s.id = []int32{100, 101, 102, 103}, 103
		s.breakSpec()
		s.Given("a new broker with an invalid property")
		s.change()
		s.Resource.Spec.Paused = true
		s.When("the property is corrected in a paused cluster")
		s.Resource.Spec.Paused = false
		s.CreatePVCs()
		s.When("the pause ends, and its PVCs exist")
	},
	"lost-pod": func(s *story) {
		s.LosePod(102)
		s.Given("a broker whose Pod is gone")
		s.set("log.cleaner.threads", "2")
		s.When("a dynamic property changes")
		s.Resource.Spec.Paused = true
		s.When("the cluster is paused")
		s.Resource.Spec.Paused = false
		s.change()
		s.When("the pause ends, and a static property changes")
		s.breakSpec()
		s.When("the spec becomes invalid")
		s.LosePVC(102, "b")
		s.When("a PVC is lost")
		s.Resource.Spec.Stopped = true
		s.When("the cluster is stopped")
	},
	"unfit-resources": func(s *story) {
		s.Configs[102].Annotations[blueprint.AnnotationUnfit] = s.Snapshot().Node(102).Wanted.Sizes()
		s.LosePod(102)
		s.Given("a broker without a Pod, which could not run with the resources in the spec")
	},
	"rolling-restart": func(s *story) {
		s.change()
		s.Given("a running broker with a pending change")
		s.storeAttempt(102)
		s.Terminate(s.Pods[102])
		s.When("the gate stops it")
		s.LosePod(102)
		s.When("its Pod is gone")
		s.set("num.partitions", "5")
		s.When("the spec changes again")
	},
	"pause-during-restart": func(s *story) {
		s.change()
		s.storeAttempt(102)
		s.LosePod(102)
		s.Resource.Spec.Paused = true
		s.Given("a broker that was stopped for a change, in a cluster that is now paused")
		s.set("num.partitions", "5")
		s.When("the spec changes again")
		s.Configs[102].Data[desired.PodKey] = "{"
		s.When("its ConfigMap is unreadable")
	},
	"successful-change": func(s *story) {
		s.change()
		s.restart(102)
		s.Start(102)
		s.Given("a broker that is starting with a change")
		s.Serve(102)
		s.When("it serves")
	},
	"worker-fails-before-restart": func(s *story) {
		s.change()
		s.storeAttempt(102)
		delete(s.Workers, "worker-102")
		s.Given("a broker whose worker node fails just before the gate stops it")
	},
	"restored-volume": func(s *story) {
		s.LosePod(102)
		s.Group(102).Volumes = snapshottest.Volumes("a", "b", "c")
		s.Given("a broker without a Pod, and another volume in its spec")
		s.CreatePVCs()
		s.When("that volume gets an empty PVC")
		s.PVC(102, "c").Spec.DataSource = &corev1.TypedLocalObjectReference{Name: "backup"}
		s.When("the PVC comes from a backup instead")
	},
	"evicted-pod": func(s *story) {
		s.change()
		s.Fail(102)
		s.Given("a broker with a pending change, which the kubelet has evicted")
		s.Pods[102].Status.ContainerStatuses = nil
		s.When("Kafka never ran in that Pod")
		s.Terminate(s.PVC(102, "b"))
		s.When("a PVC is deleted")
		s.Terminate(s.Pods[102])
		s.When("the Pod is deleted too")
	},
	"crash-loop": func(s *story) {
		s.CrashLoop(102, 1)
		s.Given("a crash-looping broker")
		s.change()
		s.When("the spec changes")
		s.Resource.Spec.Paused = true
		s.When("the cluster is paused")
		s.Resource.Spec.Paused, s.Resource.Spec.Version = false, "4.2.1"
		s.When("the pause ends, with a Kafka version that cannot read the metadata log")
	},
	"requested-restart": func(s *story) {
		s.CrashLoop(102, 1)
		s.requestRestart()
		s.Given("a crash-looping broker whose restart is requested")
		s.change()
		s.When("the spec changes too")
		s.Resource.Spec.Paused = true
		s.When("the cluster is paused")
	},
	"full-disk": func(s *story) {
		pvc := s.PVC(102, "a")
		pvc.Spec.Resources.Requests[corev1.ResourceStorage] = resource.MustParse("20Gi")
		s.CrashLoop(102, 1)
		s.Given("a crash-looping broker whose PVC requests more space")
		pvc.Status.Capacity = pvc.Spec.Resources.Requests
		s.When("the volume has been expanded")
	},
	"blank-volume": func(s *story) {
		s.change()
		s.CrashLoop(102, desired.ExitBlank)
		s.Given("a broker with a pending change, which has found a volume unformatted")
		delete(s.PVC(102, "a").Annotations, v1beta1.AnnotationFormatted)
		delete(s.PVC(102, "b").Annotations, v1beta1.AnnotationFormatted)
		s.When("a rebuild has abandoned the data")
	},
	"replaced-pvc": func(s *story) {
		s.breakSpec()
		s.Unschedulable(102)
		s.Given("an unschedulable broker with an invalid spec")
		s.PVC(102, "b").Name += "-2"
		s.When("a rebuild has given it another PVC")
		s.Resource.Spec.Paused = true
		s.When("the cluster is paused")
	},
	"failed-change": func(s *story) {
		s.change()
		s.restart(102)
		s.CrashLoop(102, 1)
		s.Given("a broker that has crashed since its restart for a change")
		s.Group(102).Config["queued.max.requests"] = "400"
		s.When("another property is set to correct that")
	},
	"no-second-victim": func(s *story) {
		s.change()
		s.restart(101)
		s.CrashLoop(101, 1)
		s.CrashLoop(102, 1)
		s.Given("a crash-looping broker whose pending change has broken another broker")
		s.Serve(101)
		s.When("the other broker serves after all")
	},
	"unschedulable": func(s *story) {
		s.change()
		s.Unschedulable(102)
		s.Given("an unschedulable broker with a pending change")
		s.Resource.Spec.Rollout = &v1beta1.Rollout{Policy: v1beta1.RolloutManual}
		s.When("the rollout policy is Manual")
		s.Group(102).PodTemplate = &runtime.RawExtension{Raw: []byte(`{"spec": {"nodeSelector": {"pool": "kafka"}}}`)}
		s.When("the nodeSelector changes too")
	},
	"deleted-by-user": func(s *story) {
		s.change()
		s.Terminate(s.Pods[102])
		s.Given("a serving broker with a pending change, whose Pod a user has deleted")
		s.requestRestart()
		s.When("the user had requested its restart")
		s.Start(102)
		s.When("the broker was not ready anyway")
		s.Pods[102].Annotations[v1beta1.AnnotationStopping] = "true"
		s.When("it was the gate that deleted the Pod")
		delete(s.Pods[102].Annotations, v1beta1.AnnotationStopping)
		s.Pods[102].Status.Conditions = []corev1.PodCondition{{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue}}
		s.When("it was an eviction")
	},
	"deleted-without-quorum": func(s *story) {
		kc := snapshottest.Orders()
		kc.Spec.NodeGroups[0].Roles = []v1beta1.Role{v1beta1.RoleBroker, v1beta1.RoleController}
		s.Cluster, s.id = snapshottest.Running(s.t, kc), 2
		s.change()
		s.requestRestart()
		s.Terminate(s.Pods[2])
		s.Given("a ready combined node with a pending change, whose Pod a user has deleted after requesting its restart")
		kc.Status.Conditions = []metav1.Condition{{Type: v1beta1.ConditionQuorumAvailable, Status: metav1.ConditionFalse}}
		s.When("the cluster had no quorum")
	},
}

package kafkacluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/certificates"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/rebuild"
	"koperator.dev/koperator/controllers/internal/rollout"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

// localVolume makes the volume of broker 102 one of a machine.
func (w *world) localVolume(label, machine string) {
	w.Helper()
	w.volumeOn(corev1.NodeSelectorTerm{MatchExpressions: oneOf(label, machine)})
}

func oneOf(key string, values ...string) []corev1.NodeSelectorRequirement {
	return []corev1.NodeSelectorRequirement{{Key: key, Operator: corev1.NodeSelectorOpIn, Values: values}}
}

// volumeOn gives broker 102 a volume that only the Nodes can use that match one of these terms.
func (w *world) volumeOn(terms ...corev1.NodeSelectorTerm) {
	w.Helper()
	volume := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: w.Namespace + "-102"}}
	volume.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	volume.Spec.Capacity = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("10Gi")}
	volume.Spec.Local = &corev1.LocalVolumeSource{Path: "/disk"}
	volume.Spec.NodeAffinity = &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: terms}}
	w.Must(w.Client.Create(w, volume))
	claim := testenv.Get(w.World, claim102, &corev1.PersistentVolumeClaim{})
	claim.Spec.VolumeName = volume.Name
	w.Must(w.Client.Update(w, claim))
}

// loseMachine makes the volume of broker 102 one of a machine that is gone, on which its next Pod waits in vain.
func (w *world) loseMachine() {
	w.Helper()
	w.localVolume(corev1.LabelHostname, w.Namespace+"-gone")
	w.findNoMachine()
}

// findNoMachine ends broker 102, and lets its next Pod wait.
func (w *world) findNoMachine() {
	w.Helper()
	w.remove(w.pod("orders-102"))
	w.kafka.Stop(102)
	w.pass("orders")
	w.unschedulable("orders-102")
}

// unschedulable finds no machine for a Pod.
func (w *world) unschedulable(name string) {
	w.Helper()
	pod := w.pod(name)
	w.ChangeStatus(pod, func() {
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: "0/3 nodes are available"}}
	})
}

// A broker whose machine does not come back is rebuilt from the other replicas. It is announced before, and the old claim stays.
func TestNodeIsRebuiltWhenItsMachineIsGone(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.orders()
	kc.Spec.VolumeDeletionPolicy = v1beta1.DeleteVolumes
	w.start(kc)
	w.kafka.AddTopic("payments", 1, []int32{102, 100})
	w.loseMachine()
	w.pass("orders")
	if b := w.blockedBy("rebuild of broker 102"); b.Reason != snapshot.ReasonVolumeLost || !strings.Contains(b.Message, "unless it comes back") {
		t.Errorf("it is not announced: %+v", w.Cluster("orders").Status.BlockedBy)
	}
	w.Clock.Step(2 * rebuild.WorkerTimeout)
	for range 4 {
		w.pass("orders")
	}
	old := testenv.Get(w.World, claim102, &corev1.PersistentVolumeClaim{})
	if !old.DeletionTimestamp.IsZero() || old.Annotations[v1beta1.AnnotationReplaced] == "" || len(old.OwnerReferences) > 0 {
		t.Errorf("the old claim is not kept: %+v", old.ObjectMeta)
	}
	w.play() // what stops is gone
	w.pass("orders")
	if pod := w.pod("orders-102"); !isMounted(pod, claim102+"-2") || isMounted(pod, claim102) {
		t.Fatalf("the broker has no blank volume: %+v, %+v", w.Cluster("orders").Status.BlockedBy, w.pods())
	}
	w.play()
	w.kafka.Start(102)
	w.passUntilIdle("orders")
	if ready := w.condition("orders", v1beta1.ConditionReady); ready.Status != metav1.ConditionTrue {
		t.Errorf("the cluster is not Ready: %s", ready.Message)
	}
}

// Drivers of local volumes name the machine in ways of their own. A zone is no machine: its volumes outlive all of its Nodes.
func TestWhichVolumesAreLostWithAMachine(t *testing.T) {
	t.Parallel()
	const topoLVM, nodeID = "topology.topolvm.io/node", "openebs.io/nodeid"
	type terms = []corev1.NodeSelectorTerm
	w := newWorld(t)
	existing, itsID := w.Namespace+"-machine", w.Namespace+"-id"
	w.Must(w.Client.Create(w, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: existing, Labels: map[string]string{nodeID: itsID}}}))
	for name, test := range map[string]struct {
		terms  terms
		isLost bool
	}{
		"TopoLVM":                         {terms{{MatchExpressions: oneOf(topoLVM, "gone")}}, true},
		"OpenEBS by name":                 {terms{{MatchExpressions: oneOf("openebs.io/nodename", "gone")}}, true},
		"OpenEBS by id":                   {terms{{MatchExpressions: oneOf(nodeID, "gone")}}, true},
		"the name of the Node":            {terms{{MatchFields: oneOf(metav1.ObjectNameField, "gone")}}, true},
		"a Node that exists":              {terms{{MatchFields: oneOf(metav1.ObjectNameField, existing)}}, false},
		"a driver that has yet to start":  {terms{{MatchExpressions: oneOf(topoLVM, existing)}}, false},
		"an id that is not a Node's name": {terms{{MatchExpressions: oneOf(nodeID, itsID)}}, false},
		"a zone without Nodes":            {terms{{MatchExpressions: oneOf(corev1.LabelTopologyZone, "gone")}}, false},
		"a machine or a zone":             {terms{{MatchExpressions: oneOf(topoLVM, "gone")}, {MatchExpressions: oneOf("topology.ebs.csi.aws.com/zone", "gone")}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.started()
			w.volumeOn(test.terms...)
			w.findNoMachine()
			w.pass("orders")
			w.Clock.Step(2 * rebuild.WorkerTimeout)
			w.pass("orders")
			if isLost := testenv.Get(w.World, claim102, &corev1.PersistentVolumeClaim{}).Annotations[v1beta1.AnnotationReplaced] != ""; isLost != test.isLost {
				t.Errorf("replaced: %t, want %t", isLost, test.isLost)
			}
		})
	}
}

func TestOnlyCopyIsNotGivenUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("scratch", 1, []int32{102})
	w.loseMachine()
	w.Clock.Step(2 * rebuild.WorkerTimeout)
	for range 3 {
		w.pass("orders")
	}
	if old := testenv.Get(w.World, claim102, &corev1.PersistentVolumeClaim{}); old.Annotations[v1beta1.AnnotationReplaced] != "" {
		t.Error("the only copy of a partition is given up")
	}
	if b := w.blockedBy("rebuild of broker 102"); !strings.Contains(b.Message, "scratch-0 has no other replica") || !strings.Contains(b.Message, "without that data: "+claim102) {
		t.Errorf("it is not told what would be lost: %+v", b)
	}
}

// A node that waits for room on another machine does not keep this one from being rebuilt.
func TestRebuildWaitsForNoOtherNode(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.loseMachine()
	w.remove(w.pod("orders-101"))
	w.pass("orders")
	w.unschedulable("orders-101")
	w.pass("orders")
	if b := w.blockedBy("rebuild of broker 102"); b.Reason != snapshot.ReasonVolumeLost {
		t.Errorf("it is not announced: %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

// deleteVolume deletes the claim of broker 102 and then its Pod, which ends the claim.
func (w *world) deleteVolume() {
	w.Helper()
	w.Must(w.Client.Delete(w, testenv.Get(w.World, claim102, &corev1.PersistentVolumeClaim{})))
	w.remove(w.pod("orders-102"))
	w.finishClaims()
	w.kafka.Stop(102)
	for range 3 {
		w.pass("orders")
	}
}

// Who deletes a claim and its Pod to get another disk gets one, if others have the data.
func TestDeletedVolumeIsReplaced(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 1, []int32{102, 100})
	w.kafka.AddTopic("scratch", 1, []int32{102}) // nobody can bring that back
	w.deleteVolume()
	if !w.Exists("orders-102", &corev1.Pod{}) || !w.Exists(claim102, &corev1.PersistentVolumeClaim{}) {
		t.Errorf("the broker does not come back: %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

// A broker that was the last one in sync would lead with a blank disk, and the others would throw away what they have.
func TestLastInSyncReplicaDoesNotStartBlank(t *testing.T) {
	t.Parallel()
	w := lastInSync(t)
	w.deleteVolume()
	if w.Exists("orders-102", &corev1.Pod{}) || w.Exists(claim102, &corev1.PersistentVolumeClaim{}) {
		t.Fatal("the broker starts on a blank volume")
	}
	if b := w.blockedBy("rebuild of broker 102"); !strings.Contains(b.Message, "payments-0 has no other replica in sync (broker 100 has an older one, and can lead with it after an unclean election; it loses that if this node starts empty first). Restore the PVC, or delete the ConfigMap orders-102") {
		t.Errorf("it is not told what to do: %+v", w.Cluster("orders").Status.BlockedBy)
	}
	w.deleteConfigMap()
	w.pass("orders")
	w.pass("orders")
	if !w.Exists("orders-102", &corev1.Pod{}) {
		t.Errorf("the broker does not start, although a person wants it to: %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

// lastInSync is a cluster in which only broker 102 has all records of a topic.
func lastInSync(t *testing.T) *world {
	t.Helper()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 1, []int32{102, 100})
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{102} })
	return w
}

func (w *world) deleteConfigMap() {
	w.Helper()
	w.Must(w.Client.Delete(w, testenv.Get(w.World, "orders-102", &corev1.ConfigMap{})))
}

// Who deletes the ConfigMap of a broker before the status has said what that costs gives nothing up. Only the next ConfigMap does.
func TestConfigMapThatGoesUnaskedGivesNothingUp(t *testing.T) {
	pause := func(w *world, isPaused bool) {
		w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Paused = isPaused })
	}
	for name, lose := range map[string]func(*world){
		"with the claim": func(w *world) {
			w.deleteConfigMap()
			w.deleteVolume()
		},
		"in a pause": func(w *world) {
			pause(w, true)
			w.deleteVolume()
			w.deleteConfigMap()
			pause(w, false)
		},
		"while the broker leaves": func(w *world) {
			w.edit("orders", dropNode(102))
			w.pass("orders")
			w.deleteConfigMap()
			w.deleteVolume()
			w.edit("orders", addNodes(1, 102))
		},
		"under the backup of another cluster": func(w *world) {
			claim := w.claimOf(volumeA)
			claim.Annotations[v1beta1.AnnotationClusterID] = "anotherKafkaClusterAAA"
			w.Must(w.Client.Update(w, claim))
			w.remove(w.pod("orders-102"))
			w.kafka.Stop(102)
			w.deleteConfigMap()
			w.pass("orders")
			w.Must(w.Client.Delete(w, w.claimOf(volumeA)))
			w.finishClaims()
		},
		"while the cache still shows it": func(w *world) {
			w.Must(w.Client.Delete(w, w.claimOf(volumeA)))
			w.remove(w.pod("orders-102"))
			w.finishClaims()
			w.kafka.Stop(102)
			p, err := w.r.begin(w, w.Key("orders"), &w.r.changes)
			w.Must(err)
			s, err := newChange(w, p)
			w.Must(err)
			w.deleteConfigMap()
			_, err = s.rebuildNodes(w)
			w.Must(err)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := lastInSync(t)
			lose(w)
			for range 3 {
				w.pass("orders")
			}
			if w.Exists("orders-102", &corev1.Pod{}) || w.Exists(claim102, &corev1.PersistentVolumeClaim{}) {
				t.Fatal("the broker starts on a blank volume")
			}
			w.deleteConfigMap()
			w.pass("orders")
			w.pass("orders")
			if !w.Exists("orders-102", &corev1.Pod{}) {
				t.Errorf("the broker does not start, although a person wants it to: %+v", w.Cluster("orders").Status.BlockedBy)
			}
		})
	}
}

// A spec that is refused gives no other ConfigMap.
func TestNobodyIsToldToDeleteAMissingConfigMap(t *testing.T) {
	t.Parallel()
	w := lastInSync(t)
	w.edit("orders", configOf(102, "min.insync.replicas", "2"))
	w.deleteConfigMap()
	w.deleteVolume()
	if b := w.blockedBy("rebuild of broker 102"); b.Reason != snapshot.ReasonVolumeLost || strings.Contains(b.Message, "delete the ConfigMap") {
		t.Errorf("got %+v", b)
	}
}

// Who deletes a claim and then the KafkaCluster does not get a broker that leads with a blank volume when the cluster is created again,
// although nothing of the broker is left.
func TestRecreatedBrokerDoesNotStartBlank(t *testing.T) {
	for name, test := range map[string]struct {
		isr    []int32
		starts bool
	}{
		"others have the data": {[]int32{100, 102}, true},
		"nobody else has it":   {[]int32{102}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.started()
			w.kafka.AddTopic("payments", 1, []int32{102, 100})
			w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = test.isr })
			w.recreateWithout(w.orders(), claim102)
			if w.Exists("orders-102", &corev1.Pod{}) != test.starts || w.Exists(claim102, &corev1.PersistentVolumeClaim{}) != test.starts {
				t.Fatalf("the broker starts: %t; %+v", !test.starts, w.Cluster("orders").Status.BlockedBy)
			}
			if test.starts {
				return
			}
			if b := w.blockedBy("rebuild of broker 102"); !strings.Contains(b.Message, "delete the ConfigMap orders-102") {
				t.Errorf("it is not told what to do: %+v", w.Cluster("orders").Status.BlockedBy)
			}
			w.recreateWithout(w.orders()) // once more
			w.deleteConfigMap()
			w.pass("orders")
			w.pass("orders")
			if !w.Exists("orders-102", &corev1.Pod{}) {
				t.Errorf("the broker does not start, although a person wants it to: %+v", w.Cluster("orders").Status.BlockedBy)
			}
		})
	}
}

// The broker has no Pod, no claim and no ConfigMap, like a new one. It can wait so for days.
func TestWaitingBrokerKeepsItsCertificate(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.orders()
	brokers := &kc.Spec.NodeGroups[1]
	again := kc.DeepCopy()
	brokers.Volumes, brokers.MetadataVolume = append(brokers.Volumes, volumeOf(volumeB, "10Gi")), volumeA
	w.start(kc)
	w.kafka.AddTopic("payments", 1, []int32{102, 100})
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{102} })
	w.recreateWithout(again, "orders-102-a", "orders-102-b")
	before := testenv.Get(w.World, "orders-102-tls", &corev1.Secret{}).ResourceVersion
	w.Clock.Step(certificates.RenewInterval)
	if w.pass("orders"); testenv.Get(w.World, "orders-102-tls", &corev1.Secret{}).ResourceVersion != before {
		t.Error("the certificate is issued again")
	}
}

// The new manifest does not name a lost volume that still had data, or not even its broker, which has more on its other volume.
func TestRecreatedBrokerDoesNotStartWithoutWhatLeaves(t *testing.T) {
	for leaving, leave := range map[string]func(*v1beta1.KafkaClusterSpec){
		"the node": dropNode(102),
		"volume b": func(spec *v1beta1.KafkaClusterSpec) {
			spec.NodeGroups[1].Volumes, spec.NodeGroups[1].MetadataVolume = spec.NodeGroups[1].Volumes[:1], ""
		},
	} {
		t.Run(leaving, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			kc := w.orders()
			brokers := &kc.Spec.NodeGroups[1]
			brokers.Volumes, brokers.MetadataVolume = append(brokers.Volumes, volumeOf(volumeB, "10Gi")), volumeA
			again := kc.DeepCopy()
			leave(&again.Spec)
			w.start(kc)
			w.kafka.AddTopic("payments", 1, []int32{102, 100})
			w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{102} })
			w.recreateWithout(again, "orders-102-b")
			if b := w.blockedBy("rebuild of broker 102"); w.Exists("orders-102", &corev1.Pod{}) || !strings.Contains(b.Message, "add "+leaving+" to the spec again") {
				t.Fatalf("the broker starts without a volume that others need: %+v", w.Cluster("orders").Status.BlockedBy)
			}
			w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{100} })
			for range 3 {
				w.pass("orders")
			}
			if pod := w.pod("orders-102"); isMounted(pod, "orders-102-b") || !isMounted(pod, "orders-102-a") {
				t.Errorf("the broker has other volumes: %+v", pod.Spec.Volumes)
			}
		})
	}
}

// Neither the spec nor a claim names the volume that a leaving broker has lost.
func TestRecreatedClusterKnowsWhatALeavingBrokerHadLost(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.withSecondVolume()
	w.kafka.AddTopic("payments", 1, []int32{102, 100})
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{102} })
	w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) { dropNode(102)(spec); spec.Nodes = nil })
	w.Must(w.Client.Delete(w, w.claimOf(volumeB)))
	w.remove(w.pod("orders-102"))
	w.finishClaims()
	w.pass("orders")
	again := w.orders()
	again.Spec = *w.Cluster("orders").Spec.DeepCopy()
	w.recreateWithout(again)
	if w.Exists("orders-102", &corev1.Pod{}) {
		t.Errorf("the broker starts without a volume that others need: %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

// Without Cruise Control, nobody else says why the removal will never end.
func TestLeavingBrokerHasLostTheOnlyCopy(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("drafts", 1, []int32{102})
	w.edit("orders", dropNode(102))
	w.pass("orders")
	w.Must(w.Client.Delete(w, testenv.Get(w.World, claim102, &corev1.PersistentVolumeClaim{})))
	w.remove(w.pod("orders-102"))
	w.stopInKafka("orders-102")
	w.finishClaims()
	w.passUntilIdle("orders")
	if blocked := fmt.Sprint(w.Cluster("orders").Status.BlockedBy); !strings.Contains(blocked, "no other broker has drafts-0: bring the volume back, or delete the topic") {
		t.Errorf("it is not told what to do: %s", blocked)
	}
}

// Nothing is left of the broker in Kubernetes, and the new manifest does not have it. Kafka still does.
func TestRecreatedClusterRemovesABrokerWithoutClaims(t *testing.T) {
	t.Parallel()
	forgotten := func(t *testing.T) *world {
		t.Helper()
		w := newWorld(t)
		w.started()
		w.kafka.AddTopic("payments", 1, []int32{102, 100})
		w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{102} })
		for _, claims := range [][]string{{claim102}, nil} {
			again := w.orders()
			dropNode(102)(&again.Spec)
			w.recreateWithout(again, claims...)
		}
		return w
	}
	t.Run("it stays until its replicas have moved", func(t *testing.T) {
		t.Parallel()
		w := forgotten(t)
		if node := w.nodeStatus("orders", 102); node.Phase != v1beta1.NodeDraining || !strings.Contains(fmt.Sprint(w.Cluster("orders").Status.BlockedBy), "payments-0 has no leader") {
			t.Fatalf("nobody knows of the broker: %+v", w.Cluster("orders").Status)
		}
		w.kafka.Edit(func(s *kafkafake.State) { s.Partitions = nil })
		w.cycles(4)
		w.kafka.Edit(func(s *kafkafake.State) {
			if _, isRegistered := s.Brokers[102]; isRegistered || len(w.Cluster("orders").Status.Nodes) != 5 {
				t.Errorf("the broker stays: %+v", w.Cluster("orders").Status)
			}
		})
	})
	t.Run("it does not start blank if it comes back", func(t *testing.T) {
		t.Parallel()
		w := forgotten(t)
		w.edit("orders", addNodes(1, 102))
		for range 3 {
			w.pass("orders")
		}
		if w.Exists("orders-102", &corev1.Pod{}) {
			t.Error("the broker leads with a blank volume")
		}
	})
}

func TestClaimIsLostWhileARecreatedClusterIsStopped(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 1, []int32{102, 100})
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{102} })
	again := w.orders()
	again.Spec.Stopped = true
	w.recreateWithout(again)
	w.Must(w.Client.Delete(w, testenv.Get(w.World, claim102, &corev1.PersistentVolumeClaim{})))
	w.finishClaims()
	w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = false })
	for range 3 {
		w.pass("orders")
		w.play()
	}
	if w.Exists("orders-102", &corev1.Pod{}) {
		t.Error("the broker leads with a blank volume")
	}
}

// A replica that is being added may have nothing, or nearly everything: it is neither offered for an election nor given up unasked.
func TestJoiningReplicaIsNoOlderCopy(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 1, []int32{102, 100})
	w.kafka.Edit(func(s *kafkafake.State) {
		s.Partitions[0].ISR = []int32{102}
		s.Reassignments = []kafka.Reassignment{{TopicPartition: kafka.TopicPartition{Topic: "payments"}, Replicas: []int32{102, 100}, Adding: []int32{100}}}
	})
	w.deleteVolume()
	if b := w.blockedBy("rebuild of broker 102"); !strings.Contains(b.Message, "payments-0 has no other replica in sync. Restore the PVC") {
		t.Errorf("got %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

func TestLeavingBrokerWithoutClaimsNamesAnOlderCopy(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 1, []int32{102, 100})
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{102} })
	w.deleteVolume()
	w.edit("orders", dropNode(102))
	w.pass("orders")
	if got := fmt.Sprint(w.Cluster("orders").Status.BlockedBy); !strings.Contains(got, "its PVCs are gone, and payments-0 has no leader (broker 100 has an older one") {
		t.Errorf("got %s", got)
	}
}

// A volume that was removed before is no lost one: the broker that gets it again starts, also with the only copy of something.
func TestRecreatedBrokerGetsARemovedVolumeAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.withSecondVolume()
	again := w.orders()
	again.Spec = *w.Cluster("orders").Spec.DeepCopy()
	w.place(volumeA)
	w.setVolumes(102)
	w.cycles(12)
	if w.Exists("orders-102-b", &corev1.PersistentVolumeClaim{}) {
		t.Fatalf("the volume stays: %+v", w.Cluster("orders").Status.BlockedBy)
	}
	w.kafka.AddTopic("orders", 1, []int32{102, 100})
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[len(s.Partitions)-1].ISR = []int32{102} })
	w.recreateWithout(again)
	if !w.Exists("orders-102", &corev1.Pod{}) {
		t.Errorf("the broker does not start: %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

// recreateWithout deletes the KafkaCluster and some claims, and creates the cluster again. Broker 102 is down.
func (w *world) recreateWithout(again *v1beta1.KafkaCluster, claims ...string) {
	w.Helper()
	w.Must(w.Client.Delete(w, w.Cluster("orders")))
	for range 4 {
		w.pass("orders")
		w.play()
	}
	w.collectGarbage()
	for _, name := range claims {
		w.Must(w.Client.Delete(w, testenv.Get(w.World, name, &corev1.PersistentVolumeClaim{})))
	}
	w.finishClaims()
	w.kafka.Stop(102)
	w.Must(w.Client.Create(w, again))
	w.restart()
	for range 4 {
		w.pass("orders")
		w.play()
	}
}

// The same holds for a broker that is leaving: its other volumes still have data that has to move.
func TestLeavingBrokerDoesNotStartBlank(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.orders()
	brokers := &kc.Spec.NodeGroups[1]
	brokers.Volumes, brokers.MetadataVolume = append(brokers.Volumes, volumeOf("b", "10Gi")), volumeA
	w.start(kc)
	w.kafka.AddTopic("payments", 1, []int32{102, 100})
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{102} })
	w.edit("orders", dropNode(102))
	w.pass("orders")
	w.Must(w.Client.Delete(w, testenv.Get(w.World, "orders-102-b", &corev1.PersistentVolumeClaim{})))
	w.remove(w.pod("orders-102"))
	w.finishClaims()
	w.kafka.Stop(102)
	for range 3 {
		w.pass("orders")
	}
	if b := w.blockedBy("rebuild of broker 102"); w.Exists("orders-102", &corev1.Pod{}) || !strings.Contains(b.Message, "payments-0 has no other replica in sync") {
		t.Fatalf("the broker starts without a volume that others need: %+v", w.Cluster("orders").Status.BlockedBy)
	}
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{100} })
	for range 3 {
		w.pass("orders")
	}
	if pod := w.pod("orders-102"); isMounted(pod, "orders-102-b") || !isMounted(pod, "orders-102-a") {
		t.Errorf("the broker has other volumes: %+v", pod.Spec.Volumes)
	}
}

// Kubernetes keeps a deleted claim as long as its Pod runs. If somebody takes away the finalizer, only the disk is left, for as long.
func TestDiskOutlivesItsClaim(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("scratch", 1, []int32{102})
	claim := testenv.Get(w.World, claim102, &corev1.PersistentVolumeClaim{})
	claim.Finalizers = nil
	w.Must(w.Client.Update(w, claim))
	w.Must(w.Client.Delete(w, claim))
	w.edit("orders", configOf(102, "num.partitions", "4"))
	for range 3 {
		w.pass("orders")
	}
	if stopping := w.stopping(); len(stopping) > 0 {
		t.Fatalf("%v is restarted, and loses the only copy of scratch", stopping)
	}
	if b := w.blockedBy("restart of broker 102"); b.Reason != rollout.WaitPVCDeleted || !strings.Contains(b.Message, "give the node another id") {
		t.Errorf("it is not told what to do: %+v", w.Cluster("orders").Status.BlockedBy)
	}
	w.edit("orders", dropNode(102))
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions, s.LogDirs[102] = nil, nil }) // the data has moved away
	w.cycles(20)
	if w.Exists("orders-102", &corev1.Pod{}) {
		t.Fatalf("the broker does not leave: %+v", w.Cluster("orders").Status.BlockedBy)
	}
	w.edit("orders", addNodes(1, 102))
	w.cycles(4)
	if !isMounted(w.pod("orders-102"), claim102) || !w.Exists(claim102, &corev1.PersistentVolumeClaim{}) {
		t.Errorf("the broker does not come back with another disk: %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

// Somebody deletes a claim, and Kubernetes keeps it for the Pod. Then nothing runs in that Pod any more, and no other one can have the
// volume.
func TestPodThatOnlyKeepsADeletedClaim(t *testing.T) {
	for name, test := range map[string]struct {
		isr    []int32
		isOver bool
	}{
		"others have the data": {[]int32{100, 102}, true},
		"nobody else has it":   {[]int32{102}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.started()
			w.kafka.AddTopic("payments", 1, []int32{102, 100})
			w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = test.isr })
			w.Must(w.Client.Delete(w, testenv.Get(w.World, claim102, &corev1.PersistentVolumeClaim{})))
			pod := w.pod("orders-102")
			w.ChangeStatus(pod, func() { pod.Status.Phase, pod.Status.Reason = corev1.PodFailed, "Evicted" })
			w.kafka.Stop(102)
			w.pass("orders")
			if _, isKept := w.pods()["orders-102"]; isKept == test.isOver {
				t.Fatalf("the Pod is kept: %t; %+v", isKept, w.Cluster("orders").Status.BlockedBy)
			}
			if test.isOver {
				return
			}
			if b := w.blockedBy("rebuild of broker 102"); !strings.Contains(b.Message, "payments-0 has no other replica in sync (broker 100 has an older one, and can lead with it after an unclean election; it loses that if this node starts empty first). Set persistentVolumeReclaimPolicy: Retain") {
				t.Errorf("it is not told what to do: %+v", w.Cluster("orders").Status.BlockedBy)
			}
			w.edit("orders", configOf(101, "num.partitions", "4"))
			w.passElections()
			if stopping := w.stopping(); len(stopping) != 1 {
				t.Errorf("the others wait for the broker: %+v", w.Cluster("orders").Status.BlockedBy)
			}
		})
	}
}

// A volume that has left the spec has data until it is empty. Without its claim, the broker would make its replicas again, blank.
func TestDrainingVolumeIsNotGivenUp(t *testing.T) {
	t.Parallel()
	for name, attempt := range map[string]string{"it has run": "", "it has been given another configuration": "another: num.partitions"} {
		t.Run(name, func(t *testing.T) { loseDrainingVolume(t, attempt) })
	}
}

func loseDrainingVolume(t *testing.T, attempt string) {
	w := newWorld(t)
	w.withSecondVolume()
	w.kafka.AddTopic("payments", 1, []int32{102, 100})
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{102} })
	w.place(volumeB)
	w.setVolumes(102)
	w.pass("orders")
	config := testenv.Get(w.World, "orders-102", &corev1.ConfigMap{})
	config.Annotations[v1beta1.AnnotationAttempt] = attempt
	w.Must(w.Client.Update(w, config))
	w.Must(w.Client.Delete(w, w.claimOf(volumeB)))
	w.remove(w.pod("orders-102"))
	w.kafka.Stop(102)
	w.pass("orders") // Kubernetes has not ended the claim yet
	w.unschedulable("orders-102")
	w.finishClaims()
	for range 3 {
		w.pass("orders")
	}
	if !mounts(w.pod("orders-102"), volumeB) {
		t.Fatal("the broker starts without a volume that others need")
	}
	if b := w.blockedBy("rebuild of broker 102"); !strings.Contains(b.Message, "payments-0 has no other replica in sync") {
		t.Errorf("it is not told what would be lost: %+v", w.Cluster("orders").Status.BlockedBy)
	}
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{100} })
	for range 3 {
		w.pass("orders")
	}
	if mounts(w.pod("orders-102"), volumeB) || w.claimOf(volumeB) != nil {
		t.Errorf("the broker does not start without the volume: %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

// A Pod can wait for hours while its machine is being serviced. If the Node is then deleted, to register again, the time begins only there.
func TestRebuildCountsFromWhenTheMachineIsGone(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.localVolume(corev1.LabelHostname, w.node("zone-b"))
	w.cordon("zone-b")
	w.remove(w.pod("orders-102"))
	w.kafka.Stop(102)
	w.pass("orders")
	w.unschedulable("orders-102")
	for range 2 {
		w.Clock.Step(2 * rebuild.WorkerTimeout)
		w.pass("orders")
		w.Must(w.Client.Delete(w, testenv.Get(w.World, w.node("zone-b"), &corev1.Node{})))
		w.pass("orders")
		if b := w.blockedBy("rebuild of broker 102"); !strings.Contains(b.Message, "unless it comes back") {
			t.Fatalf("the machine gets no time to come back: %v", testenv.Get(w.World, claim102, &corev1.PersistentVolumeClaim{}).Annotations)
		}
		w.cordon("zone-b") // it is back
	}
}

// beforeSecondLook lets something happen when the Pods are read past the cache, just before a disruptive step.
type beforeSecondLook struct {
	client.Reader
	happen func()
}

func (r beforeSecondLook) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	if _, isPods := list.(*corev1.PodList); isPods {
		r.happen()
	}
	return r.Reader.List(ctx, list, options...)
}

// If the others stopped, that broker would be the last one in sync, on a disk that goes with its Pod.
func TestNobodyStopsIfAClaimHasJustBeenDeleted(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = true })
	s, err := w.r.begin(w, w.Key("orders"), &w.r.repairs)
	w.Must(err)
	w.Must(w.Client.Delete(w, testenv.Get(w.World, claim102, &corev1.PersistentVolumeClaim{})))
	if err := (&repair{s}).repairPods(w); err == nil || len(w.stopping()) > 0 {
		t.Errorf("%v stop (%v)", w.stopping(), err)
	}
}

func TestPauseSaysThatAVolumeIsGone(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Paused = true })
	w.deleteVolume()
	if b := w.blockedBy("rebuild of broker 102"); b.Reason != nodestate.ReasonPaused || !strings.Contains(b.Message, claim102) {
		t.Errorf("it is not told why: %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

func TestClusterDoesNotStopWithADeletedClaim(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("scratch", 1, []int32{102})
	w.Must(w.Client.Delete(w, testenv.Get(w.World, claim102, &corev1.PersistentVolumeClaim{})))
	w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = true })
	w.pass("orders")
	if got := w.stopping(); len(got) > 0 {
		t.Errorf("%v stop", got)
	}
	if blocked := w.Cluster("orders").Status.BlockedBy; !slices.ContainsFunc(blocked, func(b v1beta1.BlockedBy) bool { return strings.Contains(b.Message, "no node stops") }) {
		t.Errorf("it is not told why: %+v", blocked)
	}
	w.Must(w.Client.Delete(w, w.pod("orders-102")))
	w.pass("orders")
	if got := w.stopping(); len(got) < 2 {
		t.Errorf("a person has given up the data, and only %v stop", got)
	}
}

// The status tells people to delete or to taint a machine that is gone for good.
func TestMachineOutOfServiceIsGone(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	node := testenv.Get(w.World, w.node("zone-b"), &corev1.Node{})
	node.Spec.Taints = []corev1.Taint{{Key: corev1.TaintNodeOutOfService, Effect: corev1.TaintEffectNoExecute}}
	node.Labels[corev1.LabelHostname] = node.Name
	w.Must(w.Client.Update(w, node))
	w.localVolume(corev1.LabelHostname, node.Name)
	w.findNoMachine()
	w.pass("orders")
	if b := w.blockedBy("rebuild of broker 102"); !strings.Contains(b.Message, "the node is rebuilt on empty ones at") {
		t.Errorf("got %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

// The metadata log of a backup names the controllers of the original, which would take these for their own.
func TestCopyInAnotherNamespaceDoesNotStart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	for _, name := range []string{"orders-0-metadata", "orders-1-metadata", "orders-2-metadata"} {
		claim := testenv.Get(w.World, name, &corev1.PersistentVolumeClaim{})
		claim.Annotations[v1beta1.AnnotationInitialControllers] = strings.ReplaceAll(claim.Annotations[v1beta1.AnnotationInitialControllers], "."+w.Namespace+".", ".production.")
		w.Must(w.Client.Update(w, claim))
	}
	w.askFor("orders-100")
	if w.pass("orders"); len(w.stopping()) > 0 {
		t.Errorf("%v stop, and would not come back", w.stopping())
	}
	w.remove(w.pod("orders-0"))
	w.pass("orders")
	if blocked := fmt.Sprint(w.Cluster("orders").Status.BlockedBy); w.Exists("orders-0", &corev1.Pod{}) || !strings.Contains(blocked, "another namespace") {
		t.Errorf("it starts, or nobody is told why not: %s", blocked)
	}
}

func TestStoppedClusterGetsNoBlankVolumes(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = true })
	w.cycles(4)
	w.Must(w.Client.DeleteAllOf(w, &corev1.PersistentVolumeClaim{}, client.InNamespace(w.Namespace)))
	w.cycles(3)
	if w.Exists("orders-0-metadata", &corev1.PersistentVolumeClaim{}) || w.Exists(claim102, &corev1.PersistentVolumeClaim{}) {
		t.Error("a backup could not be restored")
	}
}

// The id of a cluster that was created again does not follow from its UID, so its brokers would pass for those of another one.
func TestRecreatedClusterFormsNoSecondQuorum(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.recreateWithout(w.orders())
	for _, name := range []string{"orders-0", "orders-1", "orders-2"} {
		w.Must(w.Client.Delete(w, testenv.Get(w.World, name+"-metadata", &corev1.PersistentVolumeClaim{})))
		w.remove(w.pod(name))
	}
	w.finishClaims()
	w.pass("orders")
	w.pass("orders")
	if w.Exists("orders-0-metadata", &corev1.PersistentVolumeClaim{}) {
		t.Error("the controllers begin another cluster")
	}
}

var controllerClaims = []string{"orders-0-metadata", "orders-1-metadata", "orders-2-metadata"}

func TestRetainedBrokersWithOtherIDsHoldNobodyUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	again := w.orders()
	again.Spec.NodeGroups[1].IDs = []int32{200, 201, 202}
	if w.recreateWithout(again, controllerClaims...); !w.Exists("orders-0", &corev1.Pod{}) || w.Exists("orders-102", &corev1.Pod{}) {
		t.Errorf("got %v", w.pods())
	}
}

// The claims of the brokers are restored first, or are all that is left.
func TestRetainedBrokersWaitForTheirControllers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	var claims []*corev1.PersistentVolumeClaim
	for _, name := range controllerClaims {
		claims = append(claims, restoredFrom(testenv.Get(w.World, name, &corev1.PersistentVolumeClaim{})))
	}
	again := w.orders()
	again.Spec.VolumeDeletionPolicy = v1beta1.DeleteVolumes
	w.recreateWithout(again, controllerClaims...)
	w.pass("orders")
	if w.Exists(controllerClaims[0], &corev1.PersistentVolumeClaim{}) {
		t.Fatal("the controllers begin another cluster")
	}
	if len(w.pods()) > 0 {
		t.Errorf("nobody knows yet which volumes these must have: %v", w.pods())
	}
	if len(w.claimOf(volumeA).OwnerReferences) > 0 {
		t.Error("who deletes the cluster to start over would lose the data")
	}
	if got := w.condition("orders", v1beta1.ConditionSpecAccepted).Message; !strings.Contains(got, "restore the controllers' PVCs") {
		t.Errorf("nobody is told what to do: %s", got)
	}
	for _, claim := range claims {
		w.Must(w.Client.Create(w, claim))
	}
	w.pass("orders")
	if pod := w.pod("orders-0"); desired.ClusterIDOf(pod) != desired.ClusterIDOf(w.pod("orders-102")) {
		t.Error("the restored controller belongs to another cluster")
	}
}

// A backup is restored only where there is no Secret.
func TestClusterThatAwaitsItsBackupMakesNoAuthority(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.orders()
	kc.Spec.Stopped = true
	w.create(kc)
	w.pass("orders")
	if w.Exists("orders-ca", &corev1.Secret{}) {
		t.Error("the CA that clients trust cannot be restored")
	}
}

// A broker whose spec is refused is rebuilt, too. Its ConfigMap then names the former claim, and a copy of the new one must not count.
func TestRebuiltBrokerDoesNotGetACopy(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.edit("orders", configOf(102, "min.insync.replicas", "2"))
	w.loseMachine()
	w.pass("orders")
	w.Clock.Step(2 * rebuild.WorkerTimeout)
	for range 4 {
		w.pass("orders")
	}
	w.play()
	w.pass("orders")
	claim := testenv.Get(w.World, claim102+"-2", &corev1.PersistentVolumeClaim{})
	for _, name := range []string{"backup-" + claim.Name, claim102 + "-1st-backup", claim102 + "-1231", claim102 + "-1"} {
		w.Must(w.Client.Create(w, &corev1.PersistentVolumeClaim{
			ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: name, Labels: claim.Labels, Annotations: claim.Annotations},
			Spec:       corev1.PersistentVolumeClaimSpec{AccessModes: claim.Spec.AccessModes, Resources: claim.Spec.Resources},
		}))
	}
	w.remove(w.pod("orders-102"))
	w.pass("orders")
	if !isMounted(w.pod("orders-102"), claim.Name) {
		t.Error("it does not come back on its own claim")
	}
}

// Until Kafka misses it, the other replica can stop and leave it as the last one in sync.
func TestNoBlankClaimWhileKafkaCountsTheBroker(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 1, []int32{102, 100})
	w.Must(w.Client.Delete(w, w.claimOf(volumeA)))
	w.remove(w.pod("orders-102"))
	w.finishClaims()
	if w.pass("orders"); w.Exists(claim102, &corev1.PersistentVolumeClaim{}) {
		t.Fatal("a broker that counts as in sync gets a blank volume")
	}
	w.kafka.Crash(102)
	if w.pass("orders"); !w.Exists(claim102, &corev1.PersistentVolumeClaim{}) {
		t.Errorf("the broker does not come back: %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

// withTwoVolumes has brokers with the volumes a and b, and a topic on the brokers 102 and 100.
func withTwoVolumes(t *testing.T) *world {
	w := newWorld(t)
	kc := w.orders()
	kc.Spec.NodeGroups[1].Volumes = append(kc.Spec.NodeGroups[1].Volumes, volumeOf("b", "10Gi"))
	kc.Spec.NodeGroups[1].MetadataVolume = volumeA
	w.start(kc)
	w.kafka.AddTopic("payments", 2, []int32{102, 100})
	return w
}

func (w *world) leaveAloneInSync() {
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{102} })
}

func onlyVolumeA(spec *v1beta1.KafkaClusterSpec) {
	spec.NodeGroups[1].Volumes = spec.NodeGroups[1].Volumes[:1]
}

// loseVolumeB ends broker 102 and one of its claims.
func (w *world) loseVolumeB() {
	w.Helper()
	w.Must(w.Client.Delete(w, w.claimOf("b")))
	w.remove(w.pod("orders-102"))
	w.kafka.Crash(102)
	w.finishClaims()
	w.passUntilIdle("orders")
	w.passUntilIdle("orders")
}

func (w *world) startsWithoutB() bool {
	pod := &corev1.Pod{}
	return w.Exists("orders-102", pod) && desired.ClaimOf(pod, "b") == ""
}

// The topic is below min.insync.replicas until the broker is back. Only the guard keeps it from leading with an empty log.
func TestBrokerStartsWithoutALostVolumeThatLeaves(t *testing.T) {
	t.Parallel()
	for leaving, change := range map[string]func(*v1beta1.KafkaClusterSpec){"volume": onlyVolumeA, "node": dropNode(102)} {
		t.Run(leaving, func(t *testing.T) {
			t.Parallel()
			w := withTwoVolumes(t)
			w.edit("orders", change)
			if w.loseVolumeB(); !w.startsWithoutB() || !desired.IsGuarded(w.pod("orders-102")) {
				t.Errorf("the broker does not start, or has no guard: %+v", w.Cluster("orders").Status.BlockedBy)
			}
		})
	}
}

func TestConfigMapIsDeletedWhileAClaimTerminates(t *testing.T) {
	t.Parallel()
	w := withTwoVolumes(t)
	w.leaveAloneInSync()
	w.edit("orders", onlyVolumeA)
	w.pass("orders")
	w.Must(w.Client.Delete(w, w.claimOf("b")))
	w.Must(w.Client.Delete(w, testenv.Get(w.World, "orders-102", &corev1.ConfigMap{})))
	w.remove(w.pod("orders-102"))
	w.kafka.Crash(102)
	if w.repair(); w.startsWithoutB() {
		t.Error("the broker starts without the volume")
	}
	w.finishClaims()
	if w.passUntilIdle("orders"); w.startsWithoutB() {
		t.Error("the broker starts without the volume when its claim is gone")
	}
}

// restoredFrom is a claim as a person makes it again from its manifest. It is not bound yet.
func restoredFrom(lost *corev1.PersistentVolumeClaim) *corev1.PersistentVolumeClaim {
	claim := &corev1.PersistentVolumeClaim{Spec: lost.Spec}
	claim.Namespace, claim.Name, claim.Labels, claim.Annotations, claim.Spec.VolumeName = lost.Namespace, lost.Name, lost.Labels, lost.Annotations, ""
	return claim
}

func TestRestoredClaimThatLeavesBeforeItIsBound(t *testing.T) {
	t.Parallel()
	w := withTwoVolumes(t)
	w.leaveAloneInSync()
	b := restoredFrom(w.claimOf("b"))
	w.edit("orders", onlyVolumeA)
	w.loseVolumeB()
	w.Must(w.Client.Create(w, b))
	w.passUntilIdle("orders")
	w.unschedulable("orders-102")
	for range 3 {
		w.pass("orders")
	}
	if w.startsWithoutB() {
		t.Error("the broker starts without the volume")
	}
}

func TestRestoredClaimOfAnotherNameIsDeletedAgain(t *testing.T) {
	t.Parallel()
	w := withTwoVolumes(t)
	w.leaveAloneInSync()
	b := restoredFrom(w.claimOf("b"))
	b.Name, b.Finalizers = b.Name+"-restored", []string{"example.com/slow"}
	w.edit("orders", onlyVolumeA)
	w.Must(w.Client.Delete(w, w.claimOf("b")))
	w.remove(w.pod("orders-102"))
	w.kafka.Crash(102)
	w.pass("orders")
	w.unschedulable("orders-102")
	w.finishClaims()
	w.passUntilIdle("orders")
	w.Must(w.Client.Create(w, b))
	w.Must(w.Client.Delete(w, b))
	for range 3 {
		w.pass("orders")
	}
	if w.startsWithoutB() {
		t.Error("the broker starts without the volume")
	}
}

// The Node is deleted and its kubelet is dead, but the broker runs on.
func TestRebuildWaitsQuietlyForABrokerThatRunsOn(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 1, []int32{102, 100})
	w.localVolume(corev1.LabelHostname, w.Namespace+"-gone")
	w.remove(w.pod("orders-102"))
	w.pass("orders")
	w.unschedulable("orders-102")
	w.pass("orders")
	w.Clock.Step(2 * rebuild.WorkerTimeout)
	w.pass("orders")
	w.pass("orders")
	before := len(w.Writes)
	if w.pass("orders"); len(w.Writes) > before {
		t.Errorf("every pass writes, and starts the next one: %v", w.Writes[before:])
	}
	if b := w.blockedBy("rebuild of broker 102"); !strings.Contains(b.Message, "shut down the worker node") {
		t.Errorf("nobody is told what to do: %s", b.Message)
	}
}

package kafkacluster_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/kafkacluster"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/testenv"
)

func (w *world) setStopped(id int32, isStopped bool) {
	w.Helper()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { harness.OwnEntry(spec, id).Stopped = isStopped })
}

func (w *world) requestStop(name string, stop v1beta1.StopNodes) *v1beta1.KafkaAdjustment {
	w.Helper()
	a := &v1beta1.KafkaAdjustment{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: w.Namespace, Annotations: map[string]string{v1beta1.AnnotationRequestedBy: "oncall"}}}
	a.Spec.ClusterRef.Name, a.Spec.Stop, a.Spec.Approved = "orders", &stop, true
	w.Must(w.Client.Create(w, a))
	return a
}

func (w *world) requireWithoutPod(want ...int32) {
	w.Helper()
	got := slices.DeleteFunc([]int32{0, 1, 2, 100, 101, 102}, func(id int32) bool { return !w.IsStopped(fmt.Sprint("orders-", id)) })
	if !slices.Equal(got, want) {
		w.Fatalf("%v have no Pod, want %v:\n%s", got, want, w.Waits())
	}
}

func (w *world) requireMessage(parts ...string) {
	w.Helper()
	for _, part := range parts {
		if got := w.Cluster("orders").Status.Summary.Message; !strings.Contains(got, part) {
			w.Errorf("MESSAGE is %q, want %q in it", got, part)
		}
	}
}

func newWorldWithStoppedBroker(t *testing.T) *world {
	t.Parallel()
	w := newWorld(t)
	w.StartWithTopic(2, 101, 100, 102)
	w.PlayVolumes()
	w.setStopped(101, true)
	w.Cycles(3)
	w.requireWithoutPod(101)
	return w
}

func TestAStoppedBrokerStaysStoppedUntilItIsStarted(t *testing.T) {
	w := newWorldWithStoppedBroker(t)
	message := "broker 101 is stopped by spec.nodes[101].stopped since " + w.Clock.Now().UTC().Format(time.RFC3339)
	w.Clock.Step(24 * time.Hour)
	w.RestartManager()
	w.Cycles(3)
	w.requireWithoutPod(101)
	w.requireSummary(metav1.ConditionTrue, "2/3", message)
	if phase, again := w.NodeStatus("orders", 101).Phase, w.Pass("orders").RequeueAfter; phase != v1beta1.NodeStopped || w.Waits() != "" || again < time.Minute {
		t.Errorf("it is %s, the next pass follows after %s, and it waits for %s", phase, again, w.Waits())
	}
	if got := testenv.Scrape(t, w.Namespace, `koperator_cluster_nodes.*"Stopped".* 1$`); len(got) != 1 || !w.Exists("orders-101-a", &corev1.PersistentVolumeClaim{}) {
		t.Errorf("its PVC is gone, or the metric is %q", got)
	}
	w.setStopped(101, false)
	w.Cycles(4)
	w.requireWithoutPod()
	w.requireSummary(metav1.ConditionTrue, "3/3", "")
	config := testenv.Get(w.World, "orders-101", &corev1.ConfigMap{})
	if w.Elections() == 0 || config.Annotations[inventory.AnnotationStopAllowed] != "" {
		t.Errorf("%d elections, and the annotations %v", w.Elections(), config.Annotations)
	}
}

func TestAStopThatWaitsKeepsItsNodeInService(t *testing.T) {
	w := newWorldWithStoppedBroker(t)
	w.setStopped(102, true)
	w.Cycles(2)
	w.requireMessage("stop of broker 102: payments-0", "(stopped: 101)")
	w.Replace("orders-102")
	w.requireWithoutPod(101)
	w.setStopped(101, false)
	w.Cycles(5)
	w.requireWithoutPod(102)
}

func TestAnAdjustmentStopsAllItsNodesOrNone(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartWithTopic(2, 100, 101, 102)
	w.HoldLease("a-rebalance")
	tooMany := w.requestStop("too-many", v1beta1.StopNodes{Nodes: []int32{1, 2, 100}})
	w.MustStop("")
	w.requireMessage("only 1 of 3 voters")
	w.Must(w.Client.Delete(w, tooMany))
	zone := w.requestStop("zone", v1beta1.StopNodes{Nodes: []int32{1, 101}, Duration: &metav1.Duration{Duration: 2 * time.Hour}})
	zone.Annotations[v1beta1.AnnotationInEffectSince] = "2030-01-01T10:00:00Z"
	w.Must(w.Client.Update(w, zone))
	w.MustStop("orders-1 orders-101")
	if phase := w.NodeStatus("orders", 1).Phase; phase != v1beta1.NodeStopping {
		t.Errorf("node 1 is %s", phase)
	}
	w.Cycles(2)
	w.requireMessage(`nodes 1, 101 are stopped by user "oncall" (KafkaAdjustment zone) since `, " until 2030-01-01T12:00:00Z")
}

func TestATimedStopEndsWithoutCruiseControlManager(t *testing.T) {
	for name, isRecorded := range map[string]bool{"it fails during the stop": true, "it has never seen the stop": false} {
		t.Run(name, func(t *testing.T) {
			w := newWorldWithSpareReplicas(t)
			a := w.requestStop("repair", v1beta1.StopNodes{Nodes: []int32{101}, Duration: &metav1.Duration{Duration: time.Hour}})
			end := a.CreationTimestamp.Add(time.Hour)
			if isRecorded {
				a.Annotations[v1beta1.AnnotationInEffectSince] = a.CreationTimestamp.Add(time.Minute).UTC().Format(time.RFC3339)
				w.Must(w.Client.Update(w, a))
				end = end.Add(time.Minute)
			}
			w.Cycles(3)
			w.Clock.SetTime(end.Add(-time.Second))
			w.Cycles(1)
			w.requireWithoutPod(101)
			result, err := w.Reconciler.Repair(w, ctrl.Request{NamespacedName: w.Key("orders")})
			w.Must(err)
			if result.RequeueAfter != time.Second {
				t.Errorf("the next repair follows after %s", result.RequeueAfter)
			}
			w.Clock.SetTime(end)
			w.Repair()
			w.requireWithoutPod()
			w.Cycles(4)
			w.requireSummary(metav1.ConditionTrue, "3/3", "")
			kc, err := reconcile.ReadCluster(w, w.Client, w.Key("orders"))
			w.Must(err)
			if !cluster.IsObserved(kc) {
				t.Error("the other components take the status for outdated")
			}
		})
	}
}

func TestAnUnprotectedPartitionNeedsConsentToAStop(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartWithTopic(1, 101)
	w.setStopped(101, true)
	w.MustStop("")
	w.requireMessage("kubectl koperator stop orders 101 -n " + w.Namespace + " --allow-unprotected")
	w.requestStop("consent", v1beta1.StopNodes{Nodes: []int32{101}, AllowUnprotectedPartitions: true})
	w.Cycles(3)
	w.requireMessage("1 partition is offline: broker 101: it is stopped by ")
}

func TestThePreviewOfAStopAgreesWithTheManager(t *testing.T) {
	t.Parallel()
	all := []int32{100, 101, 102}
	for name, c := range map[string]struct {
		nodes, replicas, isr []int32
		minISR               int
		allows               bool
		left, waits          string
	}{
		"a replica to spare":   {nodes: all[:1], replicas: all, isr: all, minISR: 1, left: "payments-0, stay writable, and can"},
		"none to spare":        {nodes: all[:1], replicas: all, isr: all, minISR: 2, left: "payments-0, stay writable, but cannot"},
		"on other brokers":     {nodes: all[:1], replicas: all[1:], isr: all[1:], minISR: 2, left: "no partition loses"},
		"another is behind":    {nodes: all[:1], replicas: all, isr: all[:2], minISR: 2, left: "payments-0, would fall", waits: "min.insync.replicas is 2"},
		"unprotected":          {nodes: all[:1], replicas: all[:2], isr: all[:2], minISR: 2, left: "payments-0, have no more", waits: "--allow-unprotected"},
		"unprotected, allowed": {nodes: all[:1], replicas: all[:2], isr: all[:2], minISR: 2, allows: true, left: "payments-0, have no more"},
		"the only whole copy":  {nodes: all[:1], replicas: all[:2], isr: all[:1], minISR: 2, allows: true, left: "payments-0, would fall", waits: "would keep 0 of"},
		"two controllers":      {nodes: []int32{1, 2}, replicas: all, isr: all, minISR: 2, left: "no partition loses", waits: "not a majority"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.StartWithTopic(c.minISR, c.replicas...)
			w.Kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = c.isr })
			request := v1beta1.StopRequest{Nodes: c.nodes, AllowsUnprotected: c.allows}
			lines, err := kafkacluster.PreviewStop(w, w.Client, w.Clock, w.Cluster("orders"), w.Kafka, request)
			w.Must(err)
			left, waits, _ := strings.Cut(strings.Join(lines, "\n"), "the stop waits: ")
			if !strings.Contains(left, c.left) || !strings.Contains(waits, c.waits) || (waits == "") != (c.waits == "") {
				t.Errorf("the preview is %q, want %q and %q", lines, c.left, c.waits)
			}

			w.requestStop("repair", v1beta1.StopNodes{Nodes: c.nodes, AllowUnprotectedPartitions: c.allows})
			isStopped := len(w.PassUntilStopped()) > 0
			if isStopped != (waits == "") || !strings.Contains(w.Waits(), waits) {
				t.Errorf("the preview waits for %q, and the manager for %q", waits, w.Waits())
			}
		})
	}
}

func TestAStopIsCheckedAgainAtTheGate(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartWithTopic(2, 100, 101, 102)
	w.setStopped(101, true)
	w.AfterFirstLook(func() { w.Kafka.Crash(102) })
	w.MustStop("")
	w.Remove(w.Pod("orders-101"))
	w.Repair()
	w.requireWithoutPod()
}

func TestAStaleConfigMapStartsNoStoppedNode(t *testing.T) {
	w := newWorldWithStoppedBroker(t)
	w.Intercept(interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
		err := c.List(ctx, list, opts...)
		if configs, ok := list.(*corev1.ConfigMapList); ok {
			for i := range configs.Items {
				configs.Items[i] = *configs.Items[i].DeepCopy()
				configs.Items[i].ResourceVersion = "1"
				delete(configs.Items[i].Annotations, inventory.AnnotationStopAllowed)
			}
		}
		return err
	}})
	w.Repair()
	w.requireWithoutPod(101)
}

func TestAStoppedNodeIsNeitherRebuiltNorStartedWithoutItsObjects(t *testing.T) {
	w := newWorldWithStoppedBroker(t)
	w.Must(w.Client.Delete(w, testenv.Get(w.World, "orders-101-a", &corev1.PersistentVolumeClaim{})))
	w.Cycles(3)
	w.Must(w.Client.Delete(w, testenv.Get(w.World, "orders-101", &corev1.ConfigMap{})))
	w.Cycles(3)
	w.requireWithoutPod(101)
	if told := w.Told("Rebuilding"); len(told) > 0 {
		t.Errorf("the Events are %q", told)
	}
	w.setStopped(101, false)
	w.Cycles(6)
	w.requireWithoutPod()
}

func TestAnUpgradeNamesTheStoppedBroker(t *testing.T) {
	w := newWorldWithStoppedBroker(t)
	w.Kafka.Edit(func(s *kafkafake.State) { s.MetadataVersion = kafka.MetadataVersionOf("4.2") })
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Version, spec.MetadataVersion = "4.3.2", "4.3" })
	w.Cycles(20)
	w.requireMessage("restart of broker 100", "(stopped: 101)", "; broker 101 is stopped by spec.nodes[101].stopped since")
	w.Kafka.Edit(func(s *kafkafake.State) { s.Partitions = nil })
	w.Cycles(20)
	w.MustReport("upgrade of metadata.version: Stopped: broker 101 is stopped")
	if slices.ContainsFunc(w.Kafka.Changes(), isUpgrade) {
		t.Fatal("metadata.version was raised")
	}
	w.setStopped(101, false)
	w.Cycles(10)
	if !slices.ContainsFunc(w.Kafka.Changes(), isUpgrade) || w.NodeStatus("orders", 101).Version != "4.3.2" {
		t.Errorf("the upgrade has not ended: %s", w.Waits())
	}
}

func TestAStopSurvivesEveryCrash(t *testing.T) {
	testenv.AtEveryCrash(t, func(t *testing.T, crash *testenv.Crash) string {
		w := newWorld(t)
		w.StartWithTopic(2, 100, 101, 102)
		w.PlayVolumes()
		w.Cycles(2)
		before := w.Pods()
		w.Crash = crash
		w.RestartManager()
		w.requestStop("zone", v1beta1.StopNodes{Nodes: []int32{1, 101}})
		for range 5 {
			w.Cycle()
			if replaced := w.Replaced(before); len(replaced) > 0 {
				t.Fatalf("%v have new Pods", replaced)
			}
		}
		w.requireWithoutPod(1, 101)
		return w.Cluster("orders").Status.Summary.Brokers
	})
}

func TestASlowBrokerIsInTheMessage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartWithTopic(1, 101)
	w.Reconciler.SlowBrokers = func(types.NamespacedName) map[int32]string { return map[int32]string{101: "check its disk"} }
	w.PassUntilIdle("orders")
	w.requireMessage("broker 101: it is slow", "check its disk", "run kubectl koperator stop orders 101 -n "+w.Namespace)
	w.requireWithoutPod()
	w.setStopped(101, true)
	w.PassUntilIdle("orders")
	w.requireMessage("stop of broker 101: payments-0")
}

// newWorldWithSpareReplicas can restart brokers while one is stopped.
func newWorldWithSpareReplicas(t *testing.T) *world {
	t.Parallel()
	w := newWorld(t)
	w.StartWithTopic(1, 101, 100, 102)
	w.PlayVolumes()
	return w
}

func (w *world) stopByAdjustment(id int32) *v1beta1.KafkaAdjustment {
	w.Helper()
	a := w.requestStop("sick", v1beta1.StopNodes{Nodes: []int32{id}})
	w.Cycles(3)
	w.requireWithoutPod(id)
	return a
}

func TestAStoppedCanaryBlocksOnlyAChangeThatItRan(t *testing.T) {
	for name, hasRun := range map[string]bool{"before its next Pod": false, "after it has crashed": true} {
		t.Run(name, func(t *testing.T) {
			w := newWorldWithSpareReplicas(t)
			w.Edit("orders", harness.ChangeBrokers)
			canary := w.PassUntilStopped()[0]
			w.StopInKafka(canary)
			if hasRun {
				w.Remove(w.Pod(canary))
				w.Repair()
				w.CrashLoop(w.Pod(canary))
			}
			w.stopByAdjustment(harness.IDOf(canary))
			w.Clock.Step(time.Hour)
			w.Cycles(10)
			if strings.Contains(w.Waits(), "FirstFailed") != hasRun {
				t.Errorf("the waits are %q", w.Waits())
			}
		})
	}
}

func TestAStoppedBrokerStartsWithWhatTheOthersHave(t *testing.T) {
	for name, policy := range map[string]v1beta1.RolloutPolicy{"they have restarted": v1beta1.RolloutAutomatic, "they wait for approval": v1beta1.RolloutManual} {
		t.Run(name, func(t *testing.T) {
			w := newWorldWithSpareReplicas(t)
			a := w.stopByAdjustment(101)
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
				spec.Version, spec.Rollout = "4.3.2", &v1beta1.Rollout{Policy: policy}
				spec.Listeners = append(spec.Listeners, v1beta1.Listener{Name: "apps", Port: 9098})
			})
			w.Cycles(25)
			w.Must(w.Client.Delete(w, a))
			_, err := w.Reconciler.Change(w, ctrl.Request{NamespacedName: w.Key("orders")}) // it can come before repair
			w.Must(err)
			w.Cycles(3)
			if mine, theirs := w.File("orders-101")["listeners"], w.File("orders-100")["listeners"]; mine != theirs {
				t.Errorf("broker 101 has %s, and broker 100 has %s", mine, theirs)
			}
		})
	}
}

func TestAStoppedRackCanBeNamedWhileKafkaIsDown(t *testing.T) {
	w := newWorldWithSpareReplicas(t)
	w.stopByAdjustment(101)
	w.Kafka.Edit(func(s *kafkafake.State) { s.Brokers[101] = kafka.Broker{ID: 101, Fenced: true, Rack: "b"} })
	w.Cycles(2)
	w.Kafka.SetDown(true)
	w.Pass("orders")
	if _, err := cluster.BrokersInRack(w.Cluster("orders"), "b"); err != nil {
		t.Error(err)
	}
}

package kafkacluster_test

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/kafkacluster"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/serverproperties"
	"koperator.dev/koperator/internal/testenv"
)

const retentionTime = "log.retention.ms"

func dropConfig(spec *v1beta1.KafkaClusterSpec) { spec.Config = nil }

// requireValue checks what brokers run with, and what they would start with.
func (w *world) requireValue(key, want string, ids ...int32) {
	w.Helper()
	for _, id := range ids {
		running := w.runsWith(id, key)
		next := serverproperties.AtStart(key, w.File(fmt.Sprint("orders-", id)))
		if running != want || next != want {
			w.Fatalf("broker %d runs with %s=%q and would start with %q, want %q", id, key, running, next, want)
		}
	}
}

func (w *world) headline() string { return w.Cluster("orders").Status.Summary.Message }

func (w *world) requireHeadline(text string) {
	w.Helper()
	if got := w.headline(); !strings.Contains(got, text) {
		w.Fatalf("the message is %q, want %q", got, text)
	}
}

// forgetRetention leaves the PVCs as a release without that record had them.
func (w *world) forgetRetention() {
	w.Helper()
	for _, name := range []string{"orders-0", "orders-1", "orders-2"} {
		pvc := testenv.Get(w.World, desired.ClaimOf(w.Pod(name), "metadata"), &corev1.PersistentVolumeClaim{})
		delete(pvc.Annotations, cluster.AnnotationRetention)
		w.Must(w.Client.Update(w, pvc))
	}
	w.RestartManager()
}

func TestDroppedRetentionStays(t *testing.T) {
	t.Parallel()
	for key, value := range map[string]string{retentionTime: "3600000000", "log.retention.hours": "1000"} {
		t.Run(key, func(t *testing.T) {
			t.Parallel()
			const kept = "3600000000"
			advice := fmt.Sprintf("add %s: %q to spec.config", key, value)
			w := newWorld(t)
			kc := w.Orders()
			harness.SetConfig(key, value)(&kc.Spec)
			w.Start(kc)
			edited := w.Cluster("orders")
			dropConfig(&edited.Spec)
			preview, err := kafkacluster.PreviewOf(w, w.Client, w.Clock, edited)
			w.Must(err)
			if got := fmt.Sprint(preview); !strings.Contains(got, advice) || strings.Count(got, "log.retention") != 1 {
				t.Errorf("the preview is %s", got)
			}

			w.Edit("orders", dropConfig)
			if replaced := w.replacedWithin(3); replaced != "" {
				t.Errorf("%s restarted", replaced)
			}
			w.requireValue(retentionTime, kept, 100, 101, 102)
			w.DropStatus("orders")
			w.RestartManager()
			w.Replace("orders-101")
			w.Edit("orders", harness.AddNodes(1, 103))
			w.Cycles(6)
			w.requireValue(retentionTime, kept, 101, 103)
			w.requireHeadline(advice)

			w.Edit("orders", harness.SetConfig(retentionTime, "1000"))
			w.PassUntilIdle("orders")
			if got := w.runsWith(101, retentionTime); got != "1000" || strings.Contains(w.headline(), "to spec.config") {
				t.Errorf("with an explicit value, the broker runs with %s: %s", got, w.headline())
			}
		})
	}
}

func TestRetentionOutlivesItsKafkaCluster(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	harness.SetConfig("log.retention.hours", "-1")(&kc.Spec)
	w.Must(w.Client.Delete(w, w.Start(kc)))
	for name := range w.Pods() {
		w.Remove(w.Pod(name))
	}
	w.Pass("orders")
	w.CollectGarbage()
	w.Create(w.Orders())
	w.Repair()
	if got := w.File("orders-100")["log.retention.hours"]; got != "-1" {
		t.Errorf("the broker starts with %q", got)
	}
}

func TestPolicyThatNeverTookEffectIsNotKept(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Config = v1beta1.Config{cleanupPolicy: "compact"}
		spec.Paused = true
	})
	w.PassUntilIdle("orders")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		dropConfig(spec)
		spec.Paused = false
	})
	w.PassUntilIdle("orders")
	w.requireValue(cleanupPolicy, "delete", 100)
}

func TestRetentionOfARunningClusterIsRecorded(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", harness.ConfigOf(101, retentionTime, "-1"))
	w.PassUntilIdle("orders")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Nodes = nil })
	w.PassUntilIdle("orders")
	w.requireValue(retentionTime, "-1", 101)
	w.requireHeadline(`add log.retention.ms: "-1" to spec.nodes[101].config`)
}

// The line leaves the spec before this release has seen it.
func TestRetentionWithoutARecordStays(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.NodeGroups[1].Config = v1beta1.Config{"log.retention.hours": "-1"}
	w.Start(kc)
	w.HoldLease("move-data")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Config = v1beta1.Config{cleanupPolicy: "compact", "num.partitions": "3"} // the files wait for a restart
	})
	w.PassUntilIdle("orders")
	w.forgetRetention()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		dropConfig(spec)
		spec.NodeGroups[1].Config = nil
	})
	w.PassUntilIdle("orders")
	w.requireValue(cleanupPolicy, "compact", 100)
	w.requireHeadline(`add log.cleanup.policy: "compact" to spec.config`)
	if got := w.Condition("orders", v1beta1.ConditionSpecAccepted).Message; !strings.Contains(got, `log.retention.hours: "-1" to spec.nodeGroups[`) {
		t.Errorf("the group's line is not kept: %s", got)
	}
}

func TestStoredMisspellingIsReportedAndBlocksNothing(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.Config = v1beta1.Config{"log.retetnion.days": "30"}
	w.Start(kc)
	w.requireHeadline("log.retetnion.days: Kafka ignores it: use log.retention.ms, in milliseconds")
	if ready := w.Condition("orders", v1beta1.ConditionReady); ready.Status != metav1.ConditionTrue {
		t.Errorf("not ready: %s", ready.Message)
	}
}

func TestAdoptionDeletesNothingUntilItIsTold(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.previous()
	dropConfig(&kc.Spec)
	finalize(&kc.Spec)
	w.adopt(kc)
	isFinalized := func() bool {
		w.PassAndPlay(4)
		features, err := w.Kafka.Features(w)
		w.Must(err)
		return features[kafka.FeatureKRaft].Finalized > 0
	}
	if isFinalized() {
		t.Fatal("finalized without a retention")
	}
	w.requireValue(retentionTime, "-1", 100, 101, 102)
	w.requireValue(cleanupPolicy, "", 100, 101, 102)
	w.requireHeadline("copy log.cleanup.policy and log.retention.ms from the previous cluster")
	if _, isSet := w.DynamicConfig(kafka.ClusterWide)[retentionTime]; isSet {
		t.Error("Kafka would keep the value after a revert")
	}

	w.Edit("orders", harness.SetConfig(retentionTime, "1000"))
	if isFinalized() {
		t.Fatal("finalized without a cleanup policy")
	}
	w.requireValue(cleanupPolicy, "", 100)
	w.requireHeadline("copy log.cleanup.policy from")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Config[cleanupPolicy] = "delete" })
	if !isFinalized() || w.runsWith(100, cleanupPolicy) != "delete" {
		t.Errorf("the adoption still waits: %s", w.headline())
	}
}

func TestAdoptionWithoutARecord(t *testing.T) {
	t.Parallel()
	for want, isFinalized := range map[string]bool{"-1 delete": false, "604800000 delete": true} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			kc := w.previous()
			kc.Spec.Config = v1beta1.Config{retentionTime: "604800000", cleanupPolicy: "delete"}
			w.adopt(kc)
			w.HoldLease("move-data")
			w.Edit("orders", dropConfig) // these are the defaults, so they go
			w.PassUntilIdle("orders")
			w.forgetRetention()
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Adoption.Finalized = isFinalized })
			w.PassUntilIdle("orders")
			if got := w.runsWith(100, retentionTime) + " " + w.runsWith(100, cleanupPolicy); got != want {
				t.Errorf("the broker runs with %q", got)
			}
			if reason := w.NodeStatus("orders", 100).RestartReason; strings.Contains(reason, "log.") {
				t.Errorf("it restarts: %s", reason)
			}
		})
	}
}

// An earlier release has replaced the policy in Kafka, and the files still await a restart.
func TestPolicyOfAnOutdatedFileIsNotKept(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	harness.SetConfig(cleanupPolicy, "compact")(&kc.Spec)
	w.Start(kc)
	w.HoldLease("move-data")
	for _, config := range []v1beta1.Config{{"num.partitions": "3", cleanupPolicy: "delete"}, {"num.partitions": "3"}} {
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Config = config })
		w.PassUntilIdle("orders")
	}
	w.forgetRetention()
	w.PassUntilIdle("orders")
	if got := w.runsWith(100, cleanupPolicy); got != "delete" {
		t.Errorf("the broker runs with %s", got)
	}
}

// A leaving broker has neither the line in its file nor a value of its own.
func TestLeavingBrokerKeepsTheRetention(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartWithTopic(1, 102, 100, 101)
	w.Edit("orders", harness.DropNode(102))
	w.Cycles(2)
	w.Edit("orders", harness.SetConfig(retentionTime, "-1"))
	w.Cycles(2)
	w.Edit("orders", harness.SetConfig("log.retention.hours", "2160"))
	w.Cycles(4)
	if got := w.runsWith(102, retentionTime); got != "-1" {
		t.Errorf("the leaving broker runs with %s", got)
	}
}

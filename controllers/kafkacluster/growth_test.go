package kafkacluster_test

import (
	"slices"
	"strings"
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/growth"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
)

const offsetsTopic = "__consumer_offsets"

// startWithBrokers starts a cluster with only these brokers.
func (w *world) startWithBrokers(ids ...int32) {
	w.Helper()
	kc := w.Orders()
	kc.Spec.NodeGroups[1].IDs = ids
	w.Create(kc)
	w.Pass("orders")
	w.Pass("orders")
	w.Play()
	w.Kafka.AddBrokers(ids...)
	w.Kafka.AddVoters(0, 1, 2)
	w.PassUntilIdle("orders")
}

func (w *world) addBrokers(ids ...int32) {
	w.Helper()
	w.Edit("orders", harness.AddNodes(1, ids...))
	w.Cycles(3)
	w.Kafka.AddBrokers(ids...)
	for range 10 { // the default replication factor restarts every node
		w.Cycles(3)
		w.PassElections()
	}
}

// forgetReachedFactor leaves the cluster as v0.8.0 stored it.
func (w *world) forgetReachedFactor() {
	w.Helper()
	w.Strip(cluster.AnnotationReachedFactor)
	w.RestartManager()
}

func (w *world) expectDurability(flush, minISR, message string) {
	w.Helper()
	config := w.DynamicConfig(kafka.ClusterWide)
	if got := config[growth.FlushInterval]; got != flush {
		w.Errorf("%s is %q, want %q", growth.FlushInterval, got, flush)
	}
	if got := config[kafka.MinInSyncReplicas]; got != minISR {
		w.Errorf("min.insync.replicas is %q, want %q", got, minISR)
	}
	got := w.Cluster("orders").Status.Summary.Message
	isUnexpected := message == "" && strings.Contains(got, kafka.MinInSyncReplicas)
	if isUnexpected || !strings.Contains(got, message) {
		w.Errorf("MESSAGE is %q, want %q", got, message)
	}
}

// giveThreeReplicas plays cruisecontrol-manager.
func (w *world) giveThreeReplicas() {
	w.Kafka.Edit(func(s *kafkafake.State) {
		for i := range s.Partitions {
			s.Partitions[i].Replicas, s.Partitions[i].ISR = []int32{100, 101, 102}, []int32{100, 101, 102}
		}
	})
}

func TestThreeBrokersMeanThreeCopiesAfterOne(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startWithBrokers(100)
	w.Kafka.AddTopic(offsetsTopic, 1, []int32{100})
	w.expectDurability("1", "1", "")

	w.Edit("orders", harness.AddNodes(1, 101, 102))
	w.Cycles(3)
	w.expectDurability("1", "1", "")

	w.DropStatus("orders")
	w.RestartManager()
	w.Kafka.AddBrokers(101, 102)
	w.Cycles(3)
	w.giveThreeReplicas()
	w.Cycles(30)
	w.expectDurability("", "2", "")

	w.Kafka.ResetCalls()
	w.Pass("orders")
	if slices.ContainsFunc(w.Kafka.Calls(), func(c kafkafake.Call) bool { return c.Method == "DynamicConfig" }) {
		t.Error("an idle pass reads the configuration")
	}
}

func TestMinInSyncReplicasWaitsForTopicsWithTwoReplicas(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startWithBrokers(100, 101)
	w.Kafka.AddTopic("clicks", 1, []int32{100, 101})
	w.addBrokers(102)
	w.expectDurability("", "1", "It becomes 2 once topic clicks has 3 replicas")

	w.giveThreeReplicas()
	w.Cycles(5)
	w.expectDurability("", "2", "")
}

func TestDurabilityFromTheSpecOrToolsStays(t *testing.T) {
	t.Parallel()
	t.Run("spec", func(t *testing.T) {
		t.Parallel()
		w := newWorld(t)
		w.startWithBrokers(100)
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
			spec.Config = v1beta1.Config{growth.FlushInterval: "1", kafka.MinInSyncReplicas: "1"}
		})
		w.addBrokers(101, 102)
		w.expectDurability("1", "1", "")
	})
	t.Run("tools", func(t *testing.T) {
		t.Parallel()
		w := newWorld(t)
		w.startWithBrokers(100)
		w.Must(w.Kafka.AlterDynamicConfig(w, kafka.ClusterWide, map[string]string{growth.FlushInterval: "500"}, nil))
		w.addBrokers(101, 102)
		w.expectDurability("500", "2", "")

		w.Must(w.Kafka.AlterDynamicConfig(w, kafka.ClusterWide, map[string]string{kafka.MinInSyncReplicas: "1"}, nil))
		w.RestartManager()
		w.Cycles(3)
		w.expectDurability("500", "1", `Add "min.insync.replicas: 2" to spec.config`)
	})
}

func TestUpgradeOfAGrownClusterChangesNothingUnasked(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.ReportSpecVolumes()
	w.Must(w.Kafka.AlterDynamicConfig(w, kafka.ClusterWide, map[string]string{kafka.MinInSyncReplicas: "1"}, nil))
	w.Kafka.AddTopic(offsetsTopic, 1, []int32{100})
	w.forgetReachedFactor()
	w.Cycles(5)
	w.expectDurability("", "1", "Koperator adds the replicas")

	w.Edit("orders", harness.SetConfig(kafka.MinInSyncReplicas, "2"))
	w.Cycles(3)
	w.expectDurability("", "2", "Koperator adds the replicas")
}

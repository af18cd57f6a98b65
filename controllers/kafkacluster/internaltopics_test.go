package kafkacluster_test

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster/internal/report"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
)

func TestInternalTopicsOfAGrownCluster(t *testing.T) {
	t.Parallel()
	const offsets, transactions = "__consumer_offsets", "__transaction_state"
	w := newWorld(t)
	w.Started()
	expect := func(reason, message string, minISRs ...string) {
		t.Helper()
		w.Pass("orders")
		w.RestartManager()
		w.DropStatus("orders")
		w.Pass("orders")
		c := meta.FindStatusCondition(w.Cluster("orders").Status.Conditions, v1beta1.ConditionInternalTopicsReplicated)
		if (c == nil) != (reason == "") || c != nil && (c.Reason != reason || !strings.Contains(c.Message, message)) {
			t.Errorf("the condition is %+v, want %q with %q", c, reason, message)
		}
		configs, err := w.Kafka.TopicConfigs(w, []string{offsets, transactions})
		w.Must(err)
		if got := []string{configs[offsets][kafka.MinInSyncReplicas], configs[transactions][kafka.MinInSyncReplicas]}; !slices.Equal(got, minISRs) {
			t.Errorf("min.insync.replicas are %q, want %q", got, minISRs)
		}
	}
	expect("", "", "", "")

	w.forgetReachedFactor()
	w.Kafka.AddTopic(offsets, 2, []int32{100})
	w.Kafka.AddTopic(transactions, 1, []int32{100})
	w.Must(w.Kafka.AlterTopicConfigs(w, map[string]kafka.ConfigChange{transactions: {Set: map[string]string{kafka.MinInSyncReplicas: "1"}}}))
	expect(report.ReasonAddingReplicas, "__consumer_offsets has replication factor 1 instead of 3", "1", "1")

	w.Kafka.Edit(func(s *kafkafake.State) {
		for i := range s.Partitions {
			s.Partitions[i].Replicas, s.Partitions[i].ISR = []int32{100, 101, 102}, []int32{100, 101, 102}
		}
	})
	expect("", "", "", "2")
	w.Kafka.ResetCalls()
	w.Pass("orders")
	if slices.ContainsFunc(w.Kafka.Calls(), func(c kafkafake.Call) bool { return c.Method == "TopicConfigs" }) {
		t.Error("the topics are still read in every pass")
	}
}

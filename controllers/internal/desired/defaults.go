package desired

import (
	"strconv"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/properties"
)

const (
	// smallHeap is the heap below which the log cleaner's default buffer of 128Mi is too large. A broker with a heap of
	// 192Mi runs out of memory with it.
	smallHeap         = 512 << 20
	smallDedupeBuffer = 2 << 20
)

// defaults returns the properties that a production cluster needs and Kafka does not set. The user's config overrides them.
//
// Replication factors follow the number of brokers, so growing to three brokers restarts the nodes once. Package growth does the
// same for what Kafka has already stored.
func defaults(kc *v1beta1.KafkaCluster, node *Node) []properties.Property {
	factor, inSync := replication(kc)
	values := map[string]string{
		"default.replication.factor": factor, // controllers need it too: they resolve it for new topics
		"min.insync.replicas":        inSync,
	}
	if node.IsBroker() {
		values["auto.create.topics.enable"] = "false"
		values["offsets.topic.replication.factor"] = factor
		values["transaction.state.log.replication.factor"] = factor
		values["transaction.state.log.min.isr"] = inSync
		values["share.coordinator.state.topic.replication.factor"] = factor
		values["share.coordinator.state.topic.min.isr"] = inSync
		addLoginPeriods(values, listenersOf(kc, node))
	}
	if node.IsBroker() && node.Heap.Value() < smallHeap {
		values["log.cleaner.dedupe.buffer.size"] = strconv.Itoa(smallDedupeBuffer)
	}
	list := []properties.Property{}
	for key, value := range values {
		list = append(list, own(key, value, "default"))
	}
	if racks := kc.Spec.RackAwareness; racks != nil && racks.FollowerFetching && node.IsBroker() {
		list = append(list, own("replica.selector.class", "org.apache.kafka.common.replica.RackAwareReplicaSelector", "spec.rackAwareness"))
	}
	if HasReporter(kc, node) {
		list = append(list, own(reporterInterval, "60000", reporterOrigin))
	}
	return list
}

// ClusterDefaults returns the dynamic configuration that Kafka always has at cluster level (KIP-966), as in a new
// cluster.
func ClusterDefaults(kc *v1beta1.KafkaCluster) map[string]string {
	_, inSync := replication(kc)
	return map[string]string{"min.insync.replicas": inSync}
}

func replication(kc *v1beta1.KafkaCluster) (factor, inSync string) {
	replicas, minISR := cluster.DefaultReplication(len(cluster.Brokers(kc)))
	return strconv.Itoa(replicas), strconv.Itoa(minISR)
}

package desired

import (
	"slices"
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

// brokerDefaults are what every broker in production needs. Their origins are shown in server.properties.
var brokerDefaults = []properties.Property{
	// Kafka's fixed buffers limit a connection between zones to some tens of MiB/s.
	own("socket.send.buffer.bytes", "-1", "default, so that the kernel sizes the buffer"),
	own("socket.receive.buffer.bytes", "-1", "default, so that the kernel sizes the buffer"),
	own("replica.socket.receive.buffer.bytes", "-1", "default, so that the kernel sizes the buffer"),
	own("socket.listen.backlog.size", "1024", "default, because all clients reconnect at once after a restart"),
	// No more than twice Kafka's defaults: a broker ignores all dynamic properties if one of them more than halves a thread count.
	own("num.replica.fetchers", "2", "default, so that replicas catch up sooner"),
	own("num.recovery.threads.per.data.dir", "4", "default, so that logs are recovered sooner"),
	// Each failed fetch from a dead leader logs a stack trace: 25 KB a second with this value, and 130 with 50 ms.
	own("replica.fetch.backoff.ms", "250", "default, because a follower that learns of an election early pauses writes for this long"),
	// A broker learns only from this timeout that its connection for ISR changes leads to a dead machine. Kafka waits 30 seconds.
	own("controller.socket.timeout.ms", "10000", "default, so that ISRs can change soon after the active controller loses power"),
	// After Kafka's seven days, an idle consumer would skip the records that it has not read, and a stopped sink repeat all others.
	own("offsets.retention.minutes", "525600", "default, so that an idle group keeps its offsets for a year"),
}

// searchTimeout is for brokers without a vote, because nobody tells them of an election. They ask the dead controller and a random one in
// turn, so with Kafka's two seconds, one in ten can take longer than its session. An idle fetch takes half a second.
var searchTimeout = own("controller.quorum.request.timeout.ms", "1000", "default, so that the broker finds a new active controller sooner")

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
	var list []properties.Property
	if node.IsBroker() {
		list = slices.Clone(brokerDefaults)
	}
	if !node.IsController() {
		list = append(list, searchTimeout)
	}
	for key, value := range values {
		list = append(list, own(key, value, "default"))
	}
	if cluster.HasFollowerFetching(kc) && node.IsBroker() {
		list = append(list, own("replica.selector.class", "org.apache.kafka.common.replica.RackAwareReplicaSelector", "default, so that consumers can read in their own rack"))
	}
	if node.SmallestVolume > 0 && node.IsBroker() {
		list = append(list, fittedSegments(node)...)
	}
	if HasReporter(kc, node) {
		list = append(list, own(reporterInterval, "60000", reporterOrigin))
	}
	return list
}

// fittedSegments keeps segments small against the smallest volume, because retention never deletes a partition's open segment.
func fittedSegments(node *Node) []properties.Property {
	const smallest, kafkasDefault = 16 << 20, 1 << 30
	largestBatch, _ := strconv.ParseInt(properties.Values(node.Config)["message.max.bytes"], 10, 32) // Kafka refuses one that exceeds a segment
	size := max(node.SmallestVolume/50/mebibyte*mebibyte, smallest, largestBatch)
	if size >= kafkasDefault {
		return nil
	}
	return []properties.Property{own("log.segment.bytes", strconv.FormatInt(size, 10), "default, so that retention can free a small volume")}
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

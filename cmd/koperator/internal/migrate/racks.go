package migrate

import "koperator.dev/koperator/apis/kafka/v1beta1"

// useFollowerFetching drops Kafka's rack-aware replica selector, which is the default with racks.
func useFollowerFetching(spec *v1beta1.KafkaClusterSpec) {
	const key = "replica.selector.class"
	if spec.RackAwareness != nil && spec.Config[key] == "org.apache.kafka.common.replica.RackAwareReplicaSelector" {
		delete(spec.Config, key)
	}
}

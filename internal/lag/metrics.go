package lag

import "strings"

// Metric is the name of a series.
type Metric string

// The metrics of Kafka Exporter, and Koperator's own.
const (
	TopicPartitions   Metric = "kafka_topic_partitions"
	EndOffset         Metric = "kafka_topic_partition_current_offset"
	StartOffset       Metric = "kafka_topic_partition_oldest_offset"
	Leader            Metric = "kafka_topic_partition_leader"
	LeaderIsPreferred Metric = "kafka_topic_partition_leader_is_preferred"
	Replicas          Metric = "kafka_topic_partition_replicas"
	InSyncReplicas    Metric = "kafka_topic_partition_in_sync_replica"
	UnderReplicated   Metric = "kafka_topic_partition_under_replicated_partition"
	Members           Metric = "kafka_consumergroup_members"
	Committed         Metric = "kafka_consumergroup_current_offset"
	CommittedSum      Metric = "kafka_consumergroup_current_offset_sum"
	Records           Metric = "kafka_consumergroup_lag"
	RecordsSum        Metric = "kafka_consumergroup_lag_sum"

	Seconds       Metric = "koperator_consumer_group_lag_seconds"
	RetentionUsed Metric = "koperator_consumer_group_retention_used_ratio"
	Expired       Metric = "koperator_consumer_group_expired_records"
)

// IsOwn is false for the metrics that Kafka Exporter has too.
func (m Metric) IsOwn() bool { return strings.HasPrefix(string(m), "koperator_") }

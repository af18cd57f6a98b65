package consumerlag

import (
	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/internal/lag"
)

var (
	lagMetric = prometheus.NewDesc("koperator_consumer_group_lag",
		"Records of a topic after the offsets that a consumer group has committed.", []string{"namespace", "name", "group", "topic"}, nil)
	omittedMetric = prometheus.NewDesc("koperator_consumer_group_lag_omitted_series",
		"Pairs of a group and a topic that are left out because of a limit.", []string{"namespace", "name"}, nil)
	completeMetric = prometheus.NewDesc("koperator_consumer_group_lag_complete",
		"1 if Kafka has answered for all groups and topics, 0 if not.", []string{"namespace", "name"}, nil)
)

const (
	brokers    lag.Metric = "kafka_brokers"
	brokerInfo lag.Metric = "kafka_broker_info"
	omitted    lag.Metric = "koperator_consumer_lag_series_over_limit"
)

var descriptions = describe(map[lag.Metric]string{
	brokers:               "Number of brokers that serve.",
	brokerInfo:            "1 for each broker that serves.",
	omitted:               "Series that are left out because of spec.consumerLag.maxSeries.",
	lag.TopicPartitions:   "Number of partitions of a topic.",
	lag.EndOffset:         "High watermark of a partition.",
	lag.StartOffset:       "First offset of a partition that is not deleted.",
	lag.Leader:            "ID of a partition's leader, or -1.",
	lag.LeaderIsPreferred: "1 if a partition's first replica leads it.",
	lag.Replicas:          "Number of replicas of a partition.",
	lag.InSyncReplicas:    "Number of in-sync replicas of a partition.",
	lag.UnderReplicated:   "1 if a replica of a partition is out of sync.",
	lag.Members:           "Number of members of a consumer group.",
	lag.Committed:         "Offset that a consumer group has committed for a partition.",
	lag.CommittedSum:      "Sum of the offsets that a consumer group has committed for a topic.",
	lag.Records:           "Records of a partition that a consumer group has yet to read.",
	lag.RecordsSum:        "Records of a topic that a consumer group has yet to read.",
	lag.Seconds:           "Age of the oldest record of a topic that a consumer group has yet to read.",
	lag.Expired:           "Records of a topic that were deleted before a consumer group read them.",
	lag.RetentionUsed:     "How close a consumer group's unread records are to their deletion, which is due at 1.",
})

func describe(help map[lag.Metric]string) map[lag.Metric]*prometheus.Desc {
	all := map[lag.Metric]*prometheus.Desc{}
	for name, text := range help {
		all[name] = prometheus.NewDesc(string(name), text, nil, nil)
	}
	return all
}

// Describe implements prometheus.Collector.
func (r *Reconciler) Describe(out chan<- *prometheus.Desc) {
	out <- lagMetric
	out <- omittedMetric
	out <- completeMetric
}

// Collect implements prometheus.Collector.
func (r *Reconciler) Collect(out chan<- prometheus.Metric) {
	for key, value := range r.measurements.Range {
		cluster, m := key.(client.ObjectKey), value.(measurement)
		for _, l := range m.lags {
			out <- prometheus.MustNewConstMetric(lagMetric, prometheus.GaugeValue, float64(l.Records), cluster.Namespace, cluster.Name, l.Group, l.Topic)
		}
		complete := 0.0
		if m.isComplete {
			complete = 1
		}
		out <- prometheus.MustNewConstMetric(completeMetric, prometheus.GaugeValue, complete, cluster.Namespace, cluster.Name)
		out <- prometheus.MustNewConstMetric(omittedMetric, prometheus.GaugeValue, float64(m.omitted), cluster.Namespace, cluster.Name)
	}
}

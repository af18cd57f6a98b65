package kafkarestore

import (
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/gauges"
)

var (
	table gauges.Table

	blockedMetric = table.Gauge("koperator_restore_blocked",
		"1 while a KafkaRestore has failed or needs help, and 0 otherwise. name is that of its KafkaCluster.", "namespace", "name", "restore")
)

func init() { metrics.Registry.MustRegister(&table) }

func (s *scope) setMetrics() {
	var series gauges.Series
	for _, r := range s.restores {
		blocked := 0.0
		if meta.IsStatusConditionFalse(r.Status.Conditions, v1beta1.ConditionReady) {
			blocked = 1
		}
		series.Add(blockedMetric, blocked, r.Name)
	}
	table.Set(s.name, series)
}

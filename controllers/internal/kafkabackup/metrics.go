package kafkabackup

import (
	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/gauges"
)

var (
	table gauges.Table

	conditionMetric = table.Gauge("koperator_backup_condition",
		"1 for the status that each condition of a KafkaBackup has, and 0 for the others.", "namespace", "name", "type", "status")
	fromMetric = table.Gauge("koperator_backup_recoverable_from_timestamp_seconds",
		"Time of a KafkaBackup's oldest checkpoint.", "namespace", "name")
	untilMetric = table.Gauge("koperator_backup_recoverable_until_timestamp_seconds",
		"Time of a KafkaBackup's latest checkpoint.", "namespace", "name")
	gapMetric = table.Gauge("koperator_backup_last_gap_timestamp_seconds",
		"When the latest gap in a KafkaBackup's recoverable window was found.", "namespace", "name")
	sizeMetric = table.Gauge("koperator_backup_size_bytes",
		"Size of a KafkaBackup in its destination.", "namespace", "name")
)

func init() { metrics.Registry.MustRegister(&table) }

func seriesOf(status v1beta1.KafkaBackupStatus) (series gauges.Series) {
	series.AddConditions(conditionMetric, status.Conditions)
	series.Add(sizeMetric, float64(status.SizeBytes))
	for gauge, at := range map[*prometheus.Desc]*metav1.Time{fromMetric: status.RecoverableFrom, untilMetric: status.RecoverableUntil, gapMetric: status.LastGap} {
		if at != nil {
			series.Add(gauge, float64(at.Unix()))
		}
	}
	return series
}

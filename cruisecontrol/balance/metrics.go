package balance

import (
	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/reconcile"
)

// Metrics of the leading replica for each KafkaCluster.
var (
	table reconcile.Gauges

	conditionMetric = table.Gauge("koperator_cruisecontrol_condition",
		"1 for the status that the condition CruiseControlReady, DataPlaced or Balanced of a KafkaCluster has, 0 for the others.",
		"namespace", "name", "type", "status")
	restartMetric = table.Gauge("koperator_cruisecontrol_restart_pending",
		"1 while Cruise Control has to restart because of a change and is still busy.",
		"namespace", "name")
	operationsMetric = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "koperator_cruisecontrol_planned_operations_total",
		Help: "Operations that Koperator created or withdrew because a KafkaCluster changed.",
	}, []string{"namespace", "name", "type", "change"})
)

func init() { metrics.Registry.MustRegister(&table, operationsMetric) }

// setMetrics shows our part of status as metrics.
func setMetrics(name types.NamespacedName, own *v1beta1.KafkaClusterStatus, restartPending bool) {
	var series reconcile.Series
	series.AddConditions(conditionMetric, own.Conditions)
	series.Add(restartMetric, reconcile.OneIf(restartPending))
	table.Set(name, series)
}

func countOperation(kc *v1beta1.KafkaCluster, kind v1beta1.OperationType, change string) {
	operationsMetric.WithLabelValues(kc.Namespace, kc.Name, string(kind), change).Inc()
}

func forgetMetrics(name types.NamespacedName) {
	table.Set(name, nil)
	operationsMetric.DeletePartialMatch(prometheus.Labels{"namespace": name.Namespace, "name": name.Name})
}

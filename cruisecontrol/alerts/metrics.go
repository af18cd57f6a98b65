package alerts

import (
	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

var (
	receivedMetric = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "koperator_alerts_received_total",
		Help: "Alerts with a command that were stored, refused or forbidden, or that failed and should be sent again.",
	}, []string{"result"})
	adjustmentsMetric = prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "koperator_adjustments",
		Help: "KafkaAdjustments of a KafkaCluster in each phase.",
	}, []string{"namespace", "name", "phase"})
)

func init() {
	metrics.Registry.MustRegister(receivedMetric, adjustmentsMetric)
	for _, r := range []result{stored, refused, forbidden, failed} {
		receivedMetric.WithLabelValues(string(r)) // without a zero before it, increase() misses the first one
	}
}

func setMetrics(name types.NamespacedName, adjustments []*v1beta1.KafkaAdjustment) {
	if len(adjustments) == 0 {
		adjustmentsMetric.DeletePartialMatch(prometheus.Labels{"namespace": name.Namespace, "name": name.Name})
		return
	}
	counts := map[v1beta1.AdjustmentPhase]float64{}
	for _, a := range adjustments {
		counts[a.Status.Phase]++
	}
	for _, phase := range []v1beta1.AdjustmentPhase{
		v1beta1.AdjustmentProposed, v1beta1.AdjustmentRefused, v1beta1.AdjustmentInEffect,
		v1beta1.AdjustmentSuperseded, v1beta1.AdjustmentWithdrawn, v1beta1.AdjustmentStarted, v1beta1.AdjustmentLifted,
	} {
		adjustmentsMetric.WithLabelValues(name.Namespace, name.Name, string(phase)).Set(counts[phase])
	}
}

package failover

import (
	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/failover/internal/fencing"
)

var fencingsMetric = prometheus.NewCounterVec(prometheus.CounterOpts{
	Name: "koperator_broker_fencings_total",
	Help: "Brokers that this replica has fenced for spec.failover, by evidence: ProcessGone or Silent.",
}, []string{"namespace", "name", "evidence"})

func init() { metrics.Registry.MustRegister(fencingsMetric) }

// initMetrics exports zeros, without which increase() would miss the first fencing.
func initMetrics(name types.NamespacedName) {
	for _, evidence := range []fencing.Evidence{fencing.ProcessGone, fencing.Silent} {
		fencingsMetric.WithLabelValues(name.Namespace, name.Name, string(evidence))
	}
}

func countFencing(kc *v1beta1.KafkaCluster, evidence fencing.Evidence) {
	fencingsMetric.WithLabelValues(kc.Namespace, kc.Name, string(evidence)).Inc()
}

func forgetMetrics(name types.NamespacedName) {
	fencingsMetric.DeletePartialMatch(prometheus.Labels{"namespace": name.Namespace, "name": name.Name})
}

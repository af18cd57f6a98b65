package inventory

import (
	"encoding/json"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/reconcile"
)

// KeptPlugin returns the value that cluster.AnnotationKeptPlugin should have, given the objects with the cluster's label.
func KeptPlugin(kc *v1beta1.KafkaCluster, objects []reconcile.Object) string {
	const kept = "true"
	reporterWith := func(value string) v1beta1.MetricsReporterType {
		return cluster.MetricsReporter(cluster.WithKeptPlugin(kc, value))
	}
	if kc.Spec.CruiseControl == nil || reporterWith(kept) == reporterWith("") {
		return ""
	}
	if !slices.ContainsFunc(objects, hasUnprovenPlugin) {
		return ""
	}
	return kept
}

// hasUnprovenPlugin looks at a node's Pod, or at the one in its ConfigMap, which is all that a stopped node has.
func hasUnprovenPlugin(obj reconcile.Object) bool {
	if _, isNodes := nodeOf(obj); !isNodes {
		return false
	}
	pod := &corev1.Pod{}
	switch obj := obj.(type) {
	case *corev1.Pod:
		pod = obj
	case *corev1.ConfigMap:
		_ = json.Unmarshal([]byte(obj.Data[desired.PodKey]), pod) // an unreadable Pod has no plugin
	}
	hasPlugin := slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == desired.ReporterContainer })
	return hasPlugin && cluster.IsPluginUnproven(pod.Labels[v1beta1.LabelVersion])
}

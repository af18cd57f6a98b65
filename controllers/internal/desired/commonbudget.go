package desired

import (
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"
	policyv1ac "k8s.io/client-go/applyconfigurations/policy/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// CommonBudget replaces both other budgets where combined nodes share partitions with brokers: two budgets would each allow an eviction.
// It has the name of the controllers' budget.
func CommonBudget(kc *v1beta1.KafkaCluster, minAvailable int) *policyv1ac.PodDisruptionBudgetApplyConfiguration {
	return budget(kc, cluster.ControllersName(kc.Name), metav1ac.LabelSelector().WithMatchLabels(nodeSelector(kc)).WithMatchExpressions(without(v1beta1.LabelReleased)), minAvailable)
}

// Package desired renders a KafkaCluster's spec as Pods, ConfigMaps, PVCs, Services, PodDisruptionBudgets and NetworkPolicies.
// It merges defaults, the user's settings and operator-owned values, in that order, and hashes each node's Pod and properties
// into an Intent. A changed hash means a restart. The package is pure, and golden files in testdata show its output.
package desired

import (
	"fmt"
	"maps"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// ControllerPort is the port of the listener of controllers. Like cluster.ReplicationPort, it is reserved.
const ControllerPort = cluster.ControllerPort

// ConfigMapName is the name of the ConfigMap of a node.
func ConfigMapName(kafkaCluster string, id int32) string { return cluster.PodName(kafkaCluster, id) }

// IssuedAuthorityName is the name of the Certificate that cert-manager issues a CA for, and of the Secret that it puts the CA into.
func IssuedAuthorityName(kafkaCluster string) string { return kafkaCluster + "-ca-issued" }

const (
	applicationName = "kafka"
	managerName     = "koperator"
	yes             = "true"
)

// ClusterLabels are on every object of a cluster.
func ClusterLabels(kc *v1beta1.KafkaCluster) map[string]string {
	return map[string]string{
		v1beta1.LabelName:      applicationName,
		v1beta1.LabelInstance:  kc.Name,
		v1beta1.LabelManagedBy: managerName,
		v1beta1.LabelCluster:   kc.Name,
	}
}

// retained returns the labels for an object that can outlive its KafkaCluster. Argo CD treats an ownerless object with
// an instance label as part of the Application of that name, and prunes it (argoproj/argo-cd#10974).
func retained(labels map[string]string) map[string]string {
	delete(labels, v1beta1.LabelInstance)
	return labels
}

// nodeLabels are on every object of a node. They include its roles, because only its objects are left of a node that has
// left the spec.
func nodeLabels(kc *v1beta1.KafkaCluster, id int32, roles []v1beta1.Role) map[string]string {
	labels := ClusterLabels(kc)
	labels[v1beta1.LabelNodeID] = fmt.Sprint(id)
	var names []string
	for _, role := range roles {
		labels[roleLabel(role)] = yes
		names = append(names, string(role))
	}
	labels[v1beta1.LabelComponent] = strings.Join(names, "-")
	return labels
}

// NamesRole reports whether an object's labels give its node a role. The component label is the fallback for missing
// role labels. Other tools set it too, so it overrides them only with the combined value, which only Koperator uses.
func NamesRole(labels map[string]string, role v1beta1.Role) bool {
	component := v1beta1.Role(labels[v1beta1.LabelComponent])
	isLost := component == role && labels[v1beta1.LabelBroker] == "" && labels[v1beta1.LabelController] == ""
	return labels[roleLabel(role)] == yes || isLost || component == v1beta1.RoleBroker+"-"+v1beta1.RoleController
}

// LostSelectors returns the labels that a Pod is missing and that Services, PodDisruptionBudgets and proxies select on.
func LostSelectors(labels map[string]string) map[string]string {
	lost := map[string]string{v1beta1.LabelName: applicationName}
	for _, role := range []v1beta1.Role{v1beta1.RoleBroker, v1beta1.RoleController} {
		if NamesRole(labels, role) {
			lost[roleLabel(role)] = yes
		}
	}
	maps.DeleteFunc(lost, func(label, _ string) bool { return labels[label] != "" })
	return lost
}

func roleLabel(role v1beta1.Role) string {
	if role == v1beta1.RoleController {
		return v1beta1.LabelController
	}
	return v1beta1.LabelBroker
}

// nodeSelector selects the Pods of all nodes of a cluster.
func nodeSelector(kc *v1beta1.KafkaCluster) map[string]string {
	return map[string]string{v1beta1.LabelCluster: kc.Name, v1beta1.LabelName: applicationName}
}

// roleSelector selects the Pods of a cluster with a role.
func roleSelector(cluster string, role v1beta1.Role) map[string]string {
	return map[string]string{v1beta1.LabelCluster: cluster, roleLabel(role): yes}
}

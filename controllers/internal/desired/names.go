// Package desired turns the spec of a KafkaCluster into Kubernetes objects: Pods, ConfigMaps, PersistentVolumeClaims,
// Services, disruption budgets and network policies, with their names, ids and files. It is pure: the same spec always gives
// the same objects, byte for byte. Golden files in testdata show them.
package desired

import (
	"fmt"
	"maps"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// ControllerPort is the port of the listener of controllers. Like cluster.ReplicationPort, it is reserved.
const ControllerPort = 9090

// ConfigMapName is the name of the ConfigMap of a node.
func ConfigMapName(kafkaCluster string, id int32) string { return cluster.PodName(kafkaCluster, id) }

// NodeSecretName is the name of the Secret with the private key and certificate of a node.
func NodeSecretName(kafkaCluster string, id int32) string {
	return cluster.PodName(kafkaCluster, id) + "-tls"
}

// AuthoritySecretName is the name of the Secret with the cluster's CA and its private key. No Pod mounts it.
func AuthoritySecretName(kafkaCluster string) string { return kafkaCluster + "-ca" }

// IssuedAuthorityName is the name of the Certificate that cert-manager issues a CA for, and of the Secret that it puts the CA into.
func IssuedAuthorityName(kafkaCluster string) string { return kafkaCluster + "-ca-issued" }

// BootstrapServiceName is the name of the Service for bootstrap.servers.
func BootstrapServiceName(kafkaCluster string) string { return kafkaCluster + "-bootstrap" }

// ServiceAccountName is the name of the ServiceAccount of the cluster's Pods. It has no permissions.
func ServiceAccountName(kafkaCluster string) string { return kafkaCluster + "-broker" }

// BrokersName is the name of the PodDisruptionBudget and the NetworkPolicy of brokers.
func BrokersName(kafkaCluster string) string { return kafkaCluster + "-brokers" }

// ControllersName is the name of the PodDisruptionBudget and the NetworkPolicy of controllers.
func ControllersName(kafkaCluster string) string { return kafkaCluster + "-controllers" }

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

// retained returns the labels for an object that can outlive its KafkaCluster. Argo CD takes an object that has no owner and names an
// instance for a part of the Application of that name, and prunes it (argoproj/argo-cd#10974).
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

// NamesRole tells whether the labels of a node's object name a role. The component stands in for a label of ours that is lost. Other tools
// set it too, so it overrules none, unless it has the value for both roles, which only we use.
func NamesRole(labels map[string]string, role v1beta1.Role) bool {
	component := v1beta1.Role(labels[v1beta1.LabelComponent])
	isLost := component == role && labels[v1beta1.LabelBroker] == "" && labels[v1beta1.LabelController] == ""
	return labels[roleLabel(role)] == yes || isLost || component == v1beta1.RoleBroker+"-"+v1beta1.RoleController
}

// LostSelectors are the labels that the Pod of a node lacks, and by which Services, disruption budgets and proxies find it.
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

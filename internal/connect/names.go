// Package connect has what broker-manager and the kubectl plugin both know about a KafkaConnectorSet: the names of its objects, the
// placeholders in its properties, and what its workers report. Package rest talks to the workers.
package connect

import (
	"cmp"
	"fmt"

	"k8s.io/apimachinery/pkg/labels"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

const (
	// Container is also the value of the component label.
	Container = "connect"
	// Port is that of the REST API.
	Port = 8083
)

// Name is that of a set's KafkaUser, Service, Secret, NetworkPolicy and PodMonitor. Strimzi's objects end with -connect, and may still exist.
func Name(set *v1beta1.KafkaConnectorSet) string { return set.Name + "-workers" }

// WorkerName is that of a worker's Deployment, and its Pod's host name.
func WorkerName(set *v1beta1.KafkaConnectorSet, index int) string {
	return fmt.Sprint(set.Name, "-worker-", index)
}

// ServerName is in the certificate of every worker.
func ServerName(set *v1beta1.KafkaConnectorSet) string {
	return Name(set) + "." + set.Namespace + ".svc"
}

// Selector selects all objects of a set.
func Selector(set *v1beta1.KafkaConnectorSet) labels.Set {
	return labels.Set{v1beta1.LabelConnectorSet: set.Name}
}

// Group is the workers' group.id.
func Group(set *v1beta1.KafkaConnectorSet) string {
	return cmp.Or(string(set.Spec.GroupID), set.Namespace+"."+set.Name)
}

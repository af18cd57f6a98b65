// Package v1beta1 is the Koperator API for running Apache Kafka on Kubernetes.
//
// +kubebuilder:object:generate=true
// +kubebuilder:ac:generate=true
// +groupName=kafka.koperator.dev
package v1beta1

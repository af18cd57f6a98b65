package controllers

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"

	"koperator.dev/koperator/internal/cluster"
)

// Logs can hold secrets, so this permission is bound only in namespaces with a KafkaCluster.
// +kubebuilder:rbac:groups="",roleName=koperator-broker-manager-secrets,resources=pods/log,verbs=get

// podLogs reads the logs of Kafka's containers.
type podLogs struct{ corev1client.PodsGetter }

func (l podLogs) read(ctx context.Context, pod *corev1.Pod) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	options := &corev1.PodLogOptions{Container: cluster.KafkaContainer, TailLines: new(int64(100_000)), LimitBytes: new(int64(32 << 20))}
	return l.Pods(pod.Namespace).GetLogs(pod.Name, options).DoRaw(ctx)
}

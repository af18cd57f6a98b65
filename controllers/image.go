package controllers

import (
	"context"
	"fmt"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// +kubebuilder:rbac:groups="",namespace=koperator-system,resources=pods,verbs=get

// ownImage finds broker-manager's image when it is first needed, so that users configure it only once.
type ownImage struct {
	reader client.Reader
	pod    client.ObjectKey

	mu    sync.Mutex
	image string
}

func (o *ownImage) read(ctx context.Context) (string, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.image != "" {
		return o.image, nil
	}
	pod := &corev1.Pod{}
	if err := o.reader.Get(ctx, o.pod, pod); err != nil {
		return "", fmt.Errorf("reading broker-manager's own image: %w. Set its flag --backup-image", err)
	}
	for _, container := range pod.Spec.Containers {
		if container.Name == "broker-manager" {
			o.image = container.Image
			return o.image, nil
		}
	}
	return "", fmt.Errorf("broker-manager's Pod %s has no container broker-manager: set the flag --backup-image", pod.Name)
}

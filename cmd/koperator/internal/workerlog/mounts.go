package workerlog

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/internal/connect"
)

// mount is a Secret key that a Pod has as a file or a variable.
type mount struct{ secret, key string }

// allKeys stands for a whole Secret.
const allKeys = ""

// mounts omits the set's own Secret, which no connector is given, and whose key is part of every version.
func (w Worker) mounts() (all []mount) {
	for _, volume := range w.Pod.Spec.Volumes {
		all = append(all, mountsOfVolume(volume)...)
	}
	for _, container := range slices.Concat(w.Pod.Spec.InitContainers, w.Pod.Spec.Containers) {
		all = append(all, mountsOfVariables(container)...)
	}
	return slices.DeleteFunc(all, func(m mount) bool { return m.secret == connect.Name(w.Set) })
}

func mountsOfVolume(volume corev1.Volume) (all []mount) {
	if volume.Secret != nil {
		return mountsOfItems(volume.Secret.SecretName, volume.Secret.Items)
	}
	if volume.Projected == nil {
		return nil
	}
	for _, source := range volume.Projected.Sources {
		if source.Secret != nil {
			all = append(all, mountsOfItems(source.Secret.Name, source.Secret.Items)...)
		}
	}
	return all
}

func mountsOfItems(secret string, items []corev1.KeyToPath) (all []mount) {
	if len(items) == 0 {
		return []mount{{secret, allKeys}}
	}
	for _, item := range items {
		all = append(all, mount{secret, item.Key})
	}
	return all
}

func mountsOfVariables(container corev1.Container) (all []mount) {
	for _, variable := range container.Env {
		if from := variable.ValueFrom; from != nil && from.SecretKeyRef != nil {
			all = append(all, mount{from.SecretKeyRef.Name, from.SecretKeyRef.Key})
		}
	}
	for _, from := range container.EnvFrom {
		if from.SecretRef != nil {
			all = append(all, mount{from.SecretRef.Name, allKeys})
		}
	}
	return all
}

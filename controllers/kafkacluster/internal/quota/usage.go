package quota

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"
)

// Usage returns what a Pod is charged, by the names of a quota's entries.
func Usage(pod *corev1.Pod) corev1.ResourceList {
	one := *resource.NewQuantity(1, resource.DecimalSI)
	if pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded {
		return corev1.ResourceList{"count/pods": one}
	}
	usage := entriesOf(corev1.ResourceRequirements{
		Requests: withOverhead(pod, sumOf(pod, func(r corev1.ResourceRequirements) corev1.ResourceList { return r.Requests }), true),
		Limits:   withOverhead(pod, sumOf(pod, func(r corev1.ResourceRequirements) corev1.ResourceList { return r.Limits }), false),
	})
	usage["count/pods"] = one
	usage[corev1.ResourcePods] = one
	return usage
}

// Fingerprint is the same for Pods that all quotas treat alike.
func Fingerprint(pod *corev1.Pod) string {
	amounts, _ := json.Marshal(Usage(pod)) // quantities cannot fail
	return fmt.Sprint(string(amounts), traitsOf(pod))
}

// entriesOf has each request under both names that a quota can use for it.
func entriesOf(resources corev1.ResourceRequirements) corev1.ResourceList {
	entries := corev1.ResourceList{}
	for name, amount := range resources.Requests {
		entries[name] = amount
		entries["requests."+name] = amount
	}
	for name, amount := range resources.Limits {
		entries["limits."+name] = amount
	}
	return entries
}

// sumOf returns the most that a Pod's containers have at one time (KEP-753), unless the Pod states an amount itself (KEP-2837).
func sumOf(pod *corev1.Pod, part func(corev1.ResourceRequirements) corev1.ResourceList) corev1.ResourceList {
	running := corev1.ResourceList{}
	peak := corev1.ResourceList{}
	for _, c := range pod.Spec.InitContainers {
		together := plus(running, part(c.Resources))
		if ptr.Deref(c.RestartPolicy, "") == corev1.ContainerRestartPolicyAlways {
			running = together
		}
		raise(peak, together)
	}
	for _, c := range pod.Spec.Containers {
		running = plus(running, part(c.Resources))
	}
	raise(peak, running)
	if pod.Spec.Resources != nil {
		maps.Copy(peak, part(*pod.Spec.Resources))
	}
	return peak
}

// withOverhead adds that of the RuntimeClass. A Pod without a limit gets none from it.
func withOverhead(pod *corev1.Pod, amounts corev1.ResourceList, areRequests bool) corev1.ResourceList {
	overhead := maps.Clone(pod.Spec.Overhead)
	maps.DeleteFunc(overhead, func(name corev1.ResourceName, _ resource.Quantity) bool {
		return !areRequests && new(amounts[name]).IsZero()
	})
	return plus(amounts, overhead)
}

func plus(a, b corev1.ResourceList) corev1.ResourceList {
	sum := corev1.ResourceList{}
	maps.Copy(sum, a)
	for name, amount := range b {
		total := sum[name].DeepCopy()
		total.Add(amount)
		sum[name] = total
	}
	return sum
}

func raise(peak, amounts corev1.ResourceList) {
	for name, amount := range amounts {
		if amount.Cmp(peak[name]) > 0 {
			peak[name] = amount
		}
	}
}

// Predict returns the replacement of a Pod by next, as admission would change that. original is the current Pod before admission, whose
// additions the next one is likely to get too. limits are the namespace's LimitRanges for containers.
func Predict(current, original, next *corev1.Pod, limits []corev1.LimitRangeItem) Replacement {
	next = next.DeepCopy()
	for _, containers := range [][]corev1.Container{next.Spec.InitContainers, next.Spec.Containers} {
		for i := range containers {
			setDefaults(&containers[i].Resources, limits)
		}
	}
	next.Spec.InitContainers = append(injected(current.Spec.InitContainers, original.Spec.InitContainers, next.Spec.InitContainers), next.Spec.InitContainers...)
	next.Spec.Containers = append(next.Spec.Containers, injected(current.Spec.Containers, original.Spec.Containers, next.Spec.Containers)...)
	if ptr.Equal(next.Spec.RuntimeClassName, original.Spec.RuntimeClassName) {
		next.Spec.Overhead = current.Spec.Overhead
	}
	if next.Spec.PriorityClassName == original.Spec.PriorityClassName {
		next.Spec.PriorityClassName = current.Spec.PriorityClassName
	}
	return Replacement{Current: current, Next: next, Needs: Usage(next)}
}

// setDefaults follows the API server's order: a limit stands in for its request before any LimitRange applies.
func setDefaults(resources *corev1.ResourceRequirements, limits []corev1.LimitRangeItem) {
	resources.Requests = withMissing(resources.Requests, resources.Limits)
	for _, item := range limits {
		resources.Requests = withMissing(resources.Requests, item.DefaultRequest)
		resources.Limits = withMissing(resources.Limits, item.Default)
	}
}

func withMissing(amounts, defaults corev1.ResourceList) corev1.ResourceList {
	all := corev1.ResourceList{}
	maps.Copy(all, defaults)
	maps.Copy(all, amounts)
	return all
}

func injected(current, original, next []corev1.Container) []corev1.Container {
	requested := slices.Concat(original, next)
	return slices.DeleteFunc(slices.Clone(current), func(c corev1.Container) bool {
		return slices.ContainsFunc(requested, func(own corev1.Container) bool { return own.Name == c.Name })
	})
}

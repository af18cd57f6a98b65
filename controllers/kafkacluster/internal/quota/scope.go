package quota

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// traits are what the scopes of a quota select Pods by.
type traits struct {
	priorityClass                                string
	hasDeadline, isBestEffort, crossesNamespaces bool
}

func traitsOf(pod *corev1.Pod) traits {
	usage := Usage(pod)
	isStated := func(name corev1.ResourceName) bool { return !new(usage[name]).IsZero() }
	return traits{
		priorityClass: pod.Spec.PriorityClassName, hasDeadline: pod.Spec.ActiveDeadlineSeconds != nil, isBestEffort: !slices.ContainsFunc(mandatory, isStated),
		crossesNamespaces: slices.ContainsFunc(affinityTerms(pod), func(t corev1.PodAffinityTerm) bool { return len(t.Namespaces) > 0 || t.NamespaceSelector != nil }),
	}
}

func affinityTerms(pod *corev1.Pod) (terms []corev1.PodAffinityTerm) {
	add := func(required []corev1.PodAffinityTerm, preferred []corev1.WeightedPodAffinityTerm) {
		terms = append(terms, required...)
		for _, weighted := range preferred {
			terms = append(terms, weighted.PodAffinityTerm)
		}
	}
	if pod.Spec.Affinity == nil {
		return nil
	}
	if a := pod.Spec.Affinity.PodAffinity; a != nil {
		add(a.RequiredDuringSchedulingIgnoredDuringExecution, a.PreferredDuringSchedulingIgnoredDuringExecution)
	}
	if a := pod.Spec.Affinity.PodAntiAffinity; a != nil {
		add(a.RequiredDuringSchedulingIgnoredDuringExecution, a.PreferredDuringSchedulingIgnoredDuringExecution)
	}
	return terms
}

// covers reports whether a Pod is in all scopes of a quota.
func covers(q *corev1.ResourceQuota, pod *corev1.Pod) bool {
	var scopes []corev1.ScopedResourceSelectorRequirement
	for _, name := range q.Spec.Scopes {
		scopes = append(scopes, corev1.ScopedResourceSelectorRequirement{ScopeName: name, Operator: corev1.ScopeSelectorOpExists})
	}
	if q.Spec.ScopeSelector != nil {
		scopes = append(scopes, q.Spec.ScopeSelector.MatchExpressions...)
	}
	return !slices.ContainsFunc(scopes, func(scope corev1.ScopedResourceSelectorRequirement) bool { return !traitsOf(pod).isIn(scope) })
}

func (t traits) isIn(scope corev1.ScopedResourceSelectorRequirement) bool {
	switch scope.ScopeName {
	case corev1.ResourceQuotaScopeTerminating:
		return t.hasDeadline
	case corev1.ResourceQuotaScopeNotTerminating:
		return !t.hasDeadline
	case corev1.ResourceQuotaScopeBestEffort:
		return t.isBestEffort
	case corev1.ResourceQuotaScopeNotBestEffort:
		return !t.isBestEffort
	case corev1.ResourceQuotaScopeCrossNamespacePodAffinity:
		return t.crossesNamespaces
	case corev1.ResourceQuotaScopePriorityClass:
		return t.hasPriority(scope)
	}
	return false // it selects PVCs
}

func (t traits) hasPriority(scope corev1.ScopedResourceSelectorRequirement) bool {
	switch scope.Operator {
	case corev1.ScopeSelectorOpIn:
		return slices.Contains(scope.Values, t.priorityClass)
	case corev1.ScopeSelectorOpNotIn:
		return !slices.Contains(scope.Values, t.priorityClass)
	case corev1.ScopeSelectorOpDoesNotExist:
		return t.priorityClass == ""
	}
	return t.priorityClass != ""
}

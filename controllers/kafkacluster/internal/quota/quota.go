// Package quota predicts whether ResourceQuotas admit Pods in place of others. It is pure.
//
// The API server cannot be asked that, because it counts a Pod in a dry run together with the one that it would replace. So this package
// repeats the sums of Kubernetes' quota evaluator.
package quota

import (
	"fmt"
	"maps"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/labels"
)

// Replacement is a Pod, and the one that is created once it is gone.
type Replacement struct {
	Current, Next *corev1.Pod
	// Needs is what Next is charged.
	Needs corev1.ResourceList
}

// Grows reports whether the next Pod is charged more of anything, or may count toward other quotas.
func (r Replacement) Grows() bool {
	has := Usage(r.Current)
	for name, amount := range r.Needs {
		if amount.Cmp(has[name]) > 0 {
			return true
		}
	}
	return traitsOf(r.Current) != traitsOf(r.Next)
}

// gain returns how the use of one entry of a quota changes.
func (r Replacement) gain(q *corev1.ResourceQuota, name corev1.ResourceName) resource.Quantity {
	gain := r.Needs[name].DeepCopy()
	if covers(q, r.Current) {
		gain.Sub(Usage(r.Current)[name])
	}
	return gain
}

// WhyExceeded names a quota that has no room for the replacements, in whatever order they happen. It is empty if all have room.
func WhyExceeded(quotas []corev1.ResourceQuota, replacements ...Replacement) string {
	for i := range quotas {
		q := &quotas[i]
		for _, name := range slices.Sorted(maps.Keys(q.Status.Hard)) {
			total, isCharged := totalOf(q, name, replacements)
			if limit := q.Status.Hard[name]; isCharged && total.Cmp(limit) > 0 {
				return fmt.Sprintf("exceeded quota %s: it would bring %s to %s, and the limit is %s. Raise the quota, or ask for less", q.Name, name, &total, &limit)
			}
		}
	}
	return ""
}

// totalOf returns the use of one entry after the replacements. What one of several frees does not count, because it may come last.
func totalOf(q *corev1.ResourceQuota, name corev1.ResourceName, replacements []Replacement) (total resource.Quantity, isCharged bool) {
	total = q.Status.Used[name].DeepCopy()
	for _, r := range replacements {
		if needs := r.Needs[name]; needs.IsZero() || !covers(q, r.Next) {
			continue
		}
		isCharged = true
		if gain := r.gain(q, name); gain.Sign() > 0 || len(replacements) == 1 {
			total.Add(gain)
		}
	}
	return total, isCharged
}

// mandatory are the entries for which a quota refuses a container that states no amount.
var mandatory = []corev1.ResourceName{
	corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceRequestsCPU, corev1.ResourceRequestsMemory, corev1.ResourceLimitsCPU, corev1.ResourceLimitsMemory,
}

// WhyIncomplete names a container that lacks a request or limit which a quota demands. It is empty if there is none.
func WhyIncomplete(quotas []corev1.ResourceQuota, pod *corev1.Pod) string {
	if pod.Spec.Resources != nil {
		return ""
	}
	for _, c := range slices.Concat(pod.Spec.Containers, pod.Spec.InitContainers) {
		stated := entriesOf(c.Resources)
		for i := range quotas {
			for _, name := range mandatory {
				_, isLimited := quotas[i].Status.Hard[name]
				if _, isStated := stated[name]; isLimited && !isStated && covers(&quotas[i], pod) {
					return fmt.Sprintf("quota %s demands %s: set it for container %s", quotas[i].Name, name, c.Name)
				}
			}
		}
	}
	return ""
}

// refusalText has three lists that look like labels, such as "limits.cpu=3,requests.memory=35Gi".
var refusalText = regexp.MustCompile(`exceeded quota: ([^,]+), requested: (\S+), used: (\S+), limited: (\S+)`)

// Refusal is what the API server says about the first quota that a Pod exceeds, and only about its exceeded entries.
type Refusal struct {
	// Quota has no scopes. It may be one that cannot be listed, such as OpenShift's ClusterResourceQuota.
	Quota corev1.ResourceQuota
	// Requested includes what admission has added to the Pod.
	Requested corev1.ResourceList
}

// ParseRefusal returns nil for a message of another form.
func ParseRefusal(message string) *Refusal {
	found := refusalText.FindStringSubmatch(message)
	if found == nil {
		return nil
	}
	refusal := &Refusal{Requested: parseAmounts(found[2])}
	refusal.Quota.Name = found[1]
	refusal.Quota.Status = corev1.ResourceQuotaStatus{Used: parseAmounts(found[3]), Hard: parseAmounts(found[4])}
	if len(refusal.Quota.Status.Hard) == 0 {
		return nil
	}
	return refusal
}

func parseAmounts(text string) corev1.ResourceList {
	amounts := corev1.ResourceList{}
	pairs, _ := labels.ConvertSelectorToLabelsMap(text)
	for name, value := range pairs {
		if amount, err := resource.ParseQuantity(value); err == nil {
			amounts[corev1.ResourceName(name)] = amount
		}
	}
	return amounts
}

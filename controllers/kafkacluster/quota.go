package kafkacluster

import (
	"context"
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/cluster"
)

// exceedsQuota says little about a Pod that is only tried: the one that it would replace still counts.
func exceedsQuota(err error) bool { return strings.Contains(refusal(err), "exceeded quota") }

// quotaAmounts finds, in the refusal of a quota, what is used and allowed of the resources that it lacks. Both look like labels:
// "limits.cpu=3,requests.memory=35Gi".
var quotaAmounts = regexp.MustCompile(`, used: (\S+), limited: (\S+)`)

// outgrows tells whether a quota that has refused a second Pod of the node has no room for the difference either. In doubt, it has none.
func (m *member) outgrows(refused error) bool {
	found := quotaAmounts.FindStringSubmatch(refused.Error())
	if found == nil {
		return true
	}
	used, _ := labels.ConvertSelectorToLabelsMap(found[1])
	limited, _ := labels.ConvertSelectorToLabelsMap(found[2])
	for key := range limited {
		sum, _ := resource.ParseQuantity(used[key])
		most, _ := resource.ParseQuantity(limited[key])
		sum.Add(m.gain(key))
		if sum.Cmp(most) > 0 {
			return true
		}
	}
	return len(limited) == 0
}

// tryGrowth tries a Pod that asks only for what the node gains. A refusal names one quota, and one that has room for that can hide another.
func (s *scope) tryGrowth(ctx context.Context, m *member) error {
	pod, err := m.newPod(m.wanted.pod)
	if err != nil {
		return err
	}
	growth := corev1.ResourceList{}
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		var most resource.Quantity
		for _, key := range []string{"requests." + string(name), "limits." + string(name)} {
			if more := m.gain(key); more.Cmp(most) > 0 {
				most = more
			}
		}
		growth[name] = most
	}
	desired.KafkaOf(pod).Resources = corev1.ResourceRequirements{Requests: growth, Limits: growth}
	return s.Client.Create(ctx, pod, client.DryRunAll)
}

// gain is how much more the next Pod of a node counts for in one entry of a quota; negative if it counts for less.
func (m *member) gain(key string) resource.Quantity {
	more := chargeOf(m.wanted.resources, key).DeepCopy()
	more.Sub(chargeOf(desired.KafkaOf(m.pod).Resources, key))
	return more
}

// chargeOf is what a container counts for in one entry of a quota, such as limits.cpu.
func chargeOf(resources corev1.ResourceRequirements, key string) resource.Quantity {
	if name, isLimit := strings.CutPrefix(key, "limits."); isLimit {
		return resources.Limits[corev1.ResourceName(name)]
	}
	return cluster.Request(resources, corev1.ResourceName(strings.TrimPrefix(key, "requests.")))
}

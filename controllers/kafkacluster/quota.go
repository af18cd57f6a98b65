package kafkacluster

import (
	"context"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/rollout"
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

// canGrowTogether tells whether the quotas have room for what all nodes of a step gain. In doubt, they have none.
func (s *scope) canGrowTogether(ctx context.Context, steps []rollout.Step) bool {
	var growing []*member
	for _, step := range steps {
		if m := s.member(step.ID); m.grows() {
			growing = append(growing, m)
		}
	}
	return len(growing) < 2 || s.tryGrowth(ctx, growing...) == nil
}

// tryGrowth tries a Pod that asks only for what the nodes gain. A refusal names one quota, and one that has room for that can hide another.
func (s *scope) tryGrowth(ctx context.Context, members ...*member) error {
	pod, err := s.newPod(members[0], members[0].wanted.pod)
	if err != nil {
		return err
	}
	growth := corev1.ResourceList{}
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		var sum resource.Quantity
		for _, m := range members {
			sum.Add(m.growth(name))
		}
		growth[name] = sum
	}
	desired.KafkaOf(pod).Resources = corev1.ResourceRequirements{Requests: growth, Limits: growth}
	return client.IgnoreAlreadyExists(s.Client.Create(ctx, pod, client.DryRunAll))
}

// grows tells whether the next Pod of a node asks for more CPU or memory than the present one.
func (m *member) grows() bool {
	return m.pod != nil && m.wanted != nil && (new(m.growth(corev1.ResourceCPU)).Sign() > 0 || new(m.growth(corev1.ResourceMemory)).Sign() > 0)
}

// growth is what the request or the limit gains, whichever is more, and zero if neither does.
func (m *member) growth(name corev1.ResourceName) resource.Quantity {
	gains := []resource.Quantity{{}, m.gain("requests." + string(name)), m.gain("limits." + string(name))}
	return slices.MaxFunc(gains, func(a, b resource.Quantity) int { return a.Cmp(b) })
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

package admission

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
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/reconcile"
)

// ExceedsQuota reports whether a ResourceQuota has refused a request.
func ExceedsQuota(err error) bool {
	return reconcile.IsRefusal(err) && strings.Contains(err.Error(), "exceeded quota")
}

// quotaAmounts finds what is used and allowed in such a refusal. Both look like labels: "limits.cpu=3,requests.memory=35Gi".
var quotaAmounts = regexp.MustCompile(`, used: (\S+), limited: (\S+)`)

// outgrows reports whether a quota that has refused a second Pod has no room for the difference either. In doubt, it has none.
func outgrows(n *snapshot.Node, refused error) bool {
	found := quotaAmounts.FindStringSubmatch(refused.Error())
	if found == nil {
		return true
	}
	used, _ := labels.ConvertSelectorToLabelsMap(found[1])
	limited, _ := labels.ConvertSelectorToLabelsMap(found[2])
	for key := range limited {
		sum, _ := resource.ParseQuantity(used[key])
		limit, _ := resource.ParseQuantity(limited[key])
		if sum.Add(gain(n, key)); sum.Cmp(limit) > 0 {
			return true
		}
	}
	return len(limited) == 0
}

// CanGrowTogether reports whether the quotas have room for what all these nodes gain. In doubt, they have none.
func (c Checker) CanGrowTogether(ctx context.Context, nodes []*snapshot.Node) bool {
	growing := slices.DeleteFunc(slices.Clone(nodes), func(n *snapshot.Node) bool { return !grows(n) })
	return len(growing) < 2 || c.tryGrowth(ctx, growing...) == nil
}

// tryGrowth tries a Pod that requests only what the nodes gain. A refusal names one quota, and may hide another.
func (c Checker) tryGrowth(ctx context.Context, nodes ...*snapshot.Node) error {
	pod, err := c.Render(nodes[0], nodes[0].Wanted.Pod)
	if err != nil {
		return err
	}
	total := corev1.ResourceList{}
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		var sum resource.Quantity
		for _, n := range nodes {
			sum.Add(growth(n, name))
		}
		total[name] = sum
	}
	desired.KafkaOf(pod).Resources = corev1.ResourceRequirements{Requests: total, Limits: total}
	return client.IgnoreAlreadyExists(c.API.Client.Create(ctx, pod, client.DryRunAll))
}

func grows(n *snapshot.Node) bool {
	return n.Pod != nil && n.Wanted != nil && (new(growth(n, corev1.ResourceCPU)).Sign() > 0 || new(growth(n, corev1.ResourceMemory)).Sign() > 0)
}

// growth returns what the request or the limit gains, whichever is more, and at least zero.
func growth(n *snapshot.Node, name corev1.ResourceName) resource.Quantity {
	return slices.MaxFunc([]resource.Quantity{{}, gain(n, "requests."+string(name)), gain(n, "limits."+string(name))}, func(a, b resource.Quantity) int { return a.Cmp(b) })
}

// gain returns how much more the next Pod counts toward one entry of a quota, such as limits.cpu.
func gain(n *snapshot.Node, key string) resource.Quantity {
	charge := func(resources corev1.ResourceRequirements) resource.Quantity {
		if name, isLimit := strings.CutPrefix(key, "limits."); isLimit {
			return resources.Limits[corev1.ResourceName(name)]
		}
		return cluster.Request(resources, corev1.ResourceName(strings.TrimPrefix(key, "requests.")))
	}
	more := charge(n.Wanted.Resources).DeepCopy()
	more.Sub(charge(desired.KafkaOf(n.Pod).Resources))
	return more
}

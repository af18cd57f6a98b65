package report

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/controllers/internal/blueprint"
	"koperator.dev/koperator/controllers/internal/snapshot"
)

const changedByAdmission = "admission or another controller has changed Kafka's Pods, and Koperator keeps the changes: "

// admissionWarnings names heaps that do not fit, and sums up in one warning how the Pods differ from what Koperator has requested.
func admissionWarnings(c *snapshot.Cluster) []string {
	heaps := remarks{}
	var resources, sidecars, ndots string // one example of each is enough
	for _, n := range c.Nodes {
		if n.Leaving || n.Wanted == nil {
			continue
		}
		if n.Sizing.NextMemory.IsTight() {
			heaps.add(n, n.Sizing.NextMemory.Advice())
		}
		if n.Pod == nil || n.Running.Intent != n.Wanted.Intent.Hash() {
			continue
		}
		if resources == "" && !n.Wanted.FitsIn(n.Sizing.Resources) {
			resources = fmt.Sprintf("%s has the requests/limits %s instead of %s", n.Title(), blueprint.Amounts(n.Sizing.Resources), blueprint.Amounts(n.Wanted.Resources))
		}
		if sidecars == "" {
			sidecars = injected(n)
		}
		if ndots == "" && c.Resource.Spec.ClusterDomain == "" && n.Wanted.Pod.Spec.DNSConfig == nil {
			ndots = lowNdots(n.Pod)
		}
	}
	changes := slices.DeleteFunc([]string{resources, sidecars, ndots}, func(text string) bool { return text == "" })
	if len(changes) == 0 {
		return heaps.texts()
	}
	return append(heaps.texts(), changedByAdmission+strings.Join(changes, ", and "))
}

func injected(n *snapshot.Node) string {
	have, want := &n.Pod.Spec, n.Wanted.Pod.Spec
	if len(have.Containers)+len(have.InitContainers) == len(want.Containers)+len(want.InitContainers) {
		return ""
	}
	ours := slices.Concat(want.Containers, want.InitContainers)
	for _, c := range slices.Concat(have.Containers, have.InitContainers) {
		if !slices.ContainsFunc(ours, func(own corev1ac.ContainerApplyConfiguration) bool { return ptr.Equal(own.Name, &c.Name) }) {
			return "the container " + c.Name + " was injected"
		}
	}
	return ""
}

// lowNdots finds an option with which musl skips the search path for POD.SERVICE.NAMESPACE.svc.
func lowNdots(pod *corev1.Pod) string {
	const dotsInHost = 3
	for _, option := range ptr.Deref(pod.Spec.DNSConfig, corev1.PodDNSConfig{}).Options {
		if dots, err := strconv.Atoi(ptr.Deref(option.Value, "")); option.Name == "ndots" && err == nil && dots <= dotsInHost {
			return fmt.Sprintf("with ndots:%d an Alpine-based image cannot resolve other nodes, so exempt the Pods or use spec.clusterDomain", dots)
		}
	}
	return ""
}

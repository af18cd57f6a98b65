package report

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/networkpolicy"
)

// unenforceableSources refuses allowedSources where the proxies would not see client addresses. envoy-manager keeps such a listener closed
// to other clients in the meantime.
func unenforceableSources(c *snapshot.Cluster) (problems []string) {
	for _, l := range c.Resource.Spec.Listeners {
		if !cluster.NeedsClientAddresses(l) {
			continue
		}
		if why := whyUnenforceable(c, l); why != "" {
			problems = append(problems, fmt.Sprintf("spec.listeners[%s].external.allowedSources: %s", l.Name, why))
		}
	}
	return problems
}

// whyUnenforceable also repeats a validation rule, which accepts a spec that an earlier release has stored.
func whyUnenforceable(c *snapshot.Cluster, l v1beta1.Listener) string {
	service := ptr.Deref(l.External.Service, v1beta1.ExternalService{})
	policy := corev1.ServiceExternalTrafficPolicy(service.ExternalTrafficPolicy)
	switch {
	case hasBalancer(c, l, cluster.AddressesHidden):
		return "no client is admitted, because the load balancer hides client addresses: " + cluster.HiddenAddressesFix
	case service.Type == v1beta1.ExternalNodePort && policy != corev1.ServiceExternalTrafficPolicyLocal:
		return "it needs externalTrafficPolicy Local, so only worker nodes with a proxy accept clients: " +
			"use the Service type LoadBalancer, or set a domain that resolves to those worker nodes and then set Local, or remove the list"
	case policy == corev1.ServiceExternalTrafficPolicyCluster:
		return "externalTrafficPolicy Cluster would hide client addresses, so the Service uses Local: remove externalTrafficPolicy, or the list"
	}
	return ""
}

// uncertainSources warns of a load balancer that filters clients itself, but may then hide the allowed ones from the proxies.
func uncertainSources(c *snapshot.Cluster) (warnings []string) {
	for _, l := range c.Resource.Spec.Listeners {
		if cluster.NeedsClientAddresses(l) && hasBalancer(c, l, cluster.AddressesUncertain) {
			warnings = append(warnings, fmt.Sprintf("listener %s: the load balancer may hide client addresses, so that allowedSources refuses allowed clients too: %s",
				l.Name, cluster.HiddenAddressesFix))
		}
	}
	return warnings
}

// hasBalancer reports whether one of a listener's load balancers treats client addresses in this way. The spec's annotations count before
// they reach the Service, so that a preview sees them.
func hasBalancer(c *snapshot.Cluster, l v1beta1.Listener, kind cluster.ClientAddresses) bool {
	wanted := ptr.Deref(l.External.Service, v1beta1.ExternalService{})
	return slices.ContainsFunc(c.ServicesOf(l.Name), func(running *corev1.Service) bool {
		service := *running
		service.Annotations = labels.Merge(running.Annotations, wanted.Annotations)
		return cluster.ClientAddressesBehind(&service) == kind
	})
}

// policyWarnings finds NetworkPolicy settings that do not do what they seem to.
func policyWarnings(kc *v1beta1.KafkaCluster) (warnings []string) {
	const disabled = " has no effect, because networkPolicies.enabled is false: move the restriction to your own NetworkPolicy"
	for _, l := range kc.Spec.Listeners {
		if l.AllowedPeers == nil {
			continue
		}
		switch subject := "listener " + l.Name + ": allowedPeers"; {
		case cluster.IsProxied(l):
			warnings = append(warnings, subject+" has no effect, because clients connect to the proxies: use external.allowedSources or external.service.loadBalancerSourceRanges")
		case !networkpolicy.IsEnabled(kc):
			warnings = append(warnings, subject+disabled)
		case len(*l.AllowedPeers) == 0:
			warnings = append(warnings, subject+" is empty and admits no client: add a peer, or remove the field to admit all")
		}
	}
	if !networkpolicy.IsEnabled(kc) && kc.Spec.NetworkPolicies.Egress {
		warnings = append(warnings, "networkPolicies.egress"+disabled)
	}
	return warnings
}

// plaintextWarnings names the risks that allowWithoutTLS has accepted.
func plaintextWarnings(kc *v1beta1.KafkaCluster) (warnings []string) {
	for _, l := range kc.Spec.Listeners {
		if !cluster.IsEncrypted(l) && desired.OffersPlain(&l) {
			warnings = append(warnings, "listener "+l.Name+" receives PLAIN passwords without TLS: see docs/security.md#securing-an-open-cluster")
		}
		if isExposed := l.External != nil || l.Direct != nil; isExposed && !cluster.IsEncrypted(l) {
			warnings = append(warnings, "listener "+l.Name+" is exposed outside Kubernetes without TLS: see docs/security.md#securing-an-open-cluster")
		}
	}
	return warnings
}

package report

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/cluster"
)

// proxySwitch is a Service annotation that makes a load balancer send the PROXY protocol.
type proxySwitch struct {
	// provider begins all annotations for this kind of load balancer.
	provider, name string
	// on is a value that enables it. With isList, it must be among the annotation's items.
	on     string
	isList bool
}

// proxySwitches has each provider's preferred annotation first.
var proxySwitches = []proxySwitch{
	{"service.beta.kubernetes.io/aws-load-balancer-", "proxy-protocol", "*", false},
	{"service.beta.kubernetes.io/aws-load-balancer-", "target-group-attributes", "proxy_protocol_v2.enabled=true", true},
	{"service.beta.kubernetes.io/azure-pls-", "proxy-protocol", "true", false},
	{"service.beta.kubernetes.io/do-loadbalancer-", "enable-proxy-protocol", "true", false},
	{"service.beta.kubernetes.io/linode-loadbalancer-", "default-proxy-protocol", "v2", false},
	{"service.beta.kubernetes.io/oci-load-balancer-", "connection-proxy-protocol-version", "2", false},
	{"service.beta.kubernetes.io/ovh-loadbalancer-", "proxy-protocol", "v2", false},
	{"service.beta.kubernetes.io/scw-loadbalancer-", "proxy-protocol-v2", "true", false},
	{"service.beta.kubernetes.io/scw-loadbalancer-", "proxy-protocol-v1", "true", false},
	{"service.kubernetes.io/ibm-load-balancer-cloud-provider-", "enable-features", "proxy-protocol", true},
	{"load-balancer.hetzner.cloud/", "uses-proxyprotocol", "true", false},
	{"loadbalancer.openstack.org/", "proxy-protocol", "true", false},
}

func (s proxySwitch) key() string { return s.provider + s.name }

func (s proxySwitch) isOn(service *corev1.Service) bool {
	value := strings.ToLower(service.Annotations[s.key()])
	if s.isList {
		return strings.Contains(value, s.on)
	}
	return !slices.Contains([]string{"", "false", "none", "0"}, value)
}

// isMissing reports whether a Service is configured for the provider, and has no unknown annotation that may do the same.
func (s proxySwitch) isMissing(service *corev1.Service) bool {
	isOfProvider := false
	for key, value := range service.Annotations {
		if !strings.HasPrefix(key, s.provider) {
			continue
		}
		isKnown := slices.ContainsFunc(proxySwitches, func(other proxySwitch) bool { return other.key() == key })
		if !isKnown && strings.Contains(key+value, "proxy") {
			return false
		}
		isOfProvider = true
	}
	return isOfProvider
}

// oneSidedProxyProtocol warns if only the load balancer, or only the proxies, use the PROXY protocol. It reads the Services, because
// their annotations have several sources.
func oneSidedProxyProtocol(c *snapshot.Cluster) (warnings []string) {
	for _, l := range c.Resource.Spec.Listeners {
		if !cluster.IsProxied(l) {
			continue
		}
		var found []string
		for _, service := range c.ServicesOf(l.Name) {
			if mismatch := proxyMismatch(service, l.External.ProxyProtocol); mismatch != "" {
				found = append(found, "listener "+l.Name+": "+mismatch)
			}
		}
		slices.Sort(found)
		warnings = append(warnings, slices.Compact(found)...)
	}
	return warnings
}

func proxyMismatch(service *corev1.Service, isExpected bool) string {
	if service.Spec.Type != corev1.ServiceTypeLoadBalancer {
		return ""
	}
	on := slices.IndexFunc(proxySwitches, func(s proxySwitch) bool { return s.isOn(service) })
	missing := slices.IndexFunc(proxySwitches, func(s proxySwitch) bool { return s.isMissing(service) })
	switch {
	case on >= 0 && !isExpected:
		return fmt.Sprintf("clients cannot connect if the load balancer sends the PROXY protocol, as the annotation %s asks: "+
			"set external.proxyProtocol: true, or turn it off in that annotation", proxySwitches[on].key())
	case on < 0 && isExpected && missing >= 0:
		return fmt.Sprintf("clients cannot connect unless the load balancer sends the PROXY protocol: add %s: %q to external.service.annotations, "+
			"or remove external.proxyProtocol", proxySwitches[missing].key(), proxySwitches[missing].on)
	}
	return ""
}

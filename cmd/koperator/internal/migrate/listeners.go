package migrate

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

const (
	maxListenerName  = 15
	firstBrokerPort  = 20000
	spareBrokerPorts = 64
	staysInside      = "the new listener is open only inside Kubernetes: see docs/external-access.md"
)

// listener is what all sources say about a listener.
type listener struct {
	name           string
	port           int32
	encrypted      bool
	authentication v1beta1.ListenerAuthentication
	service        *v1beta1.ExternalService
	peers          *[]v1beta1.Peer
	// serviceTemplate and nodeAddressType apply only with a service.
	serviceTemplate *runtime.RawExtension
	nodeAddressType corev1.NodeAddressType
}

// translate may add encryption, but never removes it.
func (l listener) translate(f *field) v1beta1.Listener {
	f.doc.addSource("listeners", f)
	out := v1beta1.Listener{Name: nameOf(l.name, maxListenerName), Port: l.port, Authentication: &l.authentication, AllowedPeers: l.peers}
	if out.Name == "controller" || out.Name == "replication" {
		out.Name = "old-" + out.Name
	}
	if l.port == 9090 || l.port == 9091 {
		out.Port += 100
	}
	if !strings.EqualFold(out.Name, l.name) || out.Port != l.port {
		f.note(Changed, fmt.Sprintf("the new listener is %s on port %d", out.Name, out.Port))
	}
	if l.service != nil {
		out.External = &v1beta1.ExternalAccess{Mode: v1beta1.ExternalPortPerBroker, Service: l.service, ServiceTemplate: l.serviceTemplate, NodeAddressType: l.nodeAddressType}
		f.note(Risk, "a new Service exposes this listener externally, possibly to the internet, on different ports: check external.service and your firewalls")
		f.note(Changed, newAddresses)
	}
	isAnonymous := l.authentication.Type == v1beta1.AuthenticationNone
	if isAnonymous {
		f.note(Changed, "its clients can do nothing until a KafkaUser with the principal ANONYMOUS allows it. To add ACLs later, set authorization.allowAll: see docs/security.md#securing-an-open-cluster")
	}
	if l.encrypted {
		return out
	}
	worksWithoutTLS := isAnonymous || l.authentication.Type == v1beta1.AuthenticationSCRAM
	switch {
	case worksWithoutTLS && l.service == nil:
		out.TLS = &v1beta1.ListenerTLS{Enabled: new(false)}
	case worksWithoutTLS:
		f.note(Changed, "its clients now need TLS. To add it later, set tls.enabled to false, and external.allowWithoutTLS: see docs/security.md#securing-an-open-cluster")
	default:
		f.note(Changed, "its clients now need TLS")
	}
	return out
}

// secureAs sets encryption and authentication from Kafka's security.protocol and ssl.client.auth.
func (l *listener) secureAs(protocol, clientAuth *field) {
	name := protocol.oneOf("SASL_PLAINTEXT", "SASL_SSL", "SSL", "PLAINTEXT")
	l.encrypted = strings.HasSuffix(name, "SSL")
	l.authentication.Type = v1beta1.AuthenticationNone
	switch name {
	case "SASL_PLAINTEXT", "SASL_SSL":
		l.authentication.Type = v1beta1.AuthenticationSCRAM
		protocol.note(Changed, "clients authenticate with SCRAM: see docs/listeners.md for other mechanisms")
	case "SSL":
		demand := clientAuth.oneOf("required", "requested", "none")
		if demand != "none" {
			l.authentication.Type = v1beta1.AuthenticationTLS
		}
		if demand == "requested" {
			clientAuth.note(Changed, "every client now needs a certificate")
		}
	}
}

// claimsAddress matches the annotations by which well-known controllers bind a Service to something that exists only once.
var claimsAddress = regexp.MustCompile(`(?i)^external-dns\.|(balancer-?|elb\.|/)(id|name|hostname|ips?|ipv[46])$|(eip-allocations|ip(v[46])?-addresses|pip-name|dns-label-name|lb-ipam-ips)$`)

// nodePortOrBalancer keeps what restricts a Service, because an annotation is often all that keeps it off the internet.
// A load balancer also keeps its traffic policy, whose default was Cluster.
func nodePortOrBalancer(kind string, annotations, ranges, policy *field) *v1beta1.ExternalService {
	s := &v1beta1.ExternalService{Type: v1beta1.ExternalServiceType(kind), Annotations: map[string]string{}}
	for _, a := range annotations.entries() {
		switch {
		case claimsAddress.MatchString(a.key):
			a.leaveOut("it could take a name, an address or a load balancer away from the old cluster")
		case secretive.MatchString(a.key + a.peek()):
			a.leaveOut("it may be a secret")
		default:
			s.Annotations[a.key] = a.text()
		}
	}
	if s.Type == v1beta1.ExternalLoadBalancer {
		s.LoadBalancerSourceRanges = ranges.texts()
		s.ExternalTrafficPolicy = policy.oneOf("Cluster", "Local")
	}
	return s
}

// keepTrafficPolicy writes out the previous default of a load balancer, unless allowedSources needs Local.
func keepTrafficPolicy(l v1beta1.Listener) {
	if !cluster.IsProxied(l) || cluster.NeedsClientAddresses(l) {
		return
	}
	service := cmp.Or(l.External.Service, &v1beta1.ExternalService{})
	if cmp.Or(service.Type, v1beta1.ExternalLoadBalancer) == v1beta1.ExternalLoadBalancer {
		service.ExternalTrafficPolicy = cmp.Or(service.ExternalTrafficPolicy, "Cluster")
		l.External.Service = service
	}
}

// serviceTemplateOf translates the Service settings that external.service lacks. Both sources use the Kubernetes field names.
func serviceTemplateOf(s *v1beta1.ExternalService, f, labels *field) *runtime.RawExtension {
	spec, template := map[string]any{}, map[string]any{}
	if policy := f.get("ipFamilyPolicy"); policy.exists() {
		spec["ipFamilyPolicy"] = policy.text()
	}
	if families := f.get("ipFamilies"); families.exists() {
		spec["ipFamilies"] = families.texts()
	}
	if s.Type == v1beta1.ExternalLoadBalancer && f.get("allocateLoadBalancerNodePorts").oneOf("true", "false") == "false" {
		spec["allocateLoadBalancerNodePorts"] = false
	}
	if len(spec) > 0 {
		template["spec"] = spec
	}
	if copied := labelsOf(labels); len(copied) > 0 {
		template["metadata"] = map[string]any{"labels": copied}
	}
	return rawTemplate(template)
}

// assignBrokerPorts gives each external listener a range that contains no port of another.
func assignBrokerPorts(listeners []v1beta1.Listener, brokers int32) {
	next := v1beta1.BrokerPorts{First: firstBrokerPort, Count: brokers + spareBrokerPorts}
	isInside := func(l v1beta1.Listener) bool { return l.Port >= next.First && l.Port < next.First+next.Count }
	for _, l := range listeners {
		if l.External == nil {
			continue
		}
		for slices.ContainsFunc(listeners, isInside) {
			next.First += next.Count
		}
		l.External.BrokerPorts = new(next)
		next.First += next.Count
	}
}

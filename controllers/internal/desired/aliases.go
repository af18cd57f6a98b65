package desired

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	discoveryv1ac "k8s.io/client-go/applyconfigurations/discovery/v1"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// LabelAlias marks the Services that exist for aliases.
const LabelAlias = "kafka.koperator.dev/alias"

// SpecAliases returns the further host names that the spec gives a node.
func SpecAliases(kc *v1beta1.KafkaCluster, node *Node) (names []string) {
	if node.Alias != "" {
		return []string{node.Alias}
	}
	for i := range kc.Spec.Listeners {
		if l := &kc.Spec.Listeners[i]; l.AdvertisedDomain != "" && node.IsBroker() {
			names = append(names, cluster.AdvertisedHost(kc, l, node.ID))
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// CheckAliases refuses aliases that Koperator cannot make resolve to the node.
func CheckAliases(kc *v1beta1.KafkaCluster, node *Node) error {
	for _, name := range SpecAliases(kc, node) {
		alias := cluster.ParseAlias(name)
		collides := func(other v1beta1.Node) bool {
			taken := cluster.ParseAlias(other.Alias)
			return other.ID != node.ID && taken.Service == alias.Service && (taken.Host == alias.Host || taken.Host == "" || alias.Host == "")
		}
		switch {
		case alias.Namespace != kc.Namespace:
			return fmt.Errorf("its alias %s is outside the namespace %s: correct alias or advertisedDomain", name, kc.Namespace)
		case alias.Service == cluster.HeadlessServiceName(kc.Name) && alias.Host != cluster.PodName(kc.Name, node.ID), alias.Service == cluster.BootstrapServiceName(kc.Name):
			return fmt.Errorf("its alias %s needs the Service %s, which the cluster has already: give the KafkaCluster another name", name, alias.Service)
		case slices.ContainsFunc(kc.Spec.Nodes, collides), alias.Host == "" && slices.Contains(kc.Spec.BootstrapAliases, alias.Service):
			return fmt.Errorf("its alias %s would resolve to other nodes too: give each node its own", name)
		}
	}
	return nil
}

// aliasNames returns every form of a node's aliases, for its certificate.
func aliasNames(kc *v1beta1.KafkaCluster, node *Node) (names []string) {
	for _, name := range node.Aliases {
		alias := cluster.ParseAlias(name)
		names = append(append(names, name), cluster.HostNames(kc, strings.TrimPrefix(alias.Host+"."+alias.Service, "."))...)
	}
	if node.IsBroker() {
		for _, service := range kc.Spec.BootstrapAliases {
			names = append(names, cluster.HostNames(kc, service)...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// BootstrapServers returns bootstrap.servers for a listener without proxies. A certificate for an advertisedDomain need not cover any bootstrap
// Service, so its clients start from the first brokers.
func BootstrapServers(kc *v1beta1.KafkaCluster, l *v1beta1.Listener) string {
	if l.Direct != nil {
		return l.Direct.Bootstrap
	}
	if l.AdvertisedDomain == "" || !hasGivenCertificate(l) {
		return fmt.Sprintf("%s:%d", cluster.ServiceHost(kc, cluster.BootstrapServiceName(kc.Name)), l.Port)
	}
	var servers []string
	brokers := cluster.Brokers(kc)
	for _, id := range brokers[:min(len(brokers), 3)] {
		servers = append(servers, fmt.Sprintf("%s:%d", cluster.AdvertisedHost(kc, l, id), l.Port))
	}
	return strings.Join(servers, ",")
}

// AliasedNode is a node with the IP address of its Pod, if it has one.
type AliasedNode struct {
	*Node
	IP string
}

// AliasService is a Service for aliases. Kubernetes publishes a Pod's host name only in the Service that is its subdomain, so further
// names need a Service without a selector, and Hosts for its EndpointSlice.
type AliasService struct {
	Service *corev1ac.ServiceApplyConfiguration
	// Hosts maps host names to IP addresses. It is nil if the Service has a selector.
	Hosts map[string]string
}

// AliasServices returns the Services for all aliases, by name. open is as for BootstrapService.
func AliasServices(kc *v1beta1.KafkaCluster, nodes []AliasedNode, open map[string][]int32) map[string]AliasService {
	all := map[string]AliasService{}
	named := func(name string) *corev1ac.ServiceApplyConfiguration {
		return BootstrapService(kc, open).WithName(name).WithLabels(map[string]string{LabelAlias: yes})
	}
	for _, node := range nodes {
		for _, name := range node.Aliases {
			alias := cluster.ParseAlias(name)
			if all[alias.Service].Service == nil {
				all[alias.Service] = nodeService(kc, named(alias.Service), alias, node.ID)
			}
			all[alias.Service].publish(alias.Host, node.IP)
		}
	}
	for _, name := range kc.Spec.BootstrapAliases {
		if all[name].Service == nil {
			all[name] = AliasService{Service: named(name)}
		}
		for _, node := range nodes { // clients may bootstrap from a headless Service, which must outlive the brokers that have aliases
			if node.IsBroker() && len(node.Aliases) == 0 {
				all[name].publish(cluster.PodName(kc.Name, node.ID), node.IP)
			}
		}
	}
	delete(all, cluster.BootstrapServiceName(kc.Name))
	delete(all, cluster.HeadlessServiceName(kc.Name))
	return all
}

func nodeService(kc *v1beta1.KafkaCluster, service *corev1ac.ServiceApplyConfiguration, alias cluster.Alias, id int32) AliasService {
	service.Spec.WithClusterIP(corev1.ClusterIPNone).WithPublishNotReadyAddresses(true).Selector = nil
	if alias.Host != "" {
		return AliasService{service, map[string]string{}}
	}
	service.Spec.WithSelector(nodeSelector(kc)).WithSelector(map[string]string{v1beta1.LabelNodeID: fmt.Sprint(id)})
	return AliasService{Service: service}
}

func (s AliasService) publish(host, ip string) {
	if s.Hosts != nil && host != "" && ip != "" {
		s.Hosts[host] = ip
	}
}

// EndpointSlice returns the DNS records of an existing Service, which owns them.
func (s AliasService) EndpointSlice(kc *v1beta1.KafkaCluster, service *corev1.Service, family corev1.IPFamily) *discoveryv1ac.EndpointSliceApplyConfiguration {
	slice := discoveryv1ac.EndpointSlice(service.Name+"-"+strings.ToLower(string(family)), kc.Namespace).
		WithLabels(ClusterLabels(kc)).
		WithLabels(map[string]string{discoveryv1.LabelServiceName: service.Name, discoveryv1.LabelManagedBy: v1beta1.GroupVersion.Group}).
		WithOwnerReferences(metav1ac.OwnerReference().WithAPIVersion("v1").WithKind("Service").WithName(service.Name).WithUID(service.UID)).
		WithAddressType(discoveryv1.AddressType(family))
	for _, port := range s.Service.Spec.Ports {
		slice.WithPorts(discoveryv1ac.EndpointPort().WithName(*port.Name).WithPort(*port.Port))
	}
	for _, host := range slices.Sorted(maps.Keys(s.Hosts)) {
		if ip := s.Hosts[host]; strings.Contains(ip, ":") == (family == corev1.IPv6Protocol) {
			slice.WithEndpoints(discoveryv1ac.Endpoint().WithHostname(host).WithAddresses(ip).WithConditions(discoveryv1ac.EndpointConditions().WithReady(true)))
		}
	}
	return slice
}

// Endpoints returns the same records for kube-dns, which GKE runs and which ignores EndpointSlices (kubernetes/dns#504).
func Endpoints(slice *discoveryv1ac.EndpointSliceApplyConfiguration) *corev1ac.EndpointsApplyConfiguration { //nolint:staticcheck // deprecated, but still read
	subset := corev1ac.EndpointSubset()
	for _, e := range slice.Endpoints {
		subset.WithAddresses(corev1ac.EndpointAddress().WithHostname(*e.Hostname).WithIP(e.Addresses[0]))
	}
	for _, port := range slice.Ports {
		subset.WithPorts(corev1ac.EndpointPort().WithName(*port.Name).WithPort(*port.Port))
	}
	endpoints := corev1ac.Endpoints(slice.Labels[discoveryv1.LabelServiceName], *slice.Namespace).
		WithLabels(slice.Labels).WithLabels(map[string]string{discoveryv1.LabelSkipMirror: yes}).
		WithOwnerReferences(&slice.OwnerReferences[0])
	if len(subset.Addresses) > 0 {
		endpoints.WithSubsets(subset)
	}
	return endpoints
}

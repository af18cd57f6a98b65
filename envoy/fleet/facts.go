package fleet

import (
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/envoy/fleet/addresses"
	"koperator.dev/koperator/envoy/fleet/objects"
	"koperator.dev/koperator/envoy/ir"
	"koperator.dev/koperator/internal/cluster"
)

// brokersOf are the brokers of the spec, and those that are being removed, sorted by id. Clients reach a broker until it is gone.
func brokersOf(kc *v1beta1.KafkaCluster, pods []*brokerPod, services []*corev1.Service) []ir.BrokerFact {
	inSpec := cluster.BrokerGroups(kc)
	ids := append(cluster.Brokers(kc), leavingBrokers(kc, inSpec, pods, services)...)
	slices.Sort(ids)
	ids = slices.Compact(ids)
	brokers, found := make([]ir.BrokerFact, len(ids)), make(map[int32]*ir.BrokerFact, len(ids))
	for i, id := range ids {
		brokers[i], found[id] = ir.BrokerFact{ID: id, Group: inSpec[id]}, &brokers[i]
	}
	addFormerGroups(inSpec, services, found)
	for _, pod := range pods {
		pod.addTo(found[pod.id])
	}
	addAllocated(kc, found)
	addFormerProxies(kc, services, found)
	return brokers
}

// addFormerGroups adds what only the Services still know of brokers that are being removed.
func addFormerGroups(inSpec map[int32]string, services []*corev1.Service, brokers map[int32]*ir.BrokerFact) {
	for _, service := range services {
		for id, group := range objects.NodeGroupsOf(service) {
			if broker := brokers[id]; broker != nil && inSpec[id] == "" {
				broker.Group, broker.Proxies = group, service.Labels[objects.LabelGroup]
			}
		}
	}
}

// addAllocated adds the addresses in the status that brokers do not advertise.
func addAllocated(kc *v1beta1.KafkaCluster, brokers map[int32]*ir.BrokerFact) {
	for _, listener := range kc.Status.ExternalListeners {
		name := cluster.ListenerName(v1beta1.Listener{Name: listener.Name})
		for _, allocated := range listener.Brokers {
			broker := brokers[allocated.ID]
			if broker == nil || allocated.Host == "" {
				continue
			}
			if address := (cluster.Address{Host: allocated.Host, Port: allocated.Port}); address != broker.Advertised[name] {
				broker.Allocated = append(broker.Allocated, ir.Allocated{Listener: listener.Name, Address: address})
			}
		}
	}
}

// addFormerProxies adds the groups through whose Services clients may still reach brokers that have moved to another group.
func addFormerProxies(kc *v1beta1.KafkaCluster, services []*corev1.Service, brokers map[int32]*ir.BrokerFact) {
	for _, service := range services {
		group := service.Labels[objects.LabelGroup]
		if group == "" {
			continue // these proxies lead to all brokers
		}
		for id := range brokersBehind(service) {
			if broker := brokers[id]; broker != nil && ir.GroupOf(kc, *broker) != group && !slices.Contains(broker.FormerProxies, group) {
				broker.FormerProxies = append(broker.FormerProxies, group)
				slices.Sort(broker.FormerProxies)
			}
		}
	}
}

// brokersBehind are those that the Service of a group leads to. Its ports count too, because annotations can get lost.
func brokersBehind(service *corev1.Service) sets.Set[int32] {
	ids := sets.KeySet(objects.PortsOf(service)).Delete(ir.Own)
	for id := range objects.NodeGroupsOf(service) {
		ids.Insert(id)
	}
	for id := range objects.FormerBrokersOf(service) {
		ids.Insert(id)
	}
	return ids
}

// retiredGroups are the groups of proxies that the spec no longer has. They have Services until their clients are gone.
func retiredGroups(kc *v1beta1.KafkaCluster, services []*corev1.Service) []string {
	var retired []string
	for _, service := range services {
		group := service.Labels[objects.LabelGroup]
		isPresent := slices.ContainsFunc(ir.Fleets(kc), func(f ir.Fleet) bool { return f.Group == group })
		if service.Labels[objects.LabelListener] != "" && !isPresent {
			retired = append(retired, group)
		}
	}
	slices.Sort(retired)
	return slices.Compact(retired)
}

// leavingBrokers are the ids of the brokers that exist, although the spec does not have them. A broker has a Pod with that role. While the
// Pod is missing, the node is still in the status, and the proxies still have an address or a port for it.
func leavingBrokers(kc *v1beta1.KafkaCluster, inSpec map[int32]string, pods []*brokerPod, services []*corev1.Service) []int32 {
	var leaving []int32
	for _, pod := range pods {
		if inSpec[pod.id] == "" {
			leaving = append(leaving, pod.id)
		}
	}
	controllers := cluster.Controllers(kc) // the spec may use the id again, for a controller
	reached := sync.OnceValue(func() map[int32]bool { return reachedBrokers(kc, services) })
	for i := range kc.Status.Nodes {
		if id := kc.Status.Nodes[i].ID; inSpec[id] == "" && !slices.Contains(controllers, id) && reached()[id] {
			leaving = append(leaving, id)
		}
	}
	return leaving
}

// reachedBrokers are those for which the proxies have an address or a port.
func reachedBrokers(kc *v1beta1.KafkaCluster, services []*corev1.Service) map[int32]bool {
	reached := map[int32]bool{}
	for _, listener := range kc.Status.ExternalListeners {
		for _, broker := range listener.Brokers {
			reached[broker.ID] = true
		}
	}
	for _, service := range services {
		for id := range objects.PortsOf(service) {
			reached[id] = true
		}
		for id := range objects.NodeGroupsOf(service) {
			reached[id] = true
		}
	}
	return reached
}

// isReady is false for a Pod that is being deleted: it gets no new connections.
func isReady(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp.IsZero() && slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

// knownReaches are how clients reach a listener, or have reached it, according to its Services. If somebody has deleted them, the
// brokers still know.
func knownReaches(listener v1beta1.Listener, services []*corev1.Service, brokers []ir.BrokerFact) []objects.Reach {
	var known []objects.Reach
	var own []*corev1.Service
	for _, service := range services {
		if service.Labels[objects.LabelListener] == listener.Name {
			known, own = append(known, objects.ReachesOf(service)...), append(own, service)
		}
	}
	switch {
	case len(known) == 0 && ir.IsPortPerBroker(listener):
		return announcedDomains(listener, own, brokers)
	case len(known) == 0:
		return announcedReaches(listener, brokers)
	case len(known) == 1 || ir.IsPortPerBroker(listener):
		return known
	}
	// Any other domain may be somebody else's, such as that of a load balancer.
	isForeign := func(guess objects.Reach) bool {
		return !slices.ContainsFunc(known, func(reach objects.Reach) bool { return reach.Domain == guess.Domain })
	}
	return append(known, slices.DeleteFunc(announcedReaches(listener, overlooked(listener, known, brokers)), isForeign)...)
}

// overlooked are the brokers with a host name that no reach has. They were between two Pods when a deleted Service was created again.
func overlooked(listener v1beta1.Listener, known []objects.Reach, brokers []ir.BrokerFact) []ir.BrokerFact {
	left, name := slices.Clone(brokers), cluster.ListenerName(listener)
	for i := 0; i < len(known) && len(left) > 0; i++ { // each Service repeats the present reach
		hosts := ir.Hosts(&known[i].ExternalAccess, nil, ir.IDs(brokers))
		left = slices.DeleteFunc(left, func(b ir.BrokerFact) bool {
			return b.Advertised[name].Host == "" || b.Advertised[name].Host == hosts[b.ID]
		})
	}
	return left
}

// announcedDomains are the hosts that brokers tell clients with PortPerBroker, and that a Service has in DNS. Any other host may be that
// of a load balancer or a Node.
func announcedDomains(listener v1beta1.Listener, services []*corev1.Service, brokers []ir.BrokerFact) []objects.Reach {
	inDNS := sets.New[string]()
	for _, service := range services {
		inDNS.Insert(hostNamesOf(service)...)
	}
	for _, override := range listener.External.Brokers {
		inDNS.Delete(override.Host)
	}
	var reaches []objects.Reach
	reach := objects.ReachOf(listener)
	for _, broker := range brokers {
		if reach.Domain = broker.Advertised[cluster.ListenerName(listener)].Host; inDNS.Has(reach.Domain) {
			reaches = append(reaches, reach)
			inDNS.Delete(reach.Domain)
		}
	}
	return reaches
}

// announcedReaches are the host names and ports that brokers tell clients, or are about to, where the spec has others.
func announcedReaches(listener v1beta1.Listener, brokers []ir.BrokerFact) []objects.Reach {
	present := objects.ReachOf(listener)
	hosts := ir.Hosts(&present.ExternalAccess, nil, ir.IDs(brokers))
	var reaches []objects.Reach
	for _, told := range announcedHosts(listener, brokers, hosts) {
		former := present
		_, former.Domain, _ = strings.Cut(told.Host, ".")
		former.Brokers = nil
		if listener.External.Service.Type != v1beta1.ExternalNodePort && !hasOwnPort(listener, told.ID) {
			former.Port = told.Port
		}
		if told.Host == hosts[told.ID] && former.Port == present.Port {
			continue
		}
		at := slices.IndexFunc(reaches, func(r objects.Reach) bool {
			isTaken := slices.ContainsFunc(r.Brokers, func(b v1beta1.ExternalBrokerOverride) bool { return b.ID == told.ID })
			return r.Domain == former.Domain && r.Port == former.Port && !isTaken
		})
		if at < 0 {
			reaches, at = append(reaches, former), len(reaches)
		}
		reaches[at].Brokers = append(reaches[at].Brokers, v1beta1.ExternalBrokerOverride{ID: told.ID, Host: told.Host})
	}
	return reaches
}

// announcedHosts are the addresses of brokers that can be those of SNI: each is one broker's alone, and has its id or is in the spec. An
// earlier listener with the same name may have had a port for each broker. Its host is a domain, and the zone above that is not ours.
func announcedHosts(listener v1beta1.Listener, brokers []ir.BrokerFact, inSpec map[int32]string) []v1beta1.ExternalBrokerOverride {
	var all []v1beta1.ExternalBrokerOverride
	sharers := map[string]int{}
	for _, broker := range brokers {
		sharers[broker.Advertised[cluster.ListenerName(listener)].Host]++
	}
	for _, broker := range brokers {
		for _, address := range []cluster.Address{broker.Advertised[cluster.ListenerName(listener)], broker.AllocatedOn(listener.Name)} {
			label, domain, _ := strings.Cut(address.Host, ".")
			isOwn := strings.Contains(label, strconv.Itoa(int(broker.ID))) && net.ParseIP(address.Host) == nil || address.Host == inSpec[broker.ID]
			if isOwn && sharers[address.Host] < 2 && strings.Contains(domain, ".") {
				all = append(all, v1beta1.ExternalBrokerOverride{ID: broker.ID, Host: address.Host, Port: address.Port})
			}
		}
	}
	return all
}

func hasOwnPort(listener v1beta1.Listener, id int32) bool {
	return slices.ContainsFunc(listener.External.Brokers, func(b v1beta1.ExternalBrokerOverride) bool { return b.ID == id && b.Port != 0 })
}

// announcedPorts are the ports that brokers tell clients, in mode PortPerBroker and without a Service of type NodePort. Otherwise, and
// for brokers with a port of their own in the spec, they are not those of the proxies.
func announcedPorts(listener v1beta1.Listener, brokers []ir.BrokerFact) map[int32]int32 {
	ports := map[int32]int32{}
	if !ir.IsPortPerBroker(listener) || listener.External.Service.Type == v1beta1.ExternalNodePort {
		return ports
	}
	name := cluster.ListenerName(listener)
	for _, broker := range brokers {
		port := broker.Advertised[name].Port
		if port != 0 && port != listener.Port && port != listener.External.Port && !hasOwnPort(listener, broker.ID) {
			ports[broker.ID] = port
		}
	}
	return ports
}

// formerAccess is how clients may still reach listeners, because their spec has changed.
func formerAccess(listeners []v1beta1.Listener, services []*corev1.Service, brokers []ir.BrokerFact) map[string][]v1beta1.ExternalAccess {
	former := map[string][]v1beta1.ExternalAccess{}
	for _, listener := range listeners {
		former[listener.Name] = addresses.Former(listener, knownReaches(listener, services, brokers))
	}
	return former
}

// proxyPorts are the ports of listeners and brokers according to the status.
func proxyPorts(kc *v1beta1.KafkaCluster) map[string]map[int32]int32 {
	ports := map[string]map[int32]int32{}
	for _, listener := range kc.Status.ExternalListeners {
		ports[listener.Name] = make(map[int32]int32, len(listener.Brokers))
		if listener.ProxyPort != 0 {
			ports[listener.Name][ir.Own] = listener.ProxyPort
		}
		for _, broker := range listener.Brokers {
			if broker.ProxyPort != 0 {
				ports[listener.Name][broker.ID] = broker.ProxyPort
			}
		}
	}
	return ports
}

// listenerStatus is the status of a listener. It is empty if there is none.
func listenerStatus(kc *v1beta1.KafkaCluster, name string) v1beta1.ExternalListenerStatus {
	for _, status := range kc.Status.ExternalListeners {
		if status.Name == name {
			return status
		}
	}
	return v1beta1.ExternalListenerStatus{}
}

// revisionOf is the revision of the templates according to the status, 0 if there is none.
func revisionOf(kc *v1beta1.KafkaCluster) int32 {
	var revision int32
	for _, listener := range kc.Status.ExternalListeners {
		revision = max(revision, listener.TemplateRevision)
	}
	return revision
}

func isBroker(pod client.Object) bool { return pod.GetLabels()[v1beta1.LabelBroker] == "true" }

// isOfProxies tells the Pods of proxies, and their other objects, from those of brokers and Gateways.
func isOfProxies(obj client.Object) bool {
	return obj.GetLabels()[v1beta1.LabelComponent] == v1beta1.ComponentEnvoy
}

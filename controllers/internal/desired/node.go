package desired

import (
	"maps"
	"net"
	"net/netip"
	"slices"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// Node is a node of the spec with the external addresses that envoy-manager has assigned to it.
type Node struct {
	cluster.Node

	// Addresses are the advertised external addresses, by listener name. An external listener stays closed until it has
	// one.
	Addresses map[string]cluster.Address
	// Controllers are the ids of the controllers through which the node finds the metadata quorum: those of the spec, and those
	// that are leaving and may be the only ones that vote.
	Controllers []int32
	// Authorizer says whether the node starts with the authorizer.
	Authorizer AuthorizerPhase
	// Quorum is set while the quorum is an adopted one.
	Quorum PreviousQuorum
	// Aliases are all further host names that must resolve to the node.
	Aliases []string
	// SmallestVolume is the size that the default segment size follows. It is zero to keep Kafka's default.
	SmallestVolume int64
}

// Nodes returns the nodes of the spec, sorted by id.
func Nodes(kc *v1beta1.KafkaCluster) []Node {
	resolved, addresses := cluster.Nodes(kc), allocatedAddresses(kc)
	controllers := cluster.Controllers(kc)
	nodes := make([]Node, len(resolved))
	for i := range resolved {
		nodes[i].Node, nodes[i].Controllers = resolved[i], controllers
		nodes[i].addAddresses(kc.Spec.Listeners, addresses)
	}
	return nodes
}

// Former returns a node that has left the spec, with its volumes: see cluster.Former.
func Former(kc *v1beta1.KafkaCluster, id int32, group string, roles []v1beta1.Role, volumes []cluster.Volume) (node *Node, isKnown bool) {
	node = &Node{}
	node.Node, isKnown = cluster.Former(kc, id, group, roles)
	node.Volumes = volumes
	if len(volumes) > 0 && node.Volume(node.MetadataVolume) == nil {
		node.MetadataVolume = volumes[0].Name
	}
	node.addAddresses(kc.Spec.Listeners, allocatedAddresses(kc))
	return node, isKnown
}

// HasExternalListeners reports whether the cluster can be reached from outside Kubernetes.
func HasExternalListeners(kc *v1beta1.KafkaCluster) bool {
	return slices.ContainsFunc(kc.Spec.Listeners, isExternal)
}

func isExternal(l v1beta1.Listener) bool { return l.External != nil }

// allocated returns the addresses that envoy-manager or listeners[].direct has assigned, by listener and broker. A listener needs a
// bootstrap host too: the broker's certificate covers both, and is read only when the broker starts.
type allocated map[string]map[int32]cluster.Address

func allocatedAddresses(kc *v1beta1.KafkaCluster) allocated {
	addresses := allocated{}
	for i := range kc.Status.ExternalListeners {
		listener := &kc.Status.ExternalListeners[i]
		if listener.Bootstrap == "" {
			continue
		}
		addresses[listener.Name] = map[int32]cluster.Address{}
		for j := range listener.Brokers {
			if b := &listener.Brokers[j]; b.Host != "" && b.Port > 0 {
				addresses[listener.Name][b.ID] = cluster.Address{Host: b.Host, Port: b.Port}
			}
		}
	}
	for _, l := range kc.Spec.Listeners {
		if l.Direct != nil {
			addresses[l.Name] = directAddresses(l.Direct)
		}
	}
	return addresses
}

// addAddresses gives a broker its assigned addresses.
func (n *Node) addAddresses(listeners []v1beta1.Listener, addresses allocated) {
	if !n.IsBroker() {
		return
	}
	n.Addresses = map[string]cluster.Address{}
	for _, l := range listeners {
		if address, ok := addresses[l.Name][n.ID]; ok && isExposed(l) {
			n.Addresses[l.Name] = address
		}
	}
}

// Unaddressed returns the external listeners for which a broker has no address.
func (n *Node) Unaddressed(kc *v1beta1.KafkaCluster) []string {
	var missing []string
	for _, l := range kc.Spec.Listeners {
		if _, ok := n.Addresses[l.Name]; !ok && n.IsBroker() && isExposed(l) {
			missing = append(missing, l.Name)
		}
	}
	return missing
}

// WithFormerAddresses returns a copy of a broker, with missing addresses taken from its previous advertised listeners.
func (n *Node) WithFormerAddresses(kc *v1beta1.KafkaCluster, started *Intent) *Node {
	complete := *n
	complete.Addresses = maps.Clone(n.Addresses)
	told := cluster.ParseListeners(started.properties["advertised.listeners"])
	for _, l := range kc.Spec.Listeners {
		address, ok := told[cluster.ListenerName(l)]
		if _, known := n.Addresses[l.Name]; ok && !known && n.IsBroker() && isExposed(l) {
			complete.Addresses[l.Name] = address
		}
	}
	return &complete
}

// bootstrapHosts returns the hosts in an exposed listener's bootstrap.servers. With proxies, the host is "" until envoy-manager has
// set it, and if bootstrap.servers lists individual brokers.
func bootstrapHosts(kc *v1beta1.KafkaCluster, l *v1beta1.Listener) []string {
	if l.Direct != nil {
		return directBootstrapHosts(l.Direct)
	}
	for i := range kc.Status.ExternalListeners {
		if kc.Status.ExternalListeners[i].Name == l.Name {
			host, _, _ := net.SplitHostPort(kc.Status.ExternalListeners[i].Bootstrap)
			return []string{host}
		}
	}
	return nil
}

// pendingBootstrapHost returns the host that envoy-manager will publish once the brokers present it, or "".
func pendingBootstrapHost(kc *v1beta1.KafkaCluster, l *v1beta1.Listener) string {
	host, _, _ := net.SplitHostPort(statusOf(kc, l).PendingBootstrap)
	return host
}

// PendingHosts returns the hosts of a listener that wait for its certificate.
func PendingHosts(kc *v1beta1.KafkaCluster, l *v1beta1.Listener) []string {
	hosts := statusOf(kc, l).PendingHosts
	if host := pendingBootstrapHost(kc, l); host != "" {
		return append([]string{host}, hosts...)
	}
	return hosts
}

func statusOf(kc *v1beta1.KafkaCluster, l *v1beta1.Listener) *v1beta1.ExternalListenerStatus {
	for i := range kc.Status.ExternalListeners {
		if kc.Status.ExternalListeners[i].Name == l.Name {
			return &kc.Status.ExternalListeners[i]
		}
	}
	return &v1beta1.ExternalListenerStatus{}
}

// advertised returns the address of a node on a listener, as clients see it.
func advertised(kc *v1beta1.KafkaCluster, node *Node, l listener) cluster.Address {
	if l.external != nil {
		return *l.external
	}
	if l.client != nil {
		return cluster.Address{Host: cluster.AdvertisedHost(kc, l.client, node.ID), Port: l.port}
	}
	return cluster.Address{Host: cluster.NodeHost(kc, node.ID), Port: l.port}
}

// externalHosts returns all hosts in external clients' bootstrap.servers and advertised listeners for a node, by kind.
func externalHosts(kc *v1beta1.KafkaCluster, node *Node) (names []string, addresses []netip.Addr) {
	for _, l := range kc.Spec.Listeners {
		if !isExposed(l) || !node.IsBroker() {
			continue
		}
		for _, host := range append(bootstrapHosts(kc, &l), pendingBootstrapHost(kc, &l), node.fixedHost(l.Name)) {
			if ip, err := netip.ParseAddr(host); err == nil {
				addresses = append(addresses, ip)
			} else if host != "" {
				names = append(names, host)
			}
		}
	}
	slices.Sort(names)
	slices.SortFunc(addresses, netip.Addr.Compare)
	return slices.Compact(names), slices.Compact(addresses)
}

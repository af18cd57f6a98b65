package desired

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

const (
	listenersVolume = "listeners"
	listenersPath   = "/etc/kafka/listeners"
)

// ListenerRoots is the key of the Secret with the CAs of a listener's certificate, for its users. It is empty for a public CA.
func ListenerRoots(l *v1beta1.Listener) string { return l.Name + ".ca" }

// ListenerKeystore is the key of the Secret with the key store of a listener.
func ListenerKeystore(l *v1beta1.Listener) string { return l.Name + ".pem" }

// ListenersSecret contains the key stores of listeners with a custom certificate, and the trust stores of those with client CAs.
func ListenersSecret(kc *v1beta1.KafkaCluster, data map[string][]byte) *corev1ac.SecretApplyConfiguration {
	return corev1ac.Secret(cluster.ListenersSecretName(kc.Name), kc.Namespace).
		WithLabels(ClusterLabels(kc)).
		WithOwnerReferences(cluster.OwnerReference(kc)).
		WithType(corev1.SecretTypeOpaque).
		WithData(data)
}

// GivenCertificates are the listeners with a certificate that Koperator does not issue.
func GivenCertificates(kc *v1beta1.KafkaCluster) []*v1beta1.Listener {
	return listenersWith(kc, hasGivenCertificate)
}

func listenersWith(kc *v1beta1.KafkaCluster, property func(*v1beta1.Listener) bool) []*v1beta1.Listener {
	var listeners []*v1beta1.Listener
	for i := range kc.Spec.Listeners {
		if l := &kc.Spec.Listeners[i]; property(l) {
			listeners = append(listeners, l)
		}
	}
	return listeners
}

func hasGivenCertificate(l *v1beta1.Listener) bool { return l.TLS != nil && l.TLS.Certificate != nil }

// hasOwnStore reports whether a listener has a key store or a trust store in the listeners' Secret.
func hasOwnStore(l *v1beta1.Listener) bool { return hasGivenCertificate(l) || TrustsClientCAs(l) }

func readsListenersSecret(kc *v1beta1.KafkaCluster, node *Node) bool {
	return node.IsBroker() && len(listenersWith(kc, hasOwnStore)) > 0
}

// ListenerHosts are the hosts that clients of a listener connect to, as far as they are known.
func ListenerHosts(kc *v1beta1.KafkaCluster, nodes []*Node, l *v1beta1.Listener) []string {
	var hosts []string
	switch {
	case isExternal(*l):
		hosts = bootstrapHosts(kc, l)
	case l.Direct != nil && !FollowsWorkerNodes(l.Direct):
		hosts = bootstrapHosts(kc, l)
	case l.Direct == nil && l.AdvertisedDomain == "": // see BootstrapServers
		hosts = []string{cluster.ServiceHost(kc, cluster.BootstrapServiceName(kc.Name))}
	}
	for _, node := range nodes {
		host := cluster.AdvertisedHost(kc, l, node.ID)
		if isExposed(*l) {
			host = node.fixedHost(l.Name)
		}
		if node.IsBroker() {
			hosts = append(hosts, host)
		}
	}
	slices.Sort(hosts)
	return slices.DeleteFunc(slices.Compact(hosts), func(host string) bool { return host == "" })
}

package desired

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// CertificateSubject is the common name of a node's certificate. It never changes, because Kafka does not reload a key store
// with another subject.
func CertificateSubject(kc *v1beta1.KafkaCluster, node *Node) string {
	return cluster.PodName(kc.Name, node.ID)
}

// CertificateNames returns the DNS names in a node's certificate: its own host names and, for brokers, the names of the
// bootstrap Service and of all external listeners.
func CertificateNames(kc *v1beta1.KafkaCluster, node *Node) []string {
	names := cluster.HostNames(kc, cluster.PodName(kc.Name, node.ID)+"."+cluster.HeadlessServiceName(kc.Name))
	if node.IsBroker() {
		names = append(names, cluster.HostNames(kc, cluster.BootstrapServiceName(kc.Name))...)
	}
	external, _ := externalHosts(kc, node)
	return slices.Concat(names, external, aliasNames(kc, node))
}

// CertificateAddresses returns the IP addresses in a node's certificate, for load balancers without a DNS name.
func CertificateAddresses(kc *v1beta1.KafkaCluster, node *Node) []netip.Addr {
	_, addresses := externalHosts(kc, node)
	return addresses
}

// Keys in the Secrets of nodes and clients, in addition to those of type kubernetes.io/tls.
const (
	// AuthorityKey contains the cluster's trust bundle: the previous, current and next CA.
	AuthorityKey = "ca.crt"
	// KeystoreKey contains the private key followed by the certificate, the format of Kafka's PEM key stores.
	KeystoreKey = "keystore.pem"
)

// AuthoritySecret contains the cluster's CA with its private key. It is retained together with the volumes, so that clients
// still trust a cluster that is created again.
func AuthoritySecret(kc *v1beta1.KafkaCluster, data map[string][]byte) *corev1ac.SecretApplyConfiguration {
	secret := corev1ac.Secret(cluster.AuthoritySecretName(kc.Name), kc.Namespace).
		WithLabels(retained(ClusterLabels(kc))).
		WithType(corev1.SecretTypeTLS).
		WithData(data)
	if kc.Spec.VolumeDeletionPolicy == v1beta1.DeleteVolumes {
		secret.WithOwnerReferences(cluster.OwnerReference(kc))
	}
	if issuer := Issuer(kc); issuer != nil {
		secret.WithAnnotations(map[string]string{v1beta1.AnnotationIssuer: issuer.Name})
	}
	return secret
}

// LeafSecret contains the private key and the certificate of a node or a client.
func LeafSecret(kc *v1beta1.KafkaCluster, name string, certificate, key, keystore, authority []byte) *corev1ac.SecretApplyConfiguration {
	return corev1ac.Secret(name, kc.Namespace).
		WithLabels(ClusterLabels(kc)).
		WithOwnerReferences(cluster.OwnerReference(kc)).
		WithType(corev1.SecretTypeTLS).
		WithData(map[string][]byte{
			corev1.TLSCertKey:       certificate,
			corev1.TLSPrivateKeyKey: key,
			KeystoreKey:             keystore,
			AuthorityKey:            authority,
		})
}

// InsideAddress returns the address of a node's reserved listener, which only nodes and operator components use.
func InsideAddress(kc *v1beta1.KafkaCluster, node *Node) string {
	port := ControllerPort
	if node.IsBroker() {
		port = cluster.ReplicationPort
	}
	return fmt.Sprintf("%s:%d", cluster.NodeHost(kc, node.ID), port)
}

// ReloadProperties returns the dynamic configuration that makes a node reload its certificates, even if the values are unchanged. One
// listener is enough: Kafka 4.3.1 then checks the files of all listeners, including a combined node's controller listener.
func ReloadProperties(node *Node) map[string]string {
	listener := controllerListener
	if node.IsBroker() {
		listener = replicationListener
	}
	return map[string]string{"listener.name." + strings.ToLower(listener) + ".ssl.keystore.location": keyStoreFile}
}

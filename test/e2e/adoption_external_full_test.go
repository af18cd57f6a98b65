//go:build e2e && full

package e2e

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// exposedAt waits for the address of a load balancer. A node port has no host.
func exposedAt(t *testing.T, namespace, name string) (address cluster.Address) {
	t.Helper()
	waitFor(t, patience, "the address of Service "+name, func(ctx context.Context) (string, bool) {
		s := &corev1.Service{}
		if err := kube.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, s); err != nil {
			return err.Error(), false
		}
		if ingress := s.Status.LoadBalancer.Ingress; len(ingress) > 0 {
			address = cluster.Address{Host: ingress[0].IP, Port: s.Spec.Ports[0].Port}
		} else if s.Spec.Type == corev1.ServiceTypeNodePort {
			address = cluster.Address{Port: s.Spec.Ports[0].NodePort}
		}
		return "none", address.Port != 0
	})
	return address
}

// externalSeed returns the address of a Service for clients outside Kubernetes.
func (l *oldLayout) externalSeed(service string) kgo.Opt {
	address, nodes := exposedAt(l.t, l.Namespace, service), &corev1.NodeList{}
	if err := kube.List(l.t.Context(), nodes); err != nil {
		l.t.Fatal(err)
	}
	if address.Host == "" {
		address.Host = nodes.Items[0].Status.Addresses[0].Address
	}
	return kgo.SeedBrokers(address.String())
}

// trustingAs checks for one fixed name, because no certificate names the worker nodes.
func (l *oldLayout) trustingAs(secret, name string) kgo.Opt {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(l.secret(secret, "ca.crt"))
	return kgo.DialTLSConfig(&tls.Config{RootCAs: roots, ServerName: name})
}

// exposeBroker gives a new broker a Service and an address on each listener that has one per broker, as the manual says.
func (a *adoptee) exposeBroker(t *testing.T, id int32) {
	t.Helper()
	for i, l := range a.mustGet(t).Spec.Listeners {
		if l.Direct == nil {
			continue
		}
		s := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: a.namespace, Name: fmt.Sprint(l.Name, "-", id)}, Spec: corev1.ServiceSpec{
			Type: corev1.ServiceTypeLoadBalancer, Ports: []corev1.ServicePort{{Port: l.Port}},
			Selector: map[string]string{v1beta1.LabelCluster: a.name, v1beta1.LabelNodeID: fmt.Sprint(id)},
		}}
		if l.Direct.Brokers[0].Host == "" {
			s.Spec.Type = corev1.ServiceTypeNodePort
		}
		if err := kube.Create(t.Context(), s); err != nil {
			t.Fatal(err)
		}
		address := exposedAt(t, a.namespace, s.Name)
		a.change(t, func(spec *v1beta1.KafkaClusterSpec) {
			direct := spec.Listeners[i].Direct
			direct.Brokers = append(direct.Brokers, v1beta1.DirectAddress{ID: id, Host: address.Host, Port: address.Port})
		})
	}
}

package main

import (
	"crypto/rand"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/pki"
	"koperator.dev/koperator/internal/testenv"
)

func TestExportSecrets(t *testing.T) {
	w := newOnCall(t, "{}")
	user := &v1beta1.KafkaUser{}
	w.create(user, `{metadata: {name: shop}, spec: {clusterRef: {name: orders}}}`)
	w.ChangeStatus(user, func() { user.Status.Binding = &v1beta1.BindingReference{Name: "shop-kafka"} })
	var out strings.Builder
	if err := exportSecrets(w, w.Client, w.Key("orders"), &out, io.Discard); err == nil || out.Len() > 0 {
		t.Errorf("without the user's Secret: %v, and %d bytes", err, out.Len())
	}
	w.create(&corev1.Secret{}, `{metadata: {name: shop-kafka, ownerReferences: [{apiVersion: v1, kind: Pod, name: a, uid: b}]}, data: {password: eA==}}`)
	w.Must(exportSecrets(w, w.Client, w.Key("orders"), &out, io.Discard))
	for part, isWanted := range map[string]bool{"name: orders-ca": true, "password: eA==": true, "kind: Secret": true, "uid:": false, "orders-admin": false} {
		if strings.Contains(out.String(), part) != isWanted {
			t.Errorf("%q is in the output: %t", part, !isWanted)
		}
	}
}

// adoptedSpec has what adopt writes, without adoption and the existing PVCs.
const adoptedSpec = `{bootstrapAliases: [old-kafka], listeners: [
  {name: tls, port: 9093, tls: {certificate: {secretName: orders-adopted-tls-certificate}, clientCAs: {secretName: orders-adopted-tls-client-ca}}},
  {name: sasl, port: 9094, authentication: {type: SCRAM, plain: {secretName: orders-adopted-sasl-plain}}},
  {name: custom, port: 9095, authentication: {type: Custom, custom: {saslMechanism: PLAIN, jaasConfig: {secretName: orders-adopted-custom-jaas}}}},
  {name: own, port: 9096, tls: {clientCAs: {secretName: own-ca}}}]}`

func TestAnAdoptedClusterComesBackWithItsSecrets(t *testing.T) {
	lost, recreated := newOnCall(t, "{}"), &onCall{world: newWorld(t)}
	ca, err := pki.NewAuthority("old-ca", lost.Clock.Now(), rand.Reader)
	lost.Must(err)
	server, err := ca.Issue(pki.Request{CommonName: "old", Server: true, Validity: pki.AuthorityValidity, DNSNames: hostsOf(recreated.Cluster("orders"))}, lost.Clock.Now(), rand.Reader)
	lost.Must(err)
	own, err := pki.NewAuthority("own-ca", lost.Clock.Now(), rand.Reader)
	lost.Must(err)
	const login = `org.apache.kafka.common.security.plain.PlainLoginModule required user_audit="in-jaas";`
	for name, data := range map[string]map[string][]byte{
		"orders-adopted-tls-certificate": {"tls.crt": server.CertificatePEM, "tls.key": server.KeyPEM},
		"orders-adopted-tls-client-ca":   {"ca.crt": ca.CertificatePEM},
		"orders-adopted-sasl-plain":      {"billing": []byte("in-plain")},
		"orders-adopted-custom-jaas":     {"sasl.jaas.config": []byte(login)},
		"orders-adopted-passwords":       {"shop": []byte("in-scram"), "web": []byte("in-scram")},
		"own-ca":                         {"ca.crt": own.CertificatePEM},
	} {
		lost.create(&corev1.Secret{Data: data}, `{metadata: {name: %s}}`, name)
	}
	for _, name := range []string{"shop", "web"} {
		lost.create(&v1beta1.KafkaUser{}, `{metadata: {name: %s}, spec: {clusterRef: {name: orders},
  authentication: {type: SCRAM, principal: %[1]s, password: {secretName: orders-adopted-passwords, key: %[1]s}}}}`, name)
	}
	lost.edit(adoptedSpec)

	var out strings.Builder
	lost.Must(exportSecrets(lost, lost.Client, lost.Key("orders"), &out, io.Discard))
	for _, manifest := range strings.Split(out.String(), "---\n")[1:] {
		recreated.create(&corev1.Secret{}, "%s", manifest)
	}
	recreated.create(&corev1.Secret{Data: map[string][]byte{"ca.crt": own.CertificatePEM}}, `{metadata: {name: own-ca}}`) // it is not exported
	recreated.manager = &kafkacluster.Reconciler{Client: recreated.Client, Reader: recreated.Client, Recorder: recreated.Events, Clock: recreated.Clock}
	recreated.edit(adoptedSpec)
	recreated.pass()

	// The brokers mount the first two.
	for name, parts := range map[string][]string{
		cluster.ListenersSecretName("orders"): {string(server.CertificatePEM), string(ca.CertificatePEM)},
		cluster.LoginsSecretName("orders"):    {"in-plain", "in-jaas"},
		"orders-adopted-passwords":            {"in-scram"},
	} {
		content := fmt.Sprintf("%s", testenv.Get(recreated.World, name, &corev1.Secret{}).Data)
		for _, part := range parts {
			if !strings.Contains(content, part) {
				t.Errorf("Secret %s lacks %.40q", name, part)
			}
		}
	}
	testenv.Get(recreated.World, "old-kafka", &corev1.Service{})
}

func hostsOf(kc *v1beta1.KafkaCluster) (hosts []string) {
	for _, name := range slices.Concat(cluster.HostNames(kc, cluster.HeadlessServiceName(kc.Name)), cluster.HostNames(kc, cluster.BootstrapServiceName(kc.Name))) {
		hosts = append(hosts, name, "*."+name)
	}
	return hosts
}

package kafkacluster_test

import (
	"bytes"
	"crypto/rand"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/kafkacluster/internal/certificates"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/pki"
	"koperator.dev/koperator/internal/testenv"
)

func (w *world) withClientCAs() *v1beta1.KafkaCluster {
	kc := w.Orders()
	kc.Spec.Listeners[0].TLS = &v1beta1.ListenerTLS{ClientCAs: &v1beta1.ClientCAs{SecretName: "clients"}}
	return kc
}

// giveClientCA puts a new CA into the Secret clients.
func (w *world) giveClientCA(key string) []byte {
	w.Helper()
	ca, err := pki.NewAuthority("clients", w.Clock.Now(), rand.Reader)
	w.Must(err)
	if w.Exists("clients", &corev1.Secret{}) {
		w.deleteSecret("clients")
	}
	w.Must(w.Client.Create(w, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "clients", Namespace: w.Namespace}, Data: map[string][]byte{key: ca.CertificatePEM}}))
	return ca.CertificatePEM
}

// listenerMustTrust checks that the trust store has exactly the cluster's CAs and this one, and returns it.
func (w *world) listenerMustTrust(ca []byte) []byte {
	w.Helper()
	got := testenv.Get(w.World, "orders-listeners", &corev1.Secret{}).Data["internal.trust"]
	if want := slices.Concat(testenv.Get(w.World, "orders-admin", &corev1.Secret{}).Data["ca.crt"], ca); !bytes.Equal(got, want) {
		w.Errorf("the listener trusts %v, want %v", pki.Fingerprints(got), pki.Fingerprints(want))
	}
	return got
}

func (w *world) acceptClientsOf(bundle []byte, ids ...int32) {
	var answer kafka.Handshake
	for _, ca := range pki.Certificates(bundle) {
		answer.Authorities = append(answer.Authorities, ca.RawSubject)
	}
	for _, id := range ids {
		w.answer(id, 9093, answer)
	}
}

// loadClientCAs lets all brokers load their listener's trust store.
func (w *world) loadClientCAs() {
	file := desired.ListenerTruststore(&w.Cluster("orders").Spec.Listeners[0])
	w.acceptClientsOf(testenv.Get(w.World, "orders-listeners", &corev1.Secret{}).Data[file], 100, 101, 102)
	w.Clock.Step(5 * time.Minute)
	w.Pass("orders")
}

// Repair creates the Pods, so it cannot leave their first stores to a later pass.
func TestClientCAsPrecedeTheFirstPod(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.withClientCAs()
	kc.Spec.Listeners[0].TLS.Certificate = &v1beta1.ListenerCertificate{SecretName: "given"}
	kc.Spec.Listeners[0].TLS.ClientCAs.Key = "bundle.pem"
	ca, certificate := w.giveClientCA("bundle.pem"), w.giveForAll()
	w.Create(kc)
	w.Repair()
	w.listenerMustTrust(ca)
	if !bytes.Contains(testenv.Get(w.World, "orders-listeners", &corev1.Secret{}).Data["internal.pem"], certificate) {
		t.Error("the listener starts without its certificate")
	}
}

func TestClientCAsAreReloaded(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	first := w.giveClientCA("ca.crt")
	w.Start(w.withClientCAs())
	before := w.Pods()
	if !slices.ContainsFunc(w.Pod("orders-100").Spec.Volumes, func(v corev1.Volume) bool { return v.Secret != nil && v.Secret.SecretName == "orders-listeners" }) {
		t.Error("brokers do not mount the trust store")
	}
	expectReloads := func(after time.Duration, want int) {
		t.Helper()
		w.Clock.Step(after)
		w.Kafka.ResetCalls()
		w.Pass("orders")
		if got := w.asked(); got != want {
			t.Errorf("%d brokers are asked to reload, want %d", got, want)
		}
	}
	expectReloads(0, 0)
	w.acceptClientsOf(w.listenerMustTrust(first), 100, 101, 102)

	second := w.giveClientCA("ca.crt")
	expectReloads(certificates.SourceInterval, 3)
	bundle := w.listenerMustTrust(second)
	w.acceptClientsOf(bundle, 100, 102)
	w.acceptClientsOf(bytes.TrimSuffix(bundle, second), 101)
	expectReloads(time.Minute, 3)
	expectReloads(20*time.Minute, 3) // the right subjects may have belonged to the previous keys
	expectReloads(0, 1)
	if c := w.Condition("orders", v1beta1.ConditionCertificatesRenewed); !strings.HasSuffix(c.Message, ": 101 (client CAs of listener internal)") {
		t.Errorf("got %+v", c)
	}
	w.acceptClientsOf(bundle, 101)
	expectReloads(0, 1)
	w.RestartManager()
	expectReloads(0, 0)
	if !maps.Equal(before, w.Pods()) {
		t.Error("a node was restarted")
	}
}

func TestClientCAsOutliveTheirSecret(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Start(w.withClientCAs())
	expect := func(problem string, ca []byte) []byte {
		t.Helper()
		w.Clock.Step(time.Hour)
		w.Pass("orders")
		if c := w.Condition("orders", v1beta1.ConditionListenersReady); (c.Status == metav1.ConditionTrue) != (problem == "") || !strings.Contains(c.Message, problem) {
			t.Errorf("got %s %s, want %q", c.Status, c.Message, problem)
		}
		return w.listenerMustTrust(ca)
	}
	expect("there is no Secret clients", nil)
	ca := w.giveClientCA("ca.crt")
	expect("", ca)
	w.giveClientCA("other.crt")
	w.RestartManager()
	before := expect("the key ca.crt of Secret clients: there is no certificate", ca)

	next, err := pki.NewAuthority("company", w.Clock.Now(), rand.Reader)
	w.Must(err)
	w.Must(w.Client.Create(w, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: "company"},
		Data:       map[string][]byte{corev1.TLSCertKey: next.CertificatePEM, corev1.TLSPrivateKeyKey: next.KeyPEM},
	}))
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.CertificateAuthority = &v1beta1.CertificateAuthority{SecretName: "company"}
	})
	w.Pass("orders")
	if bytes.Equal(before, w.listenerMustTrust(ca)) {
		t.Error("the listener does not follow the cluster's CAs")
	}
}

func TestClientCAsWithoutMutualTLS(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.withClientCAs()
	kc.Spec.Listeners[0].Authentication = &v1beta1.ListenerAuthentication{Type: v1beta1.AuthenticationSCRAM}
	w.Start(kc)
	w.mustWarnOnce("tls.clientCAs has no effect on listener internal")
}

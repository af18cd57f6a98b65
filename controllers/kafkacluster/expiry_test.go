package kafkacluster_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/pki"
	"koperator.dev/koperator/internal/testenv"
	"koperator.dev/koperator/internal/testenv/chaintest"
	"koperator.dev/koperator/internal/testenv/logtest"
)

// expiringCA returns a CA with this much time left, and stores it in a Secret.
func (w *world) expiringCA(secret string, left time.Duration) pki.Authority {
	w.Helper()
	ca, err := pki.NewAuthority("company", w.Clock.Now().Add(left-pki.AuthorityValidity), rand.Reader)
	w.Must(err)
	w.provide(secret, map[string][]byte{corev1.TLSCertKey: ca.CertificatePEM, corev1.TLSPrivateKeyKey: ca.KeyPEM, "ca.crt": ca.CertificatePEM})
	return ca
}

func (w *world) provide(name string, data map[string][]byte) {
	w.Helper()
	if w.Exists(name, &corev1.Secret{}) {
		w.deleteSecret(name)
	}
	w.Must(w.Client.Create(w, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: w.Namespace}, Data: data}))
}

// mustSayAfter matches the reasons of Ready and CertificatesValid, and the headline.
func (w *world) mustSayAfter(wait time.Duration, pattern string) {
	w.Helper()
	w.Clock.Step(wait)
	w.Pass("orders")
	got := fmt.Sprintf("%s %s %s", w.Condition("orders", v1beta1.ConditionReady).Reason, w.Condition("orders", v1beta1.ConditionCertificatesValid).Reason,
		w.Cluster("orders").Status.Summary.Message)
	if !regexp.MustCompile(pattern).MatchString(got) {
		w.Errorf("got %q, want %s", got, pattern)
	}
}

func (w *world) mustExport(pattern string) {
	w.Helper()
	if len(testenv.Scrape(w.TB, w.Namespace, pattern)) != 1 {
		w.Errorf("no metric matches %s: %q", pattern, testenv.Scrape(w.TB, w.Namespace, "certificate|fallback|stopped"))
	}
}

func TestListenerCertificateIsServedToItsEnd(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	hosts := []string{"*.orders-brokers." + w.Namespace + ".svc", "orders-bootstrap." + w.Namespace + ".svc"}
	leaf, err := w.expiringCA("company", 23*time.Minute).Issue(pki.Request{CommonName: "kafka", Server: true, DNSNames: hosts}, w.Clock.Now(), rand.Reader)
	w.Must(err)
	w.provide("given", map[string][]byte{corev1.TLSCertKey: leaf.CertificatePEM, corev1.TLSPrivateKeyKey: leaf.KeyPEM})
	kc := w.Orders()
	kc.Spec.Listeners[0].TLS = &v1beta1.ListenerTLS{Certificate: &v1beta1.ListenerCertificate{SecretName: "given"}}
	w.Start(kc)
	presents := func(certificate []byte) bool {
		return bytes.Contains(testenv.Get(w.World, "orders-listeners", &corev1.Secret{}).Data["internal.pem"], certificate)
	}
	for _, id := range []int32{100, 101, 102} {
		w.showGiven(id)
	}
	w.mustSayAfter(0, "^AllNodesRunning CustomCertificateExpiring .*Secret given expires")
	w.mustExport(`custom_certificate_warn_after.*kind="Listener",listener="internal",.*secret="given"`)

	w.mustSayAfter(pki.Certificates(leaf.CertificatePEM)[0].NotAfter.Sub(w.Clock.Now())-5*time.Second, "CustomCertificateExpiring")
	if !presents(leaf.CertificatePEM) {
		t.Error("the listener gives up a valid certificate")
	}
	if next := w.Pass("orders").RequeueAfter; next > 5*time.Second {
		t.Errorf("the next pass is in %s", next)
	}
	w.mustSayAfter(5*time.Second, "FallbackCertificate .*locked out of listener internal")
	w.mustExport(`listener_fallback.* 1$`)
	w.RestartManager()
	w.mustSayAfter(time.Minute, "FallbackCertificate .*the certificate expired")

	w.loadGiven(100, 101, 102)
	renewed := w.giveForAll()
	w.mustSayAfter(time.Minute, "FallbackCertificate .*locked out of listener internal")
	if !presents(renewed) {
		t.Error("the replacement is not noticed within a minute")
	}
	w.loadGiven(100, 101, 102)
	w.mustSayAfter(0, "^AllNodesRunning AsWanted $")
}

// loadGiven makes brokers serve their listener's key store, and lets a pass see that.
func (w *world) loadGiven(ids ...int32) {
	w.Helper()
	for _, id := range ids {
		w.showGiven(id)
	}
	w.Pass("orders")
}

func TestRenewedIntermediateCountsOnceItIsServed(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	chain := chaintest.New(t, w.Clock.Now(), "*.orders-brokers."+w.Namespace+".svc", "orders-bootstrap."+w.Namespace+".svc")
	old, renewed := chain.Secret(5), chain.Secret(300)
	w.provide("given", old)
	kc := w.Orders()
	kc.Spec.Listeners[0].TLS = &v1beta1.ListenerTLS{Certificate: &v1beta1.ListenerCertificate{SecretName: "given"}}
	w.Start(kc)
	w.loadGiven(100, 101, 102)
	const unchanged, replaced = `Expiring .*"CN=intermediate" in Secret given expires`, `Expiring .*may still use the certificate "CN=intermediate"`
	w.mustSayAfter(0, unchanged)

	old["ca.crt"] = renewed[corev1.TLSCertKey] // brokers do not serve this key
	w.provide("given", old)
	w.mustSayAfter(time.Minute, unchanged)

	w.provide("given", renewed)
	w.Kafka.ResetCalls()
	w.mustSayAfter(time.Minute, replaced)
	if got := w.asked(); got != 3 {
		t.Errorf("%d brokers are asked to load the new chain", got)
	}
	w.loadGiven(100, 101)
	w.RestartManager()
	w.mustSayAfter(time.Minute, replaced)
	w.loadGiven(102)
	w.mustSayAfter(0, "^AllNodesRunning AsWanted $")

	w.provide("given", chain.CrossSigned(5)) // clients trust the root itself
	w.Clock.Step(time.Minute)
	w.Pass("orders")
	w.loadGiven(100, 101, 102)
	w.mustSayAfter(time.Minute, "^AllNodesRunning AsWanted $")
}

func TestExpiredAuthorityIsAnOutage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.expiringCA("company-ca", 5*time.Minute)
	kc := w.Orders()
	kc.Spec.CertificateAuthority = &v1beta1.CertificateAuthority{SecretName: "company-ca"}
	w.Start(kc)
	w.mustSayAfter(0, "^AllNodesRunning CustomCertificateExpiring .*Secret company-ca expires")
	w.Clock.Step(5 * time.Minute)
	w.mustSayAfter(0, "^AuthorityExpired AuthorityExpired clients and nodes are locked out.*company-ca")

	next := w.expiringCA("company-ca", pki.AuthorityValidity)
	w.Clock.Step(time.Minute)
	if _, err := w.TryPass("orders"); err == nil || !strings.Contains(err.Error(), "the CA expired") { // this pass only adopts the new one
		t.Errorf("got %v", err)
	}
	w.Repair()
	if !bytes.Equal(testenv.Get(w.World, "orders-ca", &corev1.Secret{}).Data[corev1.TLSCertKey], next.CertificatePEM) {
		t.Error("the new CA does not sign within a minute")
	}
	w.mustSayAfter(0, `^\w+ AsWanted `)
}

func TestTrustedCAsWarnBeforeTheyExpire(t *testing.T) {
	t.Parallel()
	for kind, use := range map[string]func(*v1beta1.KafkaClusterSpec){
		"ClientCA": func(spec *v1beta1.KafkaClusterSpec) {
			spec.Listeners[0].TLS = &v1beta1.ListenerTLS{ClientCAs: &v1beta1.ClientCAs{SecretName: "trusted"}}
		},
		"TokenIssuerCA": func(spec *v1beta1.KafkaClusterSpec) {
			spec.Listeners[0].Authentication = tokenAuthentication()
			spec.Listeners[0].Authentication.OAuth.CASecretName = "trusted"
		},
		"CruiseControlCA": func(spec *v1beta1.KafkaClusterSpec) {
			spec.CruiseControl = &v1beta1.CruiseControl{External: &v1beta1.ExternalCruiseControl{URL: "https://cc/", SecretRef: &corev1.LocalObjectReference{Name: "trusted"}}}
			spec.CruiseControl.MetricsReporter = &v1beta1.MetricsReporter{Enabled: new(false)}
		},
		"Authority": func(spec *v1beta1.KafkaClusterSpec) {
			spec.CertificateAuthority = &v1beta1.CertificateAuthority{SecretName: "trusted"}
		},
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.Reconciler.TokenKeys = func(context.Context, string) (string, error) { return "keys", nil }
			w.expiringCA("trusted", 29*24*time.Hour)
			kc := w.Orders()
			use(&kc.Spec)
			w.Start(kc)
			w.mustSayAfter(0, "^AllNodesRunning CustomCertificateExpiring .*Secret trusted expires")
			w.mustExport(`custom_certificate_not_after.*kind="` + kind)
			w.expiringCA("trusted", pki.AuthorityValidity)
			if kind == "ClientCA" {
				w.mustSayAfter(time.Minute, "CustomCertificateExpiring .*may still use")
				w.loadClientCAs()
			}
			w.mustSayAfter(time.Minute, "^AllNodesRunning AsWanted")
		})
	}
}

func tokenAuthentication() *v1beta1.ListenerAuthentication {
	return &v1beta1.ListenerAuthentication{Type: v1beta1.AuthenticationOAuth, OAuth: &v1beta1.OAuth{Issuer: "i", Audience: "a", JWKSURL: "https://idp/"}}
}

func TestNewSigningKeyArrivesPromptly(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	keys := "first"
	w.Reconciler.TokenKeys = func(context.Context, string) (string, error) { return keys, nil }
	kc := w.Orders()
	kc.Spec.Listeners[0].Authentication = tokenAuthentication()
	w.Start(kc)
	w.PassUntilIdle("orders")
	pods, version := w.Pods(), w.Pod("orders-100").ResourceVersion
	w.Clock.Step(w.Pass("orders").RequeueAfter)
	if next := w.Pass("orders").RequeueAfter; next > 30*time.Second || w.Pod("orders-100").ResourceVersion != version {
		t.Errorf("the next fetch is in %s, or unchanged keys have changed a Pod", next)
	}
	keys = "second"
	w.Clock.Step(30 * time.Second)
	w.Pass("orders")
	if got := w.TokenKeys(); !slices.Equal(got, []string{"second"}) {
		t.Errorf("brokers have the keys %q", got)
	}
	if w.Pod("orders-100").ResourceVersion == version {
		t.Error("nothing makes the kubelet update the mounted keys")
	}
	if w.PassUntilIdle("orders"); len(w.Stopping()) > 0 || !maps.Equal(pods, w.Pods()) {
		t.Error("a node was restarted")
	}
}

func TestRestartsAndStopsAreLogged(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.JVM = &v1beta1.JVM{Options: []string{"-Da=b"}} })
	restarted := w.Roll()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = true })
	w.Cycles(3)
	w.mustExport(`cluster_stopped.* 1$`)
	for pattern, want := range map[string]int{`restarting \w+ \d+: .*"reason":"Restarting"`: len(restarted), `stopping \w+ \d+: spec.stopped`: 6} {
		if got := logtest.Lines(`"`+w.Namespace+`"`, pattern); len(got) != want {
			t.Errorf("got %q, want %d lines", got, want)
		}
	}
	if len(logtest.Lines(`"`+w.Namespace+`"`, "ReplicasInSync is false")) < 2 {
		t.Error("a condition without Events is not logged")
	}
}

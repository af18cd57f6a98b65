//go:build e2e && full

package e2e

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/pki"
	"koperator.dev/koperator/internal/testenv/chaintest"
)

// noticedWithin is the manual's minute, and the pass that writes the status.
const noticedWithin = 70 * time.Second

// A listener serves its custom certificate to the end, warns before that, and announces its fallback. It also loads a chain in which only
// the intermediate is new.
func TestListenerCertificateExpires(t *testing.T) {
	t.Parallel()
	const port = 9097
	kc, company := oneNode("shop", newNamespace(t), 0), authorityUntil(t, time.Now().AddDate(1, 0, 0))
	hosts := []string{"shop-bootstrap." + kc.Namespace + ".svc", "*.shop-brokers." + kc.Namespace + ".svc"}
	issue := func(validity time.Duration) map[string][]byte {
		leaf, err := company.Issue(pki.Request{CommonName: "shop", DNSNames: hosts, Server: true, Validity: validity}, time.Now(), rand.Reader)
		succeed(t, err)
		return map[string][]byte{corev1.TLSCertKey: leaf.CertificatePEM, corev1.TLSPrivateKeyKey: leaf.KeyPEM}
	}
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "shop-tls", Namespace: kc.Namespace}, Data: issue(0)}
	createAll(t, secret)
	listener := scramListener()
	listener.Port, listener.TLS = port, &v1beta1.ListenerTLS{Certificate: &v1beta1.ListenerCertificate{SecretName: secret.Name}}
	kc.Spec.Listeners = append(kc.Spec.Listeners, listener)
	c := start(t, kc)
	lives, trust := c.lives(t), &tls.Config{RootCAs: x509.NewCertPool()}
	trust.RootCAs.AppendCertsFromPEM(company.CertificatePEM)
	isTrusted := func(ctx context.Context) (string, bool) {
		conn, err := dialPodTLS(trust)(ctx, "tcp", fmt.Sprint(cluster.BrokerHost(c.namespace, c.name, 0), ":", port))
		if err != nil {
			return err.Error(), false
		}
		return "", conn.Close() == nil
	}

	expires := time.Now().Add(100 * time.Second)
	modify(t, secret, func() { secret.Data = issue(time.Until(expires)) })
	c.waitMessage(t, noticedWithin, secret.Name)
	holds(t, time.Until(expires)-3*time.Second, "that clients trust the listener", isTrusted)
	c.waitReason(t, noticedWithin, v1beta1.ConditionListenersReady, "FallbackCertificate")
	c.waitMessage(t, time.Second, "locked out")

	modify(t, secret, func() { secret.Data = issue(0) })
	c.waitCondition(t, v1beta1.ConditionCertificatesValid, noticedWithin+2*time.Minute)
	holds(t, time.Second, "that the status is not ahead of the listener", isTrusted)

	chain := chaintest.New(t, time.Now(), hosts...)
	modify(t, secret, func() { secret.Data = chain.Secret(5) })
	trust.RootCAs.AddCert(pki.Certificates(secret.Data[corev1.TLSCertKey])[2])
	c.waitMessage(t, noticedWithin, "CN=intermediate")
	trust.Time = func() time.Time { return time.Now().AddDate(0, 0, 6) }
	waitFor(t, 2*time.Minute, "a chain that expires within six days", func(ctx context.Context) (string, bool) {
		why, _ := isTrusted(ctx)
		return why, strings.Contains(why, "expired")
	})
	modify(t, secret, func() { secret.Data = chain.Secret(300) })
	c.waitCondition(t, v1beta1.ConditionCertificatesValid, noticedWithin+2*time.Minute)
	holds(t, time.Second, "that the listener serves the renewed intermediate", isTrusted)
	c.requireSameLives(t, lives)
}

// A cluster whose custom CA expires is not Ready, and comes back by itself with a new one.
func TestCustomCAExpires(t *testing.T) {
	t.Parallel()
	kc := oneNode("shop", newNamespace(t), 0)
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "company-ca", Namespace: kc.Namespace}}
	kc.Spec.CertificateAuthority = &v1beta1.CertificateAuthority{SecretName: secret.Name}
	dataUntil := func(end time.Time) map[string][]byte {
		ca := authorityUntil(t, end)
		return map[string][]byte{corev1.TLSCertKey: ca.CertificatePEM, corev1.TLSPrivateKeyKey: ca.KeyPEM}
	}
	var expires time.Time
	c := startAfter(t, kc, func() {
		expires = time.Now().Add(2 * time.Minute)
		secret.Data = dataUntil(expires)
		createAll(t, secret)
	})
	c.keepLedger(t, 1, 1)
	c.waitMessage(t, 10*time.Second, secret.Name)

	c.waitReason(t, time.Until(expires)+15*time.Second, v1beta1.ConditionReady, "AuthorityExpired")
	if early := time.Until(expires); early > 2*time.Second {
		t.Errorf("the CA is reported as expired %s early", seconds(early))
	}
	c.waitMessage(t, time.Second, "expired")

	modify(t, secret, func() { secret.Data = dataUntil(time.Now().AddDate(1, 0, 0)) })
	logSpeed(t, "from the new CA to Ready: %s", seconds(c.waitReady(t, noticedWithin+2*time.Minute)))
	c.ledger.verify(t, c)
}

func authorityUntil(t *testing.T, end time.Time) pki.Authority {
	t.Helper()
	ca, err := pki.NewAuthority("company", end.Add(-pki.AuthorityValidity), rand.Reader)
	succeed(t, err)
	return ca
}

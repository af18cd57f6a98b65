//go:build e2e && full

package e2e

import (
	"context"
	"crypto/ecdsa"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/pki"
)

// issuer is an identity provider: it signs tokens, and shows its public key to whoever asks.
type issuer struct{ key atomic.Pointer[signingKey] }

type signingKey struct {
	*ecdsa.PrivateKey
	id string
}

func (i *issuer) replaceKey(t *testing.T) { i.key.Store(&signingKey{newKey(t), rand.Text()}) }

const (
	issuerAddress = outsideAddress + ":443"
	issuerURL     = "https://" + issuerAddress
	audience      = "kafka"
)

// startIssuer starts an identity provider of a company that has a CA of its own, which broker-manager gets to know.
func startIssuer(t *testing.T) *issuer {
	t.Helper()
	ca, err := pki.NewAuthority("company", time.Now(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	leaf, err := ca.Issue(pki.Request{CommonName: "issuer", IPAddresses: []netip.Addr{netip.MustParseAddr(outsideAddress)}, Server: true}, time.Now(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	certificate, err := tls.X509KeyPair(leaf.CertificatePEM, leaf.KeyPEM)
	if err != nil {
		t.Fatal(err)
	}
	i := &issuer{}
	i.replaceKey(t)
	listener, err := tls.Listen("tcp", issuerAddress, &tls.Config{Certificates: []tls.Certificate{certificate}})
	if err != nil {
		t.Fatal(err)
	}
	server := &http.Server{Handler: i, ReadHeaderTimeout: time.Second}
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(func() { _ = server.Close() })
	letManagerTrust(t, ca.CertificatePEM)
	return i
}

// letManagerTrust gives broker-manager another CA, as docs/listeners.md says.
func letManagerTrust(t *testing.T, ca []byte) {
	t.Helper()
	// With the name that an earlier test used, that test's Pod could stay, and it would trust the earlier CA.
	name := "trusted-" + strings.ToLower(rand.Text())
	file := &corev1.ConfigMap{Data: map[string]string{"ca.crt": string(ca)}}
	file.Name, file.Namespace = name, managerNamespace
	if err := kube.Create(t.Context(), file); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = kube.Delete(context.Background(), file) })
	changeManager(t, func(d *appsv1.Deployment) {
		before := d.Spec.Template.DeepCopy()
		t.Cleanup(func() {
			changed := d.DeepCopy()
			changed.Spec.Template = *before
			_ = kube.Patch(context.Background(), changed, client.MergeFrom(d))
		})
		pod := &d.Spec.Template.Spec
		pod.Volumes = append(pod.Volumes, corev1.Volume{Name: name, VolumeSource: corev1.VolumeSource{ConfigMap: &corev1.ConfigMapVolumeSource{LocalObjectReference: corev1.LocalObjectReference{Name: name}}}})
		manager := &pod.Containers[0]
		manager.VolumeMounts = append(manager.VolumeMounts, corev1.VolumeMount{Name: name, MountPath: "/etc/ssl/company"})
		manager.Env = append(manager.Env, corev1.EnvVar{Name: "SSL_CERT_FILE", Value: "/etc/ssl/company/ca.crt"})
	})
	waitFor(t, 2*time.Minute, "broker-manager to be back", managerLeads)
}

// ServeHTTP answers with the public key.
func (i *issuer) ServeHTTP(answer http.ResponseWriter, _ *http.Request) {
	key := i.key.Load()
	point, err := key.PublicKey.Bytes() // 4, x and y
	if err != nil {
		http.Error(answer, err.Error(), http.StatusInternalServerError)
		return
	}
	_, _ = fmt.Fprintf(answer, `{"keys":[{"kty":"EC","crv":"P-256","use":"sig","alg":"ES256","kid":%q,"x":%q,"y":%q}]}`, key.id, encode(point[1:33]), encode(point[33:]))
}

// token says who somebody is.
func (i *issuer) token(subject string, validity time.Duration) (string, error) {
	now, key := time.Now(), i.key.Load()
	header, err := json.Marshal(map[string]string{"alg": "ES256", "kid": key.id, "typ": "JWT"})
	if err != nil {
		return "", err
	}
	claims, err := json.Marshal(map[string]any{"iss": issuerURL, "aud": audience, "sub": subject, "iat": now.Unix(), "exp": now.Add(validity).Unix()})
	if err != nil {
		return "", err
	}
	content := encode(header) + "." + encode(claims)
	digest := sha256.Sum256([]byte(content))
	r, s, err := ecdsa.Sign(rand.Reader, key.PrivateKey, digest[:])
	if err != nil {
		return "", err
	}
	return content + "." + encode(slices.Concat(r.FillBytes(make([]byte, 32)), s.FillBytes(make([]byte, 32)))), nil
}

func encode(data []byte) string { return base64.RawURLEncoding.EncodeToString(data) }

// tokens is the authentication of a listener that accepts tokens of the issuer.
func tokens() *v1beta1.ListenerAuthentication {
	return &v1beta1.ListenerAuthentication{Type: v1beta1.AuthenticationOAuth, OAuth: &v1beta1.OAuth{Issuer: issuerURL, Audience: audience, JWKSURL: issuerURL + "/keys"}}
}

// Package chaintest builds a certificate chain whose intermediate CA can be renewed without a new leaf.
package chaintest

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// Chain has a root and a leaf that are valid for another year. For brevity, all its certificates share one key.
type Chain struct {
	t          testing.TB
	now        time.Time
	key        *ecdsa.PrivateKey
	root, leaf []byte
}

// New issues the leaf for these hosts.
func New(t testing.TB, now time.Time, hosts ...string) *Chain {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	c, end := &Chain{t: t, now: now, key: key}, now.AddDate(1, 0, 0)
	c.root, c.leaf = c.sign("root", "root", end, nil), c.sign("leaf", "intermediate", end, hosts)
	return c
}

// Secret returns the data of a TLS Secret, with a new intermediate that expires after so many days.
func (c *Chain) Secret(days int) map[string][]byte {
	key, err := x509.MarshalPKCS8PrivateKey(c.key)
	if err != nil {
		c.t.Fatal(err)
	}
	return map[string][]byte{
		corev1.TLSCertKey:       slices.Concat(c.leaf, c.sign("intermediate", "root", c.now.AddDate(0, 0, days), nil), c.root),
		corev1.TLSPrivateKeyKey: pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}),
	}
}

// CrossSigned is Secret with a long-lived intermediate, and a copy of the root that an older root has signed for so many days.
func (c *Chain) CrossSigned(days int) map[string][]byte {
	data := c.Secret(300)
	data[corev1.TLSCertKey] = append(bytes.TrimSuffix(data[corev1.TLSCertKey], c.root), c.sign("root", "older root", c.now.AddDate(0, 0, days), nil)...)
	data[corev1.ServiceAccountRootCAKey] = c.root
	return data
}

func (c *Chain) sign(subject, issuer string, end time.Time, hosts []string) []byte {
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: subject}, NotBefore: c.now.AddDate(-1, 0, 0), NotAfter: end,
		DNSNames: hosts, IsCA: hosts == nil, BasicConstraintsValid: true,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, &x509.Certificate{Subject: pkix.Name{CommonName: issuer}}, c.key.Public(), c.key)
	if err != nil {
		c.t.Fatal(err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}

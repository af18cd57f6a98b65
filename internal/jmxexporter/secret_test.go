package jmxexporter

import (
	"bytes"
	"crypto/rand"
	"crypto/x509"
	"maps"
	"testing"
	"time"

	"software.sslmate.com/src/go-pkcs12"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/pki"
)

var begin = time.Date(2030, time.January, 1, 0, 0, 0, 0, time.UTC)

func secretAt(t *testing.T, current map[string][]byte, now time.Time) map[string][]byte {
	t.Helper()
	kc := &v1beta1.KafkaCluster{}
	kc.Name = "orders"
	content, err := SecretContent(kc, Users{}, nil, current, now, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return content.Data
}

// requireScrape fails unless a Prometheus with one version of the Secret can scrape an agent that started with another.
func requireScrape(t *testing.T, prometheus, agent map[string][]byte, now time.Time) {
	t.Helper()
	_, certificate, err := pkcs12.Decode(agent[keystoreKey], keystorePassword)
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(prometheus[authorityKey])
	if _, err := certificate.Verify(x509.VerifyOptions{Roots: roots, DNSName: "orders-jmx-exporter", CurrentTime: now}); err != nil {
		t.Errorf("in %d: %v", now.Year(), err)
	}
	if password := prometheus["password"]; len(password) < 16 || !bytes.Contains(agent[string(Kafka)], password) {
		t.Errorf("in %d, the agent does not take the password %q", now.Year(), password)
	}
}

func TestAgentsThatRestartOnceAYearAreAlwaysScraped(t *testing.T) {
	now, started := begin, secretAt(t, nil, begin)
	for range 20 {
		now = now.Add(pki.LeafValidity)
		current := secretAt(t, started, now)
		requireScrape(t, current, started, now)
		started = current
	}
}

// The agent ends the JVM if it cannot use one of its files.
func TestSpoiltSecretIsMended(t *testing.T) {
	whole := secretAt(t, nil, begin)
	for key := range whole {
		t.Run(key, func(t *testing.T) {
			spoilt := maps.Clone(whole)
			spoilt[key] = []byte(" ")
			mended := secretAt(t, spoilt, begin)
			requireScrape(t, mended, mended, begin)
			if !maps.EqualFunc(mended, secretAt(t, mended, begin), bytes.Equal) {
				t.Error("the Secret changes again")
			}
		})
	}
}

package certificates

import (
	"bytes"
	"crypto/x509"
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/pki"
)

// Brokers load a replacement minutes after its Secret has changed, or fail to. Until all have, the status also describes what it replaces.

// storeFacts describe a listener's key store or trust store.
type storeFacts struct {
	isFallback bool
	// firstToExpire is nil for a fallback, which Koperator renews.
	firstToExpire *x509.Certificate
	// roots are what the clients of a key store trust.
	roots []*x509.Certificate
}

func (f storeFacts) orWorse(other storeFacts) storeFacts {
	return storeFacts{f.isFallback || other.isFallback, earlier(f.firstToExpire, other.firstToExpire), f.roots}
}

// earlier returns the certificate that expires first. Either can be nil.
func earlier(a, b *x509.Certificate) *x509.Certificate {
	if a == nil {
		return b
	}
	if b != nil && b.NotAfter.Before(a.NotAfter) {
		return b
	}
	return a
}

// factsOfChain ignores a root in the chain, because clients use their own copy. That includes a cross-signed copy of one in roots.
func (p Pass) factsOfChain(l *v1beta1.Listener, chain, roots []*x509.Certificate) (facts storeFacts) {
	if len(chain) > 0 && p.isFallback(l, chain[0]) {
		return storeFacts{isFallback: true}
	}
	facts.roots = roots
	for i, c := range chain {
		isCopyOf := func(root *x509.Certificate) bool {
			return isSelfSigned(root) && bytes.Equal(root.RawSubject, c.RawSubject) && bytes.Equal(root.RawSubjectPublicKeyInfo, c.RawSubjectPublicKeyInfo)
		}
		if isRoot := isSelfSigned(c) || slices.ContainsFunc(roots, isCopyOf); i == 0 || !isRoot {
			facts.firstToExpire = earlier(facts.firstToExpire, c)
		}
	}
	return facts
}

func isSelfSigned(c *x509.Certificate) bool { return bytes.Equal(c.RawIssuer, c.RawSubject) }

// chainIdentity is the fingerprint of a lone certificate, and a list for a longer chain.
func chainIdentity(chain []*x509.Certificate) string {
	var fingerprints []string
	for _, c := range chain {
		fingerprints = append(fingerprints, pki.Fingerprint(c))
	}
	return strings.Join(fingerprints, ",")
}

// noteInUse adds to what brokers may be using, and returns the worst of it.
func (m *Memory) noteInUse(store string, facts storeFacts) storeFacts {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.inUse[store] = facts.orWorse(m.inUse[store])
	return m.inUse[store]
}

// inUse returns the facts of a store's current content, or worse ones while a broker has yet to load it.
func (p Pass) inUse(store string, current storeFacts, isAwaited bool) storeFacts {
	if !isAwaited {
		p.Memory.locked(func() { delete(p.Memory.inUse, store) })
	}
	return p.Memory.noteInUse(store, current)
}

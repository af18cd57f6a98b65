package kafkacluster

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/pki"
	"koperator.dev/koperator/internal/tokenkeys"
)

const (
	// lookAtListeners is how often certificates and keys are looked at that others make, and lookAtProblem how often if there is something
	// wrong with them.
	lookAtListeners = 5 * time.Minute
	lookAtProblem   = time.Minute
)

// prepareListeners brings to the brokers what listeners need and others make: certificates and logins from Secrets, and the keys of those who
// issue tokens. What cannot be used is reported, and the listener keeps what it has.
func (s *scope) prepareListeners(ctx context.Context) error {
	return errors.Join(s.prepareCertificates(ctx), s.prepareLogins(ctx), s.prepareTokenKeys(ctx))
}

// isInPlace tells whether a Secret of the listeners was seen a short while ago. That does not count while a broker may be waiting for it:
// Secrets are not watched.
func (s *scope) isInPlace(name, hash string) bool {
	waits := func(m *member) bool {
		return m.broker && m.pod != nil && !m.notes.isReady && !nodestate.HasProcess(m.pod)
	}
	return s.memory.verified.Has(name, hash, s.now) && !slices.ContainsFunc(s.members, waits)
}

// look is what was found somewhere, until it is time to look again.
type look struct {
	from    string
	until   time.Time
	content string
	problem string
}

// lookAt finds something that a listener needs, at most every few minutes. If that fails, it returns what was found before.
func (s *scope) lookAt(l *v1beta1.Listener, what, from string, find func() (string, error)) string {
	key := what + "/" + l.Name
	known := s.memory.looks[key]
	if known.from != from {
		known = look{from: from} // what was found elsewhere does not count
	}
	if left := known.until.Sub(s.now); left <= 0 || left > lookAtListeners { // more is left if the clock was put back
		content, err := find()
		if err == nil {
			known = look{from, s.now.Add(lookAtListeners), content, ""}
		} else {
			known = look{from, s.now.Add(lookAtProblem), known.content, err.Error()}
		}
		s.memory.looks[key] = known
	}
	if known.problem != "" {
		s.listenerProblems = append(s.listenerProblems, fmt.Sprintf("listener %s gets no new %s: %s", l.Name, what, known.problem))
	}
	s.Again(known.until.Sub(s.now))
	return known.content
}

func (s *scope) prepareTokenKeys(ctx context.Context) error {
	listeners := s.withFormerNames(desired.OAuthListeners(s.cluster), desired.TokenKeysKey)
	if len(listeners) == 0 {
		return nil
	}
	existing := live[*corev1.ConfigMap](s, desired.TokenKeysName(s.cluster.Name))
	has, _ := existing.(*corev1.ConfigMap)
	data := map[string]string{}
	for _, l := range listeners {
		url, key := l.Authentication.OAuth.JWKSURL, desired.TokenKeysKey(l)
		data[key] = s.lookAt(l, "keys for tokens", url, func() (string, error) { return s.TokenKeys(ctx, url) })
		if has != nil {
			data[key] = cmp.Or(data[key], has.Data[key])
		}
		data[key] = cmp.Or(data[key], tokenkeys.None)
	}
	if has != nil {
		keepFiles(s, data, has.Data)
	}
	_, err := s.shared.apply.Apply(ctx, desired.TokenKeys(s.cluster, data), existing)
	return err
}

// withFormerNames adds a renamed listener under the name that brokers still run it with. Their restart can be weeks away, and what is in
// the file that they read expires.
func (s *scope) withFormerNames(listeners []*v1beta1.Listener, fileOf func(*v1beta1.Listener) string) []*v1beta1.Listener {
	if len(listeners) == 0 {
		return nil
	}
	all, isKnown := slices.Clone(listeners), map[string]bool{}
	for _, l := range s.cluster.Spec.Listeners {
		isKnown[cluster.ListenerName(l)] = true
	}
	for _, m := range s.members {
		if m.pod == nil || m.difference == "" && !m.leaving() {
			continue
		}
		started := m.notes.listeners
		for _, name := range slices.Sorted(maps.Keys(started)) {
			at := slices.IndexFunc(listeners, func(l *v1beta1.Listener) bool { return l.Port == started[name].Port })
			if at < 0 || isKnown[name] {
				continue
			}
			former := *listeners[at]
			if former.Name = strings.ToLower(name); m.readsFile(fileOf(&former)) {
				all, isKnown[name] = append(all, &former), true
			}
		}
	}
	return all
}

func (s *scope) givenCertificates() []*v1beta1.Listener {
	return s.withFormerNames(desired.GivenCertificates(s.cluster), desired.ListenerKeystore)
}

// keepFiles leaves files where they are that brokers have been started with: without them they would not start again before they get their
// new configuration.
func keepFiles[T any](s *scope, wanted, present map[string]T) {
	for file, content := range present {
		_, isWanted := wanted[file]
		if !isWanted && slices.ContainsFunc(s.members, func(m *member) bool { return m.readsFile(file) }) {
			wanted[file] = content
		}
	}
}

// readsFile tells whether a node was started with a file that others have prepared for its listeners.
func (m *member) readsFile(file string) bool {
	return m.config != nil && desired.ReadsFile(m.config.Data, file)
}

func (s *scope) prepareCertificates(ctx context.Context) error {
	listeners := s.givenCertificates()
	if len(listeners) == 0 || s.shared.authorities() == nil {
		return nil
	}
	now, err := s.ServerClock.Read(ctx, s.now, s.cluster.Namespace)
	if err != nil {
		return err
	}
	given, hash := map[string]string{}, sha256.New()
	for _, l := range listeners {
		hosts, secret := s.hostsOf(l), l.TLS.Certificate.SecretName
		given[l.Name] = s.lookAt(l, "certificate", secret+" "+strings.Join(hosts, " "), func() (string, error) { return s.givenKeystore(ctx, secret, hosts, now) })
		_, _ = io.WriteString(hash, l.Name+given[l.Name])
	}
	name, sum := desired.ListenersSecretName(s.cluster.Name), hex.EncodeToString(hash.Sum(nil))
	if s.isAwaited(listeners) {
		s.Again(lookAtProblem)
	} else if s.isInPlace(name, sum) {
		return nil
	}
	existing, err := s.secret(ctx, name)
	if err != nil {
		return err
	}
	data := map[string][]byte{}
	for _, l := range listeners {
		if err := s.addKeystore(data, l, given[l.Name], existing, now); err != nil {
			return err
		}
	}
	if existing != nil {
		keepFiles(s, data, existing.Data)
	}
	if err := s.applySecret(ctx, desired.ListenersSecret(s.cluster, data), existing); err != nil {
		return err
	}
	for _, l := range listeners {
		certificate := certificateOf(pki.LeafIn(data[desired.ListenerKeystore(l)]))
		s.shared.note(s.keystoreName(l), issued{certificate: certificate, identity: shown{certificate: pki.Fingerprint(certificate)}})
	}
	s.memory.verified.Set(name, sum, s.now)
	return nil
}

// isAwaited tells whether a broker has yet to show a given certificate. Somebody may have deleted the copy before it had arrived.
func (s *scope) isAwaited(given []*v1beta1.Listener) bool {
	return slices.ContainsFunc(s.members, func(m *member) bool {
		return m.reloads() && slices.ContainsFunc(s.listenersOf(m, given), func(l listener) bool { return l.isGiven() && !l.isSeenOn(m.pod) })
	})
}

// beforeRoots separates a given key store from its CAs.
const beforeRoots = "\x00"

// addKeystore adds the key store of a listener, and the CAs of a given one: new users need them also when the given Secret is gone.
func (s *scope) addKeystore(data map[string][]byte, l *v1beta1.Listener, given string, existing *corev1.Secret, now time.Time) (err error) {
	file, rootsFile := desired.ListenerKeystore(l), desired.ListenerRoots(l)
	keystore, roots, isGiven := strings.Cut(given, beforeRoots)
	data[file], err = s.keystoreOf(l, keystore, existing, s.shared.authorities().Signer, now)
	switch {
	case isGiven && string(data[file]) == keystore:
		data[rootsFile] = []byte(roots)
	case existing != nil && bytes.Equal(data[file], existing.Data[file]):
		if kept, isKept := existing.Data[rootsFile]; isKept {
			data[rootsFile] = append([]byte{}, kept...) // not nil, which would remove the key
		}
	}
	return err
}

// keystoreName is the name of the key store of a listener among what Secrets contain.
func (s *scope) keystoreName(l *v1beta1.Listener) string {
	return desired.ListenersSecretName(s.cluster.Name) + "/" + desired.ListenerKeystore(l)
}

// hostsOf are the hosts that clients of a listener connect to.
func (s *scope) hostsOf(l *v1beta1.Listener) []string {
	var nodes []*desired.Node
	for _, m := range s.members {
		if isWanted(m) {
			nodes = append(nodes, m.node)
		}
	}
	return desired.ListenerHosts(s.cluster, nodes, l)
}

// givenSecret reads a Secret that the spec names for a listener.
func (s *scope) givenSecret(ctx context.Context, name string) (*corev1.Secret, error) {
	secret, err := s.secret(ctx, name)
	if err == nil && secret == nil {
		err = fmt.Errorf("there is no Secret %s", name)
	}
	return secret, err
}

func (s *scope) givenKeystore(ctx context.Context, name string, hosts []string, now time.Time) (string, error) {
	secret, err := s.givenSecret(ctx, name)
	if err != nil {
		return "", err
	}
	keystore, err := pki.GivenKeystore(secret.Data[corev1.TLSCertKey], secret.Data[corev1.TLSPrivateKeyKey], hosts, now)
	if err != nil {
		return "", fmt.Errorf("reading Secret %s: %w", name, err)
	}
	return string(keystore) + beforeRoots + string(pki.GivenRoots(secret.Data[desired.AuthorityKey], secret.Data[corev1.TLSCertKey])), nil
}

// keystoreOf is the key store that a listener gets: the given one, else the one that it has. While there is none that clients can accept, it
// has a certificate of the cluster's CA, which is renewed like others.
func (s *scope) keystoreOf(l *v1beta1.Listener, given string, existing *corev1.Secret, signer pki.Authority, now time.Time) ([]byte, error) {
	has := []byte(given)
	lasts := func(c *x509.Certificate) bool { return c != nil && now.Add(reloadTime).Before(c.NotAfter) }
	if !lasts(certificateOf(pki.LeafIn(has))) && existing != nil {
		has = existing.Data[desired.ListenerKeystore(l)]
	}
	request := pki.Request{CommonName: s.cluster.Name + "-listener-" + l.Name, Server: true}
	for _, host := range s.hostsOf(l) {
		if ip, err := netip.ParseAddr(host); err == nil {
			request.IPAddresses = append(request.IPAddresses, ip)
		} else {
			request.DNSNames = append(request.DNSNames, host)
		}
	}
	own := certificateOf(pki.LeafIn(has))
	isGiven := own != nil && own.Subject.String() != "CN="+request.CommonName+",O=koperator"
	if isGiven && lasts(own) || !isGiven && pki.Check(pki.LeafIn(has), signer, request, now) == "" {
		return has, nil
	}
	leaf, err := signer.Issue(request, now, rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("issuing a certificate for listener %s: %w", l.Name, err)
	}
	return leaf.KeystorePEM(), nil
}

func (s *scope) listenerTrouble() verdict {
	if len(s.listenerProblems) == 0 {
		return verdict{}
	}
	return verdict{"KeepsOldOnes", strings.Join(s.listenerProblems, "; ")}
}

package kafkauser

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/authority"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/pki"
	"koperator.dev/koperator/internal/reconcile"
)

// readAuthorities periodically reads the cluster CA. No user Secret is written until it exists.
func (s *scope) readAuthorities(ctx context.Context) {
	if len(s.memory.authorities.Trusted) == 0 || !s.now.Before(s.memory.authoritiesFrom.Add(resyncEvery)) {
		authorities, err := s.authoritiesInUse(ctx)
		if err != nil {
			s.noAuthority = fmt.Sprintf("the CA of the KafkaCluster %s cannot be read yet: %v", s.name.Name, err)
			return
		}
		s.memory.authorities, s.memory.authoritiesFrom = authorities, s.now
	}
	s.authorities = s.memory.authorities
}

// authoritiesInUse rejects a CA Secret restored from the wrong backup. The admin certificate shows which CA the cluster uses.
func (s *scope) authoritiesInUse(ctx context.Context) (authority.Authorities, error) {
	secret, admin := &corev1.Secret{}, &corev1.Secret{}
	if err := s.Reader.Get(ctx, client.ObjectKey{Namespace: s.name.Namespace, Name: cluster.AuthoritySecretName(s.name.Name)}, secret); err != nil {
		return authority.Authorities{}, err
	}
	if err := s.Reader.Get(ctx, client.ObjectKey{Namespace: s.name.Namespace, Name: cluster.AdminSecretName(s.name.Name)}, admin); client.IgnoreNotFound(err) != nil {
		return authority.Authorities{}, err
	}
	authorities, err := authority.Parse(secret.Data)
	if last := pki.Certificates(admin.Data[corev1.TLSCertKey]); err == nil && len(last) > 0 && !pki.IsSignedByOneOf(last[0], authorities.Trusted) {
		err = errors.New("the cluster does not use the CA in its Secret")
	}
	return authorities, err
}

// customCertificate is a listener certificate that Koperator did not issue.
type customCertificate struct {
	// roots are the CAs of this certificate and of the one that the listener presents. isPublic: the latter is from a public CA.
	roots    []byte
	isPublic bool
	// isPresented is false while the listener keeps its previous certificate, because the custom one is missing, invalid or not loaded yet.
	isPresented bool
	// isAwaited: the certificate's CA is not known yet.
	isAwaited bool
	until     time.Time
}

// readTrust determines the CAs that each listener's clients must trust.
func (s *scope) readTrust(ctx context.Context) {
	s.trusted, s.keepTrust, s.awaited = map[string][]byte{}, map[string]bool{}, map[string]string{}
	for _, l := range s.cluster.Spec.Listeners {
		s.trusted[l.Name] = slices.Concat(s.authorities.Trusted, s.authorities.Parents)
	}
	for _, l := range desired.GivenCertificates(s.cluster) {
		certificate := s.customCertificate(ctx, l)
		s.trusted[l.Name] = pki.Merge(s.trusted[l.Name], certificate.roots)
		if certificate.isPublic {
			s.trusted[l.Name] = nil
		}
		if certificate.isAwaited {
			s.awaited[l.Name] = l.TLS.Certificate.SecretName
		}
		if s.keepTrust[l.Name] = !certificate.isPresented; s.keepTrust[l.Name] {
			s.Again(untilPresented)
		}
	}
}

// customCertificate periodically reads a listener's custom certificate, and more often until the listener presents it.
func (s *scope) customCertificate(ctx context.Context, l *v1beta1.Listener) customCertificate {
	name := l.TLS.Certificate.SecretName
	known := s.memory.certificates[l.Name+"/"+name]
	if s.now.Before(known.until) {
		return known
	}
	secret, listeners := &corev1.Secret{}, &corev1.Secret{}
	err := errors.Join(
		s.Reader.Get(ctx, client.ObjectKey{Namespace: s.name.Namespace, Name: name}, secret),
		s.Reader.Get(ctx, client.ObjectKey{Namespace: s.name.Namespace, Name: cluster.ListenersSecretName(s.name.Name)}, listeners))
	chain, presented := pki.Certificates(secret.Data[corev1.TLSCertKey]), pki.Certificates(listeners.Data[desired.ListenerKeystore(l)])
	if pair, err := pki.GivenPair(secret.Data[corev1.TLSCertKey], secret.Data[corev1.TLSPrivateKeyKey]); err == nil {
		chain = pki.Certificates(pair.CertificatePEM) // the file may start with the root
	}
	known = customCertificate{
		roots:       pki.GivenRoots(secret.Data[desired.AuthorityKey], secret.Data[corev1.TLSCertKey]),
		isPresented: err == nil && len(chain) > 0 && len(presented) > 0 && chain[0].Equal(presented[0]),
		until:       s.now.Add(resyncEvery),
	}
	known.isPublic = known.isPresented && len(known.roots) == 0
	if !known.isPresented {
		kept, isKept := listeners.Data[desired.ListenerRoots(l)]
		known.roots, known.isPublic, known.until = pki.Merge(known.roots, kept), isKept && len(kept) == 0, s.now.Add(untilPresented)
		known.isAwaited = len(known.roots) == 0 && !isKept
	}
	s.memory.certificates[l.Name+"/"+name] = known
	return known
}

// awaitListener points no client at a listener until its CA is known: clients load CAs only at startup, and would be locked out once
// the certificate arrives. Nor does it move a user to a listener that brokers have yet to open. An existing Secret keeps its current
// listener instead of waiting, because its credentials must still be renewed.
func (s *scope) awaitListener(u *user) {
	var what string
	switch secret := s.awaited[u.endpoint.listener]; {
	case secret != "":
		what = "its certificate in Secret " + secret
	case s.unopened[u.endpoint.listener] && u.secret != nil:
		what = "a rolling restart"
	default:
		return
	}
	waits := fmt.Sprintf("the listener %s of the KafkaCluster %s is waiting for %s", u.endpoint.listener, s.name.Name, what)
	if u.secret == nil {
		u.refuse("ClusterNotReady", "%s", waits)
		return
	}
	before := s.beforeMove(u)
	if before == nil {
		return
	}
	if e, problem := endpointOf(before, s.cluster, s.trusted); problem == "" {
		u.KafkaUser, u.endpoint = before, e
		u.problem = cmp.Or(u.problem, reconcile.Problem{Reason: "ClusterNotReady", Message: waits + "; until then, this user's Secret points to the listener " + e.listener})
	}
}

// beforeMove is a copy of a user with the listener and the kind of credentials that are in its Secret; nil if it does not move, or if that
// listener is gone.
func (s *scope) beforeMove(u *user) *v1beta1.KafkaUser {
	listeners := s.cluster.Spec.Listeners
	at := slices.IndexFunc(listeners, func(l v1beta1.Listener) bool { return bootstrapOf(s.cluster, l) == string(u.secret.Data[bootstrapKey]) })
	if at < 0 || listeners[at].Name == u.endpoint.listener {
		return nil
	}
	by := v1beta1.UserAuthentication{Type: v1beta1.AuthenticationNone, Listener: listeners[at].Name, Principal: authenticationOf(u.KafkaUser).Principal}
	switch has := credentialsIn(u.secret); {
	case by.Principal != "" && u.Status.SASLMechanism == "": // an edited Secret must not obtain credentials for a custom principal
	case has.mechanism != 0:
		by.Type, by.Password = v1beta1.AuthenticationSCRAM, authenticationOf(u.KafkaUser).Password
	case len(has.leaf.KeyPEM) > 0 && by.Principal == "":
		by.Type = v1beta1.AuthenticationTLS
	}
	before := u.DeepCopy()
	before.Spec.Authentication = &by
	return before
}

// keepAuthorities keeps a user's trusted CAs for as long as its listener may present a certificate that they signed.
func (s *scope) keepAuthorities(u *user) {
	if u.secret == nil || !s.keepTrust[u.endpoint.listener] {
		return
	}
	if has := u.secret.Data[desired.AuthorityKey]; len(has) > 0 {
		u.endpoint.trusted = pki.Merge(u.endpoint.trusted, has)
	} else {
		u.endpoint.trusted = nil // a public CA
	}
}

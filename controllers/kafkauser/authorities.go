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
)

// readAuthorities reads the CA of the cluster once in a while. Until it is there, nobody gets a Secret.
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

// authoritiesInUse fails for a wrong copy that somebody has restored. The administrator's certificate shows which CA the cluster has accepted.
func (s *scope) authoritiesInUse(ctx context.Context) (authority.Authorities, error) {
	secret, admin := &corev1.Secret{}, &corev1.Secret{}
	if err := s.Reader.Get(ctx, client.ObjectKey{Namespace: s.name.Namespace, Name: desired.AuthoritySecretName(s.name.Name)}, secret); err != nil {
		return authority.Authorities{}, err
	}
	if err := s.Reader.Get(ctx, client.ObjectKey{Namespace: s.name.Namespace, Name: cluster.AdminSecretName(s.name.Name)}, admin); client.IgnoreNotFound(err) != nil {
		return authority.Authorities{}, err
	}
	authorities, err := authority.Parse(secret.Data)
	if last := pki.Certificates(admin.Data[corev1.TLSCertKey]); err == nil && len(last) > 0 && !pki.IsSignedByOneOf(last[0], authorities.Trusted) {
		err = errors.New("the cluster does not use the one in its Secret")
	}
	return authorities, err
}

// given is a certificate that Koperator has not issued.
type given struct {
	// roots are the CAs that clients have to trust for it, and for the one that the listener shows. isPublic: that one needs none.
	roots    []byte
	isPublic bool
	// isShown: the listener shows it. Otherwise it keeps what it has: the given one is missing or wrong, or brokers get it in a moment.
	isShown bool
	// isAwaited: nobody knows yet whom clients will have to trust.
	isAwaited bool
	until     time.Time
}

// readTrust finds out whom the clients of each listener have to trust.
func (s *scope) readTrust(ctx context.Context) {
	s.trusted, s.keepTrust, s.awaited = map[string][]byte{}, map[string]bool{}, map[string]string{}
	for _, l := range s.cluster.Spec.Listeners {
		s.trusted[l.Name] = s.authorities.Trusted
	}
	for _, l := range desired.GivenCertificates(s.cluster) {
		certificate := s.given(ctx, l)
		s.trusted[l.Name] = pki.Merge(s.authorities.Trusted, certificate.roots)
		if certificate.isPublic {
			s.trusted[l.Name] = nil
		}
		if certificate.isAwaited {
			s.awaited[l.Name] = l.TLS.Certificate.SecretName
		}
		if s.keepTrust[l.Name] = !certificate.isShown; s.keepTrust[l.Name] {
			s.Again(untilShown)
		}
	}
}

// given looks at the certificate for a listener once in a while, and often until the listener shows it.
func (s *scope) given(ctx context.Context, l *v1beta1.Listener) given {
	name := l.TLS.Certificate.SecretName
	known := s.memory.given[l.Name+"/"+name]
	if s.now.Before(known.until) {
		return known
	}
	secret, listeners := &corev1.Secret{}, &corev1.Secret{}
	err := errors.Join(
		s.Reader.Get(ctx, client.ObjectKey{Namespace: s.name.Namespace, Name: name}, secret),
		s.Reader.Get(ctx, client.ObjectKey{Namespace: s.name.Namespace, Name: desired.ListenersSecretName(s.name.Name)}, listeners))
	chain, shown := pki.Certificates(secret.Data[corev1.TLSCertKey]), pki.Certificates(listeners.Data[desired.ListenerKeystore(l)])
	known = given{
		roots:   pki.GivenRoots(secret.Data[desired.AuthorityKey], secret.Data[corev1.TLSCertKey]),
		isShown: err == nil && len(chain) > 0 && len(shown) > 0 && chain[0].Equal(shown[0]),
		until:   s.now.Add(resyncEvery),
	}
	known.isPublic = known.isShown && len(known.roots) == 0
	if !known.isShown {
		kept, isKept := listeners.Data[desired.ListenerRoots(l)]
		known.roots, known.isPublic, known.until = pki.Merge(known.roots, kept), isKept && len(kept) == 0, s.now.Add(untilShown)
		known.isAwaited = len(known.roots) == 0 && !isKept
	}
	s.memory.given[l.Name+"/"+name] = known
	return known
}

// awaitListener leads no client to a listener until its CA is known. Clients read their CAs only when they start, and would be locked out as
// soon as the listener gets its certificate. Nor does a user move to one that brokers have yet to open. A Secret that exists is not held back,
// for its credentials must be renewed: it stays with the listener that it leads to.
func (s *scope) awaitListener(u *user) {
	var what string
	switch secret := s.awaited[u.endpoint.listener]; {
	case secret != "":
		what = "its certificate in Secret " + secret
	case s.unopened[u.endpoint.listener] && u.secret != nil:
		what = "the restart of the brokers"
	default:
		return
	}
	waits := fmt.Sprintf("the listener %s of the KafkaCluster %s waits for %s", u.endpoint.listener, s.name.Name, what)
	if u.secret == nil {
		u.refuse("ClusterNotReady", "%s", waits)
		return
	}
	before := s.beforeMove(u)
	if before == nil {
		return
	}
	if e, trouble := endpointOf(before, s.cluster, s.trusted); trouble == "" {
		u.KafkaUser, u.endpoint = before, e
		u.trouble = cmp.Or(u.trouble, verdict{"ClusterNotReady", waits + "; until then, the Secret of this user is for the listener " + e.listener})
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
	by := v1beta1.UserAuthentication{Type: v1beta1.AuthenticationNone, Listener: listeners[at].Name}
	switch has := credentialsIn(u.secret); {
	case authenticationOf(u.KafkaUser).Principal != "": // no credentials are ever issued for a chosen name
	case has.mechanism != 0:
		by.Type, by.Password = v1beta1.AuthenticationSCRAM, authenticationOf(u.KafkaUser).Password
	case len(has.leaf.KeyPEM) > 0:
		by.Type = v1beta1.AuthenticationTLS
	}
	before := u.DeepCopy()
	before.Spec.Authentication = &by
	return before
}

// keepAuthorities has a user trust whom it trusts already, as long as its listener may show a certificate of theirs.
func (s *scope) keepAuthorities(u *user) {
	if u.secret == nil || !s.keepTrust[u.endpoint.listener] {
		return
	}
	if has := u.secret.Data[desired.AuthorityKey]; len(has) > 0 {
		u.endpoint.trusted = pki.Merge(u.endpoint.trusted, has)
	} else {
		u.endpoint.trusted = nil // a public one
	}
}

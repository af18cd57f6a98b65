package kafkacluster

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/authority"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/pki"
)

// ensureAuthority reads the cluster's certificate authorities, creates them if there are none, and takes the next step of their rotation.
// An authority that exists but cannot be read is never replaced, because clients trust it.
func (s *scope) ensureAuthority(ctx context.Context, now time.Time) error {
	name := desired.AuthoritySecretName(s.cluster.Name)
	hash := fmt.Sprint(s.cluster.Spec.VolumeDeletionPolicy, s.cluster.UID, ptr.Deref(s.cluster.Spec.CertificateAuthority, v1beta1.CertificateAuthority{}).SecretName,
		ptr.Deref(desired.Issuer(s.cluster), v1beta1.IssuerReference{}))
	known := s.shared.authorities()
	if known != nil && s.memory.verified.Has(name, hash, s.now) {
		return nil
	}
	delete(s.memory.verified, name) // or the spec of a moment ago would count as verified when it comes back
	secret, err := s.secret(ctx, name)
	if err != nil {
		return err
	}
	given, err := s.givenAuthority(ctx, now)
	if err != nil {
		return err
	}
	if secret == nil {
		if secret, err = s.createAuthority(ctx, now, known, given); err != nil {
			return err
		}
	}
	facts := authority.Facts{Now: now, Given: given, Requested: secret.Annotations[v1beta1.AnnotationRotate] != ""}
	if facts.Succession, err = pki.ParseSuccession(secret.Data); err != nil {
		return fmt.Errorf("reading secret %s: %w", name, err)
	}
	if s.cluster.Spec.CertificateAuthority != nil && given == nil {
		facts.Given = &facts.Signer // until the other one can be used, everything stays as it is
	}
	if err := s.dismissIssuer(ctx, secret); err != nil {
		return err
	}
	if err := s.applyAuthority(ctx, secret); err != nil {
		return err
	}
	plan := s.planRotation(facts, now)
	switch plan.Step {
	case authority.Refuse:
		return fmt.Errorf("reading secret %s: %s", name, plan.Reason)
	case authority.Wait:
		if s.shared.whyUnusable() != "" {
			s.Again(lookAtProblem)
		} else if plan.Reason == "" {
			s.memory.verified.Set(name, hash, s.now)
		}
	case authority.MakeNext, authority.Adopt, authority.Promote, authority.Retire, authority.Replace:
		if facts.Succession, err = s.rotate(ctx, secret, facts, plan); err != nil {
			return err
		}
	}
	s.shared.trust(&facts)
	return nil
}

// keepAuthority applies the deletion policy to the authority that there is.
func (s *scope) keepAuthority(ctx context.Context) error {
	secret, err := s.secret(ctx, desired.AuthoritySecretName(s.cluster.Name))
	if err != nil || secret == nil {
		return err
	}
	return s.applyAuthority(ctx, secret)
}

// applyAuthority gives the Secret of the CA the labels and the owner that it should have, and keeps its data.
func (s *scope) applyAuthority(ctx context.Context, secret *corev1.Secret) error {
	prepare := s.announceOwner
	if s.retains() {
		prepare = s.retain
	}
	prepared, err := prepare(ctx, secret)
	if err != nil {
		return err
	}
	secret, _ = prepared.(*corev1.Secret)
	return s.applySecret(ctx, desired.AuthoritySecret(s.cluster, secret.Data), secret)
}

// givenAuthority reads the CA that the spec names. It is nil if there is none, or if it cannot be used.
func (s *scope) givenAuthority(ctx context.Context, now time.Time) (*pki.Authority, error) {
	s.shared.reject("")
	spec := s.cluster.Spec.CertificateAuthority
	if spec == nil {
		return nil, nil
	}
	name := spec.SecretName
	if spec.IssuerRef != nil {
		name = desired.IssuedAuthorityName(s.cluster.Name)
		s.askIssuer(ctx, spec.IssuerRef)
	}
	secret, err := s.secret(ctx, name)
	if err != nil || secret == nil && s.shared.whyUnusable() != "" {
		return nil, err
	}
	if secret == nil {
		secret = &corev1.Secret{}
	}
	given, why := authority.Given(secret.Data, now)
	if why != "" {
		s.shared.reject(fmt.Sprintf("the CA in Secret %s, which spec.certificateAuthority names, cannot be used: %s", name, why))
		return nil, nil
	}
	return &given, nil
}

// isTrusted tells whether somebody relies on the CA that the cluster has had. Clients do even while no node runs.
func (s *scope) isTrusted() bool {
	return s.established || slices.ContainsFunc(s.members, (*member).hasTrusted)
}

// hasTrusted tells whether a node has ever had a certificate, and so a CA. At the first start, its Pod waits for one.
func (m *member) hasTrusted() bool {
	return m.pod != nil && (m.pod.Annotations[v1beta1.AnnotationCertificate] != "" || nodestate.HasRun(m.pod))
}

// createAuthority creates the Secret, or restores it if somebody has deleted it a moment ago. It never overwrites one that another
// replica of broker-manager has created meanwhile.
func (s *scope) createAuthority(ctx context.Context, now time.Time, known *authority.Facts, given *pki.Authority) (*corev1.Secret, error) {
	var succession pki.Succession
	switch {
	case known != nil:
		succession = known.Succession
	case s.cluster.Annotations[v1beta1.AnnotationNewAuthority] == "" && s.isTrusted():
		return nil, fmt.Errorf("reading secret %s: %w", desired.AuthoritySecretName(s.cluster.Name), errors.New("it is missing, and nodes or clients trust this authority: restore it from a copy. If there is none, set the annotation "+
			v1beta1.AnnotationNewAuthority+" on the KafkaCluster, and then delete all its Pods; clients have to trust the new authority after that"))
	case s.cluster.Spec.CertificateAuthority != nil && given == nil:
		return nil, errors.New(s.shared.whyUnusable())
	default:
		var err error
		if succession, err = authority.First(authority.Facts{Now: now, Given: given}, s.cluster.Name, rand.Reader); err != nil {
			return nil, err
		}
		s.event(corev1.EventTypeNormal, "AuthorityCreated", "Secure", "created the cluster's certificate authority")
	}
	secret := &corev1.Secret{ // its labels and its owner follow
		ObjectMeta: metav1.ObjectMeta{Namespace: s.cluster.Namespace, Name: desired.AuthoritySecretName(s.cluster.Name)},
		Type:       corev1.SecretTypeTLS, Data: succession.Data(),
	}
	if err := s.Client.Create(ctx, secret); err != nil {
		return nil, fmt.Errorf("creating secret %s: %w", secret.Name, err)
	}
	return secret, nil
}

// rotate takes one step, unless the Secret has changed meanwhile.
func (s *scope) rotate(ctx context.Context, secret *corev1.Secret, facts authority.Facts, plan authority.Plan) (pki.Succession, error) {
	after, err := authority.Take(plan.Step, facts, s.cluster.Name, rand.Reader)
	if err != nil {
		return after, fmt.Errorf("rotating the CA: %w", err)
	}
	metadata := map[string]any{"resourceVersion": secret.ResourceVersion}
	if plan.Step == authority.Promote {
		metadata["annotations"] = map[string]any{v1beta1.AnnotationRotate: nil}
	}
	if err := s.patch(ctx, secret, map[string]any{"data": after.Replaces(secret.Data), "metadata": metadata}); err != nil {
		return after, err
	}
	s.event(corev1.EventTypeNormal, "Authority"+string(plan.Step), "Secure", "%s: %s", stepsInWords[plan.Step], plan.Reason)
	s.Again(time.Second) // for the next step
	return after, nil
}

var stepsInWords = map[authority.Step]string{
	authority.MakeNext: "made the next certificate authority",
	authority.Adopt:    "the given certificate authority is the next one",
	authority.Promote:  "the next certificate authority signs from now on, and the old one stays trusted for a year",
	authority.Retire:   "the old certificate authority is not trusted any more",
	authority.Replace:  "made another certificate authority",
}

// planRotation adds to the facts what the Pods say.
func (s *scope) planRotation(facts authority.Facts, now time.Time) authority.Plan {
	facts.Now, facts.Nodes = now, make([]authority.Node, 0, len(s.members))
	facts.OutageUntil = now
	if c := meta.FindStatusCondition(s.cluster.Status.Conditions, v1beta1.ConditionKafkaReachable); c != nil && c.Status == metav1.ConditionTrue {
		facts.OutageUntil = c.LastTransitionTime.Time // if the status is lost, the wait begins again
	}
	trusted := fingerprints(facts.Trusted())
	for _, m := range s.members {
		if isConnected(m, now) {
			facts.Nodes = append(facts.Nodes, authority.Node{
				ID: m.id, Behind: m.state.Serves() && m.takesOwnValues() && m.notes.serves.trusts != trusted, Trusts: m.notes.trusts, Accepts: m.notes.accepts,
			})
		}
	}
	plan := authority.Next(facts)
	if plan.Step == authority.Refuse && s.cluster.Annotations[v1beta1.AnnotationNewAuthority] != "" {
		return authority.Plan{} // nobody trusts it yet, and all Pods are about to be deleted
	}
	return plan
}

// isConnected tells whether other nodes may depend on the certificates that a node was started with.
func isConnected(m *member, now time.Time) bool {
	if m.pod == nil || !nodestate.HasProcess(m.pod) || m.state.Kind == nodestate.Broken || m.state.Kind == nodestate.Lost {
		return false
	}
	return !m.hasExpired(now)
}

// hasExpired tells whether the certificate has expired that a node was started with.
func (m *member) hasExpired(now time.Time) bool {
	until := m.notes.validUntil
	return !until.IsZero() && !now.Before(until)
}

// shown is what a listener shows: its certificate, and the CAs that it trusts; none if that is known from another listener. Both are fingerprints.
type shown struct{ certificate, trusts string }

func servedBy(pod metav1.Object) shown {
	certificate, trusts, _ := strings.Cut(pod.GetAnnotations()[v1beta1.AnnotationServes], " ")
	return shown{certificate, trusts}
}

func (s shown) String() string { return strings.TrimSpace(s.certificate + " " + s.trusts) }

// fingerprints are those of several certificates, separated by commas.
func fingerprints(bundle []byte) string { return strings.Join(pki.Fingerprints(bundle), ",") }

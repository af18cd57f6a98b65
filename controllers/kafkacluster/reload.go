package kafkacluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/pki"
)

// reloadTime is how long it may take until a listener shows another certificate.
const reloadTime = 15 * time.Minute

// reloadCertificates has running nodes read their certificates again when their Secrets have changed, and notes on their Pods what their
// listeners show. Kafka says yes even when it stays with the old ones, and the kubelet takes a minute or two to bring a Secret into a Pod.
func (s *scope) reloadCertificates(ctx context.Context) error {
	if s.admin == nil {
		return nil
	}
	given := s.givenCertificates()
	err := s.each(func(m *member) error {
		if !m.reloads() {
			return nil
		}
		if len(given) == 0 && m.notes.serves == s.shared.in(m.secret).identity {
			return nil
		}
		for _, l := range s.listenersOf(m, given) {
			if err := s.lookAtListener(ctx, m, l); err != nil {
				return err
			}
		}
		if len(m.outdated) == 0 {
			return nil
		}
		if err := s.admin.AlterDynamicConfig(ctx, m.id, desired.ReloadProperties(m.node), nil); err != nil && !errors.Is(err, kafka.ErrUnreachable) {
			return fmt.Errorf("having it read its certificates again: %w", err)
		}
		return nil
	})
	s.rememberOutdated()
	return err
}

// reloads tells whether a node can be told to read its certificates again.
func (m *member) reloads() bool { return m.pod != nil && m.state.Serves() && m.takesOwnValues() }

// listener is one of a running node that reads its certificate from a Secret.
type listener struct {
	title, address string
	// has is what the Secret contains, and note is the annotation of the Pod with what the listener was last seen to show.
	has  issued
	note string
}

// isGiven tells whether the listener has a certificate of its own.
func (l listener) isGiven() bool { return l.has.trusted == nil }

// isSeenOn tells whether a Pod has the note that the listener shows what is in its Secret.
func (l listener) isSeenOn(pod *corev1.Pod) bool {
	return pod.Annotations[l.note] == l.has.identity.String()
}

// listenersOf are the listener between nodes, which stands for all with the certificate of the node, and those with one of their own.
func (s *scope) listenersOf(m *member, given []*v1beta1.Listener) []listener {
	id := fmt.Sprint(m.id)
	all := []listener{{id, desired.InsideAddress(s.cluster, m.node), s.shared.in(m.secret), v1beta1.AnnotationServes}}
	started := m.notes.listeners
	for _, l := range given {
		if m.readsFile(desired.ListenerKeystore(l)) {
			address := cluster.Address{Host: cluster.BrokerHost(s.cluster.Namespace, s.cluster.Name, m.id), Port: started[cluster.ListenerName(*l)].Port}
			all = append(all, listener{id + " (listener " + l.Name + ")", address.String(), s.shared.in(s.keystoreName(l)), v1beta1.AnnotationServes + "-" + l.Name})
		}
	}
	return slices.DeleteFunc(all, func(l listener) bool { return l.has.certificate == nil }) // nobody has looked yet
}

// lookAtListener notes on the Pod that a listener shows what is in its Secret, or on the member that it does not.
func (s *scope) lookAtListener(ctx context.Context, m *member, l listener) error {
	if l.isSeenOn(m.pod) {
		return nil
	}
	if answer, err := s.admin.Handshake(ctx, l.address); err == nil && isShown(answer, l.has) {
		return s.annotate(ctx, m.pod, l.note, l.has.identity.String())
	}
	m.outdated = append(m.outdated, l.title)
	if l.isGiven() && m.pod.Annotations[l.note] != "" {
		return s.annotate(ctx, m.pod, l.note, "") // its owner may take the former one back while the broker reads this one
	}
	return nil
}

// isShown tells whether a listener shows what a Secret contains.
func isShown(answer kafka.Handshake, has issued) bool {
	return pki.Fingerprint(answer.Certificate) == pki.Fingerprint(has.certificate) && (has.trusted == nil || accepts(answer, has.trusted))
}

// accepts tells whether a listener accepts the certificates of these CAs, and of no others.
func accepts(answer kafka.Handshake, authorities []byte) bool {
	var trusted, accepted []string
	for _, certificate := range pki.Certificates(authorities) {
		trusted = append(trusted, string(certificate.RawSubject))
	}
	for _, name := range answer.Authorities {
		accepted = append(accepted, string(name))
	}
	slices.Sort(trusted)
	slices.Sort(accepted)
	return slices.Equal(trusted, accepted)
}

// rememberOutdated remembers since when listeners have not shown their certificates, and looks again soon as long as they may need the time.
func (s *scope) rememberOutdated() {
	since := map[string]time.Time{}
	for _, m := range s.members {
		for _, title := range m.outdated {
			since[title] = cmp.Or(s.memory.outdatedSince[title], s.now)
			if s.now.Sub(since[title]) <= reloadTime {
				s.Again(whileWaiting)
			}
		}
	}
	s.memory.outdatedSince = since
}

// whoIsOutdated are the listeners that have had more than enough time to read their certificates.
func (s *scope) whoIsOutdated() []string {
	var outdated []string
	for _, m := range s.members {
		for _, title := range m.outdated {
			if s.now.Sub(s.memory.outdatedSince[title]) > reloadTime {
				outdated = append(outdated, title)
			}
		}
	}
	return outdated
}

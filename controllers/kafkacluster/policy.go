package kafkacluster

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/intstr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/authority"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/rollout"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/schedule"
)

// Codes of what only a person or time ends.
const (
	codePaused           = "Paused"
	codeManual           = "Manual"
	codeWindow           = "Window"
	codeClaimTerminating = "ClaimTerminating"
	codeVersion          = "VersionTooOld"
	codeCordoned         = "MachineCordoned"
	codeForeign          = "ForeignVolume"
	codeNoVolume         = "VolumeNotCreated"
	codeUnfit            = "ResourcesDoNotFit"
	codeNoAuthority      = "AuthorityMissing"
	codeExpired          = "CertificateExpired"
)

// howToSave is the way out when somebody has deleted a claim that is in use.
func (m *member) howToSave() string {
	if nodestate.IsOver(m.pod) {
		return "and its data is lost with the Pod"
	}
	if m.leaving() {
		return "and its data is lost as soon as the Pod stops: leave the Pod alone until the node has been removed"
	}
	return "and its data is lost as soon as the Pod stops: set persistentVolumeReclaimPolicy: Retain on its volume, and give the node another id in the spec, so that its data can move (docs/repair.md)"
}

const requestedReason = "somebody asked for it"

func (s *scope) findReasons() {
	for _, m := range s.members {
		s.findReason(m)
	}
}

// findReason finds out why a running node is restarted. What must not wait for a window or a person comes first.
func (s *scope) findReason(m *member) {
	if m.pod == nil {
		return
	}
	renewal, isUrgent := s.whyRenew(m)
	m.mustRestart = s.whyStranded(m)
	if m.mustRestart == "" && isUrgent {
		m.mustRestart = renewal
	}
	disk := s.whyTryDisk(m)
	if m.triesDisk = disk != "" && m.mustRestart == ""; m.triesDisk {
		m.mustRestart = disk
	}
	switch {
	case m.mustRestart != "" || m.leaving(): // whoever leaves is not restarted for the sake of order
		m.restartReason = m.mustRestart
	case m.difference != "":
		m.restartReason = m.difference
	case renewal != "":
		m.restartReason = renewal
	case m.notes.isRequested:
		m.restartReason = requestedReason
	default:
		m.restartReason = ""
	}
}

// whyRenew says why a node has to start with other certificates. Kafka keeps the one that it was started with: the Secret has a new one
// when a third of the life of the old one is left, and with a tenth left, nothing holds the restart up any more. It keeps the CAs that it
// trusts, too.
func (s *scope) whyRenew(m *member) (reason string, isUrgent bool) {
	now, err := s.ServerClock.At(s.now)
	if err != nil {
		return "", false
	}
	until, left := s.startCertificate(m, now)
	if m.expires = left < 1./100; left < 1./3 {
		return fmt.Sprintf("Kafka keeps the certificate that it started with, which expires on %s", until.Format(time.DateOnly)), left < 1./10
	}
	if s.rotation == nil {
		s.rotation = &authority.Plan{}
		if authorities := s.shared.authorities(); authorities != nil {
			*s.rotation = s.planRotation(*authorities, now)
		}
	}
	if slices.Contains(s.rotation.Restart, m.id) {
		return "Kafka trusts only the CAs that it started with, and another one is about to sign", s.rotation.Urgent
	}
	return "", false
}

// startCertificate is until when the certificate is valid that a node was started with, and which part of its life is left: all of it if a
// restart would bring none that is valid for longer.
func (s *scope) startCertificate(m *member, now time.Time) (until time.Time, left float64) {
	until = m.notes.validUntil
	next := s.shared.in(m.secret).certificate
	if until.IsZero() || next == nil || !next.NotAfter.After(until) {
		return until, 1
	}
	return until, until.Sub(now).Hours() / next.NotAfter.Sub(next.NotBefore).Hours()
}

// whyPaused says why nothing is changed on a node; empty if it is not paused.
func (s *scope) whyPaused(m *member) string {
	switch {
	case s.cluster.Spec.Paused:
		return "spec.paused is true"
	case m.node.Paused:
		return fmt.Sprintf("spec.nodes[%d].paused is true", m.id)
	}
	return ""
}

// whyHeld says why a node must not be stopped now, although it has a reason.
func (s *scope) whyHeld(m *member) rollout.Hold {
	lost := m.whyDiskIsLost()
	switch {
	case lost != "":
		return rollout.Hold{Code: codeClaimTerminating, Message: lost}
	case s.isCopy():
		return rollout.Hold{Code: codeForeign, Message: whyCopyStaysDown} // it would not get another Pod
	case m.isBarred && m.state.Serves() && !m.expires:
		return m.whyRefused()
	case m.triesDisk:
		return s.whyCordoned(m) // it serves with its other disks
	case s.goesLast(m):
		return s.whyCordoned(m)
	case m.state.Kind == nodestate.Hanging, m.mustRestart != "":
		return rollout.Hold{}
	}
	return s.whyUnchanged(m)
}

// goesLast tells whether a stranded broker on a cordoned machine lets those on other machines go first. It may not come back before the
// drain ends, they could not be restarted without it, and the drain may wait for them. It does not wait longer: the drain may wait for it, too.
func (s *scope) goesLast(m *member) bool {
	isStranded := func(m *member) bool { return m.broker && m.state.Serves() && s.whyStranded(m) != "" }
	if !isDrained(s.nodes[m.machine()]) || !isStranded(m) || m.state.Kind != nodestate.Running || m.expires {
		return false // others may wait for one that is out of sync, and a certificate waits for nobody
	}
	return slices.ContainsFunc(s.members, func(other *member) bool {
		return isStranded(other) && !isDrained(s.nodes[other.machine()]) && other.whyDiskIsLost() == ""
	})
}

// whyCordoned says why a node would not come back from a restart.
func (s *scope) whyCordoned(m *member) rollout.Hold {
	if !isDrained(s.nodes[m.machine()]) {
		return rollout.Hold{}
	}
	return rollout.Hold{Code: codeCordoned, Message: fmt.Sprintf("Kubernetes Node %s takes no Pods, and the disks of %s may be there: uncordon it, or drain it", m.machine(), m.title())}
}

// whyUnchanged says why a node keeps its configuration, also if it has to be restarted for another reason.
func (s *scope) whyUnchanged(m *member) rollout.Hold {
	paused, unreadable := s.whyPaused(m), s.whyUnreadable()
	switch {
	case unreadable != "":
		return rollout.Hold{Code: codeVersion, Message: unreadable}
	case paused != "":
		return rollout.Hold{Code: codePaused, Message: paused}
	case !m.hasClaims():
		return rollout.Hold{Code: codeNoVolume, Message: "one of its volumes has not been created, and it would not start without it"}
	case m.refused != "":
		return m.whyRefused()
	case s.admin != nil && s.shared.authorities() == nil: // a preview has neither
		return rollout.Hold{Code: codeNoAuthority, Message: "the cluster's CA cannot be read, and its next Pod may need another certificate"}
	case m.notes.isRequested:
		return rollout.Hold{}
	}
	return cmp.Or(s.whyNotBack(m), s.whyClosed(m))
}

func (m *member) whyRefused() rollout.Hold {
	return rollout.Hold{Code: nodestate.ReasonRefused, Message: "its next Pod would not be created: " + m.refused}
}

// whyNotBack says why the next Pod of a node may not run. A person who asks for the restart takes that risk.
func (s *scope) whyNotBack(m *member) rollout.Hold {
	if m.isUnfit() {
		return rollout.Hold{Code: codeUnfit, Message: "it would not run with the CPU and memory in its spec: correct its resources"}
	}
	return cmp.Or(s.whyCordoned(m), s.whyNoMachine(m))
}

// whyDiskIsLost protects a disk that somebody has deleted: Kubernetes keeps it only as long as the Pod runs. It keeps the claim as long,
// too, unless somebody takes away its finalizer.
func (m *member) whyDiskIsLost() string {
	for _, name := range m.claimed() {
		if claim := m.claims[name]; !claim.DeletionTimestamp.IsZero() && isMounted(m.pod, claim.Name) && !m.isLeftOut(name) {
			return fmt.Sprintf("claim %s of volume %s is being deleted, %s", claim.Name, name, m.howToSave())
		}
	}
	for _, name := range m.notes.volumes {
		if m.outlivesClaim(name) {
			return fmt.Sprintf("claim %s of volume %s is gone, %s", desired.ClaimOf(m.pod, name), name, m.howToSave())
		}
	}
	return ""
}

// outlivesClaim tells whether Kafka runs with a volume whose claim is gone.
func (m *member) outlivesClaim(volume string) bool {
	return m.claims[volume] == nil && m.pod != nil && nodestate.HasProcess(m.pod) && desired.ClaimOf(m.pod, volume) != ""
}

// whyClosed says what the policy of the rollout waits for.
func (s *scope) whyClosed(m *member) rollout.Hold {
	settings := s.cluster.Spec.Rollout
	switch {
	case settings == nil:
		return rollout.Hold{}
	case settings.Policy == v1beta1.RolloutManual:
		return rollout.Hold{Code: codeManual, Message: fmt.Sprintf("it waits for a person, because spec.rollout.policy is Manual: kubectl annotate pod %s %s=yes",
			cluster.PodName(s.cluster.Name, m.id), v1beta1.AnnotationRestart)}
	case settings.Policy == v1beta1.RolloutWindow && !s.window.IsOpen:
		return rollout.Hold{Code: codeWindow, Message: "the next window opens at " + s.window.Next.UTC().Format(time.RFC3339)}
	}
	return rollout.Hold{}
}

// findWindow reads the windows of the rollout. One that cannot be read is a problem of the spec, and opens never.
func (s *scope) findWindow() {
	if s.cluster.Spec.Rollout == nil {
		return
	}
	var problems []error
	s.window, problems = schedule.WindowsAt(s.cluster.Spec.Rollout.Windows, s.now)
	for _, problem := range problems {
		s.problems = append(s.problems, "spec.rollout."+problem.Error())
	}
}

// maxUnavailable is how many brokers may be restarted together.
func (s *scope) maxUnavailable() int {
	if s.lacksRoom || slices.ContainsFunc(s.members, func(m *member) bool { return m.whyNotResized() != "" }) {
		return 1 // that one node has found a larger machine, or room in a quota, says nothing about the next
	}
	most := intstr.FromString("10%")
	if settings := s.cluster.Spec.Rollout; settings != nil && settings.MaxUnavailable != nil {
		most = *settings.MaxUnavailable
	}
	count, err := intstr.GetScaledValueFromIntOrPercent(&most, s.count(isBroker), false)
	if err != nil {
		return 1 // the schema refuses it
	}
	return max(count, 1)
}

// protectsAll tells whether restarts wait for partitions that nobody can keep writable.
func (s *scope) protectsAll() bool {
	return s.cluster.Spec.Rollout != nil && s.cluster.Spec.Rollout.UnprotectedPartitions == v1beta1.UnprotectedBlock
}

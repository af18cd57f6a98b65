package kafkacluster

import (
	"context"
	"errors"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/reconcile"
)

// A volume can lose its data and keep its claim. Its broker may then start in the same Pod, while no broker-manager runs. So the claims
// say which volumes Kafka has run on, the Pod repeats it, and desired.Guard ends a container that finds one of them blank.

// noteFormatted marks the claims that brokers serve with. That a Pod is ready does not tell: a proxy can answer its probe.
func (s *scope) noteFormatted(ctx context.Context) error {
	if s.kafkaCluster == nil {
		return nil
	}
	var unmarked []*corev1.PersistentVolumeClaim
	for _, m := range s.members {
		for _, name := range m.claimed() {
			if claim := m.claims[name]; m.broker && m.state.Serves() && !isFormatted(claim) && isMounted(m.pod, claim.Name) {
				unmarked = append(unmarked, claim)
			}
		}
	}
	return errors.Join(reconcile.Each(unmarked, s.Parallel, func(claim *corev1.PersistentVolumeClaim) error {
		return s.annotate(ctx, claim, v1beta1.AnnotationFormatted, "true")
	})...)
}

// tellFormatted repeats on the Pod what its claims say.
func (s *scope) tellFormatted(ctx context.Context, m *member) error {
	if dirs := m.formattedLogDirs(m.notes.volumes); m.notes.isGuarded && dirs != m.notes.formattedLogDirs {
		return s.annotate(ctx, m.pod, v1beta1.AnnotationFormattedLogDirs, dirs)
	}
	return nil
}

func isFormatted(claim *corev1.PersistentVolumeClaim) bool {
	return claim.Annotations[v1beta1.AnnotationFormatted] != ""
}

// formattedLogDirs are the log directories of those among some volumes that must not be blank. Of one without a claim, nobody knows.
func (m *member) formattedLogDirs(volumes []string) string {
	var dirs []string
	for _, name := range volumes {
		if claim := m.claims[name]; claim == nil || isFormatted(claim) {
			dirs = append(dirs, cluster.LogDir(name))
		}
	}
	return strings.Join(dirs, " ")
}

// releasedLogDirs are those that a broker can start without, and has lost nothing.
func (m *member) releasedLogDirs() []string {
	var dirs []string
	for _, name := range m.claimed() {
		if m.isReleased(name) {
			dirs = append(dirs, cluster.LogDir(name))
		}
	}
	return dirs
}

func (m *member) hasFoundBlank() bool { return m.notes.isGuarded && nodestate.HasFoundBlank(m.pod) }

// awaitsData tells whether a broker has found a volume blank, and may not start without what was on it.
func (m *member) awaitsData() bool {
	return m.hasFoundBlank() && slices.ContainsFunc(m.claimed(), func(name string) bool { return isFormatted(m.claims[name]) })
}

// startBlank lets such a broker start, if others have all of its data. What had only one replica counts, too: the disk may only not be
// mounted yet.
func (s *scope) startBlank(ctx context.Context, m *member) error {
	const giveUp = "remove the annotation " + v1beta1.AnnotationFormatted + " from the claims of the node, which gives up what was on that volume"
	switch missing := s.whyNotRebuilt(m, 1); {
	case s.whyQuorumNeeds(m) != "":
		s.wait(m, actionRebuild, codeRebuild, "a volume has lost its data, and %s: restore it, or wait for the other nodes. Only if neither is possible, %s", missing, giveUp)
		return nil
	case missing != "":
		s.wait(m, actionRebuild, codeRebuild, "a volume has lost its data, and %s. Restore it, or %s", missing, giveUp)
		return nil
	}
	if isSafe, err := s.stillRebuilds(ctx, m, 1); err != nil || !isSafe {
		return err
	}
	for _, name := range m.claimed() {
		if err := s.annotate(ctx, m.claims[name], v1beta1.AnnotationFormatted, ""); err != nil {
			return err
		}
	}
	s.eventWith(s.podOf(m.id), corev1.EventTypeWarning, "Rebuilding", "Rebuild", "%s starts on a volume that has lost its data, which other brokers have", m.title())
	return nil
}

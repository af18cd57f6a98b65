package kafkacluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/controllers/internal/liveconfig"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// cordonedLogDirs names the log directories in which Kafka places no new replicas (KIP-1066). It needs Kafka 4.3 and the
// metadata.version of 4.3.
const cordonedLogDirs = "cordoned.log.dirs"

// annotationCordoned on a claim says that the cordon of its broker is ours, also after its cause has left the spec.
const annotationCordoned = "kafka.koperator.dev/was-cordoned"

// mayBeCordoned tells whether a broker may have a cordon of ours.
func (m *member) mayBeCordoned() bool {
	return m.broker && slices.ContainsFunc(m.claimed(), func(name string) bool {
		return !m.inSpec(name) || m.claims[name].Annotations[annotationCordoned] != ""
	})
}

// addCordon cordons all log directories of a broker that is being removed, or those of volumes that are being removed. A
// directory stays cordoned while the broker restarts without it. Until the cordon is lifted, right after that, the broker
// ignores its own dynamic properties: so one that needs them to keep its data does without.
func (m *member) addCordon(config map[string]string) {
	var dirs []string
	for _, name := range m.extraVolumes() {
		if name != m.metadataVolume() && isMounted(m.pod, m.claims[name].Name) {
			dirs = append(dirs, cluster.LogDir(name))
		}
	}
	if m.leaving() {
		dirs = []string{"*"}
	}
	if len(dirs) > 0 && m.broker && m.canCordon() {
		config[cordonedLogDirs] = strings.Join(dirs, ",")
	}
}

// needsOwnRetention tells whether a broker would get another retention without its own dynamic properties. One of the whole cluster beats
// its file, also while its removal is held back.
func (s *scope) needsOwnRetention(own map[string]string, ownedOfCluster []string) bool {
	return slices.ContainsFunc(union(sortedKeys(own), ownedOfCluster), func(key string) bool {
		_, inSpec := s.cluster.Spec.Config[key]
		isOther := inSpec && own[key] != "" || !inSpec && slices.Contains(ownedOfCluster, key)
		return isOther && liveconfig.DecidesDeletion(key)
	})
}

// canCordon tells whether the broker gets a cordon.
func (m *member) canCordon() bool {
	return m.pod != nil && !m.uncordonable && m.runsAtLeast(cordonsLogDirs)
}

// cordon takes the cordon out of the changes and applies it on its own. If Kafka refuses it, because its metadata.version
// is older, the other changes are still made.
func (s *scope) cordon(ctx context.Context, level int32, set map[string]string) (refused bool, err error) {
	value, wanted := set[cordonedLogDirs]
	if !wanted {
		return false, nil
	}
	delete(set, cordonedLogDirs)
	m := s.member(level)
	if claim := m.claims[m.metadataVolume()]; claim != nil && claim.Annotations[annotationCordoned] == "" {
		if err := s.annotate(ctx, claim, annotationCordoned, "true"); err != nil {
			return false, err
		}
	}
	switch err := s.askForCordon(ctx, m, value); {
	case errors.Is(err, kafka.ErrUnreachable):
		return false, fmt.Errorf("cordoning %s: %w", m.title(), err)
	case err != nil:
		m.uncordonable = true
		s.wait(m, actionCordon, "CordonRefused", "Kafka refused to cordon %s, and may still place replicas there: %v", value, err)
		return true, nil
	}
	s.eventWith(s.podOf(m.id), corev1.EventTypeNormal, "Cordoned", "Remove", "cordoned %s: Kafka places no new replicas in %s", m.title(), value)
	return false, nil
}

// refusalLasts is how long Kafka is not asked again for a cordon that it has found invalid. A broker can drain for days.
const refusalLasts = 5 * time.Minute

// refusedCordon is what Kafka has refused, when, and why.
type refusedCordon struct {
	request string
	at      time.Time
	err     error
}

func (s *scope) askForCordon(ctx context.Context, m *member, dirs string) error {
	request := fmt.Sprint(dirs, s.kafkaCluster.MetadataVersion, s.processAt(m.id))
	if last := s.memory.cordons[m.id]; last.request == request && s.now.Sub(last.at).Abs() < refusalLasts {
		return last.err
	}
	err := s.admin.AlterDynamicConfig(ctx, m.id, map[string]string{cordonedLogDirs: dirs}, nil)
	if kafka.IsBadConfig(err) {
		s.memory.cordons[m.id] = refusedCordon{request, s.now, err}
	}
	return err
}

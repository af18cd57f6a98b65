package kafkatopic

import (
	"fmt"
	"maps"

	"k8s.io/apimachinery/pkg/types"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
)

// Few of thousands of topics change at a time. A pass reads all of them from the Kubernetes and Kafka caches, and skips those that are
// unchanged since a pass found them up to date.

// settled is a KafkaTopic and its topic as they were when there was nothing to do.
type settled struct {
	uid     types.UID
	version string
	actual  kafka.Topic
	outage  kafka.Outage
}

// skipSettled chooses the topics of this pass. KafkaTopics that name the same topic are always handled together.
func (s *scope) skipSettled() {
	under := fmt.Sprint(s.brokers, s.permissions, configVersion(s.cluster), stoppedTopics(s.cluster), noted(s.cluster, v1beta1.AnnotationRetentionHeld), "/", noted(s.cluster, v1beta1.AnnotationRestoring))
	if under != s.memory.settledUnder {
		s.memory.settled, s.memory.settledUnder = map[string]settled{}, under
	}
	changed := map[string]bool{}
	for _, t := range s.all {
		name := nameOf(t)
		before := s.memory.settled[name]
		if before.uid != t.UID || before.version != t.ResourceVersion || !before.actual.Equal(s.existing[name]) || before.outage != s.memory.outages[name] {
			changed[name] = true
			delete(s.memory.settled, name)
		}
	}
	s.skipped = make([]*v1beta1.KafkaTopic, 0, len(s.memory.settled))
	for _, t := range s.all {
		if name := nameOf(t); changed[name] {
			s.topics = append(s.topics, &topic{KafkaTopic: t, name: name})
		} else {
			s.skipped = append(s.skipped, t)
		}
	}
	s.forgetGone()
}

// configVersion changes when the spec has given the brokers other defaults, or is about to.
func configVersion(kc *v1beta1.KafkaCluster) [2]int64 {
	if kc == nil {
		return [2]int64{}
	}
	return [2]int64{kc.Generation, kc.Status.ObservedGeneration}
}

// forgetGone drops what is remembered of KafkaTopics that no longer exist.
func (s *scope) forgetGone() {
	if len(s.memory.settled) == len(s.skipped) {
		return
	}
	exists := make(map[types.UID]bool, len(s.skipped))
	for _, t := range s.skipped {
		exists[t.UID] = true
	}
	maps.DeleteFunc(s.memory.settled, func(_ string, t settled) bool { return !exists[t.uid] })
}

// noteSettled remembers a topic whose status is right, unless it waits for something other than the user. A lost one stays in every pass,
// because its message and the metric depend on backups and restores.
func (s *scope) noteSettled(t *topic) {
	isBlocked := t.problem.Exists() && !t.plan.awaitsUser
	isBusy := t.fails || t.isDeleted() || t.isDue() || t.isOutdatedWithoutTurn() || t.plan.replicas > 0
	if t.actual != nil && !isBlocked && !isBusy && !t.history.Loss.exists() {
		s.memory.settled[t.name] = settled{uid: t.UID, version: t.ResourceVersion, actual: *t.actual, outage: s.memory.outages[t.name]}
	}
}

package kafkatopic

import (
	"fmt"
	"maps"

	"k8s.io/apimachinery/pkg/types"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/availability"
	"koperator.dev/koperator/internal/kafka"
)

// Few of thousands of topics change at a time. A pass reads all of them from the Kubernetes and Kafka caches, and skips those that are
// unchanged since a pass found them up to date.

// settled is a KafkaTopic and its topic as they were when there was nothing to do.
type settled struct {
	uid     types.UID
	version string
	actual  kafka.Topic
	outage  availability.Outage
}

// skipSettled chooses the topics of this pass. KafkaTopics that name the same topic are always handled together.
func (s *scope) skipSettled() {
	if under := fmt.Sprint(s.brokers, s.permissions, s.noted(v1beta1.AnnotationRetentionHeld), "/", s.noted(v1beta1.AnnotationRestoring)); under != s.memory.settledUnder {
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

// noteSettled remembers a topic whose status is right, unless it waits for something.
func (s *scope) noteSettled(t *topic) {
	if t.actual != nil && t.problem.Reason == "" && !t.fails && !t.isDeleted() && !t.isDue() && t.plan.replicas == 0 {
		s.memory.settled[t.name] = settled{uid: t.UID, version: t.ResourceVersion, actual: *t.actual, outage: s.memory.outages[t.name]}
	}
}

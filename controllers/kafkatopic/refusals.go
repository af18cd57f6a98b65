package kafkatopic

import (
	"errors"
	"maps"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"k8s.io/apimachinery/pkg/types"

	"koperator.dev/koperator/internal/kafka"
)

// refusal is a change that Kafka rejected. It is retried with backoff, because the cause may be temporary, such as an offline broker.
type refusal struct {
	of           specs
	reason       string
	pause        time.Duration
	since, until time.Time
	// isFinal: it is not tried again with these specs.
	isFinal bool
}

// specs are the generations of a KafkaTopic and its KafkaCluster. Another version of Kafka may know a property that this one refuses.
type specs struct {
	topic, cluster int64
	// restores: restoring min.insync.replicas does not wait for the backoff of another change.
	restores bool
	// creates: a rejected creation does not apply to a topic that another client has since created.
	creates bool
}

func (s *scope) specsOf(t *topic) specs {
	return specs{t.Generation, s.cluster.Generation, t.plan.restores, t.plan.create != nil}
}

const (
	// A refused change is tried again after the first pause, and each further pause is twice as long.
	firstPause = 15 * time.Second
	lastPause  = 10 * time.Minute
	// giveUpAfter is for names and properties that Kafka refuses. It leaves time for an upgrade that was applied together with them.
	giveUpAfter = 24 * time.Hour
)

func (s *scope) noteRefusal(t *topic, err error) {
	r := refusal{of: s.specsOf(t), reason: s.explain(err), pause: firstPause, since: s.now}
	if before, isKnown := s.memory.refusals[t.UID]; isKnown && before.of == r.of {
		r.pause, r.since = min(2*before.pause, lastPause), before.since
	}
	r.until, r.isFinal = s.now.Add(r.pause), kafka.IsBadTopic(err) && s.now.Sub(r.since) >= giveUpAfter
	if s.memory.refusals == nil {
		s.memory.refusals = map[types.UID]refusal{}
	}
	s.memory.refusals[t.UID] = r
	s.recall(t)
}

// explain adds the fix to a refusal that the cluster's settings have caused.
func (s *scope) explain(err error) string {
	if errors.Is(err, kerr.TopicDeletionDisabled) {
		return "Topic deletion is disabled: set delete.topic.enable to true in the KafkaCluster, or keep the topic with deletionPolicy: Retain"
	}
	return explainTiering(kafka.ReasonOf(err), s.cluster.Spec.TieredStorage != nil)
}

// recallRefusals skips changes that are still backing off.
func (s *scope) recallRefusals() {
	for _, t := range s.topics {
		if t.isOwner && (t.plan.changes() || t.isDeleted()) {
			s.recall(t)
		}
	}
}

func (s *scope) recall(t *topic) {
	known, isKnown := s.memory.refusals[t.UID]
	switch left := known.until.Sub(s.now); {
	case !isKnown || known.of != s.specsOf(t):
	case known.isFinal:
		t.refused = true
		t.refuse("RefusedByKafka", "%s (retried when the KafkaTopic or the KafkaCluster changes)", known.reason)
	case left > 0:
		t.refused = true
		t.refuse("RefusedByKafka", "%s", known.reason)
		s.Again(left)
	}
}

// forgetRefusals drops the refusals of KafkaTopics that are deleted or up to date.
func (s *scope) forgetRefusals() {
	if len(s.memory.refusals) == 0 {
		return
	}
	refused := map[types.UID]bool{}
	for _, t := range s.topics {
		refused[t.UID] = t.refused || t.plan.changes() || t.fails
	}
	maps.DeleteFunc(s.memory.refusals, func(uid types.UID, _ refusal) bool { return !refused[uid] })
}

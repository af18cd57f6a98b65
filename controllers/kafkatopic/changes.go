package kafkatopic

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// note writes down which properties are ours before Kafka has them, and that a deletion has to wait for us. Otherwise a crash would leave
// properties that nobody takes back. Before a topic is created or changed it always writes, which fails if the cache lags: that may
// show a note that the last pass has taken back, or a shorter retention that a person has. Only a deleted KafkaTopic that
// restores min.insync.replicas does without that write.
func (s *scope) note(ctx context.Context) error {
	return s.annotate(ctx, true, func(t *topic) ours {
		known := t.known()
		return ours{isManaged: true, keys: union(known.keys, t.plan.keys), isLowered: known.isLowered || t.plan.lowers || t.plan.restores}
	})
}

// noteAgain brings back a note that somebody has removed from a topic whose change was refused: its next turn may be far away.
func (s *scope) noteAgain(ctx context.Context) error {
	lost := slices.DeleteFunc(slices.Clone(s.topics), func(t *topic) bool {
		return !t.refused || t.actual == nil || t.isDeleted() || !t.known().isManaged || t.isNoted(t.known())
	})
	s.writeNotes(ctx, s.takeTurns(lost), (*topic).known)
	return nil
}

// forget ends the note for properties that Kafka has no more, and for topics that it did not create: the next one to create them may be
// somebody else.
func (s *scope) forget(ctx context.Context) error {
	return s.annotate(ctx, false, func(t *topic) ours {
		switch {
		case !t.refused:
			return t.plan.ours()
		case t.plan.create != nil:
			return ours{}
		}
		return t.noted()
	})
}

// annotate writes what is ours on KafkaTopics, where it differs.
func (s *scope) annotate(ctx context.Context, isBeforeKafka bool, oursOf func(*topic) ours) error {
	s.writeNotes(ctx, s.working(func(t *topic) bool {
		isLastChance := t.isDeleted() && t.plan.restores // it may hold up its namespace, and not wait for long
		return t.plan.isOurs && (isBeforeKafka && t.plan.changes() && !isLastChance || !t.isNoted(oursOf(t)))
	}), oursOf)
	return nil
}

func (s *scope) writeNotes(ctx context.Context, topics []*topic, oursOf func(*topic) ours) {
	for i, err := range reconcile.Each(topics, s.Parallel, func(t *topic) error { return s.writeOurs(ctx, t, oursOf(t)) }) {
		switch {
		case apierrors.IsConflict(err), apierrors.IsNotFound(err):
			topics[i].fails = true // somebody has just changed or deleted it: the next pass knows more, and nobody else needs to know
		case err != nil:
			topics[i].fail("Failed", fmt.Errorf("noting what Koperator manages: %w", err))
		}
	}
}

// isNoted tells whether a KafkaTopic says what is ours.
func (t *topic) isNoted(now ours) bool {
	known := t.noted()
	return known.isManaged == now.isManaged && known.isLowered == now.isLowered && slices.Equal(known.keys, now.keys) &&
		controllerutil.ContainsFinalizer(t, v1beta1.FinalizerTopic) == t.mustWait(now)
}

func (s *scope) writeOurs(ctx context.Context, t *topic, now ours) error {
	changed := t.DeepCopy()
	delete(changed.Annotations, v1beta1.AnnotationTopicConfig)
	controllerutil.RemoveFinalizer(changed, v1beta1.FinalizerTopic)
	if now.isManaged {
		metav1.SetMetaDataAnnotation(&changed.ObjectMeta, v1beta1.AnnotationTopicConfig, string(t.UID)+" "+strings.Join(now.keys, ","))
	}
	if now.isLowered {
		changed.Annotations[v1beta1.AnnotationTopicConfig] += noteLowered
	}
	if t.mustWait(now) {
		controllerutil.AddFinalizer(changed, v1beta1.FinalizerTopic)
	}
	err := s.patch(ctx, changed, t.KafkaTopic)
	if err == nil {
		t.KafkaTopic = changed
	}
	return err
}

// mustWait tells whether a deletion waits until the topic is deleted, or has its min.insync.replicas back.
func (t *topic) mustWait(now ours) bool {
	return now.isLowered || now.isManaged && t.Spec.DeletionPolicy == v1beta1.DeleteTopic
}

func union(a, b []string) []string {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}

// create creates what is missing. Somebody else may have been faster: the next pass compares what there is then.
func (s *scope) create(ctx context.Context) error {
	topics := s.working(func(t *topic) bool { return t.plan.create != nil })
	var wanted []kafka.NewTopic
	for _, t := range topics {
		wanted = append(wanted, *t.plan.create)
		if t.Status.Partitions > 0 {
			s.event(t, corev1.EventTypeWarning, "TopicWasDeleted", "somebody has deleted the topic %s in Kafka. It is created again, without its data", t.name)
		}
	}
	if len(wanted) == 0 {
		return nil
	}
	return s.blame(topics, s.admin.CreateTopics(ctx, wanted...))
}

func (s *scope) addPartitions(ctx context.Context) error {
	topics := s.working(func(t *topic) bool { return t.plan.partitions > 0 })
	counts := map[string]int32{}
	for _, t := range topics {
		counts[t.name] = t.plan.partitions
	}
	if len(counts) == 0 {
		return nil
	}
	return s.blame(topics, s.admin.AddPartitions(ctx, counts))
}

// changeConfig changes properties. min.insync.replicas waits while a partition of its topic has no leader, and the others do not: they may
// be what brings one.
func (s *scope) changeConfig(ctx context.Context) error {
	topics := s.working(func(t *topic) bool { return len(t.plan.config.Set)+len(t.plan.config.Remove) > 0 })
	unled, err := s.findUnled(ctx, topics)
	if err != nil {
		return s.blame(topics, err)
	}
	changes := map[string]kafka.ConfigChange{}
	for _, t := range topics {
		change := t.plan.config
		if p, isUnled := unled[t.name]; isUnled && t.changesMinInSync() {
			change = kafka.ConfigChange{Set: maps.Clone(change.Set), Remove: slices.DeleteFunc(slices.Clone(change.Remove), func(key string) bool { return key == minInSync })}
			delete(change.Set, minInSync)
			t.fail("NoLeader", fmt.Errorf("%s stays until partition %d has a leader: Kafka would forget which replica has all of its records. Either %s, or delete the topic", minInSync, p.Partition, p.HowToLead()))
		}
		if len(change.Set)+len(change.Remove) > 0 {
			changes[t.name] = change
		}
	}
	if len(changes) == 0 {
		return nil
	}
	return s.blame(topics, s.admin.AlterTopicConfigs(ctx, changes))
}

func (t *topic) changesMinInSync() bool {
	return t.plan.config.Set[minInSync] != "" || slices.Contains(t.plan.config.Remove, minInSync)
}

// findUnled finds a partition that waits for an eligible replica in each topic that has one, if that matters to these topics.
func (s *scope) findUnled(ctx context.Context, topics []*topic) (map[string]kafka.Partition, error) {
	if !slices.ContainsFunc(topics, (*topic).changesMinInSync) {
		return nil, nil
	}
	cluster, err := s.admin.Describe(ctx)
	unled := map[string]kafka.Partition{}
	for _, p := range cluster.Partitions {
		if p.AwaitsEligible() {
			unled[p.Topic] = p
		}
	}
	return unled, err
}

// blame notes the error of a request on the topics that it is about: on those that Kafka has refused, or on all of them.
func (s *scope) blame(topics []*topic, err error) error {
	var refused kafka.Refusals
	isPart := errors.As(err, &refused)
	for _, t := range topics {
		switch {
		case isPart && refused[t.name] != nil:
			s.noteRefusal(t, refused[t.name])
		case !isPart && err != nil:
			t.fail(reasonUnreachable, err)
		}
	}
	if isPart {
		return nil
	}
	return err
}

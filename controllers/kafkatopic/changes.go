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

// recordOwnership annotates the managed properties and sets the finalizer before Kafka is changed, so that a crash leaves no orphaned
// properties. It always writes before a topic is created or changed, because the write fails if the cache is stale: the cache may
// still show an annotation that the last pass removed, or a shorter retention that the user has reverted. Only a deleted KafkaTopic
// that is restoring min.insync.replicas skips the write.
func (s *scope) recordOwnership(ctx context.Context) error {
	return s.annotate(ctx, true, func(t *topic) ownership {
		known := t.known()
		return ownership{isManaged: true, keys: union(known.keys, t.plan.keys), isLowered: known.isLowered || t.plan.lowers || t.plan.restores}
	})
}

// restoreOwnership restores a removed annotation on a topic whose change Kafka rejected, because its next retry may be far off.
func (s *scope) restoreOwnership(ctx context.Context) error {
	lost := slices.DeleteFunc(slices.Clone(s.topics), func(t *topic) bool {
		return !t.refused || t.actual == nil || t.isDeleted() || !t.known().isManaged || t.isRecorded(t.known())
	})
	s.writeOwnerships(ctx, s.takeTurns(lost), (*topic).known)
	return nil
}

// pruneOwnership drops removed properties from the annotation, and disowns topics that Kafka did not create: another client may create
// them next.
func (s *scope) pruneOwnership(ctx context.Context) error {
	return s.annotate(ctx, false, func(t *topic) ownership {
		switch {
		case !t.refused:
			return t.plan.ownership()
		case t.plan.create != nil:
			return ownership{}
		}
		return t.recorded()
	})
}

// annotate updates the ownership annotations that differ.
func (s *scope) annotate(ctx context.Context, isBeforeKafka bool, ownershipOf func(*topic) ownership) error {
	s.writeOwnerships(ctx, s.working(func(t *topic) bool {
		isLastChance := t.isDeleted() && t.plan.restores // it may be blocking its namespace's deletion
		return t.plan.isOurs && (isBeforeKafka && t.plan.changes() && !isLastChance || !t.isRecorded(ownershipOf(t)))
	}), ownershipOf)
	return nil
}

func (s *scope) writeOwnerships(ctx context.Context, topics []*topic, ownershipOf func(*topic) ownership) {
	for i, err := range reconcile.Each(topics, s.Parallel, func(t *topic) error { return s.writeOwnership(ctx, t, ownershipOf(t)) }) {
		switch {
		case apierrors.IsConflict(err), apierrors.IsNotFound(err):
			topics[i].fails = true // changed or deleted concurrently: retry without reporting
		case err != nil:
			topics[i].fail("Failed", fmt.Errorf("recording the managed properties: %w", err))
		}
	}
}

// isRecorded reports whether a KafkaTopic's annotation and finalizer match the ownership.
func (t *topic) isRecorded(now ownership) bool {
	known := t.recorded()
	return known.isManaged == now.isManaged && known.isLowered == now.isLowered && slices.Equal(known.keys, now.keys) &&
		controllerutil.ContainsFinalizer(t, v1beta1.FinalizerTopic) == t.needsFinalizer(now)
}

func (s *scope) writeOwnership(ctx context.Context, t *topic, now ownership) (err error) {
	t.KafkaTopic, err = s.writer().Edit(ctx, t.KafkaTopic, func(changed *v1beta1.KafkaTopic) {
		delete(changed.Annotations, v1beta1.AnnotationTopicConfig)
		if now.isManaged {
			metav1.SetMetaDataAnnotation(&changed.ObjectMeta, v1beta1.AnnotationTopicConfig, string(t.UID)+" "+strings.Join(now.keys, ","))
		}
		if now.isLowered {
			changed.Annotations[v1beta1.AnnotationTopicConfig] += loweredSuffix
		}
		reconcile.SetFinalizer(changed, v1beta1.FinalizerTopic, t.needsFinalizer(now))
	})
	return err
}

// needsFinalizer reports whether a deletion must wait for the topic to be deleted or its min.insync.replicas to be restored.
func (t *topic) needsFinalizer(now ownership) bool {
	return now.isLowered || now.isManaged && t.Spec.DeletionPolicy == v1beta1.DeleteTopic
}

func union(a, b []string) []string {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}

// create creates the missing topics. If another client was faster, the next pass compares its topic with the spec.
func (s *scope) create(ctx context.Context) error {
	topics := s.working(func(t *topic) bool { return t.plan.create != nil })
	var wanted []kafka.NewTopic
	for _, t := range topics {
		wanted = append(wanted, *t.plan.create)
		if t.Status.Partitions > 0 {
			s.event(t, corev1.EventTypeWarning, "TopicWasDeleted", "the topic %s was deleted in Kafka. Koperator is recreating it without its data", t.name)
		}
	}
	if len(wanted) == 0 {
		return nil
	}
	err := s.admin.CreateTopics(ctx, wanted...)
	s.logCreations(wanted, err)
	return s.recordError(topics, err)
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
	err := s.admin.AddPartitions(ctx, counts)
	s.logPartitions(counts, err)
	return s.recordError(topics, err)
}

// changeConfig alters topic configs. A min.insync.replicas change waits while a partition is leaderless. Other properties do not,
// because they may restore the leader.
func (s *scope) changeConfig(ctx context.Context) error {
	topics := s.working(func(t *topic) bool { return len(t.plan.config.Set)+len(t.plan.config.Remove) > 0 })
	leaderless, err := s.findLeaderless(ctx, topics)
	if err != nil {
		return s.recordError(topics, err)
	}
	changes := map[string]kafka.ConfigChange{}
	for _, t := range topics {
		change := t.plan.config
		if p, isLeaderless := leaderless[t.name]; isLeaderless && t.changesMinInSync() {
			change = kafka.ConfigChange{Set: maps.Clone(change.Set), Remove: slices.DeleteFunc(slices.Clone(change.Remove), func(key string) bool { return key == minInSync })}
			delete(change.Set, minInSync)
			t.fail("NoLeader", fmt.Errorf("%s cannot change until partition %d has a leader: Kafka would forget its eligible leader replicas. Either %s, or delete the topic", minInSync, p.Partition, p.HowToLead()))
		}
		if len(change.Set)+len(change.Remove) > 0 {
			changes[t.name] = change
		}
	}
	if len(changes) == 0 {
		return nil
	}
	err = s.admin.AlterTopicConfigs(ctx, changes)
	s.logConfigs(changes, err)
	return s.recordError(topics, err)
}

func (t *topic) changesMinInSync() bool {
	return t.plan.config.Set[minInSync] != "" || slices.Contains(t.plan.config.Remove, minInSync)
}

// findLeaderless returns, by topic, a partition that awaits an eligible leader replica. It runs only if min.insync.replicas changes.
func (s *scope) findLeaderless(ctx context.Context, topics []*topic) (map[string]kafka.Partition, error) {
	if !slices.ContainsFunc(topics, (*topic).changesMinInSync) {
		return nil, nil
	}
	cluster, err := s.admin.Describe(ctx)
	leaderless := map[string]kafka.Partition{}
	for _, p := range cluster.Partitions {
		if p.AwaitsEligible() {
			leaderless[p.Topic] = p
		}
	}
	return leaderless, err
}

// recordError attributes a request's error to the topics that Kafka rejected, or else to all of them.
func (s *scope) recordError(topics []*topic, err error) error {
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

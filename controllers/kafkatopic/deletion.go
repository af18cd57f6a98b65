package kafkatopic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/tenants"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// A KafkaTopic with deletionPolicy Delete has a finalizer. Its topic is deleted when nobody uses it any more, or a person confirms the
// deletion. In any doubt the data stays, and the KafkaTopic goes. Others have one only while their min.insync.replicas is lowered.

// quiet is how long nobody may use a topic before it is deleted: the members of a group can all be gone for a moment.
const quiet = 30 * time.Second

// looked is a look at the clients of a topic. There is no other one while quiet lasts: each of them asks for all groups of the cluster.
type looked struct {
	at time.Time
	// end and committed are sums of offsets.
	end, committed int64
	// isRead: a group was reading.
	isRead bool
	// why is why the topic could not be deleted then.
	why verdict
}

// deleteTopics deletes the topics of deleted KafkaTopics, and lets those go that need not wait.
func (s *scope) deleteTopics(ctx context.Context) error {
	var released, leaving []*topic
	hurried := s.memory.hurried
	s.memory.hurried = map[types.UID]time.Time{}
	for _, t := range s.topics {
		if !t.isLeaving() {
			continue
		}
		switch why := s.whyRetained(ctx, t); {
		case why != "" && s.waitsToRestore(ctx, t, hurried):
			if t.plan.lowers {
				t.refuse("Deleting", "the KafkaTopic goes when the new replicas are in sync, and the topic has its min.insync.replicas back")
			}
		case why != "":
			released = append(released, t)
		case !t.fails && !t.refused:
			leaving = append(leaving, t)
		}
	}
	released = s.takeTurns(released)
	for _, t := range released {
		s.event(t, corev1.EventTypeNormal, "TopicRetained", "Koperator does not delete the topic %s: %s", t.name, s.whyRetained(ctx, t))
		if t.known().isLowered {
			s.event(t, corev1.EventTypeWarning, conditionLowered, "the topic %s may keep a min.insync.replicas of 1: check it with kafka-configs.sh", t.name)
		}
	}
	unused, err := s.withoutUse(ctx, leaving)
	unused = s.stillLeaving(ctx, s.takeTurns(unused))
	if len(unused) > 0 {
		ids := map[string][16]byte{}
		for _, t := range unused {
			ids[t.name] = t.actual.ID
		}
		err = errors.Join(err, s.blame(unused, s.admin.DeleteTopics(ctx, ids)))
	}
	for _, t := range unused {
		if !t.fails && !t.refused {
			released = append(released, t)
		}
	}
	for _, t := range released {
		delete(s.memory.looked, t.UID) // not side by side: that would end the process
	}
	return errors.Join(append(reconcile.Each(released, s.Parallel, func(t *topic) error { return s.release(ctx, t) }), err)...)
}

// stillLeaving looks past the cache before data is deleted: somebody may have decided to keep it a moment ago.
func (s *scope) stillLeaving(ctx context.Context, topics []*topic) []*topic {
	hasChanged := reconcile.Each(topics, s.Parallel, func(t *topic) error {
		now := &v1beta1.KafkaTopic{}
		if err := s.Reader.Get(ctx, client.ObjectKeyFromObject(t), now); err != nil {
			return err
		}
		if now.ResourceVersion != t.ResourceVersion {
			return errors.New("the KafkaTopic has just been changed")
		}
		return nil
	})
	var leaving []*topic
	for i, t := range topics {
		if hasChanged[i] == nil {
			leaving = append(leaving, t)
			continue
		}
		t.fail("Deleting", hasChanged[i])
	}
	return leaving
}

func (s *scope) release(ctx context.Context, t *topic) error {
	changed := t.DeepCopy()
	controllerutil.RemoveFinalizer(changed, v1beta1.FinalizerTopic)
	if err := s.patch(ctx, changed, t.KafkaTopic); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("removing the finalizer of %s: %w", t.Name, err)
	}
	return nil
}

// whyRetained says why the topic of a deleted KafkaTopic stays; empty if it goes.
func (s *scope) whyRetained(ctx context.Context, t *topic) string {
	switch {
	case t.Spec.DeletionPolicy != v1beta1.DeleteTopic:
		return "spec.deletionPolicy is not Delete"
	case s.cluster == nil:
		return "its KafkaCluster is deleted"
	}
	why, err := s.whyNothingWaits(ctx, t.Namespace)
	if err != nil {
		t.fail("Deleting", fmt.Errorf("the deletion waits until it is known whether the whole namespace is being deleted: %w", err))
	}
	switch {
	case why != "":
		return why
	case t.fails:
		return ""
	case !t.isOwner:
		return "the KafkaTopic did not manage it: " + t.trouble.message
	case t.Spec.Paused:
		return "spec.paused is true"
	case t.actual == nil:
		return "it is gone already"
	case !t.known().isManaged:
		return "the KafkaTopic did not manage it"
	}
	if heir := s.heirs[t.name]; heir != nil {
		return fmt.Sprintf("the KafkaTopic %s in namespace %s manages it from now on", heir.Name, heir.Namespace)
	}
	return ""
}

// canWait tells whether a deleted KafkaTopic holds up neither its namespace nor an uninstallation, as far as is known.
func (s *scope) canWait(ctx context.Context, t *topic) bool {
	why, _ := s.whyNothingWaits(ctx, t.Namespace)
	return why == ""
}

// waitsToRestore tells whether a deleted KafkaTopic stays until its topic has its min.insync.replicas back. One that holds up its
// namespace gets only a moment for that: enough for a broker-manager that has just started to connect to Kafka.
func (s *scope) waitsToRestore(ctx context.Context, t *topic, hurried map[types.UID]time.Time) bool {
	if !t.isOwner || !t.known().isLowered {
		return false
	}
	if s.canWait(ctx, t) {
		return true
	}
	s.memory.hurried[t.UID] = cmp.Or(hurried[t.UID], s.now)
	waited := s.now.Sub(s.memory.hurried[t.UID])
	return waited < patience || t.plan.restores && waited < 2*patience // Kafka may have come back just now
}

// whyNothingWaits asks once for each namespace.
func (s *scope) whyNothingWaits(ctx context.Context, namespace string) (string, error) {
	known, isKnown := s.leaving[namespace]
	if !isKnown {
		known.why, known.err = tenants.WhyNothingWaits(ctx, s.Reader, namespace, "kafkatopics")
		if s.leaving == nil {
			s.leaving = map[string]departure{}
		}
		s.leaving[namespace] = known
	}
	return known.why, known.err
}

// departure is why nothing in a namespace may wait, or why that is not known.
type departure struct {
	why string
	err error
}

// withoutUse returns the topics that nobody uses, or whose deletion was confirmed. The others wait, and say how to end that.
func (s *scope) withoutUse(ctx context.Context, leaving []*topic) ([]*topic, error) {
	var unused, unsure []*topic
	var names []string
	for _, t := range leaving {
		if t.Annotations[v1beta1.AnnotationConfirmDeletion] == t.name {
			unused = append(unused, t)
			continue
		}
		if before, isKnown := s.memory.looked[t.UID]; isKnown && s.now.Before(before.at.Add(quiet)) {
			t.trouble = before.why
			s.Again(before.at.Add(quiet).Sub(s.now))
			continue
		}
		unsure, names = append(unsure, t), append(names, t.name)
	}
	if len(unsure) == 0 {
		return unused, nil
	}
	uses, err := s.admin.Uses(ctx, names)
	var unknown kafka.Refusals
	isPart := errors.As(err, &unknown)
	for _, t := range unsure {
		use, isKnown := uses[t.name]
		switch {
		case isKnown && s.isQuiet(t, use):
			unused = append(unused, t)
		case !isKnown:
			t.fail(reasonUnreachable, fmt.Errorf("the deletion waits until Kafka can say who uses the topic: %s. "+wayOut, kafka.ReasonOf(cmp.Or(unknown[t.name], err)), v1beta1.AnnotationConfirmDeletion, t.name))
		}
	}
	if isPart {
		return unused, nil
	}
	return unused, err
}

// wayOut is what ends the wait of a deletion.
const wayOut = "Stop its clients; or, to delete the data all the same, set the annotation %s to %s; or, to keep the data, set spec.deletionPolicy to Retain"

// isQuiet compares two looks at a topic. One that finds no group proves nothing: it may be restarting.
func (s *scope) isQuiet(t *topic, use kafka.Use) bool {
	before, isKnown := s.memory.looked[t.UID]
	switch {
	case use.Group != "":
		t.refuse("InUse", "the deletion waits, because the consumer group %s reads the topic. "+wayOut, use.Group, v1beta1.AnnotationConfirmDeletion, t.name)
	case isKnown && before.end != use.End:
		t.refuse("InUse", "the deletion waits, because clients write to the topic. "+wayOut, v1beta1.AnnotationConfirmDeletion, t.name)
	case isKnown && before.committed != use.Committed:
		t.refuse("InUse", "the deletion waits, because a consumer group commits offsets of the topic. "+wayOut, v1beta1.AnnotationConfirmDeletion, t.name)
	case !isKnown || before.isRead:
		t.refuse("Deleting", "the topic is deleted if nobody uses it for %s", quiet)
	default:
		return true
	}
	if s.memory.looked == nil {
		s.memory.looked = map[types.UID]looked{}
	}
	// Not from the beginning of the pass: clients may have written while Kafka took its time.
	s.memory.looked[t.UID] = looked{at: s.Clock.Now(), end: use.End, committed: use.Committed, isRead: use.Group != "", why: t.trouble}
	s.Again(quiet)
	return false
}

package kafkatopic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/tenants"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	pass "koperator.dev/koperator/internal/reconcile"
)

// scope is one pass over the topics of one KafkaCluster.
type scope struct {
	*Reconciler
	pass.Pass
	name   types.NamespacedName
	memory *memory
	now    time.Time

	// cluster is nil if it is gone or being deleted: then topics are left alone.
	cluster *v1beta1.KafkaCluster
	brokers int32
	// rights are those of each namespace with topics; nil if its labels cannot be read.
	rights map[string]*tenants.Rights
	// all KafkaTopics of the cluster are either skipped, because nothing has changed, or the topics of this pass.
	all, skipped []*v1beta1.KafkaTopic
	topics       []*topic
	// heirs are those that get a topic when its owner goes.
	heirs map[string]*topic
	// admin is nil if Kafka cannot be asked, and unreachable says why.
	admin       kafka.Admin
	unreachable error
	existing    map[string]kafka.Topic
	// turn are the topics that this pass works on.
	turn []*topic
	// leaving says why nothing in a namespace may wait, where that was asked.
	leaving map[string]departure
}

// topic is one KafkaTopic in a pass. It is shared with the cache and not written to.
type topic struct {
	*v1beta1.KafkaTopic
	// name is that of the topic in Kafka.
	name string
	// isOwner: the topic in Kafka is this KafkaTopic's.
	isOwner bool
	// isLosing: only the former labels of its namespace give it the topic.
	isLosing bool
	// actual is nil if the topic does not exist, or is not known.
	actual *kafka.Topic
	plan   plan
	// trouble is why it is not ready. fails is set for what may heal by itself.
	trouble verdict
	fails   bool
	// refused: Kafka has refused the plan a short time ago.
	refused bool
	// maxPartitions is how many the topics of its namespace can have together; zero for any number.
	maxPartitions int32
}

func nameOf(t *v1beta1.KafkaTopic) string { return cmp.Or(t.Spec.Name, t.Name) }

// refuse notes the first reason why a topic is not ready.
func (t *topic) refuse(reason, format string, args ...any) {
	if t.trouble.reason == "" {
		t.trouble = verdict{reason, fmt.Sprintf(format, args...)}
	}
}

// fail is refuse for what may heal by itself.
func (t *topic) fail(reason string, err error) {
	t.fails = true
	t.refuse(reason, "%v", err)
}

func (t *topic) isDeleted() bool { return !t.DeletionTimestamp.IsZero() }

// isLeaving tells whether a deletion waits for us.
func (t *topic) isLeaving() bool {
	return t.isDeleted() && slices.Contains(t.Finalizers, v1beta1.FinalizerTopic)
}

// known is what is ours of the topic. Whoever replaces a KafkaTopic as a whole takes away what was noted on it, but not its status.
func (t *topic) known() ours {
	if known := t.noted(); known.isManaged {
		return known
	}
	if meta.IsStatusConditionTrue(t.Status.Conditions, conditionLowered) {
		return ours{isManaged: true, isLowered: true, keys: union(t.Status.ManagedConfig, []string{minInSync})}
	}
	return ours{isManaged: ptr.Deref(t.Status.Managed, false), keys: t.Status.ManagedConfig}
}

// noteLowered ends the note while min.insync.replicas is lowered.
const noteLowered = " lowered"

// noted is what the KafkaTopic says of that. Somebody may have copied the note from another one.
func (t *topic) noted() ours {
	uid, keys, _ := strings.Cut(t.Annotations[v1beta1.AnnotationTopicConfig], " ")
	if uid != string(t.UID) {
		return ours{}
	}
	keys, isLowered := strings.CutSuffix(keys, noteLowered)
	return ours{isManaged: true, isLowered: isLowered, keys: slices.DeleteFunc(strings.Split(keys, ","), func(key string) bool { return key == "" })}
}

const (
	// whileUnreachable is how often Kafka is tried if nothing else happens.
	whileUnreachable = 15 * time.Second
	// patience is how long Kafka may be away before its topics say so: whenever broker-manager starts, nobody has connected to it yet.
	patience = 2 * whileUnreachable
	// whileChanging is how long Kafka takes for a change.
	whileChanging = 200 * time.Millisecond
)

// observe reads what Kubernetes and Kafka know of a cluster and its topics.
func (r *Reconciler) observe(ctx context.Context, name types.NamespacedName) (*scope, error) {
	s := &scope{Reconciler: r, name: name, now: r.Clock.Now(), memory: r.memories.Of(name, func() *memory { return &memory{} })}
	topics, err := pass.TopicsOf(ctx, r.Client, name)
	if err != nil {
		return nil, err
	}
	if s.all = topics; len(s.all) == 0 {
		r.memories.Forget(name)
		return s, nil
	}
	kc, err := pass.ReadCluster(ctx, r.Client, name)
	if err == nil && kc.DeletionTimestamp.IsZero() {
		s.cluster, s.brokers = kc, int32(len(cluster.Brokers(kc)))
		if s.memory.of != kc.UID {
			*s.memory = memory{of: kc.UID}
		}
		s.readRights(ctx)
		s.askKafka(ctx)
	}
	if client.IgnoreNotFound(err) != nil {
		return nil, err
	}
	s.skipSettled()
	s.judge()
	return s, nil
}

// judge finds out which topics belong to whom. One that several claim belongs to the oldest of them.
func (s *scope) judge() {
	slices.SortFunc(s.topics, func(a, b *topic) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), strings.Compare(a.Namespace, b.Namespace), strings.Compare(a.Name, b.Name))
	})
	owners := make(map[string]*topic, len(s.topics))
	s.heirs = map[string]*topic{}
	for _, t := range s.topics {
		if s.cluster == nil {
			t.refuse("ClusterNotFound", "there is no KafkaCluster %s in namespace %s: create the cluster, or a new KafkaTopic with another spec.clusterRef", s.name.Name, s.name.Namespace)
			continue
		}
		if own := s.rights[t.Namespace]; own == nil {
			// It claims the topic all the same, or else another KafkaTopic would get it, or its data be deleted.
			t.fail("Failed", fmt.Errorf("the labels of namespace %s could not be read", t.Namespace))
		} else if t.checkOwner(s.name, *own); t.trouble.reason != "" {
			continue
		}
		if owner := owners[t.name]; owner != nil {
			t.refuse("TopicTaken", "the KafkaTopic %s in namespace %s manages the topic %s already", owner.Name, owner.Namespace, t.name)
			if s.heirs[t.name] == nil && !t.isDeleted() {
				s.heirs[t.name] = t
			}
			continue
		}
		owners[t.name], t.isOwner = t, true
	}
}

// readRights asks once for each namespace.
func (s *scope) readRights(ctx context.Context) {
	s.rights = map[string]*tenants.Rights{}
	for _, t := range s.all {
		if _, isAsked := s.rights[t.Namespace]; isAsked {
			continue
		}
		s.rights[t.Namespace] = nil
		if own, isKnown := s.memory.namespaces.RightsOf(ctx, s.Reader, s.cluster, t.Namespace, s.now); isKnown {
			s.rights[t.Namespace] = &own
		}
	}
}

// checkOwner refuses a topic that the namespace cannot have.
func (t *topic) checkOwner(kc types.NamespacedName, own tenants.Rights) {
	t.maxPartitions = own.MaxPartitions
	switch pattern := (cluster.Pattern{Name: t.name}); {
	case kafka.IsInternal(t.name):
		t.refuse("InternalTopic", "%s is an internal topic of Kafka, which nobody else may change", t.name)
	case !own.Admitted && !own.Former.Admitted:
		t.refuse("NamespaceNotAllowed", "the KafkaCluster %s in namespace %s does not admit namespace %s: its owner has to add it to spec.allowedNamespaces", kc.Name, kc.Namespace, t.Namespace)
	case !own.Owns(pattern) && !own.Former.Owns(pattern):
		t.refuse("NameNotAllowed", "namespace %s cannot have the topic %s: its names begin with what spec.allowedNamespaces of the KafkaCluster %s in namespace %s says", t.Namespace, t.name, kc.Name, kc.Namespace)
	default:
		t.isLosing = !own.Owns(pattern)
	}
}

// askKafka reads the topics that exist.
func (s *scope) askKafka(ctx context.Context) {
	names := make([]string, len(s.all))
	for i, t := range s.all {
		names[i] = nameOf(t)
	}
	s.unreachable = errors.New("the cluster is not ready")
	if admin := s.Clients.Present(s.name.String()); admin != nil {
		var existing map[string]kafka.Topic
		if existing, s.unreachable = admin.Topics(ctx, names); s.unreachable == nil {
			s.admin, s.existing, s.memory.away = admin, existing, time.Time{}
			return
		}
	}
	if s.memory.away.IsZero() {
		s.memory.away = s.now
	}
}

// planChanges finds out what has to change, and what of it in this pass.
func (s *scope) planChanges(ctx context.Context) error {
	if s.cluster == nil {
		return nil
	}
	for _, t := range s.topics {
		if !t.isOwner {
			continue
		}
		if s.admin == nil {
			t.fail(reasonUnreachable, fmt.Errorf("kafka could not be asked: %w", s.unreachable))
			continue
		}
		if actual, exists := s.existing[t.name]; exists {
			t.actual = &actual
		}
		if !t.fails {
			t.plan = s.planOf(ctx, t)
			t.trouble = t.plan.trouble
		}
	}
	s.recallRefusals()
	s.limitPartitions()
	// All steps are about the same topics, so that nothing counts as done that was left for the next pass.
	s.turn = s.takeTurns(slices.DeleteFunc(slices.Clone(s.topics), func(t *topic) bool { return t.refused || !t.isDue() }))
	return nil
}

func (s *scope) planOf(ctx context.Context, t *topic) plan {
	switch known := t.known(); {
	case !t.isDeleted() && !t.Spec.Paused:
		if !known.isManaged && t.wasLoweredBeforeBackup() {
			rest := t.Spec.DeepCopy()
			delete(rest.Config, minInSync) // that difference is ours
			if planFor(t.name, rest, t.actual, known, s.brokers).isOurs {
				known = ours{isManaged: true, isLowered: true, keys: []string{minInSync}}
			}
		}
		p := planFor(t.name, &t.Spec, t.actual, known, s.brokers)
		if t.isLosing && p.lowers && !t.actual.IsCopying { // soon nobody could take that back
			p = planToLeave(&t.Spec, t.actual, known, true)
			p.trouble = verdict{reasonChanging, "the topic gets no more replicas, because its namespace is losing the right to it: check the labels of the namespace"}
		}
		return p
	case known.isLowered && (!t.isDeleted() || t.isLeaving()):
		canWait := !t.isDeleted() || s.canWait(ctx, t)
		if left := t.copyMayBeginFor(s.now); left > 0 && canWait {
			s.Again(left)
			return plan{isOurs: known.isManaged, keys: known.keys, lowers: true}
		}
		return planToLeave(&t.Spec, t.actual, known, canWait)
	}
	return plan{}
}

// lateCopy is how long after the deletion of a KafkaTopic a request for its replicas may still reach Kafka, through Cruise Control.
const lateCopy = time.Minute

// copyMayBeginFor is what is left of that time. Nobody would lower min.insync.replicas again once the KafkaTopic is gone.
func (t *topic) copyMayBeginFor(now time.Time) time.Duration {
	if !t.isDeleted() || t.actual == nil || t.actual.Replicas > 1 || t.Spec.ReplicationFactor < 2 || t.actual.Config[minInSync] != "1" {
		return 0
	}
	return lateCopy - now.Sub(t.DeletionTimestamp.Time).Abs() // clocks can differ
}

// wasLoweredBeforeBackup believes the note of another UID, as a restore leaves it, if Kafka shows what it says.
func (t *topic) wasLoweredBeforeBackup() bool {
	return t.actual != nil && t.actual.Config[minInSync] == "1" && strings.HasSuffix(t.Annotations[v1beta1.AnnotationTopicConfig], noteLowered)
}

// working are the topics of this pass that a step is about.
func (s *scope) working(matters func(*topic) bool) []*topic {
	return slices.DeleteFunc(slices.Clone(s.turn), func(t *topic) bool { return t.fails || !matters(t) })
}

// isDue tells whether there is anything to change or to note about a topic.
func (t *topic) isDue() bool {
	return t.plan.changes() || t.plan.isOurs && !t.isNoted(t.plan.ours())
}

// takeTurns chooses as many topics as one pass works on, in turn for each namespace: nobody waits for a team with thousands of them.
func (s *scope) takeTurns(due []*topic) []*topic {
	var lanes [][]*topic
	byNamespace := map[string]int{}
	for _, t := range due {
		lane, isKnown := byNamespace[t.Namespace]
		if !isKnown {
			lane = len(lanes)
			byNamespace[t.Namespace], lanes = lane, append(lanes, nil)
		}
		lanes[lane] = append(lanes[lane], t)
	}
	var all []*topic
	for round := 0; len(lanes) > 0; round++ {
		lanes = slices.DeleteFunc(lanes, func(lane []*topic) bool { return len(lane) <= round })
		for _, lane := range lanes {
			all = append(all, lane[round])
		}
	}
	if len(all) > mostAtOnce {
		s.Again(whileChanging)
	}
	return all[:min(len(all), mostAtOnce)]
}

// mostAtOnce is how many topics a pass changes: the next one sees what has been asked for meanwhile. Tests have fewer.
var mostAtOnce = 1000

// settle says when the next pass comes.
func (s *scope) settle() {
	s.forgetRefusals()
	if pause := s.memory.namespaces.Settle(s.now); pause > 0 {
		s.Again(pause)
	}
	for _, t := range s.topics {
		if t.fails {
			s.Again(whileUnreachable)
		}
	}
}

// patch writes what differs from the object that was read, unless somebody else has changed it since.
func (s *scope) patch(ctx context.Context, changed, read *v1beta1.KafkaTopic) error {
	return s.Client.Patch(ctx, changed, unlessChanged(read), client.FieldOwner(v1beta1.OwnerBroker))
}

func unlessChanged(read *v1beta1.KafkaTopic) client.Patch {
	return client.MergeFromWithOptions(read, client.MergeFromWithOptimisticLock{})
}

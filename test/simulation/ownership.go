package simulation

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/tenancy"
	"koperator.dev/koperator/test/simulation/apiserver"
	"koperator.dev/koperator/test/simulation/world"
)

// ownership is the state of the topic invariants.
type ownership struct {
	// createdFor are the KafkaTopics that topics were created for; empty if it can have been one of several.
	createdFor map[string]types.UID
	// wishes are all KafkaTopics that there ever were.
	wishes map[types.UID]*wish
	// managedBy are the KafkaTopics that have last said that they manage a topic.
	managedBy map[string]types.UID
	// marked are the topic properties that were set manually.
	marked map[string]map[string]string
	// wantedAt is when the spec of the KafkaCluster, or one of its adjustments, last changed.
	wantedAt time.Time
	// previousSpecs maps previous KafkaCluster specs to when they were replaced. Their permissions stay valid briefly, even for new KafkaTopics.
	previousSpecs map[*v1beta1.KafkaCluster]time.Time
	// relabelled is when each namespace's labels last changed. The previous labels stay valid briefly, even for new KafkaTopics.
	relabelled map[string]time.Time
	// needless are the operations with a topic that did not ask for them at some time.
	needless map[types.UID]bool
	// unwritable is since when topics have accepted no writes, because they get more replicas.
	unwritable map[string]time.Time
	// wrongTopics is since when something is wrong with a KafkaTopic.
	wrongTopics map[string]time.Time
}

// wish is the past of a KafkaTopic.
type wish struct {
	topic string
	// mayManage: at some time, its topic was missing, matched the spec, or could be adopted.
	mayManage bool
	// mayHaveManaged: its topic existed while it was allowed to manage it.
	mayHaveManaged bool
	// entitledAt is when its namespace could last have the topic, refusedAt when it last could not, and activeAt when it was last not paused.
	entitledAt, refusedAt, activeAt time.Time
	// returnedAt is when its namespace last got that right back.
	returnedAt time.Time
	// disturbedAt is when its topic was last changed manually.
	disturbedAt time.Time
	// doomedAt is when it was last seen deleted, and asking for its topic to go with it.
	doomedAt time.Time
	// quota is how many partitions its namespace can have, and quotaAt when that last changed.
	quota   int32
	quotaAt time.Time
	// generation is that of its spec, and changedAt when that last changed.
	generation int64
	changedAt  time.Time
	// had are all properties that its topic has had while it asked for them.
	had v1beta1.Config
	// named are all properties that it has ever had in its spec.
	named    v1beta1.Config
	refusals refusals
	// factors are the numbers of replicas that it has asked for, and when it last did.
	factors map[int]time.Time
	// hasOwned: the topic was its own at some time. mayLeaveLow: it has lost the topic since, has asked for a min.insync.replicas of 1, or a
	// stale leader has changed the topic.
	hasOwned, mayLeaveLow bool
	// leftInHaste: it could not wait for the first copy of its topic, because its namespace, its CRD or its cluster was deleted.
	leftInHaste bool
	// wasReplaced: it has lost its annotations at some time.
	wasReplaced bool
	// tookDefault: it has named no min.insync.replicas at some time.
	tookDefault bool
	// wasDeleted: its topic was deleted at some time.
	wasDeleted bool
	// wasOvertaken means that a user created the topic just before broker-manager did, so the status may describe the previous topic.
	wasOvertaken bool
}

const (
	// byHand is a property of topics that no KafkaTopic has.
	byHand    = "flush.ms"
	minInSync = "min.insync.replicas"
)

// watchTopics registers the topic invariants.
func (r *run) watchTopics() {
	r.ownership = ownership{
		createdFor: map[string]types.UID{}, managedBy: map[string]types.UID{}, wishes: map[types.UID]*wish{},
		marked: map[string]map[string]string{}, relabelled: map[string]time.Time{}, previousSpecs: map[*v1beta1.KafkaCluster]time.Time{},
		needless: map[types.UID]bool{},
	}
	r.Kafka.Touching, r.Kafka.Refusing, r.Kafka.AssigningBy = r.touches, r.refuses, r.reassigns
	r.API.Watch(func(c apiserver.Change) {
		switch obj := c.Latest().(type) {
		case *v1beta1.KafkaTopic:
			if c.New == nil {
				r.goes(obj)
			}
			r.noteWishesOf(r.rivalsFor(nameInKafka(obj)))
			if old, existed := c.Old.(*v1beta1.KafkaTopic); existed {
				r.noteNeedless()
				if old.DeletionTimestamp != nil && old.Spec.DeletionPolicy == v1beta1.DeleteTopic && !old.Spec.Paused {
					r.wishes[old.UID].doomedAt = r.Now()
				}
				if c.New != nil && c.Actor == world.BrokerManager {
					r.reports(old, obj)
				}
			}
		case *v1beta1.CruiseControlOperation:
			if c.Actor == world.CruiseControlManager && obj.Labels[v1beta1.LabelOrigin] == v1beta1.OriginTopics {
				r.operates(c, obj)
			}
		case *v1beta1.KafkaCluster:
			if c.Old == nil || c.New == nil || c.Old.GetGeneration() != obj.Generation {
				r.wantedAt = r.Now()
				if old, existed := c.Old.(*v1beta1.KafkaCluster); existed && old.DeletionTimestamp == nil {
					r.previousSpecs[old] = r.Now()
				}
			}
		case *adjustment:
			r.wantedAt = r.Now()
		}
	})
	r.Every(30*time.Second, r.noteWishes)
	r.Every(10*time.Second, r.acceptsWrites)
	r.Every(betweenLooks, r.keepsUp)
	r.Every(20*time.Second, r.withdraws)
}

func (r *run) disturb(topic string) {
	for _, w := range r.wishesFor(topic) {
		w.disturbedAt = r.Now()
	}
}

func (r *run) mark(topic, property, value string) {
	if r.marked[topic] == nil {
		r.marked[topic] = map[string]string{}
	}
	r.marked[topic][property] = value
}

// noteWishes looks at all KafkaTopics.
func (r *run) noteWishes() { r.noteWishesOf(r.topics()) }

func (r *run) noteManager(w *wish, t *v1beta1.KafkaTopic, exists bool) {
	if exists && isManaging(t) && r.owns(t) {
		r.managedBy[w.topic] = t.UID
	}
	if w.wasOvertaken && !ptr.Deref(t.Status.Managed, true) {
		w.wasOvertaken = false
		if r.managedBy[w.topic] == t.UID {
			delete(r.managedBy, w.topic)
		}
	}
}

func (r *run) noteWishesOf(topics []*v1beta1.KafkaTopic) {
	for _, t := range topics {
		w, quota := r.wishes[t.UID], r.rightsIn(t.Namespace).MaxPartitions
		if w == nil {
			w = &wish{topic: nameInKafka(t), entitledAt: r.wasEntitledAt(t), refusedAt: r.Now(), quota: quota, had: v1beta1.Config{}, named: v1beta1.Config{}, factors: map[int]time.Time{}}
			r.wishes[t.UID] = w
		}
		if w.quota != quota {
			w.quota, w.quotaAt = quota, r.Now()
		}
		if w.generation != t.Generation {
			w.generation, w.changedAt = t.Generation, r.Now()
		}
		_, _, exists := r.Kafka.Topic(w.topic)
		w.mayManage = w.mayManage || !exists || t.Spec.Adopt || r.differenceOf(t) == ""
		w.mayHaveManaged = w.mayHaveManaged || w.mayManage && exists
		maps.Copy(w.named, t.Spec.Config)
		r.noteManager(w, t, exists)
		if r.isEntitled(t) {
			if w.refusedAt.After(w.entitledAt) && w.hasOwned {
				w.returnedAt = r.Now()
			}
			w.entitledAt = r.Now()
		} else {
			w.refusedAt = r.Now()
		}
		r.noteReplicas(w, t)
		if t.Spec.Paused {
			continue
		}
		w.activeAt = r.Now()
		if verdictOf(t).Reason == reasonReady {
			maps.Copy(w.had, t.Spec.Config)
		}
	}
}

// isRecent reports whether broker-manager may not have noticed yet that something has ended.
func (r *run) isRecent(at time.Time) bool { return r.Now().Sub(at) <= soon }

// recovery is how long a component may take to catch up after a fault, reconnecting with backoff.
const recovery = 75 * time.Second

// hasNoticed reports whether broker-manager must know by now what happened at some time.
func (r *run) hasNoticed(at time.Time) bool {
	return r.Now().Sub(at) > 3*time.Second && r.Programs[0].CalmFor() > recovery
}

const permissionsUnknown = "broker-manager was disturbed, or the spec or namespace labels changed recently"

// knowsPermissions reports whether broker-manager must know which namespace may have which topic.
func (r *run) knowsPermissions() bool {
	const formerLabels = 130 * time.Second // it reads them once a minute, and those of the last look still count
	return r.cluster() != nil && r.hasNoticed(r.wantedAt) && !slices.ContainsFunc(tenants, func(name string) bool { return r.Now().Sub(r.relabelled[name]) < formerLabels })
}

// touches: broker-manager changes a topic only for a KafkaTopic that may manage it.
func (r *run) touches(program, name, how string) {
	if program != world.BrokerManager {
		return
	}
	r.noteWishes()
	if how == world.TopicChanged && strings.HasPrefix(name, "__") {
		return // see internaltopics.go
	}
	if c := r.check("topics are only touched for somebody who may have them"); !r.mayTouch(c, name, how) {
		c.breaks("%s is %s", name, how)
	}
	r.noteLateRequest(name)
	if t := r.onlyWishFor(name); t != nil && (how == world.TopicCreated || how == world.TopicChanged) && r.Programs[0].HeldUp() <= election {
		r.After(0, func() { r.noteProperties(t) })
	}
	if how == world.TopicCreated {
		r.createdFor[name] = ""
	}
	if t := r.onlyWishFor(name); t != nil && (how == world.TopicCreated || how == world.TopicGrown) {
		r.keepsQuota(t)
		if how == world.TopicCreated {
			r.createdFor[name] = t.UID
		}
	}
	if how == world.TopicDeleted {
		c := r.check("no data is lost")
		if why := r.whyNeeded(c, name); why != "" {
			c.breaks("the topic %s is deleted, although %s", name, why)
		}
		r.forgetTopic(name)
	}
}

// noteProperties remembers what broker-manager has set for a KafkaTopic, whether or not it lives to report that.
func (r *run) noteProperties(t *v1beta1.KafkaTopic) {
	_, config, _ := r.Kafka.Topic(nameInKafka(t))
	if r.createdFor[nameInKafka(t)] != t.UID || t.Spec.Paused || r.wishes[t.UID].wasReplaced {
		return
	}
	for name, value := range t.Spec.Config {
		if config[name] == string(value) && name != minInSync {
			r.wishes[t.UID].had[name] = value
		}
	}
}

// forgetUnknown forgets the properties of which neither the annotation nor the status of a KafkaTopic tells any more.
func (r *run) forgetUnknown(t *v1beta1.KafkaTopic) {
	if t.Annotations[v1beta1.AnnotationTopicConfig] == "" {
		maps.DeleteFunc(r.wishes[t.UID].had, func(name string, _ v1beta1.ConfigValue) bool { return !slices.Contains(t.Status.ManagedConfig, name) })
	}
}

// mayTouch asks the KafkaTopics as they are, or as they were lately if broker-manager may not know better.
func (r *run) mayTouch(c check, name, how string) bool {
	_, config, _ := r.Kafka.Topic(name)
	_, isCreated := r.createdFor[name]
	// min.insync.replicas is restored also for a KafkaTopic that is paused.
	restores := how == world.TopicChanged && config[minInSync] == "1" && (isCreated || r.managedBy[name] != "")
	wishes := r.wishesFor(name)
	isAllowed := slices.ContainsFunc(r.rivalsFor(name), func(t *v1beta1.KafkaTopic) bool {
		return r.owns(t) && r.wishes[t.UID].mayManage && (!t.Spec.Paused || restores)
	})
	isInformed := r.knowsPermissions() && !slices.ContainsFunc(wishes, func(w *wish) bool { return !r.hasNoticed(w.changedAt) })
	wasAllowed := slices.ContainsFunc(wishes, func(w *wish) bool {
		return w.mayManage && r.isRecent(w.entitledAt) && (r.isRecent(w.activeAt) || restores)
	})
	return isAllowed || c.excused("it was allowed until recently, and broker-manager may not know better", wasAllowed && !isInformed)
}

// onlyWishFor is the KafkaTopic that a request about a topic must have been for; nil if it can have been for another one, which may be gone.
func (r *run) onlyWishFor(name string) *v1beta1.KafkaTopic {
	rivals := r.rivalsFor(name)
	if len(rivals) != 1 {
		return nil
	}
	for uid, w := range r.wishes {
		if w.topic == name && uid != rivals[0].UID && r.isRecent(w.entitledAt) {
			return nil
		}
	}
	return rivals[0]
}

// keepsQuota checks that a topic stays within its namespace's partition quota.
func (r *run) keepsQuota(grown *v1beta1.KafkaTopic) {
	w, used, recent := r.wishes[grown.UID], 0, 0
	for _, t := range r.topics() {
		if t.Namespace == grown.Namespace && r.owns(t) && (t == grown || t.Status.Partitions > 0) {
			partitions, _, _ := r.Kafka.Topic(nameInKafka(t))
			used += partitions
			if r.isRecent(r.wishes[t.UID].quotaAt) {
				recent += partitions
			}
		}
	}
	isDefaultKnown := grown.Spec.Partitions > 0 || r.cluster() != nil && r.hasNoticed(r.wantedAt) && r.Kafka.DefaultPartitions() == defaultPartitions(r.cluster())
	if c := r.check("namespaces keep to their partitions"); w.quota > 0 && used > int(w.quota) &&
		!c.excused("the quota changed recently", used-recent <= int(w.quota)) &&
		!c.excused(requestDelayed, r.Programs[0].HeldUp() > 0) && !c.excused("num.partitions may have changed", !isDefaultKnown) {
		c.breaks("with %s, %s has %d of %d", w.topic, grown.Namespace, used, w.quota)
	}
}

func defaultPartitions(kc *v1beta1.KafkaCluster) int {
	number, _ := strconv.Atoi(string(kc.Spec.Config["num.partitions"]))
	return max(1, number)
}

func (r *run) forgetTopic(name string) {
	delete(r.managedBy, name)
	delete(r.createdFor, name)
	delete(r.marked, name)
	for _, w := range r.wishesFor(name) {
		clear(w.had)
		w.wasDeleted = true
	}
}

// rivalsFor are the KafkaTopics that name a topic, the oldest first.
func (r *run) rivalsFor(name string) []*v1beta1.KafkaTopic {
	var rivals []*v1beta1.KafkaTopic
	for _, obj := range r.API.KindOf(&v1beta1.KafkaTopic{}).All() {
		if t := obj.(*v1beta1.KafkaTopic); nameInKafka(t) == name {
			rivals = append(rivals, t)
		}
	}
	slices.SortFunc(rivals, func(a, b *v1beta1.KafkaTopic) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), strings.Compare(a.Namespace+" "+a.Name, b.Namespace+" "+b.Name))
	})
	return rivals
}

// owns: a topic belongs to the oldest KafkaTopic whose namespace may have it.
func (r *run) owns(t *v1beta1.KafkaTopic) bool {
	rivals := r.rivalsFor(nameInKafka(t))
	first := slices.IndexFunc(rivals, r.isEntitled)
	return first >= 0 && rivals[first].UID == t.UID
}

func (r *run) isEntitled(t *v1beta1.KafkaTopic) bool {
	return nameInKafka(t) != "__consumer_offsets" && r.rightsIn(t.Namespace).Owns(tenancy.Pattern{Name: nameInKafka(t)})
}

// wasEntitledAt is when the namespace of a new KafkaTopic may last have had the right to its topic.
func (r *run) wasEntitledAt(t *v1beta1.KafkaTopic) time.Time {
	last := r.relabelled[t.Namespace]
	for kc, until := range r.previousSpecs {
		if until.After(last) && r.isRecent(until) && tenancy.RightsOf(kc, t.Namespace, r.namespace(t.Namespace).Labels).Owns(tenancy.Pattern{Name: nameInKafka(t)}) {
			last = until
		}
	}
	return last
}

func (r *run) rightsIn(name string) tenancy.Rights {
	if r.cluster() == nil {
		return tenancy.Rights{}
	}
	return tenancy.RightsOf(r.cluster(), name, r.namespace(name).Labels)
}

// namespace is empty for that of the cluster, which needs no labels and is never deleted.
func (r *run) namespace(name string) *corev1.Namespace {
	namespace, _ := r.API.KindOf(&corev1.Namespace{}).Get(client.ObjectKey{Name: name}).(*corev1.Namespace)
	return cmp.Or(namespace, &corev1.Namespace{})
}

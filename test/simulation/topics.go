package simulation

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/test/simulation/apiserver"
	"koperator.dev/koperator/test/simulation/world"
)

// The events in the life of a topic.
const (
	topicIsWanted       = "is wanted as a topic"
	topicIsEdited       = "is edited as a topic"
	topicHasClients     = "has clients"
	topicIsGivenUp      = "is not wanted as a topic any more"
	topicIsMade         = "is created with Kafka's tools"
	topicIsKept         = "is to keep its data after all"
	topicIsConfirmed    = "has its deletion confirmed"
	topicIsMisconfirmed = "has the deletion of another topic confirmed"
	topicDrifts         = "gets another retention with Kafka's tools"
	topicGrows          = "gets another partition with Kafka's tools"
	topicIsReassigned   = "gets other replicas of one partition with Kafka's tools"
	topicIsRemoved      = "is deleted with Kafka's tools"
	topicForgets        = "loses its annotations"
	topicLosesStatus    = "loses its status as a topic"
	homeIsDeleted       = "is deleted with its KafkaTopics"
	topicIsCopied       = "is copied under another name"
)

// topicKinds are changes to topics, through KafkaTopics or Kafka's tools.
var topicKinds = []kind{
	{topicIsWanted, aNewTopic, (*run).wantTopic},
	{topicIsWanted, aNewTopic, (*run).wantTopic},
	{topicIsEdited, aTopicField, (*run).editTopic},
	{topicIsEdited, aTopicField, (*run).editTopic},
	{topicIsGivenUp, aWantedTopic, func(r *run, e Event) {
		if topic := r.topicOf(e); topic != nil {
			must(r.As("a person").Delete(background, topic))
			r.interrupt(e)
		}
	}},
	{topicIsKept, aLeavingTopic, onLeavingTopic(func(t *v1beta1.KafkaTopic) { t.Spec.DeletionPolicy = v1beta1.RetainTopic })},
	{topicIsConfirmed, aLeavingTopic, onLeavingTopic(func(t *v1beta1.KafkaTopic) {
		metav1.SetMetaDataAnnotation(&t.ObjectMeta, v1beta1.AnnotationConfirmDeletion, nameInKafka(t))
	})},
	{topicIsMisconfirmed, aLeavingTopic, onLeavingTopic(func(t *v1beta1.KafkaTopic) {
		metav1.SetMetaDataAnnotation(&t.ObjectMeta, v1beta1.AnnotationConfirmDeletion, "another-topic")
	})},
	{topicForgets, aWantedTopic, onManagedTopic(func(r *run, t *v1beta1.KafkaTopic, e Event) { // as with kubectl replace
		t.Annotations = nil
		must(r.As("a person").Update(background, t))
		r.editTopic(e)
		r.wishes[t.UID].wasReplaced = true
		r.forgetUnknown(t)
	})},
	{topicLosesStatus, aWantedTopic, onManagedTopic(func(r *run, t *v1beta1.KafkaTopic, _ Event) {
		t.Status = v1beta1.KafkaTopicStatus{}
		must(r.As("a person").Status().Update(background, t))
		r.forgetUnknown(t)
	})},
	{topicIsCopied, aWantedTopic, (*run).copyTopic},
	{homeIsDeleted, aHomeOfTopics, (*run).deleteHome},
	{topicIsMade, aTopicToMake, (*run).createByHand},
	{topicDrifts, aTopicInKafka, func(r *run, e Event) {
		if _, _, exists := r.Kafka.Topic(e.Name); exists {
			r.Kafka.ConfigureTopic(e.Name, kafka.ConfigChange{Set: map[string]string{"retention.ms": "7", byHand: "7"}})
			r.mark(e.Name, byHand, "7")
		}
	}},
	{topicGrows, aTopicInKafka, func(r *run, e Event) { _ = r.Kafka.GrowTopic(e.Name, len(r.Kafka.PartitionsOf(e.Name))+1) }},
	{topicIsReassigned, aTopicInKafka, (*run).reassignByHand},
	{topicIsRemoved, aTopicInKafka, func(r *run, e Event) { r.deleteByHand(e.Name) }},
	{topicHasClients, someClients, func(r *run, e Event) {
		r.Kafka.Traffic[e.Name] = world.Traffic{From: r.Now(), Until: r.Now().Add(e.For.Duration), Writes: e.How == producers}
	}},
}

const producers = "producers"

func someClients(r *run, random *rand.Rand) (Event, bool) {
	e, ok := aTopicInKafka(r, random)
	return clientsOf(e.Name, random), ok
}

func clientsOf(topic string, random *rand.Rand) Event {
	e := Event{What: topicHasClients, Kind: "Topic", Name: topic, For: lasting(random)}
	e.How, _ = pick(random, []string{producers, "consumers"})
	e.For.Duration /= 2 // a deletion waits for them, and the cluster has an hour to settle
	return e
}

// topicNames are names in Kafka. The first ones exist from the beginning.
var topicNames = []string{"payments", "logs", "payments.orders", "payments.cards.numbers", "billing.invoices", "shared.news", "__consumer_offsets"}

func (r *run) topics() []*v1beta1.KafkaTopic {
	var all []*v1beta1.KafkaTopic
	for _, obj := range r.API.KindOf(&v1beta1.KafkaTopic{}).All() {
		all = append(all, obj.(*v1beta1.KafkaTopic))
	}
	return all
}

// topicOf finds the KafkaTopic that an event is about; nil if it is gone, or going.
func (r *run) topicOf(e Event) *v1beta1.KafkaTopic {
	topic, _ := r.API.KindOf(&v1beta1.KafkaTopic{}).Get(keyOf(e.Name)).(*v1beta1.KafkaTopic)
	if topic == nil || topic.DeletionTimestamp != nil {
		return nil
	}
	return topic
}

func aNewTopic(r *run, random *rand.Rand) (Event, bool) {
	namespace, _ := pick(random, append([]string{key.Namespace, key.Namespace, key.Namespace}, tenants...))
	name, _ := pick(random, topicNames)
	if random.IntN(3) > 0 { // most teams keep to their own names
		name = fmt.Sprintf("%s.events-%d", namespace, random.IntN(3))
	}
	e := Event{Kind: "KafkaTopic", Name: fmt.Sprintf("%s/topic-%d", namespace, random.IntN(6))}
	e.Set = []Change{changeTo("spec.name", name)}
	for _, detail := range []Change{
		changeTo("spec.partitions", 1+random.IntN(6)), changeTo("spec.replicationFactor", 1+random.IntN(4)), changeTo("spec.adopt", true),
		changeTo("spec.config", map[string]any{"retention.ms": 1000 * random.IntN(3)}), changeTo("spec.deletionPolicy", "Delete"),
	} {
		if random.IntN(2) == 0 {
			e.Set = append(e.Set, detail)
		}
	}
	if disturb, _ := aRequest(r, random); random.IntN(4) == 0 {
		e.How, e.After = disturb.How, disturb.After/4
	}
	return e, r.scenario.Tenants && r.API.KindOf(&v1beta1.KafkaTopic{}).Get(keyOf(e.Name)) == nil
}

func (r *run) wantTopic(e Event) {
	at := keyOf(e.Name)
	topic := &v1beta1.KafkaTopic{ObjectMeta: metav1.ObjectMeta{Namespace: at.Namespace, Name: at.Name}}
	topic.Spec.ClusterRef = v1beta1.NamespacedClusterReference{Namespace: key.Namespace, Name: key.Name}
	topic, err := Edit(topic, e.Set)
	if err == nil {
		err = r.submitTopic(topic)
	}
	if err != nil {
		r.Log("the topic is refused: %v", err)
		return
	}
	r.interrupt(e)
}

// submitTopic creates a KafkaTopic, unless its namespace or its CRD is gone, or going.
func (r *run) submitTopic(topic *v1beta1.KafkaTopic) error {
	if r.homeDeletedAt(topic) != nil || topic.Namespace != key.Namespace && !r.scenario.Tenants {
		return errors.New("its namespace or its CRD is gone, or going")
	}
	return r.As("a person").Create(background, topic)
}

// copyTopic is what users do with the output of kubectl get: the copy has the annotations of the original, and names an existing topic.
func (r *run) copyTopic(e Event) {
	original := r.topicOf(e)
	if original == nil {
		return
	}
	topic := &v1beta1.KafkaTopic{Spec: *original.Spec.DeepCopy()}
	topic.Namespace, topic.Name, topic.Annotations = original.Namespace, original.Name+"-copy", original.Annotations
	topic.Spec.Name = nameInKafka(original) + "-copy"
	r.createByHand(Event{Name: topic.Spec.Name})
	if err := r.submitTopic(topic); err != nil {
		r.Log("the copy is refused: %v", err)
	}
}

// onManagedTopic changes a KafkaTopic that says in both its annotation and its status that it manages its topic. One of them is enough.
func onManagedTopic(change func(*run, *v1beta1.KafkaTopic, Event)) func(*run, Event) {
	return func(r *run, e Event) {
		if t := r.topicOf(e); t != nil && t.Annotations[v1beta1.AnnotationTopicConfig] != "" && ptr.Deref(t.Status.Managed, false) && r.hasNoticed(r.wishes[t.UID].changedAt) {
			change(r, t.DeepCopy(), e)
		}
	}
}

func aWantedTopic(r *run, random *rand.Rand) (Event, bool) {
	topic, ok := pick(random, slices.DeleteFunc(r.topics(), func(t *v1beta1.KafkaTopic) bool { return t.DeletionTimestamp != nil }))
	if !ok {
		return Event{}, false
	}
	e := Event{Kind: "KafkaTopic", Name: topic.Namespace + "/" + topic.Name}
	if disturb, _ := aRequest(r, random); random.IntN(4) == 0 {
		e.How, e.After = disturb.How, disturb.After/4
	}
	return e, true
}

// aLeavingTopic chooses a KafkaTopic whose deletion waits. broker-manager is slow to see what is done with it.
func aLeavingTopic(r *run, random *rand.Rand) (Event, bool) {
	topic, ok := pick(random, slices.DeleteFunc(r.topics(), func(t *v1beta1.KafkaTopic) bool { return t.DeletionTimestamp == nil }))
	if !ok {
		return Event{}, false
	}
	return Event{Kind: "KafkaTopic", Name: topic.Namespace + "/" + topic.Name, How: "a cache lags", For: aLag(random)}, true
}

func onLeavingTopic(change func(*v1beta1.KafkaTopic)) func(*run, Event) {
	return func(r *run, e Event) {
		if topic := (&v1beta1.KafkaTopic{}); r.As("a person").Get(background, keyOf(e.Name), topic) == nil && topic.DeletionTimestamp != nil {
			r.Programs[0].LagBehind(topic, e.For.Duration)
			change(topic)
			must(r.As("a person").Update(background, topic))
		}
	}
}

// mostPartitions can be copied in the hour that a cluster has to settle.
const mostPartitions = 100

// aTopicField changes some field of a KafkaTopic, whatever its CRD has.
func aTopicField(r *run, random *rand.Rand) (Event, bool) {
	e, ok := aWantedTopic(r, random)
	if !ok {
		return e, false
	}
	spec, topic := apiserver.SchemaOf("KafkaTopic").Properties["spec"], r.topicOf(e)
	e.Set = []Change{randomChange(random, "spec", &spec, contentOf(topic)["spec"])}
	if random.IntN(3) > 0 {
		e.Set = []Change{aUsualChange(random, !topic.Spec.Paused)}
	}
	edited, err := Edit(topic, e.Set)
	return e, err == nil && r.API.Admits(edited) == nil && edited.Spec.Partitions <= mostPartitions
}

func (r *run) editTopic(e Event) {
	topic := r.topicOf(e)
	if topic == nil {
		return
	}
	topic, err := Edit(topic, e.Set)
	if err == nil {
		err = r.As("a person").Update(background, topic)
	}
	if err != nil {
		r.Log("the edit is refused: %v", err)
		return
	}
	r.interrupt(e)
}

func aTopicInKafka(r *run, random *rand.Rand) (Event, bool) {
	topic, ok := pick(random, r.topics())
	if !ok {
		return Event{}, false
	}
	return Event{Kind: "Topic", Name: nameInKafka(topic)}, true
}

func aTopicToMake(r *run, random *rand.Rand) (Event, bool) {
	missing := slices.DeleteFunc(r.topics(), func(t *v1beta1.KafkaTopic) bool { return len(r.Kafka.PartitionsOf(nameInKafka(t))) > 0 })
	topic, ok := pick(random, missing)
	if !ok {
		return Event{}, false
	}
	return Event{Kind: "Topic", Name: nameInKafka(topic), Set: aShape(random)}, true
}

// createByHand creates a topic with properties of its own. It does not belong to a KafkaTopic that has failed to create it.
func (r *run) createByHand(e Event) {
	shape, err := Edit(&v1beta1.KafkaTopic{}, e.Set)
	must(err)
	config := map[string]string{byHand: "7", minInSync: "2"}
	if r.Kafka.CreateTopic(kafka.NewTopic{Name: e.Name, Partitions: shape.Spec.Partitions, ReplicationFactor: int16(shape.Spec.ReplicationFactor), Config: config}) != nil {
		return
	}
	r.mark(e.Name, byHand, "7")
	for _, w := range r.wishesFor(e.Name) {
		w.mayManage = w.mayManage && (w.mayHaveManaged || !r.hasNoticed(w.changedAt))
	}
	if !slices.ContainsFunc(r.wishesFor(e.Name), func(w *wish) bool { return w.mayManage }) {
		r.mark(e.Name, minInSync, "2")
	}
	r.noteWishes()
}

// reassignByHand gives the last partition of a topic two replicas instead of more, or three instead of two.
func (r *run) reassignByHand(e Event) {
	partitions := r.Kafka.PartitionsOf(e.Name)
	if len(partitions) == 0 || r.wanted() == nil {
		return
	}
	p := partitions[len(partitions)-1]
	free := r.freeBrokers(p)
	switch {
	case p.IsMoving() || len(p.ISR) < len(p.Replicas):
		return
	case len(p.Replicas) > 2:
		r.Kafka.Reassign(p, p.Replicas[:2])
	case len(p.Replicas) == 2 && len(free) > 0:
		r.Kafka.Reassign(p, append(slices.Clone(p.Replicas), free[0]))
	}
	r.resized[p] = p.Target()
}

func (r *run) deleteByHand(topic string) {
	r.Kafka.DeleteTopic(topic)
	r.forgetTopic(topic)
	r.noteWishes()
}

// giveUpWideTopics deletes topics with more replicas than brokers are to stay. Koperator is right to keep a broker for them, but has to
// name the topic.
func (r *run) giveUpWideTopics() {
	kc := r.wanted()
	if kc == nil {
		return
	}
	for _, p := range slices.Clone(r.Kafka.Partitions) {
		if blocksRemoval(kc, p.Topic) && p.Factor() > max(3, len(cluster.Brokers(kc))) {
			r.deleteByHand(p.Topic)
		}
	}
}

func nameInKafka(topic *v1beta1.KafkaTopic) string {
	if topic.Spec.Name != "" {
		return topic.Spec.Name
	}
	return topic.Name
}

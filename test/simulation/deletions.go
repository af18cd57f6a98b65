package simulation

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/test/simulation/world"
)

// unused is how long a topic must be idle before it is deleted.
const unused = 30 * time.Second

// unconfirmed is how long after the request a topic may be deleted without confirmation.
const unconfirmed = 3 * time.Minute

const topicCRD = "kafkatopics.kafka.koperator.dev"

// aHomeOfTopics is the namespace of a team, or the CRD.
func aHomeOfTopics(r *run, random *rand.Rand) (Event, bool) {
	if random.IntN(5) == 0 {
		return Event{Kind: "CustomResourceDefinition", Name: topicCRD}, r.scenario.Tenants
	}
	name, _ := pick(random, tenants)
	return Event{Kind: "Namespace", Name: name}, r.scenario.Tenants
}

// deleteHome deletes a namespace or the CRD, and so their KafkaTopics. When those are gone, it is restored with everything else.
func (r *run) deleteHome(e Event) {
	inHome := func() []*v1beta1.KafkaTopic {
		return slices.DeleteFunc(r.topics(), func(t *v1beta1.KafkaTopic) bool { return e.Name != topicCRD && t.Namespace != e.Name })
	}
	restore := r.beginToDelete(e.Name)
	if restore == nil {
		return
	}
	for _, t := range inHome() {
		r.wishes[t.UID].leftInHaste = true
		must(r.As("a person").Delete(background, t))
	}
	var wait func()
	wait = func() {
		if len(inHome()) > 0 {
			r.After(5*time.Second, wait)
			return
		}
		restore()
	}
	wait()
}

// beginToDelete marks a namespace or the CRD as deleted, and returns what restores it; nil if it is gone, or going.
func (r *run) beginToDelete(name string) (restore func()) {
	person, namespace := r.As("a person"), r.namespace(name).DeepCopy()
	switch {
	case r.API.DeletedCRDs[name] != nil || namespace.DeletionTimestamp != nil || !r.scenario.Tenants:
		return nil
	case name == topicCRD:
		r.API.DeletedCRDs[name] = &metav1.Time{Time: r.Now()}
		return func() { delete(r.API.DeletedCRDs, name) }
	}
	namespace.Finalizers = []string{"kubernetes"}
	must(person.Update(background, namespace))
	must(person.Delete(background, namespace))
	return func() {
		must(person.Get(background, client.ObjectKey{Name: name}, namespace))
		namespace.Finalizers = nil
		must(person.Update(background, namespace))
		namespace.ObjectMeta = metav1.ObjectMeta{Name: name, Labels: namespace.Labels}
		must(person.Create(background, namespace))
	}
}

// homeDeletedAt is since when the namespace or the CRD of a KafkaTopic is being deleted; nil if neither is.
func (r *run) homeDeletedAt(t *v1beta1.KafkaTopic) *metav1.Time {
	return cmp.Or(r.namespace(t.Namespace).DeletionTimestamp, r.API.DeletedCRDs[topicCRD])
}

func isConfirmed(t *v1beta1.KafkaTopic) bool {
	return t.Annotations[v1beta1.AnnotationConfirmDeletion] == nameInKafka(t)
}

func asksAgain(t *v1beta1.KafkaTopic) bool { return verdictOf(t).Reason == "ConfirmDeletion" }

// confirmDeletions confirms the deletions that ask again.
func (r *run) confirmDeletions() {
	for _, t := range r.topics() {
		if asksAgain(t) && !isConfirmed(t) {
			confirmed := t.DeepCopy()
			metav1.SetMetaDataAnnotation(&confirmed.ObjectMeta, v1beta1.AnnotationConfirmDeletion, nameInKafka(t))
			must(r.As("a person").Update(background, confirmed))
		}
	}
}

// asksForDeletion reports whether a KafkaTopic wants its topic to go with it.
func (r *run) asksForDeletion(t *v1beta1.KafkaTopic) bool {
	return t.Spec.DeletionPolicy == v1beta1.DeleteTopic && !t.Spec.Paused && r.homeDeletedAt(t) == nil
}

// whyNeeded says why a topic must not be deleted; empty if it may.
func (r *run) whyNeeded(c check, name string) string {
	why := "nobody has asked for that"
	if c.excused(requestDelayed, slices.ContainsFunc(r.wishesFor(name), func(w *wish) bool { return r.Now().Sub(w.doomedAt) < r.Programs[0].HeldUp() })) {
		why = "" // the request was on its way, and its KafkaTopic may be gone by now
	}
	for _, t := range r.rivalsFor(name) {
		switch {
		case t.DeletionTimestamp == nil && (!r.isRecent(r.wishes[t.UID].refusedAt) || r.knowsPermissions() && r.isEntitled(t) && r.hasNoticed(r.wishes[t.UID].changedAt)):
			return "another KafkaTopic wants it"
		case t.DeletionTimestamp != nil && c.excused(editInFlight, r.isOnItsWay(t)):
			why = ""
		case why == "" || t.DeletionTimestamp == nil || !r.asksForDeletion(t):
		case !isConfirmed(t) && r.isUsed(c, t):
			why = "clients have just used it"
		case !isConfirmed(t) && r.Now().Sub(t.DeletionTimestamp.Time) > unconfirmed+r.Programs[0].HeldUp()+r.Programs[0].MostWrong:
			why = "the request is old, and may have been reverted"
		default:
			why = ""
		}
	}
	return why
}

// isOnItsWay reports whether a request to delete a topic can be older than the last change of its KafkaTopic, or of its home.
func (r *run) isOnItsWay(t *v1beta1.KafkaTopic) bool {
	heldUp, home := r.Programs[0].HeldUp(), r.homeDeletedAt(t)
	isLeavingAnyway := home != nil && t.DeletionTimestamp.Before(home) && r.Now().Sub(home.Time) < time.Minute && !r.hasNoticed(home.Time)
	return r.Now().Sub(r.wishes[t.UID].changedAt) < heldUp || isLeavingAnyway
}

// isUsed reports whether a topic has had clients for the last half minute of which broker-manager must know.
func (r *run) isUsed(c check, t *v1beta1.KafkaTopic) bool {
	clients := r.Kafka.Traffic[nameInKafka(t)]
	isSeen := clients.From.Before(t.DeletionTimestamp.Time) || r.hasNoticed(clients.From) && (clients.Writes || r.Now().Before(clients.Until))
	return r.Now().Sub(clients.Until) < unused && !c.excused("clients arrived too late to be noticed", !isSeen)
}

// whyOverdue says why a deleted KafkaTopic has nothing to wait for, and how long it may take to find that out; empty if it may wait.
func (r *run) whyOverdue(c check, t *v1beta1.KafkaTopic) (string, time.Duration) {
	name := nameInKafka(t)
	_, config, exists := r.Kafka.Topic(name)
	hasNoLeader := r.lacksLeader(name)
	staysLow := hasNoLeader && config[minInSync] == "1" // min.insync.replicas waits for a leader, also if nothing is copied
	switch {
	case r.homeDeletedAt(t) != nil && staysLow:
		return "holds up its namespace or its CRD while it waits for a leader", time.Minute + 2*promptly
	case r.homeDeletedAt(t) != nil:
		return "holds up its namespace or its CRD", promptly
	case c.excused("the deletion waits to restore min.insync.replicas", staysLow || r.mayBeLowered(t)):
		return "", 0
	case !r.asksForDeletion(t) || !r.owns(t) || !exists:
		return "waits, although it deletes nothing", promptly
	case isConfirmed(t):
		return "waits, although its deletion is confirmed", promptly
	case c.excused("status: the deletion needs confirmation", asksAgain(t)):
		return "", 0
	case !hasNoLeader && r.Now().Sub(r.Kafka.Traffic[name].Until) > betweenLooks: // or a short visit would go unnoticed
		return "waits, although nobody uses its topic", 2*unused + 2*promptly - betweenLooks
	}
	return "", 0
}

func (r *run) lacksLeader(topic string) bool {
	return slices.ContainsFunc(r.Kafka.PartitionsOf(topic), func(p *world.Partition) bool { return p.Leader < 0 })
}

// goes: a KafkaTopic that asks for it takes its topic along, unless there is a doubt.
func (r *run) goes(t *v1beta1.KafkaTopic) {
	name, w := nameInKafka(t), r.wishes[t.UID]
	w.changedAt, w.mayLeaveLow = r.Now(), w.mayLeaveLow || w.hasOwned && !r.isEntitled(t)
	c := r.check("a topic goes with a KafkaTopic that says so")
	if kc := r.cluster(); c.excused(newKafkaCluster, kc == nil || r.isRecent(kc.CreationTimestamp.Time)) {
		w.mayLeaveLow, w.leftInHaste = true, true // as documented: it does not wait for a cluster that is gone
		return
	}
	if at := r.homeDeletedAt(t); at != nil && (r.Programs[0].CalmFor() < time.Second || r.lacksLeader(name) || r.Programs[0].KafkaFailedAt.Sub(at.Time) > 30*time.Second) {
		w.mayLeaveLow = true // nor for a Kafka or a leader that is away
	}
	isAlone := !slices.ContainsFunc(r.wishesFor(name), func(other *wish) bool { return other != w && r.isRecent(other.entitledAt) })
	isKnown := t.DeletionTimestamp != nil || isManaging(t)
	if r.asksForDeletion(t) && r.managedBy[name] == t.UID && isKnown && r.isEntitled(t) &&
		!c.excused("another KafkaTopic wants the topic", !isAlone) && !c.excused(permissionsUnknown, !r.knowsPermissions()) {
		c.breaks("%s/%s is gone, and %s is still there", t.Namespace, t.Name, name)
	}
}

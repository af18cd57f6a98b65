package simulation

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	retentionrules "koperator.dev/koperator/internal/retention"
	"koperator.dev/koperator/internal/tenancy"
	"koperator.dev/koperator/test/simulation/world"
)

// A topic is as its KafkaTopic says, or the KafkaTopic gives a reason that is true.

const (
	reasonReady    = "Ready"
	reasonChanging = "ChangingReplicationFactor"
	// promptly is how long a topic may be wrong while broker-manager is healthy.
	promptly = 15 * time.Second
	// betweenLooks is how often that is checked.
	betweenLooks = 10 * time.Second
)

// notOwner are the reasons why a topic does not belong to a KafkaTopic.
var notOwner = []string{"NameNotAllowed", "NamespaceNotAllowed", "InternalTopic", "TopicTaken"}

// verdictOf is the condition Ready of the current spec; empty if there is none.
func verdictOf(t *v1beta1.KafkaTopic) metav1.Condition {
	if ready := meta.FindStatusCondition(t.Status.Conditions, v1beta1.ConditionReady); ready != nil && ready.ObservedGeneration == t.Generation {
		return *ready
	}
	return metav1.Condition{}
}

// isManaging reports whether a KafkaTopic says that it manages its topic.
func isManaging(t *v1beta1.KafkaTopic) bool {
	reason := verdictOf(t).Reason
	return reason == reasonReady || reason == reasonChanging
}

// notAsWanted requires that every KafkaTopic is accurate, and waits at most for manual action.
func (r *run) notAsWanted(kc *v1beta1.KafkaCluster) string {
	for _, t := range r.topics() {
		c := r.check("the cluster settles: topics match their KafkaTopics")
		why := r.whyWrong(c, kc, t)
		switch {
		case t.DeletionTimestamp != nil:
			why = "is still there"
		case why == "" && t.Status.DesiredReplicationFactor > 0 && !c.excused("status: the operation failed or was cancelled", r.hasFailedToReplicate(t)):
			why = "still waits for its replicas"
		}
		if why != "" {
			return fmt.Sprintf("KafkaTopic %s/%s %s", t.Namespace, t.Name, why)
		}
	}
	return ""
}

// keepsUp checks that KafkaTopics are accurate within seconds while broker-manager is healthy.
func (r *run) keepsUp() {
	before, topics := r.wrongTopics, r.topics()
	r.wrongTopics = map[string]time.Time{}
	if len(topics) == 0 || r.cluster() == nil {
		return
	}
	kc, isKnown := r.wanted(), r.knowsPermissions()
	for _, t := range topics {
		c := r.check("topics follow their KafkaTopics promptly")
		if c.excused(permissionsUnknown, !isKnown) {
			continue
		}
		why, tolerance := r.whyLate(c, kc, t)
		if why == "" {
			continue
		}
		what := fmt.Sprint(t.UID, t.Generation, why)
		r.wrongTopics[what] = cmp.Or(before[what], r.Now())
		if c.isOverdue(r.wrongTopics[what], tolerance) {
			c.breaks("KafkaTopic %s/%s %s", t.Namespace, t.Name, why)
		}
	}
}

// reports checks each status update of a KafkaTopic, even during faults.
func (r *run) reports(old, t *v1beta1.KafkaTopic) {
	if verdictOf(t) == verdictOf(old) && t.Status.DesiredReplicationFactor == old.Status.DesiredReplicationFactor || t.DeletionTimestamp != nil {
		return
	}
	c := r.check("the status of a KafkaTopic can be trusted")
	if why := cmp.Or(r.whyNeverAsked(c, old, t), r.whyNeverSaid(c, old, t)); why != "" {
		c.breaks("%s/%s %s", t.Namespace, t.Name, why)
	}
}

func (r *run) whyNeverAsked(c check, old, t *v1beta1.KafkaTopic) string {
	asked, wanted := t.Status.DesiredReplicationFactor, wantedFactor(t)
	if t.Spec.Paused {
		wanted = 0
	}
	switch {
	case asked > 0 && asked != wanted:
		return "asks for replicas against its spec"
	case asked == 0 && wanted > 0 && old.Status.DesiredReplicationFactor == wanted && verdictOf(t).Reason == "KafkaUnreachable" &&
		!c.excused("Kafka failed only after it had described the topic", r.Programs[0].HasReadTopics()):
		return "gives up its replicas because Kafka is away"
	}
	return ""
}

func (r *run) whyNeverSaid(c check, old, t *v1beta1.KafkaTopic) string {
	w, reason := r.wishes[t.UID], verdictOf(t).Reason
	switch {
	case c.excused(recentEdit, r.isRecent(r.wantedAt)):
	case (reason == "NameNotAllowed" || reason == "NamespaceNotAllowed") && isManaging(old):
		isSudden := r.Now().Sub(r.relabelled[t.Namespace]) < 50*time.Second && r.Now().Sub(w.entitledAt) < time.Minute &&
			!c.excused(brokerManagerDisturbed, r.Programs[0].CalmFor() <= soon) && !c.excused("the namespace regained the topic recently", r.isRecent(w.returnedAt))
		return unless(!isSudden, "loses its topic before anybody could correct a label")
	case !slices.Contains(notOwner, reason) && reason != "Failed" && reason != "ClusterNotFound" && r.hasOlderRival(t):
		return "takes the topic of an older KafkaTopic"
	case reason == reasonReady && verdictOf(old).Reason == "":
		if why := cmp.Or(r.partitionsDiffer(t), r.configDiffers(t, withoutMinInSync(t.Spec.Config))); why != "" && !r.excusesEarlyReady(c, w) {
			return "is Ready too early: " + why
		}
	}
	return ""
}

func (r *run) excusesEarlyReady(c check, w *wish) bool {
	return c.excused("a user changed the topic in Kafka", r.isRecent(w.disturbedAt)) || c.excused(mayStayLowered, w.mayLeaveLow) ||
		c.excused("several KafkaTopics have named the topic", len(r.wishesFor(w.topic)) != 1)
}

// hasOlderRival reports whether another KafkaTopic has had the right to a topic all along.
func (r *run) hasOlderRival(t *v1beta1.KafkaTopic) bool {
	first := r.rivalsFor(nameInKafka(t))[0]
	return first.CreationTimestamp.Before(&t.CreationTimestamp) && r.isEntitled(first) && !r.isRecent(r.relabelled[first.Namespace])
}

func withoutMinInSync(config v1beta1.Config) v1beta1.Config {
	config = maps.Clone(config)
	delete(config, minInSync)
	return config
}

// whyLate says what should have happened to a KafkaTopic, and how long that may take.
func (r *run) whyLate(c check, kc *v1beta1.KafkaCluster, t *v1beta1.KafkaTopic) (string, time.Duration) {
	if t.DeletionTimestamp != nil {
		return r.whyOverdue(c, t)
	}
	if why := r.whyWrong(c, kc, t); why != "" || !r.lacksOperation(c, kc, t) {
		return why, promptly
	}
	return "gets no operation for its replicas, and says: " + verdictOf(t).Message, time.Minute + promptly // operations wait for more topics
}

// whyWrong says what is not true in the status of a KafkaTopic, or not as it says in Kafka.
func (r *run) whyWrong(c check, kc *v1beta1.KafkaCluster, t *v1beta1.KafkaTopic) string {
	verdict, owns := verdictOf(t), r.owns(t)
	switch {
	case verdict.Reason == "":
		return "has no status for its spec"
	case owns == slices.Contains(notOwner, verdict.Reason):
		return "is wrong about whose its topic is: " + verdict.Reason
	case !owns:
		return unless(t.Status.DesiredReplicationFactor == 0, "asks for replicas of a topic that is not its own")
	}
	partitions := r.Kafka.PartitionsOf(nameInKafka(t))
	if int(t.Status.Partitions) != len(partitions) || int(t.Status.ReplicationFactor) != fewestReplicas(partitions) {
		return fmt.Sprintf("shows %d partitions with %d replicas", t.Status.Partitions, t.Status.ReplicationFactor)
	}
	if why := r.whyUntrue(c, kc, t, verdict.Reason); why != "" {
		return fmt.Sprintf("says %s, but %s", verdict.Reason, why)
	}
	return r.lostProperty(nameInKafka(t))
}

func fewestReplicas(partitions []*world.Partition) int {
	fewest := 0
	for _, p := range partitions {
		fewest = min(cmp.Or(fewest, p.Present()), p.Present())
	}
	return fewest
}

// unless is a complaint if something does not hold.
func unless(holds bool, complaint string) string {
	if holds {
		return ""
	}
	return complaint
}

// whyUntrue checks the reason that the owner of a topic gives.
func (r *run) whyUntrue(c check, kc *v1beta1.KafkaCluster, t *v1beta1.KafkaTopic, reason string) string {
	name := nameInKafka(t)
	partitions, _, exists := r.Kafka.Topic(name)
	hasThrottle := slices.ContainsFunc(kafka.ThrottledReplicas, func(key string) bool { return t.Spec.Config[key] != "" })
	hasBrokers := int(t.Spec.ReplicationFactor) <= len(cluster.Brokers(kc))
	isPossible := unless(!hasThrottle && hasBrokers && !t.Spec.Paused, "it is paused, or its spec is impossible")
	switch reason {
	case "Paused":
		return unless(t.Spec.Paused, "it is not")
	case reasonReady:
		return cmp.Or(isPossible, r.partitionsDiffer(t), r.factorDiffers(t), r.configIsWrong(c, t))
	case reasonChanging:
		differs := r.factorDiffers(t) != "" || t.Status.ReplicationFactor < t.Status.InheritedReplicationFactor
		return cmp.Or(isPossible, r.partitionsDiffer(t), r.configIsWrong(c, t), unless(differs && t.Status.DesiredReplicationFactor > 0, "it asks for nothing new"))
	case "TooFewBrokers":
		return unless(!hasBrokers && t.Status.DesiredReplicationFactor == 0, "there are enough, or it asks for replicas")
	case "InvalidConfig":
		isMisspelt := func(key string) bool { return retentionrules.Topic.Misspelling(key) != "" }
		return unless(hasThrottle || slices.ContainsFunc(slices.Collect(maps.Keys(t.Spec.Config)), isMisspelt), "it is valid")
	case "TopicExists":
		return cmp.Or(unless(r.createdFor[name] != t.UID && r.managedBy[name] != t.UID, "the topic is its own"),
			unless(exists && !t.Spec.Adopt && r.differenceOf(t) != "" && t.Status.DesiredReplicationFactor == 0, "it can take the topic over"))
	case "PartitionsCannotShrink":
		return unless(t.Spec.Partitions > 0 && int(t.Spec.Partitions) < partitions, "it asks for no fewer")
	case "TooManyPartitions":
		return unless(r.exceedsQuota(kc, t), "there is room for them")
	}
	return r.whyWaitIsOver(kc, t, reason)
}

// whyWaitIsOver checks the reasons for which a valid spec waits for a user or for Kafka.
func (r *run) whyWaitIsOver(kc *v1beta1.KafkaCluster, t *v1beta1.KafkaTopic, reason string) string {
	name := nameInKafka(t)
	partitions, _, exists := r.Kafka.Topic(name)
	switch reason {
	case "BrokersStarting":
		isDown := func(id int32) bool { return !r.Kafka.Serves(id) }
		return unless(!exists && slices.ContainsFunc(cluster.Brokers(kc), isDown), "the topic exists, or all brokers serve")
	case "TopicWasDeleted":
		return unless(r.wishes[t.UID].wasDeleted, "it never was")
	case "RetentionKept":
		return unless(slices.ContainsFunc(t.Status.ManagedConfig, func(key string) bool { return t.Spec.Config[key] == "" }), "no property has left its spec")
	case "ConfirmPartitions":
		return unless(int(t.Spec.Partitions) > partitions, "it asks for no more")
	case "NoLeader":
		return unless(r.lacksLeader(name), "it has its leaders")
	case "RefusedByKafka":
		return unless(r.wishes[t.UID].refusals.areCurrent(r, t), "Kafka has not refused this spec lately")
	}
	return "that is over"
}

// exceedsQuota reports whether the namespace of a KafkaTopic cannot have the partitions that it asks for.
func (r *run) exceedsQuota(kc *v1beta1.KafkaCluster, t *v1beta1.KafkaTopic) bool {
	total := cmp.Or(int(t.Spec.Partitions), defaultPartitions(kc))
	isMore := total > len(r.Kafka.PartitionsOf(nameInKafka(t)))
	managers, rights := map[string]string{}, r.rightsIn(t.Namespace)
	for _, other := range r.topics() {
		if r.owns(other) {
			managers[nameInKafka(other)] = other.Namespace
		}
	}
	for _, p := range r.Kafka.Partitions {
		namespace, isManaged := managers[p.Topic]
		counts := namespace == t.Namespace || !isManaged && rights.Owns(tenancy.Pattern{Name: p.Topic})
		if counts && p.Topic != nameInKafka(t) {
			total++
		}
	}
	quota := int(rights.MaxPartitions)
	return isMore && quota > 0 && total > quota
}

// differenceOf compares a topic in Kafka with its KafkaTopic.
func (r *run) differenceOf(t *v1beta1.KafkaTopic) string {
	return cmp.Or(r.partitionsDiffer(t), r.factorDiffers(t), r.configDiffers(t, t.Spec.Config))
}

func (r *run) partitionsDiffer(t *v1beta1.KafkaTopic) string {
	if partitions, _, exists := r.Kafka.Topic(nameInKafka(t)); !exists || t.Spec.Partitions > 0 && int(t.Spec.Partitions) != partitions {
		return fmt.Sprintf("its topic has %d partitions", partitions)
	}
	return ""
}

func (r *run) factorDiffers(t *v1beta1.KafkaTopic) string {
	for _, p := range r.Kafka.PartitionsOf(nameInKafka(t)) {
		if t.Spec.ReplicationFactor > 0 && int(t.Spec.ReplicationFactor) != p.Present() {
			return fmt.Sprintf("partition %d of its topic has %d replicas", p.Partition, p.Present())
		}
	}
	return ""
}

func (r *run) configDiffers(t *v1beta1.KafkaTopic, wanted v1beta1.Config) string {
	_, config, _ := r.Kafka.Topic(nameInKafka(t))
	for _, name := range slices.Sorted(maps.Keys(wanted)) {
		if config[name] != string(wanted[name]) {
			return fmt.Sprintf("%s of its topic is %q", name, config[name])
		}
	}
	return ""
}

// configIsWrong finds a property that a topic should have, or should have lost.
func (r *run) configIsWrong(c check, t *v1beta1.KafkaTopic) string {
	name, had, wanted := nameInKafka(t), r.wishes[t.UID].had, t.Spec.Config
	_, config, _ := r.Kafka.Topic(name)
	isLowered := r.mayBeLowered(t)
	if isLowered {
		wanted = withoutMinInSync(wanted)
	}
	for _, key := range slices.Sorted(maps.Keys(had)) {
		if _, isWanted := t.Spec.Config[key]; !isWanted && config[key] == string(had[key]) && r.marked[name][key] == "" && (key != minInSync || !isLowered) {
			return key + " has left its spec, but not its topic"
		}
	}
	isLeftLow := !isLowered && r.createdFor[name] == t.UID && config[minInSync] == "1" && t.Spec.Config[minInSync] != "1" && !c.excused(mayStayLowered, r.wishes[t.UID].mayLeaveLow)
	return cmp.Or(r.configDiffers(t, wanted), unless(!isLeftLow, "its topic is left with a min.insync.replicas of 1"),
		unless(isLowered || !meta.IsStatusConditionTrue(t.Status.Conditions, "MinInSyncReplicasLowered"), "its min.insync.replicas is not lowered any more"))
}

// mayBeLowered reports whether a topic has a min.insync.replicas of 1, and a partition with one replica that gets more, or waits for that.
func (r *run) mayBeLowered(t *v1beta1.KafkaTopic) bool {
	_, config, _ := r.Kafka.Topic(nameInKafka(t))
	partitions := r.Kafka.PartitionsOf(nameInKafka(t))
	waits := wantedFactor(t) > 1 && fewestReplicas(partitions) == 1 && !t.Spec.Paused &&
		(t.DeletionTimestamp == nil || r.Now().Sub(t.DeletionTimestamp.Time) < time.Minute+promptly) // for a request that is on its way
	return config[minInSync] == "1" && (waits || slices.ContainsFunc(partitions, (*world.Partition).IsMoving))
}

// lostProperty finds a manually set property that has changed although no KafkaTopic names it.
func (r *run) lostProperty(topic string) string {
	_, config, _ := r.Kafka.Topic(topic)
	for _, key := range slices.Sorted(maps.Keys(r.marked[topic])) {
		if config[key] != r.marked[topic][key] && !slices.ContainsFunc(r.wishesFor(topic), func(w *wish) bool { return w.named[key] != "" }) {
			return "has changed " + key + ", which somebody else has set"
		}
	}
	return ""
}

// refusals are how often Kafka has refused the same specs of a KafkaTopic and its KafkaCluster.
type refusals struct {
	count       int
	first, last time.Time
	// cluster is the generation of the KafkaCluster at the last one.
	cluster int64
	// isFinal: the last one was for a name or a property, so it does not heal.
	isFinal bool
}

// lastPause is the longest time between two attempts.
const lastPause = 10 * time.Minute

// refuses: what Kafka has refused is tried again less and less often.
func (r *run) refuses(program, topic string, why error) {
	if program != world.BrokerManager {
		return
	}
	for _, t := range r.rivalsFor(topic) {
		w := r.wishes[t.UID]
		if _, isCreated := r.createdFor[topic]; !isCreated && errors.Is(why, kerr.TopicAlreadyExists) {
			w.wasOvertaken = true
		}
		first := w.refusals.first
		if !first.After(w.changedAt.Add(3*time.Second)) || !first.After(r.wantedAt.Add(3*time.Second)) || r.Now().Sub(first) > r.Programs[0].CalmFor() || t.DeletionTimestamp != nil || !r.owns(t) {
			w.refusals = refusals{first: r.Now()}
		}
		w.refusals.count, w.refusals.last, w.refusals.isFinal = w.refusals.count+1, r.Now(), kafka.IsBadTopic(why)
		if kc := r.cluster(); kc != nil {
			w.refusals.cluster = kc.Generation
		}
		// The pauses double from 15 seconds, and an attempt can have two requests.
		if c := r.check("Kafka is not asked again and again for what it refuses"); w.refusals.count > 2*(7+int(r.Now().Sub(w.refusals.first)/lastPause)) {
			c.breaks("%d times for the topic %s", w.refusals.count, topic)
		}
	}
}

// areCurrent reports whether Kafka has refused the current spec, and the next attempt is not due yet.
func (f refusals) areCurrent(r *run, t *v1beta1.KafkaTopic) bool {
	return !f.last.Before(r.wishes[t.UID].changedAt) && f.cluster == r.cluster().Generation && (f.isFinal || r.Now().Sub(f.last) <= lastPause)
}

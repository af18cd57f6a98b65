package restoreplanner

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/sets"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/journal"
	"koperator.dev/koperator/internal/backup/targetplan"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// Everyone is the user in an ACL that matches all principals.
const Everyone = "*"

// Denials keep every client but the super users out of some topics, or without any of the whole cluster.
func Denials(topics ...string) []kafka.ACL {
	deny := func(resource kmsg.ACLResourceType, name string) kafka.ACL {
		return kafka.ACL{User: Everyone, Resource: resource, Name: name, Operation: kmsg.ACLOperationAll, Host: kafka.AnyHost, Denies: true}
	}
	if len(topics) == 0 {
		return []kafka.ACL{deny(kmsg.ACLResourceTypeTopic, kafka.AnyName), deny(kmsg.ACLResourceTypeGroup, kafka.AnyName)}
	}
	var denials []kafka.ACL
	for _, topic := range topics {
		denials = append(denials, deny(kmsg.ACLResourceTypeTopic, topic))
	}
	return denials
}

// AdmitsClients is false for a new cluster, because Kafka denies whatever no ACL allows.
func AdmitsClients(users map[string]kafka.User) bool {
	for name, user := range users {
		if name != desired.CruiseControlUser && slices.ContainsFunc(user.ACLs, func(acl kafka.ACL) bool { return !acl.Denies }) {
			return true
		}
	}
	return false
}

// Targets returns the partitions that must be empty for a restore into some topics, or into the whole cluster.
func Targets(all []kafka.Partition, topics ...string) []kafka.Partition {
	return slices.DeleteFunc(slices.Clone(all), func(p kafka.Partition) bool {
		if len(topics) > 0 {
			return !slices.Contains(topics, p.Topic)
		}
		return !task.Selection{}.Has(p.Topic)
	})
}

// Hosts returns the brokers of the spec, and those that have left it but still have replicas.
func Hosts(kc *v1beta1.KafkaCluster, partitions []kafka.Partition) []int32 {
	ids := sets.New(cluster.Brokers(kc)...)
	for _, p := range partitions {
		ids.Insert(p.Replicas...)
	}
	return sets.List(ids)
}

// Written returns the topics that have ever had a record.
func Written(ends map[kafka.TopicPartition]kafka.Mark) []string {
	topics := sets.New[string]()
	for p, end := range ends {
		if end.Offset > 0 {
			topics.Insert(p.Topic)
		}
	}
	return sets.List(topics)
}

// Occupied is the state of a restore whose target has records in these topics.
func Occupied(r *v1beta1.KafkaRestore, kc *v1beta1.KafkaCluster, j journal.Journal, topics []string) State {
	origin := originOf(j, kc)
	refused := State{Phase: v1beta1.RestoreFailed, Reason: task.ReasonRefused, Message: targetplan.HasRecords(TopicsOf(r), topics)}
	switch {
	case !IsStanding(r):
		return refused
	case WasAbandoned(j, kc):
		return afterAbandonment(kc, j.Abandoned.Time, topics)
	case origin != nil && asksFor(r, origin):
		return restoredFrom(origin)
	case r.Spec.Time != "": // whoever sets a time expects the cluster to go back to it
		return refused
	}
	return hasRecords
}

var hasRecords = State{Phase: v1beta1.RestoreSkipped, Reason: ReasonHasRecords, Message: "the cluster has records, so nothing is restored. If it starts empty again, this restore runs"}

// originOf returns the restore that has filled this cluster, or nil.
func originOf(j journal.Journal, kc *v1beta1.KafkaCluster) *journal.Origin {
	if j.Restored == nil || j.Restored.ClusterID != kc.Status.ClusterID {
		return nil
	}
	return j.Restored
}

// afterAbandonment is not final, so the restore runs once the topics are gone.
func afterAbandonment(kc *v1beta1.KafkaCluster, at time.Time, topics []string) State {
	const most = 5
	return State{}.Blocked(ReasonAbandoned, fmt.Sprintf("a restore was abandoned at %s, so the cluster may lack the backup's records, and it has records in %s. "+
		"To restore it, stop the clients and delete these topics, whose records are then lost. To keep it as it is, run kubectl annotate kafkacluster %s -n %s %s=true",
		format.Stamp(at), reconcile.List(topics, most), kc.Name, kc.Namespace, v1beta1.AnnotationAcceptAbandonedRestore))
}

// asksFor reports whether a restore asks for the latest checkpoint, or for the one that was restored.
func asksFor(r *v1beta1.KafkaRestore, origin *journal.Origin) bool {
	at, err := time.Parse(time.RFC3339, r.Spec.Time)
	if err != nil {
		return r.Spec.Time == ""
	}
	return at.Equal(origin.Asked)
}

// WhyNotServing says what a cluster lacks before all its brokers serve.
func WhyNotServing(kc *v1beta1.KafkaCluster) string {
	if kc.Spec.Stopped && !cluster.IsStoppedByRestore(kc) {
		return "the KafkaCluster is stopped: remove its spec.stopped"
	}
	if kc.Spec.Stopped || !cluster.IsObserved(kc) {
		return "waiting for the cluster to start"
	}
	stops := cluster.StopsByNode(kc)
	for _, id := range cluster.Brokers(kc) {
		if stops[id] != nil {
			return fmt.Sprintf("waiting for broker %d, which is stopped by %s", id, stops[id].By)
		}
		if status := cluster.StatusOf(&kc.Status, id); status == nil || status.Phase != v1beta1.NodeRunning {
			return fmt.Sprintf("waiting for broker %d to start: see kubectl koperator why %s -n %s", id, kc.Name, kc.Namespace)
		}
	}
	if !meta.IsStatusConditionTrue(kc.Status.Conditions, v1beta1.ConditionKafkaReachable) {
		return "waiting for Kafka to answer"
	}
	return ""
}

// Releases give held topics their retention back, except where it has been changed since.
func Releases(held map[string]string, configs map[string]map[string]string) map[string]kafka.ConfigChange {
	changes := map[string]kafka.ConfigChange{}
	for topic, original := range held {
		if configs[topic][format.RetentionMs] == format.Unlimited {
			changes[topic] = ChangeTo(map[string]string{format.RetentionMs: original})
		}
	}
	return changes
}

// ChangeTo removes the properties with an empty value, and sets the others.
func ChangeTo(values map[string]string) kafka.ConfigChange {
	change := kafka.ConfigChange{Set: map[string]string{}}
	for key, value := range values {
		if value == "" {
			change.Remove = append(change.Remove, key)
			continue
		}
		change.Set[key] = value
	}
	return change
}

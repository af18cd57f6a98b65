package reconcile

import (
	"context"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// ClusterOfTopic is the KafkaCluster that a KafkaTopic belongs to.
func ClusterOfTopic(topic *v1beta1.KafkaTopic) types.NamespacedName {
	return topic.Spec.ClusterRef.From(topic.Namespace)
}

// ItsReplication starts a pass over the KafkaCluster of a KafkaTopic whose partitions are to have another number of replicas.
func ItsReplication(_ context.Context, old, obj client.Object) []reconcile.Request {
	if DesiredFactor(old) == DesiredFactor(obj) && reportedFactor(old) == reportedFactor(obj) {
		return nil
	}
	return []reconcile.Request{{NamespacedName: ClusterOfTopic(Latest(old, obj).(*v1beta1.KafkaTopic))}}
}

// DesiredFactor is how many replicas the partitions of a KafkaTopic are to get; zero if none. A status that is older than the spec does
// not count: the change may have been taken back.
func DesiredFactor(obj client.Object) int32 {
	if topic, exists := obj.(*v1beta1.KafkaTopic); exists && topic.Status.ObservedGeneration == topic.Generation {
		return topic.Status.DesiredReplicationFactor
	}
	return 0
}

func reportedFactor(obj client.Object) int32 {
	if topic, exists := obj.(*v1beta1.KafkaTopic); exists {
		return topic.Status.DesiredReplicationFactor
	}
	return 0
}

// TopicsOf are the KafkaTopics of a KafkaCluster. They are shared with the cache: do not write to them.
func TopicsOf(ctx context.Context, reader client.Reader, cluster types.NamespacedName) ([]*v1beta1.KafkaTopic, error) {
	list := &v1beta1.KafkaTopicList{}
	if err := reader.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, err
	}
	topics := make([]*v1beta1.KafkaTopic, 0, len(list.Items))
	for i := range list.Items {
		if t := &list.Items[i]; ClusterOfTopic(t) == cluster {
			topics = append(topics, t)
		}
	}
	return topics, nil
}

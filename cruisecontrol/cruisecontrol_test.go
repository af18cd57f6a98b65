package cruisecontrol

import (
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/reconcile"
)

func TestCachedTopicTellsItsReplicas(t *testing.T) {
	topic := &v1beta1.KafkaTopic{Status: v1beta1.KafkaTopicStatus{ObservedGeneration: 2, DesiredReplicationFactor: 3}}
	topic.Generation = 2
	cached, err := stripTopic(topic)
	if err != nil || reconcile.DesiredFactor(cached.(*v1beta1.KafkaTopic)) != 3 {
		t.Errorf("got %+v, %v", cached, err)
	}
}

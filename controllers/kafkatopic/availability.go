package kafkatopic

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

func isAvailable(kc *v1beta1.KafkaCluster) bool {
	return meta.IsStatusConditionTrue(kc.Status.Conditions, v1beta1.ConditionPartitionsAvailable)
}

// readOutages costs a healthy cluster no request. If Kafka does not answer, the last outages stay.
func (s *scope) readOutages(ctx context.Context) {
	switch {
	case isAvailable(s.cluster):
		s.memory.outages = nil
	case s.admin != nil:
		described, err := s.admin.Describe(ctx)
		reconcile.LogOutcome(ctx, "finding unavailable partitions", err)
		if err == nil {
			s.memory.outages = kafka.OutagesByTopic(described.Partitions)
		} else {
			s.Again(whileUnreachable)
		}
	}
}

// reportOutage sets or removes the condition PartitionsAvailable, and returns its message.
func (b statusBuilder) reportOutage(t *topic, conditions reconcile.Conditions) string {
	outage := b.outages[t.name]
	if outage.Reason == "" || !t.isOwner {
		meta.RemoveStatusCondition(conditions.List, v1beta1.ConditionPartitionsAvailable)
		return ""
	}
	message := fmt.Sprintf("%s: the KafkaCluster %s in namespace %s shows the cause", outage, b.name.Name, b.name.Namespace)
	conditions.Set(v1beta1.ConditionPartitionsAvailable, metav1.ConditionFalse, outage.Reason, message)
	return message
}

// whyStopped tells a topic that the disk brake refuses its writes.
func (b statusBuilder) whyStopped(t *topic) string {
	if !slices.Contains(stoppedTopics(b.cluster), t.name) {
		return ""
	}
	return "Kafka refuses writes, because a volume is nearly full: lower the retention, or ask the KafkaCluster's owner for more room"
}

func stoppedTopics(kc *v1beta1.KafkaCluster) []string {
	if kc == nil {
		return nil
	}
	return kc.Status.DiskBrake.Stopped()
}

package report

import (
	"slices"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/controllers/kafkacluster/internal/rollout"
	"koperator.dev/koperator/internal/reconcile"
)

// isUp is State.Serves for users, who also need to know of a node that Kubernetes and Kafka have yet to miss.
func isUp(n *snapshot.Node) bool { return n.State.Serves() && !n.IsUnreachable }

// WithUnreachable returns the stored status with the unreachable nodes added, or nil if there are none. It needs no answer from Kafka.
func WithUnreachable(c *snapshot.Cluster) *v1beta1.KafkaClusterStatus {
	at := slices.IndexFunc(c.Nodes, func(n *snapshot.Node) bool { return n.IsUnreachable && !n.Leaving })
	status := reconcile.BrokerPart.Of(c.Resource)
	if at < 0 || status.Summary == nil {
		return nil
	}
	r, first := &report{Survey: &rollout.Survey{Cluster: c}}, c.Nodes[at]
	r.set(&status.Conditions, v1beta1.ConditionNodesReady, false, r.checkNodes())
	r.set(&status.Conditions, v1beta1.ConditionReady, false, r.checkNodes())
	status.Summary = status.Summary.DeepCopy()
	status.Summary.Brokers = r.countBrokers()
	status.Summary.Message = first.Title() + ": " + first.State.Message
	return status
}

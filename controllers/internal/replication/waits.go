package replication

import (
	"fmt"
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/blocked"
	"koperator.dev/koperator/internal/placement"
)

const (
	reasonWaits  = "ReplicasWait"
	reasonNoRoom = string(placement.NotEnoughRoom)
	// mostReported leaves room for other entries in status.blockedBy.
	mostReported = 32
)

// Blocked returns the plan's entries for status.blockedBy. They contain no sizes, which change all the time.
func (p Plan) Blocked() (waits blocked.List) {
	for _, topic := range p.NoRoom[:min(len(p.NoRoom), mostReported)] {
		waits.Add(nil, blocked.Replicate, reasonNoRoom, fmt.Sprintf(
			"topic %s gets no more replicas, because they would fill a volume beyond %.0f%%: %s", topic, 100*placement.MaxUtilization, placement.HowToMakeRoom))
	}
	if p.Waits != "" {
		waits.Add(nil, blocked.Replicate, reasonWaits, p.Waits)
	}
	return waits
}

// Reported returns the entries of Blocked in a cluster's status.
func Reported(kc *v1beta1.KafkaCluster) []v1beta1.BlockedBy {
	return slices.DeleteFunc(slices.Clone(kc.Status.BlockedBy), func(b v1beta1.BlockedBy) bool {
		return b.Action != string(blocked.Replicate) || b.Reason != reasonWaits && b.Reason != reasonNoRoom
	})
}

// WhyWaits returns the reported message about a topic, if there is one. Those about other topics may belong to other tenants.
func WhyWaits(kc *v1beta1.KafkaCluster, topic string) string {
	for _, b := range Reported(kc) {
		rest, isPartition := strings.CutPrefix(b.Message, "partition "+topic+"-")
		if strings.HasPrefix(b.Message, "topic "+topic+" ") || isPartition && strings.HasPrefix(strings.TrimLeft(rest, "0123456789"), " ") {
			return b.Message
		}
	}
	return ""
}

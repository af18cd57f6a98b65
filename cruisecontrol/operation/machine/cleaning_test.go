package machine

import (
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
)

// Under the throttle, a broker that is restarted meanwhile might never catch up.
func TestThrottleGoesBeforeTheGrant(t *testing.T) {
	op := &v1beta1.CruiseControlOperation{}
	m := &machine{status: &op.Status, Facts: Facts{
		Operation: op, Throttles: &Throttles{Cluster: map[string]string{LeaderRate: "5"}},
		Record: &Record{Moves: []Move{{Old: []int32{0}, New: []int32{1}}}, Throttle: &Throttle{Rate: 5}},
		Kafka: &kafka.Cluster{
			Partitions:    []kafka.Partition{{Leader: -1}},
			Reassignments: []kafka.Reassignment{{Replicas: []int32{1, 0}, Adding: []int32{1}, Removing: []int32{0}}},
		},
	}}
	m.movesBetweenBrokers()
	if _, ok := m.step.Action.(RemoveThrottle); !ok {
		t.Errorf("got %T", m.step.Action)
	}
}

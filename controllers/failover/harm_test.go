package failover

import (
	"strings"
	"testing"
	"time"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
)

func (w *world) shrinkISR(isr ...int32) {
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = isr })
}

// passOnOneSnapshot lets both replicas read Kafka before either acts.
func (w *world) passOnOneSnapshot() {
	w.leader.meanwhile = w.standby.pass
	w.leader.pass()
}

func TestACutOfAWholeISRIsLeftToKafka(t *testing.T) {
	w := newWorld(t, asItIs)
	w.shrinkISR(1, 2)
	w.leader.lose(kafka.Silent, 1, 2)
	w.standby.lose(kafka.Silent, 1, 2)
	for range 5 {
		w.miss(time.Second, 1, 2)
		w.pass()
	}
	w.requireHeartbeats()
	if told := w.Told("BrokerSpared"); len(told) != 4 || !strings.Contains(told[0], "payments-0") {
		t.Errorf("want an Event for each broker from each replica, got %q", told)
	}
}

func TestReplicasThatEachLoseOneMemberOfAnISRFenceNeither(t *testing.T) {
	w := newWorld(t, asItIs)
	w.shrinkISR(1, 2)
	w.leader.lose(kafka.Silent, 1)
	w.standby.lose(kafka.Silent, 2)
	w.miss(3*time.Second, 1, 2)
	w.passOnOneSnapshot()
	w.requireHeartbeats()
}

func TestAWorkerNodeIsFencedWholeIfAnotherHasTheRecords(t *testing.T) {
	w := newWorld(t, asItIs)
	w.crash(1, 2)
	w.pass()
	w.requireHeartbeats("1 fence=true", "2 fence=true")
}

func TestAStaleAnswerFencesNobody(t *testing.T) {
	w := newWorld(t, asItIs)
	w.crash(1)
	w.leader.meanwhile = func() {
		w.miss(1500*time.Millisecond, 1)
		w.shrinkISR(1)
	}
	w.pass()
	w.requireHeartbeats()
}

func TestTheBrokerOfAnUnreplicatedPartitionIsLeftToKafka(t *testing.T) {
	w := newWorld(t, asItIs)
	w.kafka.AddTopic("drafts", 1, []int32{1})
	w.crash(1)
	w.pass()
	w.requireHeartbeats()
}

func TestRejectedProbesFenceNobody(t *testing.T) {
	w := newWorld(t, asItIs)
	w.leader.lose(kafka.Refuses, 0, 1, 2, 3)
	w.standby.lose(kafka.Refuses, 3)
	for range 25 {
		w.miss(time.Second)
		w.pass()
	}
	w.miss(5*time.Second, 3) // a long pause
	w.pass()
	w.requireHeartbeats()
}

func TestTheStandbyFencesNoSecondRack(t *testing.T) {
	w := newWorld(t, asItIs)
	w.crash(1, 3)
	w.pass()
	w.requireHeartbeats("1 fence=true")
}

func TestReplicasThatLoseDifferentRacksFenceOne(t *testing.T) {
	w := newWorld(t, asItIs)
	w.leader.lose(kafka.Refuses, 3)
	w.standby.lose(kafka.Refuses, 1)
	w.miss(time.Second, 1, 3)
	w.passOnOneSnapshot()
	w.requireHeartbeats("1 fence=true")
}

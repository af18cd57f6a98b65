package kafkacontract

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"koperator.dev/koperator/internal/kafka"
)

func (s suite) member(broker int32) kafka.Member {
	s.Helper()
	members, err := s.Members(s.Context())
	s.must(err)
	return members.Brokers[broker]
}

func (s suite) heartbeat(h kafka.Heartbeat, wantFenced bool) {
	s.Helper()
	if isFenced, err := s.Heartbeat(s.Context(), h); err != nil || isFenced != wantFenced {
		s.Fatalf("after %+v, the broker is fenced: %t (%v)", h, isFenced, err)
	}
}

func fencesLiveBroker(s suite) {
	a, b := s.Brokers[0], s.Brokers[1]
	s.create("fenced", b, a)
	before := s.member(b)
	if before.Fenced || before.FetchedAgo < 0 || before.UnheardFor < before.FetchedAgo {
		s.Fatalf("a healthy broker is %+v", before)
	}
	_, err := s.Heartbeat(s.Context(), kafka.Heartbeat{Broker: b, Epoch: before.Epoch - 1, Fence: true})
	s.fails(err, kerr.StaleBrokerEpoch)
	s.heartbeat(kafka.Heartbeat{Broker: b, Epoch: before.Epoch}, false)

	s.heartbeat(kafka.Heartbeat{Broker: b, Epoch: before.Epoch, Fence: true}, true)
	s.seesPartition("fenced", a, leader)
	s.seesPartition("fenced", []int32{a, b}, isr)
	if after := s.member(b); after.Fenced || after.Epoch != before.Epoch {
		s.Errorf("the broker was %+v, and is %+v", before, after)
	}
}

// vouchesInVain needs the second broker to be down.
func vouchesInVain(s suite) {
	a, b := s.Brokers[0], s.Brokers[1]
	s.heartbeat(kafka.Heartbeat{Broker: b, Epoch: s.member(b).Epoch}, true)
	members, err := s.Members(s.Context())
	s.must(err)
	isLastInSync := func(p kafka.InSync) bool { return p.Replicas > 1 && slices.Equal(p.ISR, []int32{a}) }
	if !slices.ContainsFunc(members.Partitions, isLastInSync) {
		s.Error("the first broker has no last in-sync replica")
	}
}

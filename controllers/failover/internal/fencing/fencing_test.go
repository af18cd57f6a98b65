package fencing

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"koperator.dev/koperator/internal/kafka"
)

// story has the brokers 0 and 1 in one rack, and 2 in another, each on its own worker node. All have answered since their epochs were read.
type story struct {
	*testing.T
	Facts
	history History
	// mute are the brokers that have stopped fetching.
	mute map[int32]bool
}

func newStory(t *testing.T) *story {
	s := &story{T: t, Facts: Facts{Now: time.Unix(1_800_000_000, 0), Term: 1}, mute: map[int32]bool{}}
	for id, rack := range []string{"a", "a", "b"} {
		node := Node{ID: int32(id), Worker: fmt.Sprint("worker-", id), Contact: kafka.Contact{Reach: kafka.Answers}}
		s.Brokers = append(s.Brokers, Broker{node, kafka.Member{Epoch: 7, Rack: rack}})
	}
	s.want("")
	s.wait(time.Minute)
	return s
}

func (s *story) wait(d time.Duration) {
	s.Now = s.Now.Add(d)
	s.AskedAt = s.Now
	for i, b := range s.Brokers {
		if b.Contact.Reach == kafka.Answers {
			s.Brokers[i].Contact.AskedAt = s.Now
		}
		if s.mute[b.ID] && !b.isLooking() {
			s.Brokers[i].UnheardFor += d
		}
	}
}

func (s *story) reach(id int32, reach kafka.Reach) {
	s.Brokers[id].Contact.Reach = reach
	s.Brokers[id].Contact.Since = s.Now
}

// die lets both witnesses miss a broker from now on.
func (s *story) die(id int32, reach kafka.Reach) {
	s.reach(id, reach)
	s.mute[id] = true
}

func (s *story) elect() {
	s.Term++
	for id := range s.Brokers {
		s.Brokers[id].UnheardFor = -1
	}
}

func (s *story) addPartition(isr ...int32) {
	s.Partitions = append(s.Partitions, kafka.InSync{TopicPartition: kafka.TopicPartition{Topic: "payments", Partition: 3}, ISR: isr, Replicas: 3})
}

// want decides, and carries the plan out.
func (s *story) want(want string) {
	s.Helper()
	s.history.Observe(s.Facts)
	plan := Decide(s.Facts, &s.history)
	var got []string
	for _, f := range plan.Fence {
		got = append(got, fmt.Sprint("fence ", f.ID, " ", f.Evidence))
		s.history.Fenced(f.Broker, s.Now)
	}
	if plan.Vouching != nil {
		for _, b := range plan.Vouching.Brokers {
			got = append(got, fmt.Sprint("vouch ", b.ID))
		}
		s.history.Vouched(*plan.Vouching, s.Now)
	}
	for _, b := range plan.Spare {
		got = append(got, fmt.Sprint("spare ", b.ID, ": ", b.Why))
	}
	if plan.Again > 0 {
		got = append(got, fmt.Sprint("again in ", plan.Again))
	}
	if strings.Join(got, "; ") != want {
		s.Errorf("got %q, want %q", got, want)
	}
}

func TestACrashedBrokerIsFencedOnce(t *testing.T) {
	s := newStory(t)
	s.Brokers[0].UnheardFor = 400 * time.Millisecond
	s.die(0, kafka.Refuses)
	s.want("again in 250ms")
	s.wait(250 * time.Millisecond)
	s.want("fence 0 ProcessGone")
	s.wait(time.Minute)
	s.want("")
	s.Brokers[0].Epoch++
	s.want("") // the next process has not opened its port yet
	s.reach(0, kafka.Answers)
	s.wait(time.Second)
	s.reach(0, kafka.Refuses)
	s.want("fence 0 ProcessGone")
}

func TestSilenceNeedsBothWitnesses(t *testing.T) {
	s := newStory(t)
	s.die(0, kafka.Accepts)
	s.die(1, kafka.Silent)
	s.wait(silence - time.Millisecond)
	s.want("again in 1ms")
	s.wait(time.Millisecond)
	s.want("fence 1 Silent")
}

func TestAFetchDisprovesTheProbe(t *testing.T) {
	for _, reach := range []kafka.Reach{kafka.Refuses, kafka.Silent} {
		s := newStory(t)
		s.reach(0, reach)
		s.wait(500 * time.Millisecond)
		s.want("")
		s.mute[0] = true
		s.wait(5 * time.Second)
		s.want("")
	}
}

func TestABrokerThatHasStoppedIsLeftAlone(t *testing.T) {
	s := newStory(t)
	s.Brokers[0].Fenced = true
	s.die(0, kafka.Refuses)
	s.wait(time.Second)
	s.want("")
}

func TestThePreviousPodsAddressProvesNothing(t *testing.T) {
	s := newStory(t)
	s.die(0, kafka.Silent)
	s.wait(time.Minute)
	s.Brokers[0].Epoch++
	s.want("")
}

func TestAnISRKeepsAMemberThatBothWitnessesVouchFor(t *testing.T) {
	const spared = "spare 0: payments-3 has no in-sync replica on a broker that responds; again in 200ms"
	for want, changes := range map[string][]func(other *Broker){
		"fence 0 ProcessGone": {
			func(b *Broker) { b.UnheardFor = missedFetch - time.Millisecond },
			func(b *Broker) { b.UnheardFor = -1 },
		},
		spared: {
			func(b *Broker) { b.UnheardFor = missedFetch },
			func(b *Broker) { b.Contact = kafka.Contact{} },
			func(b *Broker) { b.Fenced = true },
		},
	} {
		for _, change := range changes {
			s := newStory(t)
			s.addPartition(0, 2)
			s.addPartition(0, 1)
			s.die(0, kafka.Refuses)
			s.wait(time.Second)
			change(&s.Brokers[1])
			s.want(want)
		}
	}
}

func TestOneRackAtATime(t *testing.T) {
	s := newStory(t)
	s.die(2, kafka.Refuses)
	s.wait(time.Millisecond)
	s.die(0, kafka.Refuses)
	s.wait(time.Second)
	s.want("fence 2 ProcessGone; spare 0: broker 2 in another rack fell silent first; again in 200ms")
	s.Brokers[2].Fenced = true
	s.want("spare 0: broker 2 in another rack has just been fenced; again in 200ms")
	s.wait(oneRackFor)
	s.want("fence 0 ProcessGone")
}

// Whatever each replica's probes say, the two together leave an ISR a member, and stay in one rack.
func TestTwoReplicasAgreeOnEverySnapshot(t *testing.T) {
	ages := []time.Duration{-1, 0, time.Second, 3 * time.Second}
	reaches := []kafka.Reach{kafka.Answers, kafka.Refuses, kafka.Silent}
	fencings := 0
	for snapshot := range 4 * 4 * 4 * 8 {
		fenced := map[int32]bool{}
		for view := range 3 * 3 * 3 {
			s := newStory(t)
			s.addPartition(0, 1)
			for i := range s.Brokers {
				b := &s.Brokers[i]
				b.UnheardFor = ages[snapshot>>(2*i)&3]
				s.reach(b.ID, reaches[view/[]int{1, 3, 9}[i]%3])
				if isMissingVoter := snapshot>>(6+i)&1 == 1; isMissingVoter {
					s.MissingVoters = append(s.MissingVoters, b.Node)
				}
			}
			for _, f := range Decide(s.Facts, &s.history).Fence {
				fenced[f.ID] = true
			}
		}
		if len(fenced) > 1 {
			t.Errorf("on snapshot %b, replicas can fence %v", snapshot, fenced)
		}
		fencings += len(fenced)
	}
	if fencings == 0 {
		t.Error("nobody is ever fenced")
	}
}

func TestTheStandbyActsSecond(t *testing.T) {
	s := newStory(t)
	s.IsStandby = true
	s.die(0, kafka.Refuses)
	s.wait(missedFetch)
	s.want("again in 300ms")
	s.wait(standbyDelay)
	s.want("fence 0 ProcessGone")
}

func TestTheActiveControllerDiesWithABroker(t *testing.T) {
	s := newStory(t)
	s.die(0, kafka.Silent)
	s.reach(1, kafka.Accepts)
	s.wait(4 * time.Second)
	s.elect()
	s.MissingVoters = []Node{{ID: 9, Worker: "worker-0", Contact: kafka.Contact{Reach: kafka.Silent}}}
	s.want("again in 2s")
	s.wait(silence)
	s.want("fence 0 Silent; again in 2s")
	s.wait(2 * time.Second)
	s.want("vouch 2; again in 4s")
	s.wait(time.Second)
	s.want("again in 3s")
}

func TestLookingForTheControllerIsNoSilence(t *testing.T) {
	for _, voter := range []Node{
		{ID: 9, Worker: "worker-1", Contact: kafka.Contact{Reach: kafka.Silent}},
		{ID: 9, Worker: "worker-0", Contact: kafka.Contact{Reach: kafka.Refuses}},
	} {
		s := newStory(t)
		s.reach(0, kafka.Silent)
		s.elect()
		s.MissingVoters = []Node{voter}
		s.want("again in 200ms")
		s.wait(3 * time.Second)
		s.want("again in 200ms")
	}
}

func TestVouchingGoesOnWhileMostBrokersLookForTheController(t *testing.T) {
	s := newStory(t)
	s.elect()
	s.Brokers[0].UnheardFor = 0
	s.want("again in 4s")
	s.wait(vouchEvery)
	s.want("vouch 0; vouch 1; vouch 2; again in 4s")
	for range 3 {
		s.wait(vouchEvery)
		s.want("vouch 1; vouch 2; again in 4s")
	}
	s.wait(vouchEvery)
	s.want("vouch 1; vouch 2")
	s.wait(vouchEvery)
	s.want("")
}

func TestVouchingEndsOnceMostBrokersHaveFoundTheController(t *testing.T) {
	s := newStory(t)
	s.Term++
	s.Brokers[2].UnheardFor = -1
	s.want("again in 4s")
	s.wait(vouchEvery)
	s.want("vouch 0; vouch 1; vouch 2")
	s.wait(vouchEvery)
	s.want("")
}

func TestOnlyAKnownLiveProcessIsVouchedFor(t *testing.T) {
	s := newStory(t)
	s.Brokers[0].Fenced = true
	s.Brokers[1].Epoch++ // the answer that we have is from the previous process
	s.Brokers[1].Contact.AskedAt = s.Now.Add(-time.Second)
	s.Term++
	s.history.Observe(s.Facts)
	s.Now = s.history.nextVouching
	if round := Decide(s.Facts, &s.history).Vouching; len(round.Brokers) != 1 || round.Brokers[0].ID != 2 {
		t.Errorf("got %+v", round)
	}
}

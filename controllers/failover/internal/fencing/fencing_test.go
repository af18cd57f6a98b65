package fencing

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"koperator.dev/koperator/internal/kafka"
)

// story has the brokers 0 and 1 in one rack, and 2 in another. All have answered since their epochs were read.
type story struct {
	*testing.T
	Facts
	history History
}

func newStory(t *testing.T) *story {
	s := &story{T: t, Facts: Facts{Now: time.Unix(1_800_000_000, 0), Term: 1}}
	for id, rack := range []string{"a", "a", "b"} {
		s.Brokers = append(s.Brokers, Broker{ID: int32(id), Domain: rack, Member: kafka.Member{Epoch: 7}, Contact: kafka.Contact{Reach: kafka.Answers}})
	}
	s.want("")
	s.wait(time.Minute)
	return s
}

func (s *story) wait(d time.Duration) {
	s.Now = s.Now.Add(d)
	for i, b := range s.Brokers {
		if b.Contact.Reach == kafka.Answers {
			s.Brokers[i].Contact.AskedAt = s.Now
		}
	}
}

func (s *story) reach(id int, reach kafka.Reach) {
	s.Brokers[id].Contact.Reach, s.Brokers[id].Contact.Since = reach, s.Now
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
	for _, b := range plan.Vouch {
		got = append(got, fmt.Sprint("vouch ", b.ID))
	}
	if plan.IsVouching {
		s.history.Vouched(plan.Vouch, s.Now)
	}
	for _, why := range plan.Spared {
		_, cause, _ := strings.Cut(why, "because ")
		got = append(got, cause)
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
	s.reach(0, kafka.Refuses)
	s.want("fence 0 ProcessGone")
	s.wait(time.Minute)
	s.want("") // it has unfenced itself, so a firewall refuses us
	s.Brokers[0].Epoch++
	s.want("") // the next process has not opened its port yet
	s.reach(0, kafka.Answers)
	s.wait(time.Second)
	s.reach(0, kafka.Refuses)
	s.want("fence 0 ProcessGone")
}

func TestSilenceNeedsBothWitnesses(t *testing.T) {
	s := newStory(t)
	s.Brokers[0].FetchedAgo = time.Minute
	s.reach(0, kafka.Accepts)
	s.reach(1, kafka.Silent)
	s.Brokers[1].FetchedAgo = silence - time.Millisecond
	s.want("again in 500ms")
	s.Brokers[1].FetchedAgo = silence
	s.want("fence 1 Silent")
}

func TestABrokerThatHasStoppedIsLeftAlone(t *testing.T) {
	s := newStory(t)
	s.Brokers[0].Fenced = true
	s.reach(0, kafka.Refuses)
	s.want("")
}

func TestThePreviousPodsAddressProvesNothing(t *testing.T) {
	s := newStory(t)
	s.reach(0, kafka.Silent)
	s.wait(time.Second)
	s.Brokers[0].Epoch++
	s.Brokers[0].FetchedAgo = time.Minute
	s.want("")
}

func TestTheLastInSyncReplicaIsSpared(t *testing.T) {
	s := newStory(t)
	s.Brokers[0].LastInSync = "payments-3"
	s.reach(0, kafka.Refuses)
	s.want("it has the only in-sync replica of payments-3")
}

func TestOneRackAtATime(t *testing.T) {
	s := newStory(t)
	for id := range s.Brokers {
		s.reach(id, kafka.Refuses)
	}
	s.want("fence 0 ProcessGone; fence 1 ProcessGone; a broker in a has just been fenced")
	s.wait(oneDomainFor - time.Second)
	s.want("a broker in a has just been fenced")
	s.wait(time.Second)
	s.want("fence 2 ProcessGone")
}

func TestTheStandbyActsSecond(t *testing.T) {
	s := newStory(t)
	s.IsStandby = true
	s.reach(0, kafka.Refuses)
	s.want("again in 300ms")
	s.wait(standbyDelay)
	s.want("fence 0 ProcessGone")
}

func TestTheActiveControllerDiesWithABroker(t *testing.T) {
	s := newStory(t)
	s.reach(0, kafka.Silent)
	s.reach(1, kafka.Accepts)
	s.wait(4 * time.Second)
	s.Term++
	for id := range s.Brokers {
		s.Brokers[id].FetchedAgo = -1
	}
	s.want("again in 500ms")
	s.wait(silence)
	s.want("fence 0 Silent; again in 2s")
	s.wait(2 * time.Second)
	s.want("vouch 2; again in 4s")
	s.wait(time.Second)
	s.want("again in 3s")
}

func TestVouchingGoesOnWhileABrokerLooksForTheController(t *testing.T) {
	s := newStory(t)
	s.Term++
	s.Brokers[1].FetchedAgo, s.Brokers[2].FetchedAgo = -1, -1
	s.want("again in 4s")
	s.wait(vouchEvery)
	s.want("vouch 0; vouch 1; vouch 2; again in 4s")
	s.Brokers[1].FetchedAgo = 0
	s.wait(vouchEvery)
	s.want("vouch 1; vouch 2; again in 4s")
	for range 3 {
		s.wait(vouchEvery)
		s.want("vouch 2; again in 4s")
	}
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
	if plan := Decide(s.Facts, &s.history); len(plan.Vouch) != 1 || plan.Vouch[0].ID != 2 {
		t.Errorf("got %+v", plan)
	}
}

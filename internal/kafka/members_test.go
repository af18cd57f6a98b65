package kafka

import (
	"slices"
	"testing"
	"time"
)

func TestMembersDateAFetchByItsArrival(t *testing.T) {
	const ms = time.Millisecond
	members := NewMembers(map[int32]Member{1: {}, 2: {}, 3: {}, 4: {}}, Quorum{
		Voters: []QuorumReplica{{ID: 0}, {ID: 4, FetchedAgo: -1, CaughtUpAgo: -1}},
		Observers: []QuorumReplica{
			{ID: 1, FetchedAgo: 200 * ms, CaughtUpAgo: 690 * ms},   // dead, and its held fetch was counted again
			{ID: 2, FetchedAgo: 10 * ms, CaughtUpAgo: time.Minute}, // alive, and behind
			{ID: 3, FetchedAgo: 10 * ms, CaughtUpAgo: -1},
		},
	})
	for id, want := range map[int32]time.Duration{1: 690 * ms, 2: 510 * ms, 3: 510 * ms, 4: -1} {
		if got := members.Brokers[id].UnheardFor; got != want {
			t.Errorf("broker %d is unheard for %s, want %s", id, got, want)
		}
	}
	if !slices.Equal(members.MissingVoters, []int32{4}) {
		t.Errorf("the missing voters are %v", members.MissingVoters)
	}
}

package worker

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/backup/cursor"
	"koperator.dev/koperator/internal/backup/format"
)

func TestOnlyAConfirmedCopyReadsFromAFollower(t *testing.T) {
	const leader, local = 1, 2
	racks := map[int32]string{leader: "a", local: "b"}
	placed := kmsg.MetadataResponseTopicPartition{Leader: leader, LeaderEpoch: 5, ISR: []int32{leader, local}}
	p := &partition{Partition: cursor.Resume(format.PartitionID{}, nil, time.Now())}
	expect := func(when string, want int32) {
		t.Helper()
		if got := p.source(placed, racks, "b"); got != want {
			t.Errorf("%s: it reads from broker %d", when, got)
		}
	}
	expect("at first", leader)
	p.Seek(p.Cursors[0], 0, time.Now())
	if _, _, err := p.Accept(p.Cursors[0], cursor.Response{LeaderEpoch: 5}, 0, time.Now()); err != nil {
		t.Fatal(err)
	}
	expect("once the leader has answered", local)
	placed.LeaderEpoch++
	expect("after an election", leader)
	placed.LeaderEpoch, placed.ISR = 5, []int32{leader}
	expect("while the follower is out of sync", leader)
}

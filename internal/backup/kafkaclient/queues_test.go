package kafkaclient

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
)

func TestOnlyAQueueWithoutLagIsAtItsEnd(t *testing.T) {
	answer := kadm.DescribedShareGroupOffsets{Offsets: kadm.ShareOffsets{"jobs": {0: {StartOffset: 2}, 1: {StartOffset: 2, Lag: 1}, 2: {StartOffset: 2, Lag: -1}}}}
	offsets, err := queueOffsets(answer, func(string, int32) int64 { return 9 }, func(string) bool { return true })
	if got := fmt.Sprint(offsets[0].Offset, offsets[1].Offset, offsets[2].Offset, err); got != "9 2 2 <nil>" {
		t.Error(got)
	}
}

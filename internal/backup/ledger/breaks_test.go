package ledger_test

import (
	"testing"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/ledger"
)

func TestLastBreak(t *testing.T) {
	lived := func(topic string, from, until, records int64) format.Copy {
		return format.Copy{Stream: format.Stream{PartitionID: format.PartitionID{TopicID: topic}}, Began: from, Written: from, Used: until, To: records}
	}
	for name, c := range map[string]struct {
		gone []format.Copy
		want int64
	}{
		"nothing was deleted":      {},
		"the topics overlap":       {gone: []format.Copy{lived("a", 10, 60, 1), lived("b", 50, 110, 1)}},
		"it started over":          {[]format.Copy{lived("a", 10, 60, 1), lived("b", 10, 70, 1)}, 71},
		"and then deleted a topic": {[]format.Copy{lived("a", 10, 60, 1), lived("b", 90, 110, 1)}, 61},
		"it started over twice":    {[]format.Copy{lived("a", 10, 60, 1), lived("b", 70, 80, 0)}, 61},
		"it had no records":        {gone: []format.Copy{lived("a", 10, 60, 0)}},
	} {
		latest := &format.Checkpoint{Topics: []format.Topic{{ID: "now"}}, Progress: format.Progress{Copies: append(c.gone, lived("now", 100, 200, 0))}}
		if got := max(0, ledger.LastBreak(latest).Unix()); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestContinuesMetadata(t *testing.T) {
	// A checkpoint of commit d0b0840c has no offset.
	for stored, want := range map[int64]bool{0: false, 100: true, 101: false} {
		if got := ledger.ContinuesMetadata(&format.Checkpoint{MetadataOffset: stored}, 100); got != want {
			t.Errorf("after offset %d: got %t", stored, got)
		}
	}
}

package lag

import (
	"testing"
	"time"

	"koperator.dev/koperator/internal/kafka"
)

func TestOnlyAnAnswerWithARecordIsRecalled(t *testing.T) {
	at := time.Unix(1, 0)
	for offset, want := range map[int64]bool{4: false, 5: true, 9: true, 10: false} {
		earlier := &Log{End: 10}
		earlier.AddProbe(at, kafka.Mark{Offset: offset})
		if _, got := (&Log{Start: 5, End: 20}).Recall(earlier, at); got != want {
			t.Errorf("offset %d is recalled: %t", offset, got)
		}
	}
}

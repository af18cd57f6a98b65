package ledger_test

import (
	"testing"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/ledger"
)

func TestContinuesMetadata(t *testing.T) {
	// A checkpoint of commit d0b0840c has no offset.
	for stored, want := range map[int64]bool{0: false, 100: true, 101: false} {
		if got := ledger.ContinuesMetadata(&format.Checkpoint{MetadataOffset: stored}, 100); got != want {
			t.Errorf("after offset %d: got %t", stored, got)
		}
	}
}

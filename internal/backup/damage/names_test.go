package damage

import (
	"fmt"
	"testing"
	"time"

	"koperator.dev/koperator/internal/backup/format"
)

func TestAFileKeepsItsNameUntilASurveyHasFoundItsLoss(t *testing.T) {
	var f format.Findings
	for i := range MostNamed + 2 {
		f.Corrupt = append(f.Corrupt, format.CorruptFile{Key: fmt.Sprintf("data/%03d", i)})
	}
	f.Holes = []format.Hole{{From: 0, To: 10}}
	f = LimitNames(f, "data/000")
	if len(f.Corrupt) != MostNamed+1 || f.Corrupt[0].Key != "data/001" {
		t.Errorf("%d files are named, from %s on", len(f.Corrupt), f.Corrupt[0].Key)
	}
	if len(f.Unnamed.Ranges) != 1 {
		t.Errorf("the lost ranges are %v", f.Unnamed.Ranges)
	}
}

func TestOnlyAVerificationOfEveryFileForgetsUnnamedLosses(t *testing.T) {
	lost := format.Findings{Unnamed: format.Unnamed{Ranges: []format.Hole{{From: 0, To: 10}}}}
	complete := BeginPass(lost, time.Unix(1, 0))
	if ranges := unnamedOf(EndPass(complete, time.Unix(2, 0))).Ranges; len(ranges) != 0 {
		t.Errorf("repaired ranges stay: %v", ranges)
	}
	partial := complete
	partial.Verification.Archived = 1
	if ranges := unnamedOf(EndPass(partial, time.Unix(2, 0))).Ranges; len(ranges) != 1 {
		t.Errorf("the lost ranges are %v, although an archived file was not read", ranges)
	}
}

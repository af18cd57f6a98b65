package kafkarestore

import (
	"fmt"
	"testing"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func TestAStaleCheckpointWaitsByDefault(t *testing.T) {
	for _, c := range []struct {
		spec       string
		age        time.Duration
		hadStalled bool
		want       string
	}{
		{bucket, 59 * time.Minute, false, ""},
		{bucket, 61 * time.Minute, false, "is over an hour old"},
		{bucket, 10 * time.Minute, true, "before the backup stalled"},
		{bucket + ", maxCheckpointAgeMinutes: 120", 119 * time.Minute, true, ""},
		{bucket + ", maxCheckpointAgeMinutes: 5", 6 * time.Minute, false, "older than spec.maxCheckpointAgeMinutes"},
		{bucket + `, time: "` + earlier + `"`, 48 * time.Hour, false, ""},
	} {
		t.Run(fmt.Sprint(c.age), func(t *testing.T) {
			w := newWorld(t)
			w.proposal.Checkpoint = w.Clock.Now().Add(-c.age)
			w.proposal.HadStalled = c.hadStalled
			w.apply(c.spec)
			w.settle()
			if c.want != "" {
				w.requireStatus("AwaitingApproval False CheckpointTooOld", c.want)
				w.requireHeld()
				w.edit(func(spec *v1beta1.KafkaRestoreSpec) { spec.ApprovedPlan = w.restore().Status.Plan.ID })
				w.settle()
			}
			w.requireStatus(succeeded, "")
		})
	}
}

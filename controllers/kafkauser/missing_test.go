package kafkauser

import (
	"testing"
	"time"
)

func TestDeletedSecretIsBackWithinAMinute(t *testing.T) {
	w := newWorld(t)
	w.user("billing", scram)
	w.pass()
	for range 2 {
		next := w.pass().RequeueAfter
		if next > time.Minute {
			t.Fatalf("the next pass is in %s", next)
		}
		w.Must(w.Client.Delete(w, w.secretOf("billing")))
		w.Clock.Step(next)
		w.pass()
		if !w.authenticates("billing", w.secretOf("billing")) {
			t.Error("the new password does not work")
		}
	}
}

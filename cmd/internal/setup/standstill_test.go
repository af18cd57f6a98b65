package setup

import (
	"testing"
	"testing/synctest"
	"time"

	clocktesting "k8s.io/utils/clock/testing"
)

// A leader that is slow goes on. One that has stood still for longer than its Lease lasts does not.
func TestStandstill(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clock, lasted := clocktesting.NewFakeClock(time.Now()), time.Duration(0)
		go func() { lasted = awaitStandstill(t.Context(), clock) }()
		for _, step := range []time.Duration{time.Second, 9 * time.Second, 9 * time.Second, 20 * time.Second} {
			synctest.Wait()
			if lasted > 0 {
				t.Fatalf("it ends after a pause of %s", lasted)
			}
			clock.Step(step)
		}
		synctest.Wait()
		if lasted != 20*time.Second {
			t.Errorf("it has noticed %s of a standstill of 20s", lasted)
		}
	})
}

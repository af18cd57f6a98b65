package setup

import (
	"context"
	"os"
	"time"

	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
)

// leaseDuration is how long the other replicas wait for a leader that does not renew its Lease.
const leaseDuration = 15 * time.Second

// endAfterStandstill ends a leader that has stood still for so long that there may be another one: its machine was paused, say. Leader
// election would notice that up to ten seconds later, and meanwhile its passes would go on with old facts. Kafka cannot refuse them.
func endAfterStandstill(ctx context.Context) error {
	if lasted := awaitStandstill(ctx, clock.RealClock{}); lasted > 0 {
		ctrl.Log.Info("ending at once: this process has stood still, and may not be the leader any more", "for", lasted)
		os.Exit(1) //nolint:forbidigo // an error would let passes end in peace
	}
	return nil
}

// awaitStandstill returns how long the process has stood still; zero when ctx ends.
func awaitStandstill(ctx context.Context, c clock.Clock) time.Duration {
	for {
		before := c.Now()
		select {
		case <-ctx.Done():
			return 0
		case <-c.After(time.Second):
		}
		if lasted := c.Since(before); lasted >= leaseDuration {
			return lasted
		}
	}
}

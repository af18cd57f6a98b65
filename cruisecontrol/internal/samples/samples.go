// Package samples decides whether Cruise Control has enough fresh load samples to plan. It is pure.
package samples

import (
	"maps"
	"slices"
	"time"

	"koperator.dev/koperator/cruisecontrol/client"
	"koperator.dev/koperator/internal/reconcile"
)

// The reasons of a Problem.
const (
	Loading = "Loading"
	Stale   = "StaleLoad"
)

// maxAge is in windows. A window is finished only by a sample of the next one, which can take that window to be reported and read.
const maxAge = 3

// Facts are the input of Check.
type Facts struct {
	Now     time.Time
	Windows client.Windows
	// Window is the configured length. The distance between two windows overrules it.
	Window      time.Duration
	MinCoverage float64
	// ExecutedAt is when Cruise Control was last seen to execute a plan, which suspends sampling.
	ExecutedAt time.Time
}

// Check looks for a recent window that covers enough partitions.
func Check(f Facts) reconcile.Problem {
	ends := slices.Sorted(maps.Keys(f.Windows))
	if len(ends) >= 2 {
		f.Window = time.Duration(ends[1]-ends[0]) * time.Millisecond
	}
	for _, end := range slices.Backward(ends) {
		// Cruise Control sends a 32-bit number.
		if float32(f.Windows[end]) >= float32(f.MinCoverage) {
			return f.checkAge(time.UnixMilli(end))
		}
	}
	if len(ends) == 0 || f.Windows[ends[len(ends)-1]] == 0 {
		return reconcile.Problem{Reason: Loading, Message: "Cruise Control is still sampling the brokers' load"}
	}
	coverage := int(100 * f.Windows[ends[len(ends)-1]])
	return reconcile.Problemf(Loading, "Cruise Control has load samples for %d%% of the partitions, and needs %.4g%%", coverage, 100*f.MinCoverage)
}

func (f Facts) checkAge(end time.Time) reconcile.Problem {
	if min(f.Now.Sub(end), f.Now.Sub(f.ExecutedAt)) <= maxAge*f.Window {
		return reconcile.Problem{}
	}
	return reconcile.Problem{Reason: Stale, Message: "Cruise Control has had no complete load sample since " + end.UTC().Format(time.RFC3339) + ", so it would plan with outdated sizes"}
}

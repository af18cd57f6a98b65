package longtests

import (
	"cmp"
	"slices"
	"time"
)

const (
	defaultDuration = 20 * time.Minute
	// maxParallel is how many small clusters two cores carry.
	maxParallel = 4
)

// StalestFirst orders tests: never run, failed, skipped, and then from the oldest pass. It uses dates, because a rebase changes commits.
func (r Results) StalestFirst(tests []Test) []Test {
	return slices.SortedStableFunc(slices.Values(tests), func(a, b Test) int {
		return cmp.Or(cmp.Compare(r[a.Name].Outcome, r[b.Name].Outcome), r[a.Name].Date.Compare(r[b.Name].Date))
	})
}

// Estimate is the time to allow for a test.
func (r Results) Estimate(test Test) time.Duration {
	last := r[test.Name]
	duration := last.Duration
	if last.Outcome != Passed {
		duration = max(duration, defaultDuration) // it may have ended early
	}
	return duration * 13 / 10
}

// Next returns the first test that fits into the time left, and those that can run beside it. It is empty if none fits.
func (r Results) Next(queue []Test, left time.Duration) Batch {
	fitting := filter(queue, func(test Test) bool { return r.Estimate(test) <= left })
	if len(fitting) == 0 {
		return nil
	}
	first := fitting[0]
	if !first.IsParallel {
		return Batch{first}
	}
	batch := filter(fitting, func(test Test) bool { return test.IsParallel && test.Part == first.Part })
	return batch[:min(len(batch), maxParallel)]
}

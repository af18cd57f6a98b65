package throttle

import (
	"math"
	"strconv"
)

// A rate is the user's rate plus a whole number of steps for traffic. An operation thus recognizes each rate that it may have set without
// recording it first. The step is no round number, so a rate that someone else has chosen is very unlikely to match.

func stepOf(base int64) int64 { return base/10 + 1 }

// stepsIn returns the number of steps in a value, and whether the value derives from this base.
func stepsIn(value string, base int64) (steps int64, ok bool) {
	rate, err := strconv.ParseInt(value, 10, 64)
	return (rate - base) / stepOf(base), err == nil && rate >= base && (rate-base)%stepOf(base) == 0
}

// A rate is kept while it allows for between one and maxHeadroom times the traffic, so that noise does not change it in every pass.
const (
	headroom    = 1.1
	maxHeadroom = 1.25
)

// rate returns a property's value, given the traffic that counts against it on each broker.
func (f Facts) rate(name string, traffic map[int32]float64) string {
	var most float64
	for _, bytes := range traffic {
		most = max(most, bytes)
	}
	step := stepOf(f.Rate)
	stepsFor := func(factor float64) int64 { return int64(math.Round(factor * most / float64(step))) }
	steps, isOurs := stepsIn(f.Current[name], f.Rate)
	if !isOurs || f.Traffic != nil && (steps < stepsFor(1) || steps > stepsFor(maxHeadroom)) {
		steps = stepsFor(headroom)
	}
	return strconv.FormatInt(f.Rate+steps*step, 10)
}

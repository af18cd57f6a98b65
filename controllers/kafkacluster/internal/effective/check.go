package effective

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"koperator.dev/koperator/internal/kafka"
)

const (
	// Interval is the time between two checks of a node. It also exceeds the two minutes in which a node reloads its log levels.
	Interval = 3 * time.Minute
	// recheckAfter applies while something is reported, so that the next idle pass shows a fix.
	recheckAfter = 45 * time.Second
)

// Check is what is known about one node. It tells lasting differences from those that are about to disappear.
type Check struct {
	// spec identifies what the node is compared with, and specSince is when that was first seen.
	spec      string
	specSince time.Time
	process   string
	at        time.Time
	// foundSince has the differences of the last check, with when each was first found.
	foundSince map[Difference]time.Time
	// Reported are the differences that a user should know about.
	Reported []Difference
}

// IsDue reports whether a node's process should be asked now. It forgets what was found for another spec.
func (c *Check) IsDue(w Wanted, process string, now time.Time) bool {
	if spec := fmt.Sprint(w.Config, w.LogLevels); spec != c.spec {
		*c = Check{spec: spec, specSince: now}
	}
	if len(w.Config)+len(w.LogLevels) == 0 {
		return false
	}
	wait := Interval
	if len(c.Reported) > 0 {
		wait = recheckAfter
	}
	isRecent := !c.at.After(now) && now.Sub(c.at) < wait
	return !isRecent || process != c.process
}

// Record compares a node's answer, or notes that there was none. It reports whether Koperator's own values need to be applied again.
func (c *Check) Record(w Wanted, process string, have kafka.Settings, err error, now time.Time) (needsApply bool) {
	found := Compare(w, have)
	if err != nil {
		found = append(slices.DeleteFunc(slices.Clone(c.Reported), isOf(Unreadable)), Difference{Kind: Unreadable})
	}
	foundSince := make(map[Difference]time.Time, len(found))
	for _, d := range found {
		foundSince[d] = cmp.Or(c.foundSince[d], now)
	}
	isLasting := func(d Difference) bool {
		switch d.Kind {
		case Foreign:
			return true
		case LogLevel:
			return now.Sub(c.specSince) >= Interval
		default:
			return now.Sub(foundSince[d]) >= Interval
		}
	}
	reported := slices.DeleteFunc(slices.Clone(found), func(d Difference) bool { return !isLasting(d) })
	c.process, c.at, c.foundSince, c.Reported = process, now, foundSince, reported
	return slices.ContainsFunc(found, isOf(Unapplied))
}

func isOf(kind Kind) func(Difference) bool { return func(d Difference) bool { return d.Kind == kind } }

package lag

import (
	"slices"
	"time"

	"koperator.dev/koperator/internal/kafka"
)

// Probe is the first record that was written after a time. Its offset is the log's end if there is none.
type Probe struct {
	After time.Time
	kafka.Mark
}

// Each probe is twice as old as the last, up to about a year.
const newestProbe, oldestProbe = 4 * time.Second, (1 << 25) * time.Second

// thresholds are the percentages of a topic's retention that get a probe of their own, so that no burst can hide a record that has
// passed one. The first is that of the alert KafkaUnreadRecordsExpire.
var thresholds = []int64{75, 90, 100}

// ProbeTime is a time whose offset Kafka is asked for.
type ProbeTime struct {
	After time.Time
	// retention limits it to the topics with this retention, unless it is zero.
	retention time.Duration
}

// IsFor reports whether a topic needs the probe.
func (p ProbeTime) IsFor(t *Topic) bool {
	if p.retention == 0 {
		return true
	}
	return t.Retention != nil && t.Retention.Time == p.retention
}

// ProbeTimes starts with the latest. The times are rounded, so that successive measurements can reuse most answers: with tiered storage,
// each old one costs a broker a remote read.
func (f *Facts) ProbeTimes() (times []ProbeTime) {
	for age := newestProbe; age <= oldestProbe; age *= 2 {
		times = append(times, ProbeTime{After: f.Now.Add(-age).Truncate(age / 8)})
	}
	for retention := range f.retentions() {
		percent := retention / 100
		for _, threshold := range thresholds {
			times = append(times, ProbeTime{f.Now.Add(-time.Duration(threshold) * percent).Truncate(percent), retention})
		}
	}
	slices.SortStableFunc(times, func(a, b ProbeTime) int { return b.After.Compare(a.After) })
	return slices.DeleteFunc(times, func(p ProbeTime) bool { return p.After.UnixMilli() < 0 }) // negative timestamps are special to Kafka
}

func (f *Facts) retentions() map[time.Duration]bool {
	all := map[time.Duration]bool{}
	for _, t := range f.Topics {
		if t.Retention != nil && t.Retention.Time > 0 {
			all[t.Retention.Time] = true
		}
	}
	return all
}

// Recall returns the answer that an earlier measurement of the log got, if it still holds. That measurement can be nil.
func (l *Log) Recall(earlier *Log, after time.Time) (first kafka.Mark, isKnown bool) {
	if earlier == nil {
		return first, false
	}
	if wasRecreated := l.End < earlier.End || l.Start < earlier.Start; wasRecreated {
		return first, false
	}
	for _, p := range earlier.Probes {
		if p.After.Equal(after) {
			return p.Mark, l.Start <= p.Offset && p.Offset < earlier.End
		}
	}
	return first, false
}

// AddProbe records Kafka's answer for a time before those of earlier probes.
func (l *Log) AddProbe(after time.Time, first kafka.Mark) {
	if first.Offset < 0 || first.Offset > l.End {
		first.Offset = l.End
	}
	l.Probes = append(l.Probes, Probe{after, first})
}

// Reaches reports whether the probes go back to a record.
func (l *Log) Reaches(offset int64) bool {
	return len(l.Probes) > 0 && l.Probes[len(l.Probes)-1].Offset <= max(offset, l.Start)
}

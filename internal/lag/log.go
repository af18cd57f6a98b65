package lag

import (
	"strconv"
	"strings"
	"time"

	"koperator.dev/koperator/internal/kafka"
)

// Log is what is known of a partition's records.
type Log struct {
	kafka.Partition
	// HasBounds is false if the leader has not told Start and End.
	HasBounds  bool
	Start, End int64
	// Bytes is zero unless the topic has a size limit.
	Bytes int64
	// Probes go back in time, until one is before every commit.
	Probes []Probe
}

// Age estimates how long the first unread record has waited. It is exact if a probe has found that record. Otherwise it assumes
// steady traffic between two probes, and can be wrong by about a factor of two.
func (l *Log) Age(commit kafka.Commit, now time.Time) (age time.Duration, isKnown bool) {
	if commit.Unread(l.Start, l.End) == 0 {
		return 0, true
	}
	offset, later := max(commit.Offset, l.Start), Probe{now, kafka.Mark{Offset: l.End}}
	for _, p := range l.Probes {
		if p.Offset <= offset {
			written := time.UnixMilli(p.Timestamp)
			share := float64(offset-p.Offset) / float64(later.Offset-p.Offset)
			return max(0, now.Sub(written)-time.Duration(share*float64(later.After.Sub(written)))), true
		}
		later = p
	}
	if now.Sub(later.After) < oldestProbe { // the leader has stopped answering
		return 0, false
	}
	if later.Timestamp < 0 { // all records are older than the last probe, or have no timestamps
		return 0, false
	}
	return max(0, now.Sub(time.UnixMilli(later.Timestamp))), true // compaction has removed the record, and this is the next
}

// Expired counts the records that were deleted before a group read them.
func (l *Log) Expired(commit kafka.Commit) int64 {
	expired := l.Start - commit.Offset
	if expired <= 1 { // see Used
		return 0
	}
	return expired
}

// RetentionKeys are the properties that Retention is made of.
var RetentionKeys = []string{"cleanup.policy", "retention.ms", "retention.bytes"}

// Retention says when Kafka deletes a topic's records. Each limit is zero if there is none.
type Retention struct {
	Time  time.Duration
	Bytes int64
}

// RetentionOf reads a topic's effective properties.
func RetentionOf(config map[string]string) (r Retention) {
	if !strings.Contains(config["cleanup.policy"], "delete") {
		return r
	}
	const century = 100 * 365 * 24 * 3600 * 1000
	if ms, err := strconv.ParseInt(config["retention.ms"], 10, 64); err == nil && ms >= 0 && ms < century {
		r.Time = time.Duration(max(ms, 1)) * time.Millisecond
	}
	if bytes, err := strconv.ParseInt(config["retention.bytes"], 10, 64); err == nil && bytes >= 0 {
		r.Bytes = max(bytes, 1)
	}
	return r
}

// Used says how close the first unread record is to its deletion, which is due at 1.
func (r Retention) Used(l *Log, commit kafka.Commit, age time.Duration) (ratio float64) {
	unread := commit.Unread(l.Start, l.End)
	if unread <= 1 { // a transaction ends with a marker, which many consumers never commit
		return 0
	}
	if r.Time > 0 {
		ratio = float64(age) / float64(r.Time)
	}
	if r.Bytes > 0 {
		unreadBytes := float64(l.Bytes) * float64(unread) / float64(l.End-l.Start)
		ratio = max(ratio, unreadBytes/float64(r.Bytes))
	}
	return ratio
}

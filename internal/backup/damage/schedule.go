package damage

import (
	"math"
	"time"

	"koperator.dev/koperator/internal/backup/task"
)

// dailyRequests is what surveys may spend on listings and catalogs.
const dailyRequests = 4000

// Pause returns the time until the next survey. A small backup is checked within minutes, and any backup daily.
func Pause(cost int, interval time.Duration) time.Duration {
	const day, leastIntervals = 24 * time.Hour, 4
	// The first few requests are free, because each checkpoint costs more.
	const freeRequests = 5
	return min(max(time.Duration(cost-freeRequests)*day/dailyRequests, leastIntervals*interval), day)
}

const (
	slowestRate = 1 << 20
	// leastSize also limits the rate of requests for small files.
	leastSize = 16 << 10
)

// Pace is how fast a verification reads.
type Pace int

const (
	// Steady spreads a pass over four fifths of its period.
	Steady Pace = iota
	// Urgent is limited only by the spec.
	Urgent
	// Yielding leaves the destination and the worker's CPU to a copy that is behind.
	Yielding
)

// IsBehind reports whether a checkpoint should have followed the latest one by now.
func IsBehind(latest, now time.Time, interval time.Duration) bool {
	return now.Sub(latest) > 3*interval
}

// ReadTime returns how long a verification waits for one file.
func ReadTime(v task.Verification, pace Pace, backupSize, fileSize int64) time.Duration {
	rate := max(1.25*float64(backupSize)/v.Every.Seconds(), slowestRate)
	switch pace {
	case Urgent:
		rate = math.Inf(1)
	case Yielding:
		rate = slowestRate
	}
	if v.MaxRate > 0 {
		rate = min(rate, float64(v.MaxRate))
	}
	return time.Duration(float64(max(fileSize, leastSize)) / rate * float64(time.Second))
}

package damage

import (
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

// ReadTime returns how long a verification waits for one file, so that a backup of this size takes four fifths of the period.
func ReadTime(v task.Verification, backupSize, fileSize int64) time.Duration {
	rate := min(max(1.25*float64(backupSize)/v.Every.Seconds(), slowestRate), float64(v.MaxRate))
	return time.Duration(float64(max(fileSize, leastSize)) / rate * float64(time.Second))
}

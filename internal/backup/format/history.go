package format

import (
	"fmt"
	"time"
)

const (
	// HistoriesDir has a History for each but the first, whose files are at the destination's root.
	HistoriesDir = "histories/"
	// BreaksDir has an empty file for each checkpoint after which the cluster was found to have started over.
	BreaksDir = "breaks/"

	historyKey = HistoriesDir + "%06d.json.gz"
)

// History is the backup of one cluster. A restored cluster begins the next one, and leaves the earlier ones as they are.
type History struct {
	Version int `json:"version"`
	// Number starts at 1.
	Number int `json:"number"`
	// RestoreID identifies the restore that has filled the cluster, and RestoredFrom is the time of its checkpoint.
	RestoreID    string    `json:"restoreID"`
	RestoredFrom time.Time `json:"restoredFrom"`
}

// HistoryKey names the file that describes a history.
func HistoryKey(number int) string { return fmt.Sprintf(historyKey, number) }

// HistoryOf is the inverse of HistoryKey. It returns 0 for any other key.
func HistoryOf(key string) (number int) {
	_, _ = fmt.Sscanf(key, historyKey, &number) // the comparison finds a failure
	if HistoryKey(number) != key {
		return 0
	}
	return number
}

// HistoryDir is where a history has its owners, checkpoints and objects.
func HistoryDir(number int) string {
	if number == 1 {
		return ""
	}
	return fmt.Sprintf("history-%d/", number)
}

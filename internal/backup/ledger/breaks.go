package ledger

import (
	"slices"

	"koperator.dev/koperator/internal/backup/format"
)

// A cluster that loses all its volumes starts over under its old cluster ID. Its topics come back with new IDs, and without records.

// LostAllTopics reports whether a backup has records, and the cluster has none of the topics in its latest checkpoint.
func LostAllTopics(latest *format.Checkpoint, exists func(topicID string) bool) bool {
	hasRecords := slices.ContainsFunc(latest.Progress.Copies, func(c format.Copy) bool { return c.To > c.From })
	return hasRecords && !slices.ContainsFunc(latest.Topics, func(t format.Topic) bool { return exists(t.ID) })
}

// ContinuesMetadata tells a cluster whose topics were deleted from one that has started over with an empty metadata log.
func ContinuesMetadata(latest *format.Checkpoint, metadataOffset int64) bool {
	return latest.MetadataOffset > 0 && metadataOffset >= latest.MetadataOffset
}

package ledger

import (
	"cmp"
	"math"
	"slices"
	"time"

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

// LastBreak looks for a time in the window that no topic has survived. It returns the time of the last checkpoint with records before
// it, rounded up, or zero.
func LastBreak(latest *format.Checkpoint) time.Time {
	current := topicIDs(latest)
	unbrokenSince := int64(math.MaxInt64)
	var gone []format.Copy
	for _, c := range latest.Progress.Copies {
		if current[c.TopicID] {
			unbrokenSince = min(unbrokenSince, c.Began)
		} else if c.Used != 0 {
			gone = append(gone, c)
		}
	}
	slices.SortFunc(gone, func(a, b format.Copy) int { return cmp.Compare(b.Used, a.Used) })
	for _, c := range gone {
		// The first checkpoint's time precedes the upload of its records.
		if max(c.Used, c.Written) >= unbrokenSince {
			unbrokenSince = min(unbrokenSince, c.Began)
		} else if c.To > c.From {
			return time.Unix(c.Used+1, 0)
		}
	}
	return time.Time{}
}

// MaybeRecreated returns when the copy of a topic began, if another topic had left the backup by then, or else zero. The ledger has no
// names, so it cannot tell whether the two had the same one.
func MaybeRecreated(c *format.Checkpoint, topicID string) time.Time {
	current := topicIDs(c)
	var began, left []int64
	for _, stream := range c.Progress.Copies {
		hasLeft := !current[stream.TopicID] && stream.Used != 0
		if hasLeft {
			left = append(left, stream.Used)
		}
		if stream.TopicID == topicID {
			began = append(began, stream.Began)
		}
	}
	if len(began) == 0 || len(left) == 0 {
		return time.Time{}
	}
	since := slices.Min(began)
	if slices.Min(left) > since {
		return time.Time{}
	}
	return time.Unix(since, 0)
}

func topicIDs(c *format.Checkpoint) map[string]bool {
	ids := map[string]bool{}
	for _, t := range c.Topics {
		ids[t.ID] = true
	}
	return ids
}

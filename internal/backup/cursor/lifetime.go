package cursor

import (
	"slices"
	"strings"
	"time"

	"koperator.dev/koperator/internal/backup/format"
)

// Lifetime is the same for records that leave the backup at about the same age. Only those share an object, so that expiry can delete
// it whole instead of repacking it. A positive one stands for a range of retention.ms.
type Lifetime int

const (
	compacted Lifetime = -1 - iota
	unlimited
	limitedBySize
	// purged is for Kafka Streams, which deletes the records of its repartition topics itself.
	purged
)

// LifetimeOf classifies a topic.
func LifetimeOf(t format.Topic) Lifetime {
	const day = int64(24 * time.Hour / time.Millisecond)
	retention := t.Number(format.RetentionMs, -1)
	switch {
	case t.IsCompacted():
		return compacted
	case strings.HasSuffix(t.Name, "-repartition"):
		return purged
	case retention < 0 && t.Number(format.RetentionBytes, -1) >= 0:
		return limitedBySize
	case retention < 0:
		return unlimited
	}
	class, _ := slices.BinarySearch([]int64{day, 8 * day, 16 * day, 32 * day, 128 * day}, retention)
	return Lifetime(class + 1)
}

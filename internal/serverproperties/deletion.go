package serverproperties

import (
	"strconv"
	"strings"
)

// DecidesDeletion reports whether a property of a broker or topic affects which records Kafka deletes.
func DecidesDeletion(key string) bool {
	return strings.HasSuffix(key, "cleanup.policy") || strings.HasSuffix(key, ".compaction.lag.ms") || isRetention(key)
}

func isRetention(key string) bool { return strings.Contains("."+key, ".retention.") }

// MayDelete reports whether Kafka may delete more records once a property has another value. An unknown value is empty.
func MayDelete(key, from, to string) bool {
	if !DecidesDeletion(key) || IsSame(key, from, to) && from != "" {
		return false
	}
	before, errBefore := strconv.ParseInt(strings.TrimSpace(from), 10, 64)
	after, errAfter := strconv.ParseInt(strings.TrimSpace(to), 10, 64)
	if errBefore != nil || errAfter != nil {
		return true
	}
	const unlimited = -1
	if after == unlimited {
		return false
	}
	return before < 0 || after < before
}

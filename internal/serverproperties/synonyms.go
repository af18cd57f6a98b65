package serverproperties

import (
	"slices"
	"strings"
)

// Units returns the names of a property in each unit that Kafka has for it, the one that Kafka prefers first.
func Units(key string) []string {
	for preferred, older := range olderUnits {
		names := []string{preferred}
		for _, unit := range older {
			names = append(names, unit.key)
		}
		// The scheduler's interval is a property of its own, and only a default for the other one.
		if slices.Contains(names, key) && key != "log.flush.scheduler.interval.ms" {
			return names
		}
	}
	return []string{key}
}

// InPreferredUnit converts a value to the first of its Units.
func InPreferredUnit(key, value string) string {
	return AtStart(Units(key)[0], map[string]string{key: value})
}

// ReplacesOnListener reports whether a property with a listener's prefix takes the place of another one there. A listener's connection
// limits apply in addition to the node's.
func ReplacesOnListener(prefixed, key string) bool {
	base, isPrefixed := withoutListener(prefixed)
	return isPrefixed && base == key && !strings.HasPrefix(key, "max.connection")
}

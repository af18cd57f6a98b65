package serverproperties

import "slices"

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

// Base returns a property's name without its listener prefix.
func Base(key string) string {
	base, _ := withoutListener(key)
	return base
}

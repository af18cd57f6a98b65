package retention

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"koperator.dev/koperator/internal/serverproperties"
)

// keepingAll deletes no record that the brokers of another cluster would keep. Both cleanup policies delete, so it has none (KIP-1161).
// The default size limit is none already.
var keepingAll = map[string]string{"log.retention.ms": "-1", "log.cleanup.policy": ""}

// Unnamed returns the broker properties that an adoption must name and that a config lacks, each with the value that deletes nothing.
func Unnamed(config map[string]string) map[string]string {
	unnamed := maps.Clone(keepingAll)
	maps.DeleteFunc(unnamed, func(key, _ string) bool {
		_, _, isSet := inEffect(serverproperties.Units(key), config)
		return isSet
	})
	return unnamed
}

// Implied returns Kafka's defaults of what Unnamed finds missing, so that a manifest can name them. The time is in hours, which any
// other unit overrides.
func Implied(config map[string]string) map[string]string {
	implied := map[string]string{}
	unnamed := Unnamed(config)
	if _, lacksTime := unnamed["log.retention.ms"]; lacksTime {
		implied["log.retention.hours"] = "168"
	}
	if _, lacksPolicy := unnamed["log.cleanup.policy"]; lacksPolicy {
		implied["log.cleanup.policy"] = "delete"
	}
	return implied
}

// AdoptionAdvice asks for the properties that Unnamed has returned.
func AdoptionAdvice(unnamed map[string]string) string {
	keys := slices.Sorted(maps.Keys(unnamed))
	var defaults []string
	for _, key := range keys {
		defaults = append(defaults, line(key, serverproperties.AtStart(key, nil)))
	}
	return fmt.Sprintf("copy %s from the previous cluster to spec.config: until then, old records pile up, and the adoption cannot be finalized. "+
		"If that cluster had Kafka's defaults, which delete records after seven days, write %s",
		strings.Join(keys, " and "), strings.Join(defaults, " and "))
}

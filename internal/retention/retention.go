// Package retention decides whether a change of broker or topic properties lets Kafka delete more than before, and which previous values
// must therefore stay in effect. It is pure.
//
// Only a value that a spec names may delete more. One that takes over because a line is gone may not.
package retention

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"koperator.dev/koperator/internal/serverproperties"
)

// setting is one thing that decides what Kafka deletes. message.timestamp.type is none, because it changes no record that is stored.
type setting struct {
	// topic is the topic property; empty if there is none.
	topic string
	// broker are the broker properties, the one that Kafka prefers first.
	broker []string
	// byDefault is the value of the first broker property if no config sets it.
	byDefault string
	// deletesOnlyCopies: Kafka deletes a local segment only when tiered storage has it.
	deletesOnlyCopies bool
}

const (
	cleanupPolicy = "cleanup.policy"
	// followsRetention is the local retention that equals the whole retention.
	followsRetention = "-2"
)

var settings = []setting{
	{topic: "retention.ms", broker: serverproperties.Units("log.retention.ms"), byDefault: "604800000"},
	{topic: "retention.bytes", broker: []string{"log.retention.bytes"}, byDefault: "-1"},
	{topic: cleanupPolicy, broker: []string{"log.cleanup.policy"}, byDefault: "delete"},
	{topic: "delete.retention.ms", broker: []string{"log.cleaner.delete.retention.ms"}, byDefault: "86400000"},
	{topic: "min.compaction.lag.ms", broker: []string{"log.cleaner.min.compaction.lag.ms"}, byDefault: "0"},
	{topic: "max.compaction.lag.ms", broker: []string{"log.cleaner.max.compaction.lag.ms"}, byDefault: "9223372036854775807"},
	{topic: "local.retention.ms", broker: []string{"log.local.retention.ms"}, byDefault: followsRetention, deletesOnlyCopies: true},
	{topic: "local.retention.bytes", broker: []string{"log.local.retention.bytes"}, byDefault: followsRetention, deletesOnlyCopies: true},
	{broker: []string{"offsets.retention.minutes"}, byDefault: "525600"}, // Koperator's default; Kafka's is a week
}

func settingOf(key string) (setting, bool) {
	for _, s := range settings {
		if slices.Contains(Topic.names(s), key) || slices.Contains(s.broker, key) {
			return s, true
		}
	}
	return setting{}, false
}

// DecidesDeletion reports whether a property of a broker or topic affects what Kafka deletes.
func DecidesDeletion(key string) bool {
	_, decides := settingOf(key)
	return decides
}

// BrokerProperty returns the broker property that a topic falls back to; empty if the topic property does not decide deletion.
func BrokerProperty(topicKey string) string {
	s, decides := settingOf(topicKey)
	if !decides {
		return ""
	}
	return s.broker[0]
}

// MayDelete reports whether Kafka may delete more once a property has another value. An unknown value is empty.
func MayDelete(key, from, to string) bool {
	s, decides := settingOf(key)
	if !decides {
		return false
	}
	return to == "" || s.deletesMore(from, to)
}

func (s setting) deletesMore(from, to string) bool {
	if s.topic == cleanupPolicy {
		before := policies(from)
		return slices.ContainsFunc(policies(to), func(policy string) bool { return !slices.Contains(before, policy) })
	}
	before, isBeforeKnown := limit(from)
	after, isAfterKnown := limit(to)
	return !isBeforeKnown || !isAfterKnown || after < before
}

func policies(list string) []string { return strings.Fields(strings.ReplaceAll(list, ",", " ")) }

// limit parses a time or a size. A negative one sets no limit of its own.
func limit(value string) (int64, bool) {
	number, err := strconv.ParseInt(strings.TrimSpace(value), 10, 64)
	if number < 0 {
		return math.MaxInt64, err == nil
	}
	return number, err == nil
}

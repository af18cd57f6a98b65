package retention

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"koperator.dev/koperator/internal/serverproperties"
)

// Scope says whose properties a config has. Kafka names the same setting differently for brokers and topics.
type Scope int

// The scopes.
const (
	Broker Scope = iota
	Topic
)

// names returns a setting's properties in this scope, the one that Kafka prefers first.
func (scope Scope) names(s setting) []string {
	if scope == Broker {
		return s.broker
	}
	if s.topic == "" {
		return nil
	}
	return []string{s.topic}
}

// Kept returns the properties of previous that must stay in effect, because the spec no longer names them, and the value that would take
// over may delete more.
//
// previous is what was in effect at this level, including what Kept returned last time, and named is the level's config in the spec.
// inherited has the broker properties that apply where the level sets nothing. The defaults apply where it has none either.
func (scope Scope) Kept(previous, named, inherited map[string]string) map[string]string {
	kept := map[string]string{}
	for _, s := range settings {
		names := scope.names(s)
		key, before, wasSet := inEffect(names, previous)
		if !wasSet || s.deletesOnlyCopies {
			continue
		}
		if isNamed(key, names, previous, named) {
			continue
		}
		if s.deletesMore(before, scope.successor(s, named, inherited)) {
			kept[key] = previous[key]
		}
	}
	return kept
}

// InEffect returns the lines of a config that decide deletion, without those that another unit overrides.
func (scope Scope) InEffect(config map[string]string) map[string]string {
	lines := map[string]string{}
	for _, s := range settings {
		if key, _, isSet := inEffect(scope.names(s), config); isSet {
			lines[key] = config[key]
		}
	}
	return lines
}

// inEffect returns the first of a setting's names that a config has, and its value in the unit of the first name.
func inEffect(names []string, config map[string]string) (key, value string, isSet bool) {
	for _, name := range names {
		if written, has := config[name]; has {
			return name, serverproperties.InPreferredUnit(name, strings.TrimSpace(written)), true
		}
	}
	return "", "", false
}

// isNamed reports whether the spec chooses a setting that was in effect under key. An unchanged line in another unit does not: key used to
// override it.
func isNamed(key string, names []string, previous, named map[string]string) bool {
	successor, _, isSet := inEffect(names, named)
	if !isSet {
		return false
	}
	return successor == key || previous[successor] != named[successor]
}

func (scope Scope) successor(s setting, named, inherited map[string]string) string {
	if _, value, isSet := inEffect(scope.names(s), named); isSet {
		return value
	}
	if _, value, isSet := inEffect(s.broker, inherited); isSet {
		return value
	}
	return s.byDefault
}

// Advice asks for explicit values in place of kept ones. field is where they belong, such as spec.config. The lines that it quotes delete
// nothing new.
func Advice(kept map[string]string, field string) string {
	var lines []string
	for _, key := range slices.Sorted(maps.Keys(kept)) {
		lines = append(lines, line(key, kept[key]))
	}
	if len(lines) == 1 {
		return fmt.Sprintf("add %s to %s, or the value that you want. It stays in effect until then, because Kafka could delete more without it", lines[0], field)
	}
	return fmt.Sprintf("add %s to %s, or the values that you want. They stay in effect until then, because Kafka could delete more without them",
		strings.Join(lines, " and "), field)
}

func line(key, value string) string { return fmt.Sprintf("%s: %q", key, value) }

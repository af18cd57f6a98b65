// Package effective compares a node's spec with the configuration that is in effect in Kafka. It is pure.
//
// Kafka takes a property from the first level that has it: the node's dynamic configuration, the cluster-wide one, server.properties, and
// the default. It also prefers log.retention.ms to log.retention.hours, and a listener's value to the node's. So a value that was set with
// Kafka's tools can override the spec although Kafka has accepted everything that Koperator wrote.
package effective

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/retention"
	"koperator.dev/koperator/internal/serverproperties"
)

// Wanted is what the spec asks of one node.
type Wanted struct {
	Config, LogLevels map[string]string
	// Managed are the properties that Koperator sets and deletes, at each dynamic level.
	Managed map[kafka.Source][]string
}

// Kind says why a value differs from the spec.
type Kind int

// The kinds of differences, the most urgent first.
const (
	// Foreign is a dynamic value that is not Koperator's. It stays until a user deletes it.
	Foreign Kind = iota
	// Unapplied is a value that Koperator should have replaced.
	Unapplied
	// Unreadable stands for all values of a node that does not answer.
	Unreadable
	// LogLevel is the level of a logger.
	LogLevel
)

// Difference is a value in effect that the spec does not have.
type Difference struct {
	Kind Kind
	// Key and Want are from the spec.
	Key, Want string
	// Name and Value are in effect. Name is Key, or a synonym that Kafka prefers.
	Name, Value string
	Source      kafka.Source
	// KeepsRecords means that Kafka may delete records once the value is gone.
	KeepsRecords bool
}

// Compare returns the differences, in a stable order. Properties and loggers that the spec lacks are free for other tools.
func Compare(w Wanted, have kafka.Settings) (found []Difference) {
	for _, key := range slices.Sorted(maps.Keys(w.Config)) {
		for _, name := range w.deciding(key, have.Properties) {
			if d, differs := w.compare(key, name, have.Properties[name]); differs {
				found = append(found, d)
			}
		}
	}
	for _, logger := range slices.Sorted(maps.Keys(w.LogLevels)) {
		if level, isKnown := have.LogLevels[logger]; isKnown && level != w.LogLevels[logger] {
			found = append(found, Difference{Kind: LogLevel, Key: logger, Want: w.LogLevels[logger], Name: logger, Value: level})
		}
	}
	return found
}

// deciding returns the names under which Kafka has the values that count for a property of the spec.
func (w Wanted) deciding(key string, have map[string]kafka.Setting) (names []string) {
	units := serverproperties.Units(key)
	if preferred := units[slices.IndexFunc(units, w.has)]; preferred != key {
		return nil // the spec contradicts itself, which SpecAccepted reports
	}
	if at := slices.IndexFunc(units, func(name string) bool { _, isSet := have[name]; return isSet }); at >= 0 {
		names = append(names, units[at])
	}
	for name, setting := range have {
		if isDynamic(setting) && !w.has(name) && serverproperties.ReplacesOnListener(name, key) {
			names = append(names, name)
		}
	}
	if other := otherLimit[units[0]]; w.isForeignLimit(other, have[other]) {
		names = append(names, other)
	}
	slices.Sort(names)
	return names
}

// otherLimit pairs the two retention limits. Kafka deletes records at whichever it reaches first.
var otherLimit = map[string]string{"log.retention.ms": "log.retention.bytes", "log.retention.bytes": "log.retention.ms"}

// isForeignLimit reports whether another tool has set a retention limit that the spec has in no unit.
func (w Wanted) isForeignLimit(name string, have kafka.Setting) bool {
	isUnlimited := strings.HasPrefix(have.Value, "-")
	return w.isForeign(name, have) && !isUnlimited && !slices.ContainsFunc(serverproperties.Units(name), w.has)
}

func (w Wanted) isForeign(name string, have kafka.Setting) bool {
	return isDynamic(have) && !slices.Contains(w.Managed[have.Source], name)
}

// isOtherLimit reports whether the value in effect is the retention limit that the spec lacks.
func (d Difference) isOtherLimit() bool {
	return d.Name == otherLimit[serverproperties.Units(d.Key)[0]]
}

func (w Wanted) has(key string) bool { _, isSet := w.Config[key]; return isSet }

func isDynamic(s kafka.Setting) bool { return s.Source >= kafka.FromCluster }

func (w Wanted) compare(key, name string, have kafka.Setting) (d Difference, differs bool) {
	want := w.Config[key]
	if serverproperties.IsSame(name, serverproperties.InPreferredUnit(key, want), serverproperties.InPreferredUnit(name, have.Value)) {
		return d, false
	}
	d = Difference{Kind: Unapplied, Key: key, Want: want, Name: name, Value: have.Value, Source: have.Source}
	if w.isForeign(name, have) {
		next := serverproperties.InPreferredUnit(have.Next.Name, have.Next.Value)
		d.Kind, d.KeepsRecords = Foreign, retention.MayDelete(name, have.Value, cmp.Or(w.dynamicValue(name), next))
		return d, true
	}
	// Any other property awaits a restart, which the status reports anyway.
	isComparable := have.Value != kafka.Hidden && !strings.Contains(want, "${")
	return d, isComparable && serverproperties.IsLive(key)
}

// dynamicValue returns the spec's value of a property that Koperator applies at once, even if the node does not show it yet.
func (w Wanted) dynamicValue(key string) string {
	if !serverproperties.IsLive(key) {
		return ""
	}
	return w.Config[key]
}

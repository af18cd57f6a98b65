package kafkacluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/liveconfig"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/properties"
	"koperator.dev/koperator/internal/serverproperties"
)

// Some values are wrong only together with others, and only Kafka can tell. While it runs, it refuses them. At a start, it ends.

// annotationRefused on a node's ConfigMap lists the live properties of its spec that Kafka has refused. Its file keeps their former values.
const annotationRefused = "kafka.koperator.dev/refused-config"

// refusedError means that Kafka has refused some values, and accepted all others.
type refusedError struct{ error }

// refusedValue is an entry of that annotation.
func refusedValue(key, value string) string { return fmt.Sprintf("%q=%q;", key, value) }

// noteRefused keeps what Kafka has refused for the time when a Pod is gone, also for nodes that were not asked. A node whose note changes
// does not count as told: its file follows in the next pass.
func (s *scope) noteRefused(ctx context.Context, told map[int32]bool) error {
	var failures []error
	for _, m := range s.members {
		if m.config == nil || m.wanted == nil || len(s.refusedValues) == 0 && !m.hasRefused() {
			continue
		}
		note, own := "", union(sortedKeys(m.overrides()), m.departed)
		for _, c := range m.liveChanges() {
			isTold := told[kafka.ClusterWide] && (told[m.id] || !slices.Contains(own, c.Key))
			if value := refusedValue(c.Key, c.Want); slices.Contains(s.refusedValues, value) || !isTold && m.isRefused(c) {
				note += value
			}
		}
		if note != m.config.Annotations[annotationRefused] {
			failures = append(failures, s.annotate(ctx, m.config, annotationRefused, note))
			delete(told, m.id)
		}
	}
	return errors.Join(failures...)
}

func (m *member) hasRefused() bool {
	return m.config != nil && m.config.Annotations[annotationRefused] != ""
}

func (m *member) isRefused(c serverproperties.Change) bool {
	return strings.Contains(m.config.Annotations[annotationRefused], refusedValue(c.Key, c.Want))
}

// refusedChanges include those that must not take effect without a refused one.
func (m *member) refusedChanges() []serverproperties.Change {
	if !m.hasRefused() {
		return nil
	}
	changes := m.liveChanges()
	var keys, refused, stay []string
	for _, c := range changes {
		if keys = append(keys, c.Key); m.isRefused(c) {
			refused = append(refused, c.Key)
		}
	}
	for _, group := range liveconfig.Inseparable(keys) {
		if slices.ContainsFunc(group, func(key string) bool { return slices.Contains(refused, key) }) {
			stay = append(stay, group...)
		}
	}
	return slices.DeleteFunc(changes, func(c serverproperties.Change) bool { return !slices.Contains(stay, c.Key) })
}

// withoutRefused is the next file of a node, in which refused properties are as in the present one.
func (m *member) withoutRefused(config []properties.Property) []properties.Property {
	if !m.hasRefused() {
		return config
	}
	present, _ := properties.Parse(m.config.Data[desired.PropertiesKey]) // without it, there are no changes
	for _, c := range m.refusedChanges() {
		config = slices.DeleteFunc(slices.Clone(config), func(p properties.Property) bool { return p.Key == c.Key })
		// A retention may have been in hours, which the next file lacks.
		if _, isSet := present[c.Key]; isSet || c.Have != serverproperties.AtStart(c.Key, properties.Values(config)) {
			config = append(config, properties.Property{Key: c.Key, Value: c.Have, Origin: "an earlier spec, because Kafka has refused the new value"})
		}
	}
	return config
}

// Package liveconfig computes changes to Kafka's dynamic configuration. At each level, which is a node ID or
// kafka.ClusterWide, it sets the values that differ, and removes only the keys that a Record lists as Koperator's.
package liveconfig

import (
	"maps"
	"slices"

	"koperator.dev/koperator/internal/retention"
	"koperator.dev/koperator/internal/serverproperties"
)

// CleanupPolicy chooses whether retention or compaction deletes records.
const CleanupPolicy = "log.cleanup.policy"

// Change is what to set and what to remove at one level.
type Change struct {
	Set    map[string]string
	Remove []string
}

// Diff compares what is set with what is wanted. Only owned keys are removed.
func Diff(current, wanted map[string]string, owned []string) Change {
	change := Change{Set: map[string]string{}}
	for key, value := range wanted {
		if have, isSet := current[key]; !isSet || !serverproperties.IsSame(key, have, value) {
			change.Set[key] = value
		}
	}
	for _, key := range owned {
		_, isWanted := wanted[key]
		if _, isSet := current[key]; isSet && !isWanted {
			change.Remove = append(change.Remove, key)
		}
	}
	return change
}

// Keys are those that are set or removed, sorted.
func (c Change) Keys() []string {
	keys := slices.AppendSeq(slices.Clone(c.Remove), maps.Keys(c.Set))
	slices.Sort(keys)
	return keys
}

// Only is the part of a change that is about some keys.
func (c Change) Only(keys []string) Change {
	part := Change{Set: map[string]string{}}
	for _, key := range keys {
		if value, isSet := c.Set[key]; isSet {
			part.Set[key] = value
		} else if slices.Contains(c.Remove, key) {
			part.Remove = append(part.Remove, key)
		}
	}
	return part
}

// Inseparable groups the keys that must take effect together. A new cleanup policy with the previous retention or
// compaction lag, or vice versa, can delete records that both specs would keep.
func Inseparable(keys []string) [][]string {
	if !slices.Contains(keys, CleanupPolicy) {
		return slices.Collect(slices.Chunk(keys, 1))
	}
	groups := [][]string{nil}
	for _, key := range keys {
		if retention.DecidesDeletion(key) {
			groups[0] = append(groups[0], key)
		} else {
			groups = append(groups, []string{key})
		}
	}
	return groups
}

package liveconfig

import (
	"slices"
	"strconv"
	"strings"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/retention"
)

// Record lists the keys that Koperator owns at each level. It is stored before Kafka is updated, so a crash cannot
// orphan a key. A removed node's keys stay listed, because Kafka keeps their values and would apply them to a new node
// with the same ID.
type Record struct {
	// pending are the owned keys of nodes that Kafka has never been seen to accept.
	owned, pending map[int32][]string
	// applied are the properties that decide deletion, as KEY=VALUE, that Kafka has last accepted from Koperator.
	applied map[int32][]string
}

const (
	clusterLevel  = "cluster"
	nodePrefix    = "node-"
	pendingSuffix = ".pending"
	appliedSuffix = ".applied"
)

// ReadRecord is the reverse of Data. It ignores entries that it does not know.
func ReadRecord(data map[string]string) Record {
	r := Record{map[int32][]string{}, map[int32][]string{}, map[int32][]string{}}
	for suffix, levels := range r.bySuffix() {
		for name, keys := range data {
			name, hasSuffix := strings.CutSuffix(name, suffix)
			if level, ok := parseLevel(name); ok && hasSuffix {
				levels[level] = strings.Fields(keys)
			}
		}
	}
	return r
}

// Data is the record as the data of a ConfigMap.
func (r Record) Data() map[string]string {
	data := map[string]string{}
	for suffix, levels := range r.bySuffix() {
		for level, keys := range levels {
			if len(keys) > 0 {
				data[levelName(level)+suffix] = strings.Join(slices.Sorted(slices.Values(keys)), "\n")
			}
		}
	}
	return data
}

func (r Record) bySuffix() map[string]map[int32][]string {
	return map[string]map[int32][]string{"": r.owned, pendingSuffix: r.pending, appliedSuffix: r.applied}
}

// Owned are the keys that are ours at a level.
func (r Record) Owned(level int32) []string { return r.owned[level] }

// IsSet tells whether Kafka has accepted a value of ours for a node.
func (r Record) IsSet(id int32, key string) bool {
	return slices.Contains(r.owned[id], key) && !slices.Contains(r.pending[id], key)
}

// Own records a key that is about to be set.
func (r Record) Own(level int32, key string) {
	if slices.Contains(r.owned[level], key) {
		return
	}
	r.owned[level] = append(r.owned[level], key)
	slices.Sort(r.owned[level])
	if level != kafka.ClusterWide {
		r.pending[level] = append(r.pending[level], key)
	}
}

// Confirm records the keys whose values Kafka has accepted.
func (r Record) Confirm(level int32, isAccepted func(key string) bool) {
	r.pending[level] = slices.DeleteFunc(r.pending[level], isAccepted)
}

// Settle records that a level has converged, and drops the removed keys.
func (r Record) Settle(level int32, isGone func(key string) bool) {
	r.owned[level], r.pending[level] = slices.DeleteFunc(r.owned[level], isGone), nil
}

// WasApplied reports whether Kafka has had this value of a property that decides deletion. If it has another one now, that is not Koperator's.
func (r Record) WasApplied(level int32, key, value string) bool {
	return slices.Contains(r.applied[level], appliedEntry(key, value))
}

// Applied returns the properties that decide deletion, as Kafka has last accepted them.
func (r Record) Applied(level int32) map[string]string {
	values := map[string]string{}
	for _, entry := range r.applied[level] {
		key, value, _ := strings.Cut(entry, "=")
		values[key] = value
	}
	return values
}

// NoteApplied records the wanted values that Kafka has accepted. Those that are held keep their entry.
func (r Record) NoteApplied(level int32, wanted map[string]string, held []string) {
	var entries []string
	for key, value := range wanted {
		isApplied := !slices.Contains(held, key) || r.WasApplied(level, key, value)
		if retention.DecidesDeletion(key) && isApplied {
			entries = append(entries, appliedEntry(key, value))
		}
	}
	r.applied[level] = entries
}

func appliedEntry(key, value string) string {
	return key + "=" + strings.Join(strings.Fields(value), "")
}

func levelName(level int32) string {
	if level == kafka.ClusterWide {
		return clusterLevel
	}
	return nodePrefix + strconv.Itoa(int(level))
}

func parseLevel(name string) (int32, bool) {
	if name == clusterLevel {
		return kafka.ClusterWide, true
	}
	id, err := strconv.ParseInt(strings.TrimPrefix(name, nodePrefix), 10, 32)
	return int32(id), err == nil
}

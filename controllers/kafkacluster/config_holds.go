package kafkacluster

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/liveconfig"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/properties"
	"koperator.dev/koperator/internal/serverproperties"
)

// configHold says why a property must not change now.
type configHold struct{ reason, until string }

// holdBack takes out of a change what would do harm now, with all that is inseparable from it.
func (s *scope) holdBack(level int32, change liveconfig.Change) (rest liveconfig.Change, held []string) {
	var free []string
	for _, keys := range liveconfig.Inseparable(change.Keys()) {
		hold := s.findHold(level, change.Only(keys))
		if hold == nil {
			free = append(free, keys...)
			continue
		}
		held = append(held, keys...)
		s.wait(s.member(level), actionConfigure, hold.reason, "%s stays as it is for %s until %s", strings.Join(keys, " with "), s.levelTitle(level), hold.until)
	}
	return change.Only(free), held
}

func (s *scope) findHold(level int32, change liveconfig.Change) *configHold {
	for _, key := range change.Keys() {
		if hold := cmp.Or(s.holdForOwnValue(level, key, change.Set[key]), s.holdForCleaner(level, key), s.holdForEligible(key)); hold != nil {
			return hold
		}
	}
	return nil
}

// holdForOwnValue holds what a node would get in place of its own value. A value for the whole cluster beats the node's file, without
// one it falls back to what it was started with, and a shorter retention deletes data.
func (s *scope) holdForOwnValue(level int32, key, value string) *configHold {
	m := s.untold[key]
	if level == kafka.ClusterWide && key == liveconfig.CleanupPolicy {
		m = cmp.Or(m, s.mayLackOwnRetention())
	}
	if level != kafka.ClusterWide || m == nil || key == uncleanElection && value == "false" { // that loses no data, and waiting could
		return nil
	}
	return &configHold{"NodeNotConfigured", m.title() + " has its own value or is gone: it would run with a wrong one. A node gets its values when it serves, is not paused, and its spec is accepted"}
}

// mayLackOwnRetention is a broker that should have a retention or a compaction lag of its own, and may not have it yet; nil if there is none.
func (s *scope) mayLackOwnRetention() *member {
	for _, m := range s.members {
		for key := range m.overrides() {
			if m.broker && liveconfig.DecidesDeletion(key) && (s.untold[key] == m || slices.Contains(s.unconfigured, m.title()) || m.problem != "" || m.pod == nil) {
				return m
			}
		}
	}
	return nil
}

// findUntold finds the properties of which a node needs a value of its own that Kafka may not have, each with one such node.
func (s *scope) findUntold(record liveconfig.Record) map[string]*member {
	untold := map[string]*member{}
	for _, m := range slices.Backward(s.members) {
		for _, key := range union(sortedKeys(m.overrides()), m.departed) {
			if !record.IsSet(m.id, key) && m.takesOwnValues() {
				untold[key] = m
			}
		}
	}
	return untold
}

// holdForCleaner holds properties of the log cleaner with which a broker would not start again in its Pod. They change at once, and the
// heap only with the next Pod.
func (s *scope) holdForCleaner(level int32, key string) *configHold {
	if !strings.HasPrefix(key, "log.cleaner.") {
		return nil
	}
	for _, m := range s.membersAt(level, key) {
		if why := serverproperties.CleanerProblem(key, properties.Values(m.node.Config), m.heapToFit()); why != "" && m.broker {
			return &configHold{codeWouldNotStart, m.title() + " has a Pod that can start with it, or is gone: " + why}
		}
	}
	return nil
}

const codeWouldNotStart = "WouldNotStart"

// heapToFit is the smallest heap that a node may start with, in bytes. That of an accepted spec has been checked already.
func (m *member) heapToFit() int64 {
	heap := int64(math.MaxInt64)
	if m.problem != "" {
		heap = m.node.Heap.Value()
	}
	if last := m.lastPod(); last != nil {
		heap = min(heap, desired.MaxHeap(desired.HeapOf(last)))
	}
	return heap
}

// holdForEligible holds min.insync.replicas while a partition waits for an eligible leader replica (KIP-966).
func (s *scope) holdForEligible(key string) *configHold {
	if key != kafka.MinInSyncReplicas {
		return nil
	}
	at := slices.IndexFunc(s.kafkaCluster.Partitions, kafka.Partition.AwaitsEligible)
	if at < 0 {
		return nil
	}
	p := &s.kafkaCluster.Partitions[at]
	return &configHold{"NoLeader", fmt.Sprintf("%s-%d has a leader: Kafka would forget which replica has all of its records. Either %s, set the property on other topics, or delete the topic",
		p.Topic, p.Partition, p.HowToLead())}
}

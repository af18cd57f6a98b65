package kafkacluster

import (
	"context"
	"errors"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/liveconfig"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/properties"
	"koperator.dev/koperator/internal/serverproperties"
)

// Live properties are changed through Kafka, for the whole cluster or for one node. Only our own keys are altered, so what
// others set there (Cruise Control's throttles, say) stays.
//
// They stand in server.properties too. A node needs some of them before it can ask Kafka for anything, and a broker
// ignores all its dynamic properties if one of them does not fit its file. So the file of a running node follows each
// change that Kafka has accepted: it says what the node runs with.
//
// Numbers of threads are always set for each node. Kafka at most doubles or halves them at once, also when a node starts: from
// what its last snapshot or its file says to what is set now. After a larger step the node ignores all dynamic properties
// (measured with 4.3.1). Only for a value of its own does it show the number in force, from which the steps then begin again.

// changeConfig changes the live properties that differ from the spec.
func (s *scope) changeConfig(ctx context.Context) error {
	isPossible := s.kafkaCluster != nil && !s.cluster.Spec.Paused
	s.findUnconfigured(isPossible)
	if !isPossible {
		return nil
	}
	record := s.recordedKeys()
	for _, m := range s.members {
		m.departed = m.allDeparted(record)
	}
	wanted := s.wantedConfig(record.Owned(kafka.ClusterWide))
	if err := s.ownKeys(ctx, record, wanted); err != nil {
		return err
	}
	var failures []error
	told := s.toldByFile(record)
	maps.DeleteFunc(wanted, func(level int32, _ map[string]string) bool { return told[level] })
	// Nodes come first: a node has its own value of a property before that of the whole cluster changes or is gone.
	for _, level := range slices.Backward(slices.Sorted(maps.Keys(wanted))) {
		if level == kafka.ClusterWide {
			s.untold = s.findUntold(record)
		}
		err := s.changeLevel(ctx, level, wanted[level], record)
		if errors.Is(err, errSpecChanged) { // that starts another pass, and no file may get the old values
			return errors.Join(append(failures, s.recordKeys(ctx, record))...)
		}
		failures, told[level] = append(failures, err), err == nil || errors.As(err, &refusedError{})
	}
	return errors.Join(append(failures, s.noteRefused(ctx, told), s.updateFiles(ctx, told), s.recordKeys(ctx, record))...)
}

// ownKeys records the keys that are about to be set.
func (s *scope) ownKeys(ctx context.Context, record liveconfig.Record, wanted map[int32]map[string]string) error {
	for level, config := range wanted {
		for key := range config {
			record.Own(level, key)
		}
	}
	for _, m := range s.members {
		if m.mayBeCordoned() { // somebody may have deleted the record
			record.Own(m.id, cordonedLogDirs)
		}
	}
	return s.recordKeys(ctx, record)
}

// changeLevel configures a node or the whole cluster, and notes in the record how far it got.
func (s *scope) changeLevel(ctx context.Context, level int32, wanted map[string]string, record liveconfig.Record) error {
	owned, m := record.Owned(level), s.member(level)
	isKnown := m == nil || m.hasKnownFile()
	if !isKnown {
		owned = []string{cordonedLogDirs} // nobody knows what the node was started with: the rest stays as it is
	}
	isWanted := func(key string) bool { _, ok := wanted[key]; return ok }
	held, err := s.setConfig(ctx, level, wanted, owned)
	if err == nil {
		record.Confirm(level, func(key string) bool { return isWanted(key) && !slices.Contains(held, key) })
	}
	if err != nil || len(held) > 0 || len(s.steps[level]) > 0 {
		s.unconfigured = append(s.unconfigured, s.levelTitle(level))
	} else if isKnown {
		// A cordon stays ours: the request of a former leader can set it later.
		record.Settle(level, func(key string) bool { return !isWanted(key) && key != cordonedLogDirs })
	}
	return err
}

// findUnconfigured finds the nodes that lack a live property of the spec, and cannot get it now.
func (s *scope) findUnconfigured(isPossible bool) {
	for _, m := range s.members {
		waits := !isPossible || !m.canBeConfigured()
		if waits && m.pod != nil && m.wanted != nil && !m.leaving() && len(m.liveChanges()) > 0 {
			s.unconfigured = append(s.unconfigured, m.title())
		}
	}
}

// allDeparted finds the live properties that have left the spec while a node runs with them. Its file lists them, but the file of a
// node that waits for a restart lacks what was set since.
func (m *member) allDeparted(record liveconfig.Record) []string {
	switch {
	case m.config == nil:
		return nil
	case m.wanted == nil || m.leaving():
		return desired.DepartedProperties(m.config.Data, m.node)
	case m.difference == "":
		return m.departed
	}
	next := properties.Values(m.wanted.properties)
	return union(m.departed, slices.DeleteFunc(union(record.Owned(kafka.ClusterWide), record.Owned(m.id)), func(key string) bool {
		_, stays := next[key]
		return stays || !serverproperties.CanDepart(key) || m.valueInFile(key) == serverproperties.AtStart(key, next)
	}))
}

// toldByFile are the nodes that have no values of their own, or only their file to learn them from.
func (s *scope) toldByFile(record liveconfig.Record) map[int32]bool {
	told := make(map[int32]bool, len(s.members))
	for _, m := range s.members {
		hasNone := len(record.Owned(m.id)) == 0 && m.hasKnownFile()
		if m.canBeConfigured() && (hasNone || !m.takesOwnValues()) {
			told[m.id] = true
		}
	}
	return told
}

// wantedConfig is what should be set in Kafka for the cluster and for every node that can be configured now. A node that
// starts is not among them, even if Kafka has not noticed that it was away: the ConfigMap in the cache can be that of its
// last Pod.
func (s *scope) wantedConfig(ownedOfCluster []string) map[int32]map[string]string {
	wanted := map[int32]map[string]string{}
	if clusterWide, err := s.clusterConfig(ownedOfCluster); err == nil {
		wanted[kafka.ClusterWide] = clusterWide
	}
	for _, m := range s.members {
		if !m.canBeConfigured() || !m.takesOwnValues() {
			continue
		}
		config := m.ownLiveConfig()
		maps.Copy(config, m.departedConfig())
		m.uncordonable = !m.leaving() && s.needsOwnRetention(config, ownedOfCluster)
		m.addCordon(config)
		wanted[m.id] = config
	}
	return wanted
}

// hasKnownFile tells whether the spec and the ConfigMap say what a node was started with.
func (m *member) hasKnownFile() bool { return !m.leaving() && m.config != nil }

func (m *member) canBeConfigured() bool { return m.problem == "" && !m.node.Paused && m.state.Serves() }

// takesOwnValues is false for a mere controller before Kafka 4.3 (KAFKA-18928). It reads its values and its certificate
// when it starts again.
func (m *member) takesOwnValues() bool {
	return m.broker || m.pod == nil || m.runsAtLeast(configuresControllers)
}

// clusterConfig are the live properties of the whole cluster. If spec.config cannot be used, nothing of it is.
//
// A property that leaves spec.config is removed, but for min.insync.replicas: Kafka refuses that (KIP-966), so it gets the
// value that a new cluster would start with. Where the spec never had it, it stays as it is.
func (s *scope) clusterConfig(owned []string) (map[string]string, error) {
	config := map[string]string{}
	for key, value := range s.cluster.Spec.Config {
		config[key] = string(value)
	}
	if err := configError(serverproperties.Check(config)); err != nil {
		return nil, err
	}
	maps.DeleteFunc(config, func(key, _ string) bool { return !serverproperties.IsLive(key) || serverproperties.ChangesInSteps(key) })
	for key, value := range desired.ClusterDefaults(s.cluster) {
		if _, set := config[key]; !set && slices.Contains(owned, key) {
			config[key] = value
		}
	}
	// Controllers elect. Before Kafka 4.3, only a value for the whole cluster beats what they were started with.
	keepsUnclean := func(m *member) bool { return !m.takesOwnValues() && slices.Contains(m.departed, uncleanElection) }
	if _, set := config[uncleanElection]; !set && slices.ContainsFunc(s.members, keepsUnclean) {
		config[uncleanElection] = "false"
	}
	return config, nil
}

const uncleanElection = "unclean.leader.election.enable"

// ownLiveConfig are the live properties that are set for one node. One that is leaving gets no more changes.
func (m *member) ownLiveConfig() map[string]string {
	if m.leaving() {
		return map[string]string{}
	}
	return m.overrides()
}

// overrides are the live properties that a node has of its own or from its group, and all its numbers of threads.
func (m *member) overrides() map[string]string {
	own := map[string]string{}
	for _, p := range m.node.Config {
		if serverproperties.IsLive(p.Key) && (p.Origin != cluster.ClusterConfig || serverproperties.ChangesInSteps(p.Key)) {
			own[p.Key] = p.Value
		}
	}
	return own
}

// departedConfig are the live properties that have left the spec while a node runs that was started with them. Until its
// next start, the node gets the values that it would start with now.
func (m *member) departedConfig() map[string]string {
	if m.wanted == nil || m.leaving() || len(m.departed) == 0 {
		return nil
	}
	departed := map[string]string{}
	for _, key := range m.departed {
		departed[key] = m.valueAtStart(key)
	}
	return departed
}

// valueAtStart is the value of a live property in a node that starts now; empty if that is not known.
func (m *member) valueAtStart(key string) string {
	if m.wanted == nil {
		return ""
	}
	return serverproperties.AtStart(key, properties.Values(m.wanted.properties))
}

// recordedKeys are the keys that are known to be ours.
func (s *scope) recordedKeys() liveconfig.Record {
	if config, ok := live[*corev1.ConfigMap](s, desired.DynamicConfigMapName(s.cluster.Name)).(*corev1.ConfigMap); ok {
		return liveconfig.ReadRecord(config.Data)
	}
	return liveconfig.ReadRecord(nil)
}

func (s *scope) recordKeys(ctx context.Context, record liveconfig.Record) error {
	data, existing := record.Data(), live[*corev1.ConfigMap](s, desired.DynamicConfigMapName(s.cluster.Name))
	if len(data) == 0 && existing == nil {
		return nil
	}
	_, err := s.shared.apply.Apply(ctx, desired.DynamicConfigMap(s.cluster, data), existing)
	return err
}

// levelTitle is a level in words.
func (s *scope) levelTitle(level int32) string {
	if level == kafka.ClusterWide {
		return "the whole cluster"
	}
	return s.titleOf(level)
}

func union(a, b []string) []string {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}

// appendMissing is a union that keeps the order.
func appendMissing(names, more []string) []string {
	for _, name := range more {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

func sortedKeys(properties map[string]string) []string {
	if len(properties) == 0 {
		return nil // as for most nodes, without the cost of an iterator
	}
	return slices.Sorted(maps.Keys(properties))
}

package kafkacluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/properties"
	"koperator.dev/koperator/internal/reconcile"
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
//
// Which keys are ours is kept in a ConfigMap that is written before Kafka is told: after a crash in between, a key is known
// to be ours too early and never too late.

// ownedKeys are the names of the dynamic properties that are ours, by the node that they are set for, or kafka.ClusterWide.
type ownedKeys map[int32][]string

// keyRecord is what the ConfigMap says. pending are the owned keys of nodes that Kafka has never been seen to accept.
type keyRecord struct{ owned, pending ownedKeys }

// own notes the keys that are about to be set at one level.
func (r keyRecord) own(level int32, keys []string) {
	for _, key := range keys {
		if level != kafka.ClusterWide && !r.isSet(level, key) {
			r.pending[level] = union(r.pending[level], []string{key})
		}
	}
	r.owned[level] = union(r.owned[level], keys)
}

func (r keyRecord) isSet(id int32, key string) bool {
	return slices.Contains(r.owned[id], key) && !slices.Contains(r.pending[id], key)
}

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
	wanted := s.wantedConfig(record.owned[kafka.ClusterWide])
	for level, config := range wanted {
		if len(config) > 0 {
			record.own(level, sortedKeys(config))
		}
	}
	for _, m := range s.members {
		if m.mayBeCordoned() { // somebody may have deleted the record
			record.own(m.id, []string{cordonedLogDirs})
		}
	}
	if err := s.recordKeys(ctx, record); err != nil {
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
		keys, m := record.owned[level], s.member(level)
		isKnown := m == nil || m.hasKnownFile()
		if !isKnown {
			keys = []string{cordonedLogDirs} // nobody knows what the node was started with: the rest stays as it is
		}
		isHeld, err := s.setConfig(ctx, level, wanted[level], keys)
		failures = append(failures, err)
		told[level] = err == nil || errors.As(err, &refusedError{})
		if err == nil {
			record.pending[level] = slices.DeleteFunc(record.pending[level], func(key string) bool { _, isSet := wanted[level][key]; return isSet })
		}
		if err != nil || isHeld || len(s.steps[level]) > 0 {
			s.unconfigured = append(s.unconfigured, s.levelTitle(level))
		} else if isKnown {
			// A cordon stays ours: the request of a former leader can set it later.
			cordon := slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return key != cordonedLogDirs })
			record.owned[level], record.pending[level] = union(sortedKeys(wanted[level]), cordon), nil
		}
	}
	return errors.Join(append(failures, s.noteRefused(ctx, told), s.updateFiles(ctx, told), s.recordKeys(ctx, record))...)
}

// findUnconfigured finds the nodes that lack a live property of the spec, and cannot get it now.
func (s *scope) findUnconfigured(isPossible bool) {
	for _, m := range s.members {
		waits := !isPossible || !m.canBeConfigured()
		if waits && m.pod != nil && m.wanted != nil && !m.leaving() && m.lacksLive() {
			s.unconfigured = append(s.unconfigured, m.title())
		}
	}
}

// lacksLive reads a file only once: in a paused cluster, each pass asks for all of them.
func (m *member) lacksLive() bool {
	return m.config != nil && m.wanted.lacksLive.Of(m.config.ResourceVersion, func() bool { return len(m.liveChanges()) > 0 })
}

// allDeparted finds the live properties that have left the spec while a node runs with them. Its file lists them, but the file of a
// node that waits for a restart lacks what was set since.
func (m *member) allDeparted(record keyRecord) []string {
	switch {
	case m.config == nil:
		return nil
	case m.wanted == nil || m.leaving():
		return desired.DepartedProperties(m.config.Data, m.node)
	case m.difference == "":
		return m.departed
	}
	next := properties.Values(m.wanted.properties)
	return union(m.departed, slices.DeleteFunc(union(record.owned[kafka.ClusterWide], record.owned[m.id]), func(key string) bool {
		_, stays := next[key]
		return stays || !serverproperties.CanDepart(key) || m.valueInFile(key) == serverproperties.AtStart(key, next)
	}))
}

// toldByFile are the nodes that have no values of their own, or only their file to learn them from.
func (s *scope) toldByFile(record keyRecord) map[int32]bool {
	told := make(map[int32]bool, len(s.members))
	for _, m := range s.members {
		hasNone := len(record.owned[m.id]) == 0 && m.hasKnownFile()
		if m.canBeConfigured() && (hasNone || !m.takesOwnValues()) {
			told[m.id] = true
		}
	}
	return told
}

// findUntold finds the properties of which a node needs a value of its own that Kafka may not have, each with one such node.
func (s *scope) findUntold(record keyRecord) map[string]*member {
	untold := map[string]*member{}
	for _, m := range slices.Backward(s.members) {
		for _, key := range union(sortedKeys(m.overrides()), m.departed) {
			if !record.isSet(m.id, key) && m.takesOwnValues() {
				untold[key] = m
			}
		}
	}
	return untold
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

const (
	uncleanElection = "unclean.leader.election.enable"
	cleanupPolicy   = "log.cleanup.policy"
)

func decidesDeletion(key string) bool {
	return key == cleanupPolicy || strings.Contains(key, ".retention.")
}

// inseparable groups the keys of a change by what must take effect together. A new cleanup policy with the former retention, or the other
// way round, can delete records that both specs keep.
func inseparable(set map[string]string, remove []string) [][]string {
	keys := union(sortedKeys(set), remove)
	var groups [][]string
	if slices.Contains(keys, cleanupPolicy) {
		groups = append(groups, slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return !decidesDeletion(key) }))
		keys = slices.DeleteFunc(keys, decidesDeletion)
	}
	return slices.AppendSeq(groups, slices.Chunk(keys, 1))
}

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
	departed := map[string]string{}
	if m.wanted != nil && !m.leaving() {
		for _, key := range m.departed {
			departed[key] = m.valueAtStart(key)
		}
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

// fileOrigin is everything that the file of a running node follows from.
type fileOrigin struct {
	objects         reconcile.Versions
	wanted          *blueprint
	steps, departed string
}

// updateFiles makes the files of running nodes say what Kafka was told, for a process that ends and is started again in its
// Pod. A file that differs in more waits for its node's restart.
func (s *scope) updateFiles(ctx context.Context, told map[int32]bool) error {
	var failures []error
	steps := fmt.Sprint(s.steps)
	for _, m := range s.members {
		if !told[kafka.ClusterWide] || !told[m.id] || m.leaving() || m.wanted == nil || m.config == nil || m.notes.intent != m.wanted.intent.Hash() {
			continue
		}
		from := fileOrigin{m.versions, m.wanted, steps, strings.Join(m.departed, " ")}
		if s.memory.files[m.id] == from {
			continue // to render a thousand files in each pass would take a while
		}
		config := desired.ConfigMap(s.cluster, m.node, s.runningConfig(m), m.wanted.intent)
		if stored := m.config.Data[desired.PodKey]; !m.isResized() && stored != "" && m.config.Annotations[v1beta1.AnnotationIntent] == m.notes.intent {
			config.Data[desired.PodKey] = stored // repair needs resources that the node has run with
		}
		if maps.Equal(config.Data, m.config.Data) {
			s.memory.files[m.id] = from
			continue
		}
		failures = append(failures, s.shared.apply.Replace(ctx, config, m.config))
	}
	return errors.Join(failures...)
}

// runningConfig is the whole configuration that a node runs with once Kafka has been told.
func (s *scope) runningConfig(m *member) []properties.Property {
	config := slices.Clone(m.wanted.properties)
	for key, value := range m.departedConfig() {
		config = slices.DeleteFunc(config, func(p properties.Property) bool { return p.Key == key })
		config = append(config, properties.Property{Key: key, Value: value, Origin: "an earlier spec, until the next restart"})
	}
	for i := range config {
		if step, underWay := s.steps[m.id][config[i].Key]; underWay {
			config[i].Value = step
		}
	}
	return m.withoutRefused(config)
}

// restrainClusterWide takes out of the changes for the whole cluster what would do harm now, and tells whether there was any.
func (s *scope) restrainClusterWide(current, set map[string]string, remove []string) (removed []string, isHeld bool) {
	s.pinMinInSync(current, set)
	removed, isHeld = s.holdUntold(set, remove)
	removed, isCleanerHeld := s.holdCleaner(set, removed)
	return removed, s.holdMinInSync(set) || isHeld || isCleanerHeld
}

// holdCleaner takes the log cleaner's properties out of the changes while a broker would not start with them. Its problem says why.
// A new cleanup policy waits with them: compaction must not begin without its lag.
func (s *scope) holdCleaner(set map[string]string, remove []string) (removed []string, isHeld bool) {
	if !slices.ContainsFunc(s.members, func(m *member) bool { return m.problem != "" && len(checkCleaner(m.node)) > 0 }) {
		return remove, false
	}
	_, setsPolicy := set[cleanupPolicy]
	waits := func(key string) bool {
		if decidesDeletion(key) {
			return setsPolicy
		}
		return strings.HasPrefix(key, "log.cleaner.")
	}
	maps.DeleteFunc(set, func(key, _ string) bool { return waits(key) })
	return slices.DeleteFunc(remove, waits), true
}

// pinMinInSync adds min.insync.replicas to the changes if Kafka has none for the whole cluster, as before metadata.version 4.1. The
// brokers then keep what they run with when a third one raises the default in their files. The key does not become ours.
func (s *scope) pinMinInSync(current, set map[string]string) {
	if current[kafka.MinInSyncReplicas] != "" || set[kafka.MinInSyncReplicas] != "" {
		return
	}
	var values []int
	for _, m := range s.members {
		if value, err := strconv.Atoi(m.valueInFile(kafka.MinInSyncReplicas)); err == nil && m.broker {
			values = append(values, value)
		}
	}
	if len(values) > 0 {
		set[kafka.MinInSyncReplicas] = strconv.Itoa(slices.Min(values))
	}
}

// holdMinInSync takes min.insync.replicas out of the changes while a partition waits for an eligible leader replica.
func (s *scope) holdMinInSync(set map[string]string) (isHeld bool) {
	if _, changes := set[kafka.MinInSyncReplicas]; !changes {
		return false
	}
	at := slices.IndexFunc(s.kafkaCluster.Partitions, kafka.Partition.AwaitsEligible)
	if at < 0 {
		return false
	}
	delete(set, kafka.MinInSyncReplicas)
	p := &s.kafkaCluster.Partitions[at]
	s.wait(nil, actionConfigure, "NoLeader", "%s stays until %s-%d has a leader: Kafka would forget which replica has all of its records. Bring the brokers %v back, set the property on other topics, or delete the topic",
		kafka.MinInSyncReplicas, p.Topic, p.Partition, p.Replicas)
	return true
}

// holdUntold takes out of the changes of the whole cluster what a node would get in place of its own value. A value for the
// whole cluster beats the node's file, without one it falls back to what it was started with, and a shorter retention deletes data.
func (s *scope) holdUntold(set map[string]string, remove []string) (removed []string, isHeld bool) {
	waits := func(key string) bool {
		return s.untold[key] != nil && (key != uncleanElection || set[key] != "false") // that loses no data, and waiting could
	}
	for _, keys := range inseparable(set, remove) {
		at := slices.IndexFunc(keys, waits)
		if at < 0 {
			continue
		}
		maps.DeleteFunc(set, func(key, _ string) bool { return slices.Contains(keys, key) })
		remove, isHeld = slices.DeleteFunc(remove, func(key string) bool { return slices.Contains(keys, key) }), true
		s.wait(nil, actionConfigure, "NodeNotConfigured", "%s stays as it is for the whole cluster until %s has its own value or is gone: it would run with a wrong one. A node gets its values when it serves, is not paused, and its spec is accepted",
			strings.Join(keys, " with "), s.untold[keys[at]].title())
	}
	return remove, isHeld
}

// setConfig makes our keys of one level what they should be, as far as that is possible at once. What was seen in place is
// not asked for again for a while.
func (s *scope) setConfig(ctx context.Context, level int32, wanted map[string]string, owned []string) (isHeld bool, err error) {
	process := s.processAt(level)
	what, hash := "config/"+levelName(level), fmt.Sprint(owned, wanted, process)
	if s.memory.verified.Has(what, hash, s.now) {
		return false, nil
	}
	current, err := s.admin.DynamicConfig(ctx, level)
	if err != nil {
		return false, fmt.Errorf("reading dynamic properties of %s: %w", s.levelTitle(level), err)
	}
	set, remove := configChanges(current, wanted, owned)
	if s.memory.configured[level] != process {
		repeatThreads(set, wanted)
	}
	// First, and alone: Kafka refuses every other change while a log directory is cordoned that it does not have any more.
	refused, err := s.cordon(ctx, level, set)
	if err != nil {
		return false, err
	}
	if level == kafka.ClusterWide {
		remove, isHeld = s.restrainClusterWide(current, set, remove)
	}
	if set, remove, err = s.firstSteps(ctx, level, current, set, remove); err != nil {
		return false, err
	}
	if len(set)+len(remove) > 0 {
		if err := s.alterConfig(ctx, level, set, remove); err != nil {
			return false, fmt.Errorf("changing dynamic properties of %s: %w", s.levelTitle(level), err)
		}
	}
	s.memory.configured[level] = process
	changed, _ := configChanges(current, set, nil)
	if keys := union(sortedKeys(changed), remove); len(keys) > 0 {
		s.event(corev1.EventTypeNormal, "ConfigChanged", "Configure", "changed %s of %s without a restart", strings.Join(keys, ", "), s.levelTitle(level))
	}
	if len(s.steps[level]) == 0 && !refused && !isHeld {
		s.memory.verified.Set(what, hash, s.now)
	}
	return isHeld, nil
}

// processAt identifies the process of the node at this level; empty for the whole cluster.
func (s *scope) processAt(level int32) string {
	if m := s.member(level); m != nil && m.pod != nil {
		return nodestate.Process(m.pod)
	}
	return ""
}

// repeatThreads adds all numbers of threads to the changes of a node that has started again. If it has the wanted number from its
// file, it does not show that another one is set, which it could not take over.
func repeatThreads(set, wanted map[string]string) {
	for key, value := range wanted {
		if serverproperties.ChangesInSteps(key) {
			set[key] = value
		}
	}
}

// alterConfig makes changes together if Kafka accepts that, else one by one: a value that it refuses must not hold up the
// others.
func (s *scope) alterConfig(ctx context.Context, level int32, set map[string]string, remove []string) error {
	groups, err := inseparable(set, remove), s.admin.AlterDynamicConfig(ctx, level, set, remove)
	if err == nil || errors.Is(err, kafka.ErrUnreachable) {
		return err
	}
	var refused []error
	for _, keys := range groups {
		if len(groups) > 1 {
			part := maps.Clone(set)
			maps.DeleteFunc(part, func(key, _ string) bool { return !slices.Contains(keys, key) })
			err = s.admin.AlterDynamicConfig(ctx, level, part, slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return !slices.Contains(remove, key) }))
		}
		if err != nil {
			refused = append(refused, fmt.Errorf("%s: %w", strings.Join(keys, " with "), err))
		}
		if kafka.IsBadConfig(err) {
			for _, key := range keys {
				s.refusedValues = append(s.refusedValues, refusedValue(key, cmp.Or(s.valueWithout(level, key), set[key])))
			}
		}
	}
	if len(refused) > 0 && !slices.ContainsFunc(refused, func(err error) bool { return !kafka.IsBadConfig(err) }) {
		return refusedError{errors.Join(refused...)}
	}
	return errors.Join(refused...)
}

// configChanges compares what is set with what is wanted. A key that is not ours is never in the result.
func configChanges(current, wanted map[string]string, owned []string) (set map[string]string, remove []string) {
	set = map[string]string{}
	for key, value := range wanted {
		if have, ok := current[key]; !ok || !serverproperties.IsSame(key, have, value) {
			set[key] = value
		}
	}
	for _, key := range owned {
		_, isWanted := wanted[key]
		if _, isSet := current[key]; isSet && !isWanted {
			remove = append(remove, key)
		}
	}
	return set, remove
}

// firstSteps are as much of the changes as Kafka accepts at once: it at most doubles or halves a number of threads, also
// where a property is removed and another level counts. Changes that another pass has to go on with are in s.steps.
func (s *scope) firstSteps(ctx context.Context, level int32, current, set map[string]string, remove []string) (first map[string]string, removed []string, err error) {
	first, unfinished := map[string]string{}, map[string]string{}
	for key, value := range set {
		have, isSet := current[key]
		if !isSet && serverproperties.ChangesInSteps(key) {
			if have, err = s.runsWith(ctx, s.member(level), key); err != nil {
				return nil, nil, err
			}
		}
		if first[key] = serverproperties.Step(key, have, value); first[key] != value {
			unfinished[key] = first[key]
		}
	}
	for _, key := range remove {
		if needed, err := s.isNeeded(ctx, level, key); err != nil {
			return nil, nil, err
		} else if needed {
			unfinished[key] = current[key]
			continue
		}
		after := s.valueWithout(level, key)
		if step := serverproperties.Step(key, current[key], after); step != after {
			first[key], unfinished[key] = step, step
			continue
		}
		removed = append(removed, key)
	}
	if len(unfinished) > 0 {
		s.steps[level] = unfinished
		s.Again(whileWorking)
	}
	return first, removed, nil
}

// isNeeded tells whether a property that leaves a node has to stay until the whole cluster has what the spec says: this property, or none.
// The node would fall back to its file, or get an old value of the cluster, and a shorter retention deletes data.
func (s *scope) isNeeded(ctx context.Context, level int32, key string) (bool, error) {
	want, moves := s.cluster.Spec.Config[key]
	if level == kafka.ClusterWide || !moves && !slices.Contains(s.recordedKeys().owned[kafka.ClusterWide], key) {
		return false, nil
	}
	clusterWide, err := s.clusterWide(ctx)
	has, isSet := clusterWide[key]
	if !moves {
		return isSet && !serverproperties.IsSame(key, has, s.valueWithout(level, key)), err
	}
	return !isSet || !serverproperties.IsSame(key, has, string(want)), err
}

// clusterWide are the dynamic properties of the whole cluster as they were before this pass, which changes the nodes' first.
func (s *scope) clusterWide(ctx context.Context) (map[string]string, error) {
	if s.before == nil {
		config, err := s.admin.DynamicConfig(ctx, kafka.ClusterWide)
		if err != nil {
			return nil, fmt.Errorf("reading dynamic properties of the whole cluster: %w", err)
		}
		s.before = config
	}
	return s.before, nil
}

// runsWith is the value that a node runs with while it has none of its own: that of the whole cluster, else that of its file.
func (s *scope) runsWith(ctx context.Context, m *member, key string) (string, error) {
	clusterWide, err := s.clusterWide(ctx)
	if value, set := clusterWide[key]; err != nil || set {
		return value, err
	}
	return m.valueInFile(key), nil
}

// valueInFile is the value of a live property according to the node's ConfigMap; empty if that is not known.
func (m *member) valueInFile(key string) string {
	if m.config == nil {
		return ""
	}
	file, err := properties.Parse(m.config.Data[desired.PropertiesKey])
	if err != nil {
		return ""
	}
	return serverproperties.AtStart(key, file)
}

// valueWithout is the value that counts once a property is not set at this level any more.
func (s *scope) valueWithout(level int32, key string) string {
	for _, m := range s.membersAt(level, key) {
		if value := m.valueAtStart(key); value != "" {
			return value
		}
	}
	return ""
}

// membersAt are the nodes for which a property counts that is set at this level: of the whole cluster's, the brokers that
// have none of their own.
func (s *scope) membersAt(level int32, key string) []*member {
	var members []*member
	for _, m := range s.members {
		_, own := m.ownLiveConfig()[key]
		if m.id == level || level == kafka.ClusterWide && m.broker && !own {
			members = append(members, m)
		}
	}
	return members
}

// recordedKeys are the keys that are known to be ours. Those of a node that is gone stay: Kafka keeps their values, and a new
// node with its id would run with them.
func (s *scope) recordedKeys() keyRecord {
	recorded := keyRecord{ownedKeys{}, ownedKeys{}}
	config, ok := live[*corev1.ConfigMap](s, desired.DynamicConfigMapName(s.cluster.Name)).(*corev1.ConfigMap)
	if !ok {
		return recorded
	}
	for name, keys := range config.Data {
		name, isPending := strings.CutSuffix(name, pendingSuffix)
		if level, ok := parseLevel(name); ok && isPending {
			recorded.pending[level] = strings.Fields(keys)
		} else if ok {
			recorded.owned[level] = strings.Fields(keys)
		}
	}
	return recorded
}

func (s *scope) recordKeys(ctx context.Context, record keyRecord) error {
	data := map[string]string{}
	for suffix, levels := range map[string]ownedKeys{"": record.owned, pendingSuffix: record.pending} {
		for level, keys := range levels {
			if len(keys) > 0 {
				data[levelName(level)+suffix] = strings.Join(keys, "\n")
			}
		}
	}
	existing := live[*corev1.ConfigMap](s, desired.DynamicConfigMapName(s.cluster.Name))
	if len(data) == 0 && existing == nil {
		return nil
	}
	_, err := s.shared.apply.Apply(ctx, desired.DynamicConfigMap(s.cluster, data), existing)
	return err
}

const (
	clusterLevel  = "cluster"
	pendingSuffix = ".pending"
)

func levelName(level int32) string {
	if level == kafka.ClusterWide {
		return clusterLevel
	}
	return "node-" + strconv.Itoa(int(level))
}

func parseLevel(name string) (int32, bool) {
	if name == clusterLevel {
		return kafka.ClusterWide, true
	}
	id, err := strconv.ParseInt(strings.TrimPrefix(name, "node-"), 10, 32)
	return int32(id), err == nil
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

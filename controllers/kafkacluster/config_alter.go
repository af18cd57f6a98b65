package kafkacluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/controllers/internal/liveconfig"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/serverproperties"
)

// setConfig makes our keys of one level what they should be, as far as that is possible at once. What was seen in place is
// not asked for again for a while.
func (s *scope) setConfig(ctx context.Context, level int32, wanted map[string]string, owned []string) (held []string, err error) {
	process := s.processAt(level)
	what, hash := fmt.Sprint("config/", level), fmt.Sprint(owned, wanted, process)
	if s.memory.verified.Has(what, hash, s.now) {
		return nil, nil
	}
	current, err := s.admin.DynamicConfig(ctx, level)
	if err != nil {
		return nil, fmt.Errorf("reading dynamic properties of %s: %w", s.levelTitle(level), err)
	}
	change := liveconfig.Diff(current, wanted, owned)
	if s.memory.configured[level] != process {
		repeatThreads(change.Set, wanted)
	}
	// First, and alone: Kafka refuses every other change while a log directory is cordoned that it does not have any more.
	refused, err := s.cordon(ctx, level, change.Set)
	if err != nil {
		return nil, err
	}
	if level == kafka.ClusterWide {
		s.pinMinInSync(current, change.Set)
	}
	change, held = s.holdBack(level, change)
	if change, err = s.firstSteps(ctx, level, current, change); err != nil {
		return nil, err
	}
	keys := liveconfig.Diff(current, change.Set, change.Remove).Keys()
	if err := s.stillWanted(ctx, keys); err != nil {
		return nil, err
	}
	if err := s.alterConfig(ctx, level, change); err != nil {
		return nil, fmt.Errorf("changing dynamic properties of %s: %w", s.levelTitle(level), err)
	}
	s.memory.configured[level] = process
	if len(keys) > 0 {
		s.event(corev1.EventTypeNormal, "ConfigChanged", "Configure", "changed %s of %s without a restart", strings.Join(keys, ", "), s.levelTitle(level))
	}
	if len(s.steps[level]) == 0 && !refused && len(held) == 0 {
		s.memory.verified.Set(what, hash, s.now)
	}
	return held, nil
}

var errSpecChanged = errors.New("the spec has just changed")

// stillWanted looks past the cache before properties change. The edit may have been taken back, and a shorter retention deletes data.
func (s *scope) stillWanted(ctx context.Context, keys []string) error {
	if len(keys) == 0 {
		return nil
	}
	if fresh, err := s.specIsAsSeen(ctx); err != nil || fresh {
		return err
	}
	return errSpecChanged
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
func (s *scope) alterConfig(ctx context.Context, level int32, change liveconfig.Change) error {
	groups := liveconfig.Inseparable(change.Keys())
	if len(groups) == 0 {
		return nil
	}
	err := s.admin.AlterDynamicConfig(ctx, level, change.Set, change.Remove)
	if err == nil || errors.Is(err, kafka.ErrUnreachable) {
		return err
	}
	var refused []error
	for _, keys := range groups {
		if len(groups) > 1 {
			part := change.Only(keys)
			err = s.admin.AlterDynamicConfig(ctx, level, part.Set, part.Remove)
		}
		if err != nil {
			refused = append(refused, fmt.Errorf("%s: %w", strings.Join(keys, " with "), err))
		}
		if kafka.IsBadConfig(err) {
			for _, key := range keys {
				s.refusedValues = append(s.refusedValues, refusedValue(key, cmp.Or(s.valueWithout(level, key), change.Set[key])))
			}
		}
	}
	if len(refused) > 0 && !slices.ContainsFunc(refused, func(err error) bool { return !kafka.IsBadConfig(err) }) {
		return refusedError{errors.Join(refused...)}
	}
	return errors.Join(refused...)
}

// firstSteps are as much of the changes as Kafka accepts at once: it at most doubles or halves a number of threads, also
// where a property is removed and another level counts. Changes that another pass has to go on with are in s.steps.
func (s *scope) firstSteps(ctx context.Context, level int32, current map[string]string, change liveconfig.Change) (first liveconfig.Change, err error) {
	unfinished := map[string]string{}
	first.Set = map[string]string{}
	for key, value := range change.Set {
		have, isSet := current[key]
		if !isSet && serverproperties.ChangesInSteps(key) {
			if have, err = s.runsWith(ctx, s.member(level), key); err != nil {
				return first, err
			}
		}
		if first.Set[key] = serverproperties.Step(key, have, value); first.Set[key] != value {
			unfinished[key] = first.Set[key]
		}
	}
	for _, key := range change.Remove {
		if needed, err := s.isNeeded(ctx, level, key); err != nil {
			return first, err
		} else if needed {
			unfinished[key] = current[key]
			continue
		}
		after := s.valueWithout(level, key)
		if step := serverproperties.Step(key, current[key], after); step != after {
			first.Set[key], unfinished[key] = step, step
			continue
		}
		first.Remove = append(first.Remove, key)
	}
	if len(unfinished) > 0 {
		s.steps[level] = unfinished
		s.Again(whileWorking)
	}
	return first, nil
}

// isNeeded tells whether a property that leaves a node has to stay until the whole cluster has what the spec says: this property, or none.
// The node would fall back to its file, or get an old value of the cluster, and a shorter retention deletes data.
func (s *scope) isNeeded(ctx context.Context, level int32, key string) (bool, error) {
	want, moves := s.cluster.Spec.Config[key]
	if level == kafka.ClusterWide || !moves && !slices.Contains(s.recordedKeys().Owned(kafka.ClusterWide), key) {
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
	if m := s.member(level); m != nil {
		return []*member{m}
	}
	var members []*member
	for _, m := range s.members {
		if _, own := m.ownLiveConfig()[key]; m.broker && !own {
			members = append(members, m)
		}
	}
	return members
}

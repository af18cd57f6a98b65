package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/retention"
	"koperator.dev/koperator/internal/serverproperties"
)

// deletion is what unset deletes from one node, from the whole cluster or from a topic.
type deletion struct {
	title string
	// current are all properties that are set there.
	current map[string]string
	// mayDeleteRecords reports whether Kafka may delete records once a property is gone.
	mayDeleteRecords func(key string) bool
	send             func(keys []string) error
}

func (u *unset) findDeletions(ctx context.Context) ([]deletion, error) {
	if len(u.topics) > 0 {
		return u.topicDeletions(ctx)
	}
	if u.clusterWide {
		d, err := u.levelDeletion(ctx, "the cluster", kafka.ClusterWide)
		return []deletion{d}, err
	}
	var deletions []deletion
	for _, id := range u.ids {
		d, err := u.levelDeletion(ctx, fmt.Sprint("node ", id), id)
		if err != nil {
			return nil, err
		}
		deletions = append(deletions, d)
	}
	return deletions, nil
}

func (u *unset) topicDeletions(ctx context.Context) (deletions []deletion, err error) {
	configs, err := u.admin.TopicConfigs(ctx, u.topics)
	if err != nil {
		return nil, err
	}
	for _, topic := range u.topics {
		current, exists := configs[topic]
		if !exists {
			return nil, fmt.Errorf("%s has no topic %q", u.kc.Name, topic)
		}
		send := func(keys []string) error {
			return u.admin.AlterTopicConfigs(ctx, map[string]kafka.ConfigChange{topic: {Remove: keys}})
		}
		deletions = append(deletions, deletion{"topic " + topic, current, retention.DecidesDeletion, send})
	}
	return deletions, nil
}

func (u *unset) levelDeletion(ctx context.Context, title string, level int32) (deletion, error) {
	current, err := u.admin.DynamicConfig(ctx, level)
	affected, source := []int32{level}, kafka.FromNode
	if level == kafka.ClusterWide {
		affected, source = cluster.Brokers(u.kc), kafka.FromCluster
	}
	own := u.ownValues(level)
	mayDeleteRecords := func(key string) bool {
		if value, isOwn := own[key]; isOwn {
			return retention.MayDelete(key, current[key], value)
		}
		return retention.DecidesDeletion(key) && slices.ContainsFunc(affected, func(id int32) bool {
			settings, err := u.admin.Settings(ctx, id, nil)
			if err != nil {
				return true
			}
			setting := settings.Properties[key]
			next := serverproperties.InPreferredUnit(setting.Next.Name, setting.Next.Value)
			return setting.Source == source && retention.MayDelete(key, setting.Value, next)
		})
	}
	send := func(keys []string) error {
		set := maps.Clone(own)
		maps.DeleteFunc(set, func(key, _ string) bool { return !slices.Contains(keys, key) })
		return u.admin.AlterDynamicConfig(ctx, level, set, slices.DeleteFunc(keys, func(key string) bool { _, isOwn := own[key]; return isOwn }))
	}
	return deletion{title, current, mayDeleteRecords, send}, err
}

// ownValues returns what broker-manager sets at a level. These replace a value at once, or a node would fall back to the one that it
// started with until the next reconcile. Thread counts are left to broker-manager, which changes them in steps.
func (u *unset) ownValues(level int32) map[string]string {
	own := map[string]string{}
	if level == kafka.ClusterWide {
		for key, value := range u.kc.Spec.Config {
			own[key] = string(value)
		}
	}
	node, _ := cluster.NodeOf(u.kc, level) // neither the cluster nor a leaving node has an entry
	for _, p := range node.Config {
		if p.Origin != cluster.ClusterConfig {
			own[p.Key] = p.Value
		}
	}
	maps.DeleteFunc(own, func(key, _ string) bool { return !serverproperties.IsLive(key) || serverproperties.ChangesInSteps(key) })
	return own
}

func (d deletion) present(keys []string) []string {
	return slices.DeleteFunc(slices.Clone(keys), func(key string) bool { _, isSet := d.current[key]; return !isSet })
}

// deleteAll changes nothing before the user has accepted every risk.
func (u *unset) deleteAll(deletions []deletion, isConfirmed func() bool) error {
	isRisky := false
	for _, d := range deletions {
		for _, key := range d.present(u.keys) {
			if d.mayDeleteRecords(key) {
				fmt.Fprintf(u.out, "%s: without %s=%s, Kafka may delete records at once\n", d.title, key, d.current[key])
				isRisky = true
			}
		}
	}
	if isRisky && !isConfirmed() {
		return errors.New("not approved, so nothing was changed")
	}
	for _, d := range deletions {
		if err := u.delete(d); err != nil {
			return err
		}
	}
	return nil
}

func (u *unset) delete(d deletion) error {
	if present := d.present(u.keys); len(present) > 0 {
		if err := d.send(present); err != nil {
			return err
		}
	}
	for _, key := range u.keys {
		if value, wasSet := d.current[key]; wasSet {
			fmt.Fprintf(u.out, "%s: deleted %s=%s\n", d.title, key, value)
		} else {
			fmt.Fprintf(u.out, "%s: %s is not set\n", d.title, key)
		}
	}
	return nil
}

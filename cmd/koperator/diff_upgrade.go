package main

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// upgradeWarnings announces a rise of metadata.version that an edit causes or reschedules, because nothing can undo it.
func upgradeWarnings(before, after *v1beta1.KafkaCluster) []string {
	release, delay := wantedMetadataVersion(after), cluster.MetadataVersionDelay(after)
	current := kafka.MetadataVersionOf(before.Status.MetadataVersion)
	rises := current > 0 && kafka.MetadataVersionOf(release) > current && !cluster.IsRevertible(after)
	isUnchanged := release == wantedMetadataVersion(before) && after.Spec.MetadataVersion == before.Spec.MetadataVersion &&
		delay == cluster.MetadataVersionDelay(before) && !cluster.IsRevertible(before)
	if !rises || isUnchanged {
		return nil
	}
	when := "as soon as all nodes run it"
	if delay > 0 && after.Spec.MetadataVersion == "" {
		when = fmt.Sprintf("once all nodes have run it for %s", delay)
	}
	return []string{fmt.Sprintf("metadata.version rises to Kafka %s %s; after that, you cannot go back to %s", release, when, before.Status.MetadataVersion)}
}

func wantedMetadataVersion(kc *v1beta1.KafkaCluster) string {
	return cmp.Or(kc.Spec.MetadataVersion, strings.TrimSuffix(kc.Spec.Version, path.Ext(kc.Spec.Version)))
}

// newDefaults names the safeguards that an upgrade from v0.8.0 or earlier turns on for a cluster, and the way to keep each off.
func newDefaults(kc *v1beta1.KafkaCluster) (lines []string) {
	for _, d := range []struct {
		isUnset   bool
		what, off string
	}{
		{kc.Spec.DiskBrake == nil, "the disk brake", "diskBrake: {enabled: false}"},
		{!cluster.MayMoveUnasked(kc), "rebalancing, where moves that are pending now need approval", "rebalancing: {enabled: false}"},
		{kc.Spec.RackAwareness == nil, "racks from zones", "rackAwareness: {enabled: false}"},
		{cluster.HasFollowerFetching(kc), "reads from followers", "rackAwareness: {followerFetching: false}"},
		{kc.Spec.Spreading == "", "required spreading of new nodes", "spreading: Preferred"},
		{kc.Spec.MetadataVersionDelay == nil, "a week to take back an upgrade of Kafka", "metadataVersionDelay: 0s"},
		{kc.Spec.ConsumerLag == nil, "a warning before unread records expire", "consumerLag: {enabled: false}"},
	} {
		if d.isUnset {
			lines = append(lines, fmt.Sprintf("%s (to keep it off, set %s)", d.what, d.off))
		}
	}
	return lines
}

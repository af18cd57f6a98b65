package main

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// upgradeWarnings announces a rise of metadata.version that an edit causes or reschedules, because nothing can undo it.
func upgradeWarnings(before, after *v1beta1.KafkaCluster) []string {
	release, delay := wantedMetadataVersion(after), after.Spec.MetadataVersionDelay
	current := kafka.MetadataVersionOf(before.Status.MetadataVersion)
	rises := current > 0 && kafka.MetadataVersionOf(release) > current && !cluster.IsRevertible(after)
	isUnchanged := release == wantedMetadataVersion(before) && after.Spec.MetadataVersion == before.Spec.MetadataVersion &&
		ptr.Equal(delay, before.Spec.MetadataVersionDelay) && !cluster.IsRevertible(before)
	if !rises || isUnchanged {
		return nil
	}
	when := "as soon as all nodes run it"
	if delay != nil && after.Spec.MetadataVersion == "" {
		when = fmt.Sprintf("once all nodes have run it for %s", delay.Duration)
	}
	return []string{fmt.Sprintf("metadata.version rises to Kafka %s %s; after that, you cannot go back to %s", release, when, before.Status.MetadataVersion)}
}

func wantedMetadataVersion(kc *v1beta1.KafkaCluster) string {
	return cmp.Or(kc.Spec.MetadataVersion, strings.TrimSuffix(kc.Spec.Version, path.Ext(kc.Spec.Version)))
}

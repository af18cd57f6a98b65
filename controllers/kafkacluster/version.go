package kafkacluster

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	utilversion "k8s.io/apimachinery/pkg/util/version"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/kafka"
)

// noteMetadataVersion writes the level on the claims, which know it also while Kafka does not run.
func (s *scope) noteMetadataVersion(ctx context.Context) error {
	if s.kafkaCluster == nil || s.kafkaCluster.MetadataVersion == 0 {
		return nil
	}
	return s.noteOnControllers(ctx, v1beta1.AnnotationMetadataVersion, strconv.Itoa(int(s.kafkaCluster.MetadataVersion)))
}

// upgradeMetadata raises metadata.version once all nodes run with the version of the spec. That cannot be undone, so the spec can hold it
// back.
func (s *scope) upgradeMetadata(ctx context.Context) error {
	if s.kafkaCluster == nil || s.kafkaCluster.MetadataVersion == 0 || s.cluster.Spec.Paused || !s.allRunSpecVersion() {
		return nil
	}
	release := s.metadataRelease()
	wanted := kafka.MetadataVersionOf(release)
	if wanted <= s.kafkaCluster.MetadataVersion {
		return nil
	}
	if fresh, err := s.specIsAsSeen(ctx); err != nil || !fresh {
		return err // this cannot be undone, and somebody may just have taken the upgrade back
	}
	if err := s.admin.UpgradeMetadataVersion(ctx, wanted); err != nil {
		return s.handleRefusal(ctx, err)
	}
	s.event(corev1.EventTypeNormal, "MetadataUpgraded", "Upgrade", "raised metadata.version from %d to %d, that of Kafka %s", s.kafkaCluster.MetadataVersion, wanted, release)
	return nil
}

// refusingController finds the controller in a refusal of a metadata.version.
var refusingController = regexp.MustCompile(`Controller (\d+) only supports`)

// handleRefusal deals with a removed controller whose registration blocks the upgrade (KAFKA-20295). It was removed before Kafka could
// unregister controllers.
func (s *scope) handleRefusal(ctx context.Context, refused error) error {
	found := refusingController.FindStringSubmatch(refused.Error())
	if found == nil {
		return refused
	}
	number, err := strconv.ParseInt(found[1], 10, 32)
	id := int32(number)
	if m := s.member(id); err != nil || m != nil && m.controller {
		return refused
	}
	if !s.canUnregisterControllers() {
		s.wait(nil, actionUpgrade, "FormerController", "Kafka remembers that the former controller %[1]d ran an older version: add a controller with the id %[1]d until metadata.version has been raised, or keep the present one with spec.metadataVersion", id)
		return nil
	}
	if s.quorum == nil || s.quorum.Leader < 0 || slices.ContainsFunc(s.quorum.Voters, func(v kafka.QuorumReplica) bool { return v.ID == id }) {
		return refused
	}
	s.Again(time.Second)
	return s.admin.UnregisterController(ctx, id)
}

// canUnregisterControllers depends on metadata.version, because unregistering is a new type of record (KIP-1312).
func (s *scope) canUnregisterControllers() bool {
	return s.presentLevel() >= kafka.MetadataVersionOf("4.4")
}

// versionWarnings are about spec.version and spec.metadataVersion.
func (s *scope) versionWarnings() []string {
	var warnings []string
	if version, err := utilversion.ParseGeneric(s.cluster.Spec.Version); err == nil && version.LessThan(returnsToLeader) {
		warnings = append(warnings, fmt.Sprintf("Kafka %s is not tested, and has a bug that controller restarts can trigger: a broker can lose the active controller "+
			"and not find it again (KAFKA-19354). Set spec.version to 4.2 or later", s.cluster.Spec.Version))
	}
	if why := s.whyMetadataVersionStays(); why != "" {
		warnings = append(warnings, why)
	}
	return warnings
}

// metadataRelease is the release of Kafka whose metadata.version is wanted.
func (s *scope) metadataRelease() string {
	if s.cluster.Spec.MetadataVersion != "" {
		return s.cluster.Spec.MetadataVersion
	}
	return releaseOf(s.cluster.Spec.Version)
}

// whyMetadataVersionStays says why the cluster will not get the metadata.version of the spec; empty if it will.
func (s *scope) whyMetadataVersionStays() string {
	release := s.metadataRelease()
	switch wanted := kafka.MetadataVersionOf(release); {
	case wanted == 0:
		return fmt.Sprintf("this Koperator does not know the metadata.version of Kafka %s, and leaves it as it is: upgrade Koperator, or use kafka-features.sh", release)
	case s.cluster.Spec.MetadataVersion != "" && wanted < s.presentLevel():
		return fmt.Sprintf("spec.metadataVersion holds nothing back: metadata.version is %d by now, and Kafka cannot lower it to %d, that of %s", s.presentLevel(), wanted, release)
	}
	return ""
}

// presentLevel is the metadata.version of the cluster, as far as anybody knows.
func (s *scope) presentLevel() int16 { return max(s.shared.metadataVersion(), s.notedLevel) }

// releaseOf is 4.3 for 4.3.1.
func releaseOf(version string) string {
	if i := strings.LastIndex(version, "."); i > 0 {
		return version[:i]
	}
	return version
}

func (s *scope) allRunSpecVersion() bool {
	for _, m := range s.members {
		if m.state.Kind != nodestate.Running || m.notes.version != s.cluster.Spec.Version {
			return false
		}
	}
	return true
}

// whyUnreadable says why the version of the spec could not read what the metadata log has by now. Kafka would not start with it.
func (s *scope) whyUnreadable() string {
	level, present := kafka.MetadataVersionOf(releaseOf(s.cluster.Spec.Version)), s.presentLevel()
	if level == 0 || level >= present {
		return ""
	}
	return fmt.Sprintf("Kafka %s cannot read the metadata log, because metadata.version is %d by now, and it knows only %d: set spec.version to a newer one",
		s.cluster.Spec.Version, present, level)
}

// The first versions of Kafka that can do something.
var (
	returnsToLeader       = utilversion.MustParseGeneric("4.2.0") // KAFKA-19354
	cordonsLogDirs        = utilversion.MustParseGeneric("4.3.0") // KIP-1066
	configuresControllers = utilversion.MustParseGeneric("4.3.0") // KAFKA-18928
)

// runsAtLeast is about the version of Kafka in the node's Pod.
func (m *member) runsAtLeast(least *utilversion.Version) bool {
	runs, err := utilversion.ParseGeneric(m.notes.version)
	return err == nil && runs.AtLeast(least)
}

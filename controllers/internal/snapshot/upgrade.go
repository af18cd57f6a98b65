package snapshot

import (
	"cmp"
	"strings"
	"time"

	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// AnnotationUpgradedAt on controller PVCs has a release, and since when all nodes have run it. It exists during spec.metadataVersionDelay.
const AnnotationUpgradedAt = "kafka.koperator.dev/upgraded-at"

// UpgradeNote returns the value for AnnotationUpgradedAt. A restart does not interrupt the delay, but going back to the older release does.
func (c *Cluster) UpgradeNote() string {
	release := c.MinorVersion()
	runsOther := c.Any(func(n *Node) bool {
		return n.Running.Version != "" && !strings.HasPrefix(n.Running.Version, release+".")
	})
	canRise := c.MetadataVersion > 0 && c.MetadataVersion < kafka.MetadataVersionOf(release)
	if c.metadataVersionDelay() == 0 || !canRise || runsOther {
		return ""
	}
	since := c.upgradedAt()
	if since.IsZero() && c.Any(func(n *Node) bool { return !n.State.Serves() }) {
		return ""
	}
	return release + " " + cmp.Or(since, c.Now).UTC().Format(time.RFC3339)
}

func (c *Cluster) upgradedAt() (latest time.Time) {
	for _, pvc := range c.ControllerPVCs() {
		text, isCurrent := strings.CutPrefix(pvc.Annotations[AnnotationUpgradedAt], c.MinorVersion()+" ")
		if at, err := time.Parse(time.RFC3339, text); isCurrent && err == nil && at.After(latest) {
			latest = at
		}
	}
	return latest
}

// IsMetadataVersionDelayed reports whether spec.metadataVersionDelay applies.
func (c *Cluster) IsMetadataVersionDelayed() bool {
	return c.metadataVersionDelay() > 0 && c.Resource.Spec.MetadataVersion == ""
}

// metadataVersionDelay is zero by default for a cluster that was adopted from Kafka 3, to which spec.version cannot return.
func (c *Cluster) metadataVersionDelay() time.Duration {
	isFromKafka3 := c.MetadataVersion > 0 && c.MetadataVersion < kafka.MetadataVersionOf("4.0")
	if isFromKafka3 && c.Resource.Spec.MetadataVersionDelay == nil {
		return 0
	}
	return cluster.MetadataVersionDelay(c.Resource)
}

// MetadataVersionRisesAt returns the end of that delay. It is zero unless the delay has begun.
func (c *Cluster) MetadataVersionRisesAt() time.Time {
	if !c.IsMetadataVersionDelayed() || c.UpgradeNote() == "" {
		return time.Time{}
	}
	return cmp.Or(c.upgradedAt(), c.Now.Truncate(time.Second)).Add(c.metadataVersionDelay())
}

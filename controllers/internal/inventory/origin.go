package inventory

import (
	"encoding/json"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// AnnotationEstablished on a KafkaCluster has its Origin.
const AnnotationEstablished = cluster.AnnotationEstablished

// Origin is what a KafkaCluster remembers of its first quorum. Everything else is on the PVCs, so without it, a cluster that has lost them
// all would look new, and start empty.
type Origin struct {
	// Of is the KafkaCluster's namespace and name. A copy of the manifest under another name is a new cluster.
	Of        string `json:"of"`
	ClusterID string `json:"clusterID"`
	// Since is also the consent to lose this data, so a consent that stays in a manifest does not accept the next loss.
	Since string `json:"since"`
}

func nameOf(kc *v1beta1.KafkaCluster) string { return kc.Namespace + "/" + kc.Name }

// originOf returns the zero value for a cluster that has never had a quorum.
func originOf(kc *v1beta1.KafkaCluster) Origin {
	var origin Origin
	if json.Unmarshal([]byte(kc.Annotations[AnnotationEstablished]), &origin) != nil || origin.Of != nameOf(kc) {
		return Origin{}
	}
	return origin
}

func (o Origin) exists() bool { return o.ClusterID != "" }

// AllVolumesLost reports whether a cluster that has had a quorum has no PVC left.
func (c *Cluster) AllVolumesLost() bool {
	return c.Origin.exists() && c.Count(hasPVC) == 0
}

// HasConsent reports whether a user has accepted the loss of the volumes.
func (c *Cluster) HasConsent() bool {
	return c.Origin.exists() && c.Resource.Annotations[v1beta1.AnnotationAcceptMetadataLoss] == c.Origin.Since
}

// MayStartEmpty reports whether a user has accepted the loss of all volumes. A Pod may still run on its deleted volume, or would start
// on a new one as if it had data, so none may be left.
func (c *Cluster) MayStartEmpty() bool {
	return c.AllVolumesLost() && c.HasConsent() && c.Count(HasPod) == 0
}

// NextOrigin returns the value that the annotation of an established cluster should have.
func (c *Cluster) NextOrigin(now time.Time) string {
	next := c.Origin
	// Consent that was given while the volumes exist, or before they came back, must not cover a later loss.
	isConsentUnused := c.HasConsent() && !c.MetadataLost
	if next.ClusterID != c.ClusterID || isConsentUnused {
		next = c.NewOrigin(c.ClusterID, now)
	}
	return next.String()
}

// NewOrigin returns the origin of a Kafka cluster that is first seen now.
func (c *Cluster) NewOrigin(clusterID string, now time.Time) Origin {
	return Origin{Of: nameOf(c.Resource), ClusterID: clusterID, Since: now.UTC().Format(time.RFC3339)}
}

// String returns the value of the annotation.
func (o Origin) String() string {
	text, _ := json.Marshal(o) // strings cannot fail
	return string(text)
}

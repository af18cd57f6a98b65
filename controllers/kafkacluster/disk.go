package kafkacluster

import (
	"context"
	"fmt"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// emptyDiskFailed is what only the metadata log can tell.
const emptyDiskFailed = "one of its disks has failed, and no replica is left on it. Repair it and restart the broker, or remove the volume from the spec"

const (
	// diskReturnsWithin is how long a broker is left alone when one of its disks has failed: a restart is of use only when the disk is back.
	diskReturnsWithin = 2 * time.Minute
	// diskTriedEvery is how often a disk is tried again that stays away.
	diskTriedEvery = 30 * time.Minute
)

// lacksDisk tells whether a broker serves without one of its disks, even if other brokers have taken over the replicas of that disk.
func (s *scope) lacksDisk(m *member) bool {
	if s.kafkaCluster == nil {
		return false
	}
	working := s.kafkaCluster.Brokers[m.id].WorkingLogDirs
	return s.failedDisks[m.id] != nil || m.state.Serves() && 0 < working && working < len(m.notes.volumes)
}

// whyTryDisk says why a broker is restarted that runs without one of its disks. Kafka uses the disk again only then (KIP-112). If it is
// still away, the broker serves with the others as before, and creates no replica elsewhere that is on it (measured with Kafka 4.3.1).
func (s *scope) whyTryDisk(m *member) string {
	if s.kafkaCluster == nil || m.config == nil || s.whyPaused(m) != "" {
		return ""
	}
	if s.lacksDisk(m) && m.hasGrown() {
		return "one of its disks has failed, and a volume has grown: Kafka uses the disk again only after a start"
	}
	partition := s.failedDisks[m.id] // a disk that has no replicas left is not worth a restart every half hour
	if s.lasts(s.memory.diskFailedSince, m.id, partition != nil) < diskReturnsWithin {
		return ""
	}
	tried, err := time.Parse(time.RFC3339, m.config.Annotations[v1beta1.AnnotationDiskTried])
	if err == nil && s.now.Sub(tried).Abs() < diskTriedEvery { // a clock that was wrong may have noted a time to come
		return ""
	}
	return fmt.Sprintf("one of its disks has failed, with %s-%d on it, and Kafka tries it again only at a start", partition.Topic, partition.Partition)
}

// noteDiskTried notes when a disk was tried again. A restart after a volume has grown does not count: the disk may have failed for
// another reason, just a moment ago.
func (s *scope) noteDiskTried(ctx context.Context, m *member) error {
	if !m.triesDisk || m.hasGrown() {
		return nil
	}
	return s.annotate(ctx, m.config, v1beta1.AnnotationDiskTried, s.now.UTC().Format(time.RFC3339))
}

// hasGrown tells whether a volume has grown since the node's Pod was created. If a full volume has stopped Kafka, another Pod helps.
func (m *member) hasGrown() bool {
	before, err := strconv.ParseInt(m.pod.Annotations[v1beta1.AnnotationCapacity], 10, 64)
	return err == nil && m.capacity(m.pod) > before
}

// capacity is the size of all volumes of a Pod. What a volume has beyond its request does not count: nobody knows that before it is bound.
func (m *member) capacity(pod *corev1.Pod) int64 {
	var bytes int64
	for _, claim := range m.claims {
		switch {
		case !isMounted(pod, claim.Name):
		case claim.Status.Phase == corev1.ClaimBound && isGrowing(claim):
			bytes += claim.Status.Capacity.Storage().Value()
		default:
			bytes += claim.Spec.Resources.Requests.Storage().Value()
		}
	}
	return bytes
}

// unconfirmedDiskTrouble is what the status says of a failed disk, for as long as Kafka cannot tell that this is over.
func (s *scope) unconfirmedDiskTrouble(m *member) verdict {
	old := meta.FindStatusCondition(oldNode(&s.cluster.Status, m.id).Conditions, v1beta1.ConditionNodeHealthy)
	if old == nil || old.Reason != v1beta1.ReasonDiskFailed {
		return verdict{}
	}
	if s.kafkaCluster == nil || old.Message == emptyDiskFailed && s.kafkaCluster.Brokers[m.id].WorkingLogDirs == 0 {
		return verdict{old.Reason, old.Message}
	}
	return verdict{}
}

// diskTrouble says that a broker serves without one of its disks.
func (s *scope) diskTrouble(m *member) verdict {
	if !s.lacksDisk(m) {
		return s.unconfirmedDiskTrouble(m)
	}
	p := s.failedDisks[m.id]
	if p == nil {
		return verdict{v1beta1.ReasonDiskFailed, emptyDiskFailed}
	}
	message := fmt.Sprintf("one of its disks has failed, with %s-%d on it. If the volume is full, make it larger", p.Topic, p.Partition)
	if paused := s.whyPaused(m); paused != "" {
		message += ". Kafka tries the disk again only after a restart, which waits while " + paused
	}
	return verdict{v1beta1.ReasonDiskFailed, message}
}

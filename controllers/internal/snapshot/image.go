package snapshot

import (
	"cmp"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/speccheck"
)

// Release returns the Kafka version in the node's Pod; empty if it has no Pod.
func (n *Node) Release() string {
	if n.Pod == nil {
		return ""
	}
	return releaseIn(n.Pod)
}

func releaseIn(pod *corev1.Pod) string {
	return speccheck.ReleaseIn(desired.KafkaOf(pod).Image, pod.Labels[v1beta1.LabelVersion])
}

// WhyKafkaTooOld says why a node must not change to the version or the image in the spec. It is empty if it may.
func (c *Cluster) WhyKafkaTooOld(n *Node) string {
	return cmp.Or(c.WhyVersionTooOld(), n.whyImageTooOld(c.Resource.Spec.Version))
}

// whyImageTooOld exempts a node that already runs with the contradiction, so that other changes still reach it.
func (n *Node) whyImageTooOld(declared string) string {
	if n.Wanted == nil || n.LastPod == nil {
		return ""
	}
	next := speccheck.ReleaseIn(n.Wanted.Image, declared)
	if next == declared || !isOlder(next, declared) {
		return ""
	}
	last := n.LastPod
	if original, err := desired.Original(last); err == nil { // a webhook may have replaced the tag with a digest
		last = original
	}
	if last.Labels[v1beta1.LabelVersion] == declared && !isOlder(next, releaseIn(last)) {
		return ""
	}
	return fmt.Sprintf("its image is tagged as Kafka %s, which is older than spec.version %s: correct spec.image, or use only a digest if the tag means something else", next, declared)
}

func isOlder(a, b string) bool {
	first, errFirst := version.ParseGeneric(a)
	second, errSecond := version.ParseGeneric(b)
	return errFirst == nil && errSecond == nil && first.LessThan(second)
}

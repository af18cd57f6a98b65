package kafkacluster

import (
	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/pods"
)

// unknownImage stands for broker-manager's default in a preview, which runs elsewhere. No intent contains it.
const unknownImage = "unknown"

// whyOtherImages finds a Pod that cannot get an image, and would have other default images if it were created now. The annotation is
// compared instead of the containers, whose images a webhook may have rewritten.
func (s *scope) whyOtherImages(m *member) string {
	if m.pod == nil || !m.state.Stopped || len(pods.WithoutImage(m.pod)) == 0 || s.JMXExporterImage == unknownImage {
		return ""
	}
	next := &corev1.Pod{}
	if convert(m.wanted.pod, next) != nil {
		return ""
	}
	desired.SetDefaultImages(next, s.cluster, s.JMXExporterImage)
	switch images := next.Annotations[v1beta1.AnnotationDefaultImages]; images {
	case m.pod.Annotations[v1beta1.AnnotationDefaultImages]:
		return ""
	case "": // the spec names the default without its registry, which is the same intent
		return "the image is now " + desired.KafkaOf(next).Image
	default:
		return "the default images are now " + images
	}
}

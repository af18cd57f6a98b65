package envoy

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/pods"
)

// The condition says why no proxy is ready. So the cache must keep the reason.
func TestCacheKeepsWhyProxiesDoNotStart(t *testing.T) {
	failing := []corev1.ContainerStatus{{State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}}}}
	for _, status := range []corev1.PodStatus{{ContainerStatuses: failing}, {InitContainerStatuses: failing}} {
		cached, err := stripPod(&corev1.Pod{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{v1beta1.LabelComponent: v1beta1.ComponentEnvoy}}, Status: status})
		if err != nil {
			t.Fatal(err)
		}
		if got := pods.Trouble(cached.(*corev1.Pod)); got != "ImagePullBackOff" {
			t.Errorf("the trouble of %+v is %q", status, got)
		}
	}
}

// Without these annotations, addresses would be published before their certificates.
func TestCacheKeepsCertificateHosts(t *testing.T) {
	cached, err := stripPod(&corev1.Pod{ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{
		v1beta1.AnnotationCertificateHosts: "a", v1beta1.AnnotationCertificateHosts + "-public": "b", v1beta1.AnnotationServes: "c",
	}}})
	if err != nil {
		t.Fatal(err)
	}
	if kept := cached.(*corev1.Pod).Annotations; len(kept) != 2 {
		t.Errorf("kept %v", kept)
	}
}

package podtemplate

import (
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// A Pod with LabelAsksForRack gets the value of the worker node's label that its AnnotationRackLabel names.
const (
	LabelAsksForRack    = "kafka.koperator.dev/asks-for-rack"
	AnnotationRackLabel = "kafka.koperator.dev/rack-label"
)

// AskForRack has broker-manager fill the RackFiles of a client's Pod. The rack stays empty if the cluster's followers serve no reads.
func AskForRack(pod *corev1ac.PodApplyConfiguration, kc *v1beta1.KafkaCluster) {
	pod.WithLabels(map[string]string{LabelAsksForRack: "true"})
	if cluster.HasFollowerFetching(kc) {
		pod.WithAnnotations(map[string]string{AnnotationRackLabel: cluster.RackLabel(kc)})
	}
}

// The names of RackFiles. Both are empty until broker-manager has annotated the scheduled Pod, and the rack can stay so.
const (
	NodeFile = "node"
	RackFile = "rack"
)

// RackFiles tell a container its worker node and its rack.
func RackFiles() []*corev1ac.DownwardAPIVolumeFileApplyConfiguration {
	file := func(path, annotation string) *corev1ac.DownwardAPIVolumeFileApplyConfiguration {
		field := corev1ac.ObjectFieldSelector().WithAPIVersion("v1").WithFieldPath("metadata.annotations['" + annotation + "']")
		return corev1ac.DownwardAPIVolumeFile().WithPath(path).WithFieldRef(field)
	}
	return []*corev1ac.DownwardAPIVolumeFileApplyConfiguration{file(NodeFile, v1beta1.AnnotationNode), file(RackFile, v1beta1.AnnotationRack)}
}

package desired

import (
	"fmt"
	"math"

	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/compare"
	"koperator.dev/koperator/internal/jmxexporter"
	"koperator.dev/koperator/internal/podtemplate"
)

const (
	// KafkaContainer is the name of the container that runs Kafka.
	KafkaContainer = cluster.KafkaContainer
	// userID is the user of the official image.
	userID = 1000
	// gracePeriod is longer than Kafka's controlled shutdown, which can take five minutes.
	gracePeriod = 330
)

// PodDefaults are added when a Pod is created. With isFitted, the memory request covers the heap, so that the scheduler leaves room
// for it, and the kubelet does not evict Kafka first.
func PodDefaults(pod *corev1ac.PodApplyConfiguration, isFitted bool) podtemplate.Defaults {
	const overhead = 384 * mebibyte
	defaults := podtemplate.Defaults{Containers: []string{KafkaContainer}, CPU: "100m", Memory: "256Mi", UserID: userID}
	if heap := MaxHeap(heapOptionsOf(pod)); isFitted && heap != math.MaxInt64 {
		defaults.Memory = fmt.Sprint((heap+overhead)/mebibyte, "Mi")
	}
	return defaults
}

func heapOptionsOf(pod *corev1ac.PodApplyConfiguration) string {
	typed := &corev1.Pod{}
	if compare.Convert(pod.Spec.Containers, &typed.Spec.Containers) != nil {
		return ""
	}
	return HeapOf(typed)
}

// PodInput contains what a Pod depends on apart from the spec.
type PodInput struct {
	// ClusterID is the id of the Kafka cluster.
	ClusterID string
	// InitialControllers is set only for controllers, and only during the first start of a cluster. Setting it later can
	// lose metadata.
	InitialControllers string
	// Volumes are all volumes of the node, including those that have left the spec and may still contain data.
	Volumes []ClaimedVolume
	// CredentialsVersion is that of the RemoteCredentials.
	CredentialsVersion string
}

func (in PodInput) isInitialVoter(node *Node) bool {
	return in.InitialControllers != "" && node.IsController()
}

// ClaimedVolume is a volume and its PersistentVolumeClaim.
type ClaimedVolume struct {
	Name  string
	Claim string
}

// Pod returns the Pod of a node, with the user's templates merged into it.
func Pod(kc *v1beta1.KafkaCluster, node *Node, in PodInput) (*corev1ac.PodApplyConfiguration, error) {
	pod := corev1ac.Pod(cluster.PodName(kc.Name, node.ID), kc.Namespace).
		WithSpec(podSpec(kc, node, in))
	identify(pod, kc, node)
	for _, template := range node.PodTemplates {
		merged, err := podtemplate.Merge(pod, template.Raw, KafkaContainer)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", template.Origin, err)
		}
		identify(merged, kc, node)
		pod = merged
	}
	if in.isInitialVoter(node) {
		pod.WithAnnotations(map[string]string{v1beta1.AnnotationInitialControllers: in.InitialControllers})
	}
	return pod, nil
}

// identify sets the labels, names and owner by which Koperator finds the Pod. No template can override them.
func identify(pod *corev1ac.PodApplyConfiguration, kc *v1beta1.KafkaCluster, node *Node) {
	name := cluster.PodName(kc.Name, node.ID)
	pod.WithKind("Pod").WithAPIVersion("v1").WithName(name).WithNamespace(kc.Namespace)
	pod.OwnerReferences = nil
	pod.WithOwnerReferences(cluster.OwnerReference(kc))
	deleteOurs(pod.Labels)
	deleteOurs(pod.Annotations)
	pod.WithLabels(podLabels(kc, node))
	pod.Spec.WithHostname(name).WithSubdomain(cluster.HeadlessServiceName(kc.Name)).WithRestartPolicy(corev1.RestartPolicyAlways)
}

func podLabels(kc *v1beta1.KafkaCluster, node *Node) map[string]string {
	labels := nodeLabels(kc, node.ID, node.Roles)
	labels[v1beta1.LabelVersion] = kc.Spec.Version
	return labels
}

func podSpec(kc *v1beta1.KafkaCluster, node *Node, in PodInput) *corev1ac.PodSpecApplyConfiguration {
	kafka := container(kc, node, in)
	spec := corev1ac.PodSpec().
		WithServiceAccountName(cluster.ServiceAccountName(kc.Name)).
		WithAutomountServiceAccountToken(false).
		WithEnableServiceLinks(false).
		WithTerminationGracePeriodSeconds(gracePeriod).
		WithSecurityContext(podtemplate.PodSecurity(userID).
			// Otherwise the kubelet visits all files on the volumes at each start, which can take minutes.
			WithFSGroupChangePolicy(corev1.FSGroupChangeOnRootMismatch)).
		WithAffinity(affinity(kc, node)).
		WithTopologySpreadConstraints(topologySpread(kc, node)...).
		WithVolumes(volumes(kc, node, in.Volumes)...)
	if HasReporter(kc, node) {
		addReporter(spec, kc, kafka)
	}
	if kc.Spec.Metrics != nil {
		jmxexporter.Kafka.AddTo(spec, kafka, kc, "") // SetDefaultImages fills it in
	}
	classPath := addPlugins(spec, kc, node, kafka)
	if readsRemoteCredentials(kc, node) {
		addRemoteCredentials(spec, kc, kafka, in.CredentialsVersion)
	}
	if kc.Spec.Metrics != nil {
		kafka.WithEnv(variable(exporterVariable, exporterOption))
	}
	if classPath != "" {
		kafka.WithEnv(variable(pluginsVariable, classPath))
	}
	spec.WithContainers(kafka)
	for _, secret := range kc.Spec.ImagePullSecrets {
		spec.WithImagePullSecrets(corev1ac.LocalObjectReference().WithName(secret.Name))
	}
	return spec
}

// affinity prefers different worker nodes for Pods with the same role.
func affinity(kc *v1beta1.KafkaCluster, node *Node) *corev1ac.AffinityApplyConfiguration {
	apart := corev1ac.PodAntiAffinity()
	for _, role := range node.Roles {
		apart.WithPreferredDuringSchedulingIgnoredDuringExecution(corev1ac.WeightedPodAffinityTerm().
			WithWeight(100).
			WithPodAffinityTerm(corev1ac.PodAffinityTerm().
				WithTopologyKey(corev1.LabelHostname).
				WithLabelSelector(sameRole(kc, role))))
	}
	return corev1ac.Affinity().WithPodAntiAffinity(apart)
}

// topologySpread spreads Pods with the same role over zones, or over the topology that racks follow.
func topologySpread(kc *v1beta1.KafkaCluster, node *Node) []*corev1ac.TopologySpreadConstraintApplyConfiguration {
	var constraints []*corev1ac.TopologySpreadConstraintApplyConfiguration
	// The API server refuses duplicate pairs of topology key and action, so a node with both roles is spread as a
	// controller.
	if len(node.Roles) > 0 {
		role := v1beta1.RoleBroker
		if node.IsController() {
			role = v1beta1.RoleController
		}
		constraints = append(constraints, corev1ac.TopologySpreadConstraint().
			WithMaxSkew(1).
			WithTopologyKey(cluster.RackLabel(kc)).
			WithWhenUnsatisfiable(corev1.ScheduleAnyway).
			WithLabelSelector(sameRole(kc, role)))
	}
	return constraints
}

func sameRole(kc *v1beta1.KafkaCluster, role v1beta1.Role) *metav1ac.LabelSelectorApplyConfiguration {
	return metav1ac.LabelSelector().WithMatchLabels(roleSelector(kc.Name, role))
}

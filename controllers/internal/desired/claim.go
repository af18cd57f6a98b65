package desired

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// ClaimInput describes a PVC. Its node may have left the spec.
type ClaimInput struct {
	ID    int32
	Roles []v1beta1.Role
	// Group is the node's entry of spec.nodeGroups; empty if that is unknown.
	Group  string
	Volume string
	// Name is the name of an existing PVC, or empty for a new one.
	Name string
	// Size is the size to request, never less than the PVC's current request.
	Size                                  resource.Quantity
	StorageClassName, AttributesClassName *string
	// AccessModes are those of an existing PVC, which are immutable.
	AccessModes []corev1.PersistentVolumeAccessMode
	// ClusterID is the id of the Kafka cluster that the volume is formatted for.
	ClusterID string
	// InitialControllers and QuorumEstablished record the first start of the cluster on the volumes of its controllers.
	InitialControllers string
	QuorumEstablished  bool
	// HasMetadataLog records that the node's metadata log is on the volume.
	HasMetadataLog bool
	// Requested is the value of AnnotationRequested, if any.
	Requested string
	// HasFittedDefaults sets AnnotationFittedDefaults.
	HasFittedDefaults bool
}

// AnnotationFittedDefaults is on the PVCs that were created after v0.8.0. It decides the default memory request and segment size.
const AnnotationFittedDefaults = "kafka.koperator.dev/fitted-defaults"

// AnnotationRequested is on a PVC from its creation until it is bound, and says what the spec asked for. The PVC itself cannot tell a
// default StorageClass from a requested one.
const AnnotationRequested = "kafka.koperator.dev/requested"

// Claim returns the PersistentVolumeClaim for one volume of a node. With the policy Retain it has no owner, so it outlives
// its KafkaCluster.
func Claim(kc *v1beta1.KafkaCluster, in ClaimInput) *corev1ac.PersistentVolumeClaimApplyConfiguration {
	requests := corev1.ResourceList{corev1.ResourceStorage: in.Size}
	spec := corev1ac.PersistentVolumeClaimSpec().
		WithAccessModes(corev1.ReadWriteOnce).
		WithResources(corev1ac.VolumeResourceRequirements().WithRequests(requests))
	spec.StorageClassName, spec.VolumeAttributesClassName = in.StorageClassName, in.AttributesClassName
	if len(in.AccessModes) > 0 {
		spec.AccessModes = in.AccessModes
	}
	claim := corev1ac.PersistentVolumeClaim(cmp.Or(in.Name, cluster.ClaimName(kc.Name, in.ID, in.Volume)), kc.Namespace).
		WithLabels(retained(nodeLabels(kc, in.ID, in.Roles))).
		WithLabels(map[string]string{v1beta1.LabelVolume: in.Volume}).
		WithAnnotations(claimAnnotations(in)).
		WithSpec(spec)
	if kc.Spec.VolumeDeletionPolicy == v1beta1.DeleteVolumes {
		claim.WithOwnerReferences(cluster.OwnerReference(kc))
	}
	return claim
}

func claimAnnotations(in ClaimInput) map[string]string {
	annotations := map[string]string{v1beta1.AnnotationClusterID: in.ClusterID}
	if in.InitialControllers != "" {
		annotations[v1beta1.AnnotationInitialControllers] = in.InitialControllers
	}
	if in.Requested != "" {
		annotations[AnnotationRequested] = in.Requested
	}
	if in.Group != "" {
		annotations[v1beta1.AnnotationGroup] = in.Group
	}
	if in.HasFittedDefaults {
		annotations[AnnotationFittedDefaults] = yes
	}
	if in.HasMetadataLog {
		annotations[v1beta1.AnnotationMetadataLog] = yes
	}
	if in.QuorumEstablished {
		annotations[v1beta1.AnnotationQuorumEstablished] = yes
	}
	return annotations
}

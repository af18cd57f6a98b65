package v1beta1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
)

// Role is a KRaft role, as in process.roles (KIP-500).
// +kubebuilder:validation:Enum=controller;broker
type Role string

const (
	// RoleController takes part in the metadata quorum.
	RoleController Role = "controller"
	// RoleBroker stores partitions and serves clients.
	RoleBroker Role = "broker"
)

// NodeGroup is a group of Kafka nodes with the same roles, volumes and
// settings.
//
// +kubebuilder:validation:XValidation:rule="'broker' in self.roles || self.volumes.size() == 1",fieldPath=".volumes",message="a group with the role controller alone stores only the metadata log: give it exactly one volume"
// +kubebuilder:validation:XValidation:rule="has(self.metadataVolume) ? self.volumes.exists(v, v.name == self.metadataVolume) : self.volumes.size() == 1",fieldPath=".metadataVolume",message="a group with several volumes needs metadataVolume, the name of the volume that holds the metadata log"
type NodeGroup struct {
	// Name of the group.
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",message="name must start with a letter, contain only lower-case letters, digits and '-', and not end with '-'"
	// +required
	Name string `json:"name"`

	// Roles of the group's nodes: controller, broker, or both (combined nodes, for small clusters). A node's roles
	// cannot change.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=2
	// +listType=set
	// +required
	Roles []Role `json:"roles"`

	// IDs of the group's nodes (node.id), unique within the cluster.
	//
	// Add an ID to add a node, or remove one to decommission it. Koperator first drains the broker, and deletes its Pod
	// and volumes only when Kafka reports no replicas on them. Restore the ID to cancel the removal.
	// +kubebuilder:validation:MaxItems=1000
	// +kubebuilder:validation:items:Minimum=0
	// +kubebuilder:validation:items:Maximum=2147483647
	// +listType=set
	// +optional
	IDs []int32 `json:"ids,omitempty"`

	// Volumes for each node in the group. List several for JBOD.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:XValidation:rule="self.all(v, has(v.size))",message="every volume of a group needs a size, such as 100Gi"
	// +kubebuilder:validation:XValidation:rule="self.all(v, !has(v.existing))",message="an existing PVC belongs to one node: move existing to spec.nodes[].volumes"
	// +listType=map
	// +listMapKey=name
	// +required
	Volumes []Volume `json:"volumes"`

	// Name of the volume for the metadata log, which both brokers and controllers keep. Required only if the group has
	// several volumes. The metadata log cannot move to another volume later.
	// +kubebuilder:validation:MaxLength=20
	// +optional
	MetadataVolume string `json:"metadataVolume,omitempty"`

	NodeTemplate `json:",inline"`
}

// Node holds one node's overrides of its group's settings.
type Node struct {
	// ID of the node. If no group lists it, the entry has no effect and the SpecAccepted condition says so. A node that
	// is being removed still uses its entry if it restarts.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=2147483647
	// +required
	ID int32 `json:"id"`

	// Pauses changes to this node. It is still recovered if it fails.
	// +optional
	Paused bool `json:"paused,omitempty"`

	// Stops this node, and keeps its volumes and replicas. It waits while a partition would fall below min.insync.replicas,
	// or the quorum would lose its majority.
	// +optional
	Stopped bool `json:"stopped,omitempty"`

	// A second host name for the node, such as the one it had before an adoption: HOST.SERVICE.NAMESPACE.svc or
	// SERVICE.NAMESPACE.svc, with or without the cluster domain. Koperator creates that Service.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^([a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?[.])?[a-z]([-a-z0-9]{0,61}[a-z0-9])?[.][-a-z0-9]+[.]svc([.][-a-z0-9]+)*$`
	// +optional
	Alias string `json:"alias,omitempty"`

	// Volumes for this node only. A new name adds a volume, and the name of a group volume overrides that volume.
	// +kubebuilder:validation:MaxItems=32
	// +listType=map
	// +listMapKey=name
	// +optional
	Volumes []Volume `json:"volumes,omitempty"`

	NodeTemplate `json:",inline"`
}

// NodeTemplate holds settings for the cluster, a group or a node. The most specific level wins.
type NodeTemplate struct {
	// Kafka properties, as in server.properties. Numbers and booleans need no quotes. Per property, the node overrides
	// its group, and the group overrides the cluster. The SpecAccepted condition reports unknown properties and invalid
	// values.
	//
	// Koperator applies dynamic configuration without a restart. Other changes trigger a rolling restart according to
	// spec.rollout, and status.nodes[].restartReason shows each pending restart.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +kubebuilder:validation:MaxProperties=256
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	Config Config `json:"config,omitempty"`

	// CPU and memory for the Kafka container. They replace the inherited resources as a whole, so repeat any values
	// that you want to keep. New amounts are applied in place, unless they change the heap (see jvm.heap) or the QoS
	// class. Adding or removing a request or limit requires a restart.
	// +optional
	Resources *corev1.ResourceRequirements `json:"resources,omitempty"`

	// JVM settings for Kafka.
	// +optional
	JVM *JVM `json:"jvm,omitempty"`

	// Strategic merge patch for the Pod: metadata.labels, metadata.annotations and spec. The main container is named
	// kafka.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	PodTemplate *runtime.RawExtension `json:"podTemplate,omitempty"`
}

// JVM configures the Java virtual machine that runs Kafka.
type JVM struct {
	// Heap size (-Xms and -Xmx), such as 4Gi. Defaults to half the memory request, up to 6Gi, or to 1Gi without a
	// request. Kafka uses the remaining memory as page cache.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="!self.matches('[eE][-+0-9]') && isQuantity(self) && quantity(self).compareTo(quantity('32Mi')) >= 0",message="heap must be a quantity of at least 32Mi, such as 4Gi"
	// +optional
	Heap *resource.Quantity `json:"heap,omitempty"`

	// JVM options that replace the defaults of Kafka's start scripts (KAFKA_JVM_PERFORMANCE_OPTS).
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=512
	// +listType=atomic
	// +optional
	Options []string `json:"options,omitempty"`
}

// Volume is a PersistentVolumeClaim (PVC) that holds one Kafka log directory. It is mounted at /var/lib/kafka/NAME.
type Volume struct {
	// Name of the volume. For example, volume b of node 102 in the orders cluster is the PVC orders-102-b.
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]+$')",message="the name of a volume must contain only lower-case letters and digits, such as a"
	// +required
	Name string `json:"name"`

	// Size of the volume, such as 100Gi. It can grow if the StorageClass allows expansion. It never shrinks: if you
	// override a group's volume with a smaller size, the existing volume keeps its size.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="!self.matches('[eE][-+0-9]') && isQuantity(self) && (quantity(self).compareTo(quantity('1Mi')) >= 0 || oldSelf.hasValue() && self == oldSelf.value())",optionalOldSelf=true,message="size must be a quantity greater than zero with a unit, such as 100Gi, and at least 1Mi: a plain number means bytes, and m thousandths of a byte"
	// +optional
	Size *resource.Quantity `json:"size,omitempty"`

	// StorageClass of the volume. Defaults to the Kubernetes cluster's default StorageClass. It can only be
	// corrected until the PVC is bound.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	StorageClassName *string `json:"storageClassName,omitempty"`

	// VolumeAttributesClass of the volume, which sets IOPS or throughput. Changing it restarts nothing. Requires
	// Kubernetes 1.34 and a CSI driver that supports it.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +optional
	VolumeAttributesClassName *string `json:"volumeAttributesClassName,omitempty"`

	// An existing PVC with the node's data, instead of a new one. Only for spec.nodes, and requires spec.adoption. Koperator
	// never formats it.
	// +optional
	Existing *ExistingVolume `json:"existing,omitempty"`

	// Labels and annotations for the PVC, in addition to spec.commonMetadata.
	// +optional
	Metadata *Metadata `json:"metadata,omitempty"`
}

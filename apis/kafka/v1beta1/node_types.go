package v1beta1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
)

// Role is a role of a Kafka node in KRaft mode, as in process.roles
// (KIP-500).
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

	// Roles of the group's nodes: controller, broker, or both for a small
	// cluster. The roles of a node never change.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=2
	// +listType=set
	// +required
	Roles []Role `json:"roles"`

	// Ids of the group's nodes (node.id), each unique in the cluster.
	//
	// Add an id to get another node. Remove an id to remove its node: Koperator
	// first moves the data to other brokers, and deletes the Pod and the volumes
	// only once Kafka reports no replica on them. Put the id back to cancel the
	// removal.
	// +kubebuilder:validation:MaxItems=1000
	// +kubebuilder:validation:items:Minimum=0
	// +kubebuilder:validation:items:Maximum=2147483647
	// +listType=set
	// +optional
	IDs []int32 `json:"ids,omitempty"`

	// Volumes of each node in the group.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:XValidation:rule="self.all(v, has(v.size))",message="every volume of a group needs a size, such as 100Gi"
	// +listType=map
	// +listMapKey=name
	// +required
	Volumes []Volume `json:"volumes"`

	// Name of the volume that holds the metadata log, which brokers have too.
	// Needed only if the group has several volumes. The metadata log cannot move
	// to another volume later.
	// +kubebuilder:validation:MaxLength=20
	// +optional
	MetadataVolume string `json:"metadataVolume,omitempty"`

	NodeTemplate `json:",inline"`
}

// Node is what one node has that its group has not.
type Node struct {
	// Id of the node. If no group has this id, the entry has no effect, and the
	// condition SpecAccepted says so. A node that is being removed still uses its
	// entry when it restarts.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=2147483647
	// +required
	ID int32 `json:"id"`

	// Leaves the node as it is: nothing is changed on it, but it is still
	// repaired.
	// +optional
	Paused bool `json:"paused,omitempty"`

	// Volumes of this node alone: a new name adds a volume, the name of a group's
	// volume changes that volume for this node.
	// +kubebuilder:validation:MaxItems=32
	// +listType=map
	// +listMapKey=name
	// +optional
	Volumes []Volume `json:"volumes,omitempty"`

	NodeTemplate `json:",inline"`
}

// NodeTemplate can stand on the cluster, on a group and on a node. The nearest
// wins.
type NodeTemplate struct {
	// Kafka properties, as in server.properties. Numbers and booleans need no
	// quotes. Properties of a node are merged key by key over those of its group,
	// and these over those of the cluster. The condition SpecAccepted names
	// properties that Kafka does not know or would refuse.
	//
	// Where Kafka can change a property while it runs, Koperator does that.
	// Only other changes restart nodes, as spec.rollout says;
	// status.nodes[].restartReason announces each restart.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +kubebuilder:validation:MaxProperties=256
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	Config Config `json:"config,omitempty"`

	// CPU and memory of the Kafka container. These replace the resources of the
	// level above as a whole, so repeat what should stay. Other amounts need no
	// restart, unless they change the heap (see jvm.heap) or the QoS class. Adding
	// or removing a request or a limit does.
	// +optional
	Resources *corev1.ResourceRequirements `json:"resources,omitempty"`

	// Settings of the Java virtual machine that runs Kafka.
	// +optional
	JVM *JVM `json:"jvm,omitempty"`

	// Changes to the Pod: metadata.labels, metadata.annotations and spec, merged
	// like `kubectl patch --type=strategic`. The container that runs Kafka is
	// called kafka.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	PodTemplate *runtime.RawExtension `json:"podTemplate,omitempty"`
}

// JVM configures the Java virtual machine that runs Kafka.
type JVM struct {
	// Size of the heap (-Xms and -Xmx), such as 4Gi. By default half of the
	// requested memory, but at most 6Gi, and 1Gi if no memory is requested. Kafka
	// uses the rest of the memory as page cache.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="!self.matches('[eE][-+0-9]') && isQuantity(self) && quantity(self).compareTo(quantity('32Mi')) >= 0",message="heap must be a quantity of at least 32Mi, such as 4Gi"
	// +optional
	Heap *resource.Quantity `json:"heap,omitempty"`

	// Options that replace those of Kafka's own scripts
	// (KAFKA_JVM_PERFORMANCE_OPTS).
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=512
	// +listType=atomic
	// +optional
	Options []string `json:"options,omitempty"`
}

// Volume is a PersistentVolumeClaim with one of Kafka's log directories. It is
// mounted at /var/lib/kafka/NAME.
//
// +kubebuilder:validation:XValidation:rule="has(self.storageClassName) == has(oldSelf.storageClassName) && (!has(self.storageClassName) || self.storageClassName == oldSelf.storageClassName)",fieldPath=".storageClassName",message="the storageClassName of a volume cannot change: add a volume with another name and the new class, then remove this one. If it holds the metadata log, add new ids in another group instead, then remove the old ids"
type Volume struct {
	// Name of the volume. The volume b of node 102 in the cluster orders is the
	// PersistentVolumeClaim orders-102-b.
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]+$')",message="the name of a volume must contain only lower-case letters and digits, such as a"
	// +required
	Name string `json:"name"`

	// Size of the volume, such as 100Gi. It can grow if the StorageClass allows
	// that. It cannot shrink: if a node gets a smaller size than its group had,
	// its volume stays as large as it is.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="!self.matches('[eE][-+0-9]') && isQuantity(self) && quantity(self).isGreaterThan(quantity('0'))",message="size must be a quantity greater than zero, such as 100Gi"
	// +kubebuilder:validation:XValidation:rule="self.matches('[eE][-+0-9]') || !isQuantity(self) || !isQuantity(oldSelf) || quantity(self).compareTo(quantity(oldSelf)) >= 0",message="a volume cannot shrink: add a smaller one with another name, then remove this one. If it holds the metadata log, add new ids in another group instead, then remove the old ids"
	// +optional
	Size *resource.Quantity `json:"size,omitempty"`

	// StorageClass of the volume. By default the default class of the Kubernetes
	// cluster. It cannot change.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	StorageClassName *string `json:"storageClassName,omitempty"`
}

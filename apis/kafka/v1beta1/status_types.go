package v1beta1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// KafkaClusterStatus is the observed state of a Kafka cluster.
type KafkaClusterStatus struct {
	// Generation of the spec that this status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Hash of the KafkaAdjustments that this status describes. Absent if none is
	// in effect.
	// +kubebuilder:validation:MaxLength=16
	// +optional
	ObservedAdjustments string `json:"observedAdjustments,omitempty"`

	// Id that Kafka gave the cluster. It is stored on the volumes and never
	// changes.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	ClusterID string `json:"clusterID,omitempty"`

	// The state of the cluster in one line, for `kubectl get`.
	// +optional
	Summary *ClusterSummary `json:"summary,omitempty"`

	// The metadata quorum, as Kafka reports it.
	// +optional
	Quorum *QuorumStatus `json:"quorum,omitempty"`

	// The nodes of the spec, and those that are being removed.
	// +kubebuilder:validation:MaxItems=2000
	// +listType=atomic
	// +optional
	Nodes []NodeStatus `json:"nodes,omitempty"`

	// The addresses of brokers for clients outside the Kubernetes cluster, for
	// each listener with external. Written by envoy-manager.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=name
	// +optional
	ExternalListeners []ExternalListenerStatus `json:"externalListeners,omitempty"`

	// Cruise Control. Written by cruisecontrol-manager.
	// +optional
	CruiseControl *CruiseControlStatus `json:"cruiseControl,omitempty"`

	// The disruption in progress: a restart, a change of the quorum, or a
	// CruiseControlOperation. There is one at a time.
	// +optional
	Disruption *Disruption `json:"disruption,omitempty"`

	// Present while spec.diskBrake slows producers down.
	// +optional
	DiskBrake *DiskBrakeStatus `json:"diskBrake,omitempty"`

	// Every pending change, what blocks it, and since when. The first entry is
	// the cause, and what follows from it comes later.
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	// +optional
	BlockedBy []BlockedBy `json:"blockedBy,omitempty"`

	// The state of the cluster: Ready, and what it is derived from.
	// +kubebuilder:validation:MaxItems=32
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// Disruption is work that makes a part of the cluster unavailable for a while.
type Disruption struct {
	// Who does it: broker-manager, or the name of a CruiseControlOperation.
	// +kubebuilder:validation:MaxLength=253
	Holder string `json:"holder"`
	// What is being done.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	What string `json:"what,omitempty"`
	// When it began.
	Since metav1.Time `json:"since"`
}

// ClusterSummary is the state of the cluster in one line.
type ClusterSummary struct {
	// Ready and wanted brokers, such as 2/3.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Brokers string `json:"brokers,omitempty"`
	// Ready and wanted controllers, such as 3/3.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Controllers string `json:"controllers,omitempty"`
	// Nodes that need a restart, and why. Empty if there are none.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Rollout string `json:"rollout,omitempty"`
	// The first entry of blockedBy.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`
}

// QuorumStatus is the metadata quorum (KIP-595, KIP-853).
type QuorumStatus struct {
	// Id of the active controller; absent while there is none.
	// +optional
	Leader *int32 `json:"leader,omitempty"`
	// Ids of the voters.
	// +kubebuilder:validation:MaxItems=64
	// +listType=set
	// +optional
	Voters []int32 `json:"voters,omitempty"`
}

// NodePhase is the phase of a node's life.
// +kubebuilder:validation:MaxLength=32
type NodePhase string

const (
	// NodePending has no running Pod yet.
	NodePending NodePhase = "Pending"
	// NodeJoining runs, but has not joined the cluster yet.
	NodeJoining NodePhase = "Joining"
	// NodeRunning is a member of the cluster.
	NodeRunning NodePhase = "Running"
	// NodeRestarting is being restarted by Koperator.
	NodeRestarting NodePhase = "Restarting"
	// NodeDraining is no longer in the spec, but still holds data.
	NodeDraining NodePhase = "Draining"
	// NodeRemoving holds no data any more and is being deleted.
	NodeRemoving NodePhase = "Removing"
	// NodeFailed cannot run. Its condition says why.
	NodeFailed NodePhase = "Failed"
)

// NodeStatus is the state of one Kafka node.
type NodeStatus struct {
	// Id of the node.
	ID int32 `json:"id"`
	// Pending, Joining, Running, Restarting, Draining, Removing or Failed.
	// +optional
	Phase NodePhase `json:"phase,omitempty"`
	// Kubernetes Node that the Pod runs on.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	NodeName string `json:"nodeName,omitempty"`
	// Rack of the broker.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Rack string `json:"rack,omitempty"`
	// Version of Kafka that the Pod runs.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Version string `json:"version,omitempty"`
	// Tells this node from an earlier one with the same id: it changes when the
	// node starts again with a blank metadata volume.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	UID string `json:"uid,omitempty"`
	// Why the node needs a restart. Empty if it needs none.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	RestartReason string `json:"restartReason,omitempty"`
	// Volumes of the node.
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	// +optional
	Volumes []VolumeStatus `json:"volumes,omitempty"`
	// What is wrong with the node. Absent if nothing is.
	// +kubebuilder:validation:MaxItems=8
	// +listType=atomic
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// VolumePhase is the phase of a volume's life.
// +kubebuilder:validation:MaxLength=32
type VolumePhase string

const (
	// VolumeInUse is bound and in use. It is left out of the status, which has to
	// fit into etcd for a thousand nodes.
	VolumeInUse VolumePhase = ""
	// VolumePending is not bound yet.
	VolumePending VolumePhase = "Pending"
	// VolumeUnmounted is new, and waits for the restart of its node.
	VolumeUnmounted VolumePhase = "Unmounted"
	// VolumeResizing is growing.
	VolumeResizing VolumePhase = "Resizing"
	// VolumeDraining is no longer in the spec, but still holds replicas.
	VolumeDraining VolumePhase = "Draining"
	// VolumeRemoving holds no replica any more and is being deleted.
	VolumeRemoving VolumePhase = "Removing"
)

// VolumeStatus is the state of one volume of a node.
type VolumeStatus struct {
	// Name of the volume.
	// +kubebuilder:validation:MaxLength=20
	Name string `json:"name"`
	// Pending, Unmounted, Resizing, Draining or Removing. Absent while the volume is in use.
	// +optional
	Phase VolumePhase `json:"phase,omitempty"`
	// Tells this volume from an earlier one with the same name.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	UID string `json:"uid,omitempty"`
	// Capacity of the volume. Absent if it is the size in the spec.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Capacity string `json:"capacity,omitempty"`
}

// BlockedBy is a pending change and what blocks it.
type BlockedBy struct {
	// Id of the node that the change is about. Absent if it is about the whole
	// cluster.
	// +optional
	Node *int32 `json:"node,omitempty"`
	// The change, such as Restart or Remove.
	// +kubebuilder:validation:MaxLength=64
	Action string `json:"action"`
	// What blocks it, in one word.
	// +kubebuilder:validation:MaxLength=64
	Reason string `json:"reason"`
	// What blocks it, and what to do if it does not pass by itself.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`
	// Since when it is blocked.
	Since metav1.Time `json:"since"`
}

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

	// Kafka cluster ID. It is stored on the volumes and never changes.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	ClusterID string `json:"clusterID,omitempty"`

	// Kafka release of the metadata.version in effect, such as 4.3. No older release can run this cluster.
	// +kubebuilder:validation:MaxLength=8
	// +optional
	MetadataVersion string `json:"metadataVersion,omitempty"`

	// When metadata.version follows spec.version. Present during spec.metadataVersionDelay.
	// +optional
	MetadataVersionRisesAt *metav1.Time `json:"metadataVersionRisesAt,omitempty"`

	// One-line summary for `kubectl get`.
	// +optional
	Summary *ClusterSummary `json:"summary,omitempty"`

	// The metadata quorum, as reported by Kafka.
	// +optional
	Quorum *QuorumStatus `json:"quorum,omitempty"`

	// The nodes in the spec, and those being removed.
	// +kubebuilder:validation:MaxItems=2000
	// +listType=atomic
	// +optional
	Nodes []NodeStatus `json:"nodes,omitempty"`

	// Advertised addresses of each external listener. Written by envoy-manager.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=name
	// +optional
	ExternalListeners []ExternalListenerStatus `json:"externalListeners,omitempty"`

	// State of the rebalancing engine. Written by cruisecontrol-manager.
	// +optional
	CruiseControl *CruiseControlStatus `json:"cruiseControl,omitempty"`

	// The disruption in progress: a restart, a quorum change or a CruiseControlOperation. Only one runs at a time.
	// +optional
	Disruption *Disruption `json:"disruption,omitempty"`

	// Present while spec.diskBrake throttles producers.
	// +optional
	DiskBrake *DiskBrakeStatus `json:"diskBrake,omitempty"`

	// Use of the storage budgets in spec.allowedNamespaces.
	// +kubebuilder:validation:MaxItems=512
	// +listType=atomic
	// +optional
	StorageBudgets []StorageBudgetStatus `json:"storageBudgets,omitempty"`

	// Pending changes, with what blocks each and since when. The root cause comes first, followed by its consequences.
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	// +optional
	BlockedBy []BlockedBy `json:"blockedBy,omitempty"`

	// The Ready condition, and the conditions that it is derived from.
	// +kubebuilder:validation:MaxItems=32
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// Disruption is work that makes part of the cluster temporarily unavailable.
type Disruption struct {
	// Owner of the disruption: broker-manager, or the name of a CruiseControlOperation.
	// +kubebuilder:validation:MaxLength=253
	Holder string `json:"holder"`
	// Description of the work.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	What string `json:"what,omitempty"`
	// When the disruption started.
	Since metav1.Time `json:"since"`
}

// ClusterSummary is a one-line summary of the cluster.
type ClusterSummary struct {
	// Ready and desired brokers, such as 2/3.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Brokers string `json:"brokers,omitempty"`
	// Ready and desired controllers, such as 3/3. None counts as ready unless the quorum answers and has a leader.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Controllers string `json:"controllers,omitempty"`
	// Nodes that need a restart, and why. Empty if there are none.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Rollout string `json:"rollout,omitempty"`
	// The cluster's most urgent problem. Empty if there is none.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`
	// Kafka versions that the Pods run, separated by commas. Without Pods, it is spec.version.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Version string `json:"version,omitempty"`
}

// QuorumStatus is the metadata quorum (KIP-595, KIP-853).
type QuorumStatus struct {
	// ID of the active controller. Absent if there is none.
	// +optional
	Leader *int32 `json:"leader,omitempty"`
	// IDs of the voters.
	// +kubebuilder:validation:MaxItems=64
	// +listType=set
	// +optional
	Voters []int32 `json:"voters,omitempty"`
}

// NodePhase is the lifecycle phase of a node.
// +kubebuilder:validation:MaxLength=32
type NodePhase string

const (
	// NodePending has no running Pod yet.
	NodePending NodePhase = "Pending"
	// NodeJoining is running, but has not joined the cluster yet.
	NodeJoining NodePhase = "Joining"
	// NodeRunning is a member of the cluster.
	NodeRunning NodePhase = "Running"
	// NodeRestarting is being restarted by Koperator.
	NodeRestarting NodePhase = "Restarting"
	// NodeDraining is no longer in the spec, but still holds data.
	NodeDraining NodePhase = "Draining"
	// NodeRemoving is drained and being deleted.
	NodeRemoving NodePhase = "Removing"
	// NodeFailed cannot run. Its condition gives the reason.
	NodeFailed NodePhase = "Failed"
	// NodeStopping is being taken out of service on request.
	NodeStopping NodePhase = "Stopping"
	// NodeStopped is out of service on request, and has no Pod.
	NodeStopped NodePhase = "Stopped"
)

// NodeStatus is the state of one Kafka node.
type NodeStatus struct {
	// ID of the node.
	ID int32 `json:"id"`
	// Pending, Joining, Running, Restarting, Draining, Removing, Failed, Stopping or Stopped.
	// +optional
	Phase NodePhase `json:"phase,omitempty"`
	// Worker node that the Pod runs on.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	NodeName string `json:"nodeName,omitempty"`
	// Rack of the broker.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Rack string `json:"rack,omitempty"`
	// Kafka version that the Pod runs.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Version string `json:"version,omitempty"`
	// Distinguishes this node from an earlier one with the same ID. It changes when the node starts with an empty
	// metadata volume.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	UID string `json:"uid,omitempty"`
	// Why the node needs a restart. Empty if no restart is pending.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	RestartReason string `json:"restartReason,omitempty"`
	// Volumes of the node.
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	// +optional
	Volumes []VolumeStatus `json:"volumes,omitempty"`
	// Problems with the node. Absent while it is healthy.
	// +kubebuilder:validation:MaxItems=8
	// +listType=atomic
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// VolumePhase is the lifecycle phase of a volume.
// +kubebuilder:validation:MaxLength=32
type VolumePhase string

const (
	// VolumeInUse is bound and in use. It is omitted from the status, which must fit in etcd with a thousand nodes.
	VolumeInUse VolumePhase = ""
	// VolumePending is not bound yet.
	VolumePending VolumePhase = "Pending"
	// VolumeUnmounted is new, and waits for its node to restart.
	VolumeUnmounted VolumePhase = "Unmounted"
	// VolumeResizing is being expanded.
	VolumeResizing VolumePhase = "Resizing"
	// VolumeDraining is no longer in the spec, but still holds replicas.
	VolumeDraining VolumePhase = "Draining"
	// VolumeRemoving is drained and being deleted.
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
	// Distinguishes this volume from an earlier one with the same name.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	UID string `json:"uid,omitempty"`
	// Capacity of the volume. Absent if it equals the size in the spec.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Capacity string `json:"capacity,omitempty"`
}

// BlockedBy is a pending change and what blocks it.
type BlockedBy struct {
	// ID of the affected node. Absent for cluster-wide changes.
	// +optional
	Node *int32 `json:"node,omitempty"`
	// The pending change, such as Restart or Remove.
	// +kubebuilder:validation:MaxLength=64
	Action string `json:"action"`
	// Machine-readable reason why the change is blocked.
	// +kubebuilder:validation:MaxLength=64
	Reason string `json:"reason"`
	// What blocks the change, and what to do if it does not resolve on its own.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`
	// When the change became blocked.
	Since metav1.Time `json:"since"`
}

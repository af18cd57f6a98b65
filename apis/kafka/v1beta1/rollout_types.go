package v1beta1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// Rollout configures when and how rolling restarts happen. status.nodes[].restartReason shows each pending restart.
// These settings do not delay the recovery of nodes that are down.
//
// +kubebuilder:validation:XValidation:rule="self.policy != 'Window' || (has(self.windows) && self.windows.size() > 0)",fieldPath=".windows",message="the policy Window needs windows, such as {schedule: '0 2 * * 6', duration: 4h}"
type Rollout struct {
	// Automatic (default) restarts nodes as soon as it is safe. Window restarts them only during the maintenance
	// windows. Manual restarts only nodes whose Pods have the kafka.koperator.dev/restart annotation, which requests a
	// restart under any policy.
	// +kubebuilder:validation:Enum=Automatic;Manual;Window
	// +kubebuilder:default=Automatic
	// +optional
	Policy RolloutPolicy `json:"policy,omitempty"`

	// Maintenance windows for the Window policy. A node's restart that is in progress finishes even if the window
	// closes.
	// +kubebuilder:validation:MaxItems=16
	// +listType=atomic
	// +optional
	Windows []Window `json:"windows,omitempty"`

	// Maximum number of brokers that restart in parallel, as a number or a percentage of all brokers, such as 25%.
	// Defaults to 10%, and is always at least one. A batch comes from one rack, and must leave every partition with
	// min.insync.replicas. The first broker with a new configuration restarts alone, as a canary.
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:XValidation:rule="type(self) == int ? self >= 1 : self.matches('^([1-9][0-9]?|100)%$')",message="maxUnavailable must be a number of brokers, such as 3, or a part of them, such as 25%"
	// +optional
	MaxUnavailable *intstr.IntOrString `json:"maxUnavailable,omitempty"`

	// How to handle partitions whose replication factor does not exceed min.insync.replicas, which are not writable
	// while one of their brokers restarts. Allow (default) restarts the broker anyway. Block waits until they have more
	// replicas.
	// +kubebuilder:validation:Enum=Allow;Block
	// +kubebuilder:default=Allow
	// +optional
	UnprotectedPartitions UnprotectedPartitions `json:"unprotectedPartitions,omitempty"`
}

// RolloutPolicy selects when nodes may restart to apply a change.
type RolloutPolicy string

const (
	// RolloutAutomatic restarts nodes as soon as it is safe.
	RolloutAutomatic RolloutPolicy = "Automatic"
	// RolloutManual restarts nodes on request.
	RolloutManual RolloutPolicy = "Manual"
	// RolloutWindow restarts nodes during maintenance windows.
	RolloutWindow RolloutPolicy = "Window"
)

// UnprotectedPartitions selects how to handle partitions that cannot stay writable during a restart.
type UnprotectedPartitions string

const (
	// UnprotectedAllow restarts their brokers anyway.
	UnprotectedAllow UnprotectedPartitions = "Allow"
	// UnprotectedBlock waits until they have more replicas.
	UnprotectedBlock UnprotectedPartitions = "Block"
)

// Window is a recurring maintenance window, such as every Saturday night.
type Window struct {
	// Cron schedule for the start of the window: `0 2 * * 6` means Saturdays at 02:00.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	// +required
	Schedule string `json:"schedule"`
	// Length of the window, such as 4h.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+(s|m|h))+$')",message="duration must be a duration, such as 4h or 90m"
	// +required
	Duration metav1.Duration `json:"duration"`
	// Time zone of the schedule, such as Europe/Budapest. Defaults to UTC.
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="self.matches('^[A-Za-z0-9+_/-]+$')",message="timeZone must be a name from the time zone database, such as Europe/Budapest"
	// +kubebuilder:default=UTC
	// +optional
	TimeZone string `json:"timeZone,omitempty"`
}

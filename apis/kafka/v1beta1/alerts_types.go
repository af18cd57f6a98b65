package v1beta1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// AlertsMode selects how changes requested by alerts are approved.
// +kubebuilder:validation:Enum=Automatic;Manual;DryRun
type AlertsMode string

const (
	// AlertsAutomatic approves every change within the limits.
	AlertsAutomatic AlertsMode = "Automatic"
	// AlertsManual requires a user's approval.
	AlertsManual AlertsMode = "Manual"
	// AlertsDryRun only shows what Automatic would approve.
	AlertsDryRun AlertsMode = "DryRun"
)

// Alerts configures alert-driven autoscaling. Commands that are not enabled here are refused.
type Alerts struct {
	// Automatic (default) approves every KafkaAdjustment within the limits. Manual requires your approval for each one.
	// DryRun only shows what Automatic would approve.
	// +optional
	Mode AlertsMode `json:"mode,omitempty"`

	// Lets alerts add brokers.
	// +optional
	UpScale *UpScaleLimits `json:"upScale,omitempty"`
	// Lets alerts remove brokers.
	// +optional
	DownScale *DownScaleLimits `json:"downScale,omitempty"`
	// Lets alerts expand volumes.
	// +optional
	ResizePvc *VolumeLimits `json:"resizePvc,omitempty"`
	// Lets alerts add volumes to brokers.
	// +optional
	AddPvc *AddPvcLimits `json:"addPvc,omitempty"`
	// Lets alerts increase a node's CPU or memory.
	// +optional
	Resources *ResourceLimits `json:"resources,omitempty"`
	// Lets alerts start a rebalance. Enable it with `rebalance: {}`.
	// +optional
	Rebalance *Enabled `json:"rebalance,omitempty"`
	// Lets alerts stop slow brokers. Enable it with `stopBroker: {}`.
	// +optional
	StopBroker *StopBrokerLimits `json:"stopBroker,omitempty"`
	// Custom commands for alerts.
	// +kubebuilder:validation:MaxItems=32
	// +listType=map
	// +listMapKey=name
	// +optional
	Actions []AlertAction `json:"actions,omitempty"`

	// Minimum time between changes to the same target, such as one volume or the broker count. Defaults to 30m.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,5}(s|m|h))+$') && duration(self) <= duration('24h')",message="must be a duration of at most 24h, such as 30m"
	// +optional
	Cooldown *metav1.Duration `json:"cooldown,omitempty"`
	// How long all nodes must have been running before alerts may scale or rebalance, because a broker outage makes the
	// other brokers look overloaded for a while. Volume expansion does not wait. Defaults to 10m.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,5}(s|m|h))+$') && duration(self) <= duration('24h')",message="must be a duration of at most 24h, such as 30m"
	// +optional
	StabilizationWindow *metav1.Duration `json:"stabilizationWindow,omitempty"`
	// Maximum number of adjustments that take effect in any 24 hours. Defaults to 10.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	// +optional
	MaxChangesPerDay int32 `json:"maxChangesPerDay,omitempty"`
}

// UpScaleLimits limits the upScale command.
type UpScaleLimits struct {
	// Node group that new brokers join. Defaults to the group in the alert's brokerConfigGroup annotation, or else the
	// first broker-only group.
	// +kubebuilder:validation:MaxLength=40
	// +optional
	Group string `json:"group,omitempty"`
	// Maximum number of brokers in the cluster.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	// +required
	MaxBrokers int32 `json:"maxBrokers"`
	// Adds one broker for each rack that the group spans, up to maxBrokers. A single broker relieves only its own rack
	// if every rack holds a replica of each partition. Has no effect without spec.rackAwareness.
	// +optional
	PerRack bool `json:"perRack,omitempty"`
}

// DownScaleLimits limits the downScale command.
type DownScaleLimits struct {
	// Minimum number of brokers in the cluster.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	// +required
	MinBrokers int32 `json:"minBrokers"`
}

// StopBrokerLimits limits the stopBroker command.
type StopBrokerLimits struct {
	// Maximum number of stopped brokers, including those that users have stopped. Defaults to 1.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	// +optional
	MaxBrokers int32 `json:"maxBrokers,omitempty"`
	// Starts the broker again after this time, such as 1h. By default it stays stopped until a user starts it.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,5}(s|m|h))+$') && duration(self) >= duration('1m')",message="must be a duration of at least 1m, such as 2h"
	// +optional
	Duration *metav1.Duration `json:"duration,omitempty"`
}

// VolumeLimits limits the size of volumes.
type VolumeLimits struct {
	// Maximum volume size, such as 2Ti.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="!self.matches('[eE][-+0-9]') && isQuantity(self) && (quantity(self).compareTo(quantity('1Mi')) >= 0 || oldSelf.hasValue() && self == oldSelf.value())",optionalOldSelf=true,message="must be a number of bytes with a unit, such as 100Gi, and at least 1Mi: the unit m means thousandths of a byte"
	// +required
	MaxSize resource.Quantity `json:"maxSize"`
}

// AddPvcLimits limits the addPvc command.
type AddPvcLimits struct {
	VolumeLimits `json:",inline"`
	// Maximum number of volumes per broker.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	// +required
	MaxVolumes int32 `json:"maxVolumes"`
}

// ResourceLimits limits the resources command. A resource without a maximum is never increased.
type ResourceLimits struct {
	// Maximum CPU request of a node, such as 8.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="type(self) == int ? self > 0 : self.matches('^[1-9][0-9]*m?$')",message="must be a number of cores, such as 4 or 1500m"
	// +optional
	MaxCPU *resource.Quantity `json:"maxCPU,omitempty"`
	// Maximum memory request of a node, such as 32Gi.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="!self.matches('[eE][-+0-9]') && isQuantity(self) && (quantity(self).compareTo(quantity('1Mi')) >= 0 || oldSelf.hasValue() && self == oldSelf.value())",optionalOldSelf=true,message="must be a number of bytes with a unit, such as 100Gi, and at least 1Mi: the unit m means thousandths of a byte"
	// +optional
	MaxMemory *resource.Quantity `json:"maxMemory,omitempty"`
}

// AlertAction is a custom command for alerts.
//
// +kubebuilder:validation:XValidation:rule="[has(self.operation), has(self.adjustment), has(self.job)].exists_one(is, is)",message="an action needs exactly one of operation, adjustment and job"
type AlertAction struct {
	// Name that alerts use in their command annotation.
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z][a-zA-Z0-9]*$') && !(self in ['upScale', 'downScale', 'resizePvc', 'addPvc', 'resources', 'rebalance'])",message="the name of an action must be a word such as demoteBroker, and not that of a built-in command"
	// +required
	Name string `json:"name"`
	// A CruiseControlOperation spec, without clusterRef. If its type requires brokers and none are listed, it targets
	// the broker in the alert's brokerId label.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	Operation *runtime.RawExtension `json:"operation,omitempty"`
	// A KafkaAdjustment change, such as `resources: {cpu: 8}`. If it names no node, it targets the broker in the
	// alert's brokerId label.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	Adjustment *runtime.RawExtension `json:"adjustment,omitempty"`
	// A Job spec. Its containers receive the alert's labels as environment variables, such as ALERT_BROKERID. Jobs run
	// only in namespaces where you bind the koperator-cruisecontrol-manager-jobs ClusterRole.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	Job *runtime.RawExtension `json:"job,omitempty"`
}

package v1beta1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// CruiseControl configures LinkedIn's Cruise Control, which balances load and reassigns partitions when brokers or
// volumes are added or removed.
//
// +kubebuilder:validation:XValidation:rule="has(self.image) || has(self.external)",message="cruiseControl needs either an image of Cruise Control, or external with the address of a running one"
// +kubebuilder:validation:XValidation:rule="!(has(self.image) && has(self.external))",message="image is for a Cruise Control that Koperator runs, external for one that already runs: remove one of them"
// +kubebuilder:validation:XValidation:rule="!has(self.external) || !(has(self.imagePullPolicy) || has(self.config) || has(self.goals) || has(self.hardGoals) || has(self.networkCapacity) || has(self.resources) || has(self.podTemplate))",message="Koperator does not configure an external Cruise Control: remove imagePullPolicy, config, goals, hardGoals, networkCapacity, resources and podTemplate"
// +kubebuilder:validation:XValidation:rule="!has(self.external) || !self.metricsReporter.enabled || has(self.metricsReporter.image) || self.metricsReporter.?type.orValue('Plugin') == 'BuiltIn'",fieldPath=".metricsReporter",message="with external, the metrics reporter needs an image to be copied from: set metricsReporter.image, or set metricsReporter.type to BuiltIn, or metricsReporter.enabled to false"
// +kubebuilder:validation:XValidation:rule="!has(self.hardGoals) || (has(self.goals) && self.hardGoals.all(g, g in self.goals))",fieldPath=".hardGoals",message="every entry of hardGoals must also be in goals"
// +kubebuilder:validation:XValidation:rule="has(self.networkCapacity) || !has(self.goals) || !self.goals.exists(g, g.contains('Network') || g == 'PotentialNwOutGoal')",fieldPath=".goals",message="goals about the network need networkCapacity: set it, or remove the goals with Network or Nw in their names"
type CruiseControl struct {
	// Container image with Cruise Control in /opt/cruise-control. There is no official image: build one with
	// Koperator's Dockerfile, or use Strimzi's.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Image string `json:"image,omitempty"`

	// Image pull policy. Defaults to Always for the latest tag, and to IfNotPresent otherwise.
	// +kubebuilder:validation:Enum=Always;IfNotPresent;Never
	// +optional
	ImagePullPolicy corev1.PullPolicy `json:"imagePullPolicy,omitempty"`

	// Cruise Control version in the image. With the Kafka version, it decides the default of metricsReporter.type.
	// Defaults to 2.5.146.
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="self.matches('^(0|[1-9][0-9]{0,3})([.](0|[1-9][0-9]{0,3})){2}$')",message="version must be a version of Cruise Control, such as 2.5.146"
	// +optional
	Version string `json:"version,omitempty"`

	// Command that starts Cruise Control. Koperator appends the path to cruisecontrol.properties. Defaults to
	// /opt/cruise-control/kafka-cruise-control-start.sh.
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=512
	// +listType=atomic
	// +optional
	Command []string `json:"command,omitempty"`

	// Connects to an existing Cruise Control instead of deploying one.
	// +optional
	External *ExternalCruiseControl `json:"external,omitempty"`

	// Cruise Control properties, as in cruisecontrol.properties. A change restarts Cruise Control once it is not moving
	// data. Properties that Koperator manages are not allowed.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +kubebuilder:validation:MaxProperties=256
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	Config Config `json:"config,omitempty"`

	// Cruise Control goals, in priority order. The default goals spread replicas across racks and keep brokers and
	// volumes within capacity (both hard goals), and balance disk usage, replicas and leaders. Network goals require
	// networkCapacity.
	// +kubebuilder:validation:MaxItems=32
	// +listType=set
	// +optional
	Goals []Goal `json:"goals,omitempty"`

	// Goals that every operation must include. Listing a goal does not make it hard: Cruise Control treats only rack
	// and capacity goals as hard.
	// +kubebuilder:validation:MaxItems=32
	// +listType=set
	// +optional
	HardGoals []Goal `json:"hardGoals,omitempty"`

	// Network bandwidth of each broker. If unset, Cruise Control ignores network load.
	// +optional
	NetworkCapacity *NetworkCapacity `json:"networkCapacity,omitempty"`

	// How the brokers' load is reported to Cruise Control.
	// +kubebuilder:default={}
	// +optional
	MetricsReporter *MetricsReporter `json:"metricsReporter,omitempty"`

	// Which partition reassignments Koperator starts automatically, when, and with what throttle and concurrency. These
	// are the same settings as spec.rebalancing: use only one of the two.
	// +kubebuilder:default={}
	// +optional
	Automation *Automation `json:"automation,omitempty"`

	// CPU and memory for Cruise Control. The heap is 75% of the memory limit.
	// +optional
	Resources *corev1.ResourceRequirements `json:"resources,omitempty"`

	// Strategic merge patch for the Cruise Control Pod: metadata.labels, metadata.annotations and spec. The main
	// container is named cruise-control.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	PodTemplate *runtime.RawExtension `json:"podTemplate,omitempty"`
}

// Goal is the name of a Cruise Control goal, such as DiskCapacityGoal.
// +kubebuilder:validation:MaxLength=64
// +kubebuilder:validation:XValidation:rule="self.matches('^[A-Z][A-Za-z]*Goal$')",message="a goal must be the name of its class without the package, such as RackAwareGoal"
type Goal string

// ExternalCruiseControl is a Cruise Control instance that Koperator uses but does not manage.
type ExternalCruiseControl struct {
	// URL of the REST API, such as https://cruise-control.example.com:9090/kafkacruisecontrol.
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="isURL(self) && url(self).getScheme() in ['http', 'https'] && url(self).getHost() != '' && url(self).getQuery().size() == 0",message="url must be an HTTP address, such as https://cruise-control.example.com:9090/kafkacruisecontrol"
	// +required
	URL string `json:"url"`
	// Secret with the keys username and password, plus ca.crt if the server's certificate is not from a public CA.
	// +kubebuilder:validation:XValidation:rule="self.?name.orValue('') != ''",fieldPath=".name",message="secretRef needs the name of a Secret in the namespace of the cluster"
	// +optional
	SecretRef *corev1.LocalObjectReference `json:"secretRef,omitempty"`
}

// NetworkCapacity is the network bandwidth of each broker.
type NetworkCapacity struct {
	// Bytes per second that a broker can receive, such as 125Mi.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="type(self) == int ? self >= 1024 : !self.matches('[eE][-+0-9]') && isQuantity(self) && quantity(self).compareTo(quantity('1Ki')) >= 0",message="inbound must be a quantity of bytes per second, such as 125Mi"
	// +required
	Inbound resource.Quantity `json:"inbound"`
	// Bytes per second that a broker can send, such as 125Mi.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="type(self) == int ? self >= 1024 : !self.matches('[eE][-+0-9]') && isQuantity(self) && quantity(self).compareTo(quantity('1Ki')) >= 0",message="outbound must be a quantity of bytes per second, such as 125Mi"
	// +required
	Outbound resource.Quantity `json:"outbound"`
}

// MetricsReporter configures how the brokers' load is reported to Cruise Control.
type MetricsReporter struct {
	// Whether the load is reported. If false, supply it yourself, with your own sampler or your own producer for the
	// topic __CruiseControlMetrics. Defaults to true.
	// +kubebuilder:default=true
	// +optional
	Enabled *bool `json:"enabled,omitempty"`
	// Plugin: each broker runs Cruise Control's metrics reporter, so adding or removing it restarts the brokers.
	// BuiltIn: Koperator measures and reports the load, and CPU goals require spec.metrics. Defaults to BuiltIn from
	// Kafka 4.4 on, unless image or jar is set or the brokers already run the plugin there, and to Plugin otherwise.
	// +optional
	Type MetricsReporterType `json:"type,omitempty"`
	// Image that contains the plugin. Defaults to the Cruise Control image.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Image string `json:"image,omitempty"`
	// Path to the jar in the image. It can contain the * wildcard. Defaults to where the Cruise Control build puts it.
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="self.matches('^/[-A-Za-z0-9._/*]+[.]jar$')",message="jar must be the absolute path of a .jar file; it can contain '*'"
	// +optional
	Jar string `json:"jar,omitempty"`
}

// MetricsReporterType selects what reports the brokers' load.
// +kubebuilder:validation:Enum=Plugin;BuiltIn
type MetricsReporterType string

const (
	// MetricsReporterPlugin is Cruise Control's own reporter, which an init container copies into each broker Pod.
	MetricsReporterPlugin MetricsReporterType = "Plugin"
	// MetricsReporterBuiltIn is part of cruisecontrol-manager, and needs nothing in the brokers.
	MetricsReporterBuiltIn MetricsReporterType = "BuiltIn"
)

// Automation configures the partition reassignments that Koperator starts automatically, each as a
// CruiseControlOperation. It does not apply to operations that you create.
type Automation struct {
	// Set to false to turn off all of the following. Koperator still changes replication factors. Defaults to true.
	// +optional
	Enabled *bool `json:"enabled,omitempty"`
	// Rebalances onto new brokers. Defaults to true.
	// +kubebuilder:default=true
	// +optional
	AddBrokers *bool `json:"addBrokers,omitempty"`
	// Drains brokers that are removed from the spec. Defaults to true.
	// +kubebuilder:default=true
	// +optional
	RemoveBrokers *bool `json:"removeBrokers,omitempty"`
	// Rebalances a broker's data across its volumes when a volume is added. Defaults to true.
	// +kubebuilder:default=true
	// +optional
	RebalanceDisks *bool `json:"rebalanceDisks,omitempty"`
	// Drains volumes that are removed from the spec. Defaults to true.
	// +kubebuilder:default=true
	// +optional
	RemoveDisks *bool `json:"removeDisks,omitempty"`
	// Recreates offline replicas, such as those on a failed volume, on other brokers.
	// +optional
	FixOfflineReplicas *FixOfflineReplicasAutomation `json:"fixOfflineReplicas,omitempty"`
	// Rebalances the cluster on a schedule, or when its goals are violated.
	// +optional
	Rebalance *RebalanceAutomation `json:"rebalance,omitempty"`

	OperationPace `json:",inline"`

	// Automatic (default), or Manual: no data moves until a user approves the operation's proposal.
	// +kubebuilder:default=Automatic
	// +optional
	Approval ApprovalMode `json:"approval,omitempty"`
	// Proposals that move more data than this, such as 500Gi, always require approval.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="!self.matches('[eE][-+0-9]') && isQuantity(self) && quantity(self).compareTo(quantity('0')) >= 0",message="maxDataToMove must be a quantity, such as 500Gi"
	// +optional
	MaxDataToMove *resource.Quantity `json:"maxDataToMove,omitempty"`
}

// FixOfflineReplicasAutomation configures when offline replicas are replaced.
type FixOfflineReplicasAutomation struct {
	// Whether offline replicas are replaced automatically. If false, a broker that is down blocks operations until it
	// returns or you create a FixOfflineReplicas operation. Defaults to true.
	// +kubebuilder:default=true
	// +optional
	Enabled *bool `json:"enabled,omitempty"`
	// How long a replica must be offline before it is replaced, such as 1h. Until then, a broker that is down blocks
	// new operations. Defaults to 5m for a failed volume and 30m for a broker that is down.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+(s|m|h))+$')",message="after must be a duration, such as 30m or 1h"
	// +optional
	After *metav1.Duration `json:"after,omitempty"`
}

// RebalanceAutomation configures automatic rebalances: on a schedule, on goal violations, or both.
//
// +kubebuilder:validation:XValidation:rule="has(self.schedule) || has(self.onGoalViolation)",message="rebalance needs a schedule, such as '0 3 * * 6', or onGoalViolation, which can be {}"
type RebalanceAutomation struct {
	// Cron schedule for rebalances: `0 3 * * 6` means Saturdays at 03:00. A run is skipped if the previous one is still
	// in progress.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:XValidation:rule="self.matches('^(@(yearly|annually|monthly|weekly|daily|midnight|hourly)|[-0-9*/,]+( +[-0-9*/,?]+){2} +[-0-9A-Za-z*/,]+ +[-0-9A-Za-z*/,?]+)$')",message="schedule must have five fields, such as '0 3 * * 6', or be one of @hourly, @daily, @weekly, @monthly and @yearly"
	// +optional
	Schedule string `json:"schedule,omitempty"`
	// Time zone of the schedule, such as Europe/Budapest. Defaults to UTC.
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="self.matches('^[A-Za-z0-9+_/-]+$')",message="timeZone must be a name from the time zone database, such as Europe/Budapest"
	// +kubebuilder:default=UTC
	// +optional
	TimeZone string `json:"timeZone,omitempty"`
	// Rebalances the cluster when a goal is violated, unless a broker is down or other work is in progress. Enable it
	// with `onGoalViolation: {}`. For the built-in engine, a violation is a rack or capacity violation, or an imbalance
	// above 30%. A goal that a rebalance fails to meet triggers no further rebalance until it has been met. Adding or
	// removing this field restarts Cruise Control.
	// +optional
	OnGoalViolation *GoalViolationAutomation `json:"onGoalViolation,omitempty"`
}

// GoalViolationAutomation configures when a goal violation starts a rebalance. The Balanced condition reports what
// happens next.
type GoalViolationAutomation struct {
	// Maintenance windows in which the rebalance may start. Defaults to any time. A running reassignment continues
	// after the window closes. A rebalance that misses its window, or needs a retry after it, is withdrawn and
	// recreated in the next window. If a user approved it, it waits for the next window instead.
	// +kubebuilder:validation:MaxItems=16
	// +listType=atomic
	// +optional
	Windows []Window `json:"windows,omitempty"`
	// Minimum time between the last rebalance and the next, such as 12h. Defaults to 24h.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+(s|m|h))+$')",message="cooldown must be a duration, such as 12h or 90m"
	// +optional
	Cooldown *metav1.Duration `json:"cooldown,omitempty"`
	// More goals of the built-in engine that start a rebalance: TopicDistribution and TrafficDistribution. Every
	// rebalance pursues both, and the Balanced condition reports them, even if they are not listed.
	// +kubebuilder:validation:MaxItems=2
	// +kubebuilder:validation:items:MaxLength=32
	// +kubebuilder:validation:items:Enum=TopicDistribution;TrafficDistribution
	// +listType=set
	// +optional
	AdditionalGoals []string `json:"additionalGoals,omitempty"`
}

// CruiseControlStatus is the state of the rebalancing engine, whether built-in or Cruise Control.
type CruiseControlStatus struct {
	// NotReady, Loading (collecting load metrics), Ready, or Busy (moving data).
	// +optional
	Phase CruiseControlPhase `json:"phase,omitempty"`
	// Identifies the running process by Pod UID and container ID. A new process does not know the previous one's tasks.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Instance string `json:"instance,omitempty"`
	// Percentage of partitions with load metrics.
	// +optional
	MonitoredPercent *int32 `json:"monitoredPercent,omitempty"`
	// Name of the CruiseControlOperation in progress.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Operation string `json:"operation,omitempty"`
	// Number of CruiseControlOperations waiting to run.
	// +optional
	Queued int32 `json:"queued,omitempty"`
	// When the next scheduled rebalance is due.
	// +optional
	NextRebalance *metav1.Time `json:"nextRebalance,omitempty"`
	// Why the operation in progress has stalled. Absent while it advances.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Stalled string `json:"stalled,omitempty"`
	// What you must do before an operation can continue, such as approve it. Absent if no operation waits for you.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	AwaitsUser string `json:"awaitsUser,omitempty"`
}

// CruiseControlPhase is the phase of Cruise Control.
// +kubebuilder:validation:MaxLength=32
type CruiseControlPhase string

const (
	// CruiseControlNotReady means that it does not respond.
	CruiseControlNotReady CruiseControlPhase = "NotReady"
	// CruiseControlLoading means that it responds, but is still collecting load metrics.
	CruiseControlLoading CruiseControlPhase = "Loading"
	// CruiseControlReady means that it can compute proposals.
	CruiseControlReady CruiseControlPhase = "Ready"
	// CruiseControlBusy means that it is moving data.
	CruiseControlBusy CruiseControlPhase = "Busy"
)

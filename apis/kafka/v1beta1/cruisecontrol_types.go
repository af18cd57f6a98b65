package v1beta1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// CruiseControl configures LinkedIn's Cruise Control. It moves data to new
// brokers and volumes, and away from those that are being removed, and
// balances the load.
//
// +kubebuilder:validation:XValidation:rule="has(self.image) || has(self.external)",message="cruiseControl needs either an image of Cruise Control, or external with the address of a running one"
// +kubebuilder:validation:XValidation:rule="!(has(self.image) && has(self.external))",message="image is for a Cruise Control that Koperator runs, external for one that already runs: remove one of them"
// +kubebuilder:validation:XValidation:rule="!has(self.external) || !(has(self.imagePullPolicy) || has(self.config) || has(self.goals) || has(self.hardGoals) || has(self.networkCapacity) || has(self.resources) || has(self.podTemplate))",message="Koperator does not configure an external Cruise Control: remove imagePullPolicy, config, goals, hardGoals, networkCapacity, resources and podTemplate"
// +kubebuilder:validation:XValidation:rule="!has(self.external) || !self.metricsReporter.enabled || has(self.metricsReporter.image)",fieldPath=".metricsReporter",message="with external, the metrics reporter needs an image to be copied from: set metricsReporter.image, or set metricsReporter.enabled to false"
// +kubebuilder:validation:XValidation:rule="!has(self.hardGoals) || (has(self.goals) && self.hardGoals.all(g, g in self.goals))",fieldPath=".hardGoals",message="every entry of hardGoals must also be in goals"
// +kubebuilder:validation:XValidation:rule="has(self.networkCapacity) || !has(self.goals) || !self.goals.exists(g, g.contains('Network') || g == 'PotentialNwOutGoal')",fieldPath=".goals",message="goals about the network need networkCapacity: set it, or remove the goals with Network or Nw in their names"
type CruiseControl struct {
	// Image with Cruise Control in /opt/cruise-control. There is no official one:
	// build it with Koperator's Dockerfile, or use Strimzi's.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Image string `json:"image,omitempty"`

	// When the image is pulled. By default as for any Pod: always for the tag
	// latest, otherwise only if it is missing.
	// +kubebuilder:validation:Enum=Always;IfNotPresent;Never
	// +optional
	ImagePullPolicy corev1.PullPolicy `json:"imagePullPolicy,omitempty"`

	// Version of Cruise Control in the image. By default 2.5.146. Koperator checks
	// whether it works with the version of Kafka.
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="self.matches('^(0|[1-9][0-9]{0,3})([.](0|[1-9][0-9]{0,3})){2}$')",message="version must be a version of Cruise Control, such as 2.5.146"
	// +optional
	Version string `json:"version,omitempty"`

	// Command that starts Cruise Control. Koperator appends the path of
	// cruisecontrol.properties. By default
	// /opt/cruise-control/kafka-cruise-control-start.sh.
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=512
	// +listType=atomic
	// +optional
	Command []string `json:"command,omitempty"`

	// Use a Cruise Control that already runs, instead of one that Koperator runs.
	// +optional
	External *ExternalCruiseControl `json:"external,omitempty"`

	// Properties of Cruise Control, as in cruisecontrol.properties. A change
	// restarts Cruise Control once it moves no data. Properties that Koperator
	// sets itself are not allowed.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +kubebuilder:validation:MaxProperties=256
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	Config Config `json:"config,omitempty"`

	// Goals of Cruise Control, the most important first. By default replicas are
	// spread over racks, no broker or volume gets more than it can hold (these are
	// hard goals), and disk usage, replicas and leaders are spread evenly. Goals
	// about the network need networkCapacity.
	// +kubebuilder:validation:MaxItems=32
	// +listType=set
	// +optional
	Goals []Goal `json:"goals,omitempty"`

	// Goals that every operation has to include. This does not make a goal hard:
	// in Cruise Control, those about racks and capacities are, and no others.
	// +kubebuilder:validation:MaxItems=32
	// +listType=set
	// +optional
	HardGoals []Goal `json:"hardGoals,omitempty"`

	// Network bandwidth of each broker. By default Cruise Control ignores the
	// network.
	// +optional
	NetworkCapacity *NetworkCapacity `json:"networkCapacity,omitempty"`

	// The plugin that reports the load of each broker to Cruise Control.
	// +kubebuilder:default={}
	// +optional
	MetricsReporter *MetricsReporter `json:"metricsReporter,omitempty"`

	// What Koperator moves automatically, when, and how fast. These are the same
	// settings as spec.rebalancing: use one of the two.
	// +kubebuilder:default={}
	// +optional
	Automation *Automation `json:"automation,omitempty"`

	// CPU and memory of Cruise Control. Its heap is three quarters of the memory
	// limit.
	// +optional
	Resources *corev1.ResourceRequirements `json:"resources,omitempty"`

	// Changes to the Pod of Cruise Control: metadata.labels, metadata.annotations
	// and spec, merged like `kubectl patch --type=strategic`. The container that
	// runs Cruise Control is called cruise-control.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	PodTemplate *runtime.RawExtension `json:"podTemplate,omitempty"`
}

// Goal is the name of a goal of Cruise Control, such as DiskCapacityGoal.
// +kubebuilder:validation:MaxLength=64
// +kubebuilder:validation:XValidation:rule="self.matches('^[A-Z][A-Za-z]*Goal$')",message="a goal must be the name of its class without the package, such as RackAwareGoal"
type Goal string

// ExternalCruiseControl is a Cruise Control that Koperator uses but does not
// run.
type ExternalCruiseControl struct {
	// URL of its REST API, such as
	// https://cruise-control.example.com:9090/kafkacruisecontrol.
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="isURL(self) && url(self).getScheme() in ['http', 'https'] && url(self).getHost() != '' && url(self).getQuery().size() == 0",message="url must be an HTTP address, such as https://cruise-control.example.com:9090/kafkacruisecontrol"
	// +required
	URL string `json:"url"`
	// Secret with the keys username and password, and ca.crt if the certificate is
	// not from a public authority.
	// +kubebuilder:validation:XValidation:rule="self.?name.orValue('') != ''",fieldPath=".name",message="secretRef needs the name of a Secret in the namespace of the cluster"
	// +optional
	SecretRef *corev1.LocalObjectReference `json:"secretRef,omitempty"`
}

// NetworkCapacity is the network bandwidth of each broker.
type NetworkCapacity struct {
	// Bytes per second that a broker can receive, such as 125Mi.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="!self.matches('[eE][-+0-9]') && isQuantity(self) && quantity(self).compareTo(quantity('1Ki')) >= 0",message="inbound must be a quantity of bytes per second, such as 125Mi"
	// +required
	Inbound resource.Quantity `json:"inbound"`
	// Bytes per second that a broker can send, such as 125Mi.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="!self.matches('[eE][-+0-9]') && isQuantity(self) && quantity(self).compareTo(quantity('1Ki')) >= 0",message="outbound must be a quantity of bytes per second, such as 125Mi"
	// +required
	Outbound resource.Quantity `json:"outbound"`
}

// MetricsReporter is the plugin that reports the load of each broker to Cruise
// Control. An init container copies it from an image into the broker's Pod.
type MetricsReporter struct {
	// Whether the brokers have it. By default true. Without it, configure Cruise
	// Control to read the metrics from elsewhere, such as Prometheus. A change
	// restarts the brokers.
	// +kubebuilder:default=true
	// +optional
	Enabled *bool `json:"enabled,omitempty"`
	// Image that it is copied from. By default the image of Cruise Control.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Image string `json:"image,omitempty"`
	// Path of the jar in that image, which can contain *. By default the path
	// where Cruise Control's own build puts it.
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="self.matches('^/[-A-Za-z0-9._/*]+[.]jar$')",message="jar must be the absolute path of a .jar file; it can contain '*'"
	// +optional
	Jar string `json:"jar,omitempty"`
}

// Automation is what Koperator moves by itself, when, and how fast. It creates
// a CruiseControlOperation each time. Operations that you create have their own
// settings.
type Automation struct {
	// Moves data to new brokers. By default true.
	// +kubebuilder:default=true
	// +optional
	AddBrokers *bool `json:"addBrokers,omitempty"`
	// Moves data away from brokers that are no longer in the spec. By default
	// true.
	// +kubebuilder:default=true
	// +optional
	RemoveBrokers *bool `json:"removeBrokers,omitempty"`
	// Spreads the data of a broker over its volumes when it gets a new one. By
	// default true.
	// +kubebuilder:default=true
	// +optional
	RebalanceDisks *bool `json:"rebalanceDisks,omitempty"`
	// Moves data away from volumes that are no longer in the spec. By default
	// true.
	// +kubebuilder:default=true
	// +optional
	RemoveDisks *bool `json:"removeDisks,omitempty"`
	// Replaces offline replicas, such as those on a failed volume, with new ones
	// on other brokers.
	// +optional
	FixOfflineReplicas *FixOfflineReplicasAutomation `json:"fixOfflineReplicas,omitempty"`
	// Rebalances the cluster on a schedule, or when its goals are violated.
	// +optional
	Rebalance *RebalanceAutomation `json:"rebalance,omitempty"`

	OperationPace `json:",inline"`

	// Automatic (the default), or Manual: no data moves until somebody approves
	// the proposal of the operation.
	// +kubebuilder:default=Automatic
	// +optional
	Approval ApprovalMode `json:"approval,omitempty"`
	// A proposal that moves more data than this, such as 500Gi, always needs
	// approval.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="!self.matches('[eE][-+0-9]') && isQuantity(self) && quantity(self).compareTo(quantity('0')) >= 0",message="maxDataToMove must be a quantity, such as 500Gi"
	// +optional
	MaxDataToMove *resource.Quantity `json:"maxDataToMove,omitempty"`
}

// FixOfflineReplicasAutomation is when offline replicas are replaced.
type FixOfflineReplicasAutomation struct {
	// Whether offline replicas are replaced automatically. By default true. If
	// false, operations wait for a broker that is down until it is back, or until
	// you create an operation of type FixOfflineReplicas.
	// +kubebuilder:default=true
	// +optional
	Enabled *bool `json:"enabled,omitempty"`
	// How long a replica must be offline before it is replaced, such as 1h. By
	// default 5m on a volume that has failed, and 30m on a broker that is down.
	// Until then, no operation begins while a broker is down.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+(s|m|h))+$')",message="after must be a duration, such as 30m or 1h"
	// +optional
	After *metav1.Duration `json:"after,omitempty"`
}

// RebalanceAutomation is when the cluster is rebalanced: on a schedule, when
// its goals are violated, or both.
//
// +kubebuilder:validation:XValidation:rule="has(self.schedule) || has(self.onGoalViolation)",message="rebalance needs a schedule, such as '0 3 * * 6', or onGoalViolation, which can be {}"
type RebalanceAutomation struct {
	// When to rebalance, in cron format: `0 3 * * 6` is every Saturday at 3 a.m. A
	// run is skipped while the last one is still in progress.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:XValidation:rule="self.matches('^(@(yearly|annually|monthly|weekly|daily|midnight|hourly)|[-0-9*/,]+( +[-0-9*/,?]+){2} +[-0-9A-Za-z*/,]+ +[-0-9A-Za-z*/,?]+)$')",message="schedule must have five fields, such as '0 3 * * 6', or be one of @hourly, @daily, @weekly, @monthly and @yearly"
	// +optional
	Schedule string `json:"schedule,omitempty"`
	// Time zone of the schedule, such as Europe/Budapest. By default UTC.
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="self.matches('^[A-Za-z0-9+_/-]+$')",message="timeZone must be a name from the time zone database, such as Europe/Budapest"
	// +kubebuilder:default=UTC
	// +optional
	TimeZone string `json:"timeZone,omitempty"`
	// Rebalances the cluster when a goal is violated, but not while a broker is
	// down or other work is in progress. With the built-in engine, that means a
	// rack or capacity violation, or an imbalance of more than 30%. A goal that a
	// rebalance leaves violated does not start another one until it has been met.
	// {} is enough. Adding or removing it restarts Cruise Control.
	// +optional
	OnGoalViolation *GoalViolationAutomation `json:"onGoalViolation,omitempty"`
}

// GoalViolationAutomation is when a violated goal starts a rebalance. The
// condition Balanced says what happens next.
type GoalViolationAutomation struct {
	// When such a rebalance may begin. By default at any time. Data that is
	// moving goes on when the window ends. A rebalance that is late, or has to try
	// again after that, is withdrawn, and the next window gets a new one. One that
	// a person has approved waits for the next window instead.
	// +kubebuilder:validation:MaxItems=16
	// +listType=atomic
	// +optional
	Windows []Window `json:"windows,omitempty"`
	// How long after the last rebalance the next one may start, such as 12h. By
	// default 24h.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+(s|m|h))+$')",message="cooldown must be a duration, such as 12h or 90m"
	// +optional
	Cooldown *metav1.Duration `json:"cooldown,omitempty"`
}

// CruiseControlStatus is the state of the engine that moves data: Cruise
// Control, or the built-in one.
type CruiseControlStatus struct {
	// NotReady, Loading (it does not know enough about the load yet), Ready, or
	// Busy (it is moving data).
	// +optional
	Phase CruiseControlPhase `json:"phase,omitempty"`
	// The running process: the uid of its Pod, and the id of its container. A new
	// process knows nothing of the tasks of the previous one.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Instance string `json:"instance,omitempty"`
	// Percentage of partitions whose load is known.
	// +optional
	MonitoredPercent *int32 `json:"monitoredPercent,omitempty"`
	// Name of the CruiseControlOperation in progress.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Operation string `json:"operation,omitempty"`
	// Number of CruiseControlOperations that wait for it.
	// +optional
	Queued int32 `json:"queued,omitempty"`
	// When the next scheduled rebalance is due.
	// +optional
	NextRebalance *metav1.Time `json:"nextRebalance,omitempty"`
}

// CruiseControlPhase is the phase of Cruise Control.
// +kubebuilder:validation:MaxLength=32
type CruiseControlPhase string

const (
	// CruiseControlNotReady does not answer.
	CruiseControlNotReady CruiseControlPhase = "NotReady"
	// CruiseControlLoading answers, but does not know enough about the load yet.
	CruiseControlLoading CruiseControlPhase = "Loading"
	// CruiseControlReady can make proposals.
	CruiseControlReady CruiseControlPhase = "Ready"
	// CruiseControlBusy is moving data.
	CruiseControlBusy CruiseControlPhase = "Busy"
)

package v1beta1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// Envoy configures the proxies for external clients. All of a cluster's proxies share one load balancer, unless you
// define groups.
type Envoy struct {
	// Envoy image, with the same layout as the official envoyproxy/envoy image. Defaults to the version that this
	// Koperator release was tested with.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Image string `json:"image,omitempty"`

	// Image pull policy. Defaults to Always for the latest tag, and to IfNotPresent otherwise.
	// +kubebuilder:validation:Enum=Always;IfNotPresent;Never
	// +optional
	ImagePullPolicy corev1.PullPolicy `json:"imagePullPolicy,omitempty"`

	// Number of proxies, per group if groups are defined. Defaults to 2.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100
	// +optional
	Replicas *int32 `json:"replicas,omitempty"`

	// Set to true if an autoscaler, such as a HorizontalPodAutoscaler, manages the number of proxies. `replicas` is
	// then only the initial count.
	// +optional
	Autoscaled bool `json:"autoscaled,omitempty"`

	// CPU and memory for the Envoy container. Envoy runs one worker thread per CPU in the limit (--concurrency).
	// Without a limit, it runs one per requested CPU, and at least two.
	// +optional
	Resources *corev1.ResourceRequirements `json:"resources,omitempty"`

	// Maximum number of open connections per proxy, across all listeners. Defaults to 50000.
	// +kubebuilder:validation:Minimum=100
	// +kubebuilder:validation:Maximum=10000000
	// +optional
	MaxConnections int64 `json:"maxConnections,omitempty"`

	// How a proxy drains its connections before it stops.
	// +optional
	Drain *EnvoyDrain `json:"drain,omitempty"`

	// Proxy groups, each with its own Deployment and load balancers. For example, one group per zone keeps client
	// traffic within the zone. By default, one group serves all brokers.
	//
	// In PortPerBroker mode, only the first group's brokers advertise the listener's domain. The other brokers
	// advertise their own group's load balancer.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=name
	// +optional
	Groups []EnvoyGroup `json:"groups,omitempty"`

	// Strategic merge patch for the proxy Pods: metadata.labels, metadata.annotations and spec. The main container is
	// named envoy.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	PodTemplate *runtime.RawExtension `json:"podTemplate,omitempty"`

	// Strategic merge patch for the proxy Deployments: metadata.labels, metadata.annotations and spec.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	DeploymentTemplate *runtime.RawExtension `json:"deploymentTemplate,omitempty"`
}

// EnvoyDrain configures graceful proxy shutdown. The proxy becomes unready, waits for the load balancer to stop
// sending new connections, and then closes its connections gradually.
type EnvoyDrain struct {
	// Seconds to wait for the load balancer to stop sending new connections. Defaults to 10.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=900
	// +optional
	DeregistrationSeconds *int32 `json:"deregistrationSeconds,omitempty"`
	// Seconds over which connections are closed. Defaults to 30.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=900
	// +optional
	TimeoutSeconds *int32 `json:"timeoutSeconds,omitempty"`
}

// EnvoyGroup is a group of proxies that serves a subset of the brokers. The first group provides the bootstrap
// address.
type EnvoyGroup struct {
	// Name of the group, such as zone-a.
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')",message="name must contain only lower-case letters, digits and '-', such as zone-a"
	// +required
	Name string `json:"name"`
	// Node groups whose brokers this group serves. The first group also serves all unassigned brokers.
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=40
	// +listType=set
	// +optional
	NodeGroups []string `json:"nodeGroups,omitempty"`
	// IDs of individual brokers that this group serves, regardless of their node group.
	// +kubebuilder:validation:MaxItems=1000
	// +kubebuilder:validation:items:Minimum=0
	// +listType=set
	// +optional
	Brokers []int32 `json:"brokers,omitempty"`
	// Number of proxies in this group. Defaults to spec.envoy.replicas.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100
	// +optional
	Replicas *int32 `json:"replicas,omitempty"`
	// Labels that select the worker nodes for this group's proxies.
	// +kubebuilder:validation:MaxProperties=16
	// +kubebuilder:validation:XValidation:rule="self.all(k, k.size() <= 317 && self[k].size() <= 63)",message="the key of a label can have 317 characters at most, and its value 63"
	// +optional
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`
	// Annotations for this group's Services. They are merged with the listener's annotations and take precedence.
	// +kubebuilder:validation:MaxProperties=64
	// +kubebuilder:validation:XValidation:rule="self.all(k, k.size() <= 317 && self[k].size() <= 4096)",message="the key of an annotation can have 317 characters at most, and its value 4096"
	// +optional
	ServiceAnnotations map[string]string `json:"serviceAnnotations,omitempty"`
}

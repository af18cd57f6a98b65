package v1beta1

// Metrics makes Kafka and Cruise Control serve metrics for Prometheus, with the
// Java agent of the JMX exporter. An init container copies it from an image.
type Metrics struct {
	// Image with a shell and the jar of the agent, version 1.0.1 or later. By
	// default the image that was installed with Koperator. A new default restarts
	// no Kafka node: each one gets it with its next Pod.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Image string `json:"image,omitempty"`

	// Path of the jar in that image, which can contain *. By default
	// /opt/jmx-exporter/*.jar.
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="self.matches('^/[-A-Za-z0-9._/*]+[.]jar$')",message="jar must be the absolute path of a .jar file; it can contain '*'"
	// +optional
	Jar string `json:"jar,omitempty"`

	// Topics whose traffic is shown separately, with three series for each topic on
	// each broker. A name can contain *. By default none. A change restarts nothing.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=249
	// +kubebuilder:validation:items:Pattern=`^[-A-Za-z0-9._*]+$`
	// +listType=atomic
	// +optional
	Topics []string `json:"topics,omitempty"`

	// Labels by which your Prometheus selects PodMonitors. Koperator creates one if
	// the Prometheus operator is installed.
	// +kubebuilder:validation:MaxProperties=16
	// +optional
	PodMonitorLabels map[string]LabelValue `json:"podMonitorLabels,omitempty"`
}

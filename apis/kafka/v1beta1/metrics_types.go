package v1beta1

// Metrics exposes Prometheus metrics for Kafka and Cruise Control through the JMX exporter's Java agent. An init
// container copies the agent from an image.
type Metrics struct {
	// Image with a shell and the agent's jar, version 1.0.1 or later. Defaults to the image installed with Koperator. A
	// new default restarts no Kafka node: each node picks it up when its Pod is next recreated.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Image string `json:"image,omitempty"`

	// Path to the jar in the image. It can contain the * wildcard. Defaults to /opt/jmx-exporter/*.jar.
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="self.matches('^/[-A-Za-z0-9._/*]+[.]jar$')",message="jar must be the absolute path of a .jar file; it can contain '*'"
	// +optional
	Jar string `json:"jar,omitempty"`

	// Topics to export per-topic traffic metrics for, at three series per topic and broker. Names can contain the *
	// wildcard. Defaults to none. Changes need no restart.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=249
	// +kubebuilder:validation:items:Pattern=`^[-A-Za-z0-9._*]+$`
	// +listType=atomic
	// +optional
	Topics []string `json:"topics,omitempty"`

	// Labels that your Prometheus uses to select PodMonitors. Koperator creates a PodMonitor if the Prometheus Operator
	// is installed.
	// +kubebuilder:validation:MaxProperties=16
	// +optional
	PodMonitorLabels map[string]LabelValue `json:"podMonitorLabels,omitempty"`
}

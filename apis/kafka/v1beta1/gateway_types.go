package v1beta1

// GatewayReference identifies a Gateway API Gateway (https://gateway-api.sigs.k8s.io).
type GatewayReference struct {
	// Name of the Gateway.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +required
	Name string `json:"name"`
	// Namespace of the Gateway. Defaults to the KafkaCluster's namespace.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Namespace string `json:"namespace,omitempty"`
}

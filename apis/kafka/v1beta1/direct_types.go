package v1beta1

// DirectAccess exposes a listener without proxies: each broker advertises an address of its own. You manage the
// Services or load balancers behind these addresses, and Koperator never changes or deletes them.
type DirectAccess struct {
	// The clients' bootstrap.servers: one or more HOST:PORT, separated by commas. KafkaUser Secrets contain it.
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:XValidation:rule="self.matches('^(([-a-zA-Z0-9.]+|[[][0-9a-fA-F:]+[]]):[0-9]{1,5}(,|$))+$') && !self.endsWith(',')",message="bootstrap must be HOST:PORT, or several of them separated by commas without spaces, such as kafka.example.com:9094"
	// +required
	Bootstrap string `json:"bootstrap"`

	// The address of each broker. A new broker starts only when it has an entry. A changed address restarts its broker.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=128
	// +listType=map
	// +listMapKey=id
	// +required
	Brokers []DirectAddress `json:"brokers"`

	// Allows external access while TLS is disabled. Anyone on the network can then read and modify the traffic.
	// +optional
	AllowWithoutTLS bool `json:"allowWithoutTLS,omitempty"`
}

// DirectAddress is the address that routes to one broker.
type DirectAddress struct {
	// ID of the broker.
	// +kubebuilder:validation:Minimum=0
	// +required
	ID int32 `json:"id"`

	// Host name or IP address to advertise. For a node port, leave it out: the broker then advertises the primary IP
	// address of the worker node that it runs on.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="isIP(self) || self.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?([.][a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?)*$') && !self.matches('(^|[.])[0-9]+$')",message="host must be an IP address, or a DNS name in lower case and without a port, such as broker-1.example.com"
	// +optional
	Host string `json:"host,omitempty"`

	// Port to advertise: the load balancer's port, or the node port.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	// +required
	Port int32 `json:"port"`
}

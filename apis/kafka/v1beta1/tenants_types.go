package v1beta1

import "k8s.io/apimachinery/pkg/api/resource"

// AllowedNamespaces lets other namespaces use a KafkaCluster.
//
// +kubebuilder:validation:XValidation:rule="has(self.owns) || has(self.reads)",message="these namespaces could do nothing: add a prefix to owns, such as payments., or to reads"
// +kubebuilder:validation:XValidation:rule="!has(self.maxStorage) || has(self.owns)",fieldPath=".maxStorage",message="maxStorage limits the topics under the prefixes in owns: set it on the entry that owns them"
type AllowedNamespaces struct {
	// Selects namespaces by label. To select one by name, use the kubernetes.io/metadata.name label. An empty selector
	// matches all namespaces.
	// +required
	Selector NamespaceSelector `json:"selector"`

	// Prefixes of the topics, consumer groups and transactional IDs that these namespaces own. Their KafkaTopics can
	// manage these topics, and their KafkaUsers can have any permission on these resources.
	// +kubebuilder:validation:MaxItems=16
	// +listType=set
	// +optional
	Owns []NamePrefix `json:"owns,omitempty"`

	// Prefixes of the topics that KafkaUsers in these namespaces may read.
	// +kubebuilder:validation:MaxItems=16
	// +listType=set
	// +optional
	Reads []NamePrefix `json:"reads,omitempty"`

	// Maximum total number of partitions for each namespace: those of its KafkaTopics, and of the topics that clients
	// create under its prefixes. Existing topics are not affected. Unlimited by default.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	// +optional
	MaxPartitions int32 `json:"maxPartitions,omitempty"`

	// Maximum number of KafkaUsers in each namespace. Quotas apply per user, so more users mean more traffic. Each
	// KafkaConnectorSet has one. Existing users are not affected. Unlimited by default.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	// +optional
	MaxUsers int32 `json:"maxUsers,omitempty"`

	// Quotas for the KafkaUsers and KafkaConnectorSets in these namespaces that do not set their own.
	// +optional
	DefaultQuotas *NamespaceQuotas `json:"defaultQuotas,omitempty"`

	// Highest quotas that they can have. A user that asks for more, or has no quota, gets these.
	// +optional
	MaxQuotas *NamespaceQuotas `json:"maxQuotas,omitempty"`

	// Storage budget for all replicas of the topics under the prefixes in owns, such as 500Gi. Above it, new topics and
	// partitions are refused, and the users that write to these topics are throttled. Nothing is deleted.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="!self.matches('[eE][-+0-9]') && isQuantity(self) && quantity(self).compareTo(quantity('1Mi')) >= 0 && quantity(self).compareTo(quantity('1Pi')) <= 0",message="maxStorage must be a quantity of bytes between 1Mi and 1Pi, such as 500Gi"
	// +optional
	MaxStorage *resource.Quantity `json:"maxStorage,omitempty"`
}

// UserQuotas also accepts plain numbers, whose rules would exceed the cost limit of Kubernetes 1.32 within a list.

// NamespaceQuotas holds quotas for each user in a namespace, per broker.
type NamespaceQuotas struct {
	// Bytes per second that each user can write, such as 10Mi.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="!self.matches('[eE][-+0-9]') && isQuantity(self) && quantity(self).compareTo(quantity('1Ki')) >= 0",message="producerByteRate must be a quantity of at least 1Ki bytes per second, such as 10Mi"
	// +optional
	ProducerByteRate *resource.Quantity `json:"producerByteRate,omitempty"`

	// Bytes per second that each user can read, such as 10Mi.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="!self.matches('[eE][-+0-9]') && isQuantity(self) && quantity(self).compareTo(quantity('1Ki')) >= 0",message="consumerByteRate must be a quantity of at least 1Ki bytes per second, such as 10Mi"
	// +optional
	ConsumerByteRate *resource.Quantity `json:"consumerByteRate,omitempty"`

	// Percentage of broker thread time that each user can consume, where 100 is one thread.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	// +optional
	RequestPercentage int32 `json:"requestPercentage,omitempty"`

	// Partitions per second that each user can create or delete, across the cluster.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	// +optional
	ControllerMutationRate int32 `json:"controllerMutationRate,omitempty"`
}

// StorageBudgetStatus is the use of one maxStorage in spec.allowedNamespaces.
type StorageBudgetStatus struct {
	// Prefixes of the topics that share the budget.
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=249
	// +listType=atomic
	Prefixes []string `json:"prefixes"`
	// Size of their replicas, to within 2% of the budget.
	UsedBytes int64 `json:"usedBytes"`
	// The budget.
	MaxBytes int64 `json:"maxBytes"`
	// Bytes per second that each of their writers can write to each broker. Present while they are over budget.
	// +optional
	ProducerByteRate int64 `json:"producerByteRate,omitempty"`
	// Kafka refuses writes to these topics, because they have grown to 150% of the budget despite the lowest quota.
	// +optional
	Stopped bool `json:"stopped,omitempty"`
	// The largest of these topics. Present from 80% of the budget.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Largest string `json:"largest,omitempty"`
}

// NamespaceSelector selects namespaces.
type NamespaceSelector struct {
	// A namespace must have all of these labels.
	// +kubebuilder:validation:MaxProperties=16
	// +optional
	MatchLabels map[string]LabelValue `json:"matchLabels,omitempty"`
}

// LabelValue is the value of a label.
// +kubebuilder:validation:MaxLength=63
// +kubebuilder:validation:Pattern=`^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$`
type LabelValue string

// NamePrefix is a name prefix. It must end with a separator, because payments would also match payments-archive.
// +kubebuilder:validation:MaxLength=249
// +kubebuilder:validation:Pattern=`^[a-zA-Z0-9._-]*$`
// +kubebuilder:validation:XValidation:rule="self.endsWith('.') || self.endsWith('-') || self.endsWith('_')",message="a prefix must end with '.', '-' or '_', such as payments., so that it is not the beginning of another team's names by accident"
type NamePrefix string

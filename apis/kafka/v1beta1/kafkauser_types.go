package v1beta1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// KafkaUser is a user of a Kafka cluster, with its credentials and rights.
//
// Create it in the namespace of the application. Koperator writes the
// credentials into a Secret there, with everything that a client needs. The
// user has the rights that are listed here, and no others. In Kafka, its name is
// NAMESPACE.NAME.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:path=kafkausers,shortName=ku,categories=kafka
// +kubebuilder:printcolumn:name="Cluster",type=string,JSONPath=`.spec.clusterRef.name`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Secret",type=string,JSONPath=`.status.binding.name`,description="Secret with the credentials"
// +kubebuilder:printcolumn:name="User",type=string,JSONPath=`.status.username`,priority=1,description="Name of the user in Kafka"
// +kubebuilder:printcolumn:name="Message",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].message`,description="What is wrong"
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="self.metadata.name.size() <= 63",message="metadata.name must have at most 63 characters, because it is part of the user's certificate"
type KafkaUser struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// What the user authenticates with, and what it may do.
	// +required
	Spec KafkaUserSpec `json:"spec"`

	// The state of the user. It can be deleted at any time: Koperator writes it
	// again.
	// +optional
	Status KafkaUserStatus `json:"status,omitempty"`
}

// KafkaUserList is a list of KafkaUsers.
// +kubebuilder:object:root=true
type KafkaUserList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []KafkaUser `json:"items"`
}

// KafkaUserSpec is what a user authenticates with, and what it may do.
//
// +kubebuilder:validation:XValidation:rule="!has(self.rotation) || !has(self.authentication) || self.authentication.type != 'None' && !has(self.authentication.password)",fieldPath=".rotation",message="only credentials that Koperator makes are rotated: remove rotation. A password of your own changes with its Secret"
// +kubebuilder:validation:XValidation:rule="(has(self.authentication) && has(self.authentication.principal)) == (has(oldSelf.authentication) && has(oldSelf.authentication.principal)) && (!(has(self.authentication) && has(self.authentication.principal)) || self.authentication.principal == oldSelf.authentication.principal)",fieldPath=".authentication",message="the principal of a user cannot change: create another KafkaUser, and delete this one"
type KafkaUserSpec struct {
	// The KafkaCluster that the user belongs to. It never changes: to use another
	// cluster, create another KafkaUser.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a user cannot move to another cluster: create another KafkaUser, and delete this one when no client uses it any more"
	// +required
	ClusterRef NamespacedClusterReference `json:"clusterRef"`

	// How the user proves who it is. By default, with a certificate.
	// +optional
	Authentication *UserAuthentication `json:"authentication,omitempty"`

	// How often the credentials are replaced. Without it, certificates are renewed
	// before they expire, and passwords stay. To replace them now, set the
	// annotation kafka.koperator.dev/rotate to another value.
	// +optional
	Rotation *CredentialRotation `json:"rotation,omitempty"`

	// Topics that the user writes to. A name that ends with `*` stands for all
	// topics that begin with the rest.
	// +kubebuilder:validation:MaxItems=256
	// +listType=set
	// +optional
	Produce []TopicPattern `json:"produce,omitempty"`

	// Topics that the user reads from, each with a consumer group.
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	// +optional
	Consume []Consumption `json:"consume,omitempty"`

	// All other rights, as in Kafka.
	// +kubebuilder:validation:MaxItems=256
	// +listType=atomic
	// +optional
	ACLs []ACL `json:"acls,omitempty"`

	// Limits of the user, on each broker. Without them, the defaults of the Kafka
	// cluster apply.
	// +optional
	Quotas *UserQuotas `json:"quotas,omitempty"`

	// Name of the Secret for the credentials. By default NAME-kafka.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="!format.dns1123Subdomain().validate(self).hasValue()",message="secretName must be a name for a Secret: lower-case letters, digits, '-' and '.'"
	// +optional
	SecretName string `json:"secretName,omitempty"`

	// Adds keystore.p12 and truststore.p12 to the Secret, for programs that cannot
	// read PEM. Their password is in keystore-password.
	// +optional
	PKCS12 bool `json:"pkcs12,omitempty"`
}

// NamespacedClusterReference names a KafkaCluster, which can be in another
// namespace.
type NamespacedClusterReference struct {
	// Name of the KafkaCluster.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +required
	Name string `json:"name"`

	// Namespace of the KafkaCluster, which must list this one in
	// spec.allowedNamespaces. By default the same namespace.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Namespace string `json:"namespace,omitempty"`
}

// From returns the KafkaCluster that an object in a namespace refers to.
func (r NamespacedClusterReference) From(namespace string) types.NamespacedName {
	if r.Namespace != "" {
		namespace = r.Namespace
	}
	return types.NamespacedName{Namespace: namespace, Name: r.Name}
}

// UserAuthentication says how a user proves who it is.
//
// +kubebuilder:validation:XValidation:rule="!has(self.password) || self.type == 'SCRAM'",fieldPath=".password",message="only a user with type SCRAM has a password: change type, or remove password"
// +kubebuilder:validation:XValidation:rule="!has(self.principal) || self.type == 'None'",fieldPath=".principal",message="Koperator issues credentials only for the name NAMESPACE.NAME: set type to None, or remove principal"
type UserAuthentication struct {
	// TLS: a certificate. SCRAM: a user name and a password. None: something that
	// Koperator does not make, such as a token of your identity provider.
	// +kubebuilder:validation:Enum=TLS;SCRAM;None
	// +required
	Type AuthenticationType `json:"type"`

	// Name of the listener that the user connects to. By default the first one that
	// accepts the credentials, with encryption if there is one.
	// +kubebuilder:validation:MaxLength=15
	// +optional
	Listener string `json:"listener,omitempty"`

	// A password of your own. By default, Koperator makes one.
	// +optional
	Password *PasswordSource `json:"password,omitempty"`

	// Name of the user in Kafka, if it is not NAMESPACE.NAME: the subject of a
	// token or of a certificate, or ANONYMOUS for clients without authentication.
	// Only KafkaUsers in the namespace of the KafkaCluster can have it.
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="self.matches('^[^* ].*$') && !self.startsWith('User:')",message="principal must be the name of one user, without User: before it"
	// +optional
	Principal string `json:"principal,omitempty"`
}

// PasswordSource is a Secret with a password.
type PasswordSource struct {
	// Name of the Secret, in the namespace of the KafkaUser. A change is noticed
	// within a minute.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +required
	SecretName string `json:"secretName"`

	// Key of the password in the Secret. By default password.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Key string `json:"key,omitempty"`
}

// CredentialRotation says how often credentials are replaced.
//
// +kubebuilder:validation:XValidation:rule="!has(self.overlapDays) || self.overlapDays < self.everyDays",fieldPath=".overlapDays",message="overlapDays must be smaller than everyDays, because at most two passwords can be valid at the same time"
type CredentialRotation struct {
	// Days after which the credentials are replaced.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=365
	// +required
	EveryDays int32 `json:"everyDays"`

	// Days for which the previous password stays valid, so that clients can restart
	// meanwhile. By default 7, or half of everyDays if that is less. A previous
	// certificate stays valid until it expires, after half of everyDays.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=364
	// +optional
	OverlapDays *int32 `json:"overlapDays,omitempty"`
}

// TopicPattern is the name of a topic, or of all topics with a prefix.
// +kubebuilder:validation:MaxLength=249
// +kubebuilder:validation:XValidation:rule="self.matches('^([a-zA-Z0-9._-]+[*]?|[*])$')",message="a topic has only letters, digits, '.', '_' and '-' in its name; a '*' at the end stands for all topics that begin with the rest"
type TopicPattern string

// Consumption lets a user read topics.
type Consumption struct {
	// The topics. A name that ends with `*` stands for all topics that begin with
	// the rest.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=128
	// +listType=set
	// +required
	Topics []TopicPattern `json:"topics"`

	// The consumer group (group.id). If it ends with `*`, it stands for all groups
	// that begin with the rest.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	// +required
	Group string `json:"group"`
}

// ACL allows or denies operations on a resource.
//
// +kubebuilder:validation:XValidation:rule="has(self.name) == (self.resource != 'Cluster')",fieldPath=".name",message="name is required, except for the resource Cluster, which has none. A '*' stands for all names"
// +kubebuilder:validation:XValidation:rule="self.operations.all(o, o == 'All' || o in {'Topic': ['Read', 'Write', 'Create', 'Delete', 'Alter', 'Describe', 'DescribeConfigs', 'AlterConfigs'], 'Group': ['Read', 'Delete', 'Describe', 'DescribeConfigs', 'AlterConfigs'], 'Cluster': ['Create', 'Alter', 'Describe', 'ClusterAction', 'DescribeConfigs', 'AlterConfigs', 'IdempotentWrite'], 'TransactionalID': ['Write', 'Describe'], 'DelegationToken': ['Describe']}[self.resource])",fieldPath=".operations",message="Kafka has no such operation on this resource. Topic: Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, AlterConfigs. Group: Read, Delete, Describe, DescribeConfigs, AlterConfigs. Cluster: Create, Alter, Describe, ClusterAction, DescribeConfigs, AlterConfigs, IdempotentWrite. TransactionalID: Write, Describe. DelegationToken: Describe"
type ACL struct {
	// Type of the resource. Only KafkaUsers in the namespace of the KafkaCluster can
	// have rights on Cluster and DelegationToken.
	// +required
	Resource ResourceType `json:"resource"`

	// Name of the resource. If it ends with `*`, it stands for all names that begin
	// with the rest.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	// +optional
	Name string `json:"name,omitempty"`

	// Operations on the resource.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=11
	// +listType=set
	// +required
	Operations []ACLOperation `json:"operations"`

	// IP address that the user has to connect from. By default any.
	// +kubebuilder:validation:MaxLength=45
	// +kubebuilder:validation:XValidation:rule="isIP(self)",message="host must be an IP address: Kafka knows neither host names nor networks here"
	// +optional
	Host string `json:"host,omitempty"`

	// Allow or Deny. By default Allow. What is denied stays so, whatever else is
	// allowed.
	// +kubebuilder:validation:Enum=Allow;Deny
	// +optional
	Permission ACLPermission `json:"permission,omitempty"`
}

// ResourceType is a type of resource in Kafka.
// +kubebuilder:validation:Enum=Topic;Group;Cluster;TransactionalID;DelegationToken
type ResourceType string

// The types of resources.
const (
	ResourceTopic           ResourceType = "Topic"
	ResourceGroup           ResourceType = "Group"
	ResourceCluster         ResourceType = "Cluster"
	ResourceTransactionalID ResourceType = "TransactionalID"
	ResourceDelegationToken ResourceType = "DelegationToken"
)

// ACLOperation is an operation on a resource in Kafka.
// +kubebuilder:validation:Enum=All;Read;Write;Create;Delete;Alter;Describe;ClusterAction;DescribeConfigs;AlterConfigs;IdempotentWrite
type ACLOperation string

// Operations that Koperator itself speaks of.
const (
	OperationRead            ACLOperation = "Read"
	OperationWrite           ACLOperation = "Write"
	OperationDescribe        ACLOperation = "Describe"
	OperationDescribeConfigs ACLOperation = "DescribeConfigs"
)

// ACLPermission is what an ACL does.
type ACLPermission string

// DenyOperations takes rights away.
const DenyOperations ACLPermission = "Deny"

// UserQuotas limit a user on each broker.
type UserQuotas struct {
	// Bytes per second that the user can write, such as 10Mi.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="!self.matches('[eE][-+0-9]') && isQuantity(self) && quantity(self).compareTo(quantity('1Ki')) >= 0",message="producerByteRate must be a quantity of bytes per second, such as 10Mi"
	// +optional
	ProducerByteRate *resource.Quantity `json:"producerByteRate,omitempty"`

	// Bytes per second that the user can read, such as 10Mi.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="!self.matches('[eE][-+0-9]') && isQuantity(self) && quantity(self).compareTo(quantity('1Ki')) >= 0",message="consumerByteRate must be a quantity of bytes per second, such as 10Mi"
	// +optional
	ConsumerByteRate *resource.Quantity `json:"consumerByteRate,omitempty"`

	// Share of the time of a broker's threads: 100 is one thread.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	// +optional
	RequestPercentage int32 `json:"requestPercentage,omitempty"`

	// Partitions per second that the user can create and delete, in the whole
	// cluster.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	// +optional
	ControllerMutationRate int32 `json:"controllerMutationRate,omitempty"`
}

// KafkaUserStatus is the state of a user.
type KafkaUserStatus struct {
	// Generation of the spec that this status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Name of the user in Kafka. Its principal is User:USERNAME.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Username string `json:"username,omitempty"`

	// The Secret with the credentials, as in the Service Binding specification.
	// +optional
	Binding *BindingReference `json:"binding,omitempty"`

	// When the last credentials were made.
	// +optional
	CredentialsIssuedAt *metav1.Time `json:"credentialsIssuedAt,omitempty"`

	// SASL mechanism of the present password: SCRAM-SHA-256 or SCRAM-SHA-512.
	// Each new password takes the other one, so that the former password goes
	// on working.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	SASLMechanism string `json:"saslMechanism,omitempty"`

	// Ready is True when the credentials work and all rights are in force.
	// +kubebuilder:validation:MaxItems=8
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// BindingReference names a Secret in the same namespace.
type BindingReference struct {
	// Name of the Secret.
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

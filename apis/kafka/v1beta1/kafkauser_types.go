package v1beta1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// KafkaUser is a Kafka user with its credentials and ACLs.
//
// Create it in the application's namespace. Koperator writes a Secret there with the credentials and everything
// else that a client needs. The user has only the permissions listed here. Its name in Kafka is NAMESPACE.NAME,
// with a suffix once a certificate with that name has been revoked.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:path=kafkausers,shortName=ku;kopu,categories=koperator
// +kubebuilder:printcolumn:name="Cluster",type=string,JSONPath=`.spec.clusterRef.name`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Secret",type=string,JSONPath=`.status.binding.name`,description="Secret with the credentials"
// +kubebuilder:printcolumn:name="User",type=string,JSONPath=`.status.username`,priority=1,description="Name of the user in Kafka"
// +kubebuilder:printcolumn:name="Message",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].message`,description="What is wrong"
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="self.metadata.name.size() <= 63",message="metadata.name must have at most 63 characters, because it is part of the user's certificate"
// +kubebuilder:validation:XValidation:rule="self.spec.clusterRef == oldSelf.spec.clusterRef || self.spec.clusterRef.name == oldSelf.spec.clusterRef.name && oldSelf.?status.?__namespace__.hasValue() && [self, oldSelf].all(o, !has(o.spec.clusterRef.__namespace__) || o.spec.clusterRef.__namespace__ == oldSelf.status.__namespace__) || oldSelf.?status.?conditions.hasValue() && oldSelf.status.conditions.exists(c, c.reason == 'ClusterNotFound') && !has(oldSelf.status.binding)",fieldPath=".spec.clusterRef",message="a user cannot move to another cluster: create another KafkaUser, and delete this one when no client uses it any more"
type KafkaUser struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// The user's authentication and permissions.
	// +required
	Spec KafkaUserSpec `json:"spec"`

	// Observed state of the user. It is safe to delete at any time: Koperator rebuilds it.
	// +kubebuilder:default={"observedGeneration":-1}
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

// KafkaUserSpec defines a user's authentication and permissions.
//
// +kubebuilder:validation:XValidation:rule="!self.?rotation.?everyDays.hasValue() || !has(self.authentication) || self.authentication.type != 'None' && !has(self.authentication.password)",fieldPath=".rotation",message="only credentials that Koperator makes are rotated: remove rotation.everyDays. A password of your own changes with its Secret"
// +kubebuilder:validation:XValidation:rule="!has(self.rotation) || !self.?authentication.?mechanism.hasValue() || self.rotation.?overlapDays.orValue(1) == 0",fieldPath=".rotation",message="with a fixed mechanism, a new password replaces the previous one at once: set rotation.overlapDays to 0, or remove authentication.mechanism"
// +kubebuilder:validation:XValidation:rule="(has(self.authentication) && has(self.authentication.principal)) == (has(oldSelf.authentication) && has(oldSelf.authentication.principal)) && (!(has(self.authentication) && has(self.authentication.principal)) || self.authentication.principal == oldSelf.authentication.principal)",fieldPath=".authentication",message="the principal of a user cannot change: create another KafkaUser, and delete this one"
type KafkaUserSpec struct {
	// The KafkaCluster that the user belongs to. Immutable once the user has reached it: create another KafkaUser for another cluster.
	// +required
	ClusterRef NamespacedClusterReference `json:"clusterRef"`

	// How the user authenticates. Defaults to a client certificate (mutual TLS).
	// +optional
	Authentication *UserAuthentication `json:"authentication,omitempty"`

	// Credential rotation schedule. If unset, certificates are renewed before they expire, and passwords do not change.
	// To rotate immediately, set the kafka.koperator.dev/rotate annotation to a new value. If credentials have
	// leaked, set kafka.koperator.dev/revoke instead, which allows no overlap.
	// +optional
	Rotation *CredentialRotation `json:"rotation,omitempty"`

	// Topics that the user may write to. A trailing `*` matches all topics with that prefix.
	// +kubebuilder:validation:MaxItems=256
	// +listType=set
	// +optional
	Produce []TopicPattern `json:"produce,omitempty"`

	// Topics that the user may read from, each with a consumer group.
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	// +optional
	Consume []Consumption `json:"consume,omitempty"`

	// Kafka ACLs for permissions that produce and consume do not cover.
	// +kubebuilder:validation:MaxItems=256
	// +kubebuilder:validation:XValidation:rule="self.all(a, a.resource != 'Topic' || !has(a.name) || a.name.matches('^([a-zA-Z0-9._-]+[*]?|[*])$')) || oldSelf.hasValue() && self == oldSelf.value()",optionalOldSelf=true,message="the name in a Topic ACL matches no topic: use only letters, digits, '.', '_' and '-', with one ACL for each name. '*' is a wildcard only at the end"
	// +listType=atomic
	// +optional
	ACLs []ACL `json:"acls,omitempty"`

	// The user's quotas, per broker. If unset, the Kafka cluster's defaults apply.
	// +optional
	Quotas *UserQuotas `json:"quotas,omitempty"`

	// Name of the credentials Secret. Defaults to NAME-kafka.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="!format.dns1123Subdomain().validate(self).hasValue()",message="secretName must be a name for a Secret: lower-case letters, digits, '-' and '.'"
	// +optional
	SecretName string `json:"secretName,omitempty"`

	// Labels and annotations for the credentials Secret, for example for Reflector or Reloader.
	// +optional
	SecretTemplate *Metadata `json:"secretTemplate,omitempty"`

	// Adds keystore.p12 and truststore.p12 to the Secret, for clients that cannot read PEM. Their password is in
	// keystore-password.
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

	// Namespace of the KafkaCluster, whose spec.allowedNamespaces must select this object's namespace. Defaults to the
	// same namespace.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Namespace string `json:"namespace,omitempty"`
}

// From resolves the reference for an object in the given namespace.
func (r NamespacedClusterReference) From(namespace string) types.NamespacedName {
	if r.Namespace != "" {
		namespace = r.Namespace
	}
	return types.NamespacedName{Namespace: namespace, Name: r.Name}
}

// UserAuthentication configures how a user authenticates.
//
// +kubebuilder:validation:XValidation:rule="!has(self.password) || self.type == 'SCRAM'",fieldPath=".password",message="only a user with type SCRAM has a password: change type, or remove password"
// +kubebuilder:validation:XValidation:rule="!has(self.mechanism) || self.type == 'SCRAM'",fieldPath=".mechanism",message="only a user with type SCRAM has a mechanism: change type, or remove mechanism"
// +kubebuilder:validation:XValidation:rule="!has(self.principal) || self.type != 'TLS'",fieldPath=".principal",message="Koperator issues certificates only for the name NAMESPACE.NAME: set type to None or SCRAM, or remove principal"
// +kubebuilder:validation:XValidation:rule="!oldSelf.?reservePrincipal.orValue(false) || self.?reservePrincipal.orValue(false)",fieldPath=".reservePrincipal",message="reservePrincipal cannot be unset: delete the KafkaUser to release its principal"
type UserAuthentication struct {
	// TLS: a client certificate. SCRAM: a username and password. None: credentials that Koperator does not issue, such
	// as a token from your identity provider.
	// +kubebuilder:validation:Enum=TLS;SCRAM;None
	// +required
	Type AuthenticationType `json:"type"`

	// Name of the listener that the user connects to. Defaults to the first listener that accepts the credentials,
	// preferring encrypted ones.
	// +kubebuilder:validation:MaxLength=15
	// +optional
	Listener string `json:"listener,omitempty"`

	// Fixes the SASL mechanism, for clients that name it in their own configuration. Kafka keeps one password per
	// mechanism, so a new password then replaces the previous one at once. By default, each new password takes the
	// other mechanism, and both work for a while.
	// +kubebuilder:validation:Enum=SCRAM-SHA-512;SCRAM-SHA-256
	// +optional
	Mechanism string `json:"mechanism,omitempty"`

	// An existing password to use. By default, Koperator generates one.
	// +optional
	Password *PasswordSource `json:"password,omitempty"`

	// Name of the user in Kafka, instead of NAMESPACE.NAME: a SCRAM username, a token or certificate subject, or
	// ANONYMOUS for unauthenticated clients. Allowed only in the KafkaCluster's namespace.
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="self.matches('^[^* ].*$') && !self.startsWith('User:')",message="principal must be the name of one user, without User: before it"
	// +optional
	Principal string `json:"principal,omitempty"`

	// Allows a principal of the form NAMESPACE.NAME, such as jane.doe, if that namespace does not exist. A KafkaUser
	// that is later created there with that name is refused. So is the reservation, while a
	// certificate of a deleted KafkaUser with that name is still valid.
	// +optional
	ReservePrincipal bool `json:"reservePrincipal,omitempty"`
}

// PasswordSource refers to a password in a Secret.
type PasswordSource struct {
	// Name of the Secret, in the KafkaUser's namespace. Changes are picked up within a minute.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +required
	SecretName string `json:"secretName"`

	// Key of the password in the Secret. Defaults to password.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Key string `json:"key,omitempty"`
}

// CredentialRotation configures how often credentials are rotated.
//
// +kubebuilder:validation:XValidation:rule="has(self.everyDays) || has(self.overlapDays)",message="set everyDays to rotate on a schedule, or overlapDays to limit how long previous credentials work"
// +kubebuilder:validation:XValidation:rule="!has(self.overlapDays) || !has(self.everyDays) || self.overlapDays < self.everyDays",fieldPath=".overlapDays",message="overlapDays must be smaller than everyDays, because at most two passwords can be valid at the same time"
type CredentialRotation struct {
	// Days between rotations. By default, a password is rotated only on request.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=365
	// +optional
	EveryDays int32 `json:"everyDays,omitempty"`

	// Days that the previous password or certificate stays valid after a rotation, so that clients have time to restart.
	// Defaults to 7, or half of everyDays if that is less. Set it to 0 to end a running overlap now. If unset, a
	// certificate that is rotated on schedule stays valid until it expires, half of everyDays later.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=364
	// +optional
	OverlapDays *int32 `json:"overlapDays,omitempty"`
}

// TopicPattern is a topic name or prefix.
// +kubebuilder:validation:MaxLength=249
// +kubebuilder:validation:XValidation:rule="self.matches('^([a-zA-Z0-9._-]+[*]?|[*])$')",message="a topic has only letters, digits, '.', '_' and '-' in its name; a '*' at the end stands for all topics that begin with the rest"
type TopicPattern string

// GroupType is how the members of a group share records.
// +kubebuilder:validation:Enum=Consumer;Share;Streams
type GroupType string

// The types of group.
const (
	GroupConsumer GroupType = "Consumer"
	GroupShare    GroupType = "Share"
	GroupStreams  GroupType = "Streams"
)

// Consumption lets a user read topics.
//
// +kubebuilder:validation:XValidation:rule="!has(self.type) || self.type != 'Streams' || self.group.matches('^[a-zA-Z0-9._-]{1,200}$')",fieldPath=".group",message="the group of a Streams application is its application.id: use only letters, digits, '.', '_' and '-'"
// +kubebuilder:validation:XValidation:rule="has(self.type) && self.type == 'Share' || !has(self.startAt) && !has(self.lockDurationSeconds) && !has(self.deliveryLimit) && !has(self.deadLetterTopic)",fieldPath=".type",message="startAt, lockDurationSeconds, deliveryLimit and deadLetterTopic are for a queue: set type to Share. Other consumers choose their start with auto.offset.reset"
// +kubebuilder:validation:XValidation:rule="!self.group.endsWith('*') || !has(self.config) && (!has(self.type) || self.type != 'Share')",fieldPath=".group",message="Kafka keeps settings for one group at a time: name the group without '*'"
type Consumption struct {
	// Topic names. A trailing `*` matches all topics with that prefix.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=128
	// +listType=set
	// +required
	Topics []TopicPattern `json:"topics"`

	// Consumer group (group.id). A trailing `*` matches all groups with that prefix.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	// +required
	Group string `json:"group"`

	// Consumer, Share for a queue, or Streams for a Kafka Streams application whose application.id is the group. Streams
	// also grants the internal topics and transactions that begin with that ID and a hyphen. If unset, the group can
	// have any type.
	// +optional
	Type GroupType `json:"type,omitempty"`

	// Where a queue begins in a partition that it has not read yet. Defaults to Earliest, so that it misses no job from
	// before its first worker.
	// +kubebuilder:validation:Enum=Earliest;Latest
	// +optional
	StartAt string `json:"startAt,omitempty"`

	// How long a worker may hold a job before the queue gives it to another. Kafka's default is 30, and by default it
	// accepts 15 to 60.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=3600
	// +optional
	LockDurationSeconds int32 `json:"lockDurationSeconds,omitempty"`

	// How often the queue delivers a job before it gives up. Kafka's default is 5, and by default it accepts 2 to 10.
	// Needs Kafka 4.3.
	// +kubebuilder:validation:Minimum=2
	// +kubebuilder:validation:Maximum=25
	// +optional
	DeliveryLimit int32 `json:"deliveryLimit,omitempty"`

	// Topic that gets a copy of each job that is rejected or reaches the delivery limit, such as dlq.pay.jobs. Create it
	// with a KafkaTopic. The user may read it. Without one, Kafka drops such jobs. Needs Kafka 4.4.
	// +kubebuilder:validation:MaxLength=249
	// +kubebuilder:validation:Pattern=`^[a-zA-Z0-9._-]+$`
	// +optional
	DeadLetterTopic string `json:"deadLetterTopic,omitempty"`

	// Other group properties, such as consumer.session.timeout.ms. Koperator does not touch those that it has not set.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	Config Config `json:"config,omitempty"`
}

// ACL allows or denies operations on a resource.
//
// +kubebuilder:validation:XValidation:rule="has(self.name) == (self.resource != 'Cluster')",fieldPath=".name",message="name is required, except for the resource Cluster, which has none. A '*' stands for all names"
// +kubebuilder:validation:XValidation:rule="self.operations.all(o, o == 'All' || o in {'Topic': ['Read', 'Write', 'Create', 'Delete', 'Alter', 'Describe', 'DescribeConfigs', 'AlterConfigs'], 'Group': ['Read', 'Delete', 'Describe', 'DescribeConfigs', 'AlterConfigs'], 'Cluster': ['Create', 'Alter', 'Describe', 'ClusterAction', 'DescribeConfigs', 'AlterConfigs', 'IdempotentWrite'], 'TransactionalID': ['Write', 'Describe'], 'DelegationToken': ['Describe']}[self.resource])",fieldPath=".operations",message="Kafka has no such operation on this resource. Topic: Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, AlterConfigs. Group: Read, Delete, Describe, DescribeConfigs, AlterConfigs. Cluster: Create, Alter, Describe, ClusterAction, DescribeConfigs, AlterConfigs, IdempotentWrite. TransactionalID: Write, Describe. DelegationToken: Describe"
type ACL struct {
	// Resource type. Cluster and DelegationToken are allowed only for KafkaUsers in the KafkaCluster's namespace.
	// +required
	Resource ResourceType `json:"resource"`

	// Resource name. A trailing `*` matches all names with that prefix.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	// +optional
	Name string `json:"name,omitempty"`

	// Operations to allow or deny.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=11
	// +listType=set
	// +required
	Operations []ACLOperation `json:"operations"`

	// IP address that the user must connect from. From Kafka 4.4 on, it can be a network, such as 10.0.0.0/8. Defaults to
	// any address.
	// +kubebuilder:validation:MaxLength=49
	// +kubebuilder:validation:XValidation:rule="isIP(self) || isCIDR(self)",message="host must be an IP address or a network, such as 10.0.0.0/8: Kafka knows no host names here"
	// +optional
	Host string `json:"host,omitempty"`

	// Allow (default) or Deny. Deny takes precedence over any Allow.
	// +kubebuilder:validation:Enum=Allow;Deny
	// +optional
	Permission ACLPermission `json:"permission,omitempty"`
}

// ResourceType is a Kafka resource type.
// +kubebuilder:validation:Enum=Topic;Group;Cluster;TransactionalID;DelegationToken
type ResourceType string

// Resource types.
const (
	ResourceTopic           ResourceType = "Topic"
	ResourceGroup           ResourceType = "Group"
	ResourceCluster         ResourceType = "Cluster"
	ResourceTransactionalID ResourceType = "TransactionalID"
	ResourceDelegationToken ResourceType = "DelegationToken"
)

// ACLOperation is an operation on a Kafka resource.
// +kubebuilder:validation:Enum=All;Read;Write;Create;Delete;Alter;Describe;ClusterAction;DescribeConfigs;AlterConfigs;IdempotentWrite
type ACLOperation string

// Operations that Koperator's code refers to.
const (
	OperationRead            ACLOperation = "Read"
	OperationWrite           ACLOperation = "Write"
	OperationCreate          ACLOperation = "Create"
	OperationDelete          ACLOperation = "Delete"
	OperationAlter           ACLOperation = "Alter"
	OperationAlterConfigs    ACLOperation = "AlterConfigs"
	OperationAll             ACLOperation = "All"
	OperationDescribe        ACLOperation = "Describe"
	OperationDescribeConfigs ACLOperation = "DescribeConfigs"
)

// ACLPermission is whether an ACL allows or denies.
type ACLPermission string

// DenyOperations denies the ACL's operations.
const DenyOperations ACLPermission = "Deny"

// UserQuotas holds a user's quotas, per broker.
type UserQuotas struct {
	// Bytes per second that the user can write, such as 10Mi.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="type(self) == int ? self >= 1024 : !self.matches('[eE][-+0-9]') && isQuantity(self) && quantity(self).compareTo(quantity('1Ki')) >= 0",message="producerByteRate must be a quantity of bytes per second, such as 10Mi"
	// +optional
	ProducerByteRate *resource.Quantity `json:"producerByteRate,omitempty"`

	// Bytes per second that the user can read, such as 10Mi.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="type(self) == int ? self >= 1024 : !self.matches('[eE][-+0-9]') && isQuantity(self) && quantity(self).compareTo(quantity('1Ki')) >= 0",message="consumerByteRate must be a quantity of bytes per second, such as 10Mi"
	// +optional
	ConsumerByteRate *resource.Quantity `json:"consumerByteRate,omitempty"`

	// Percentage of broker thread time that the user can consume, where 100 is one thread.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	// +optional
	RequestPercentage int32 `json:"requestPercentage,omitempty"`

	// Partitions per second that the user can create or delete, across the cluster.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	// +optional
	ControllerMutationRate int32 `json:"controllerMutationRate,omitempty"`
}

// KafkaUserStatus is the observed state of a user.
type KafkaUserStatus struct {
	// Generation of the spec that this status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// The resource's own namespace. Validation rules cannot read it from the metadata, and need it to recognize defaults.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Namespace string `json:"namespace,omitempty"`

	// Name of the user in Kafka. Its principal is User:USERNAME.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Username string `json:"username,omitempty"`

	// The credentials Secret, as defined by the Service Binding specification.
	// +optional
	Binding *BindingReference `json:"binding,omitempty"`

	// When the current credentials were issued.
	// +optional
	CredentialsIssuedAt *metav1.Time `json:"credentialsIssuedAt,omitempty"`

	// SASL mechanism of the current password: SCRAM-SHA-256 or SCRAM-SHA-512. It alternates with each rotation, so that
	// the previous password keeps working.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	SASLMechanism string `json:"saslMechanism,omitempty"`

	// The credentials that still work, the current ones first.
	// +kubebuilder:validation:MaxItems=8
	// +listType=atomic
	// +optional
	Credentials []Credential `json:"credentials,omitempty"`

	// Identifies the value of the kafka.koperator.dev/revoke annotation that has been carried out, in case the Secret is lost.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	RevocationHash string `json:"revocationHash,omitempty"`

	// The user's quotas, if the KafkaCluster's spec.allowedNamespaces makes them differ from spec.quotas. A storage
	// budget or the disk brake can lower producerByteRate further.
	// +optional
	Quotas *UserQuotas `json:"quotas,omitempty"`

	// The group properties that Koperator has set for this user. It removes those that leave the spec.
	// +kubebuilder:validation:MaxItems=128
	// +listType=atomic
	// +optional
	Groups []GroupStatus `json:"groups,omitempty"`

	// What the KafkaCluster's spec.allowedNamespaces gives to the user's namespace. Unset in the cluster's own.
	// +optional
	Prefixes *NamespacePrefixes `json:"prefixes,omitempty"`

	// The images that the kubectl plugin runs in the user's namespace.
	// +optional
	Images *ToolImages `json:"images,omitempty"`

	// The Ready condition is True when the credentials work and all ACLs are in effect.
	// +kubebuilder:validation:MaxItems=8
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// GroupStatus names the properties that Koperator has set on a group.
type GroupStatus struct {
	// Name of the group.
	// +kubebuilder:validation:MaxLength=255
	Name string `json:"name"`

	// Names of the properties.
	// +kubebuilder:validation:MaxItems=128
	// +kubebuilder:validation:items:MaxLength=255
	// +listType=atomic
	Properties []string `json:"properties"`
}

// NamespacePrefixes are the names that a namespace may use. Its team cannot read them from the KafkaCluster.
type NamespacePrefixes struct {
	// Prefixes of its topics, groups and transactional IDs.
	// +kubebuilder:validation:MaxItems=8192
	// +kubebuilder:validation:items:MaxLength=249
	// +listType=atomic
	// +optional
	Owns []string `json:"owns,omitempty"`

	// Prefixes of other topics that it may read.
	// +kubebuilder:validation:MaxItems=8192
	// +kubebuilder:validation:items:MaxLength=249
	// +listType=atomic
	// +optional
	Reads []string `json:"reads,omitempty"`

	// Longer prefixes within those, which belong to other namespaces.
	// +kubebuilder:validation:MaxItems=8192
	// +kubebuilder:validation:items:MaxLength=249
	// +listType=atomic
	// +optional
	Except []string `json:"except,omitempty"`
}

// ToolImages are the images of the kubectl plugin's Pods.
type ToolImages struct {
	// Has Kafka's own tools.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Kafka string `json:"kafka,omitempty"`

	// Passes connections on to the brokers.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Relay string `json:"relay,omitempty"`
}

// Credential describes a certificate or a password that works.
type Credential struct {
	// TLS for a certificate, or SCRAM for a password.
	// +kubebuilder:validation:Enum=TLS;SCRAM
	Type AuthenticationType `json:"type"`

	// Its name in Kafka.
	// +kubebuilder:validation:MaxLength=512
	Username string `json:"username"`

	// True if it has been replaced, and is no longer in the Secret.
	// +optional
	Previous bool `json:"previous,omitempty"`

	// When it stops working. Unset for the current password.
	// +optional
	ValidUntil *metav1.Time `json:"validUntil,omitempty"`
}

// BindingReference names a Secret in the same namespace.
type BindingReference struct {
	// Name of the Secret.
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

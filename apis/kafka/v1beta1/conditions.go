package v1beta1

// Types of the conditions of a KafkaCluster, by the program that owns them.
const (
	// ConditionReady is derived from the others: the cluster serves its clients as the spec wants.
	ConditionReady = "Ready"
	// ConditionSpecAccepted is False while the spec holds something that the schema cannot refuse and Kafka would.
	ConditionSpecAccepted = "SpecAccepted"
	// ConditionNodesReady is True when every node of the spec is a running member of the cluster.
	ConditionNodesReady = "NodesReady"
	// ConditionQuorumAvailable is True when the metadata quorum has a leader.
	ConditionQuorumAvailable = "QuorumAvailable"
	// ConditionQuorumRecommended is False for an even number of controllers, which tolerates no more failures than
	// one controller less.
	ConditionQuorumRecommended = "QuorumRecommended"
	// ConditionKafkaReachable is True when Kafka answers the questions of broker-manager.
	ConditionKafkaReachable = "KafkaReachable"
	// ConditionConfigurationApplied is True when every node runs with the configuration of the spec.
	ConditionConfigurationApplied = "ConfigurationApplied"
	// ConditionAuthorizationEnforced is False while a cluster that ran without authorizer still allows everybody everything.
	ConditionAuthorizationEnforced = "AuthorizationEnforced"
	// ReasonAuthorizerStarting is that of AuthorizationEnforced while a first rule on a topic could close it to everybody else.
	ReasonAuthorizerStarting = "AuthorizerStarting"
	// ConditionListenersReady is False while a certificate or the keys for tokens cannot be used that the spec names for a listener. The
	// listener keeps those that it has.
	ConditionListenersReady = "ListenersReady"
	// ConditionStorageReady is True when every volume of the spec is mounted and has its size.
	ConditionStorageReady = "StorageReady"
	// ConditionReplicasInSync is True when every broker of the spec serves, and has caught up with all its partitions.
	ConditionReplicasInSync = "ReplicasInSync"
	// ConditionInternalTopicsReplicated exists only while it is False: an internal topic such as __consumer_offsets has fewer replicas
	// than the configuration asks for.
	ConditionInternalTopicsReplicated = "InternalTopicsReplicated"
	// ConditionCertificatesRenewed is False while something keeps certificates from being renewed, or a node from using them.
	ConditionCertificatesRenewed = "CertificatesRenewed"
)

// Conditions that envoy-manager owns.
const (
	// ConditionExternalAccessReady is True when every broker has its address on every listener with external and
	// every ready proxy has accepted it.
	ConditionExternalAccessReady = "ExternalAccessReady"
	// ConditionExternalAccessDegraded is True when a proxy rejects a part of its configuration, or has not accepted it
	// for a minute: brokers are no longer held back for it.
	ConditionExternalAccessDegraded = "ExternalAccessDegraded"
)

// Conditions that cruisecontrol-manager owns.
const (
	// ConditionCruiseControlReady is True when Cruise Control answers and can plan.
	ConditionCruiseControlReady = "CruiseControlReady"
	// ConditionDataPlaced is True when all data is where the spec wants it: no broker or volume waits for a move, and no move
	// failed.
	ConditionDataPlaced = "DataPlaced"
	// ConditionBalanced is True when Cruise Control finds all goals met. It is there only with automation.rebalance.onGoalViolation.
	ConditionBalanced = "Balanced"
)

// ConditionNodeHealthy is the condition of one node. It is there only while it is False, and says what is wrong.
const ConditionNodeHealthy = "Healthy"

// ReasonDiskFailed is why a broker is not healthy that serves without one of its disks.
const ReasonDiskFailed = "DiskFailed"

package v1beta1

// Labels and annotations on the objects of a KafkaCluster.
const (
	// LabelName, LabelInstance and LabelManagedBy are the recommended labels of Kubernetes.
	LabelName      = "app.kubernetes.io/name"
	LabelInstance  = "app.kubernetes.io/instance"
	LabelManagedBy = "app.kubernetes.io/managed-by"
	LabelComponent = "app.kubernetes.io/component"
	LabelVersion   = "app.kubernetes.io/version"

	// ComponentEnvoy is the value of LabelComponent on the proxies of a KafkaCluster.
	ComponentEnvoy = "envoy"
	// ComponentGateway is the value of LabelComponent on what leads from a Gateway
	// to the brokers of a KafkaCluster.
	ComponentGateway = "gateway"

	// ComponentCruiseControl is the value of LabelComponent on Cruise Control of a KafkaCluster.
	ComponentCruiseControl = "cruise-control"

	// LabelCluster names the KafkaCluster that an object belongs to.
	LabelCluster = "kafka.koperator.dev/cluster"
	// LabelNodeID is the id of the Kafka node that an object belongs to.
	LabelNodeID = "kafka.koperator.dev/node-id"
	// LabelVolume is the name of the volume that a PersistentVolumeClaim is for. Claims are found by their labels and
	// never by their names, because the replacement of a claim has another name.
	LabelVolume = "kafka.koperator.dev/volume"
	// LabelController and LabelBroker are "true" on Pods with that role.
	LabelController = "kafka.koperator.dev/controller"
	LabelBroker     = "kafka.koperator.dev/broker"
	// LabelClient is "true" on Pods that may connect to the listeners between nodes: Koperator's programs in their namespace, and
	// Cruise Control, which also has LabelCluster, in that of the cluster.
	LabelClient = "kafka.koperator.dev/client"

	// LabelUser names the KafkaUser that a Secret belongs to.
	LabelUser = "kafka.koperator.dev/user"
	// AnnotationRotate on a KafkaUser asks for new credentials whenever its value changes. On the Secret, it is the value that the
	// credentials were made for. On the Secret with the CA of a cluster, it lets the next CA sign as soon as everybody trusts it;
	// broker-manager then removes it.
	AnnotationRotate = "kafka.koperator.dev/rotate"
	// AnnotationIssued on the Secret of a KafkaUser is when its credentials were made.
	AnnotationIssued = "kafka.koperator.dev/issued"
	// AnnotationFormerUntil on the Secret of a KafkaUser is until when earlier passwords are valid. It goes when they are not.
	AnnotationFormerUntil = "kafka.koperator.dev/former-until"

	// LabelReleased is "true" on a Pod that may be evicted although the disruption budget is exhausted: its machine is being emptied.
	LabelReleased = "kafka.koperator.dev/released"
	// AnnotationReleasedWithout on such a Pod has the ids of the nodes that are away or may go. The release ends if another one fails.
	AnnotationReleasedWithout = "kafka.koperator.dev/released-without"

	// LabelOrigin says why Koperator created a CruiseControlOperation: OriginPlanner, OriginSchedule for every rebalance,
	// OriginTopics, OriginInternalTopics, or OriginAlerts.
	LabelOrigin = "kafka.koperator.dev/origin"
	// AnnotationTargets are the brokers or volumes that Koperator created an operation for, with their uids, so that it does
	// not create the same operation again.
	AnnotationTargets = "kafka.koperator.dev/targets"
	// AnnotationSequence orders the operations that Koperator has created in the same second.
	AnnotationSequence = "kafka.koperator.dev/sequence"
	// AnnotationConsent has the approval and the maxDataToMove that an operation has got from the automation, such as "Automatic 500Gi".
	AnnotationConsent = "kafka.koperator.dev/consent"
	// AnnotationBrokersDown marks a FixOfflineReplicas operation that Koperator has created for whole brokers, and not for volumes.
	AnnotationBrokersDown = "kafka.koperator.dev/brokers-down"
	// AnnotationWithdrawn says why Koperator cancelled an operation that it had created itself. If a person cancels one, the
	// annotation is missing, and Koperator does not create the operation again.
	AnnotationWithdrawn = "kafka.koperator.dev/withdrawn"
	// AnnotationUnmetGoals are the goals that a rebalance has left violated, and that were not met since: no other rebalance
	// starts because of them.
	AnnotationUnmetGoals = "kafka.koperator.dev/unmet-goals"
	// AnnotationViolatedGoals are the goals that Koperator created a rebalance for. It begins only in a window of onGoalViolation.
	AnnotationViolatedGoals = "kafka.koperator.dev/violated-goals"
	// AnnotationFinished is the phase in which an operation has ended. A backup keeps it, unlike the status and the UID.
	AnnotationFinished = "kafka.koperator.dev/finished"
	// AnnotationRecord is the UID under which the attempt of an operation is recorded. One that was restored from a backup has another UID.
	AnnotationRecord = "kafka.koperator.dev/record"

	// AnnotationClusterID is Kafka's cluster id, on every PersistentVolumeClaim.
	AnnotationClusterID = "kafka.koperator.dev/cluster-id"
	// AnnotationInitialControllers is the set of voters that a new cluster is formatted with (KIP-853), on the controllers'
	// PersistentVolumeClaims. The first claim decides it. Their first Pods have it until the cluster has started.
	AnnotationInitialControllers = "kafka.koperator.dev/initial-controllers"
	// AnnotationQuorumEstablished is set on the controllers' PersistentVolumeClaims once the new cluster has started. From then
	// on, no volume is formatted as that of an initial voter.
	AnnotationQuorumEstablished = "kafka.koperator.dev/quorum-established"
	// AnnotationBrokerVolumes lists the volumes of all brokers, on the controllers' PersistentVolumeClaims. A broker that has lost one
	// does not start on a blank one without a check, even if its KafkaCluster was deleted and created again.
	AnnotationBrokerVolumes = "kafka.koperator.dev/broker-volumes"
	// AnnotationAuthorizer on the controllers' PersistentVolumeClaims says how far Kafka's authorizer is in a cluster that ran without one.
	AnnotationAuthorizer = "kafka.koperator.dev/authorizer"
	// AnnotationMetadataVersion on the controllers' PersistentVolumeClaims is the level of metadata.version that Kafka has last told.
	AnnotationMetadataVersion = "kafka.koperator.dev/metadata-version"
	// AnnotationOriginalMinISR on the controllers' PersistentVolumeClaims has the min.insync.replicas that internal topics had before
	// they began to get more replicas.
	AnnotationOriginalMinISR = "kafka.koperator.dev/original-min-insync-replicas"
	// AnnotationDeletedUsers on the controllers' PersistentVolumeClaims are the names in Kafka of KafkaUsers that were deleted while nobody
	// could end their access.
	AnnotationDeletedUsers = "kafka.koperator.dev/deleted-users"
	// AnnotationGroup is the entry of spec.nodeGroups that a node is from, on its PersistentVolumeClaims. A node that has left the
	// spec is made like the others of its group as long as it runs.
	AnnotationGroup = "kafka.koperator.dev/node-group"
	// AnnotationMetadataLog is "true" on the PersistentVolumeClaim that has the node's metadata log, which never moves.
	AnnotationMetadataLog = "kafka.koperator.dev/metadata-log"
	// AnnotationFormatted is "true" on the PersistentVolumeClaims that a broker has run on. It does not start if one of them is blank.
	// Koperator removes it if other brokers have the data, and a person to give the data up.
	AnnotationFormatted = "kafka.koperator.dev/formatted"
	// AnnotationFormattedLogDirs tells the Pod of a broker which of its log directories are on such claims.
	AnnotationFormattedLogDirs = "kafka.koperator.dev/formatted-log-dirs"
	// AnnotationReplaced is set on a PersistentVolumeClaim that its node has another one for since then, because the machine with the
	// volume is gone.
	AnnotationReplaced = "kafka.koperator.dev/replaced"
	// AnnotationReleased is set on the PersistentVolumeClaim of a removed volume when Kafka has no replica on it and its Pod is
	// stopped. The value is the UID of that Pod, a slash, and the UID of the claim, so that it means nothing on a copy. The next Pod
	// does not mount the volume. A removed node all of whose claims are released gets no Pod any more.
	AnnotationReleased = "kafka.koperator.dev/released"
	// AnnotationReleasing is set on a PersistentVolumeClaim right before it is released. Taking it off cancels a request that is still on
	// its way.
	AnnotationReleasing = "kafka.koperator.dev/releasing"
	// AnnotationDeletable is set on a PersistentVolumeClaim or the Secret of the CA before volumeDeletionPolicy Delete gives it an owner.
	// Retain takes it off, which cancels a request that is still on its way.
	AnnotationDeletable = "kafka.koperator.dev/deletable"
	// AnnotationIntent is what a Pod was created from. Koperator compares it with what it would create the Pod from now.
	AnnotationIntent = "kafka.koperator.dev/intent"
	// AnnotationDefaultImages on a Pod lists the images that Koperator chose for it. They are not part of its intent.
	AnnotationDefaultImages = "kafka.koperator.dev/default-images"
	// AnnotationStartedWith on a Pod is what its ConfigMap says, compressed, in case somebody deletes that.
	AnnotationStartedWith = "kafka.koperator.dev/started-with"
	// AnnotationConfiguration identifies the configuration of a Pod. Nodes that are configured alike have the same.
	AnnotationConfiguration = "kafka.koperator.dev/configuration"
	// AnnotationListeners and AnnotationAdvertisedListeners are Kafka's listeners and advertised.listeners on the Pod that was
	// started with them. Kafka changes neither while it runs.
	AnnotationListeners           = "kafka.koperator.dev/listeners"
	AnnotationAdvertisedListeners = "kafka.koperator.dev/advertised-listeners"
	// AnnotationAttempt is set on a node's ConfigMap from a restart with a new configuration until the node runs again. Its value
	// is that of AnnotationConfiguration, and what is changed. Without it, the next Pod is like the last one.
	AnnotationAttempt = "kafka.koperator.dev/attempt"
	// AnnotationStopping is set on a Pod right before it is deleted or released. Taking it off cancels a request that is still on its way.
	AnnotationStopping = "kafka.koperator.dev/stopping"
	// AnnotationDiskTried on a node's ConfigMap is when the node was last restarted so that Kafka tries a failed disk again.
	AnnotationDiskTried = "kafka.koperator.dev/disk-tried"
	// AnnotationCapacity is how many bytes the volumes of a Pod had together when it was created.
	AnnotationCapacity = "kafka.koperator.dev/capacity"
	// AnnotationNotResizable on a Pod is the CPU and memory that Kubernetes cannot give it in place. Its node is restarted to get them.
	AnnotationNotResizable = "kafka.koperator.dev/not-resizable"
	// AnnotationControllers are the ids of the controllers that a Pod was started with. A node finds the metadata quorum through
	// them, and through nobody else (KAFKA-19354).
	AnnotationControllers = "kafka.koperator.dev/controllers"
	// AnnotationRack and AnnotationNode tell a starting broker its rack, and that the rack is known.
	AnnotationRack = "kafka.koperator.dev/rack"
	AnnotationNode = "kafka.koperator.dev/node"

	// AnnotationRestart on the Pod of a node asks for its restart, as soon as that is safe. The next Pod does not have it.
	AnnotationRestart = "kafka.koperator.dev/restart"
	// AnnotationCertificate is until when the certificate is valid that a Pod was started with. Kafka keeps it as long as its process
	// lives.
	AnnotationCertificate = "kafka.koperator.dev/certificate"
	// AnnotationTrusts are the fingerprints of the CAs that a Pod was started with. Kafka's own connections trust these and no others, as
	// long as its process lives.
	AnnotationTrusts = "kafka.koperator.dev/trusts"
	// AnnotationServes are the fingerprints of the certificate that the listeners of a Pod were last seen to answer with, and of the
	// CAs that they accept. Kafka reads both again while it runs. For a listener with a certificate of its own, "-" and its name follow.
	AnnotationServes = "kafka.koperator.dev/serves"

	// AnnotationNewAuthority on a KafkaCluster lets broker-manager create another certificate authority if the Secret of the present
	// one is lost. Nothing trusts the new one until all Pods and all clients have been restarted.
	AnnotationNewAuthority = "kafka.koperator.dev/new-authority"
	// AnnotationIssuer on the Secret with the CA of a cluster names the issuer of cert-manager that was asked for a CA. As long as it is
	// there, so may be what cert-manager has made.
	AnnotationIssuer = "kafka.koperator.dev/issuer"

	// FinalizerShutdown lets broker-manager stop brokers before controllers when a KafkaCluster is deleted.
	FinalizerShutdown = "kafka.koperator.dev/shutdown"
	// FinalizerOperation lets cruisecontrol-manager cancel a deleted CruiseControlOperation and clean up after it.
	FinalizerOperation = "kafka.koperator.dev/operation"
	// FinalizerUser lets broker-manager end the access of a deleted KafkaUser.
	FinalizerUser = "kafka.koperator.dev/user"
	// FinalizerTopic lets broker-manager delete the topic of a deleted KafkaTopic with deletionPolicy Delete, or take back a
	// min.insync.replicas that it has lowered.
	FinalizerTopic = "kafka.koperator.dev/topic"
	// AnnotationTopicConfig on a KafkaTopic is its UID, and the properties that Koperator has set on the topic. It is there from the
	// moment that Koperator creates the topic or takes it over, also if there are none. It ends with "lowered" while Koperator keeps
	// min.insync.replicas at 1.
	AnnotationTopicConfig = "kafka.koperator.dev/topic-config"
	// AnnotationConfirmDeletion on a deleted KafkaTopic is the name of its topic: it is deleted although clients use it.
	AnnotationConfirmDeletion = "kafka.koperator.dev/confirm-deletion"
	// AnnotationAbandon on a CruiseControlOperation deletes it without cleaning up what it leaves in Kafka.
	AnnotationAbandon = "kafka.koperator.dev/abandon"
)

// Values of LabelOrigin.
const (
	OriginPlanner  = "planner"
	OriginSchedule = "schedule"
	OriginTopics   = "topics"
	OriginAlerts   = "alerts"

	OriginInternalTopics = "internal-topics"
)

// Field owners of server-side apply, one for each program.
const (
	OwnerBroker        = "koperator-broker"
	OwnerEnvoy         = "koperator-envoy"
	OwnerCruiseControl = "koperator-cruisecontrol"
	OwnerAlerts        = "koperator-alerts"
)

package v1beta1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// KafkaCluster is an Apache Kafka cluster in KRaft mode.
//
// There is no StatefulSet: each broker and controller has its own Pod, PersistentVolumeClaims (PVCs) and ConfigMap.
// Brokers can therefore have different settings and volumes, and you can remove any of them.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:path=kafkaclusters,shortName=kc;kopc,categories=koperator
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Brokers",type=string,JSONPath=`.status.summary.brokers`,description="Ready and wanted brokers"
// +kubebuilder:printcolumn:name="Controllers",type=string,JSONPath=`.status.summary.controllers`,priority=1,description="Ready and wanted controllers"
// +kubebuilder:printcolumn:name="Version",type=string,JSONPath=`.status.summary.version`
// +kubebuilder:printcolumn:name="Cluster ID",type=string,JSONPath=`.status.clusterID`,priority=1
// +kubebuilder:printcolumn:name="Rollout",type=string,JSONPath=`.status.summary.rollout`,priority=1,description="Nodes that need a restart, and why"
// +kubebuilder:printcolumn:name="Bootstrap",type=string,JSONPath=`.status.externalListeners[0].bootstrap`,priority=1,description="Bootstrap address for clients outside the Kubernetes cluster"
// +kubebuilder:printcolumn:name="Message",type=string,JSONPath=`.status.summary.message`,description="The most urgent problem"
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="self.metadata.name.size() <= 40",message="metadata.name must have at most 40 characters, because it is part of the brokers' host names"
// +kubebuilder:validation:XValidation:rule="self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",message="metadata.name must start with a letter and contain only lower-case letters, digits and '-', because it is part of the brokers' host names"
type KafkaCluster struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Desired state of the cluster. Koperator never modifies it.
	// +required
	Spec KafkaClusterSpec `json:"spec"`

	// Observed state of the cluster. It is safe to delete at any time: Koperator rebuilds it.
	// +kubebuilder:default={"observedGeneration":-1}
	// +optional
	Status KafkaClusterStatus `json:"status,omitempty"`

	// Adjusted exists only in memory. It is zero in every object that comes from the API server.
	Adjusted Adjusted `json:"-"`
}

// Adjusted is what Koperator notes when it overlays KafkaAdjustments on a spec, beyond the changes to the spec itself.
type Adjusted struct {
	// Digest identifies the adjustments, as in status.observedAdjustments. It is empty if there are none.
	Digest string
	// Stops are the adjustments that take nodes out of service.
	Stops []StopRequest
}

// StopRequest is a request to take nodes out of service, all or none. It exists only in memory.
type StopRequest struct {
	Nodes []int32
	// By says who asks for it.
	By                string
	AllowsUnprotected bool
	// CanEnd means that it has a duration, or comes from an alert.
	CanEnd bool
	// Until is the end of that duration, or zero.
	Until metav1.Time
}

// KafkaClusterList is a list of KafkaClusters.
// +kubebuilder:object:root=true
type KafkaClusterList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []KafkaCluster `json:"items"`
}

// The CEL rules must compile on Kubernetes 1.32, which lacks two-variable comprehensions and semver, and comparing two lists of ids
// item by item exceeds the cost budget. So the rules use +, which is a union on lists of type set or map: two lists are disjoint if
// their union is as long as both together. The union keeps duplicates only on its left side.
//
// A rule that is stricter than that of an earlier release uses optionalOldSelf to accept the stored value, so that the resource and
// its status stay writable.

// KafkaClusterSpec is the desired state of a Kafka cluster.
//
// +kubebuilder:validation:XValidation:rule="self.nodeGroups.exists(g, 'controller' in g.roles && g.?ids.orValue([]).size() > 0)",fieldPath=".nodeGroups",message="the cluster needs at least one controller, and should have three: give ids to a group with the role controller"
// +kubebuilder:validation:XValidation:rule="!has(self.rebalancing) || !has(self.cruiseControl) || [self.rebalancing].all(a, a.?enabled.orValue(true) && a.addBrokers && a.removeBrokers && a.rebalanceDisks && a.removeDisks && a.approval == 'Automatic' && !(has(a.fixOfflineReplicas) || has(a.rebalance) || has(a.replicationThrottle) || has(a.concurrency) || has(a.maxDataToMove))) || [self.cruiseControl.automation].all(a, a.?enabled.orValue(true) && a.addBrokers && a.removeBrokers && a.rebalanceDisks && a.removeDisks && a.approval == 'Automatic' && !(has(a.fixOfflineReplicas) || has(a.rebalance) || has(a.replicationThrottle) || has(a.concurrency) || has(a.maxDataToMove)))",fieldPath=".rebalancing",message="rebalancing and cruiseControl.automation are the same settings: move them all to rebalancing"
// +kubebuilder:validation:XValidation:rule="self.nodeGroups.exists(g, 'broker' in g.roles && g.?ids.orValue([]).size() > 0)",fieldPath=".nodeGroups",message="the cluster needs at least one broker: give ids to a group with the role broker"
// +kubebuilder:validation:XValidation:rule="self.nodeGroups.map(g, g.?ids.orValue([]).size()).sum() <= 1000",fieldPath=".nodeGroups",message="a cluster can have 1000 nodes at most"
// +kubebuilder:validation:XValidation:rule="self.nodeGroups.all(g, !has(g.ids) || self.nodeGroups.all(o, o.name == g.name || !has(o.ids) || size(g.ids) + size(o.ids) in [size(g.ids + o.ids), size(o.ids + g.ids)]))",fieldPath=".nodeGroups",message="two groups have the same id, but a node belongs to one group: remove the id from one of them"
// +kubebuilder:validation:XValidation:rule="oldSelf.nodeGroups.all(o, !has(o.ids) || self.nodeGroups.all(g, g.roles == o.roles || !has(g.ids) || size(g.ids + o.ids) == size(g.ids) + size(o.ids)))",fieldPath=".nodeGroups",message="the roles of a node cannot change: add a new id in a group with the other roles, then remove the old id"
// +kubebuilder:validation:XValidation:rule="oldSelf.nodeGroups.all(o, !has(o.ids) || self.nodeGroups.all(g, (has(g.metadataVolume) ? g.metadataVolume : g.volumes[0].name) == (has(o.metadataVolume) ? o.metadataVolume : o.volumes[0].name) || !has(g.ids) || size(g.ids + o.ids) == size(g.ids) + size(o.ids)))",fieldPath=".nodeGroups",message="the metadata log of a node cannot move to another volume: keep the volume, and name it in metadataVolume if the group has several. To replace it, add new ids in another group, then remove the old ones"
// +kubebuilder:validation:XValidation:rule="!has(self.nodes) || self.nodes.all(n, !has(n.volumes) || [n.volumes.filter(v, !has(v.size))].all(unsized, size(unsized) == 0 || self.nodeGroups.exists(g, size(g.volumes + dyn(unsized)) == size(g.volumes))))",fieldPath=".nodes",message="a volume that a node has and its group has not needs a size, such as 100Gi"
// +kubebuilder:validation:XValidation:rule="!has(self.nodes) || self.nodeGroups.all(g, 'broker' in g.roles || !has(g.ids) || self.nodes.all(n, !has(n.volumes) || n.volumes.size() == 0 || (n.volumes.size() == 1 && n.volumes[0].name == g.volumes[0].name) || size(g.ids + [n.id]) > size(g.ids)))",fieldPath=".nodes",message="a node with the role controller alone stores only the metadata log: remove its other volumes"
// +kubebuilder:validation:XValidation:rule="!has(self.metrics) || !has(self.listeners) || self.listeners.all(l, l.port != 9404 && l.name != 'metrics')",fieldPath=".listeners",message="metrics use port 9404 and the port name metrics: choose others for the listener"
// +kubebuilder:validation:XValidation:rule="!has(self.listeners) || self.listeners.all(l, self.listeners.exists_one(o, o.port == l.port))",fieldPath=".listeners",message="two listeners have the same port: change one of them"
// +kubebuilder:validation:XValidation:rule="!has(self.listeners) || self.listeners.filter(l, has(l.external) && has(l.external.brokerPorts)).all(l, self.listeners.all(o, !has(o.external) || o.port < l.external.brokerPorts.first || o.port >= l.external.brokerPorts.first + l.external.brokerPorts.count))",fieldPath=".listeners",message="the range of brokerPorts contains the port of a listener with external, and the proxies need both: move the range, or change the port"
// +kubebuilder:validation:XValidation:rule="!has(self.listeners) || self.listeners.filter(l, has(l.external) && has(l.external.brokerPorts)).all(l, self.listeners.all(o, o.name == l.name || !has(o.external) || !has(o.external.brokerPorts) || o.external.brokerPorts.first >= l.external.brokerPorts.first + l.external.brokerPorts.count || l.external.brokerPorts.first >= o.external.brokerPorts.first + o.external.brokerPorts.count))",fieldPath=".listeners",message="two listeners have overlapping ranges of brokerPorts: move one of them"
// +kubebuilder:validation:XValidation:rule="!has(self.listeners) || self.listeners.all(l, !has(l.external) || l.external.mode != 'SNI' || !has(l.external.domain) || self.listeners.exists_one(o, has(o.external) && o.external.mode == 'SNI' && has(o.external.domain) && o.external.domain == l.external.domain))",fieldPath=".listeners",message="two listeners have the same domain, but its DNS record can lead to only one load balancer: give each listener its own domain"
// +kubebuilder:validation:XValidation:rule="!has(self.listeners) || !has(oldSelf.listeners) || oldSelf.listeners.all(o, !has(o.external) || o.external.mode != 'SNI' || !has(o.external.domain) || !self.listeners.exists(l, l.name == o.name && has(l.external) && has(l.external.domain) && l.external.domain != o.external.domain) || !self.listeners.exists(l, has(l.external) && l.external.mode == 'SNI' && has(l.external.domain) && l.external.domain == o.external.domain))",fieldPath=".listeners",message="a domain cannot move to another listener in one step, because the first one serves it until clients have left, and DNS would lead to both: change the domain of the first listener, then give it to the other one ten minutes after the last broker has restarted"
// +kubebuilder:validation:XValidation:rule="[self.nodeGroups.filter(g, 'broker' in g.roles).map(g, g.?ids.orValue([]).size()).sum()].all(count, !has(self.listeners) || self.listeners.all(l, !has(l.external) || !has(l.external.brokerPorts) || l.external.brokerPorts.count >= count))",fieldPath=".listeners",message="the cluster has more brokers than brokerPorts has ports: make count larger, or use mode SNI, where all brokers share one port"
// +kubebuilder:validation:XValidation:rule="!has(self.envoy) || !has(self.envoy.groups) || self.envoy.groups.all(e, !has(e.nodeGroups) || e.nodeGroups.all(n, self.nodeGroups.exists(g, g.name == n)))",fieldPath=".envoy.groups",message="nodeGroups of a group of proxies must name entries of spec.nodeGroups: correct the name, or add the group"
// +kubebuilder:validation:XValidation:rule="!has(self.envoy) || !has(self.envoy.groups) || self.envoy.groups.all(e, !has(e.nodeGroups) || self.envoy.groups.all(o, o.name == e.name || !has(o.nodeGroups) || e.nodeGroups.all(n, !(n in o.nodeGroups))))",fieldPath=".envoy.groups",message="two groups of proxies have the same entry in nodeGroups: remove it from one of them. To divide a node group, list ids in brokers"
// +kubebuilder:validation:XValidation:rule="!has(self.envoy) || !has(self.envoy.groups) || self.envoy.groups.all(e, !has(e.brokers) || self.envoy.groups.all(o, o.name == e.name || !has(o.brokers) || size(e.brokers + o.brokers) == size(e.brokers) + size(o.brokers)))",fieldPath=".envoy.groups",message="two groups of proxies have the same id in brokers: remove it from one of them"
// +kubebuilder:validation:XValidation:rule="!has(self.envoy) || !has(self.envoy.groups) || self.envoy.groups.size() < 2 || !has(self.listeners) || self.listeners.all(l, !has(l.external) || has(l.external.gateway) || l.external.mode == 'SNI' || l.external.service.type != 'LoadBalancer' || !has(l.external.domain) || has(l.external.brokers))",fieldPath=".listeners",message="each group of proxies has its own load balancer, and one domain cannot lead to all of them: give the brokers of the other groups their own host in external.brokers, or remove domain from the listener with mode PortPerBroker once no client has it in bootstrap.servers"
// +kubebuilder:validation:XValidation:rule="!has(self.envoy) || !has(self.envoy.groups) || !has(oldSelf.envoy) || !has(oldSelf.envoy.groups) || oldSelf.envoy.groups.size() == 0 || !self.envoy.groups.exists(g, g.name != self.envoy.groups[0].name && g.name == oldSelf.envoy.groups[0].name) || !oldSelf.envoy.groups.exists(g, g.name == self.envoy.groups[0].name) || !has(oldSelf.listeners) || oldSelf.listeners.all(l, !has(l.external) || has(l.external.gateway) || l.external.mode == 'SNI' || l.external.service.type != 'LoadBalancer' || !has(l.external.domain))",fieldPath=".envoy.groups",message="the first group of proxies must stay first, because the domain of a listener with mode PortPerBroker leads to it, and brokers would be out of reach until DNS follows: keep the order, or add a listener without a domain, move the clients to it, then remove the old one"
// +kubebuilder:validation:XValidation:rule="!has(self.listeners) || (has(self.envoy) && has(self.envoy.groups) && self.envoy.groups.size() > 0) == (has(oldSelf.envoy) && has(oldSelf.envoy.groups) && oldSelf.envoy.groups.size() > 0) || !self.listeners.exists(m, has(m.external) && self.listeners.exists(l, has(l.external) && (has(self.envoy) && has(self.envoy.groups) && self.envoy.groups.size() > 0 && self.envoy.groups.exists(g, m.name == l.name + '-' + g.name) || has(oldSelf.envoy) && has(oldSelf.envoy.groups) && oldSelf.envoy.groups.size() > 0 && oldSelf.envoy.groups.exists(g, m.name == l.name + '-' + g.name))))",fieldPath=".envoy.groups",message="a listener is named like another listener and a group of proxies, such as public-eu, and the two would swap their Services: give the group another name first"
// +kubebuilder:validation:XValidation:rule="!has(self.cruiseControl) || [self.cruiseControl.metricsReporter].all(r, !r.enabled || (has(r.type) ? r.type == 'BuiltIn' : !has(r.image) && !has(r.jar))) || !self.version.matches('^4[.]([4-9]|[1-9][0-9]+)[.]') || (has(self.cruiseControl.version) && !self.cruiseControl.version.matches('^([01][.]|2[.][0-4][.]|2[.]5[.]([0-9]{1,2}|1[0-3][0-9]|14[0-6])$|3[.]0[.])'))",fieldPath=".version",message="the metrics reporter of Cruise Control 2.5.146 and earlier, and of 3.0.x, prevents Kafka 4.4 and later from starting: set cruiseControl.metricsReporter to {type: BuiltIn}, or use a release whose reporter supports your Kafka version, such as 3.1.0, and name it in cruiseControl.version"
// +kubebuilder:validation:XValidation:rule="has(self.clusterDomain) && has(oldSelf.clusterDomain) ? self.clusterDomain == oldSelf.clusterDomain : (!has(self.clusterDomain) || self.clusterDomain.size() == 0) && (!has(oldSelf.clusterDomain) || oldSelf.clusterDomain.size() == 0)",fieldPath=".clusterDomain",message="clusterDomain cannot be added, changed or removed, because Kafka's metadata log stores the controllers' host names: set it when you create a cluster"
// +kubebuilder:validation:XValidation:rule="!has(self.tieredStorage) || !has(self.tieredStorage.plugin) || has(self.plugins) && self.plugins.exists(p, p.name == self.tieredStorage.plugin)",fieldPath=".tieredStorage.plugin",message="plugin must name an entry of spec.plugins: correct the name, or add the plugin"
// +kubebuilder:validation:XValidation:rule="!has(self.adoption) || self.adoption.?finalized.orValue(false) || self.volumeDeletionPolicy == 'Retain'",fieldPath=".volumeDeletionPolicy",message="volumeDeletionPolicy must be Retain until the adoption is finalized, because reverting it deletes the KafkaCluster"
// +kubebuilder:validation:XValidation:rule="has(self.adoption) || !has(oldSelf.adoption) || oldSelf.adoption.?finalized.orValue(false) || !has(oldSelf.nodes) || oldSelf.nodes.all(n, !has(n.volumes) || n.volumes.all(v, !has(v.existing)))",fieldPath=".adoption",message="removing adoption would upgrade Kafka's metadata irreversibly: set adoption.finalized to true first"
// +kubebuilder:validation:XValidation:rule="!has(self.adoption) || self.adoption.quorum != 'Static' || !self.version.startsWith('4.0.')",fieldPath=".version",message="Kafka 4.0 cannot make a static quorum dynamic: use 4.1 or later"
// +kubebuilder:validation:XValidation:rule="!has(self.adoption) || !has(self.adoption.controllerPort) || self.adoption.?finalized.orValue(false) || self.adoption.controllerPort != 9091 && (!has(self.listeners) || self.listeners.all(l, l.port != self.adoption.controllerPort))",fieldPath=".adoption.controllerPort",message="controllerPort is in use until the adoption is finalized, so it must differ from 9091 and from the port of every listener"
// +kubebuilder:validation:XValidation:rule="!self.?authorization.?allowAll.orValue(false) || !self.?adoption.?aclsEnforced.orValue(false) || self.adoption.?finalized.orValue(false)",fieldPath=".authorization.allowAll",message="allowAll would leave the previous cluster open after a revert: finalize the adoption first"
type KafkaClusterSpec struct {
	// Pauses changes to all nodes. Failed nodes are still recovered, and a certificate that is about to expire or a
	// revoked PLAIN password still triggers a restart.
	// +optional
	Paused bool `json:"paused,omitempty"`

	// Stops all nodes, brokers first, and keeps their volumes. Set it back to false to start the cluster with its data.
	// +optional
	Stopped bool `json:"stopped,omitempty"`

	// When and how rolling restarts happen.
	// +optional
	Rollout *Rollout `json:"rollout,omitempty"`

	// Apache Kafka version, such as 4.4.0. Changing it triggers a rolling restart, during which a topic stays writable
	// if its replication factor exceeds min.insync.replicas.
	// +kubebuilder:validation:XValidation:rule="self.matches('^4([.](0|[1-9][0-9]{0,2})){2}$')",message="version must be a version of Apache Kafka 4, such as 4.3.1: write three numbers, without v or a suffix"
	// +kubebuilder:validation:MaxLength=16
	// +required
	Version string `json:"version"`

	// Kafka release whose feature levels, such as metadata.version, the cluster uses, in quotes, such as "4.2". By default, it follows spec.version after
	// metadataVersionDelay. Raising it is irreversible, so pin it until you are sure that you will not downgrade.
	// +kubebuilder:validation:MaxLength=8
	// +kubebuilder:validation:XValidation:rule="self.matches('^4[.](0|[1-9][0-9]{0,2})$')",message="metadataVersion must be a release of Apache Kafka 4, such as '4.2': write two numbers in quotes, without -IV"
	// +optional
	MetadataVersion string `json:"metadataVersion,omitempty"`

	// How long all nodes must have run a new Kafka release before metadata.version follows, such as 168h. Until then, you
	// can change version back. It has no effect while metadataVersion is set. Defaults to 168h, and 0s turns the delay off.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,5}(s|m|h))+$')",message="metadataVersionDelay must be a duration in hours, minutes or seconds, such as 168h for a week"
	// +optional
	MetadataVersionDelay *metav1.Duration `json:"metadataVersionDelay,omitempty"`

	// Kafka image, with the same layout as the official image. Defaults to docker.io/apache/kafka:VERSION.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Image string `json:"image,omitempty"`

	// Image pull policy. Defaults to Always for the latest tag, and to IfNotPresent otherwise.
	// +kubebuilder:validation:Enum=Always;IfNotPresent;Never
	// +optional
	ImagePullPolicy corev1.PullPolicy `json:"imagePullPolicy,omitempty"`

	// Secrets with image registry credentials, in the cluster's namespace.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=name
	// +optional
	ImagePullSecrets []corev1.LocalObjectReference `json:"imagePullSecrets,omitempty"`

	// Groups of Kafka nodes: brokers, controllers, or combined nodes.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +listType=map
	// +listMapKey=name
	// +required
	NodeGroups []NodeGroup `json:"nodeGroups"`

	// Per-node overrides of the group's settings.
	// +kubebuilder:validation:MaxItems=1000
	// +listType=map
	// +listMapKey=id
	// +optional
	Nodes []Node `json:"nodes,omitempty"`

	NodeTemplate `json:",inline"`

	// Kafka's log levels and format. Changes take effect within two minutes, without a restart.
	// +optional
	Logging *Logging `json:"logging,omitempty"`

	// Exposes Prometheus metrics for Kafka and Cruise Control on port 9404, protected by TLS and a password. Adding or
	// removing this field triggers a rolling restart.
	// +optional
	Metrics *Metrics `json:"metrics,omitempty"`

	// By default, Koperator measures each group's lag, and warns before unread records expire. `consumerLag: {}` adds the
	// series for each partition, in place of Kafka Exporter. Changes need no restart.
	// +optional
	ConsumerLag *ConsumerLag `json:"consumerLag,omitempty"`

	// Client listeners. Koperator adds two internal listeners for traffic between nodes, on ports 9090 and 9091.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=name
	// +optional
	Listeners []Listener `json:"listeners,omitempty"`

	// Names of further bootstrap Services, such as the one that clients used before an adoption.
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:items:MaxLength=63
	// +kubebuilder:validation:items:Pattern=`^[a-z]([-a-z0-9]*[a-z0-9])?$`
	// +listType=set
	// +optional
	BootstrapAliases []string `json:"bootstrapAliases,omitempty"`

	// Starts the cluster on the volumes of an existing one, which spec.nodes[].volumes[].existing names.
	// `kubectl koperator adopt` writes both.
	// +optional
	Adoption *Adoption `json:"adoption,omitempty"`

	// Jars to add to Kafka's class path, such as an authorizer or a login module. Changing them triggers a rolling restart.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=name
	// +optional
	Plugins []Plugin `json:"plugins,omitempty"`

	// Lets topics offload old segments to remote storage, with remote.storage.enable. Changing it triggers a rolling restart.
	// +optional
	TieredStorage *TieredStorage `json:"tieredStorage,omitempty"`

	// Client permissions. Kafka denies anything that no ACL allows.
	// +optional
	Authorization *Authorization `json:"authorization,omitempty"`

	// Multi-tenancy: other namespaces that may create KafkaTopics and KafkaUsers for this cluster, and the name
	// prefixes that they own. The KafkaCluster's own namespace is unrestricted.
	// +kubebuilder:validation:MaxItems=512
	// +listType=atomic
	// +optional
	AllowedNamespaces []AllowedNamespaces `json:"allowedNamespaces,omitempty"`

	// The Envoy proxies for external clients. They run only if a listener sets external.
	// +optional
	Envoy *Envoy `json:"envoy,omitempty"`

	// By default, Koperator reassigns partitions when brokers or volumes are added or removed, and recreates the replicas
	// of a broker that has failed. These settings change that.
	// +optional
	Rebalancing *Automation `json:"rebalancing,omitempty"`

	// Uses Cruise Control as the rebalancing engine instead of the built-in one. Cruise Control also balances CPU and
	// network load.
	// +optional
	CruiseControl *CruiseControl `json:"cruiseControl,omitempty"`

	// Alert-driven autoscaling: what Prometheus alerts may change, and within which limits. Each change is a
	// KafkaAdjustment. If unset, alerts change nothing.
	// +optional
	Alerts *Alerts `json:"alerts,omitempty"`

	// Labels and annotations for every object that Koperator creates for this cluster. Changing them restarts nothing.
	// +optional
	CommonMetadata *Metadata `json:"commonMetadata,omitempty"`

	// DNS domain of the Kubernetes cluster, such as cluster.local. If set, nodes use and advertise fully qualified host
	// names. By default, host names end with .svc and rely on the DNS search path. Immutable.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="self == '' || !format.dns1123Subdomain().validate(self).hasValue() && !self.startsWith('svc.')",message="clusterDomain must be a lower-case DNS domain, such as cluster.local, without svc and without a dot at either end"
	// +optional
	ClusterDomain string `json:"clusterDomain,omitempty"`

	// The cluster's PodDisruptionBudgets, which make drains wait until an eviction is safe.
	// +optional
	DisruptionBudgets *DisruptionBudgets `json:"disruptionBudgets,omitempty"`

	// The cluster's NetworkPolicies.
	// +optional
	NetworkPolicies *NetworkPolicies `json:"networkPolicies,omitempty"`

	// Racks make Kafka spread a partition's replicas. By default, a broker's rack is its zone, if all worker nodes that it
	// can run on have one. Changing the label, or turning racks off, triggers a rolling restart.
	// +optional
	RackAwareness *RackAwareness `json:"rackAwareness,omitempty"`

	// How new nodes are spread over worker nodes and zones. With Required (default), a new node waits up to five minutes for
	// a place that keeps the spread even. With Preferred, the scheduler can choose another at once.
	// +kubebuilder:validation:Enum=Required;Preferred
	// +optional
	Spreading Spreading `json:"spreading,omitempty"`

	// By default, Koperator throttles producers while a broker's volume is nearly full, and stops the heaviest before the
	// volume fills. These settings change that.
	// +optional
	DiskBrake *DiskBrake `json:"diskBrake,omitempty"`

	// On Kafka 4.3 and 4.4, a crashed broker's leaders move at once by default. `failover: {}` also moves those of a silent broker,
	// as in a power cut, and lets the proxies close their connections to it. With that, producers with acks=1 can lose records
	// in a network outage of a few seconds, which Kafka alone survives. Changing it restarts nothing.
	// +optional
	Failover *Failover `json:"failover,omitempty"`

	// By default, each node has a ClusterIP Service, and its host name resolves to that address for life.
	// +optional
	NodeServices *NodeServices `json:"nodeServices,omitempty"`

	// What happens to the PVCs when the KafkaCluster is deleted. Retain (default) keeps them and the cluster's CA, so a
	// new KafkaCluster with the same name starts with the existing data. Delete deletes them.
	// +kubebuilder:validation:Enum=Retain;Delete
	// +kubebuilder:default=Retain
	// +optional
	VolumeDeletionPolicy VolumeDeletionPolicy `json:"volumeDeletionPolicy,omitempty"`

	// A custom certificate authority (CA). By default, Koperator creates a CA for each cluster and rotates it before it
	// expires.
	// +optional
	CertificateAuthority *CertificateAuthority `json:"certificateAuthority,omitempty"`
}

// Spreading selects how strictly new nodes are spread.
type Spreading string

const (
	// SpreadingRequired makes a new node wait for a place that keeps the spread even.
	SpreadingRequired Spreading = "Required"
	// SpreadingPreferred leaves the choice to the scheduler.
	SpreadingPreferred Spreading = "Preferred"
)

// VolumeDeletionPolicy selects what happens to the data when a KafkaCluster is deleted.
type VolumeDeletionPolicy string

const (
	// RetainVolumes keeps the PersistentVolumeClaims.
	RetainVolumes VolumeDeletionPolicy = "Retain"
	// DeleteVolumes deletes the PersistentVolumeClaims.
	DeleteVolumes VolumeDeletionPolicy = "Delete"
)

// NetworkPolicies configures a cluster's NetworkPolicies.
type NetworkPolicies struct {
	// Set to false if the platform manages all NetworkPolicies. Koperator then deletes its own. Defaults to true.
	// +optional
	Enabled *bool `json:"enabled,omitempty"`

	// Restricts Kafka, the proxies and Cruise Control to connecting to each other, Koperator and DNS. Set it if the
	// namespace denies egress by default, because Kafka needs these connections. Add your own NetworkPolicy for plugins
	// and sidecars that connect elsewhere.
	// +optional
	Egress bool `json:"egress,omitempty"`
}

// NodeServices configures the Service of each node.
type NodeServices struct {
	// Set to false if clients can reach Pod IPs but no ClusterIP. Host names then resolve to Pod IPs, so clients can wait a minute
	// after a restart. Existing Services stay until you delete them. Changing it restarts nothing. Defaults to true.
	// +optional
	Enabled *bool `json:"enabled,omitempty"`
}

// RackAwareness configures how brokers are assigned to racks.
type RackAwareness struct {
	// Set to false to give brokers no rack. Defaults to true.
	// +optional
	Enabled *bool `json:"enabled,omitempty"`

	// Worker node label whose value becomes the broker's rack (broker.rack). Defaults to topology.kubernetes.io/zone.
	// +kubebuilder:validation:MaxLength=317
	// +kubebuilder:validation:XValidation:rule="self.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$')",message="nodeLabel must be the key of a label of Kubernetes Nodes, such as topology.kubernetes.io/zone"
	// +kubebuilder:default="topology.kubernetes.io/zone"
	// +optional
	NodeLabel string `json:"nodeLabel,omitempty"`

	// Lets a consumer that sets client.rack read from a replica in its own rack (KIP-392), which saves cross-zone traffic.
	// Backup and Connect workers do so. Defaults to true.
	// +optional
	FollowerFetching *bool `json:"followerFetching,omitempty"`
}

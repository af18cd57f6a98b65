package v1beta1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// ExternalMode is how the proxies know which broker a client wants.
// +kubebuilder:validation:Enum=SNI;PortPerBroker
type ExternalMode string

const (
	// ExternalSNI uses one port for all brokers, and a host name for each. The
	// proxies read it from the client's TLS handshake (SNI).
	ExternalSNI ExternalMode = "SNI"
	// ExternalPortPerBroker uses one port for each broker, and another one for
	// bootstrapping.
	ExternalPortPerBroker ExternalMode = "PortPerBroker"
)

// ExternalAccess opens a listener to clients outside the Kubernetes cluster.
//
// Clients connect through Envoy proxies. The proxies do not decrypt the
// traffic: TLS runs from the client to the broker.
//
// +kubebuilder:validation:XValidation:rule="!has(self.gateway) || has(self.domain)",fieldPath=".domain",message="a listener behind a gateway needs a domain: the host name under which clients reach the gateway"
// +kubebuilder:validation:XValidation:rule="has(self.gateway) == has(oldSelf.gateway)",fieldPath=".gateway",message="a listener cannot change between a gateway and Koperator's own proxies, because clients could use only one of the two: add a listener with another domain, move the clients to it, then remove this one"
// +kubebuilder:validation:XValidation:rule="!has(self.gateway) || !(has(self.allowedSources) || has(self.limits) || has(self.proxyProtocol) || has(self.keepalive) || has(self.accessLog) || has(self.serviceTemplate))",fieldPath=".gateway",message="allowedSources, limits, proxyProtocol, keepalive, accessLog and serviceTemplate are settings of Koperator's own proxies: remove them, and configure the gateway instead"
// +kubebuilder:validation:XValidation:rule="self.mode != 'SNI' || has(self.domain)",fieldPath=".domain",message="mode SNI needs a domain, such as orders.example.com, because each broker gets a host name in it. If you have no DNS, use mode PortPerBroker"
// +kubebuilder:validation:XValidation:rule="self.mode == oldSelf.mode",fieldPath=".mode",message="mode cannot change, because clients could use only one of the two: add a listener with the new mode, move the clients to it, then remove this one"
// +kubebuilder:validation:XValidation:rule="!has(self.domain) || !has(oldSelf.domain) || self.domain != oldSelf.domain || (has(self.bootstrapHost) ? self.bootstrapHost : 'bootstrap') == (has(oldSelf.bootstrapHost) ? oldSelf.bootstrapHost : 'bootstrap')",fieldPath=".bootstrapHost",message="bootstrapHost can only change together with domain, because the certificates of running brokers are for the old name: add a listener with the new name and another domain, move the clients to it, then remove this one"
// +kubebuilder:validation:XValidation:rule="self.mode == 'SNI' || !has(self.brokerHost)",fieldPath=".brokerHost",message="brokerHost works only with mode SNI: in mode PortPerBroker all brokers have the same host name, domain"
// +kubebuilder:validation:XValidation:rule="self.mode == 'SNI' || !has(self.bootstrapHost)",fieldPath=".bootstrapHost",message="bootstrapHost works only with mode SNI: in mode PortPerBroker all brokers have the same host name, domain"
// +kubebuilder:validation:XValidation:rule="(self.mode == 'PortPerBroker') == has(self.brokerPorts)",fieldPath=".brokerPorts",message="mode PortPerBroker needs brokerPorts, such as {first: 9200}; mode SNI does not take them, because all brokers share one port"
// +kubebuilder:validation:XValidation:rule="self.service.type != 'NodePort' || !has(self.service.externalTrafficPolicy) || self.service.externalTrafficPolicy != 'Local' || has(self.domain)",fieldPath=".domain",message="externalTrafficPolicy Local needs a domain with type NodePort, because only Kubernetes Nodes with a proxy accept connections, and proxies can move to other Nodes"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.domain) || oldSelf.service.type != 'NodePort' || self.service.type == 'NodePort'",fieldPath=".service.type",message="domain would lead clients to a load balancer, which does not have the node ports that they use: add a listener with the new type (and another domain, if any), move the clients to it, then remove this one"
// +kubebuilder:validation:XValidation:rule="has(oldSelf.domain) || oldSelf.service.type != 'NodePort' || !has(self.service.externalTrafficPolicy) || self.service.externalTrafficPolicy != 'Local'",fieldPath=".service.externalTrafficPolicy",message="Local would close the Kubernetes Nodes that brokers still advertise: first change the type or set the domain, and set Local when all brokers have restarted"
// +kubebuilder:validation:XValidation:rule="!has(self.nodeAddressType) || (self.mode == 'PortPerBroker' && self.service.type == 'NodePort' && !has(self.domain))",fieldPath=".nodeAddressType",message="nodeAddressType works only where clients get addresses of Kubernetes Nodes: with mode PortPerBroker, a Service of type NodePort, and no domain"
// +kubebuilder:validation:XValidation:rule="!has(self.port) || !has(self.brokerPorts) || self.port < self.brokerPorts.first || self.port >= self.brokerPorts.first + self.brokerPorts.count",fieldPath=".port",message="port must be outside the range of brokerPorts: change one of them"
// +kubebuilder:validation:XValidation:rule="self.mode != 'SNI' || !has(self.brokers) || !has(self.domain) || self.brokers.all(b, !has(b.host) || b.host.endsWith('.' + self.domain))",fieldPath=".brokers",message="in mode SNI the host of a broker must be in the domain, because the proxies accept no other host names"
// +kubebuilder:validation:XValidation:rule="self.mode != 'SNI' || !has(self.brokers) || !has(self.domain) || self.brokers.all(b, !has(b.host) || b.host != (has(self.bootstrapHost) ? self.bootstrapHost : 'bootstrap') + '.' + self.domain)",fieldPath=".brokers",message="a broker cannot have the bootstrap host name, which leads to any broker: give it another host"
// +kubebuilder:validation:XValidation:rule="!has(self.bootstrapHost) || !self.bootstrapHost.matches('^' + (has(self.brokerHost) ? self.brokerHost : 'broker-{id}').replace('{id}', '[0-9]+') + '$')",fieldPath=".bootstrapHost",message="bootstrapHost must not look like the host name of a broker: choose another one, such as bootstrap"
type ExternalAccess struct {
	// How the proxies know which broker a client wants.
	//
	// SNI (the default): one port for all brokers, and a host name for each. It
	// needs a wildcard DNS record, and works for any number of brokers.
	//
	// PortPerBroker: a port for each broker. It needs no DNS, and also works for
	// clients that do not send a host name in the TLS handshake (SNI).
	//
	// It cannot change: add another listener instead.
	// +kubebuilder:default=SNI
	// +optional
	Mode ExternalMode `json:"mode,omitempty"`

	// A Gateway that already runs, instead of Koperator's own proxies and their
	// Service. Koperator adds a route for each broker: a TLSRoute in mode SNI, a
	// TCPRoute in mode PortPerBroker.
	//
	// The Gateway needs a listener with the port of this one (external.port): in
	// mode SNI with protocol TLS and tls.mode Passthrough, in mode PortPerBroker
	// with protocol TCP, and another one for each port in brokerPorts.
	// +optional
	Gateway *GatewayReference `json:"gateway,omitempty"`

	// In mode SNI, the DNS domain of the brokers' host names. With
	// orders.example.com, the record *.orders.example.com must lead to the load
	// balancer.
	//
	// In mode PortPerBroker, the host name of all brokers. By default clients use
	// the address of the load balancer or, with a Service of type NodePort,
	// addresses of Kubernetes Nodes.
	// +kubebuilder:validation:MaxLength=190
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?([.][a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?)+$') && !self.matches('[.][0-9]+$')",message="domain must be a DNS name with at least one dot, in lower case and without '_', such as orders.example.com"
	// +optional
	Domain string `json:"domain,omitempty"`

	// First part of each broker's host name, where {id} stands for the broker's
	// id. By default broker-{id}, as in broker-101.orders.example.com. Only for
	// mode SNI.
	// +kubebuilder:validation:MaxLength=50
	// +kubebuilder:validation:XValidation:rule="self.matches('^([a-z0-9][-a-z0-9]*)?[{]id[}]([-a-z0-9]*[a-z0-9])?$')",message="brokerHost must contain {id} once, and otherwise only lower-case letters, digits and '-', such as broker-{id}"
	// +optional
	BrokerHost string `json:"brokerHost,omitempty"`

	// First part of the host name for bootstrap.servers. By default bootstrap, as
	// in bootstrap.orders.example.com. Only for mode SNI.
	// +kubebuilder:validation:MaxLength=50
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')",message="bootstrapHost must contain only lower-case letters, digits and '-', such as bootstrap"
	// +optional
	BootstrapHost string `json:"bootstrapHost,omitempty"`

	// Port of the load balancer for bootstrap.servers. In mode SNI it is also the
	// port of all brokers. By default the port of the listener.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	// +optional
	Port int32 `json:"port,omitempty"`

	// Ports of new brokers. Needed in mode PortPerBroker, and only there. A broker
	// keeps its port for life, also if this range changes.
	// +optional
	BrokerPorts *BrokerPorts `json:"brokerPorts,omitempty"`

	// Other addresses for single brokers.
	// +kubebuilder:validation:MaxItems=128
	// +listType=map
	// +listMapKey=id
	// +optional
	Brokers []ExternalBrokerOverride `json:"brokers,omitempty"`

	// The Kubernetes Service in front of the proxies.
	// +kubebuilder:default={}
	// +optional
	Service *ExternalService `json:"service,omitempty"`

	// Which addresses of Kubernetes Nodes clients get, with a Service of type
	// NodePort and without a domain. By default those of type ExternalIP, if the
	// Nodes have them, and otherwise InternalIP.
	// +kubebuilder:validation:Enum=ExternalIP;InternalIP
	// +optional
	NodeAddressType corev1.NodeAddressType `json:"nodeAddressType,omitempty"`

	// Other changes to the Service: metadata.labels, metadata.annotations and
	// spec, merged like `kubectl patch --type=strategic`. For each port, only
	// nodePort and appProtocol can be set.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=object
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	ServiceTemplate *runtime.RawExtension `json:"serviceTemplate,omitempty"`

	// IP ranges of clients that may connect, such as 10.0.0.0/8. By default all.
	//
	// The proxies must see the addresses of the clients, not those of the load
	// balancer: set service.externalTrafficPolicy to Local, or use proxyProtocol.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=49
	// +kubebuilder:validation:XValidation:rule="self.all(c, isCIDR(c))",message="each entry of allowedSources must be an IP range, such as 10.0.0.0/8"
	// +listType=set
	// +optional
	AllowedSources []string `json:"allowedSources,omitempty"`

	// Limits on connections, for each proxy. When they change, the proxies
	// gradually close the listener's connections, and clients connect again.
	// +optional
	Limits *ExternalLimits `json:"limits,omitempty"`

	// Set this to true if the load balancer sends the client's address with the
	// PROXY protocol, version 1 or 2. The proxies then refuse connections without
	// it.
	// +optional
	ProxyProtocol bool `json:"proxyProtocol,omitempty"`

	// TCP keepalive, which finds dead clients and brokers.
	// +optional
	Keepalive *Keepalive `json:"keepalive,omitempty"`

	// Whether the proxies log each connection when it ends, as a line of JSON.
	// +optional
	AccessLog bool `json:"accessLog,omitempty"`
}

// BrokerPorts is a range of ports, one for each broker.
//
// +kubebuilder:validation:XValidation:rule="self.first + self.count <= 65536",fieldPath=".count",message="the range of brokerPorts goes beyond port 65535: use a smaller first or count"
// +kubebuilder:validation:XValidation:rule="self.first + self.count <= 19001 || self.first > 19001",message="the range of brokerPorts contains port 19001, which the proxies use for probes and metrics: choose another range"
type BrokerPorts struct {
	// First port of the range.
	// +kubebuilder:validation:Minimum=1024
	// +kubebuilder:validation:Maximum=65535
	// +required
	First int32 `json:"first"`
	// Number of ports, and so the largest possible number of brokers. By default
	// 64. Only ports that belong to a broker are open.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=2048
	// +kubebuilder:default=64
	// +optional
	Count int32 `json:"count,omitempty"`
}

// ExternalBrokerOverride is another address for one broker.
type ExternalBrokerOverride struct {
	// Id of the broker.
	// +kubebuilder:validation:Minimum=0
	// +required
	ID int32 `json:"id"`
	// Host name of the broker for clients. In mode PortPerBroker it can also be an
	// IP address.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="isIP(self) || (self.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?([.][a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?)+$') && !self.matches('[.][0-9]+$'))",message="host must be an IP address, or a DNS name with at least one dot, in lower case and without '_', such as broker-101.orders.example.com"
	// +optional
	Host string `json:"host,omitempty"`
	// Port of the broker for clients, if it differs from the port of the load
	// balancer.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	// +optional
	Port int32 `json:"port,omitempty"`
}

// ExternalServiceType is the type of a Kubernetes Service.
// +kubebuilder:validation:Enum=LoadBalancer;NodePort;ClusterIP
type ExternalServiceType string

// Types of the Service in front of the proxies.
const (
	ExternalLoadBalancer ExternalServiceType = "LoadBalancer"
	ExternalNodePort     ExternalServiceType = "NodePort"
	ExternalClusterIP    ExternalServiceType = "ClusterIP"
)

// ExternalService is the Kubernetes Service in front of the proxies.
//
// +kubebuilder:validation:XValidation:rule="self.type == 'LoadBalancer' || (!has(self.loadBalancerClass) && !has(self.loadBalancerSourceRanges))",message="loadBalancerClass and loadBalancerSourceRanges work only with type LoadBalancer: remove them, or use allowedSources"
// +kubebuilder:validation:XValidation:rule="self.type != 'ClusterIP' || !has(self.externalTrafficPolicy)",fieldPath=".externalTrafficPolicy",message="externalTrafficPolicy works only with the types LoadBalancer and NodePort: remove it"
// +kubebuilder:validation:XValidation:rule="!has(self.type) || self.type in ['LoadBalancer', oldSelf.type] || oldSelf.type == 'ClusterIP'",fieldPath=".type",message="this type would close the addresses that clients use: add a listener with the new type (and another domain, if any), move the clients to it, then remove this one"
// +kubebuilder:validation:XValidation:rule="self.type != 'LoadBalancer' || oldSelf.type != 'LoadBalancer' || (has(self.loadBalancerClass) == has(oldSelf.loadBalancerClass) && (!has(self.loadBalancerClass) || self.loadBalancerClass == oldSelf.loadBalancerClass))",fieldPath=".loadBalancerClass",message="loadBalancerClass cannot change: add a listener with the new class (and another domain, if any), move the clients to it, then remove this one"
type ExternalService struct {
	// LoadBalancer (the default) asks the cloud for a load balancer. NodePort
	// opens a port on every Kubernetes Node. ClusterIP opens nothing: use it
	// behind a load balancer of your own.
	// +kubebuilder:default=LoadBalancer
	// +optional
	Type ExternalServiceType `json:"type,omitempty"`

	// Annotations of the Service, such as settings of the cloud's load balancer.
	// Koperator adds the host names for ExternalDNS, unless you set that
	// annotation here.
	// +kubebuilder:validation:MaxProperties=64
	// +kubebuilder:validation:XValidation:rule="self.all(k, k.size() <= 317 && self[k].size() <= 4096)",message="the key of an annotation can have 317 characters at most, and its value 4096"
	// +optional
	Annotations map[string]string `json:"annotations,omitempty"`

	// Class of the load balancer, if the Kubernetes cluster has several. It cannot
	// change.
	// +kubebuilder:validation:MaxLength=317
	// +optional
	LoadBalancerClass string `json:"loadBalancerClass,omitempty"`

	// IP ranges that the load balancer accepts, such as 10.0.0.0/8. Not every
	// cloud supports this; allowedSources always works, because the proxies check
	// it.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=49
	// +kubebuilder:validation:XValidation:rule="self.all(c, isCIDR(c))",message="each entry of loadBalancerSourceRanges must be an IP range, such as 10.0.0.0/8"
	// +listType=set
	// +optional
	LoadBalancerSourceRanges []string `json:"loadBalancerSourceRanges,omitempty"`

	// Cluster: every Kubernetes Node accepts connections, but the proxies do not
	// see the addresses of the clients. Local: only Nodes with a proxy accept
	// connections, and the proxies see those addresses.
	// +kubebuilder:validation:Enum=Cluster;Local
	// +optional
	ExternalTrafficPolicy string `json:"externalTrafficPolicy,omitempty"`
}

// ExternalLimits are limits on the connections to a listener, for each proxy.
type ExternalLimits struct {
	// Maximum number of open connections. In mode PortPerBroker it applies to each
	// port.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000000
	// +optional
	MaxConnections *int64 `json:"maxConnections,omitempty"`
	// Maximum number of new connections per second, on all ports together.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	// +optional
	MaxConnectionRate *int32 `json:"maxConnectionRate,omitempty"`
}

// Keepalive configures TCP keepalive between clients and proxies, and between
// proxies and brokers.
//
// +kubebuilder:validation:XValidation:rule="!has(self.userTimeoutSeconds) || self.userTimeoutSeconds >= 30",fieldPath=".userTimeoutSeconds",message="userTimeoutSeconds must be at least 30: a broker that throttles a client does not read from it for a while, and the connection would be lost"
type Keepalive struct {
	// Seconds without traffic before the first probe (TCP_KEEPIDLE). By default
	// 20.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=7200
	// +optional
	TimeSeconds int32 `json:"timeSeconds,omitempty"`
	// Seconds between two probes (TCP_KEEPINTVL). By default 10.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=3600
	// +optional
	IntervalSeconds int32 `json:"intervalSeconds,omitempty"`
	// Number of unanswered probes before the connection is closed (TCP_KEEPCNT).
	// By default 4.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100
	// +optional
	Probes int32 `json:"probes,omitempty"`
	// Seconds that sent data can stay unacknowledged before the connection is
	// closed (TCP_USER_TIMEOUT). This also closes connections to clients that are
	// alive but do not read. By default 30.
	// +kubebuilder:validation:Maximum=3600
	// +optional
	UserTimeoutSeconds int32 `json:"userTimeoutSeconds,omitempty"`
}

// ExternalListenerStatus is how clients outside the Kubernetes cluster reach a
// listener.
type ExternalListenerStatus struct {
	// Name of the listener.
	// +kubebuilder:validation:MaxLength=15
	Name string `json:"name"`
	// Addresses for bootstrap.servers: a host name or IP address with a port, or
	// several, separated by commas. Empty until the load balancer has an address.
	// +kubebuilder:validation:MaxLength=800
	// +optional
	Bootstrap string `json:"bootstrap,omitempty"`
	// Version of the templates that the proxies' configuration is made from. An
	// upgrade of Koperator keeps it, because a new configuration would close the
	// listener's connections.
	// +optional
	TemplateRevision int32 `json:"templateRevision,omitempty"`
	// Port of the listener on the proxies. The listener keeps it for life, also if
	// its port in the spec changes.
	// +optional
	ProxyPort int32 `json:"proxyPort,omitempty"`
	// Addresses of the brokers.
	// +kubebuilder:validation:MaxItems=2000
	// +listType=atomic
	// +optional
	Brokers []ExternalBrokerStatus `json:"brokers,omitempty"`
	// Number of ready proxies that use the latest configuration of this listener.
	// +optional
	AcceptedBy int32 `json:"acceptedBy"`
	// Number of ready proxies.
	// +optional
	Proxies int32 `json:"proxies"`
	// Configuration that proxies have rejected, with Envoy's error messages. These
	// proxies keep their previous configuration.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=resource
	// +optional
	Rejected []RejectedResource `json:"rejected,omitempty"`
}

// ExternalBrokerStatus is how clients reach one broker.
type ExternalBrokerStatus struct {
	// Id of the broker.
	ID int32 `json:"id"`
	// Host name or IP address of the broker for clients.
	// +kubebuilder:validation:MaxLength=253
	Host string `json:"host"`
	// Port of the broker for clients.
	Port int32 `json:"port"`
	// Port of the broker on the proxies, in mode PortPerBroker. The broker keeps
	// it for life.
	// +optional
	ProxyPort int32 `json:"proxyPort,omitempty"`
	// IP address of the broker's Pod. Empty if the Pod has none.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Endpoint string `json:"endpoint,omitempty"`
	// Number of ready proxies that know this address of the Pod.
	// +optional
	AcceptedBy int32 `json:"acceptedBy"`
	// Since when a ready proxy does not know it. Absent if all do.
	// +optional
	PendingSince *metav1.Time `json:"pendingSince,omitempty"`
}

// RejectedResource is a part of the configuration that proxies have rejected.
type RejectedResource struct {
	// Type and name of the Envoy resource, such as Listener kafka/orders/public.
	// +kubebuilder:validation:MaxLength=512
	Resource string `json:"resource"`
	// Error message from Envoy.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`
	// Number of proxies that have rejected it.
	// +optional
	Proxies int32 `json:"proxies"`
}

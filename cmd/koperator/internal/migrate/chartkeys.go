package migrate

import "slices"

// chartKeyTable covers the values of versions 23 to 32 of Bitnami's chart.
var chartKeyTable = &keyTable{
	translated: keys(`
		namespaceOverride common{Labels, Annotations} image.{tag, pullSecrets} global.{imagePullSecrets, storageClass, defaultStorageClass} dns{Policy, Config}
		{, controller., broker.}{config, extraConfig, extraConfigYaml, overrideConfiguration} controller.controllerOnly
		{controller, broker}.{replicaCount, minId, heapOpts, resources, podLabels, podAnnotations, nodeSelector, tolerations, hostAliases,
			{priorityClass, scheduler, runtimeClass}Name, affinity.{nodeAffinity, podAffinity, podAntiAffinity}, topologySpreadConstraints,
			podAntiAffinityPreset, topologyKey, nodeAffinityPreset.{type, key, values}, persistence.{enabled, size, storageClass, labels, annotations}}
		listeners.{client, external, extraListeners}.{name, containerPort, protocol, sslClientAuth} tls.sslClientAuth
		sasl.{enabledMechanisms, client.users} externalAccess.enabled
		externalAccess.{controller, broker}.service.{type, annotations, labels, loadBalancer{Class, SourceRanges}, allocateLoadBalancerNodePorts, ipFamil*}
		metrics.{jmx.{enabled, existingConfigmap}, kafka.{enabled, extraFlags}, serviceMonitor.{enabled, labels, metricRelabelings}}
		provisioning.{enabled, numPartitions, replicationFactor, topics.{name, partitions, replicationFactor, config}}`),
	rows: slices.Concat(chartDefaultRows, chartNodeRows, chartClientRows, chartComponentRows, securityRows("{controller, broker}.{pod, container}SecurityContext")),
}

var chartDefaultRows = []row{
	{Harmless, isDefault, keys(`clusterDomain=cluster.local heapOpts={-Xmx1024m*, -XX:InitialRAMPercentage=75*} image.{registry=docker.io, repository=bitnami*/kafka}
		{controller, broker}.{{hostNetwork, hostIPC, automountServiceAccountToken}=false, enableServiceLinks=*, minReadySeconds=0, updateStrategy.type=RollingUpdate,
			pdb.{create=*, maxUnavailable=1}, persistentVolumeClaimRetentionPolicy.{enabled=*, when*=Retain}}
		networkPolicy.{enabled, allowExternal, allowExternalEgress, addExternalClientAccess}=true tls.endpointIdentificationAlgorithm=https
		service.{type=ClusterIP, ports.client=9092, externalTrafficPolicy=Cluster, sessionAffinity=None, allocateLoadBalancerNodePorts=true}
		externalAccess.*.service.{ports.external=9094, {publishNotReadyAddresses, useHostIPs, usePodIPs}=false}
		sasl.oauthbearer.subClaimName=sub metrics.serviceMonitor.{honorLabels=false, path=/metrics}`)},
	{Harmless, "it only tells the chart how to build its objects", keys(`enabled common kubeVersion apiVersions usePasswordFiles rbac diagnosticMode
		global.{security, compatibility} image.{debug, pullPolicy} {, defaultInitContainers.}volumePermissions {externalAccess, defaultInitContainers}.autoDiscovery
		defaultInitContainers.prepareConfig.{containerSecurityContext, resources*} serviceAccount.{create, automountServiceAccountToken}
		{controller, broker}.{podManagementPolicy, initContainerResources, resourcesPreset, {persistence, logPersistence}.{accessModes, mountPath}}`)},
	{LeftOut, "chart 24 and later ignore it", keys(`replicaCount minId auth superUsers authorizerClassName allowEveryoneIfNoAclFound allowPlaintextListener
		advertisedListeners interBrokerListenerName listenerSecurityProtocolMap containerPorts {autoCreateTopics, deleteTopic}Enable *ReplicationFactor
		transactionStateLogMinIsr log{Flush, Retention, Segment}* logsDirs maxMessageBytes num{Io, Network, Recovery}Threads* numPartitions socket*Bytes
		zookeeperConnectionTimeoutMs persistence logPersistence resources {pod, container}SecurityContext affinity *AffinityPreset nodeSelector tolerations
		topologySpreadConstraints {priorityClass, scheduler}Name pod{Annotations, Labels, ManagementPolicy} pdb updateStrategy host{Aliases, IPC, Network}
		command args *Probe lifecycleHooks terminationGracePeriodSeconds externalAccess.service kraft.{controllerListenerNames, processRoles}
		service.{ports.internal, headless.{annotations, labels, publishNotReadyAddresses}}`)},
}

var chartNodeRows = []row{
	{LeftOut, "the new cluster is named after --bitnami-release", keys(`nameOverride fullnameOverride`)},
	{LeftOut, ownImage, keys(`image.{registry, repository, digest} global.imageRegistry`)},
	{LeftOut, "host names end with .svc: set spec.clusterDomain before you create the cluster", keys(`clusterDomain`)},
	{Harmless, "the new cluster has its own ID and quorum", keys(`clusterId existingKraftSecret kraftVersion kraft interBrokerProtocolVersion
		controller.quorumBootstrapServers {controller, broker}.zookeeperMigrationMode`)},
	{Harmless, noZooKeeper, keys(`zookeeper externalZookeeper zookeeperChrootPath {sasl, tls}.zookeeper`)},
	{Risk, "it can set any property, such as retention: add those in effect to spec.config", keys(`{, controller., broker.}{existingConfigmap, secretConfig,
		existingSecretConfig, extraEnvVars*} extraInit defaultInitContainers.prepareConfig.extraInit`)},
	{Risk, "the objects are not converted, and may protect the old cluster: adapt and apply those that you need", keys(`extraDeploy`)},
	{LeftOut, "the chart uses only heapOpts of controller and broker: set jvm.heap", keys(`heapOpts`)},
	{LeftOut, "Kafka logs at INFO to standard output: set levels in spec.logging", keys(`log4j* existingLog4j* {controller, broker}.logPersistence`)},
	{LeftOut, "brokers get no rack: set spec.rackAwareness", keys(`brokerRackAwareness brokerRackAssignment`)},
	{Harmless, "it only qualifies brokerRackAssignment", keys(`brokerRackAssignmentApiVersion`)},
	{LeftOut, mayHaveSecrets, keys(`{, controller., broker.}{sidecars, initContainers}`)},
	{LeftOut, notInPods, keys(`{, controller., broker.}extraVolume* {controller, broker}.{extraContainerPorts, hostNetwork, hostIPC, automountServiceAccountToken,
		lifecycleHooks, podAffinityPreset}`)},
	{LeftOut, "Koperator starts Kafka with its own command", keys(`{controller, broker}.{command, args}`)},
	{Harmless, "Koperator has its own probes", keys(`{controller, broker}.{liveness, readiness, startup}Probe`)},
	{LeftOut, ownProbes, keys(`{controller, broker}.custom*Probe`)},
	{LeftOut, ownGracePeriod, keys(`{controller, broker}.terminationGracePeriodSeconds`)},
	{LeftOut, ownBudgets, keys(`{controller, broker}.pdb`)},
	{LeftOut, "Koperator restarts a node as soon as that is safe: set spec.rollout", keys(`{controller, broker}.{updateStrategy, minReadySeconds}`)},
	{LeftOut, "nodes keep their number and size: see docs/alerts.md for autoscaling", keys(`{controller, broker}.autoscaling`)},
	{Risk, lostPlacement, keys(`{controller, broker}.{affinity.pod*, topologySpreadConstraints}`)},
	{LeftOut, newVolumes, keys(`{controller, broker}.persistence.{existingClaim, selector}`)},
	{LeftOut, volumesStay, keys(`{controller, broker}.persistentVolumeClaimRetentionPolicy`)},
	{LeftOut, "the Pods get a new ServiceAccount, without any cloud identity: set serviceAccountName in podTemplate", keys(`serviceAccount.{name, annotations}`)},
}

var chartClientRows = []row{
	{Harmless, ownListeners, keys(`listeners.{controller, interbroker} sasl.{controller*, interbroker, interBrokerMechanism}
		service.ports.{controller, interbroker} tls.endpointIdentificationAlgorithm`)},
	{Risk, "the output follows the other keys under listeners: compare its listeners with the running ones", keys(`listeners.{overrideListeners, securityProtocolMap}`)},
	{LeftOut, "Koperator generates new passwords: to keep one, name its Secret in the KafkaUser's authentication.password", keys(`sasl.{existingSecret, client.passwords}`)},
	{LeftOut, "the listeners accept no tokens: set authentication.oauth", keys(`sasl.oauthbearer`)},
	{Risk, ownCertificate + ", and your clients' CA in tls.clientCAs", keys(`tls.{existingSecret, jksTruststoreSecret}`)},
	{LeftOut, "certificates come from a new CA: set spec.certificateAuthority.issuerRef", keys(`tls.autoGenerated.certManager.existingIssuer*`)},
	{LeftOut, newAddresses, keys(`listeners.advertisedListeners tls.{, autoGenerated.}customAltNames
		externalAccess.*.service.{domain, externalIPs, loadBalancer{IPs, Names}, ports, use*IPs}`)},
	{LeftOut, newNodePorts, keys(`externalAccess.*.service.nodePorts`)},
	{Harmless, "Koperator issues the certificates and builds the key stores", keys(`tls.{type, autoGenerated, pemChainIncluded, jks*Key, *Password, passwordsSecret*}`)},
	{Risk, mayKeepPrivate, keys(`externalAccess.*.service.loadBalancerAnnotations`)},
	{LeftOut, notOnService, keys(`externalAccess.*.service.{extraPorts, publishNotReadyAddresses}`)},
	{Harmless, "all brokers share one Service", keys(`externalAccess.controller.forceExpose service.ports.external`)},
	{LeftOut, notOnObjects, keys(`service.{annotations, headless.{controller, broker}}`)},
	{LeftOut, "the bootstrap Service is internal, and has the listeners' ports: set external on a listener to expose it", keys(`service.{type, ports.client, nodePorts,
		clusterIP, extraPorts, externalTrafficPolicy, sessionAffinity*, loadBalancer*, allocateLoadBalancerNodePorts, headless.ipFamil*}`)},
	{Risk, "Kafka can connect to any address: set spec.networkPolicies.egress", keys(`networkPolicy.{allowExternalEgress, egressRules}`)},
	{Risk, "any Pod can connect to the listeners: set their allowedPeers, as in docs/security.md#network-policies", keys(`networkPolicy.{allowExternal, externalAccess}`)},
	{LeftOut, "Koperator has its own policies: see docs/security.md#network-policies for allowedPeers and further rules", keys(`networkPolicy.{enabled,
		addExternalClientAccess, explicitNamespacesSelector, extraIngress, extraEgress, ingress*}`)},
	{LeftOut, "each KafkaUser's Secret has the connection settings: see docs/clients.md", keys(`serviceBindings`)},
}

var chartComponentRows = []row{
	{LeftOut, lostRules, keys(`metrics.jmx.{config, extraRules, whitelistObjectNames}`)},
	{LeftOut, "only the filters for groups and topics become spec.consumerLag", keys(`metrics.kafka.{extraFlags, args}`)},
	{Harmless, "no separate exporter runs", keys(`metrics.{jmx, kafka}`)},
	{LeftOut, "Prometheus scrapes a PodMonitor instead: adapt the steps for spec.metrics.relabelings or spec.metrics.metricRelabelings", keys(`metrics.serviceMonitor.*elabelings`)},
	{LeftOut, "set spec.metrics.interval and spec.metrics.scrapeTimeout", keys(`metrics.serviceMonitor.{interval, scrapeTimeout}`)},
	{LeftOut, "Prometheus scrapes Koperator's PodMonitor instead: see docs/monitoring.md", keys(`metrics.serviceMonitor.{namespace, path,
		selector, honorLabels, jobLabel}`)},
	{LeftOut, "the alerts are deleted with the release: create a PrometheusRule, and see " + dashboardsPage, keys(`metrics.prometheusRule`)},
	{Risk, "the commands do not run: add the ACLs, topics and properties that they create", keys(`provisioning.{extraProvisioningCommands, preScript, postScript, command, args}`)},
	{Harmless, "Koperator creates topics without a Job", keys(`provisioning.{auth, parallel, useHelmHooks, waitForKafka, resources*, extra{Env, Volume}*, sidecars,
		initContainers, pod*, containerSecurityContext, nodeSelector, tolerations, schedulerName, serviceAccount, automountServiceAccountToken, enableServiceLinks}`)},
}

# Namespaces with KafkaClusters or KafkaUsers. Koperator can access Secrets only in these.
# They must already exist: the chart never creates or deletes a namespace.
kafkaNamespaces: []
# If false, Koperator watches only kafkaNamespaces, and has RBAC permissions only there and in its own namespace.
watchAllNamespaces: true

# Labels for the chart's objects, the operator's Pods, and the objects that the operator creates in its own namespace.
# For a Kafka cluster's objects, use its spec.commonMetadata.
commonLabels: {}

# Registry for the default Kafka and Envoy images of all clusters, instead of Docker Hub. `make mirror` copies them there.
defaultRegistry: ""

image:
  # Leave these empty to use the registry, tag and digest that the chart was built with. They also apply to jmx-exporter,
  # the default for a KafkaCluster's spec.metrics.image.
  registry: ""
  tag: ""
  # Names of image pull Secrets in the release namespace.
  pullSecrets: []

# Each component accepts:
#   replicas           2 by default
#   resources          replaces the default requests and limits
#   extraArgs          such as [--zap-log-level=debug]
#   env                added to the container; replaces a default variable of the same name
#   volumes, volumeMounts, podLabels, podAnnotations
#                      added to the Pod
#   certificateSecret  a Secret with tls.crt and tls.key for the HTTPS endpoints; by default, the component generates its own
#   nodeSelector, tolerations, affinity, priorityClassName
#                      replace the same Pod fields
#   securityContext    replaces the Pod's securityContext, but keeps runAsNonRoot and seccompProfile unless you set them
programs:
  broker-manager: {}
  envoy-manager: {}
  cruisecontrol-manager: {}

monitoring:
  # Installs PodMonitors and alerting rules: true, false, or auto, which does so if the Prometheus Operator's CRDs exist.
  prometheus: auto
  # Labels that your Prometheus uses to select them.
  labels: {}
  # Installs the dashboards in a ConfigMap that Grafana's sidecar discovers.
  dashboards: false

# NetworkPolicies for Koperator's own Pods.
networkPolicies:
  ingress: true
  egress: false

# PodDisruptionBudgets for Koperator's own Pods.
disruptionBudgets: true

# Installs ValidatingAdmissionPolicies that reject invalid Kafka properties, shrinking volumes and changed StorageClasses,
# and limit what broker-manager may change in PersistentVolumes.
admissionPolicy: true

crds:
  # Set to false alongside Strimzi, to remove the short names kc, kt and ku, which it uses too.
  sharedNames: true

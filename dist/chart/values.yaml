# Namespaces with KafkaClusters or KafkaUsers. Koperator can use Secrets only there.
# They must exist: the chart never creates or deletes a namespace.
kafkaNamespaces: []
# With false, Koperator watches only kafkaNamespaces, and has no rights in other namespaces except its own.
watchAllNamespaces: true

image:
  # Empty values keep the registry, the tag and the digest that the chart was made with. They also apply to jmx-exporter,
  # the default of a KafkaCluster's spec.metrics.image.
  registry: ""
  tag: ""
  # Names of Secrets in the namespace of the release.
  pullSecrets: []

# Each program takes:
#   replicas           2 by default
#   resources          replaces the default requests and limits
#   extraArgs          such as [--zap-log-level=debug]
#   certificateSecret  a Secret with tls.crt and tls.key for the HTTPS endpoints; by default, the program makes its own
#   nodeSelector, tolerations, affinity, priorityClassName
#                      replace these fields of the Pod
#   securityContext    replaces that of the Pod, but runAsNonRoot and seccompProfile stay unless you set them;
#                      on OpenShift, which chooses the user, use {}
programs:
  broker-manager: {}
  envoy-manager: {}
  cruisecontrol-manager: {}

monitoring:
  # PodMonitors and rules. They need the CRDs of the Prometheus operator.
  prometheus: false
  # The labels by which your Prometheus selects them.
  labels: {}
  # A ConfigMap that Grafana's sidecar finds.
  dashboards: false

# NetworkPolicies for Koperator's own Pods.
networkPolicies:
  ingress: true
  egress: false

# A ValidatingAdmissionPolicy that checks Kafka's properties when you apply a KafkaCluster.
admissionPolicy: true

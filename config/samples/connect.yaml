# Kafka Connect workers on the official image, with minimal ACLs. Apply it in the namespace of the orders KafkaCluster.
# To reach the REST API: kubectl port-forward deployment/connect 8083
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaUser
metadata: {name: connect}
spec:
  clusterRef: {name: orders}
  # The topics of your source connectors.
  produce: [imports]
  # The topics of your sink connectors. Each one's group is connect-NAME.
  consume: [{topics: [exports], group: connect-*}]
  acls:
  # The workers' own group and topics. DescribeConfigs lets them verify that the topics are compacted.
  - {resource: Group, name: connect, operations: [Read]}
  - {resource: Topic, name: connect.*, operations: [Create, Read, Write, DescribeConfigs]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: connect}
data:
  worker.properties: |
    group.id=connect
    config.storage.topic=connect.configs
    offset.storage.topic=connect.offsets
    status.storage.topic=connect.status
    # -1 uses the cluster's default.
    config.storage.replication.factor=-1
    offset.storage.replication.factor=-1
    status.storage.replication.factor=-1
    key.converter=org.apache.kafka.connect.storage.StringConverter
    value.converter=org.apache.kafka.connect.storage.StringConverter
    # Sinks skip the records of aborted transactions.
    consumer.isolation.level=read_committed
    # Kafka's example connectors, which read and write any file in the Pod. Replace them with your own.
    plugin.path=/opt/kafka/libs/connect-file-4.4.0.jar
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: connect}
spec:
  replicas: 2
  selector:
    matchLabels: {app: connect}
  template:
    metadata:
      labels: {app: connect}
    spec:
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: connect
        image: docker.io/apache/kafka:4.4.0
        command:
        - sh
        - -ec
        - |
          {
            cat /connect/config/worker.properties
            echo "rest.advertised.host.name=$POD_IP"
            # Connectors do not inherit the worker's credentials.
            for prefix in "" producer. consumer. admin.; do
              sed "s/^[a-z]/$prefix&/" /connect/user/client.properties
            done
          } > /tmp/worker.properties
          exec /opt/kafka/bin/kafka-run-class.sh org.apache.kafka.connect.cli.ConnectDistributed /tmp/worker.properties
        env:
        - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: KAFKA_HEAP_OPTS, value: -Xmx512M}
        - {name: LOG_DIR, value: /tmp}
        readinessProbe:
          httpGet: {path: /health, port: 8083}
          timeoutSeconds: 10
        resources:
          requests: {cpu: 250m, memory: 1Gi}
          limits: {memory: 1Gi}
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
        volumeMounts:
        - {name: config, mountPath: /connect/config}
        - {name: user, mountPath: /connect/user}
        - {name: tmp, mountPath: /tmp}
      volumes:
      - {name: config, configMap: {name: connect}}
      - {name: user, secret: {secretName: connect-kafka}}
      - {name: tmp, emptyDir: {medium: Memory, sizeLimit: 64Mi}}
---
# The REST API has no authentication and can expose the workers' credentials, so only other workers may connect.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: connect}
spec:
  podSelector:
    matchLabels: {app: connect}
  ingress:
  - from: [{podSelector: {matchLabels: {app: connect}}}]

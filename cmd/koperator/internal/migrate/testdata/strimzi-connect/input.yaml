apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaConnect
metadata:
  name: cdc
  namespace: payments
  annotations: {strimzi.io/use-connector-resources: "true"}
spec:
  version: 4.3.1
  replicas: 2
  bootstrapServers: shop-kafka-bootstrap.kafka.svc:9093
  tls:
    trustedCertificates: [{secretName: shop-cluster-ca-cert, pattern: "*.crt"}]
  authentication:
    type: scram-sha-512
    username: cdc
    passwordSecret: {secretName: cdc, password: password}
  config:
    group.id: payments.cdc
    offset.storage.topic: payments.cdc-offsets
    config.storage.topic: payments.cdc-configs
    status.storage.topic: payments.cdc-status
    value.converter.schemas.enable: false
    config.providers: k8s, file, env, vault
    config.providers.k8s.class: io.strimzi.kafka.KubernetesSecretConfigProvider
    config.providers.file.class: org.apache.kafka.common.config.provider.FileConfigProvider
    config.providers.env.class: io.strimzi.kafka.EnvVarConfigProvider
    config.providers.vault.class: com.example.VaultProvider
    config.providers.vault.param.token: hunter2
  resources:
    limits: {memory: 2Gi}
  jvmOptions: {-Xmx: 1g}
  build:
    output: {type: docker, image: "registry.example.com:5000/connect:7", pushSecret: registry}
    plugins:
    - name: debezium_postgres
      artifacts:
      - {type: tgz, url: "https://example.com/debezium-connector-postgres-3.7.1.Final-plugin.tar.gz?token=hunter2"}
    - name: jdbc
      artifacts:
      - {type: maven, group: io.debezium, artifact: debezium-connector-jdbc, version: 3.6.0.Final}
  externalConfiguration:
    env:
    - {name: ARCHIVE_USER, valueFrom: {secretKeyRef: {name: archive, key: user}}}
    volumes:
    - {name: archive, secret: {secretName: archive}}
  template:
    pod:
      imagePullSecrets: [{name: registry}]
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {strimzi.io/name: cdc-connect}}}
    connectContainer:
      env: [{name: AWS_SECRET_ACCESS_KEY, value: hunter2}]
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaConnector
metadata:
  name: invoices
  namespace: payments
  labels: {strimzi.io/cluster: cdc}
spec:
  class: io.debezium.connector.postgresql.PostgresConnector
  tasksMax: 1
  autoRestart: {enabled: true}
  config:
    topic.prefix: payments.db
    heartbeat.interval.ms: 60000
    database.hostname: billing-rw
    database.user: ${k8s:databases/billing:user}
    database.password: ${k8s:payments/billing-db:password}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaConnector
metadata:
  name: archive
  namespace: payments
  labels: {strimzi.io/cluster: cdc}
spec:
  class: io.debezium.connector.jdbc.JdbcSinkConnector
  state: paused
  config:
    topics.regex: payments\.db\..*
    connection.url: jdbc:postgresql://archive/archive?password=hunter2
    connection.username: ${env:ARCHIVE_USER}
    connection.password: ${file:/opt/kafka/external-configuration/archive/db.properties:password}
    collection.name.format: ${topic}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaConnect
metadata: {name: imports, namespace: kafka}
spec:
  replicas: 1
  image: registry.example.com/strimzi-with-plugins:3
  bootstrapServers: shop-kafka-bootstrap:9092
  groupId: imports
  offsetStorageTopic: imports-offsets
  configStorageTopic: imports-configs
  statusStorageTopic: imports-status
  plugins:
  - {name: camel, artifacts: [{type: image, reference: "registry.example.com/camel:4"}]}
  template:
    pod:
      volumes: [{name: keys, secret: {secretName: keys}}]
    connectContainer:
      volumeMounts: [{name: keys, mountPath: /mnt/keys}]
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaConnector
metadata:
  name: tickets
  namespace: kafka
  labels: {strimzi.io/cluster: imports}
spec:
  class: com.example.TicketSourceConnector
  config: {api.key: hunter2, credentials.provider: com.example.auth.DefaultChain}

---
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaConnectorSet
metadata:
  name: cdc
  namespace: payments
spec:
  clusterRef:
    name: shop
    namespace: kafka
  config:
    config.providers: file,env,vault
    config.providers.env.class: org.apache.kafka.common.config.provider.EnvVarConfigProvider
    config.providers.file.class: org.apache.kafka.common.config.provider.FileConfigProvider
    config.providers.vault.class: com.example.VaultProvider
    config.providers.vault.param.token: ${secrets:cdc-config:config.providers.vault.param.token}
    plugin.discovery: hybrid_warn
    value.converter.schemas.enable: "false"
  connectors:
  - class: io.debezium.connector.postgresql.PostgresConnector
    config:
      database.hostname: billing-rw
      database.password: ${secrets:billing-db:password}
      database.user: ${secrets:billing:user}
      heartbeat.interval.ms: "60000"
      tasks.max: "1"
      topic.prefix: payments.db
    name: invoices
    produce:
    - payments.db.*
    - __debezium-heartbeat.payments.db
    state: Stopped
  - class: io.debezium.connector.jdbc.JdbcSinkConnector
    config:
      collection.name.format: ${topic}
      connection.password: ${file:/opt/kafka/external-configuration/archive/db.properties:password}
      connection.url: ${secrets:archive-config:connection.url}
      connection.username: ${env:ARCHIVE_USER}
      consumer.override.group.id: connect-archive
      topics.regex: payments\.db\..*
    name: archive
    state: Stopped
  groupID: payments.cdc
  imagePullSecrets:
  - name: registry
  jvm:
    heap: 1Gi
  offsetsTopic: payments.cdc-offsets
  plugins:
  - image: registry.example.com:5000/connect:debezium-postgres
    name: debezium-postgres
  - image: registry.example.com:5000/connect:jdbc
    name: jdbc
  podTemplate:
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                kafka.koperator.dev/connector-set: cdc
            topologyKey: kubernetes.io/hostname
      containers:
      - env:
        - name: ARCHIVE_USER
          valueFrom:
            secretKeyRef:
              key: user
              name: archive
        name: connect
        volumeMounts:
        - mountPath: /opt/kafka/external-configuration/archive
          name: external-archive
      volumes:
      - name: external-archive
        secret:
          secretName: archive
  resources:
    limits:
      memory: 2Gi
  version: 4.3.1
  workers: 2
---
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaConnectorSet
metadata:
  name: imports
  namespace: kafka
spec:
  clusterRef:
    name: shop
  config:
    plugin.discovery: hybrid_warn
  connectors:
  - class: com.example.TicketSourceConnector
    config:
      api.key: ${secrets:tickets-config:api.key}
      credentials.provider: com.example.auth.DefaultChain
    name: tickets
    state: Stopped
  groupID: imports
  offsetsTopic: imports-offsets
  plugins:
  - image: registry.example.com/camel:4
    name: camel
    path: /
  - image: registry.example.com/strimzi-with-plugins:3
    name: strimzi
    path: /opt/kafka/plugins/*
  podTemplate:
    spec:
      containers:
      - name: connect
        volumeMounts:
        - mountPath: /mnt/keys
          name: keys
      volumes:
      - name: keys
        secret:
          secretName: keys
  version: 4.3.2
  workers: 1

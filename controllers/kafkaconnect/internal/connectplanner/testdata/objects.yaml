- connector.class: a.Source
  database.password: ${koperatordirectory:/etc/koperator/secrets/db:password}
  history.bootstrap.servers: ${koperatorfile:/etc/koperator/kafka/client.properties:bootstrap.servers}
  history.ssl.keystore.key: ${koperatorfile:/etc/koperator/kafka/client.properties:ssl.keystore.key}
  name: in
  topic.creation.default.partitions: "-1"
  topic.creation.default.replication.factor: "-1"
- connector.class: a.Sink
  consumer.override.group.id: payments.cdc.out
  errors.deadletterqueue.topic.name: payments.dead
  errors.deadletterqueue.topic.replication.factor: "-1"
  name: out
  topics: payments.a, shared.b
- apiVersion: kafka.koperator.dev/v1beta1
  kind: KafkaUser
  metadata:
    labels:
      app.kubernetes.io/component: connect
      app.kubernetes.io/managed-by: koperator
      app.kubernetes.io/name: kafka-connect
      kafka.koperator.dev/connector-set: cdc
    name: cdc-workers
    namespace: payments
    ownerReferences:
    - apiVersion: kafka.koperator.dev/v1beta1
      controller: true
      kind: KafkaConnectorSet
      name: cdc
      uid: "1"
  spec:
    acls:
    - name: payments.cdc
      operations:
      - Read
      resource: Group
    - name: payments.cdc.out
      operations:
      - Delete
      - Read
      resource: Group
    - name: payments.a
      operations:
      - Read
      resource: Topic
    - name: payments.cdc.configs
      operations:
      - Create
      - DescribeConfigs
      - Read
      - Write
      resource: Topic
    - name: payments.cdc.offsets
      operations:
      - Create
      - DescribeConfigs
      - Read
      - Write
      resource: Topic
    - name: payments.cdc.status
      operations:
      - Create
      - DescribeConfigs
      - Read
      - Write
      resource: Topic
    - name: payments.db.*
      operations:
      - Create
      - Write
      resource: Topic
    - name: payments.dead
      operations:
      - Create
      - Write
      resource: Topic
    - name: shared.b
      operations:
      - Read
      resource: Topic
    - name: connect-cluster-payments.cdc
      operations:
      - Write
      resource: TransactionalID
    - name: payments.cdc-*
      operations:
      - Write
      resource: TransactionalID
    authentication:
      listener: tls
      type: TLS
    clusterRef:
      name: orders
      namespace: kafka
    secretName: cdc-workers-kafka
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    labels:
      app.kubernetes.io/component: connect
      app.kubernetes.io/managed-by: koperator
      app.kubernetes.io/name: kafka-connect
      kafka.koperator.dev/connector-set: cdc
    name: cdc-worker-0
    namespace: payments
    ownerReferences:
    - apiVersion: kafka.koperator.dev/v1beta1
      controller: true
      kind: KafkaConnectorSet
      name: cdc
      uid: "1"
  spec:
    replicas: 1
    revisionHistoryLimit: 1
    selector:
      matchLabels:
        kafka.koperator.dev/connect-worker: cdc-worker-0
        kafka.koperator.dev/connector-set: cdc
    strategy:
      type: Recreate
    template:
      metadata:
        annotations:
          cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp,jmx-exporter,koperator-plugins
          kafka.koperator.dev/log4j2.properties: |
            appender.out.type=Console
            appender.out.name=out
            appender.out.layout.type=PatternLayout
            appender.out.layout.pattern=[%d] %p %X{connector.context}%m (%c)%n
            rootLogger.level=INFO
            rootLogger.appenderRef.out.ref=out
            logger.e9c907c22efa4848.name=org.apache.kafka.connect.runtime.rest.RestServer
            logger.e9c907c22efa4848.level=WARN
            # The cause of an exit is followed by more lines than the Pod's status keeps.
            appender.exit.type=File
            appender.exit.name=exit
            appender.exit.fileName=/dev/termination-log
            appender.exit.layout.type=PatternLayout
            appender.exit.layout.pattern=%rEx{1}%n
            appender.exit.filter.fatal.type=RegexFilter
            appender.exit.filter.fatal.regex=.*(Uncaught exception in herder|Stopping due to error|Failed to start Connect).*
            appender.exit.filter.fatal.onMatch=ACCEPT
            appender.exit.filter.fatal.onMismatch=DENY
            rootLogger.appenderRef.exit.ref=exit
            rootLogger.appenderRef.exit.level=ERROR
          kafka.koperator.dev/rack-label: topology.kubernetes.io/zone
          kafka.koperator.dev/revision: 68261f2160227fee
          kafka.koperator.dev/secret-versions: '{"cdc-workers-kafka/client.properties":"ad559498132ca1ea","db/password":"18044fd055ebf452"}'
          kafka.koperator.dev/worker.properties: |
            admin.bootstrap.servers=${koperatorfile:/etc/koperator/kafka/client.properties:bootstrap.servers}

            admin.ssl.keystore.key=${koperatorfile:/etc/koperator/kafka/client.properties:ssl.keystore.key}

            bootstrap.servers=${koperatorfile:/etc/koperator/kafka/client.properties:bootstrap.servers}

            config.providers=koperatordirectory,koperatorfile

            config.providers.koperatordirectory.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider

            config.providers.koperatordirectory.param.allowed.paths=/etc/koperator/secrets,/etc/koperator/identity

            config.providers.koperatorfile.class=org.apache.kafka.common.config.provider.FileConfigProvider

            config.providers.koperatorfile.param.allowed.paths=/etc/koperator/kafka

            config.storage.replication.factor=-1

            config.storage.topic=payments.cdc.configs

            consumer.bootstrap.servers=${koperatorfile:/etc/koperator/kafka/client.properties:bootstrap.servers}

            consumer.isolation.level=read_committed

            consumer.ssl.keystore.key=${koperatorfile:/etc/koperator/kafka/client.properties:ssl.keystore.key}

            exactly.once.source.support=enabled

            group.id=payments.cdc

            key.converter=org.apache.kafka.connect.json.JsonConverter

            listeners=https://:8083

            listeners.https.ssl.cipher.suites=

            listeners.https.ssl.client.auth=required

            listeners.https.ssl.keystore.location=/etc/koperator/identity/keystore.p12

            listeners.https.ssl.keystore.password=${koperatordirectory:/etc/koperator/identity:keystore-password}

            listeners.https.ssl.keystore.type=PKCS12

            listeners.https.ssl.truststore.location=/etc/koperator/identity/truststore.p12

            listeners.https.ssl.truststore.password=${koperatordirectory:/etc/koperator/identity:keystore-password}

            listeners.https.ssl.truststore.type=PKCS12

            offset.flush.interval.ms=5000

            offset.storage.partitions=1

            offset.storage.replication.factor=-1

            offset.storage.topic=payments.cdc.offsets

            plugin.discovery=service_load

            plugin.path=/opt/koperator/plugins

            producer.bootstrap.servers=${koperatorfile:/etc/koperator/kafka/client.properties:bootstrap.servers}

            producer.ssl.keystore.key=${koperatorfile:/etc/koperator/kafka/client.properties:ssl.keystore.key}

            rest.advertised.host.name=cdc-worker-0.cdc-workers.payments.svc

            rest.advertised.listener=https

            scheduled.rebalance.max.delay.ms=0

            ssl.keystore.key=${koperatorfile:/etc/koperator/kafka/client.properties:ssl.keystore.key}

            status.storage.partitions=1

            status.storage.replication.factor=-1

            status.storage.topic=payments.cdc.status

            value.converter=org.apache.kafka.connect.json.JsonConverter
          kubectl.kubernetes.io/default-container: connect
        labels:
          app.kubernetes.io/component: connect
          app.kubernetes.io/managed-by: koperator
          app.kubernetes.io/name: kafka-connect
          kafka.koperator.dev/asks-for-rack: "true"
          kafka.koperator.dev/connect-worker: cdc-worker-0
          kafka.koperator.dev/connector-set: cdc
      spec:
        affinity:
          podAntiAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    kafka.koperator.dev/connector-set: cdc
                topologyKey: kubernetes.io/hostname
              weight: 100
        automountServiceAccountToken: false
        containers:
        - command:
          - /bin/sh
          - -c
          - |
            for _ in 1 2 3 4 5 6 7 8 9 10; do [ -s /etc/koperator/config/node ] || sleep 1; done
            rack=$(cat /etc/koperator/config/rack)
            { echo "consumer.client.rack=$rack"; echo "producer.client.rack=$rack"; cat /etc/koperator/config/worker.properties; } > /tmp/worker.properties
            env | grep -Eq '^JMX_PORT=.|jmxremote' || export KAFKA_JMX_OPTS="${KAFKA_JMX_OPTS:- }"
            export KAFKA_OPTS="${KAFKA_OPTS:-} -XX:+ExitOnOutOfMemoryError -Dsun.misc.unsafe.memory.access=allow --enable-native-access=ALL-UNNAMED -Xlog:cds=off -javaagent:/opt/koperator/jmx-exporter/agent.jar=9404:/etc/jmx-exporter/connect.yaml"
            exec /opt/kafka/bin/kafka-run-class.sh org.apache.kafka.connect.cli.ConnectDistributed /tmp/worker.properties
          env:
          - name: KAFKA_HEAP_OPTS
            value: -Xms524288k -Xmx524288k
          - name: KAFKA_LOG4J_OPTS
            value: -Dlog4j2.configurationFile=/etc/koperator/config/log4j2.properties
          - name: LOG_DIR
            value: /tmp/logs
          image: docker.io/apache/kafka:4.3.1
          name: connect
          ports:
          - containerPort: 8083
            name: rest
            protocol: TCP
          - containerPort: 9404
            name: metrics
            protocol: TCP
          readinessProbe:
            periodSeconds: 2
            tcpSocket:
              port: 8083
            timeoutSeconds: 2
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 100m
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
          - mountPath: /etc/koperator/config
            name: koperator-config
            readOnly: true
          - mountPath: /etc/koperator/kafka
            name: koperator-kafka
            readOnly: true
          - mountPath: /etc/koperator/identity
            name: koperator-identity
            readOnly: true
          - mountPath: /tmp
            name: tmp
          - mountPath: /opt/koperator/jmx-exporter
            name: jmx-exporter
            readOnly: true
          - mountPath: /etc/jmx-exporter
            name: jmx-exporter-config
            readOnly: true
          - mountPath: /opt/koperator/plugins
            name: koperator-plugins
            readOnly: true
          - mountPath: /etc/koperator/secrets
            name: koperator-secrets
            readOnly: true
        enableServiceLinks: false
        hostname: cdc-worker-0
        initContainers:
        - command:
          - /bin/sh
          - -c
          - |
            set -eu
            pattern=$1
            set -- $pattern
            if [ $# -ne 1 ] || [ ! -f "$1" ]; then
              echo "koperator: exactly one file of this image must match $pattern: set spec.metrics.jar or spec.metrics.image"
              exit 1
            fi
            cp -f "$1" /opt/koperator/jmx-exporter/agent.jar
          - copy
          - /opt/jmx-exporter/*.jar
          image: exporter:1
          name: jmx-exporter
          resources:
            limits:
              cpu: 100m
              memory: 64Mi
            requests:
              cpu: 100m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
          - mountPath: /opt/koperator/jmx-exporter
            name: jmx-exporter
        - command:
          - /bin/sh
          - -c
          - |
            if [ -z "${KOPERATOR_SHELL:-}" ]; then
              echo "koperator: set RELATED_IMAGE_JMX_EXPORTER in the Deployment of broker-manager to the jmx-exporter image of the same release"
              exit 1
            fi
            cp -f "$1" /opt/koperator/plugins/.sh
          - copy
          - /bin/sh
          image: exporter:1
          name: plugins-shell
          resources:
            limits:
              cpu: 100m
              memory: 64Mi
            requests:
              cpu: 100m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
          - mountPath: /opt/koperator/plugins
            name: koperator-plugins
        - command:
          - /opt/koperator/plugins/.sh
          - -c
          - copy-jar-tree "$@"
          - copy
          - /plugins
          - /opt/koperator/plugins/debezium
          image: debezium:1
          name: plugin-debezium
          resources:
            limits:
              cpu: 100m
              memory: 64Mi
            requests:
              cpu: 100m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
          - mountPath: /opt/koperator/plugins
            name: koperator-plugins
        priorityClassName: high
        securityContext:
          fsGroup: 1000
          runAsGroup: 1000
          runAsNonRoot: true
          runAsUser: 1000
          seccompProfile:
            type: RuntimeDefault
        subdomain: cdc-workers
        terminationGracePeriodSeconds: 60
        volumes:
        - downwardAPI:
            items:
            - fieldRef:
                fieldPath: metadata.annotations['kafka.koperator.dev/worker.properties']
              path: worker.properties
            - fieldRef:
                fieldPath: metadata.annotations['kafka.koperator.dev/log4j2.properties']
              path: log4j2.properties
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.annotations['kafka.koperator.dev/node']
              path: node
            - fieldRef:
                apiVersion: v1
                fieldPath: metadata.annotations['kafka.koperator.dev/rack']
              path: rack
          name: koperator-config
        - name: koperator-kafka
          secret:
            defaultMode: 288
            items:
            - key: client.properties
              path: client.properties
            secretName: cdc-workers-kafka
        - name: koperator-identity
          secret:
            defaultMode: 288
            items:
            - key: keystore.p12
              path: keystore.p12
            - key: keystore-password
              path: keystore-password
            - key: truststore.p12
              path: truststore.p12
            secretName: cdc-workers
        - emptyDir: {}
          name: tmp
        - emptyDir: {}
          name: jmx-exporter
        - name: jmx-exporter-config
          secret:
            defaultMode: 288
            items:
            - key: connect.yaml
              path: connect.yaml
            - key: keystore.p12
              path: keystore.p12
            secretName: cdc-workers
        - emptyDir: {}
          name: koperator-plugins
        - name: koperator-secrets
          projected:
            defaultMode: 288
            sources:
            - secret:
                items:
                - key: client.properties
                  path: cdc-workers-kafka/client.properties
                name: cdc-workers-kafka
                optional: true
            - secret:
                items:
                - key: password
                  path: db/password
                name: db
                optional: true
- apiVersion: v1
  kind: Service
  metadata:
    labels:
      app.kubernetes.io/component: connect
      app.kubernetes.io/managed-by: koperator
      app.kubernetes.io/name: kafka-connect
      kafka.koperator.dev/connector-set: cdc
    name: cdc-workers
    namespace: payments
    ownerReferences:
    - apiVersion: kafka.koperator.dev/v1beta1
      controller: true
      kind: KafkaConnectorSet
      name: cdc
      uid: "1"
  spec:
    clusterIP: None
    ports:
    - appProtocol: tcp
      name: rest
      port: 8083
      protocol: TCP
    publishNotReadyAddresses: true
    selector:
      kafka.koperator.dev/connector-set: cdc
- apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  metadata:
    labels:
      app.kubernetes.io/component: connect
      app.kubernetes.io/managed-by: koperator
      app.kubernetes.io/name: kafka-connect
      kafka.koperator.dev/connector-set: cdc
    name: cdc-workers
    namespace: payments
    ownerReferences:
    - apiVersion: kafka.koperator.dev/v1beta1
      controller: true
      kind: KafkaConnectorSet
      name: cdc
      uid: "1"
  spec:
    ingress:
    - from:
      - podSelector:
          matchLabels:
            kafka.koperator.dev/connector-set: cdc
      - namespaceSelector:
          matchLabels:
            kubernetes.io/metadata.name: koperator-system
        podSelector:
          matchLabels:
            kafka.koperator.dev/client: "true"
      ports:
      - port: 8083
        protocol: TCP
    - from:
      - namespaceSelector: {}
        podSelector: {}
      ports:
      - port: 9404
        protocol: TCP
    podSelector:
      matchLabels:
        kafka.koperator.dev/connector-set: cdc
    policyTypes:
    - Ingress
- apiVersion: monitoring.coreos.com/v1
  kind: PodMonitor
  metadata:
    labels:
      kafka.koperator.dev/connector-set: cdc
      release: prometheus
    name: cdc-workers
    namespace: payments
    ownerReferences:
    - apiVersion: kafka.koperator.dev/v1beta1
      controller: true
      kind: KafkaConnectorSet
      name: cdc
      uid: "1"
  spec:
    podMetricsEndpoints:
    - basicAuth:
        password:
          key: password
          name: cdc-workers
        username:
          key: username
          name: cdc-workers
      port: metrics
      relabelings:
      - action: replace
        sourceLabels:
        - __meta_kubernetes_pod_label_kafka_koperator_dev_connector_set
        targetLabel: connector_set
      scheme: https
      tlsConfig:
        ca:
          secret:
            key: ca.crt
            name: cdc-workers
        serverName: cdc-workers
    sampleLimit: 30000
    selector:
      matchLabels:
        kafka.koperator.dev/connector-set: cdc

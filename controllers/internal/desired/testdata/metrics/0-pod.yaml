apiVersion: v1
kind: Pod
metadata:
  annotations:
    kafka.koperator.dev/advertised-listeners: CONTROLLER://small-0.small-brokers.default.svc:9090,REPLICATION://small-0.small-brokers.default.svc:9091
    kafka.koperator.dev/configuration: beda47823efbc021
    kafka.koperator.dev/initial-controllers: 0@small-0.small-brokers.default.svc:9090:8JZnhbx8TKqDk87xveePZg
    kafka.koperator.dev/intent: a4bbe5facd2ce780
    kafka.koperator.dev/listeners: CONTROLLER://:9090,REPLICATION://:9091
  labels:
    app.kubernetes.io/component: broker-controller
    app.kubernetes.io/instance: small
    app.kubernetes.io/managed-by: koperator
    app.kubernetes.io/name: kafka
    app.kubernetes.io/version: 4.3.1
    kafka.koperator.dev/broker: "true"
    kafka.koperator.dev/cluster: small
    kafka.koperator.dev/controller: "true"
    kafka.koperator.dev/node-id: "0"
  name: small-0
  namespace: default
  ownerReferences:
  - apiVersion: kafka.koperator.dev/v1beta1
    blockOwnerDeletion: true
    controller: true
    kind: KafkaCluster
    name: small
    uid: 0c1d1c1e-52d5-4f0e-8d4b-4d1f4c1f6a55
spec:
  affinity:
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      - podAffinityTerm:
          labelSelector:
            matchLabels:
              kafka.koperator.dev/broker: "true"
              kafka.koperator.dev/cluster: small
          topologyKey: kubernetes.io/hostname
        weight: 100
      - podAffinityTerm:
          labelSelector:
            matchLabels:
              kafka.koperator.dev/cluster: small
              kafka.koperator.dev/controller: "true"
          topologyKey: kubernetes.io/hostname
        weight: 100
  automountServiceAccountToken: false
  containers:
  - command:
    - /bin/sh
    - -c
    - echo 'broker-manager puts start.sh here when it creates the Pod'; exit 1
    env:
    - name: CLUSTER_ID
      value: Af7nooJgSIePLhdft9r0xA
    - name: KAFKA_HEAP_OPTS
      value: -Xms128m -Xmx128m
    - name: KAFKA_LOG4J_OPTS
      value: -Dlog4j2.configurationFile=/etc/kafka/config/log4j2.yaml
    - name: LOG_DIR
      value: /tmp/logs
    - name: EXTRA_ARGS
      value: -name kafkaServer
    - name: INITIAL_CONTROLLERS
      valueFrom:
        fieldRef:
          fieldPath: metadata.annotations['kafka.koperator.dev/initial-controllers']
    - name: JMX_EXPORTER_OPTS
      value: -javaagent:/opt/koperator/jmx-exporter/agent.jar=9404:/etc/jmx-exporter/kafka.yaml
    image: apache/kafka:4.3.1
    name: kafka
    ports:
    - containerPort: 9090
      name: controller
      protocol: TCP
    - containerPort: 9091
      name: replication
      protocol: TCP
    - containerPort: 9404
      name: metrics
      protocol: TCP
    readinessProbe:
      failureThreshold: 3
      periodSeconds: 2
      tcpSocket:
        port: 9091
      timeoutSeconds: 2
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - mountPath: /etc/kafka/config
      name: config
      readOnly: true
    - mountPath: /etc/kafka/tls
      name: tls
      readOnly: true
    - mountPath: /run/koperator
      name: state
    - mountPath: /tmp
      name: tmp
    - mountPath: /etc/kafka/pod
      name: pod
      readOnly: true
    - mountPath: /var/lib/kafka/data
      name: data-data
    - mountPath: /opt/koperator/jmx-exporter
      name: jmx-exporter
      readOnly: true
    - mountPath: /etc/jmx-exporter
      name: jmx-exporter-config
      readOnly: true
  enableServiceLinks: false
  hostname: small-0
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
    image: registry.example.com/jmx-exporter:1.0.1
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
  restartPolicy: Always
  securityContext:
    fsGroup: 1000
    fsGroupChangePolicy: OnRootMismatch
    runAsGroup: 1000
    runAsNonRoot: true
    runAsUser: 1000
    seccompProfile:
      type: RuntimeDefault
  serviceAccountName: small-broker
  subdomain: small-brokers
  terminationGracePeriodSeconds: 330
  topologySpreadConstraints:
  - labelSelector:
      matchLabels:
        kafka.koperator.dev/cluster: small
        kafka.koperator.dev/controller: "true"
    maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
  volumes:
  - configMap:
      items:
      - key: server.properties
        path: server.properties
      - key: log4j2.yaml
        path: log4j2.yaml
      name: small-0
    name: config
  - name: tls
    secret:
      defaultMode: 288
      secretName: small-0-tls
  - emptyDir: {}
    name: state
  - emptyDir: {}
    name: tmp
  - downwardAPI:
      items:
      - fieldRef:
          apiVersion: v1
          fieldPath: metadata.annotations['kafka.koperator.dev/node']
        path: node
      - fieldRef:
          apiVersion: v1
          fieldPath: metadata.annotations['kafka.koperator.dev/rack']
        path: rack
    name: pod
  - name: data-data
    persistentVolumeClaim:
      claimName: small-0-data
  - emptyDir: {}
    name: jmx-exporter
  - name: jmx-exporter-config
    secret:
      defaultMode: 288
      items:
      - key: kafka.yaml
        path: kafka.yaml
      - key: keystore.p12
        path: keystore.p12
      secretName: small-jmx-exporter

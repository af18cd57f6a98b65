apiVersion: v1
kind: Pod
metadata:
  annotations:
    kafka.koperator.dev/advertised-listeners: REPLICATION://orders-100.orders-brokers.shop.svc:9091
    kafka.koperator.dev/configuration: 9fd807e90c547ab6
    kafka.koperator.dev/intent: fffdfd521cef24cb
    kafka.koperator.dev/listeners: REPLICATION://:9091
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: orders
    app.kubernetes.io/managed-by: koperator
    app.kubernetes.io/name: kafka
    app.kubernetes.io/version: 4.3.1
    kafka.koperator.dev/broker: "true"
    kafka.koperator.dev/cluster: orders
    kafka.koperator.dev/node-id: "100"
  name: orders-100
  namespace: shop
  ownerReferences:
  - apiVersion: kafka.koperator.dev/v1beta1
    blockOwnerDeletion: true
    controller: true
    kind: KafkaCluster
    name: orders
    uid: 0c1d1c1e-52d5-4f0e-8d4b-4d1f4c1f6a55
spec:
  affinity:
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      - podAffinityTerm:
          labelSelector:
            matchLabels:
              kafka.koperator.dev/broker: "true"
              kafka.koperator.dev/cluster: orders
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
      value: -Xms1024m -Xmx1024m
    - name: KAFKA_LOG4J_OPTS
      value: -Dlog4j2.configurationFile=/etc/kafka/config/log4j2.yaml
    - name: LOG_DIR
      value: /tmp/logs
    - name: EXTRA_ARGS
      value: -name kafkaServer
    - name: CLASSPATH
      value: /opt/koperator/metrics-reporter/*
    image: apache/kafka:4.3.1
    name: kafka
    ports:
    - containerPort: 9091
      name: replication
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
    - mountPath: /var/lib/kafka/a
      name: data-a
    - mountPath: /opt/koperator/metrics-reporter
      name: metrics-reporter
      readOnly: true
  enableServiceLinks: false
  hostname: orders-100
  initContainers:
  - command:
    - /bin/sh
    - -c
    - |
      set -eu
      found=
      for jar in $1; do
        [ -f "$jar" ] || continue
        cp "$jar" /opt/koperator/metrics-reporter/
        found=yes
      done
      [ -n "$found" ] || {
        echo "koperator: no file of this image matches $1: set spec.cruiseControl.metricsReporter.jar, or image, or enabled to false"
        exit 1
      }
    - copy
    - /opt/cruise-control/cruise-control-metrics-reporter*/build/libs/cruise-control-metrics-reporter-*.jar
    image: registry.example.com/cruise-control:2.5.146
    imagePullPolicy: IfNotPresent
    name: metrics-reporter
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
    - mountPath: /opt/koperator/metrics-reporter
      name: metrics-reporter
  restartPolicy: Always
  securityContext:
    fsGroup: 1000
    fsGroupChangePolicy: OnRootMismatch
    runAsGroup: 1000
    runAsNonRoot: true
    runAsUser: 1000
    seccompProfile:
      type: RuntimeDefault
  serviceAccountName: orders-broker
  subdomain: orders-brokers
  terminationGracePeriodSeconds: 330
  topologySpreadConstraints:
  - labelSelector:
      matchLabels:
        kafka.koperator.dev/broker: "true"
        kafka.koperator.dev/cluster: orders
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
      name: orders-100
    name: config
  - name: tls
    secret:
      defaultMode: 288
      secretName: orders-100-tls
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
  - name: data-a
    persistentVolumeClaim:
      claimName: orders-100-a
  - emptyDir: {}
    name: metrics-reporter

apiVersion: v1
kind: Pod
metadata:
  annotations:
    kafka.koperator.dev/advertised-listeners: REPLICATION://orders-101.orders-brokers.shop.svc:9091,INTERNAL://orders-101.orders-brokers.shop.svc:9093
    kafka.koperator.dev/configuration: 345885124d9940c2
    kafka.koperator.dev/intent: f80b439c16559892
    kafka.koperator.dev/listeners: REPLICATION://:9091,INTERNAL://:9093
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: orders
    app.kubernetes.io/managed-by: koperator
    app.kubernetes.io/name: kafka
    app.kubernetes.io/version: 4.3.1
    kafka.koperator.dev/broker: "true"
    kafka.koperator.dev/cluster: orders
    kafka.koperator.dev/node-id: "101"
  name: orders-101
  namespace: shop
  ownerReferences:
  - apiVersion: kafka.koperator.dev/v1beta1
    blockOwnerDeletion: true
    controller: true
    kind: KafkaCluster
    name: orders
    uid: 5f0c8f6e-7a86-4a0b-9f4e-2f6f4c7a7d10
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
      value: 9sVGNKl4REu2tH8kNY9pYg
    - name: KAFKA_HEAP_OPTS
      value: -Xms6144m -Xmx6144m
    - name: KAFKA_LOG4J_OPTS
      value: -Dlog4j2.configurationFile=/etc/kafka/config/log4j2.yaml
    - name: LOG_DIR
      value: /tmp/logs
    - name: EXTRA_ARGS
      value: -name kafkaServer
    image: apache/kafka:4.3.1
    name: kafka
    ports:
    - containerPort: 9091
      name: replication
      protocol: TCP
    - containerPort: 9093
      name: internal
      protocol: TCP
    readinessProbe:
      failureThreshold: 3
      periodSeconds: 2
      tcpSocket:
        port: 9091
      timeoutSeconds: 2
    resources:
      limits:
        memory: 16Gi
      requests:
        cpu: "2"
        memory: 16Gi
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
  enableServiceLinks: false
  hostname: orders-101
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
      name: orders-101
    name: config
  - name: tls
    secret:
      defaultMode: 288
      secretName: orders-101-tls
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
      claimName: orders-101-a

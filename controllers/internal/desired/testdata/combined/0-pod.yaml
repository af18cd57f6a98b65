apiVersion: v1
kind: Pod
metadata:
  annotations:
    kafka.koperator.dev/advertised-listeners: CONTROLLER://small-0.small-brokers.default.svc:9090,REPLICATION://small-0.small-brokers.default.svc:9091
    kafka.koperator.dev/configuration: d7fc3afb1ee36404
    kafka.koperator.dev/initial-controllers: 0@small-0.small-brokers.default.svc:9090:8JZnhbx8TKqDk87xveePZg
    kafka.koperator.dev/intent: ed8ec8026d090670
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
    image: apache/kafka:4.3.1
    name: kafka
    ports:
    - containerPort: 9090
      name: controller
      protocol: TCP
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
    - mountPath: /var/lib/kafka/data
      name: data-data
  enableServiceLinks: false
  hostname: small-0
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

apiVersion: v1
kind: Pod
metadata:
  annotations:
    kafka.koperator.dev/advertised-listeners: CONTROLLER://orders-101.orders-brokers.kafka.svc:9090,REPLICATION://orders-101.orders-brokers.kafka.svc:9091,INTERNAL://orders-101.orders-brokers.kafka.svc:9093,PUBLIC://broker-101.orders.example.com:9094,PORTS://[2001:db8::7]:9203
    kafka.koperator.dev/configuration: bc9a97cc885faa7a
    kafka.koperator.dev/initial-controllers: 101@orders-101.orders-brokers.kafka.svc:9090:dgcrCbMVRQ-Di3iMlREAqA
    kafka.koperator.dev/intent: 4b058687a56ca7f7
    kafka.koperator.dev/listeners: CONTROLLER://:9090,REPLICATION://:9091,INTERNAL://:9093,PUBLIC://:9094,PORTS://:9095
  labels:
    app.kubernetes.io/component: broker-controller
    app.kubernetes.io/instance: orders
    app.kubernetes.io/managed-by: koperator
    app.kubernetes.io/name: kafka
    app.kubernetes.io/version: 4.3.1
    kafka.koperator.dev/broker: "true"
    kafka.koperator.dev/cluster: orders
    kafka.koperator.dev/controller: "true"
    kafka.koperator.dev/node-id: "101"
  name: orders-101
  namespace: kafka
  ownerReferences:
  - apiVersion: kafka.koperator.dev/v1beta1
    blockOwnerDeletion: true
    controller: true
    kind: KafkaCluster
    name: orders
    uid: 2fd0f7a2-6c58-4fd8-9b4e-b8d1f0a4f6a1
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
      - podAffinityTerm:
          labelSelector:
            matchLabels:
              kafka.koperator.dev/cluster: orders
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
      value: tOPoi2JkSS-MmdF3avT3_g
    - name: KAFKA_HEAP_OPTS
      value: -Xms1024m -Xmx1024m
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
    - containerPort: 9093
      name: internal
      protocol: TCP
    - containerPort: 9094
      name: public
      protocol: TCP
    - containerPort: 9095
      name: ports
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
        kafka.koperator.dev/cluster: orders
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

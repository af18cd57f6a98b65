apiVersion: v1
kind: Pod
metadata:
  annotations:
    kafka.koperator.dev/advertised-listeners: REPLICATION://orders-100.orders-brokers.default.svc:9091,CERTIFICATES://orders-100.orders-brokers.default.svc:9093,PASSWORDS://orders-100.orders-brokers.default.svc:9094,PLAIN://orders-100.orders-brokers.default.svc:9095,READABLE://orders-100.orders-brokers.default.svc:9096,TOKENS://orders-100.orders-brokers.default.svc:9097,GIVEN://orders-100.orders-brokers.default.svc:9098,OWN://orders-100.orders-brokers.default.svc:9099
    kafka.koperator.dev/configuration: e2e76779d57840f0
    kafka.koperator.dev/intent: 032e5a0e76443d5b
    kafka.koperator.dev/listeners: REPLICATION://:9091,CERTIFICATES://:9093,PASSWORDS://:9094,PLAIN://:9095,READABLE://:9096,TOKENS://:9097,GIVEN://:9098,OWN://:9099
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
  namespace: default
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
      value: -Xms192m -Xmx192m -Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=file:///etc/kafka/token-keys/tokens-be8a6b92.json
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
      name: certificates
      protocol: TCP
    - containerPort: 9094
      name: passwords
      protocol: TCP
    - containerPort: 9095
      name: plain
      protocol: TCP
    - containerPort: 9096
      name: readable
      protocol: TCP
    - containerPort: 9097
      name: tokens
      protocol: TCP
    - containerPort: 9098
      name: given
      protocol: TCP
    - containerPort: 9099
      name: own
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
    - mountPath: /etc/kafka/token-keys
      name: token-keys
      readOnly: true
    - mountPath: /etc/kafka/listeners
      name: listeners
      readOnly: true
    - mountPath: /etc/kafka/logins
      name: logins
      readOnly: true
    - mountPath: /var/lib/kafka/a
      name: data-a
  enableServiceLinks: false
  hostname: orders-100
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
  - configMap:
      name: orders-token-keys
    name: token-keys
  - name: listeners
    secret:
      defaultMode: 288
      secretName: orders-listeners
  - name: logins
    secret:
      defaultMode: 288
      secretName: orders-logins
  - name: data-a
    persistentVolumeClaim:
      claimName: orders-100-a

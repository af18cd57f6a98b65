apiVersion: v1
kind: Pod
metadata:
  annotations:
    kafka.koperator.dev/advertised-listeners: REPLICATION://orders-100.orders-brokers.shop.svc:9091
    kafka.koperator.dev/configuration: aa347be12bb11cd6
    kafka.koperator.dev/intent: 80879aa23ce57712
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
    uid: 7b0f6c1e-52a4-4d0b-9c57-3e8a1d2f4b60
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
      value: FP3Qvly8RNiG9-iLXBtw8Q
    - name: KAFKA_HEAP_OPTS
      value: -Xms1024m -Xmx1024m
    - name: KAFKA_LOG4J_OPTS
      value: -Dlog4j2.configurationFile=/etc/kafka/config/log4j2.yaml
    - name: LOG_DIR
      value: /tmp/logs
    - name: EXTRA_ARGS
      value: -name kafkaServer
    - name: RSM_CONFIG_VERSION
      value: ""
    - name: PLUGIN_CLASSPATH
      value: /opt/koperator/plugins/opa/*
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
    - mountPath: /var/lib/kafka/data
      name: data-data
    - mountPath: /opt/koperator/plugins
      name: koperator-plugins
      readOnly: true
    - mountPath: /etc/kafka/rsm-config
      name: rsm-config
      readOnly: true
  enableServiceLinks: false
  hostname: orders-100
  initContainers:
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
    image: ""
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
    - copy-jars "$@"
    - copy
    - /opt/$$(HOME) libs/opa-*.jar
    - /opt/koperator/plugins/opa
    image: registry.example.com/opa:1
    imagePullPolicy: Always
    name: plugin-opa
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
    - copy-jars "$@"
    - copy
    - /plugins
    - /opt/koperator/plugins/s3
    - com.example.Store
    image: registry.example.com/s3:1
    name: plugin-s3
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
  - name: data-data
    persistentVolumeClaim:
      claimName: orders-100-data
  - emptyDir: {}
    name: koperator-plugins
  - name: rsm-config
    secret:
      defaultMode: 288
      items:
      - key: 571486c2efd6fc8f
        path: 571486c2efd6fc8f
      secretName: orders-rsm-config

- apiVersion: kafka.koperator.dev/v1beta1
  kind: KafkaUser
  metadata:
    labels:
      app.kubernetes.io/component: backup
      app.kubernetes.io/managed-by: koperator
      kafka.koperator.dev/backup: nightly
    name: nightly-backup
    namespace: kafka
    ownerReferences:
    - apiVersion: kafka.koperator.dev/v1beta1
      controller: true
      kind: KafkaBackup
      name: nightly
      uid: uid
  spec:
    acls:
    - operations:
      - Describe
      - DescribeConfigs
      resource: Cluster
    - name: '*'
      operations:
      - Describe
      - DescribeConfigs
      resource: Group
    - name: shop.*
      operations:
      - Read
      - DescribeConfigs
      resource: Topic
    authentication:
      listener: tls
      type: TLS
    clusterRef:
      name: orders
    quotas:
      consumerByteRate: 20Mi
    secretName: nightly-backup-kafka
- apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  metadata:
    labels:
      app.kubernetes.io/component: backup
      app.kubernetes.io/managed-by: koperator
      kafka.koperator.dev/backup: nightly
    name: nightly-backup
    namespace: kafka
    ownerReferences:
    - apiVersion: kafka.koperator.dev/v1beta1
      controller: true
      kind: KafkaBackup
      name: nightly
      uid: uid
  spec:
    podSelector:
      matchLabels:
        kafka.koperator.dev/backup: nightly
    policyTypes:
    - Ingress
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    labels:
      app.kubernetes.io/component: backup
      app.kubernetes.io/managed-by: koperator
      kafka.koperator.dev/backup: nightly
    name: nightly-backup-1
    namespace: kafka
    ownerReferences:
    - apiVersion: kafka.koperator.dev/v1beta1
      controller: true
      kind: KafkaBackup
      name: nightly
      uid: uid
  spec:
    replicas: 1
    revisionHistoryLimit: 1
    selector:
      matchLabels:
        kafka.koperator.dev/backup: nightly
        kafka.koperator.dev/backup-worker: "1"
    strategy:
      type: Recreate
    template:
      metadata:
        annotations:
          cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: ""
          kafka.koperator.dev/rack-label: topology.kubernetes.io/zone
          kubectl.kubernetes.io/default-container: backup
        labels:
          app.kubernetes.io/component: backup
          app.kubernetes.io/managed-by: koperator
          app.kubernetes.io/name: kafka-backup
          kafka.koperator.dev/asks-for-rack: "true"
          kafka.koperator.dev/backup: nightly
          kafka.koperator.dev/backup-worker: "1"
      spec:
        automountServiceAccountToken: false
        containers:
        - args:
          - backup
          - '{"Kind":"Copy","Destination":{"s3":{"bucket":"backups","prefix":"orders","secretName":"s3","serviceAccountName":"backup"}},"Worker":{"Namespace":"kafka","Name":"nightly","Index":1,"Count":2,"Topics":{"Include":["shop.*"],"Exclude":["*-repartition"]},"Interval":60000000000,"Retention":2592000000000000}}'
          image: broker-manager:test
          imagePullPolicy: IfNotPresent
          name: backup
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
          - mountPath: /etc/koperator/kafka
            name: kafka
            readOnly: true
          - mountPath: /etc/koperator/s3
            name: s3
            readOnly: true
          - mountPath: /etc/koperator/cluster
            name: koperator-cluster
            readOnly: true
        enableServiceLinks: false
        nodeSelector:
          pool: tools
        securityContext:
          fsGroup: 65532
          fsGroupChangePolicy: OnRootMismatch
          runAsGroup: 65532
          runAsNonRoot: true
          runAsUser: 65532
          seccompProfile:
            type: RuntimeDefault
        serviceAccountName: backup
        terminationGracePeriodSeconds: 5
        volumes:
        - name: kafka
          secret:
            defaultMode: 288
            secretName: nightly-backup-kafka
        - name: s3
          secret:
            defaultMode: 288
            optional: true
            secretName: s3
        - name: koperator-cluster
          projected:
            sources:
            - secret:
                items:
                - key: ca.crt
                  path: ca.crt
                name: orders-admin
                optional: true
            - secret:
                items:
                - key: journal.json.gz
                  path: journal.json.gz
                name: orders-restore
                optional: true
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

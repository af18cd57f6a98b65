# Copies records and consumer offsets from an old cluster into the orders KafkaCluster. Read docs/adoption.md#convert-the-manifests first.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaUser
metadata: {name: mirror-maker}
spec:
  clusterRef: {name: orders}
  authentication: {type: TLS} # or SCRAM: an in-cluster listener must accept this type
  acls:
  - {resource: Topic, name: "*", operations: [Create, Read, Write, Alter, Describe, DescribeConfigs]}
  - {resource: Group, name: "*", operations: [Read, Describe]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: mirror-maker}
data:
  mm2.properties: |
    clusters=old,new
    old->new.enabled=true
    old->new.topics=.*
    old->new.groups=.*
    # MirrorMaker's defaults would skip topics that end with .replica, and Kafka Connect's groups.
    old->new.topics.exclude=__.*
    old->new.groups.exclude=__.*
    # MirrorMaker decompresses all records. Every client supports gzip, but your producers' codec may be faster.
    new.producer.compression.type=gzip
    tasks.max=4
    # Topics keep their names.
    replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy
    # Records from aborted transactions are skipped.
    old.consumer.isolation.level=read_committed
    # Nothing is written to the old cluster.
    offset-syncs.topic.location=target
    emit.heartbeats.enabled=false
    # KafkaTopics and KafkaUsers manage these settings.
    sync.topic.configs.enabled=false
    sync.topic.acls.enabled=false
    sync.group.offsets.enabled=true
    sync.group.offsets.interval.seconds=10
    emit.checkpoints.interval.seconds=10
    refresh.topics.interval.seconds=60
    refresh.groups.interval.seconds=60
    # -1 uses the new cluster's default.
    replication.factor=-1
    checkpoints.topic.replication.factor=-1
    heartbeats.topic.replication.factor=-1
    offset-syncs.topic.replication.factor=-1
    config.storage.replication.factor=-1
    offset.storage.replication.factor=-1
    status.storage.replication.factor=-1
---
apiVersion: batch/v1
kind: Job
metadata: {name: mirror-maker}
spec:
  backoffLimit: 100
  podReplacementPolicy: Failed # never run two Pods at once
  template:
    spec:
      restartPolicy: OnFailure
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: mirror-maker
        image: docker.io/apache/kafka:4.4.0
        command:
        - sh
        - -ec
        - |
          cat /mirror/config/mm2.properties > /tmp/mm2.properties
          for cluster in old new; do
            echo
            sed "s/^[a-z]/$cluster.&/" /mirror/$cluster/client.properties
          done >> /tmp/mm2.properties
          exec /opt/kafka/bin/kafka-run-class.sh org.apache.kafka.connect.mirror.MirrorMaker /tmp/mm2.properties --clusters new
        env:
        - {name: KAFKA_HEAP_OPTS, value: -Xmx1G}
        - {name: LOG_DIR, value: /tmp}
        resources:
          requests: {cpu: 500m, memory: 2Gi}
          limits: {memory: 2Gi}
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
        volumeMounts:
        - {name: config, mountPath: /mirror/config}
        - {name: old, mountPath: /mirror/old}
        - {name: new, mountPath: /mirror/new}
        - {name: tmp, mountPath: /tmp}
      volumes:
      - {name: config, configMap: {name: mirror-maker}}
      - {name: old, secret: {secretName: mirror-maker-old}}
      - {name: new, secret: {secretName: mirror-maker-kafka}}
      - {name: tmp, emptyDir: {medium: Memory, sizeLimit: 64Mi}}

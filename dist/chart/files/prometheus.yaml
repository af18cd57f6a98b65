# Generated from config/prometheus. DO NOT EDIT.
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  name: metrics-reader
  namespace: koperator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: koperator-metrics-reader
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: koperator-metrics-reader
subjects:
- kind: ServiceAccount
  name: metrics-reader
  namespace: koperator-system
---
apiVersion: v1
kind: Secret
metadata:
  annotations:
    kubernetes.io/service-account.name: metrics-reader
  name: metrics-reader
  namespace: koperator-system
type: kubernetes.io/service-account-token
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: broker-manager
  namespace: koperator-system
spec:
  podMetricsEndpoints:
  - authorization:
      credentials:
        key: token
        name: metrics-reader
    honorLabels: true
    port: metrics
    scheme: https
    tlsConfig:
      ca:
        configMap:
          key: ca.crt
          name: broker-manager-ca
      serverName: broker-manager.koperator-system.svc
  selector:
    matchLabels:
      app.kubernetes.io/name: broker-manager
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: cruisecontrol-manager
  namespace: koperator-system
spec:
  podMetricsEndpoints:
  - authorization:
      credentials:
        key: token
        name: metrics-reader
    honorLabels: true
    port: metrics
    scheme: https
    tlsConfig:
      ca:
        configMap:
          key: ca.crt
          name: cruisecontrol-manager-ca
      serverName: cruisecontrol-manager.koperator-system.svc
  selector:
    matchLabels:
      app.kubernetes.io/name: cruisecontrol-manager
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: envoy
  namespace: koperator-system
spec:
  namespaceSelector:
    any: true
  podMetricsEndpoints:
  - params:
      usedonly:
      - ""
    path: /stats/prometheus
    port: ops
    relabelings:
    - action: replace
      sourceLabels:
      - __meta_kubernetes_pod_label_kafka_koperator_dev_cluster
      targetLabel: kafka_cr
  podTargetLabels:
  - kafka.koperator.dev/cluster
  selector:
    matchLabels:
      app.kubernetes.io/managed-by: koperator
      app.kubernetes.io/name: envoy
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: envoy-manager
  namespace: koperator-system
spec:
  podMetricsEndpoints:
  - authorization:
      credentials:
        key: token
        name: metrics-reader
    honorLabels: true
    port: metrics
    scheme: https
    tlsConfig:
      ca:
        configMap:
          key: ca.crt
          name: envoy-manager-ca
      serverName: envoy-manager.koperator-system.svc
  selector:
    matchLabels:
      app.kubernetes.io/name: envoy-manager
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: koperator
  namespace: koperator-system
spec:
  groups:
  - name: koperator
    rules:
    - alert: KafkaClusterNotReady
      annotations:
        description: To see what blocks it, run kubectl -n {{ $labels.namespace }}
          get kc {{ $labels.name }}. status.blockedBy has the details.
        runbook: docs/runbooks.md#kafkaclusternotready
        summary: KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} is not ready
      expr: |
        max by (namespace, name) (koperator_cluster_condition{type="Ready", status="False"}) == 1
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 15m
      labels:
        severity: warning
    - alert: KafkaQuorumUnavailable
      annotations:
        description: Topics, partition leaders and broker membership cannot change
          until a majority of the controllers is running again.
        runbook: docs/runbooks.md#kafkaquorumunavailable
        summary: The controllers of KafkaCluster {{ $labels.namespace }}/{{ $labels.name
          }} have no leader
      expr: |
        max by (namespace, name) (koperator_cluster_condition{type="QuorumAvailable", status="False"}) == 1
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 2m
      labels:
        severity: critical
    - alert: KafkaBrokerFailed
      annotations:
        description: status.nodes[].conditions shows which nodes have failed, and
          why.
        runbook: docs/runbooks.md#kafkabrokerfailed
        summary: '{{ $value }} nodes of KafkaCluster {{ $labels.namespace }}/{{ $labels.name
          }} cannot run'
      expr: |
        max by (namespace, name) (koperator_cluster_nodes{phase="Failed"}) > 0
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 5m
      labels:
        severity: warning
    - alert: KafkaBrokerSlow
      annotations:
        command: stopBroker
        description: It delays writes with acks=all. Koperator stops it if spec.alerts
          allows. Otherwise run kubectl koperator stop {{ $labels.kafka_cr }} {{ $labels.brokerId
          }} -n {{ $labels.namespace }}.
        runbook: docs/runbooks.md#kafkabrokerslow
        summary: Broker {{ $labels.brokerId }} of KafkaCluster {{ $labels.namespace
          }}/{{ $labels.kafka_cr }} is far slower than the others
      expr: |
        max by (namespace, kafka_cr, brokerId) (koperator_broker_slow) == 1
        or (
          max by (namespace, kafka_cr, brokerId) (min_over_time(kafka_network_requestmetrics_localtimems{kafka_cr!="", request="Produce", quantile="0.99"}[5m])) > 1000
          > on (namespace, kafka_cr) group_left
          10 * quantile by (namespace, kafka_cr) (0.5, kafka_network_requestmetrics_localtimems{kafka_cr!="", request="Produce", quantile="0.99"})
          and on (namespace, kafka_cr, brokerId) (
            rate(kafka_network_requestmetrics_totaltimems_count{kafka_cr!="", request="Produce"}[5m]) > 1
            and kafka_network_requestmetrics_totaltimems_count{kafka_cr!="", request="Produce"} offset 5m
          )
        )
      for: 1m
      labels:
        severity: critical
    - alert: KafkaNodeStopped
      annotations:
        description: Another failure could block producers, and rolling restarts may
          wait. To see who stopped them, run kubectl -n {{ $labels.namespace }} get
          kc {{ $labels.name }}.
        runbook: docs/runbooks.md#kafkanodestopped
        summary: '{{ $value }} nodes of KafkaCluster {{ $labels.namespace }}/{{ $labels.name
          }} are stopped'
      expr: |
        sum by (namespace, name) (max by (namespace, name, phase) (koperator_cluster_nodes{phase=~"Stopping|Stopped"})) > 0
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 30m
      labels:
        severity: warning
    - alert: KafkaSpecNotAccepted
      annotations:
        description: The SpecAccepted condition names the problem and the fix.
        runbook: docs/runbooks.md#kafkaspecnotaccepted
        summary: Koperator cannot apply part of the spec of KafkaCluster {{ $labels.namespace
          }}/{{ $labels.name }}
      expr: max by (namespace, name) (koperator_cluster_condition{type="SpecAccepted",
        status="False"}) == 1
      for: 5m
      labels:
        severity: warning
    - alert: KafkaCertificateEnds
      annotations:
        description: Renewal is overdue. status.blockedBy and the CertificatesRenewed
          condition show what blocks it.
        runbook: docs/runbooks.md#kafkacertificateends
        summary: A certificate of KafkaCluster {{ $labels.namespace }}/{{ $labels.name
          }} expires within a month ({{ $labels.kind }})
      expr: |
        min by (namespace, name, kind) (koperator_cluster_certificate_not_after_timestamp_seconds) - time() < 30 * 86400
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 1h
      labels:
        severity: critical
    - alert: KafkaCustomCertificateEnds
      annotations:
        description: Koperator cannot renew it. The CertificatesValid condition says
          when it expires, and who needs it.
        runbook: docs/runbooks.md#kafkacustomcertificateends
        summary: A certificate in Secret {{ $labels.secret }} of KafkaCluster {{ $labels.namespace
          }}/{{ $labels.name }} needs to be renewed ({{ $labels.kind }})
      expr: min by (namespace, name, kind, secret) (koperator_cluster_custom_certificate_warn_after_timestamp_seconds)
        < time()
      for: 5m
      labels:
        severity: warning
    - alert: KafkaListenerFallback
      annotations:
        description: It presents one from the cluster's CA, which locks out clients
          that trust only yours. The ListenersReady condition gives the reason.
        runbook: docs/runbooks.md#kafkalistenerfallback
        summary: Listener {{ $labels.listener }} of KafkaCluster {{ $labels.namespace
          }}/{{ $labels.name }} has no valid custom certificate
      expr: |
        max by (namespace, name, listener) (koperator_cluster_listener_fallback) == 1
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 5m
      labels:
        severity: critical
    - alert: KafkaListenersNotReady
      annotations:
        description: The ListenersReady condition names the Secret or token issuer
          to fix.
        runbook: docs/runbooks.md#kafkalistenersnotready
        summary: A listener of KafkaCluster {{ $labels.namespace }}/{{ $labels.name
          }} gets no new certificates, keys or users
      expr: max by (namespace, name) (koperator_cluster_condition{type="ListenersReady",
        status="False"}) == 1
      for: 15m
      labels:
        severity: warning
    - alert: KoperatorCertificateEnds
      annotations:
        description: Koperator cannot renew it. The component's log says when it expires.
        runbook: docs/runbooks.md#koperatorcertificateends
        summary: A certificate in {{ $labels.file }} of {{ $labels.container }} needs
          to be renewed
      expr: min by (container, file) (koperator_component_certificate_warn_after_timestamp_seconds)
        < time()
      for: 5m
      labels:
        severity: warning
    - alert: KoperatorReconcileErrors
      annotations:
        description: 'Check its logs: kubectl -n koperator-system logs deployment/broker-manager'
        runbook: docs/runbooks.md#koperatorreconcileerrors
        summary: broker-manager keeps failing
      expr: sum by (controller) (rate(controller_runtime_reconcile_errors_total{container="broker-manager"}[10m]))
        > 0.01
      for: 30m
      labels:
        severity: warning
    - alert: KoperatorAbsent
      annotations:
        description: Kafka keeps running, but Koperator does not recover or restart
          brokers.
        runbook: docs/runbooks.md#koperatorabsent
        summary: broker-manager is not running
      expr: absent(controller_runtime_reconcile_total{controller="kafkacluster"})
      for: 15m
      labels:
        severity: warning
    - alert: KafkaExternalAccessNotReady
      annotations:
        description: The ExternalAccessReady condition gives the reason.
        runbook: docs/runbooks.md#kafkaexternalaccessnotready
        summary: External clients cannot reach all brokers of KafkaCluster {{ $labels.namespace
          }}/{{ $labels.name }}
      expr: |
        max by (namespace, name) (koperator_external_access_condition{type="ExternalAccessReady", status="False"}) == 1
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 15m
      labels:
        severity: warning
    - alert: KafkaExternalAccessDegraded
      annotations:
        description: They keep their previous configuration. The ExternalAccessDegraded
          condition shows which proxies are affected, and why.
        runbook: docs/runbooks.md#kafkaexternalaccessdegraded
        summary: Some proxies of KafkaCluster {{ $labels.namespace }}/{{ $labels.name
          }} do not accept their configuration
      expr: max by (namespace, name) (koperator_external_access_condition{type="ExternalAccessDegraded",
        status="True"}) == 1
      for: 5m
      labels:
        severity: warning
    - alert: EnvoyRejectsConfiguration
      annotations:
        description: status.externalListeners[].rejected has Envoy's error messages.
        runbook: docs/runbooks.md#envoyrejectsconfiguration
        summary: Proxies reject {{ $value }} Envoy resources for listener {{ $labels.listener
          }} of KafkaCluster {{ $labels.namespace }}/{{ $labels.name }}
      expr: max by (namespace, name, listener) (koperator_external_listener_rejected_resources)
        > 0
      for: 2m
      labels:
        severity: warning
    - alert: EnvoyHasNotAccepted
      annotations:
        description: 'Clients may not reach some brokers through them: see status.externalListeners[].brokers[].pendingSince.'
        runbook: docs/runbooks.md#envoyhasnotaccepted
        summary: '{{ $value }} proxies have not accepted the latest configuration
          for listener {{ $labels.listener }} of KafkaCluster {{ $labels.namespace
          }}/{{ $labels.name }}'
      expr: max by (namespace, name, listener) (koperator_external_listener_proxies
        - koperator_external_listener_accepted) > 0
      for: 5m
      labels:
        severity: warning
    - alert: EnvoyDisconnected
      annotations:
        description: It keeps serving clients, but does not notice when a broker moves.
          Envoy does not log the reason; an invalid certificate is a common cause.
        runbook: docs/runbooks.md#envoydisconnected
        summary: Proxy {{ $labels.namespace }}/{{ $labels.pod }} is not connected
          to envoy-manager
      expr: min by (namespace, pod) (envoy_control_plane_connected_state{kafka_cr!=""})
        == 0
      for: 5m
      labels:
        severity: warning
    - alert: EnvoyAuthorityEnds
      annotations:
        description: It should have been rotated two years ago. Check the envoy-manager
          logs.
        runbook: docs/runbooks.md#envoyauthorityends
        summary: The envoy-manager CA expires within a year
      expr: min(koperator_envoy_authority_not_after_timestamp_seconds) - time() <
        365 * 86400
      for: 1h
      labels:
        severity: warning
    - alert: EnvoyManagerReconcileErrors
      annotations:
        description: 'Check its logs: kubectl -n koperator-system logs deployment/envoy-manager'
        runbook: docs/runbooks.md#envoymanagerreconcileerrors
        summary: envoy-manager keeps failing
      expr: sum by (controller) (rate(controller_runtime_reconcile_errors_total{container="envoy-manager"}[10m]))
        > 0.01
      for: 30m
      labels:
        severity: warning
    - alert: EnvoyManagerAbsent
      annotations:
        description: Proxies keep serving clients, but they do not notice when a broker
          moves, and new proxies do not work.
        runbook: docs/runbooks.md#envoymanagerabsent
        summary: envoy-manager is not running
      expr: absent(controller_runtime_reconcile_total{controller="publisher"})
      for: 15m
      labels:
        severity: warning
    - alert: CruiseControlNotReady
      annotations:
        description: Kafka keeps running, but no data moves. The CruiseControlReady
          condition gives the reason.
        runbook: docs/runbooks.md#cruisecontrolnotready
        summary: Cruise Control for KafkaCluster {{ $labels.namespace }}/{{ $labels.name
          }} is not ready
      expr: |
        max by (namespace, name) (koperator_cruisecontrol_condition{type="CruiseControlReady", status="False"}) == 1
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 30m
      labels:
        severity: warning
    - alert: KafkaDataNotPlaced
      annotations:
        description: 'The DataPlaced condition gives the reason. To list all operations:
          kubectl -n {{ $labels.namespace }} get cco'
        runbook: docs/runbooks.md#kafkadatanotplaced
        summary: KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} has been
          waiting 12 hours for partition reassignments
      expr: |
        max by (namespace, name) (koperator_cruisecontrol_condition{type="DataPlaced", status="False"}) == 1
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 12h
      labels:
        severity: warning
    - alert: CruiseControlRestartPending
      annotations:
        description: It restarts once no data is moving. The CruiseControlReady condition
          shows what is in progress.
        runbook: docs/runbooks.md#cruisecontrolrestartpending
        summary: Cruise Control for KafkaCluster {{ $labels.namespace }}/{{ $labels.name
          }} has been waiting for a day to restart with its new configuration
      expr: max by (namespace, name) (koperator_cruisecontrol_restart_pending) ==
        1
      for: 24h
      labels:
        severity: info
    - alert: CruiseControlOperationFailed
      annotations:
        description: 'No data is lost, and brokers or volumes that still hold data
          are kept. To see why: kubectl -n {{ $labels.namespace }} describe cco {{
          $labels.name }}'
        runbook: docs/runbooks.md#cruisecontroloperationfailed
        summary: CruiseControlOperation {{ $labels.namespace }}/{{ $labels.name }}
          ({{ $labels.type }}) of KafkaCluster {{ $labels.cluster }} has failed
      expr: max by (namespace, name, cluster, type) (koperator_operation_phase{phase="Failed"})
        == 1
      for: 1m
      labels:
        severity: warning
    - alert: CruiseControlOperationStalled
      annotations:
        description: 'Possible causes are an offline broker or a low throttle: see
          the Stalled condition.'
        runbook: docs/runbooks.md#cruisecontroloperationstalled
        summary: CruiseControlOperation {{ $labels.namespace }}/{{ $labels.name }}
          ({{ $labels.type }}) of KafkaCluster {{ $labels.cluster }} has made no progress
          for an hour
      expr: |
        (
          max by (namespace, name, cluster, type) (koperator_operation_phase{phase="Executing"}) == 1
          unless on (namespace, name) max by (namespace, name) (changes(koperator_operation_moved_bytes[1h])) > 0
          or max by (namespace, name, cluster, type) (koperator_operation_stalled) == 1
        )
        unless on (namespace, cluster) label_replace(koperator_cluster_stopped == 1, "cluster", "$1", "name", "(.*)")
      for: 1h
      labels:
        severity: warning
    - alert: CruiseControlOperationLeavesTraces
      annotations:
        description: Reassignments or throttles remain in Kafka and block other operations.
          status.leftovers lists them.
        runbook: docs/runbooks.md#cruisecontroloperationleavestraces
        summary: Koperator cannot clean up after CruiseControlOperation {{ $labels.namespace
          }}/{{ $labels.name }} of KafkaCluster {{ $labels.cluster }}
      expr: |
        max by (namespace, name, cluster, type) (koperator_operation_phase{phase="Cleaning"}) == 1
        unless on (namespace, cluster) label_replace(koperator_cluster_stopped == 1, "cluster", "$1", "name", "(.*)")
      for: 30m
      labels:
        severity: warning
    - alert: CruiseControlManagerReconcileErrors
      annotations:
        description: 'Check its logs: kubectl -n koperator-system logs deployment/cruisecontrol-manager'
        runbook: docs/runbooks.md#cruisecontrolmanagerreconcileerrors
        summary: cruisecontrol-manager keeps failing
      expr: sum by (controller) (rate(controller_runtime_reconcile_errors_total{container="cruisecontrol-manager"}[10m]))
        > 0.01
      for: 30m
      labels:
        severity: warning
    - alert: CruiseControlManagerAbsent
      annotations:
        description: Reassignments in progress continue, but nothing monitors them
          or cleans up afterwards, and no new operation starts.
        runbook: docs/runbooks.md#cruisecontrolmanagerabsent
        summary: cruisecontrol-manager is not running
      expr: absent(controller_runtime_reconcile_total{controller="operation"})
      for: 15m
      labels:
        severity: warning
    - alert: KafkaNotSpread
      annotations:
        description: The condition WellSpread names it.
        runbook: docs/runbooks.md#kafkanotspread
        summary: KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} would not
          survive the failure of one worker node or zone
      expr: |
        max by (namespace, name) (koperator_cluster_condition{type="WellSpread", status="False"}) == 1
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 30m
      labels:
        severity: warning
    - alert: KafkaChangeBlocked
      annotations:
        description: status.blockedBy explains what to do.
        runbook: docs/runbooks.md#kafkachangeblocked
        summary: 'KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} has had
          a change blocked for a day ({{ $labels.action }}: {{ $labels.reason }})'
      expr: |
        time() - min by (namespace, name, action, reason) (koperator_cluster_blocked_since_timestamp_seconds) > 86400
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 5m
      labels:
        severity: info
    - alert: KafkaConsumerLagGrows
      annotations:
        description: Its lag is {{ $value | humanize }} records. It will miss any
          that retention deletes before it reads them.
        runbook: docs/runbooks.md#kafkaconsumerlaggrows
        summary: Consumer group {{ $labels.group }} keeps falling behind on topic
          {{ $labels.topic }} of KafkaCluster {{ $labels.namespace }}/{{ $labels.name
          }}
      expr: |
        max by (namespace, name, group, topic) (koperator_consumer_group_lag) > 1000
        and max by (namespace, name, group, topic) (koperator_consumer_group_lag)
          > max by (namespace, name, group, topic) (koperator_consumer_group_lag offset 10m)
      for: 30m
      labels:
        severity: warning
    - alert: KafkaUnreadRecordsExpire
      annotations:
        description: They have used {{ $value | humanizePercentage }} of their retention.
          Raise it, then let the consumers catch up.
        runbook: docs/runbooks.md#kafkaunreadrecordsexpire
        summary: Kafka will soon delete records of topic {{ $labels.topic }} that
          group {{ $labels.group }} has not read, in KafkaCluster {{ $labels.namespace
          }}/{{ $labels.name }}
      expr: |
        max by (namespace, name, group, topic) (koperator_consumer_group_retention_used_ratio) > 0.75
        or max by (namespace, name, group, topic) (
          max_over_time(koperator_consumer_group_retention_used_ratio[15m])
          and count_over_time((koperator_consumer_group_retention_used_ratio > 0.75)[15m:30s]) > 4
        )
      for: 2m
      labels:
        severity: warning
    - alert: KafkaUnreadRecordsExpired
      annotations:
        description: The group has missed {{ $value | humanize }} records. Raise the
          retention, and replay them from their source or a backup.
        runbook: docs/runbooks.md#kafkaunreadrecordsexpired
        summary: Kafka has deleted records of topic {{ $labels.topic }} that group
          {{ $labels.group }} had not read, in KafkaCluster {{ $labels.namespace }}/{{
          $labels.name }}
      expr: |
        max by (namespace, name, group, topic) (max_over_time(koperator_consumer_group_expired_records[1h])) > 0
      for: 1m
      labels:
        severity: warning
    - alert: KafkaTopicLost
      annotations:
        description: They have lost their records. To see which ones, and how to restore
          them, run kubectl get kafkatopics -A.
        runbook: docs/runbooks.md#kafkatopiclost
        summary: '{{ $value }} managed topics of KafkaCluster {{ $labels.namespace
          }}/{{ $labels.name }} were deleted in Kafka'
      expr: |
        max by (namespace, name) (koperator_cluster_lost_topics) > 0
      for: 1m
      labels:
        severity: critical
    - alert: KafkaConsumerLagSeriesOmitted
      annotations:
        description: Choose fewer groups or topics in spec.consumerLag, or raise its
          maxSeries.
        runbook: docs/runbooks.md#kafkaconsumerlagseriesomitted
        summary: KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} leaves out
          {{ $value }} series of consumer lag
      expr: |
        max by (namespace, name) (koperator_consumer_lag_series_over_limit) > 0
      for: 15m
      labels:
        severity: info
    - alert: KafkaProducersSlowed
      annotations:
        description: A volume is nearly full, so each user can write only {{ $value
          | humanize1024 }}B per second to each broker. status.diskBrake names the
          volume.
        runbook: docs/runbooks.md#kafkaproducersslowed
        summary: The disk brake of KafkaCluster {{ $labels.namespace }}/{{ $labels.name
          }} is throttling producers
      expr: |
        max by (namespace, name) (koperator_cluster_disk_brake_bytes_per_second) > 0
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 2m
      labels:
        severity: critical
    - alert: KafkaStorageBudgetNear
      annotations:
        description: At 100%, their writers are throttled. To see the largest topics,
          run kubectl koperator top {{ $labels.name }} -n {{ $labels.namespace }}
          --sort-by stored.
        runbook: docs/runbooks.md#kafkastoragebudgetnear
        summary: The topics {{ $labels.topics }} of KafkaCluster {{ $labels.namespace
          }}/{{ $labels.name }} use {{ $value | humanizePercentage }} of their storage
          budget
      expr: |
        max by (namespace, name, topics) (koperator_storage_budget_used_bytes / koperator_storage_budget_bytes) >= 0.8
        unless on (namespace, name, topics) koperator_storage_budget_throttle_bytes_per_second > 0
      for: 5m
      labels:
        severity: warning
    - alert: KafkaStorageBudgetExceeded
      annotations:
        description: Each of their writers can write only {{ $value | humanize1024
          }}B per second to each broker, and new topics and partitions are refused.
        runbook: docs/runbooks.md#kafkastoragebudgetexceeded
        summary: The topics {{ $labels.topics }} of KafkaCluster {{ $labels.namespace
          }}/{{ $labels.name }} are over their storage budget
      expr: |
        max by (namespace, name, topics) (koperator_storage_budget_throttle_bytes_per_second) > 0
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 1m
      labels:
        severity: critical
    - alert: KafkaBackupFailing
      annotations:
        description: A restore could lose recent records. To see the cause, run kubectl
          -n {{ $labels.namespace }} get kafkabackup {{ $labels.name }}.
        runbook: docs/runbooks.md#kafkabackupfailing
        summary: KafkaBackup {{ $labels.namespace }}/{{ $labels.name }} is failing
      expr: |
        max by (namespace, name) (koperator_backup_condition{type="Ready", status="False"}) == 1
        or (
          max by (namespace, name) (koperator_backup_condition{type="Ready", status="True"}) == 1
          and time() - max by (namespace, name) (koperator_backup_recoverable_until_timestamp_seconds) > 3600
        )
      for: 10m
      labels:
        severity: warning
    - alert: KafkaBackupGap
      annotations:
        description: Kafka removed them before they were copied, or their partition
          is offline. The Continuous condition names the partition.
        runbook: docs/runbooks.md#kafkabackupgap
        summary: KafkaBackup {{ $labels.namespace }}/{{ $labels.name }} is missing
          records
      expr: |
        time() - max by (namespace, name) (koperator_backup_last_gap_timestamp_seconds) < 3600
        or (
          max by (namespace, name) (koperator_backup_condition{type="Continuous", status="False"}) == 1
          unless on (namespace, name) koperator_backup_last_gap_timestamp_seconds
          unless on (namespace, name) koperator_backup_condition{type="Ready", status="Unknown"} == 1
        )
      for: 5m
      labels:
        severity: warning
    - alert: KafkaBackupDamaged
      annotations:
        description: Some checkpoints cannot be restored. To see which, run kubectl
          -n {{ $labels.namespace }} get kafkabackup {{ $labels.name }}.
        runbook: docs/runbooks.md#kafkabackupdamaged
        summary: KafkaBackup {{ $labels.namespace }}/{{ $labels.name }} has a missing
          or corrupted file
      expr: |
        time() - max by (namespace, name) (koperator_backup_last_damage_timestamp_seconds) < 86400
      for: 0m
      labels:
        severity: warning
    - alert: KafkaBackupUnprotected
      annotations:
        description: Another disaster would lose the records written since the restore.
          To see the first copy's progress, run kubectl -n {{ $labels.namespace }}
          get kafkabackup {{ $labels.name }}.
        runbook: docs/runbooks.md#kafkabackupunprotected
        summary: KafkaBackup {{ $labels.namespace }}/{{ $labels.name }} has no checkpoint
          since its cluster was restored
      expr: |
        max by (namespace, name) (koperator_backup_unprotected_since_timestamp_seconds)
      for: 15m
      labels:
        severity: warning
    - alert: KafkaRestoreUnprepared
      annotations:
        description: It would not restore the latest checkpoint of KafkaCluster {{
          $labels.name }}. To see the cause, run kubectl -n {{ $labels.namespace }}
          get kafkarestore {{ $labels.restore }}.
        runbook: docs/runbooks.md#kafkarestoreunprepared
        summary: KafkaRestore {{ $labels.namespace }}/{{ $labels.restore }} is not
          prepared for a disaster
      expr: |
        max by (namespace, name, restore) (koperator_restore_unprepared) == 1
      for: 15m
      labels:
        severity: warning
    - alert: KafkaRestoreBlocked
      annotations:
        description: Clients of KafkaCluster {{ $labels.name }} may be denied. To
          see the cause, run kubectl -n {{ $labels.namespace }} get kafkarestore {{
          $labels.restore }}.
        runbook: docs/runbooks.md#kafkarestoreblocked
        summary: KafkaRestore {{ $labels.namespace }}/{{ $labels.restore }} needs
          help
      expr: |
        max by (namespace, name, restore) (avg_over_time(koperator_restore_blocked[10m]) and koperator_restore_blocked) > 0.3
      for: 10m
      labels:
        severity: critical
  - name: kafka-connectors
    rules:
    - alert: KafkaConnectorNotReady
      annotations:
        description: It may move no records. To see the cause, run kubectl koperator
          why -n {{ $labels.namespace }} kopcs/{{ $labels.name }}.
        runbook: docs/runbooks.md#kafkaconnectornotready
        summary: Connector {{ $labels.connector }} of KafkaConnectorSet {{ $labels.namespace
          }}/{{ $labels.name }} is not ready
      expr: |
        min by (namespace, name, connector) (avg_over_time(koperator_connector_ready[5m]) and koperator_connector_ready) < 0.5
      for: 5m
      labels:
        severity: warning
    - alert: KafkaConnectorRecordsFailing
      annotations:
        description: It has dropped them, sent them to its dead-letter topic, or failed
          at one of them.
        runbook: docs/runbooks.md#kafkaconnectorrecordsfailing
        summary: Connector {{ $labels.connector }} of KafkaConnectorSet {{ $labels.namespace
          }}/{{ $labels.name }} cannot process some records
      expr: |
        time() - max by (namespace, name, connector) (koperator_connector_last_failed_record_timestamp_seconds) < 900
      for: 1m
      labels:
        severity: warning
    - alert: KafkaSourceConnectorHalted
      annotations:
        description: Its database may be keeping logs for it until the disk is full,
          or deleting logs that it still needs.
        runbook: docs/runbooks.md#kafkasourceconnectorhalted
        summary: Source {{ $labels.connector }} of KafkaConnectorSet {{ $labels.namespace
          }}/{{ $labels.name }} has not run for a day
      expr: |
        max by (namespace, name, connector) (koperator_connector_state{type="source", state!="Running"})
        and max by (namespace, name, connector) (max_over_time(koperator_connector_state[1h] offset 1d))
        unless max by (namespace, name, connector) (max_over_time(koperator_connector_state{state="Running"}[1d]))
      for: 5m
      labels:
        severity: warning
  - name: kafka-volumes
    rules:
    - alert: KafkaVolumeFillsUp
      annotations:
        command: resizePvc
        description: 'Koperator expands it if spec.alerts allows: kubectl -n {{ $labels.namespace
          }} get ka'
        incrementBy: 20%
        runbook: docs/runbooks.md#kafkavolumefillsup
        summary: PVC {{ $labels.persistentvolumeclaim }} of KafkaCluster {{ $labels.namespace
          }}/{{ $labels.kafka_cr }} will be full within four hours
      expr: |
        max by (namespace, persistentvolumeclaim) (
          kubelet_volume_stats_used_bytes / (kubelet_volume_stats_used_bytes + kubelet_volume_stats_available_bytes) > 0.6
          and predict_linear(kubelet_volume_stats_used_bytes[6h], 4 * 3600) > kubelet_volume_stats_used_bytes + kubelet_volume_stats_available_bytes
          and predict_linear(kubelet_volume_stats_used_bytes[1h], 4 * 3600) > kubelet_volume_stats_used_bytes + kubelet_volume_stats_available_bytes
          and kubelet_volume_stats_used_bytes offset 1h
        )
        * on (namespace, persistentvolumeclaim) group_left (kafka_cr, brokerId)
        max by (namespace, persistentvolumeclaim, kafka_cr, brokerId) (last_over_time(koperator_cluster_volume_info[6h]))
      for: 15m
      labels:
        severity: warning
    - alert: KafkaVolumeAlmostFull
      annotations:
        command: resizePvc
        description: 'Koperator expands it if spec.alerts allows: kubectl -n {{ $labels.namespace
          }} get ka'
        incrementBy: 20%
        runbook: docs/runbooks.md#kafkavolumealmostfull
        summary: PVC {{ $labels.persistentvolumeclaim }} of KafkaCluster {{ $labels.namespace
          }}/{{ $labels.kafka_cr }} is {{ $value | humanizePercentage }} full
      expr: |
        max by (namespace, persistentvolumeclaim) (
          kubelet_volume_stats_used_bytes / (kubelet_volume_stats_used_bytes + kubelet_volume_stats_available_bytes) > 0.9
        )
        * on (namespace, persistentvolumeclaim) group_left (kafka_cr, brokerId)
        max by (namespace, persistentvolumeclaim, kafka_cr, brokerId) (last_over_time(koperator_cluster_volume_info[6h]))
      for: 2m
      labels:
        severity: critical
  - name: kafka
    rules:
    - alert: KafkaOfflinePartitions
      annotations:
        description: Clients cannot read from or write to them.
        runbook: docs/runbooks.md#kafkaofflinepartitions
        summary: '{{ $value }} partitions of KafkaCluster {{ $labels.namespace }}/{{
          $labels.kafka_cr }} have no leader'
      expr: |
        max by (namespace, kafka_cr) (kafka_controller_kafkacontroller_offlinepartitionscount{kafka_cr!=""}) > 0
        unless on (namespace, kafka_cr) koperator_cluster_stopped == 1
      for: 1m
      labels:
        severity: critical
    - alert: KafkaUnderMinISR
      annotations:
        description: Producers with acks=all cannot write to them.
        runbook: docs/runbooks.md#kafkaunderminisr
        summary: '{{ $value }} partitions of KafkaCluster {{ $labels.namespace }}/{{
          $labels.kafka_cr }} are below min.insync.replicas'
      expr: |
        sum by (namespace, kafka_cr) (kafka_server_replicamanager_underminisrpartitioncount{kafka_cr!=""}) > 0
        unless on (namespace, kafka_cr) koperator_cluster_stopped == 1
      for: 2m
      labels:
        severity: critical
    - alert: KafkaUnderReplicated
      annotations:
        description: Another failure could block producers.
        runbook: docs/runbooks.md#kafkaunderreplicated
        summary: '{{ $value }} partitions of KafkaCluster {{ $labels.namespace }}/{{
          $labels.kafka_cr }} are under-replicated'
      expr: |
        sum by (namespace, kafka_cr) (kafka_server_replicamanager_underreplicatedpartitions{kafka_cr!=""}) > 0
        unless on (namespace, kafka_cr) koperator_cluster_stopped == 1
      for: 30m
      labels:
        severity: warning
    - alert: KafkaLogDirectoryOffline
      annotations:
        description: Its volume is full or has failed.
        runbook: docs/runbooks.md#kafkalogdirectoryoffline
        summary: Broker {{ $labels.brokerId }} of KafkaCluster {{ $labels.namespace
          }}/{{ $labels.kafka_cr }} has an offline log directory
      expr: max by (namespace, kafka_cr, brokerId) (kafka_log_logmanager_offlinelogdirectorycount{kafka_cr!=""})
        > 0
      for: 1m
      labels:
        severity: critical
    - alert: KafkaRemoteStorageErrors
      annotations:
        description: Failed uploads fill its volumes, and failed fetches stall consumers
          of older records. Its log has the plugin's error.
        runbook: docs/runbooks.md#kafkaremotestorageerrors
        summary: Broker {{ $labels.brokerId }} of KafkaCluster {{ $labels.namespace
          }}/{{ $labels.kafka_cr }} keeps getting errors from remote storage
      expr: |
        sum by (namespace, kafka_cr, brokerId) (
          rate(kafka_server_brokertopicmetrics_remotecopyerrorspersec_total{kafka_cr!="", topic=""}[5m]) > 0
          or rate(kafka_server_brokertopicmetrics_remotefetcherrorspersec_total{kafka_cr!="", topic=""}[5m]) > 0
          or rate(kafka_server_brokertopicmetrics_remotedeleteerrorspersec_total{kafka_cr!="", topic=""}[5m]) > 0
        )
      for: 15m
      labels:
        severity: warning
    - alert: KafkaRemoteUploadLagGrows
      annotations:
        description: Segments stay on its volumes beyond their local retention until
          they are uploaded.
        runbook: docs/runbooks.md#kafkaremoteuploadlaggrows
        summary: Broker {{ $labels.brokerId }} of KafkaCluster {{ $labels.namespace
          }}/{{ $labels.kafka_cr }} is not catching up on uploads to remote storage
      expr: |
        max by (namespace, kafka_cr, brokerId) (min_over_time(kafka_server_brokertopicmetrics_remotecopylagbytes{kafka_cr!="", topic=""}[15m])) > 0
        and max by (namespace, kafka_cr, brokerId) (delta(kafka_server_brokertopicmetrics_remotecopylagbytes{kafka_cr!="", topic=""}[30m])) >= 0
      for: 1h
      labels:
        severity: warning
    - alert: KafkaQuorumUnstable
      annotations:
        description: Partition leaders cannot change during an election.
        runbook: docs/runbooks.md#kafkaquorumunstable
        summary: The controllers of KafkaCluster {{ $labels.namespace }}/{{ $labels.kafka_cr
          }} keep electing new leaders
      expr: |
        max by (namespace, kafka_cr) (changes(kafka_server_raft_metrics_current_epoch{kafka_cr!=""}[30m])) > 5
        unless on (namespace, kafka_cr) koperator_cluster_stopped == 1
      for: 5m
      labels:
        severity: warning
    - alert: KafkaMetadataStale
      annotations:
        description: It may send clients to the wrong leaders.
        runbook: docs/runbooks.md#kafkametadatastale
        summary: Broker {{ $labels.brokerId }} of KafkaCluster {{ $labels.namespace
          }}/{{ $labels.kafka_cr }} is not receiving metadata from the controllers
      expr: |
        max by (namespace, kafka_cr, brokerId) (kafka_server_broker_metadata_metrics_last_applied_record_lag_ms{kafka_cr!=""}) > 60000
        unless on (namespace, kafka_cr) koperator_cluster_stopped == 1
      for: 5m
      labels:
        severity: warning
    - alert: KafkaOverloaded
      annotations:
        command: upScale
        description: 'Koperator adds a broker if spec.alerts allows: kubectl -n {{
          $labels.namespace }} get ka'
        runbook: docs/runbooks.md#kafkaoverloaded
        summary: The brokers of KafkaCluster {{ $labels.namespace }}/{{ $labels.kafka_cr
          }} are busy more than 80% of the time
      expr: |
        avg by (namespace, kafka_cr) (
          rate(kafka_server_kafkarequesthandlerpool_brokerrequesthandleravgidlepercent_total{kafka_cr!=""}[5m])
          or (rate(kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_total{kafka_cr!=""}[5m]) and kafka_server_kafkaserver_brokerstate)
        ) / 1e9 < 0.2
        unless max by (namespace, kafka_cr) (kafka_controller_kafkacontroller_fencedbrokercount) > 0
      for: 15m
      labels:
        severity: warning
    - alert: KafkaNetworkThreadsBusy
      annotations:
        description: These threads also do the TLS encryption. Raise num.network.threads,
          or add CPU.
        runbook: docs/runbooks.md#kafkanetworkthreadsbusy
        summary: A network thread of node {{ $labels.brokerId }} of KafkaCluster {{
          $labels.namespace }}/{{ $labels.kafka_cr }} is busy more than 80% of the
          time
      expr: min by (namespace, kafka_cr, brokerId) (avg_over_time(kafka_network_processor_idlepercent{kafka_cr!=""}[5m]))
        < 0.2
      for: 15m
      labels:
        severity: warning
    - alert: KafkaProducerIDSurge
      annotations:
        description: An application may be creating a producer for each record. The
          brokers can run out of heap.
        runbook: docs/runbooks.md#kafkaproduceridsurge
        summary: The producer IDs in KafkaCluster {{ $labels.namespace }}/{{ $labels.kafka_cr
          }} have doubled within an hour, to {{ $value | humanize }}
      expr: |
        sum by (namespace, kafka_cr) (kafka_server_replicamanager_produceridcount{kafka_cr!=""}) > 100000
        > 2 * sum by (namespace, kafka_cr) (max_over_time(kafka_server_replicamanager_produceridcount{kafka_cr!=""}[1h] offset 1h))
      for: 10m
      labels:
        severity: warning
    - alert: KafkaLateTransactions
      annotations:
        description: Consumers with read_committed cannot read past it, and compaction
          stops there.
        runbook: docs/runbooks.md#kafkalatetransactions
        summary: Partitions of KafkaCluster {{ $labels.namespace }}/{{ $labels.kafka_cr
          }} have a transaction that is open beyond its maximum timeout
      expr: sum by (namespace, kafka_cr) (kafka_server_replicamanager_partitionswithlatetransactionscount{kafka_cr!=""})
        > 0
      for: 5m
      labels:
        severity: warning
    - alert: KafkaMetricsDown
      annotations:
        description: Other alerts cannot cover this node.
        runbook: docs/runbooks.md#kafkametricsdown
        summary: Prometheus cannot scrape node {{ $labels.brokerId }} of KafkaCluster
          {{ $labels.namespace }}/{{ $labels.kafka_cr }}
      expr: |
        max by (namespace, kafka_cr, brokerId) (up{kafka_cr!="", brokerId!=""}) == 0
        unless on (namespace, kafka_cr) koperator_cluster_stopped == 1
      for: 15m
      labels:
        severity: warning

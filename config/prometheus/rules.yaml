apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: koperator
spec:
  # Rules with koperator_cluster_stopped would otherwise fire for a cluster that was stopped on purpose.
  groups:
  - name: koperator
    rules:
    - alert: KafkaClusterNotReady
      expr: |
        max by (namespace, name) (koperator_cluster_condition{type="Ready", status="False"}) == 1
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} is not ready"
        description: "To see what blocks it, run kubectl -n {{ $labels.namespace }} get kc {{ $labels.name }}. status.blockedBy has the details."
        runbook: docs/runbooks.md#kafkaclusternotready
    - alert: KafkaQuorumUnavailable
      expr: |
        max by (namespace, name) (koperator_cluster_condition{type="QuorumAvailable", status="False"}) == 1
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 2m
      labels: {severity: critical}
      annotations:
        summary: "The controllers of KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} have no leader"
        description: "Topics, partition leaders and broker membership cannot change until a majority of the controllers is running again."
        runbook: docs/runbooks.md#kafkaquorumunavailable
    - alert: KafkaBrokerFailed
      expr: |
        max by (namespace, name) (koperator_cluster_nodes{phase="Failed"}) > 0
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} nodes of KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} cannot run"
        description: "status.nodes[].conditions shows which nodes have failed, and why."
        runbook: docs/runbooks.md#kafkabrokerfailed
    # The second part needs spec.metrics. It sees a slow disk without the metadata log, and uses only the time that a request spends on the
    # broker itself. Kafka's percentiles keep one pause for minutes, and forever without new requests.
    - alert: KafkaBrokerSlow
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
      labels: {severity: critical}
      annotations:
        summary: "Broker {{ $labels.brokerId }} of KafkaCluster {{ $labels.namespace }}/{{ $labels.kafka_cr }} is far slower than the others"
        description: "It delays writes with acks=all. Koperator stops it if spec.alerts allows. Otherwise run kubectl koperator stop {{ $labels.kafka_cr }} {{ $labels.brokerId }} -n {{ $labels.namespace }}."
        runbook: docs/runbooks.md#kafkabrokerslow
        command: stopBroker
    - alert: KafkaNodeStopped
      expr: |
        sum by (namespace, name) (max by (namespace, name, phase) (koperator_cluster_nodes{phase=~"Stopping|Stopped"})) > 0
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} nodes of KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} are stopped"
        description: "Another failure could block producers, and rolling restarts may wait. To see who stopped them, run kubectl -n {{ $labels.namespace }} get kc {{ $labels.name }}."
        runbook: docs/runbooks.md#kafkanodestopped
    - alert: KafkaSpecNotAccepted
      expr: max by (namespace, name) (koperator_cluster_condition{type="SpecAccepted", status="False"}) == 1
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "Koperator cannot apply part of the spec of KafkaCluster {{ $labels.namespace }}/{{ $labels.name }}"
        description: "The SpecAccepted condition names the problem and the fix."
        runbook: docs/runbooks.md#kafkaspecnotaccepted
    - alert: KafkaCertificateEnds
      expr: |
        min by (namespace, name, kind) (koperator_cluster_certificate_not_after_timestamp_seconds) - time() < 30 * 86400
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 1h
      labels: {severity: critical}
      annotations:
        summary: "A certificate of KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} expires within a month ({{ $labels.kind }})"
        description: "Renewal is overdue. status.blockedBy and the CertificatesRenewed condition show what blocks it."
        runbook: docs/runbooks.md#kafkacertificateends
    - alert: KafkaCustomCertificateEnds
      expr: min by (namespace, name, kind, secret) (koperator_cluster_custom_certificate_warn_after_timestamp_seconds) < time()
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "A certificate in Secret {{ $labels.secret }} of KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} needs to be renewed ({{ $labels.kind }})"
        description: "Koperator cannot renew it. The CertificatesValid condition says when it expires, and who needs it."
        runbook: docs/runbooks.md#kafkacustomcertificateends
    - alert: KafkaListenerFallback
      expr: |
        max by (namespace, name, listener) (koperator_cluster_listener_fallback) == 1
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 5m
      labels: {severity: critical}
      annotations:
        summary: "Listener {{ $labels.listener }} of KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} has no valid custom certificate"
        description: "It presents one from the cluster's CA, which locks out clients that trust only yours. The ListenersReady condition gives the reason."
        runbook: docs/runbooks.md#kafkalistenerfallback
    - alert: KafkaListenersNotReady
      expr: max by (namespace, name) (koperator_cluster_condition{type="ListenersReady", status="False"}) == 1
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "A listener of KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} gets no new certificates, keys or users"
        description: "The ListenersReady condition names the Secret or token issuer to fix."
        runbook: docs/runbooks.md#kafkalistenersnotready
    - alert: KoperatorCertificateEnds
      expr: min by (container, file) (koperator_component_certificate_warn_after_timestamp_seconds) < time()
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "A certificate in {{ $labels.file }} of {{ $labels.container }} needs to be renewed"
        description: "Koperator cannot renew it. The component's log says when it expires."
        runbook: docs/runbooks.md#koperatorcertificateends
    # A reconcile that keeps failing is retried at most twice a minute.
    - alert: KoperatorReconcileErrors
      expr: sum by (controller) (rate(controller_runtime_reconcile_errors_total{container="broker-manager"}[10m])) > 0.01
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "broker-manager keeps failing"
        description: "Check its logs: kubectl -n koperator-system logs deployment/broker-manager"
        runbook: docs/runbooks.md#koperatorreconcileerrors
    - alert: KoperatorAbsent
      expr: absent(controller_runtime_reconcile_total{controller="kafkacluster"})
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "broker-manager is not running"
        description: "Kafka keeps running, but Koperator does not recover or restart brokers."
        runbook: docs/runbooks.md#koperatorabsent
    - alert: KafkaExternalAccessNotReady
      expr: |
        max by (namespace, name) (koperator_external_access_condition{type="ExternalAccessReady", status="False"}) == 1
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "External clients cannot reach all brokers of KafkaCluster {{ $labels.namespace }}/{{ $labels.name }}"
        description: "The ExternalAccessReady condition gives the reason."
        runbook: docs/runbooks.md#kafkaexternalaccessnotready
    - alert: KafkaExternalAccessDegraded
      expr: max by (namespace, name) (koperator_external_access_condition{type="ExternalAccessDegraded", status="True"}) == 1
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "Some proxies of KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} do not accept their configuration"
        description: "They keep their previous configuration. The ExternalAccessDegraded condition shows which proxies are affected, and why."
        runbook: docs/runbooks.md#kafkaexternalaccessdegraded
    - alert: EnvoyRejectsConfiguration
      expr: max by (namespace, name, listener) (koperator_external_listener_rejected_resources) > 0
      for: 2m
      labels: {severity: warning}
      annotations:
        summary: "Proxies reject {{ $value }} Envoy resources for listener {{ $labels.listener }} of KafkaCluster {{ $labels.namespace }}/{{ $labels.name }}"
        description: "status.externalListeners[].rejected has Envoy's error messages."
        runbook: docs/runbooks.md#envoyrejectsconfiguration
    - alert: EnvoyHasNotAccepted
      expr: max by (namespace, name, listener) (koperator_external_listener_proxies - koperator_external_listener_accepted) > 0
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} proxies have not accepted the latest configuration for listener {{ $labels.listener }} of KafkaCluster {{ $labels.namespace }}/{{ $labels.name }}"
        description: "Clients may not reach some brokers through them: see status.externalListeners[].brokers[].pendingSince."
        runbook: docs/runbooks.md#envoyhasnotaccepted
    - alert: EnvoyDisconnected
      expr: min by (namespace, pod) (envoy_control_plane_connected_state{kafka_cr!=""}) == 0
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "Proxy {{ $labels.namespace }}/{{ $labels.pod }} is not connected to envoy-manager"
        description: "It keeps serving clients, but does not notice when a broker moves. Envoy does not log the reason; an invalid certificate is a common cause."
        runbook: docs/runbooks.md#envoydisconnected
    - alert: EnvoyAuthorityEnds
      expr: min(koperator_envoy_authority_not_after_timestamp_seconds) - time() < 365 * 86400
      for: 1h
      labels: {severity: warning}
      annotations:
        summary: "The envoy-manager CA expires within a year"
        description: "It should have been rotated two years ago. Check the envoy-manager logs."
        runbook: docs/runbooks.md#envoyauthorityends
    - alert: EnvoyManagerReconcileErrors
      expr: sum by (controller) (rate(controller_runtime_reconcile_errors_total{container="envoy-manager"}[10m])) > 0.01
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "envoy-manager keeps failing"
        description: "Check its logs: kubectl -n koperator-system logs deployment/envoy-manager"
        runbook: docs/runbooks.md#envoymanagerreconcileerrors
    - alert: EnvoyManagerAbsent
      expr: absent(controller_runtime_reconcile_total{controller="publisher"})
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "envoy-manager is not running"
        description: "Proxies keep serving clients, but they do not notice when a broker moves, and new proxies do not work."
        runbook: docs/runbooks.md#envoymanagerabsent
    - alert: CruiseControlNotReady
      expr: |
        max by (namespace, name) (koperator_cruisecontrol_condition{type="CruiseControlReady", status="False"}) == 1
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "Cruise Control for KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} is not ready"
        description: "Kafka keeps running, but no data moves. The CruiseControlReady condition gives the reason."
        runbook: docs/runbooks.md#cruisecontrolnotready
    - alert: KafkaDataNotPlaced
      expr: |
        max by (namespace, name) (koperator_cruisecontrol_condition{type="DataPlaced", status="False"}) == 1
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 12h
      labels: {severity: warning}
      annotations:
        summary: "KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} has been waiting 12 hours for partition reassignments"
        description: "The DataPlaced condition gives the reason. To list all operations: kubectl -n {{ $labels.namespace }} get cco"
        runbook: docs/runbooks.md#kafkadatanotplaced
    - alert: CruiseControlRestartPending
      expr: max by (namespace, name) (koperator_cruisecontrol_restart_pending) == 1
      for: 24h
      labels: {severity: info}
      annotations:
        summary: "Cruise Control for KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} has been waiting for a day to restart with its new configuration"
        description: "It restarts once no data is moving. The CruiseControlReady condition shows what is in progress."
        runbook: docs/runbooks.md#cruisecontrolrestartpending
    - alert: CruiseControlOperationFailed
      expr: max by (namespace, name, cluster, type) (koperator_operation_phase{phase="Failed"}) == 1
      for: 1m
      labels: {severity: warning}
      annotations:
        summary: "CruiseControlOperation {{ $labels.namespace }}/{{ $labels.name }} ({{ $labels.type }}) of KafkaCluster {{ $labels.cluster }} has failed"
        description: "No data is lost, and brokers or volumes that still hold data are kept. To see why: kubectl -n {{ $labels.namespace }} describe cco {{ $labels.name }}"
        runbook: docs/runbooks.md#cruisecontroloperationfailed
    - alert: CruiseControlOperationStalled
      expr: |
        (
          max by (namespace, name, cluster, type) (koperator_operation_phase{phase="Executing"}) == 1
          unless on (namespace, name) max by (namespace, name) (changes(koperator_operation_moved_bytes[1h])) > 0
          or max by (namespace, name, cluster, type) (koperator_operation_stalled) == 1
        )
        unless on (namespace, cluster) label_replace(koperator_cluster_stopped == 1, "cluster", "$1", "name", "(.*)")
      for: 1h
      labels: {severity: warning}
      annotations:
        summary: "CruiseControlOperation {{ $labels.namespace }}/{{ $labels.name }} ({{ $labels.type }}) of KafkaCluster {{ $labels.cluster }} has made no progress for an hour"
        description: "Possible causes are an offline broker or a low throttle: see the Stalled condition."
        runbook: docs/runbooks.md#cruisecontroloperationstalled
    - alert: CruiseControlOperationLeavesTraces
      expr: |
        max by (namespace, name, cluster, type) (koperator_operation_phase{phase="Cleaning"}) == 1
        unless on (namespace, cluster) label_replace(koperator_cluster_stopped == 1, "cluster", "$1", "name", "(.*)")
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "Koperator cannot clean up after CruiseControlOperation {{ $labels.namespace }}/{{ $labels.name }} of KafkaCluster {{ $labels.cluster }}"
        description: "Reassignments or throttles remain in Kafka and block other operations. status.leftovers lists them."
        runbook: docs/runbooks.md#cruisecontroloperationleavestraces
    - alert: CruiseControlManagerReconcileErrors
      expr: sum by (controller) (rate(controller_runtime_reconcile_errors_total{container="cruisecontrol-manager"}[10m])) > 0.01
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "cruisecontrol-manager keeps failing"
        description: "Check its logs: kubectl -n koperator-system logs deployment/cruisecontrol-manager"
        runbook: docs/runbooks.md#cruisecontrolmanagerreconcileerrors
    - alert: CruiseControlManagerAbsent
      expr: absent(controller_runtime_reconcile_total{controller="operation"})
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "cruisecontrol-manager is not running"
        description: "Reassignments in progress continue, but nothing monitors them or cleans up afterwards, and no new operation starts."
        runbook: docs/runbooks.md#cruisecontrolmanagerabsent
    - alert: KafkaNotSpread
      expr: |
        max by (namespace, name) (koperator_cluster_condition{type="WellSpread", status="False"}) == 1
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} would not survive the failure of one worker node or zone"
        description: "The condition WellSpread names it."
        runbook: docs/runbooks.md#kafkanotspread
    - alert: KafkaChangeBlocked
      expr: |
        time() - min by (namespace, name, action, reason) (koperator_cluster_blocked_since_timestamp_seconds) > 86400
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 5m
      labels: {severity: info}
      annotations:
        summary: "KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} has had a change blocked for a day ({{ $labels.action }}: {{ $labels.reason }})"
        description: "status.blockedBy explains what to do."
        runbook: docs/runbooks.md#kafkachangeblocked
    - alert: KafkaConsumerLagGrows
      expr: |
        max by (namespace, name, group, topic) (koperator_consumer_group_lag) > 1000
        and max by (namespace, name, group, topic) (koperator_consumer_group_lag)
          > max by (namespace, name, group, topic) (koperator_consumer_group_lag offset 10m)
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "Consumer group {{ $labels.group }} keeps falling behind on topic {{ $labels.topic }} of KafkaCluster {{ $labels.namespace }}/{{ $labels.name }}"
        description: "Its lag is {{ $value | humanize }} records. It will miss any that retention deletes before it reads them."
        runbook: docs/runbooks.md#kafkaconsumerlaggrows
    # Under bursts, a running consumer is near the limit only for moments, so repeated ones count too.
    - alert: KafkaUnreadRecordsExpire
      expr: |
        max by (namespace, name, group, topic) (koperator_consumer_group_retention_used_ratio) > 0.75
        or max by (namespace, name, group, topic) (
          max_over_time(koperator_consumer_group_retention_used_ratio[15m])
          and count_over_time((koperator_consumer_group_retention_used_ratio > 0.75)[15m:30s]) > 4
        )
      for: 2m
      labels: {severity: warning}
      annotations:
        summary: "Kafka will soon delete records of topic {{ $labels.topic }} that group {{ $labels.group }} has not read, in KafkaCluster {{ $labels.namespace }}/{{ $labels.name }}"
        description: "They have used {{ $value | humanizePercentage }} of their retention. Raise it, then let the consumers catch up."
        runbook: docs/runbooks.md#kafkaunreadrecordsexpire
    - alert: KafkaUnreadRecordsExpired
      expr: |
        max by (namespace, name, group, topic) (max_over_time(koperator_consumer_group_expired_records[1h])) > 0
      for: 1m
      labels: {severity: warning}
      annotations:
        summary: "Kafka has deleted records of topic {{ $labels.topic }} that group {{ $labels.group }} had not read, in KafkaCluster {{ $labels.namespace }}/{{ $labels.name }}"
        description: "The group has missed {{ $value | humanize }} records. Raise the retention, and replay them from their source or a backup."
        runbook: docs/runbooks.md#kafkaunreadrecordsexpired
    - alert: KafkaTopicLost
      expr: |
        max by (namespace, name) (koperator_cluster_lost_topics) > 0
      for: 1m
      labels: {severity: critical}
      annotations:
        summary: "{{ $value }} managed topics of KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} were deleted in Kafka"
        description: "They have lost their records. To see which ones, and how to restore them, run kubectl get kafkatopics -A."
        runbook: docs/runbooks.md#kafkatopiclost
    - alert: KafkaConsumerLagSeriesOmitted
      expr: |
        max by (namespace, name) (koperator_consumer_lag_series_over_limit) > 0
      for: 15m
      labels: {severity: info}
      annotations:
        summary: "KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} leaves out {{ $value }} series of consumer lag"
        description: "Choose fewer groups or topics in spec.consumerLag, or raise its maxSeries."
        runbook: docs/runbooks.md#kafkaconsumerlagseriesomitted
    - alert: KafkaProducersSlowed
      expr: |
        max by (namespace, name) (koperator_cluster_disk_brake_bytes_per_second) > 0
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 2m
      labels: {severity: critical}
      annotations:
        summary: "The disk brake of KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} is throttling producers"
        description: "A volume is nearly full, so each user can write only {{ $value | humanize1024 }}B per second to each broker. status.diskBrake names the volume."
        runbook: docs/runbooks.md#kafkaproducersslowed
    - alert: KafkaStorageBudgetNear
      expr: |
        max by (namespace, name, topics) (koperator_storage_budget_used_bytes / koperator_storage_budget_bytes) >= 0.8
        unless on (namespace, name, topics) koperator_storage_budget_throttle_bytes_per_second > 0
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "The topics {{ $labels.topics }} of KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} use {{ $value | humanizePercentage }} of their storage budget"
        description: "At 100%, their writers are throttled. To see the largest topics, run kubectl koperator top {{ $labels.name }} -n {{ $labels.namespace }} --sort-by stored."
        runbook: docs/runbooks.md#kafkastoragebudgetnear
    - alert: KafkaStorageBudgetExceeded
      expr: |
        max by (namespace, name, topics) (koperator_storage_budget_throttle_bytes_per_second) > 0
        unless on (namespace, name) koperator_cluster_stopped == 1
      for: 1m
      labels: {severity: critical}
      annotations:
        summary: "The topics {{ $labels.topics }} of KafkaCluster {{ $labels.namespace }}/{{ $labels.name }} are over their storage budget"
        description: "Each of their writers can write only {{ $value | humanize1024 }}B per second to each broker, and new topics and partitions are refused."
        runbook: docs/runbooks.md#kafkastoragebudgetexceeded
    # Ready is Unknown for a stopped cluster and during the first copy. It is True with a checkpoint from an hour ago only if
    # broker-manager has stopped updating it.
    - alert: KafkaBackupFailing
      expr: |
        max by (namespace, name) (koperator_backup_condition{type="Ready", status="False"}) == 1
        or (
          max by (namespace, name) (koperator_backup_condition{type="Ready", status="True"}) == 1
          and time() - max by (namespace, name) (koperator_backup_recoverable_until_timestamp_seconds) > 3600
        )
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: "KafkaBackup {{ $labels.namespace }}/{{ $labels.name }} is failing"
        description: "A restore could lose recent records. To see the cause, run kubectl -n {{ $labels.namespace }} get kafkabackup {{ $labels.name }}."
        runbook: docs/runbooks.md#kafkabackupfailing
    # Continuous stays False for days after a gap, so it counts only without one: then a partition is offline.
    - alert: KafkaBackupGap
      expr: |
        time() - max by (namespace, name) (koperator_backup_last_gap_timestamp_seconds) < 3600
        or (
          max by (namespace, name) (koperator_backup_condition{type="Continuous", status="False"}) == 1
          unless on (namespace, name) koperator_backup_last_gap_timestamp_seconds
          unless on (namespace, name) koperator_backup_condition{type="Ready", status="Unknown"} == 1
        )
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "KafkaBackup {{ $labels.namespace }}/{{ $labels.name }} is missing records"
        description: "Kafka removed them before they were copied, or their partition is offline. The Continuous condition names the partition."
        runbook: docs/runbooks.md#kafkabackupgap
    # Intact stays False until the damaged checkpoints expire, so it counts for a day. KafkaBackupFailing covers a copy that does not heal.
    - alert: KafkaBackupDamaged
      expr: |
        time() - max by (namespace, name) (koperator_backup_last_damage_timestamp_seconds) < 86400
      for: 0m
      labels: {severity: warning}
      annotations:
        summary: "KafkaBackup {{ $labels.namespace }}/{{ $labels.name }} has a missing or corrupted file"
        description: "Some checkpoints cannot be restored. To see which, run kubectl -n {{ $labels.namespace }} get kafkabackup {{ $labels.name }}."
        runbook: docs/runbooks.md#kafkabackupdamaged
    - alert: KafkaBackupUnprotected
      expr: |
        max by (namespace, name) (koperator_backup_unprotected_since_timestamp_seconds)
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "KafkaBackup {{ $labels.namespace }}/{{ $labels.name }} has no checkpoint since its cluster was restored"
        description: "Another disaster would lose the records written since the restore. To see the first copy's progress, run kubectl -n {{ $labels.namespace }} get kafkabackup {{ $labels.name }}."
        runbook: docs/runbooks.md#kafkabackupunprotected
    - alert: KafkaRestoreUnprepared
      expr: |
        max by (namespace, name, restore) (koperator_restore_unprepared) == 1
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "KafkaRestore {{ $labels.namespace }}/{{ $labels.restore }} is not prepared for a disaster"
        description: "It would not restore the latest checkpoint of KafkaCluster {{ $labels.name }}. To see the cause, run kubectl -n {{ $labels.namespace }} get kafkarestore {{ $labels.restore }}."
        runbook: docs/runbooks.md#kafkarestoreunprepared
    # A restore is not blocked while it retries a failed task, so the alert goes by the share of time.
    - alert: KafkaRestoreBlocked
      expr: |
        max by (namespace, name, restore) (avg_over_time(koperator_restore_blocked[10m]) and koperator_restore_blocked) > 0.3
      for: 10m
      labels: {severity: critical}
      annotations:
        summary: "KafkaRestore {{ $labels.namespace }}/{{ $labels.restore }} needs help"
        description: "Clients of KafkaCluster {{ $labels.name }} may be denied. To see the cause, run kubectl -n {{ $labels.namespace }} get kafkarestore {{ $labels.restore }}."
        runbook: docs/runbooks.md#kafkarestoreblocked
  - name: kafka-connectors
    rules:
    # A connector that fails after each restart is ready for a while, so the alert goes by the share of time.
    - alert: KafkaConnectorNotReady
      expr: |
        min by (namespace, name, connector) (avg_over_time(koperator_connector_ready[5m]) and koperator_connector_ready) < 0.5
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "Connector {{ $labels.connector }} of KafkaConnectorSet {{ $labels.namespace }}/{{ $labels.name }} is not ready"
        description: "It may move no records. To see the cause, run kubectl koperator why -n {{ $labels.namespace }} kopcs/{{ $labels.name }}."
        runbook: docs/runbooks.md#kafkaconnectornotready
    - alert: KafkaConnectorRecordsFailing
      expr: |
        time() - max by (namespace, name, connector) (koperator_connector_last_failed_record_timestamp_seconds) < 900
      for: 1m
      labels: {severity: warning}
      annotations:
        summary: "Connector {{ $labels.connector }} of KafkaConnectorSet {{ $labels.namespace }}/{{ $labels.name }} cannot process some records"
        description: "It has dropped them, sent them to its dead-letter topic, or failed at one of them."
        runbook: docs/runbooks.md#kafkaconnectorrecordsfailing
    # The day is in the expression, because each restart of broker-manager would reset a long for clause.
    - alert: KafkaSourceConnectorHalted
      expr: |
        max by (namespace, name, connector) (koperator_connector_state{type="source", state!="Running"})
        and max by (namespace, name, connector) (max_over_time(koperator_connector_state[1h] offset 1d))
        unless max by (namespace, name, connector) (max_over_time(koperator_connector_state{state="Running"}[1d]))
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "Source {{ $labels.connector }} of KafkaConnectorSet {{ $labels.namespace }}/{{ $labels.name }} has not run for a day"
        description: "Its database may be keeping logs for it until the disk is full, or deleting logs that it still needs."
        runbook: docs/runbooks.md#kafkasourceconnectorhalted
  # These rules need kubelet metrics. They remember which cluster owns a PVC, so they keep working while broker-manager is down.
  - name: kafka-volumes
    rules:
    # The forecast is based on used bytes, because free bytes jump when a volume is expanded. The last hour must confirm it,
    # because a reassignment from hours ago looks like a trend.
    - alert: KafkaVolumeFillsUp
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
      labels: {severity: warning}
      annotations:
        summary: "PVC {{ $labels.persistentvolumeclaim }} of KafkaCluster {{ $labels.namespace }}/{{ $labels.kafka_cr }} will be full within four hours"
        description: "Koperator expands it if spec.alerts allows: kubectl -n {{ $labels.namespace }} get ka"
        runbook: docs/runbooks.md#kafkavolumefillsup
        command: resizePvc
        incrementBy: 20%
    # An alert acts only once. A 20% expansion resolves this alert, so that it can fire and act again.
    - alert: KafkaVolumeAlmostFull
      expr: |
        max by (namespace, persistentvolumeclaim) (
          kubelet_volume_stats_used_bytes / (kubelet_volume_stats_used_bytes + kubelet_volume_stats_available_bytes) > 0.9
        )
        * on (namespace, persistentvolumeclaim) group_left (kafka_cr, brokerId)
        max by (namespace, persistentvolumeclaim, kafka_cr, brokerId) (last_over_time(koperator_cluster_volume_info[6h]))
      for: 2m
      labels: {severity: critical}
      annotations:
        summary: "PVC {{ $labels.persistentvolumeclaim }} of KafkaCluster {{ $labels.namespace }}/{{ $labels.kafka_cr }} is {{ $value | humanizePercentage }} full"
        description: "Koperator expands it if spec.alerts allows: kubectl -n {{ $labels.namespace }} get ka"
        runbook: docs/runbooks.md#kafkavolumealmostfull
        command: resizePvc
        incrementBy: 20%
  # These rules need spec.metrics.
  - name: kafka
    rules:
    - alert: KafkaOfflinePartitions
      expr: |
        max by (namespace, kafka_cr) (kafka_controller_kafkacontroller_offlinepartitionscount{kafka_cr!=""}) > 0
        unless on (namespace, kafka_cr) koperator_cluster_stopped == 1
      for: 1m
      labels: {severity: critical}
      annotations:
        summary: "{{ $value }} partitions of KafkaCluster {{ $labels.namespace }}/{{ $labels.kafka_cr }} have no leader"
        description: "Clients cannot read from or write to them."
        runbook: docs/runbooks.md#kafkaofflinepartitions
    - alert: KafkaUnderMinISR
      expr: |
        sum by (namespace, kafka_cr) (kafka_server_replicamanager_underminisrpartitioncount{kafka_cr!=""}) > 0
        unless on (namespace, kafka_cr) koperator_cluster_stopped == 1
      for: 2m
      labels: {severity: critical}
      annotations:
        summary: "{{ $value }} partitions of KafkaCluster {{ $labels.namespace }}/{{ $labels.kafka_cr }} are below min.insync.replicas"
        description: "Producers with acks=all cannot write to them."
        runbook: docs/runbooks.md#kafkaunderminisr
    - alert: KafkaUnderReplicated
      expr: |
        sum by (namespace, kafka_cr) (kafka_server_replicamanager_underreplicatedpartitions{kafka_cr!=""}) > 0
        unless on (namespace, kafka_cr) koperator_cluster_stopped == 1
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} partitions of KafkaCluster {{ $labels.namespace }}/{{ $labels.kafka_cr }} are under-replicated"
        description: "Another failure could block producers."
        runbook: docs/runbooks.md#kafkaunderreplicated
    - alert: KafkaLogDirectoryOffline
      expr: max by (namespace, kafka_cr, brokerId) (kafka_log_logmanager_offlinelogdirectorycount{kafka_cr!=""}) > 0
      for: 1m
      labels: {severity: critical}
      annotations:
        summary: "Broker {{ $labels.brokerId }} of KafkaCluster {{ $labels.namespace }}/{{ $labels.kafka_cr }} has an offline log directory"
        description: "Its volume is full or has failed."
        runbook: docs/runbooks.md#kafkalogdirectoryoffline
    - alert: KafkaRemoteStorageErrors
      expr: |
        sum by (namespace, kafka_cr, brokerId) (
          rate(kafka_server_brokertopicmetrics_remotecopyerrorspersec_total{kafka_cr!="", topic=""}[5m]) > 0
          or rate(kafka_server_brokertopicmetrics_remotefetcherrorspersec_total{kafka_cr!="", topic=""}[5m]) > 0
          or rate(kafka_server_brokertopicmetrics_remotedeleteerrorspersec_total{kafka_cr!="", topic=""}[5m]) > 0
        )
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "Broker {{ $labels.brokerId }} of KafkaCluster {{ $labels.namespace }}/{{ $labels.kafka_cr }} keeps getting errors from remote storage"
        description: "Failed uploads fill its volumes, and failed fetches stall consumers of older records. Its log has the plugin's error."
        runbook: docs/runbooks.md#kafkaremotestorageerrors
    - alert: KafkaRemoteUploadLagGrows
      expr: |
        max by (namespace, kafka_cr, brokerId) (min_over_time(kafka_server_brokertopicmetrics_remotecopylagbytes{kafka_cr!="", topic=""}[15m])) > 0
        and max by (namespace, kafka_cr, brokerId) (delta(kafka_server_brokertopicmetrics_remotecopylagbytes{kafka_cr!="", topic=""}[30m])) >= 0
      for: 1h
      labels: {severity: warning}
      annotations:
        summary: "Broker {{ $labels.brokerId }} of KafkaCluster {{ $labels.namespace }}/{{ $labels.kafka_cr }} is not catching up on uploads to remote storage"
        description: "Segments stay on its volumes beyond their local retention until they are uploaded."
        runbook: docs/runbooks.md#kafkaremoteuploadlaggrows
    - alert: KafkaQuorumUnstable
      expr: |
        max by (namespace, kafka_cr) (changes(kafka_server_raft_metrics_current_epoch{kafka_cr!=""}[30m])) > 5
        unless on (namespace, kafka_cr) koperator_cluster_stopped == 1
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "The controllers of KafkaCluster {{ $labels.namespace }}/{{ $labels.kafka_cr }} keep electing new leaders"
        description: "Partition leaders cannot change during an election."
        runbook: docs/runbooks.md#kafkaquorumunstable
    - alert: KafkaMetadataStale
      expr: |
        max by (namespace, kafka_cr, brokerId) (kafka_server_broker_metadata_metrics_last_applied_record_lag_ms{kafka_cr!=""}) > 60000
        unless on (namespace, kafka_cr) koperator_cluster_stopped == 1
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "Broker {{ $labels.brokerId }} of KafkaCluster {{ $labels.namespace }}/{{ $labels.kafka_cr }} is not receiving metadata from the controllers"
        description: "It may send clients to the wrong leaders."
        runbook: docs/runbooks.md#kafkametadatastale
    # Uses the average, because adding a broker helps little if only one is busy. The counter is in nanoseconds.
    # Before Kafka 4.2, only the second metric exists, and controllers report it too.
    - alert: KafkaOverloaded
      expr: |
        avg by (namespace, kafka_cr) (
          rate(kafka_server_kafkarequesthandlerpool_brokerrequesthandleravgidlepercent_total{kafka_cr!=""}[5m])
          or (rate(kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_total{kafka_cr!=""}[5m]) and kafka_server_kafkaserver_brokerstate)
        ) / 1e9 < 0.2
        unless max by (namespace, kafka_cr) (kafka_controller_kafkacontroller_fencedbrokercount) > 0
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "The brokers of KafkaCluster {{ $labels.namespace }}/{{ $labels.kafka_cr }} are busy more than 80% of the time"
        description: "Koperator adds a broker if spec.alerts allows: kubectl -n {{ $labels.namespace }} get ka"
        runbook: docs/runbooks.md#kafkaoverloaded
        command: upScale
    # Uses the busiest thread: each listener has its own threads, so idle listeners hide a saturated one in Kafka's average.
    - alert: KafkaNetworkThreadsBusy
      expr: min by (namespace, kafka_cr, brokerId) (avg_over_time(kafka_network_processor_idlepercent{kafka_cr!=""}[5m])) < 0.2
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "A network thread of node {{ $labels.brokerId }} of KafkaCluster {{ $labels.namespace }}/{{ $labels.kafka_cr }} is busy more than 80% of the time"
        description: "These threads also do the TLS encryption. Raise num.network.threads, or add CPU."
        runbook: docs/runbooks.md#kafkanetworkthreadsbusy
    # A broker keeps each ID in its heap for a day, once for each partition. The sum does not change when replicas move, and the
    # maximum looks past a restart.
    - alert: KafkaProducerIDSurge
      expr: |
        sum by (namespace, kafka_cr) (kafka_server_replicamanager_produceridcount{kafka_cr!=""}) > 100000
        > 2 * sum by (namespace, kafka_cr) (max_over_time(kafka_server_replicamanager_produceridcount{kafka_cr!=""}[1h] offset 1h))
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: "The producer IDs in KafkaCluster {{ $labels.namespace }}/{{ $labels.kafka_cr }} have doubled within an hour, to {{ $value | humanize }}"
        description: "An application may be creating a producer for each record. The brokers can run out of heap."
        runbook: docs/runbooks.md#kafkaproduceridsurge
    - alert: KafkaLateTransactions
      expr: sum by (namespace, kafka_cr) (kafka_server_replicamanager_partitionswithlatetransactionscount{kafka_cr!=""}) > 0
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "Partitions of KafkaCluster {{ $labels.namespace }}/{{ $labels.kafka_cr }} have a transaction that is open beyond its maximum timeout"
        description: "Consumers with read_committed cannot read past it, and compaction stops there."
        runbook: docs/runbooks.md#kafkalatetransactions
    - alert: KafkaMetricsDown
      expr: |
        max by (namespace, kafka_cr, brokerId) (up{kafka_cr!="", brokerId!=""}) == 0
        unless on (namespace, kafka_cr) koperator_cluster_stopped == 1
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "Prometheus cannot scrape node {{ $labels.brokerId }} of KafkaCluster {{ $labels.namespace }}/{{ $labels.kafka_cr }}"
        description: "Other alerts cannot cover this node."
        runbook: docs/runbooks.md#kafkametricsdown

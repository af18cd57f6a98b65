# Cases for the rules of config/prometheus, by alert. Series have one value a minute, in promtool's notation. A case with `fires` expects
# one alert with these labels at that time; any other case expects none.

KafkaClusterNotReady:
- name: it lasts
  at: 15m
  series:
    'koperator_cluster_condition{namespace="kafka", name="orders", type="Ready", status="False"}': 1+0x15
  fires: {namespace: kafka, name: orders}
- name: it has just begun
  at: 30m
  series:
    'koperator_cluster_condition{namespace="kafka", name="orders", type="Ready", status="False"}': 0+0x15 1+0x15
- name: the cluster is stopped
  at: 15m
  series:
    'koperator_cluster_condition{namespace="kafka", name="orders", type="Ready", status="False"}': 1+0x15
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 1+0x15

KafkaQuorumUnavailable:
- name: it lasts
  at: 2m
  series:
    'koperator_cluster_condition{namespace="kafka", name="orders", type="QuorumAvailable", status="False"}': 1+0x2
  fires: {namespace: kafka, name: orders}
- name: it has just begun
  at: 4m
  series:
    'koperator_cluster_condition{namespace="kafka", name="orders", type="QuorumAvailable", status="False"}': 0+0x2 1+0x2
- name: the cluster is stopped
  at: 2m
  series:
    'koperator_cluster_condition{namespace="kafka", name="orders", type="QuorumAvailable", status="False"}': 1+0x2
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 1+0x2
- name: another cluster is stopped
  at: 2m
  series:
    'koperator_cluster_condition{namespace="kafka", name="orders", type="QuorumAvailable", status="False"}': 1+0x2
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 0+0x2
    'koperator_cluster_stopped{namespace="kafka", name="other", kafka_cr="other"}': 1+0x2
  fires: {namespace: kafka, name: orders}

KafkaBrokerFailed:
- name: it lasts
  at: 5m
  series:
    'koperator_cluster_nodes{namespace="kafka", name="orders", phase="Failed"}': 1+0x5
  fires: {namespace: kafka, name: orders}
- name: it has just begun
  at: 10m
  series:
    'koperator_cluster_nodes{namespace="kafka", name="orders", phase="Failed"}': 0+0x5 1+0x5
- name: the cluster is stopped
  at: 5m
  series:
    'koperator_cluster_nodes{namespace="kafka", name="orders", phase="Failed"}': 1+0x5
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 1+0x5

KafkaBrokerSlow:
- name: broker-manager finds it slow
  at: 1m
  series:
    'koperator_broker_slow{namespace="kafka", name="orders", kafka_cr="orders", brokerId="100"}': 0+0x1
    'koperator_broker_slow{namespace="kafka", name="orders", kafka_cr="orders", brokerId="101"}': 1+0x1
  fires: {namespace: kafka, kafka_cr: orders, brokerId: "101"}
- name: it has just begun
  at: 2m
  series:
    'koperator_broker_slow{namespace="kafka", name="orders", kafka_cr="orders", brokerId="101"}': 0 0 1
- name: a second disk stalls
  at: 10m
  series:
    'kafka_network_requestmetrics_localtimems{namespace="kafka", kafka_cr="orders", brokerId="100", request="Produce", quantile="0.99"}': 5+0x10
    'kafka_network_requestmetrics_localtimems{namespace="kafka", kafka_cr="orders", brokerId="101", request="Produce", quantile="0.99"}': 2500+0x10
    'kafka_network_requestmetrics_localtimems{namespace="kafka", kafka_cr="orders", brokerId="102", request="Produce", quantile="0.99"}': 8+0x10
    'kafka_network_requestmetrics_totaltimems_count{namespace="kafka", kafka_cr="orders", brokerId="101", request="Produce"}': 0+600x10
  fires: {namespace: kafka, kafka_cr: orders, brokerId: "101"}
- name: all brokers are slow
  at: 10m
  series:
    'kafka_network_requestmetrics_localtimems{namespace="kafka", kafka_cr="orders", brokerId="100", request="Produce", quantile="0.99"}': 2000+0x10
    'kafka_network_requestmetrics_localtimems{namespace="kafka", kafka_cr="orders", brokerId="101", request="Produce", quantile="0.99"}': 2500+0x10
    'kafka_network_requestmetrics_localtimems{namespace="kafka", kafka_cr="orders", brokerId="102", request="Produce", quantile="0.99"}': 1500+0x10
    'kafka_network_requestmetrics_totaltimems_count{namespace="kafka", kafka_cr="orders", brokerId="101", request="Produce"}': 0+600x10
- name: one pause
  at: 10m
  series:
    'kafka_network_requestmetrics_localtimems{namespace="kafka", kafka_cr="orders", brokerId="100", request="Produce", quantile="0.99"}': 5+0x10
    'kafka_network_requestmetrics_localtimems{namespace="kafka", kafka_cr="orders", brokerId="101", request="Produce", quantile="0.99"}': 5+0x7 2500+0x2
    'kafka_network_requestmetrics_localtimems{namespace="kafka", kafka_cr="orders", brokerId="102", request="Produce", quantile="0.99"}': 8+0x10
    'kafka_network_requestmetrics_totaltimems_count{namespace="kafka", kafka_cr="orders", brokerId="101", request="Produce"}': 0+600x10
- name: an idle broker keeps its last percentile
  at: 10m
  series:
    'kafka_network_requestmetrics_localtimems{namespace="kafka", kafka_cr="orders", brokerId="100", request="Produce", quantile="0.99"}': 5+0x10
    'kafka_network_requestmetrics_localtimems{namespace="kafka", kafka_cr="orders", brokerId="101", request="Produce", quantile="0.99"}': 2500+0x10
    'kafka_network_requestmetrics_localtimems{namespace="kafka", kafka_cr="orders", brokerId="102", request="Produce", quantile="0.99"}': 8+0x10
    'kafka_network_requestmetrics_totaltimems_count{namespace="kafka", kafka_cr="orders", brokerId="101", request="Produce"}': 9+0x10

KafkaStorageBudgetNear:
- name: it is near
  at: 6m
  series:
    'koperator_storage_budget_used_bytes{namespace="kafka", name="orders", topics="payments.*"}': 80+0x6
    'koperator_storage_budget_bytes{namespace="kafka", name="orders", topics="payments.*"}': 100+0x6
    'koperator_storage_budget_throttle_bytes_per_second{namespace="kafka", name="orders", topics="payments.*"}': 0+0x6
  fires: {namespace: kafka, name: orders, topics: payments.*}
- name: there is room
  at: 6m
  series:
    'koperator_storage_budget_used_bytes{namespace="kafka", name="orders", topics="payments.*"}': 79+0x6
    'koperator_storage_budget_bytes{namespace="kafka", name="orders", topics="payments.*"}': 100+0x6
- name: it is exceeded
  at: 6m
  series:
    'koperator_storage_budget_used_bytes{namespace="kafka", name="orders", topics="payments.*"}': 101+0x6
    'koperator_storage_budget_bytes{namespace="kafka", name="orders", topics="payments.*"}': 100+0x6
    'koperator_storage_budget_throttle_bytes_per_second{namespace="kafka", name="orders", topics="payments.*"}': 1024+0x6

KafkaStorageBudgetExceeded:
- name: writers are throttled
  at: 2m
  series:
    'koperator_storage_budget_throttle_bytes_per_second{namespace="kafka", name="orders", topics="payments.*"}': 1024+0x2
  fires: {namespace: kafka, name: orders, topics: payments.*}
- name: they are not
  at: 2m
  series:
    'koperator_storage_budget_throttle_bytes_per_second{namespace="kafka", name="orders", topics="payments.*"}': 0+0x2

KafkaProducerIDSurge:
- name: a producer for each record
  at: 150m
  series:
    'kafka_server_replicamanager_produceridcount{namespace="kafka", kafka_cr="orders", brokerId="100"}': 500+0x120 500+20000x30
  fires: {namespace: kafka, kafka_cr: orders}
- name: many, as always
  at: 150m
  series:
    'kafka_server_replicamanager_produceridcount{namespace="kafka", kafka_cr="orders", brokerId="100"}': 300000+0x150
- name: a broker was restarting an hour ago
  at: 150m
  series:
    'kafka_server_replicamanager_produceridcount{namespace="kafka", kafka_cr="orders", brokerId="100"}': 300000+0x70 0+0x25 300000+0x55
- name: a few become some
  at: 150m
  series:
    'kafka_server_replicamanager_produceridcount{namespace="kafka", kafka_cr="orders", brokerId="100"}': 5+0x120 5+100x30

KafkaLateTransactions:
- name: one hangs
  at: 6m
  series:
    'kafka_server_replicamanager_partitionswithlatetransactionscount{namespace="kafka", kafka_cr="orders", brokerId="100"}': 1+0x6
  fires: {namespace: kafka, kafka_cr: orders}
- name: none does
  at: 6m
  series:
    'kafka_server_replicamanager_partitionswithlatetransactionscount{namespace="kafka", kafka_cr="orders", brokerId="100"}': 0+0x6

KafkaNodeStopped:
- name: it lasts
  at: 30m
  series:
    'koperator_cluster_nodes{namespace="kafka", name="orders", phase="Stopped"}': 1+0x30
  fires: {namespace: kafka, name: orders}
- name: it has just begun
  at: 40m
  series:
    'koperator_cluster_nodes{namespace="kafka", name="orders", phase="Stopped"}': 0+0x20 1+0x20
- name: the cluster is stopped
  at: 30m
  series:
    'koperator_cluster_nodes{namespace="kafka", name="orders", phase="Stopped"}': 1+0x30
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 1+0x30

KafkaSpecNotAccepted:
- name: it lasts
  at: 5m
  series:
    'koperator_cluster_condition{namespace="kafka", name="orders", type="SpecAccepted", status="False"}': 1+0x5
  fires: {namespace: kafka, name: orders}
- name: it has just begun
  at: 10m
  series:
    'koperator_cluster_condition{namespace="kafka", name="orders", type="SpecAccepted", status="False"}': 0+0x5 1+0x5

KafkaCertificateEnds:
- name: 29 days are left
  at: 1h
  series:
    'koperator_cluster_certificate_not_after_timestamp_seconds{namespace="kafka", name="orders", kind="Node"}': 2505600+0x60
  fires: {namespace: kafka, name: orders, kind: Node}
- name: 31 days are left
  at: 1h
  series:
    'koperator_cluster_certificate_not_after_timestamp_seconds{namespace="kafka", name="orders", kind="Node"}': 2678400+0x60
- name: the cluster is stopped
  at: 1h
  series:
    'koperator_cluster_certificate_not_after_timestamp_seconds{namespace="kafka", name="orders", kind="Node"}': 2505600+0x60
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 1+0x60

KafkaCustomCertificateEnds:
- name: the renewal is overdue
  at: 6m
  series:
    'koperator_cluster_custom_certificate_warn_after_timestamp_seconds{namespace="kafka", name="orders", kind="Listener", listener="apps", secret="tls"}': 0+0x6
  fires: {namespace: kafka, name: orders, kind: Listener, secret: tls}
- name: a certificate for one day is renewed in time
  at: 1h
  series:
    'koperator_cluster_custom_certificate_warn_after_timestamp_seconds{namespace="kafka", name="orders", kind="Listener", listener="apps", secret="tls"}': 1800+0x20 59400+0x40

KafkaListenerFallback:
- name: it lasts
  at: 5m
  series:
    'koperator_cluster_listener_fallback{namespace="kafka", name="orders", listener="apps"}': 1+0x5
  fires: {namespace: kafka, name: orders, listener: apps}
- name: the first certificate takes three minutes
  at: 5m
  series:
    'koperator_cluster_listener_fallback{namespace="kafka", name="orders", listener="apps"}': 1+0x3 0+0x2
- name: the cluster is stopped
  at: 5m
  series:
    'koperator_cluster_listener_fallback{namespace="kafka", name="orders", listener="apps"}': 1+0x5
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 1+0x5

KafkaListenersNotReady:
- name: it lasts
  at: 15m
  series:
    'koperator_cluster_condition{namespace="kafka", name="orders", type="ListenersReady", status="False"}': 1+0x15
  fires: {namespace: kafka, name: orders}
- name: the token issuer is down for ten minutes
  at: 15m
  series:
    'koperator_cluster_condition{namespace="kafka", name="orders", type="ListenersReady", status="False"}': 1+0x10 0+0x5

KoperatorCertificateEnds:
- name: the renewal is overdue
  at: 6m
  series:
    'koperator_component_certificate_warn_after_timestamp_seconds{container="broker-manager", file="/tls/tls.crt"}': 0+0x6
  fires: {container: broker-manager, file: /tls/tls.crt}
- name: it is due tomorrow
  at: 6m
  series:
    'koperator_component_certificate_warn_after_timestamp_seconds{container="broker-manager", file="/tls/tls.crt"}': 86400+0x6

EnvoyAuthorityEnds:
- name: 364 days are left
  at: 1h
  series:
    'koperator_envoy_authority_not_after_timestamp_seconds': 31449600+0x60
  fires: {}
- name: 366 days are left
  at: 1h
  series:
    'koperator_envoy_authority_not_after_timestamp_seconds': 31622400+0x60

KoperatorReconcileErrors:
- name: one cluster always fails, and is tried twice a minute
  at: 45m
  series:
    'controller_runtime_reconcile_errors_total{container="broker-manager", controller="kafkauser"}': 0+2x45
  fires: {controller: kafkauser}
- name: now and then
  at: 45m
  series:
    'controller_runtime_reconcile_errors_total{container="broker-manager", controller="kafkauser"}': 0+0.2x45
- name: another operator
  at: 45m
  series:
    'controller_runtime_reconcile_errors_total{container="manager", controller="kafkacluster"}': 0+10x45

KoperatorAbsent:
- name: it has ended
  at: 20m
  series:
    'controller_runtime_reconcile_total{controller="kafkacluster"}': 1 stale
  fires: {controller: kafkacluster}
- name: it runs, and there is no KafkaCluster
  at: 20m
  series:
    'controller_runtime_reconcile_total{controller="kafkacluster"}': 0+0x20

EnvoyManagerReconcileErrors:
- name: one cluster always fails, and is tried twice a minute
  at: 45m
  series:
    'controller_runtime_reconcile_errors_total{container="envoy-manager", controller="fleet"}': 0+2x45
  fires: {controller: fleet}
- name: now and then
  at: 45m
  series:
    'controller_runtime_reconcile_errors_total{container="envoy-manager", controller="fleet"}': 0+0.2x45
- name: another operator
  at: 45m
  series:
    'controller_runtime_reconcile_errors_total{container="manager", controller="fleet"}': 0+10x45

EnvoyManagerAbsent:
- name: it has ended
  at: 20m
  series:
    'controller_runtime_reconcile_total{controller="publisher"}': 1 stale
  fires: {controller: publisher}
- name: it runs, and there is no KafkaCluster
  at: 20m
  series:
    'controller_runtime_reconcile_total{controller="publisher"}': 0+0x20

CruiseControlManagerReconcileErrors:
- name: one cluster always fails, and is tried twice a minute
  at: 45m
  series:
    'controller_runtime_reconcile_errors_total{container="cruisecontrol-manager", controller="kafkaadjustment"}': 0+2x45
  fires: {controller: kafkaadjustment}
- name: now and then
  at: 45m
  series:
    'controller_runtime_reconcile_errors_total{container="cruisecontrol-manager", controller="kafkaadjustment"}': 0+0.2x45
- name: another operator
  at: 45m
  series:
    'controller_runtime_reconcile_errors_total{container="manager", controller="operation"}': 0+10x45

CruiseControlManagerAbsent:
- name: it has ended
  at: 20m
  series:
    'controller_runtime_reconcile_total{controller="operation"}': 1 stale
  fires: {controller: operation}
- name: it runs, and there is no KafkaCluster
  at: 20m
  series:
    'controller_runtime_reconcile_total{controller="operation"}': 0+0x20

KafkaExternalAccessNotReady:
- name: it lasts
  at: 15m
  series:
    'koperator_external_access_condition{namespace="kafka", name="orders", type="ExternalAccessReady", status="False"}': 1+0x15
  fires: {namespace: kafka, name: orders}
- name: it has just begun
  at: 30m
  series:
    'koperator_external_access_condition{namespace="kafka", name="orders", type="ExternalAccessReady", status="False"}': 0+0x15 1+0x15
- name: the cluster is stopped
  at: 15m
  series:
    'koperator_external_access_condition{namespace="kafka", name="orders", type="ExternalAccessReady", status="False"}': 1+0x15
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 1+0x15

KafkaExternalAccessDegraded:
- name: it lasts
  at: 5m
  series:
    'koperator_external_access_condition{namespace="kafka", name="orders", type="ExternalAccessDegraded", status="True"}': 1+0x5
  fires: {namespace: kafka, name: orders}
- name: it has just begun
  at: 10m
  series:
    'koperator_external_access_condition{namespace="kafka", name="orders", type="ExternalAccessDegraded", status="True"}': 0+0x5 1+0x5

EnvoyRejectsConfiguration:
- name: it lasts
  at: 2m
  series:
    'koperator_external_listener_rejected_resources{namespace="kafka", name="orders", listener="public"}': 1+0x2
  fires: {namespace: kafka, name: orders, listener: public}
- name: it has just begun
  at: 4m
  series:
    'koperator_external_listener_rejected_resources{namespace="kafka", name="orders", listener="public"}': 0+0x2 1+0x2

EnvoyHasNotAccepted:
- name: one of two
  at: 5m
  series:
    'koperator_external_listener_proxies{namespace="kafka", name="orders", listener="public"}': 2+0x5
    'koperator_external_listener_accepted{namespace="kafka", name="orders", listener="public"}': 1+0x5
  fires: {namespace: kafka, name: orders, listener: public}
- name: both have
  at: 5m
  series:
    'koperator_external_listener_proxies{namespace="kafka", name="orders", listener="public"}': 2+0x5
    'koperator_external_listener_accepted{namespace="kafka", name="orders", listener="public"}': 2+0x5

EnvoyDisconnected:
- name: it lasts
  at: 5m
  series:
    'envoy_control_plane_connected_state{namespace="kafka", kafka_cr="orders", pod="proxy"}': 0+0x5
  fires: {namespace: kafka, pod: proxy}
- name: it has just begun
  at: 10m
  series:
    'envoy_control_plane_connected_state{namespace="kafka", kafka_cr="orders", pod="proxy"}': 1+0x5 0+0x5
- name: it is not Koperator's
  at: 5m
  series:
    'envoy_control_plane_connected_state{namespace="ingress", pod="proxy"}': 0+0x5

CruiseControlNotReady:
- name: it lasts
  at: 30m
  series:
    'koperator_cruisecontrol_condition{namespace="kafka", name="orders", type="CruiseControlReady", status="False"}': 1+0x30
  fires: {namespace: kafka, name: orders}
- name: it has just begun
  at: 60m
  series:
    'koperator_cruisecontrol_condition{namespace="kafka", name="orders", type="CruiseControlReady", status="False"}': 0+0x30 1+0x30
- name: the cluster is stopped
  at: 30m
  series:
    'koperator_cruisecontrol_condition{namespace="kafka", name="orders", type="CruiseControlReady", status="False"}': 1+0x30
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 1+0x30

KafkaDataNotPlaced:
- name: it lasts
  at: 720m
  series:
    'koperator_cruisecontrol_condition{namespace="kafka", name="orders", type="DataPlaced", status="False"}': 1+0x720
  fires: {namespace: kafka, name: orders}
- name: it has just begun
  at: 1440m
  series:
    'koperator_cruisecontrol_condition{namespace="kafka", name="orders", type="DataPlaced", status="False"}': 0+0x720 1+0x720
- name: the cluster is stopped
  at: 720m
  series:
    'koperator_cruisecontrol_condition{namespace="kafka", name="orders", type="DataPlaced", status="False"}': 1+0x720
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 1+0x720

CruiseControlRestartPending:
- name: it lasts
  at: 1440m
  series:
    'koperator_cruisecontrol_restart_pending{namespace="kafka", name="orders"}': 1+0x1440
  fires: {namespace: kafka, name: orders}
- name: it has just begun
  at: 2880m
  series:
    'koperator_cruisecontrol_restart_pending{namespace="kafka", name="orders"}': 0+0x1440 1+0x1440

CruiseControlOperationFailed:
- name: it lasts
  at: 1m
  series:
    'koperator_operation_phase{namespace="kafka", name="add", cluster="orders", type="AddBrokers", phase="Failed"}': 1+0x1
  fires: {namespace: kafka, name: add, cluster: orders, type: AddBrokers}
- name: it has just begun
  at: 2m
  series:
    'koperator_operation_phase{namespace="kafka", name="add", cluster="orders", type="AddBrokers", phase="Failed"}': 0+0x1 1+0x1

CruiseControlOperationLeavesTraces:
- name: it lasts
  at: 30m
  series:
    'koperator_operation_phase{namespace="kafka", name="add", cluster="orders", type="AddBrokers", phase="Cleaning"}': 1+0x30
  fires: {namespace: kafka, name: add, cluster: orders, type: AddBrokers}
- name: it has just begun
  at: 60m
  series:
    'koperator_operation_phase{namespace="kafka", name="add", cluster="orders", type="AddBrokers", phase="Cleaning"}': 0+0x30 1+0x30
- name: the cluster is stopped
  at: 30m
  series:
    'koperator_operation_phase{namespace="kafka", name="add", cluster="orders", type="AddBrokers", phase="Cleaning"}': 1+0x30
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 1+0x30

CruiseControlOperationStalled:
- name: nothing moves
  at: 1h
  series:
    'koperator_operation_phase{namespace="kafka", name="add", cluster="orders", type="AddBrokers", phase="Executing"}': 1+0x60
    'koperator_operation_moved_bytes{namespace="kafka", name="add", cluster="orders", type="AddBrokers"}': 5+0x60
  fires: {namespace: kafka, name: add, cluster: orders, type: AddBrokers}
- name: a copy grows but falls behind
  at: 1h
  series:
    'koperator_operation_phase{namespace="kafka", name="add", cluster="orders", type="AddBrokers", phase="Executing"}': 1+0x60
    'koperator_operation_moved_bytes{namespace="kafka", name="add", cluster="orders", type="AddBrokers"}': 5+1x60
    'koperator_operation_stalled{namespace="kafka", name="add", cluster="orders", type="AddBrokers"}': 1+0x60
  fires: {namespace: kafka, name: add, cluster: orders, type: AddBrokers}
- name: data moves slowly
  at: 2h
  series:
    'koperator_operation_phase{namespace="kafka", name="add", cluster="orders", type="AddBrokers", phase="Executing"}': 1+0x120
    'koperator_operation_moved_bytes{namespace="kafka", name="add", cluster="orders", type="AddBrokers"}': 5+0x40 6+0x40 7+0x40
- name: the cluster is stopped
  at: 1h
  series:
    'koperator_operation_phase{namespace="kafka", name="add", cluster="orders", type="AddBrokers", phase="Executing"}': 1+0x60
    'koperator_operation_moved_bytes{namespace="kafka", name="add", cluster="orders", type="AddBrokers"}': 5+0x60
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 1+0x60
- name: another cluster is stopped
  at: 1h
  series:
    'koperator_operation_phase{namespace="kafka", name="add", cluster="orders", type="AddBrokers", phase="Executing"}': 1+0x60
    'koperator_operation_moved_bytes{namespace="kafka", name="add", cluster="orders", type="AddBrokers"}': 5+0x60
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 0+0x60
    'koperator_cluster_stopped{namespace="kafka", name="other", kafka_cr="other"}': 1+0x60
  fires: {namespace: kafka, name: add, cluster: orders, type: AddBrokers}

KafkaNotSpread:
- name: for an hour
  at: 1h
  series:
    'koperator_cluster_condition{namespace="kafka", name="orders", type="WellSpread", status="False"}': 1+0x60
  fires: {namespace: kafka, name: orders}
- name: only during a drain
  at: 1h
  series:
    'koperator_cluster_condition{namespace="kafka", name="orders", type="WellSpread", status="False"}': 0+0x45 1+0x15
- name: the cluster is stopped
  at: 1h
  series:
    'koperator_cluster_condition{namespace="kafka", name="orders", type="WellSpread", status="False"}': 1+0x60
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 1+0x60

KafkaChangeBlocked:
- name: for more than a day
  at: 25h
  series:
    'koperator_cluster_blocked_since_timestamp_seconds{namespace="kafka", name="orders", action="Restart", reason="Paused"}': 0+0x1500
  fires: {namespace: kafka, name: orders, action: Restart, reason: Paused}
- name: for less
  at: 23h
  series:
    'koperator_cluster_blocked_since_timestamp_seconds{namespace="kafka", name="orders", action="Restart", reason="Paused"}': 0+0x1500
- name: the cluster is stopped
  at: 25h
  series:
    'koperator_cluster_blocked_since_timestamp_seconds{namespace="kafka", name="orders", action="Restart", reason="Paused"}': 0+0x1500
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 1+0x1500

KafkaConsumerLagGrows:
- name: it grows
  at: 1h
  series:
    'koperator_consumer_group_lag{namespace="kafka", name="orders", group="billing", topic="payments"}': 0+100x60
  fires: {namespace: kafka, name: orders, group: billing, topic: payments}
- name: it is large and shrinks
  at: 1h
  series:
    'koperator_consumer_group_lag{namespace="kafka", name="orders", group="billing", topic="payments"}': 90000-100x60
- name: it is small
  at: 1h
  series:
    'koperator_consumer_group_lag{namespace="kafka", name="orders", group="billing", topic="payments"}': 0+1x60
- name: the group and the topic are idle
  at: 1h
  series:
    'koperator_consumer_group_lag{namespace="kafka", name="orders", group="billing", topic="payments"}': 90000+0x60

KafkaUnreadRecordsExpire:
- name: a quarter of the retention is left
  at: 85m
  series:
    'koperator_consumer_group_retention_used_ratio{namespace="kafka", name="orders", group="billing", topic="payments"}': 0+0.01x90
  fires: {namespace: kafka, name: orders, group: billing, topic: payments}
- name: bursts keep reaching the limit
  at: 12m
  series:
    'koperator_consumer_group_retention_used_ratio{namespace="kafka", name="orders", group="billing", topic="payments"}': 0 0.9 0 0.9 0 0.9 0 0.9 0 0.9 0 0.9 0
  fires: {namespace: kafka, name: orders, group: billing, topic: payments}
- name: a new group starts with the oldest records
  at: 5m
  series:
    'koperator_consumer_group_retention_used_ratio{namespace="kafka", name="orders", group="billing", topic="payments"}': 1 0+0x5
- name: half of it is left
  at: 50m
  series:
    'koperator_consumer_group_retention_used_ratio{namespace="kafka", name="orders", group="billing", topic="payments"}': 0+0.01x90

KafkaUnreadRecordsExpired:
- name: the consumers have skipped the gap
  at: 40m
  series:
    'koperator_consumer_group_expired_records{namespace="kafka", name="orders", group="billing", topic="payments"}': 0 1500 0+0x90
  fires: {namespace: kafka, name: orders, group: billing, topic: payments}
- name: that was over an hour ago
  at: 70m
  series:
    'koperator_consumer_group_expired_records{namespace="kafka", name="orders", group="billing", topic="payments"}': 0 1500 0+0x90

KafkaTopicLost:
- name: nobody has acted yet
  at: 2m
  series:
    'koperator_cluster_lost_topics{namespace="kafka", name="orders"}': 2+0x2
  fires: {namespace: kafka, name: orders}
- name: the loss is confirmed
  at: 5m
  series:
    'koperator_cluster_lost_topics{namespace="kafka", name="orders"}': 2+0x2 stale

KafkaConsumerLagSeriesOmitted:
- name: the limit is reached
  at: 20m
  series:
    'koperator_consumer_lag_series_over_limit{namespace="kafka", name="orders"}': 700+0x20
  fires: {namespace: kafka, name: orders}
- name: all fit
  at: 20m
  series:
    'koperator_consumer_lag_series_over_limit{namespace="kafka", name="orders"}': 0+0x20

KafkaProducersSlowed:
- name: the brake tightens
  at: 3m
  series:
    'koperator_cluster_disk_brake_bytes_per_second{namespace="kafka", name="orders"}': 0 4194304 1048576 524288
  fires: {namespace: kafka, name: orders}
- name: it is released, or there is none
  at: 10m
  series:
    'koperator_cluster_disk_brake_bytes_per_second{namespace="kafka", name="orders"}': 524288+0x5 0+0x5
- name: the cluster is stopped
  at: 3m
  series:
    'koperator_cluster_disk_brake_bytes_per_second{namespace="kafka", name="orders"}': 0 4194304 1048576 524288
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 1+0x3

KafkaVolumeFillsUp:
- name: full in three and a half hours
  at: 990m
  series:
    'kubelet_volume_stats_used_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 0+1x1200
    'kubelet_volume_stats_available_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 1200-1x1200
    'koperator_cluster_volume_info{namespace="kafka", persistentvolumeclaim="orders-1-a", kafka_cr="orders", brokerId="1"}': 1+0x1300
  fires: {namespace: kafka, persistentvolumeclaim: orders-1-a, kafka_cr: orders, brokerId: "1"}
- name: full in five hours
  at: 900m
  series:
    'kubelet_volume_stats_used_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 0+1x1200
    'kubelet_volume_stats_available_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 1200-1x1200
    'koperator_cluster_volume_info{namespace="kafka", persistentvolumeclaim="orders-1-a", kafka_cr="orders", brokerId="1"}': 1+0x1300
- name: it has grown
  at: 1010m
  series:
    'kubelet_volume_stats_used_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 0+1x1200
    'kubelet_volume_stats_available_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 1200-1x1000 439-1x100
    'koperator_cluster_volume_info{namespace="kafka", persistentvolumeclaim="orders-1-a", kafka_cr="orders", brokerId="1"}': 1+0x1300
- name: it has grown, and fills up again
  at: 1220m
  series:
    'kubelet_volume_stats_used_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 0+1x1300
    'kubelet_volume_stats_available_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 1200-1x1000 439-1x300
    'koperator_cluster_volume_info{namespace="kafka", persistentvolumeclaim="orders-1-a", kafka_cr="orders", brokerId="1"}': 1+0x1300
  fires: {namespace: kafka, persistentvolumeclaim: orders-1-a, kafka_cr: orders, brokerId: "1"}
- name: a rebalance fills a new broker
  at: 45m
  series:
    'kubelet_volume_stats_used_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 0+40x20 800+0x30
    'kubelet_volume_stats_available_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 1200-40x20 400+0x30
    'koperator_cluster_volume_info{namespace="kafka", persistentvolumeclaim="orders-1-a", kafka_cr="orders", brokerId="1"}': 1+0x1300
- name: it is not Kafka's
  at: 990m
  series:
    'kubelet_volume_stats_used_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 0+1x1200
    'kubelet_volume_stats_available_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 1200-1x1200
- name: a rebalance filled a new broker an hour ago
  at: 76m
  series:
    'kubelet_volume_stats_used_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 0+40x20 800+0x60
    'kubelet_volume_stats_available_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 1200-40x20 400+0x60
    'koperator_cluster_volume_info{namespace="kafka", persistentvolumeclaim="orders-1-a", kafka_cr="orders", brokerId="1"}': 1+0x600
- name: it took over the data of a removed broker three hours ago
  at: 540m
  series:
    'kubelet_volume_stats_used_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 400+0x340 400+20x20 800+0x200
    'kubelet_volume_stats_available_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 800+0x340 800-20x20 400+0x200
    'koperator_cluster_volume_info{namespace="kafka", persistentvolumeclaim="orders-1-a", kafka_cr="orders", brokerId="1"}': 1+0x600
- name: it fills up although retention deletes some every half hour
  at: 175m
  series:
    'kubelet_volume_stats_used_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 600+3x29 660+3x29 720+3x29 780+3x29 840+3x29 900+3x29
    'kubelet_volume_stats_available_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 600-3x29 540-3x29 480-3x29 420-3x29 360-3x29 300-3x29
    'koperator_cluster_volume_info{namespace="kafka", persistentvolumeclaim="orders-1-a", kafka_cr="orders", brokerId="1"}': 1+0x600
  fires: {namespace: kafka, persistentvolumeclaim: orders-1-a, kafka_cr: orders, brokerId: "1"}

KafkaVolumeAlmostFull:
- name: it is full, so that there is no forecast
  at: 10m
  series:
    'kubelet_volume_stats_used_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 100+0x10
    'kubelet_volume_stats_available_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 0+0x10
    'koperator_cluster_volume_info{namespace="kafka", persistentvolumeclaim="orders-1-a", kafka_cr="orders", brokerId="1"}': 1+0x1300
  fires: {namespace: kafka, persistentvolumeclaim: orders-1-a, kafka_cr: orders, brokerId: "1"}
- name: broker-manager is away
  at: 1h
  series:
    'kubelet_volume_stats_used_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 91+0x60
    'kubelet_volume_stats_available_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 9+0x60
    'koperator_cluster_volume_info{namespace="kafka", persistentvolumeclaim="orders-1-a", kafka_cr="orders", brokerId="1"}': 1 stale
  fires: {namespace: kafka, persistentvolumeclaim: orders-1-a, kafka_cr: orders, brokerId: "1"}
- name: it was full and has grown by 20%
  at: 10m
  series:
    'kubelet_volume_stats_used_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 100+0x10
    'kubelet_volume_stats_available_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 0+0x8 20 20
    'koperator_cluster_volume_info{namespace="kafka", persistentvolumeclaim="orders-1-a", kafka_cr="orders", brokerId="1"}': 1+0x1300
- name: it is not Kafka's
  at: 10m
  series:
    'kubelet_volume_stats_used_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 100+0x10
    'kubelet_volume_stats_available_bytes{namespace="kafka", persistentvolumeclaim="orders-1-a"}': 0+0x10

KafkaOfflinePartitions:
- name: it lasts
  at: 1m
  series:
    'kafka_controller_kafkacontroller_offlinepartitionscount{namespace="kafka", kafka_cr="orders", brokerId="1"}': 1+0x1
  fires: {namespace: kafka, kafka_cr: orders}
- name: it has just begun
  at: 2m
  series:
    'kafka_controller_kafkacontroller_offlinepartitionscount{namespace="kafka", kafka_cr="orders", brokerId="1"}': 0+0x1 1+0x1
- name: the cluster is stopped
  at: 1m
  series:
    'kafka_controller_kafkacontroller_offlinepartitionscount{namespace="kafka", kafka_cr="orders", brokerId="1"}': 1+0x1
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 1+0x1
- name: another cluster is stopped
  at: 1m
  series:
    'kafka_controller_kafkacontroller_offlinepartitionscount{namespace="kafka", kafka_cr="orders", brokerId="1"}': 1+0x1
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 0+0x1
    'koperator_cluster_stopped{namespace="kafka", name="other", kafka_cr="other"}': 1+0x1
  fires: {namespace: kafka, kafka_cr: orders}

KafkaUnderMinISR:
- name: it lasts
  at: 2m
  series:
    'kafka_server_replicamanager_underminisrpartitioncount{namespace="kafka", kafka_cr="orders", brokerId="1"}': 1+0x2
  fires: {namespace: kafka, kafka_cr: orders}
- name: it has just begun
  at: 4m
  series:
    'kafka_server_replicamanager_underminisrpartitioncount{namespace="kafka", kafka_cr="orders", brokerId="1"}': 0+0x2 1+0x2
- name: the cluster is stopped
  at: 2m
  series:
    'kafka_server_replicamanager_underminisrpartitioncount{namespace="kafka", kafka_cr="orders", brokerId="1"}': 1+0x2
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 1+0x2

KafkaUnderReplicated:
- name: it lasts
  at: 30m
  series:
    'kafka_server_replicamanager_underreplicatedpartitions{namespace="kafka", kafka_cr="orders", brokerId="1"}': 1+0x30
  fires: {namespace: kafka, kafka_cr: orders}
- name: it has just begun
  at: 60m
  series:
    'kafka_server_replicamanager_underreplicatedpartitions{namespace="kafka", kafka_cr="orders", brokerId="1"}': 0+0x30 1+0x30
- name: the cluster is stopped
  at: 30m
  series:
    'kafka_server_replicamanager_underreplicatedpartitions{namespace="kafka", kafka_cr="orders", brokerId="1"}': 1+0x30
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 1+0x30

KafkaLogDirectoryOffline:
- name: it lasts
  at: 1m
  series:
    'kafka_log_logmanager_offlinelogdirectorycount{namespace="kafka", kafka_cr="orders", brokerId="1"}': 1+0x1
  fires: {namespace: kafka, kafka_cr: orders, brokerId: "1"}
- name: it has just begun
  at: 2m
  series:
    'kafka_log_logmanager_offlinelogdirectorycount{namespace="kafka", kafka_cr="orders", brokerId="1"}': 0+0x1 1+0x1

KafkaQuorumUnstable:
- name: an election every minute
  at: 15m
  series:
    'kafka_server_raft_metrics_current_epoch{namespace="kafka", kafka_cr="orders", brokerId="1"}': 1+1x15
  fires: {namespace: kafka, kafka_cr: orders}
- name: a rolling restart
  at: 15m
  series:
    'kafka_server_raft_metrics_current_epoch{namespace="kafka", kafka_cr="orders", brokerId="1"}': 1 2 9 10+0x15
- name: the cluster is stopped
  at: 15m
  series:
    'kafka_server_raft_metrics_current_epoch{namespace="kafka", kafka_cr="orders", brokerId="1"}': 1+1x15
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 1+0x15

KafkaMetadataStale:
- name: it lasts
  at: 5m
  series:
    'kafka_server_broker_metadata_metrics_last_applied_record_lag_ms{namespace="kafka", kafka_cr="orders", brokerId="1"}': 90000+0x5
  fires: {namespace: kafka, kafka_cr: orders, brokerId: "1"}
- name: it has just begun
  at: 10m
  series:
    'kafka_server_broker_metadata_metrics_last_applied_record_lag_ms{namespace="kafka", kafka_cr="orders", brokerId="1"}': 500+0x5 90000+0x5
- name: the cluster is stopped
  at: 5m
  series:
    'kafka_server_broker_metadata_metrics_last_applied_record_lag_ms{namespace="kafka", kafka_cr="orders", brokerId="1"}': 90000+0x5
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 1+0x5

KafkaOverloaded:
- name: all are idle for six seconds a minute
  at: 25m
  series:
    'kafka_server_kafkarequesthandlerpool_brokerrequesthandleravgidlepercent_total{namespace="kafka", kafka_cr="orders", brokerId="1"}': 0+6e9x25
    'kafka_server_kafkarequesthandlerpool_brokerrequesthandleravgidlepercent_total{namespace="kafka", kafka_cr="orders", brokerId="2"}': 0+6e9x25
    'kafka_controller_kafkacontroller_fencedbrokercount{namespace="kafka", kafka_cr="orders", brokerId="0"}': 0+0x25
  fires: {namespace: kafka, kafka_cr: orders}
- name: only one is busy
  at: 25m
  series:
    'kafka_server_kafkarequesthandlerpool_brokerrequesthandleravgidlepercent_total{namespace="kafka", kafka_cr="orders", brokerId="1"}': 0+6e9x25
    'kafka_server_kafkarequesthandlerpool_brokerrequesthandleravgidlepercent_total{namespace="kafka", kafka_cr="orders", brokerId="2"}': 0+50e9x25
    'kafka_controller_kafkacontroller_fencedbrokercount{namespace="kafka", kafka_cr="orders", brokerId="0"}': 0+0x25
- name: one does the work of another that is down
  at: 25m
  series:
    'kafka_server_kafkarequesthandlerpool_brokerrequesthandleravgidlepercent_total{namespace="kafka", kafka_cr="orders", brokerId="1"}': 0+6e9x25
    'kafka_controller_kafkacontroller_fencedbrokercount{namespace="kafka", kafka_cr="orders", brokerId="0"}': 1+0x25
- name: before Kafka 4.2, beside an idle controller
  at: 25m
  series:
    'kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_total{namespace="kafka", kafka_cr="orders", brokerId="0"}': 0+60e9x25
    'kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_total{namespace="kafka", kafka_cr="orders", brokerId="1"}': 0+6e9x25
    'kafka_server_kafkaserver_brokerstate{namespace="kafka", kafka_cr="orders", brokerId="1"}': 3+0x25
  fires: {namespace: kafka, kafka_cr: orders}
- name: a node with both roles, whose controller is idle
  at: 25m
  series:
    'kafka_server_kafkarequesthandlerpool_brokerrequesthandleravgidlepercent_total{namespace="kafka", kafka_cr="orders", brokerId="1"}': 0+6e9x25
    'kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_total{namespace="kafka", kafka_cr="orders", brokerId="1"}': 0+33e9x25
    'kafka_server_kafkaserver_brokerstate{namespace="kafka", kafka_cr="orders", brokerId="1"}': 3+0x25
  fires: {namespace: kafka, kafka_cr: orders}

KafkaNetworkThreadsBusy:
- name: one listener is saturated, and the other is idle
  at: 20m
  series:
    'kafka_network_processor_idlepercent{namespace="kafka", kafka_cr="orders", brokerId="1", networkProcessor="0"}': 1+0x20
    'kafka_network_processor_idlepercent{namespace="kafka", kafka_cr="orders", brokerId="1", networkProcessor="1"}': 0.05+0x20
  fires: {namespace: kafka, kafka_cr: orders, brokerId: "1"}
- name: a burst of ten minutes
  at: 20m
  series:
    'kafka_network_processor_idlepercent{namespace="kafka", kafka_cr="orders", brokerId="1", networkProcessor="1"}': 0.9+0x10 0.05+0x10

KafkaMetricsDown:
- name: it lasts
  at: 15m
  series:
    'up{namespace="kafka", kafka_cr="orders", brokerId="1"}': 0+0x15
  fires: {namespace: kafka, kafka_cr: orders, brokerId: "1"}
- name: it has just begun
  at: 30m
  series:
    'up{namespace="kafka", kafka_cr="orders", brokerId="1"}': 1+0x15 0+0x15
- name: the cluster is stopped
  at: 15m
  series:
    'up{namespace="kafka", kafka_cr="orders", brokerId="1"}': 0+0x15
    'koperator_cluster_stopped{namespace="kafka", name="orders", kafka_cr="orders"}': 1+0x15

KafkaRemoteStorageErrors:
- name: uploads fail
  at: 20m
  series:
    'kafka_server_brokertopicmetrics_remotecopyerrorspersec_total{namespace="kafka", kafka_cr="orders", brokerId="100"}': 0+2x20
  fires: {namespace: kafka, kafka_cr: orders, brokerId: "100"}
- name: fetches fail
  at: 20m
  series:
    'kafka_server_brokertopicmetrics_remotefetcherrorspersec_total{namespace="kafka", kafka_cr="orders", brokerId="100"}': 0+2x20
  fires: {namespace: kafka, kafka_cr: orders, brokerId: "100"}
- name: deletions fail
  at: 20m
  series:
    'kafka_server_brokertopicmetrics_remotedeleteerrorspersec_total{namespace="kafka", kafka_cr="orders", brokerId="100"}': 0+2x20
  fires: {namespace: kafka, kafka_cr: orders, brokerId: "100"}
- name: a short outage
  at: 20m
  series:
    'kafka_server_brokertopicmetrics_remotecopyerrorspersec_total{namespace="kafka", kafka_cr="orders", brokerId="100"}': 0+2x5 10+0x15

KafkaRemoteUploadLagGrows:
- name: the backlog grows
  at: 90m
  series:
    'kafka_server_brokertopicmetrics_remotecopylagbytes{namespace="kafka", kafka_cr="orders", brokerId="100"}': 0+1000x90
  fires: {namespace: kafka, kafka_cr: orders, brokerId: "100"}
- name: it is stuck
  at: 90m
  series:
    'kafka_server_brokertopicmetrics_remotecopylagbytes{namespace="kafka", kafka_cr="orders", brokerId="100"}': 1000+0x90
  fires: {namespace: kafka, kafka_cr: orders, brokerId: "100"}
- name: it shrinks
  at: 90m
  series:
    'kafka_server_brokertopicmetrics_remotecopylagbytes{namespace="kafka", kafka_cr="orders", brokerId="100"}': 100000-1000x90
- name: there is none
  at: 90m
  series:
    'kafka_server_brokertopicmetrics_remotecopylagbytes{namespace="kafka", kafka_cr="orders", brokerId="100"}': 0+0x90

KafkaBackupFailing:
- name: it lasts
  at: 10m
  series:
    'koperator_backup_condition{namespace="kafka", name="orders", type="Ready", status="False"}': 1+0x10
  fires: {namespace: kafka, name: orders}
- name: it has just begun
  at: 20m
  series:
    'koperator_backup_condition{namespace="kafka", name="orders", type="Ready", status="False"}': 0+0x10 1+0x10
- name: it is ready, but its checkpoint is old
  at: 75m
  series:
    'koperator_backup_condition{namespace="kafka", name="orders", type="Ready", status="True"}': 1+0x75
    'koperator_backup_recoverable_until_timestamp_seconds{namespace="kafka", name="orders"}': 0+0x75
  fires: {namespace: kafka, name: orders}
- name: checkpoints are written
  at: 75m
  series:
    'koperator_backup_condition{namespace="kafka", name="orders", type="Ready", status="True"}': 1+0x75
    'koperator_backup_condition{namespace="kafka", name="orders", type="Ready", status="False"}': 0+0x75
    'koperator_backup_recoverable_until_timestamp_seconds{namespace="kafka", name="orders"}': 0+60x75
- name: the cluster is stopped
  at: 75m
  series:
    'koperator_backup_condition{namespace="kafka", name="orders", type="Ready", status="True"}': 0+0x75
    'koperator_backup_condition{namespace="kafka", name="orders", type="Ready", status="Unknown"}': 1+0x75
    'koperator_backup_recoverable_until_timestamp_seconds{namespace="kafka", name="orders"}': 0+0x75
- name: the first copy takes long
  at: 75m
  series:
    'koperator_backup_condition{namespace="kafka", name="orders", type="Ready", status="True"}': 0+0x75
    'koperator_backup_condition{namespace="kafka", name="orders", type="Ready", status="Unknown"}': 1+0x75

KafkaBackupDamaged:
- name: damage was found
  at: 1m
  series:
    'koperator_backup_last_damage_timestamp_seconds{namespace="kafka", name="orders"}': 0+0x1
  fires: {namespace: kafka, name: orders}
- name: it was found over a day ago
  at: 1m
  series:
    'koperator_backup_last_damage_timestamp_seconds{namespace="kafka", name="orders"}': -86400+0x1

KafkaBackupUnprotected:
- name: the first copy takes long
  at: 15m
  series:
    'koperator_backup_unprotected_since_timestamp_seconds{namespace="kafka", name="orders"}': 0+0x15
  fires: {namespace: kafka, name: orders}
- name: it has just begun
  at: 14m
  series:
    'koperator_backup_unprotected_since_timestamp_seconds{namespace="kafka", name="orders"}': 0+0x14

KafkaRestoreUnprepared:
- name: allowEmpty was forgotten
  at: 15m
  series:
    'koperator_restore_unprepared{namespace="kafka", name="orders", restore="rescue"}': 1+0x15
  fires: {namespace: kafka, name: orders, restore: rescue}
- name: S3 was briefly down
  at: 15m
  series:
    'koperator_restore_unprepared{namespace="kafka", name="orders", restore="rescue"}': 0+0x5 1+0x9

KafkaRestoreBlocked:
- name: there is no backup
  at: 12m
  series:
    'koperator_restore_blocked{namespace="kafka", name="orders", restore="rescue"}': 1+0x12
  fires: {namespace: kafka, name: orders, restore: rescue}
- name: a task fails again and again
  at: 12m
  series:
    'koperator_restore_blocked{namespace="kafka", name="orders", restore="rescue"}': 1 1 0 1 0 1 0 1 0 1 0 1 0
  fires: {namespace: kafka, name: orders, restore: rescue}
- name: a task has failed once
  at: 15m
  series:
    'koperator_restore_blocked{namespace="kafka", name="orders", restore="rescue"}': 0+0x3 1 0+0x10

KafkaBackupGap:
- name: a gap was found
  at: 5m
  series:
    'koperator_backup_condition{namespace="kafka", name="orders", type="Continuous", status="False"}': 1+0x5
    'koperator_backup_last_gap_timestamp_seconds{namespace="kafka", name="orders"}': 0+0x5
  fires: {namespace: kafka, name: orders}
- name: it was found over an hour ago
  at: 61m
  series:
    'koperator_backup_condition{namespace="kafka", name="orders", type="Continuous", status="False"}': 1+0x61
    'koperator_backup_last_gap_timestamp_seconds{namespace="kafka", name="orders"}': 0+0x61
- name: a partition stays offline
  at: 5m
  series:
    'koperator_backup_condition{namespace="kafka", name="orders", type="Continuous", status="False"}': 1+0x5
    'koperator_backup_condition{namespace="kafka", name="orders", type="Ready", status="Unknown"}': 0+0x5
  fires: {namespace: kafka, name: orders}
- name: it has just gone offline
  at: 10m
  series:
    'koperator_backup_condition{namespace="kafka", name="orders", type="Continuous", status="False"}': 0+0x5 1+0x5
- name: it went offline as the cluster stopped
  at: 10m
  series:
    'koperator_backup_condition{namespace="kafka", name="orders", type="Continuous", status="False"}': 1+0x10
    'koperator_backup_condition{namespace="kafka", name="orders", type="Ready", status="Unknown"}': 1+0x10

KafkaConnectorNotReady:
- name: its database is down
  at: 6m
  series:
    'koperator_connector_ready{namespace="payments", name="cdc", connector="billing"}': 0+0x6
  fires: {namespace: payments, name: cdc, connector: billing}
- name: it fails again and again
  at: 10m
  series:
    'koperator_connector_ready{namespace="payments", name="cdc", connector="billing"}': 0 0 0 1 0 0 0 1 0 0 0
  fires: {namespace: payments, name: cdc, connector: billing}
- name: a worker restarts
  at: 10m
  series:
    'koperator_connector_ready{namespace="payments", name="cdc", connector="billing"}': 1+0x3 0 0 1+0x4

KafkaConnectorRecordsFailing:
- name: a record was dropped
  at: 2m
  series:
    'koperator_connector_last_failed_record_timestamp_seconds{namespace="payments", name="cdc", connector="billing"}': 60+0x2
  fires: {namespace: payments, name: cdc, connector: billing}
- name: that was long ago
  at: 20m
  series:
    'koperator_connector_last_failed_record_timestamp_seconds{namespace="payments", name="cdc", connector="billing"}': 60+0x20

KafkaSourceConnectorHalted:
- name: a source was forgotten
  at: 25h
  series:
    'koperator_connector_state{namespace="payments", name="cdc", connector="billing", type="source", state="Paused"}': 1+0x1500
  fires: {namespace: payments, name: cdc, connector: billing}
- name: it ran until recently
  at: 25h
  series:
    'koperator_connector_state{namespace="payments", name="cdc", connector="billing", type="source", state="Running"}': 1+0x1000
    'koperator_connector_state{namespace="payments", name="cdc", connector="billing", type="source", state="Stopped"}': _x1001 1+0x500
- name: it is new
  at: 1h
  series:
    'koperator_connector_state{namespace="payments", name="cdc", connector="billing", type="source", state="Stopped"}': 1+0x60
- name: a sink is paused
  at: 25h
  series:
    'koperator_connector_state{namespace="payments", name="cdc", connector="billing", type="sink", state="Paused"}': 1+0x1500

package main

// Selectors for the chosen KafkaCluster. Which label names it depends on who serves the metric.
const (
	ofPods       = `namespace="$namespace", kafka_cr="$cluster"`
	ofCluster    = `namespace="$namespace", name="$cluster"`
	ofOperations = `namespace="$namespace", cluster="$cluster"`
	ofNodes      = ofPods + `, brokerId=~"$node"`
	ofTopics     = ofPods + `, topic=~"$topic"`
	ofBackends   = ofPods + `, envoy_cluster_name=~".+/.+"`
	ofPrograms   = `container=~"(broker|envoy|cruisecontrol)-manager"`
	// Kafka's sum over all topics has no label topic.
	allTopics = `, topic=""`
)

// Units of Grafana.
const (
	count        = "short"
	perSecond    = "cps"
	bytes        = "bytes"
	throughput   = "binBps"
	ratio        = "percentunit"
	seconds      = "s"
	milliseconds = "ms"
)

const (
	bytesIn   = "kafka_server_brokertopicmetrics_bytesinpersec_total"
	bytesOut  = "kafka_server_brokertopicmetrics_bytesoutpersec_total"
	recordsIn = "kafka_server_brokertopicmetrics_messagesinpersec_total"

	// Nanoseconds in which request threads had nothing to do. The first exists from Kafka 4.2 on.
	idleOfBroker = "kafka_server_kafkarequesthandlerpool_brokerrequesthandleravgidlepercent_total"
	idleOfNode   = "kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_total"
)

func sum(metric, selector, by string) string {
	return "sum by (" + by + ") (" + metric + "{" + selector + "})"
}

// highest counts only once what several Pods report.
func highest(metric, selector, by string) string {
	return "max by (" + by + ") (" + metric + "{" + selector + "})"
}

func rate(metric, selector, by string) string {
	return "sum by (" + by + ") (rate(" + metric + "{" + selector + "}[$__rate_interval]))"
}

// volumes is a metric of the kubelet for Kafka's volumes, with the labels brokerId and volume.
func volumes(metric, selector string) string {
	return "(" + highest("koperator_cluster_volume_info", selector, "persistentvolumeclaim, brokerId, volume") +
		" * on (persistentvolumeclaim) group_left () " + highest(metric, `namespace="$namespace"`, "persistentvolumeclaim") + ")"
}

func fullness(selector string) string {
	used := volumes("kubelet_volume_stats_used_bytes", selector)
	return used + " / (" + used + " + " + volumes("kubelet_volume_stats_available_bytes", selector) + ")"
}

func percentile99(histogram, selector, by string) string {
	return "histogram_quantile(0.99, " + rate(histogram+"_bucket", selector, "le, "+by) + ")"
}

func clusterAnd(more ...variable) []variable {
	return append([]variable{
		oneOf("namespace", `koperator_cluster_condition{type="Ready"}`, "namespace"),
		oneOf("cluster", `koperator_cluster_condition{namespace="$namespace"}`, "name"),
	}, more...)
}

var cluster = board{"cluster", "Cluster", clusterAnd(), []panel{
	number("Active brokers", highest("kafka_controller_kafkacontroller_activebrokercount", ofPods, "")),
	number("Partitions", highest("kafka_controller_kafkacontroller_globalpartitioncount", ofPods, "")),
	trouble("Fenced brokers", highest("kafka_controller_kafkacontroller_fencedbrokercount", ofPods, "")),
	trouble("Offline partitions", highest("kafka_controller_kafkacontroller_offlinepartitionscount", ofPods, "")),
	trouble("Under min ISR", sum("kafka_server_replicamanager_underminisrpartitioncount", ofPods, "")),
	trouble("Failed log directories", sum("kafka_log_logmanager_offlinelogdirectorycount", ofPods, "")),
	graph("Traffic of clients", throughput, line{"in", rate(bytesIn, ofPods+allTopics, "")}, line{"out", rate(bytesOut, ofPods+allTopics, "")}),
	graph("Fullest volumes", ratio, line{"{{brokerId}} {{volume}}", "topk(10, " + fullness(ofPods) + ")"}),
	graph("Partitions at risk", count,
		line{"under-replicated", sum("kafka_server_replicamanager_underreplicatedpartitions", ofPods, "")},
		line{"at min ISR", sum("kafka_server_replicamanager_atminisrpartitioncount", ofPods, "")},
		line{"under min ISR", sum("kafka_server_replicamanager_underminisrpartitioncount", ofPods, "")}),
	graph("Nodes by phase", count, line{"{{phase}}", highest("koperator_cluster_nodes", ofCluster, "phase")}),
	graph("Active controller", count, line{"{{brokerId}}", sum("kafka_controller_kafkacontroller_activecontrollercount", ofPods, "brokerId")}),
	graph("Time until certificates expire", seconds,
		line{"{{kind}}", highest("koperator_cluster_certificate_not_after_timestamp_seconds", ofCluster, "kind") + " - time()"}),
	graph("Disk brake (0 while producers are not slowed down)", throughput,
		line{"limit for each user on each broker", highest("koperator_cluster_disk_brake_bytes_per_second", ofCluster, "")}),
	graph("Restarts by Koperator in the last hour", count, line{"{{why}}", "sum by (why) (increase(koperator_node_restarts_total{" + ofCluster + "}[1h]))"}),
	graph("Written by namespace", throughput, line{"{{tenant}}", "topk(10, " + highest("koperator_tenant_written_bytes_per_second", ofCluster, "tenant") + ")"}),
	graph("Stored by namespace", bytes, line{"{{tenant}}", "topk(10, " + highest("koperator_tenant_stored_bytes", ofCluster, "tenant") + ")"}),
	graph("Storage budgets", ratio, line{"{{topics}}",
		"topk(10, " + highest("koperator_storage_budget_used_bytes", ofCluster, "topics") + " / " + highest("koperator_storage_budget_bytes", ofCluster, "topics") + ")"}),
	graph("Traffic by user (needs spec.metrics.users)", throughput, line{"{{user}} {{quota}}", "topk(10, " + sum("kafka_server_quota_byte_rate", ofPods, "user, quota") + ")"}),
}}

func byNode(expr string) line { return line{"{{brokerId}}", expr} }

func produceTime(part, legend string) line {
	return line{legend, highest("kafka_network_requestmetrics_"+part+"timems", ofNodes+`, request="Produce", quantile="0.99"`, "request")}
}

var broker = board{"broker", "Broker", clusterAnd(someOf("node", "koperator_cluster_volume_info{"+ofPods+"}", "brokerId")), []panel{
	graph("Bytes in", throughput, byNode(rate(bytesIn, ofNodes+allTopics, "brokerId"))),
	graph("Bytes out", throughput, byNode(rate(bytesOut, ofNodes+allTopics, "brokerId"))),
	graph("Time to produce, 99th percentile", milliseconds,
		byNode(highest("kafka_network_requestmetrics_totaltimems", ofNodes+`, request="Produce", quantile="0.99"`, "brokerId"))),
	graph("Parts of the time to produce, 99th percentile", milliseconds, produceTime("requestqueue", "waiting for a thread"), produceTime("local", "writing"),
		produceTime("remote", "waiting for replicas"), produceTime("throttle", "throttled"), produceTime("responsesend", "responding")),
	graph("Request errors", perSecond, line{"{{request}} {{error}}", rate("kafka_network_requestmetrics_errors_total", ofNodes+`, error!="NONE"`, "request, error")}),
	graph("Failed authentications", perSecond, line{"{{listener}}", rate("kafka_server_socket_server_metrics_failed_authentication_total", ofNodes, "listener")}),
	graph("Connections that a quota throttles", count, line{"{{quota}}", sum("kafka_server_quota_throttled_connections", ofNodes, "quota")}),
	graph("Requests in the queue", count, byNode(sum("kafka_network_requestchannel_requestqueuesize", ofNodes, "brokerId"))),
	graph("Busy request threads", ratio, byNode("1 - ("+rate(idleOfBroker, ofNodes, "brokerId")+" or "+rate(idleOfNode, ofNodes, "brokerId")+") / 1e9")),
	graph("Busy network threads", ratio, byNode("1 - "+highest("kafka_network_socketserver_networkprocessoravgidlepercent", ofNodes, "brokerId"))),
	graph("Replicas", count, byNode(sum("kafka_server_replicamanager_partitioncount", ofNodes, "brokerId"))),
	graph("Leaders", count, byNode(sum("kafka_server_replicamanager_leadercount", ofNodes, "brokerId"))),
	graph("Used share of volumes", ratio, line{"{{brokerId}} {{volume}}", fullness(ofNodes)}),
	graph("Free space on volumes", bytes, line{"{{brokerId}} {{volume}}", volumes("kubelet_volume_stats_available_bytes", ofNodes)}),
	graph("Records that a follower is behind", count, byNode(highest("kafka_server_replicafetchermanager_maxlag", ofNodes, "brokerId"))),
	graph("Age of metadata", milliseconds, byNode(highest("kafka_server_broker_metadata_metrics_last_applied_record_lag_ms", ofNodes, "brokerId"))),
	graph("CPU cores", count, byNode(rate("process_cpu_seconds_total", ofNodes, "brokerId"))),
	graph("Heap", bytes, byNode(sum("jvm_memory_used_bytes", ofNodes+`, area="heap"`, "brokerId"))),
	graph("Time in garbage collection", ratio, byNode(rate("jvm_gc_collection_seconds_sum", ofNodes, "brokerId"))),
	graph("Open files", count, byNode(sum("process_open_fds", ofNodes, "brokerId"))),
}}

const remote = "kafka_server_brokertopicmetrics_remote"

// rows follow the other panels, by dashboard.
var rows = map[string][]row{broker.name: {{"Tiered storage", []panel{
	graph("Upload lag", bytes, byNode(sum(remote+"copylagbytes", ofNodes+allTopics, "brokerId"))),
	graph("Remote storage errors", perSecond,
		line{"{{brokerId}} upload", rate(remote+"copyerrorspersec_total", ofNodes+allTopics, "brokerId")},
		line{"{{brokerId}} fetch", rate(remote+"fetcherrorspersec_total", ofNodes+allTopics, "brokerId")},
		line{"{{brokerId}} delete", rate(remote+"deleteerrorspersec_total", ofNodes+allTopics, "brokerId")}),
	graph("Remote storage traffic", throughput,
		line{"{{brokerId}} upload", rate(remote+"copybytespersec_total", ofNodes+allTopics, "brokerId")},
		line{"{{brokerId}} fetch", rate(remote+"fetchbytespersec_total", ofNodes+allTopics, "brokerId")}),
	graph("Remote log size", bytes, byNode(sum(remote+"logsizebytes", ofNodes+allTopics, "brokerId"))),
}}}}

var topic = board{"topic", "Topic", clusterAnd(someOf("topic", bytesIn+"{"+ofPods+"}", "topic")), []panel{
	graph("Bytes in (spec.metrics.topics)", throughput, line{"{{topic}}", "topk(20, " + rate(bytesIn, ofTopics, "topic") + ")"}),
	graph("Bytes out (spec.metrics.topics)", throughput, line{"{{topic}}", "topk(20, " + rate(bytesOut, ofTopics, "topic") + ")"}),
	graph("Records in (spec.metrics.topics)", perSecond, line{"{{topic}}", "topk(20, " + rate(recordsIn, ofTopics, "topic") + ")"}),
	graph("Consumer lag in records", count,
		line{"{{group}} on {{topic}}", "topk(20, " + highest("koperator_consumer_group_lag", ofCluster+`, topic=~"$topic"`, "group, topic") + ")"}),
	graph("Consumer lag in time (spec.consumerLag)", seconds,
		line{"{{group}} on {{topic}}", "topk(20, " + highest("koperator_consumer_group_lag_seconds", ofCluster+`, topic=~"$topic"`, "group, topic") + ")"}),
}}

var externalAccess = board{"external-access", "External access", clusterAnd(), []panel{
	graph("Open connections", count, line{"{{envoy_cluster_name}}", sum("envoy_cluster_upstream_cx_active", ofBackends, "envoy_cluster_name")}),
	graph("New connections", perSecond, line{"{{pod}}", rate("envoy_cluster_upstream_cx_total", ofBackends, "pod")}),
	graph("Traffic", throughput,
		line{"to brokers", rate("envoy_cluster_upstream_cx_tx_bytes_total", ofBackends, "")},
		line{"from brokers", rate("envoy_cluster_upstream_cx_rx_bytes_total", ofBackends, "")}),
	graph("Memory of proxies", bytes, line{"{{pod}}", sum("envoy_server_memory_allocated", ofPods, "pod")}),
	graph("Proxies", count,
		line{"{{listener}}: ready", highest("koperator_external_listener_proxies", ofCluster, "listener")},
		line{"{{listener}}: up to date", highest("koperator_external_listener_accepted", ofCluster, "listener")},
		line{"connected to envoy-manager", sum("envoy_control_plane_connected_state", ofPods, "")}),
	graph("Configuration that is not in effect", count,
		line{"{{listener}}: pending brokers", highest("koperator_external_listener_pending_brokers", ofCluster, "listener")},
		line{"{{listener}}: rejected resources", highest("koperator_external_listener_rejected_resources", ofCluster, "listener")}),
}}

var operations = board{"operations", "Operations", clusterAnd(), []panel{
	graph("What the cluster waits for, and for how long", seconds,
		line{"{{action}}: {{reason}}", "time() - " + highest("koperator_cluster_blocked_since_timestamp_seconds", ofCluster, "action, reason")}),
	graph("Nodes that wait for a restart", count, line{"nodes", highest("koperator_cluster_pending_restarts", ofCluster, "")}),
	graph("Adjustments by phase", count, line{"{{phase}}", highest("koperator_adjustments", ofCluster, "phase")}),
	graph("Alerts with a command, for all clusters", perSecond, line{"{{result}}", rate("koperator_alerts_received_total", ofPrograms, "result")}),
	graph("Operations by phase", count, line{"{{type}}: {{phase}}", sum("koperator_operation_phase", ofOperations, "type, phase")}),
	graph("Progress", ratio, line{"{{name}}", highest("koperator_operation_progress_ratio", ofOperations, "name")}),
	graph("Data moved", bytes, line{"{{name}}", highest("koperator_operation_moved_bytes", ofOperations, "name")}),
	graph("Conditions of Cruise Control that hold", count, line{"{{type}}", highest("koperator_cruisecontrol_condition", ofCluster+`, status="True"`, "type")}),
}}

var operator = board{"operator", "Operator", nil, []panel{
	graph("Passes", perSecond, line{"{{controller}}", rate("controller_runtime_reconcile_total", ofPrograms, "controller")}),
	graph("Failed passes", perSecond, line{"{{controller}}", rate("controller_runtime_reconcile_errors_total", ofPrograms, "controller")}),
	graph("Time of a pass, 99th percentile", seconds, line{"{{controller}}", percentile99("controller_runtime_reconcile_time_seconds", ofPrograms, "controller")}),
	graph("Objects that wait for a pass", count, line{"{{controller}}", sum("workqueue_depth", ofPrograms, "controller")}),
	graph("Requests to the API server", perSecond, line{"{{container}}: {{code}}", rate("rest_client_requests_total", ofPrograms, "container, code")}),
	graph("Connected proxies", count, line{"{{pod}}", sum("koperator_xds_streams", ofPrograms, "pod")}),
	graph("CPU cores", count, line{"{{pod}}", rate("process_cpu_seconds_total", ofPrograms, "pod")}),
	graph("Memory", bytes, line{"{{pod}}", sum("process_resident_memory_bytes", ofPrograms, "pod")}),
}}

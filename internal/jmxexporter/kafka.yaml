# Only these MBeans are read. Their number does not depend on topics, partitions or clients.
includeObjectNames:
- kafka.controller:type=KafkaController,name=*
- kafka.controller:type=ControllerStats,name=*
- kafka.server:type=KafkaServer,name=BrokerState
- kafka.server:type=ReplicaManager,name=*
- kafka.server:type=ReplicaFetcherManager,name=MaxLag,clientId=Replica
- kafka.server:type=BrokerTopicMetrics,name=*
- kafka.server:type=KafkaRequestHandlerPool,name=*
- kafka.server:type=MetadataLoader,name=CurrentMetadataVersion
- kafka.server:type=broker-metadata-metrics
- kafka.server:type=raft-metrics
- kafka.server:type=group-coordinator-metrics,protocol=*
- kafka.network:type=SocketServer,name=NetworkProcessorAvgIdlePercent
- kafka.network:type=Processor,name=IdlePercent,networkProcessor=*
- kafka.network:type=RequestChannel,name=RequestQueueSize
- kafka.network:type=RequestMetrics,name=TotalTimeMs,request=Produce
- kafka.network:type=RequestMetrics,name=TotalTimeMs,request=FetchConsumer
- kafka.network:type=RequestMetrics,name=TotalTimeMs,request=FetchFollower
- kafka.log:type=LogManager,*
- kafka.log:type=LogCleaner,name=DeadThreadCount
rules:
- pattern: kafka.server<type=BrokerTopicMetrics, name=(\w+), topic=(.+)><>Count
  name: kafka_server_brokertopicmetrics_$1_total
  type: COUNTER
  labels: {topic: $2}
- pattern: kafka.(\w+)<type=(\w+), name=(\w+)(PerSec|AvgIdlePercent)><>Count
  name: kafka_$1_$2_$3$4_total
  type: COUNTER
- pattern: kafka.log<type=LogManager, name=(\w+), logDirectory="(.+)"><>Value
  name: kafka_log_logmanager_$1
  labels: {logDirectory: $2}
- pattern: kafka.network<type=RequestMetrics, name=TotalTimeMs, request=(\w+)><>(50|99)thPercentile
  name: kafka_network_requestmetrics_totaltimems
  labels: {request: $1, quantile: 0.$2}
- pattern: kafka.network<type=RequestMetrics, name=TotalTimeMs, request=(\w+)><>Count
  name: kafka_network_requestmetrics_totaltimems_count
  labels: {request: $1}
- pattern: kafka.network<type=Processor, name=IdlePercent, networkProcessor=(\d+)><>Value
  name: kafka_network_processor_idlepercent
  labels: {networkProcessor: $1}
- pattern: kafka.server<type=group-coordinator-metrics, protocol=(\w+)><>group-count
  name: kafka_server_group_coordinator_metrics_group_count
  labels: {protocol: $1}
- pattern: kafka.server<type=raft-metrics><>(current-leader|current-epoch|high-watermark|log-end-offset|number-of-voters)
  name: kafka_server_raft_metrics_$1
- pattern: kafka.server<type=broker-metadata-metrics><>(last-applied-record-lag-ms|metadata-(load|apply)-error-count)
  name: kafka_server_broker_metadata_metrics_$1
- pattern: kafka.server<type=ReplicaFetcherManager, name=MaxLag, clientId=Replica><>Value
  name: kafka_server_replicafetchermanager_maxlag
- pattern: kafka.(\w+)<type=(\w+), name=(\w+)><>Value
  name: kafka_$1_$2_$3

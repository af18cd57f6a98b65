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
- kafka.network:type=RequestMetrics,name=*TimeMs,request=Produce
- kafka.network:type=RequestMetrics,name=*TimeMs,request=FetchConsumer
- kafka.network:type=RequestMetrics,name=*TimeMs,request=FetchFollower
- kafka.network:type=RequestMetrics,name=ErrorsPerSec,request=*,error=*_*
- kafka.server:type=socket-server-metrics,listener=*,networkProcessor=*
- kafka.server:type=Produce
- kafka.server:type=Fetch
- kafka.server:type=Request
- kafka.log:type=LogManager,*
- kafka.log:type=LogCleaner,name=DeadThreadCount
# A user's rules can include further MBeans, so each pattern must match only those above.
rules:
- pattern: kafka.server<type=BrokerTopicMetrics, name=(BytesInPerSec|BytesOutPerSec|MessagesInPerSec), topic=(.+)><>Count
  name: kafka_server_brokertopicmetrics_$1_total
  type: COUNTER
  labels: {topic: $2}
- pattern: kafka.(\w+)<type=(KafkaController|ControllerStats|ReplicaManager|BrokerTopicMetrics|KafkaRequestHandlerPool|LogManager), name=(\w+)(PerSec|AvgIdlePercent)><>Count
  name: kafka_$1_$2_$3$4_total
  type: COUNTER
- pattern: kafka.log<type=LogManager, name=(\w+), logDirectory="(.+)"><>Value
  name: kafka_log_logmanager_$1
  labels: {logDirectory: $2}
- pattern: kafka.network<type=RequestMetrics, name=((?:Total|RequestQueue|Local|Remote|Throttle|ResponseQueue|ResponseSend)TimeMs), request=(Produce|FetchConsumer|FetchFollower)><>(50|99)thPercentile
  name: kafka_network_requestmetrics_$1
  labels: {request: $2, quantile: 0.$3}
- pattern: kafka.network<type=RequestMetrics, name=TotalTimeMs, request=(Produce|FetchConsumer|FetchFollower)><>Count
  name: kafka_network_requestmetrics_totaltimems_count
  labels: {request: $1}
# Of Kafka's error codes, only NONE has no underscore.
- pattern: kafka.network<type=RequestMetrics, name=ErrorsPerSec, request=(\w+), error=(\w+_\w+)><>Count
  name: kafka_network_requestmetrics_errors_total
  type: COUNTER
  labels: {request: $1, error: $2}
- pattern: kafka.server<type=socket-server-metrics, listener=([^,]+), networkProcessor=(\d+)><>failed-authentication-total
  name: kafka_server_socket_server_metrics_failed_authentication_total
  type: COUNTER
  labels: {listener: $1, networkProcessor: $2}
- pattern: kafka.server<type=(Produce|Fetch|Request)><>queue-size
  name: kafka_server_quota_throttled_connections
  labels: {quota: $1}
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
- pattern: kafka.(\w+)<type=(KafkaController|ControllerStats|ReplicaManager|BrokerTopicMetrics|KafkaRequestHandlerPool|LogManager), name=(\w+)><>Value
  name: kafka_$1_$2_$3
- pattern: kafka.(\w+)<type=(KafkaServer|MetadataLoader|SocketServer|RequestChannel|LogCleaner), name=(BrokerState|CurrentMetadataVersion|NetworkProcessorAvgIdlePercent|RequestQueueSize|DeadThreadCount)><>Value
  name: kafka_$1_$2_$3

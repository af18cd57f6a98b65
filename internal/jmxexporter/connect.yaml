# The series have the names that Strimzi's dashboards for Kafka Connect use.
includeObjectNames:
- kafka.connect:type=connect-worker-metrics,*
- kafka.connect:type=connect-worker-rebalance-metrics
- kafka.connect:type=connector-metrics,*
- kafka.connect:type=connector-task-metrics,*
- kafka.connect:type=source-task-metrics,*
- kafka.connect:type=sink-task-metrics,*
- kafka.connect:type=task-error-metrics,*
- kafka.consumer:type=consumer-metrics,*
rules:
- pattern: kafka.consumer<type=consumer-metrics, client-id=connector-consumer-([^,>]+)-(\d+)><>last-poll-seconds-ago
  name: kafka_connect_sink_task_last_poll_seconds_ago
  labels: {connector: $1, task: $2}
- pattern: 'kafka.connect<type=connector-metrics, connector=([^,>]+)><>status: (\w+)'
  name: kafka_connect_connector_status
  value: 1
  labels: {connector: $1, status: $2}
- pattern: 'kafka.connect<type=connector-task-metrics, connector=([^,>]+), task=(\d+)><>status: (\w+)'
  name: kafka_connect_connector_task_status
  value: 1
  labels: {connector: $1, task: $2, status: $3}
- pattern: kafka.connect<type=([\w-]+)-metrics, connector=([^,>]+), task=(\d+)><>([\w-]+-total)
  name: kafka_connect_$1_$4
  type: COUNTER
  labels: {connector: $2, task: $3}
- pattern: kafka.connect<type=([\w-]+)-metrics, connector=([^,>]+), task=(\d+)><>([\w-]+)
  name: kafka_connect_$1_$4
  labels: {connector: $2, task: $3}
- pattern: kafka.connect<type=connect-worker-metrics, connector=([^,>]+)><>([\w-]+)
  name: kafka_connect_worker_$2
  labels: {connector: $1}
- pattern: kafka.connect<type=connect-(worker|worker-rebalance)-metrics><>([\w-]+-total)
  name: kafka_connect_$1_$2
  type: COUNTER
- pattern: kafka.connect<type=connect-(worker|worker-rebalance)-metrics><>([\w-]+)
  name: kafka_connect_$1_$2

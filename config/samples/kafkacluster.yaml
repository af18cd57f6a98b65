# The `make demo` cluster: three controllers and three brokers with minimal resources. For a real cluster,
# start from production.yaml.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: demo
spec:
  version: 4.4.0
  nodeGroups:
  - name: controllers
    roles: [controller]
    ids: [0, 1, 2]
    volumes: [{name: metadata, size: 256Mi}]
    resources:
      requests: {cpu: 50m, memory: 320Mi}
      limits: {memory: 512Mi}
  - name: brokers
    roles: [broker]
    ids: [100, 101, 102]
    volumes: [{name: a, size: 512Mi}]
    resources:
      requests: {cpu: 100m, memory: 384Mi}
      limits: {memory: 640Mi}
  jvm:
    heap: 128Mi
    # These options favor fast startup and low memory use. Kafka's defaults perform better under load.
    options: [-XX:+UseSerialGC, -XX:TieredStopAtLevel=1]
  listeners:
  - {name: internal, port: 9093}

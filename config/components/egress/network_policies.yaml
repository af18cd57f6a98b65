apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: koperator-egress
  namespace: koperator-system
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/part-of: koperator}
  policyTypes: [Egress]
  egress:
  # DNS. On OpenShift, the DNS Pods listen on 5353.
  - ports:
    - {port: 53, protocol: UDP}
    - {port: 53, protocol: TCP}
    - {port: 5353, protocol: UDP}
    - {port: 5353, protocol: TCP}
  # The API server. The port must be its Service's target port: kubectl get endpointslices kubernetes
  - ports:
    - {port: 443}
    - {port: 6443}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: koperator-egress-kafka
  namespace: koperator-system
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/part-of: koperator, kafka.koperator.dev/client: "true"}
  policyTypes: [Egress]
  egress:
  # Kafka, Cruise Control, and the JMX exporter, which has the brokers' CPU use.
  - to:
    - namespaceSelector: {}
      podSelector:
        matchExpressions: [{key: kafka.koperator.dev/cluster, operator: Exists}]
    ports:
    - {port: 9090}
    - {port: 9091}
    - {port: 9404}
  # Broker listeners, to check which certificate they present.
  - to:
    - namespaceSelector: {}
      podSelector:
        matchExpressions: [{key: kafka.koperator.dev/broker, operator: Exists}]
  # The REST API and the JMX exporter of Kafka Connect's workers.
  - to:
    - namespaceSelector: {}
      podSelector:
        matchExpressions: [{key: kafka.koperator.dev/connector-set, operator: Exists}]
    ports:
    - {port: 8083}
    - {port: 9404}

# Listeners that authenticate clients with mutual TLS, SCRAM or OAuth 2.0 / OIDC.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: logins
spec:
  version: 4.4.0
  nodeGroups:
  - name: nodes
    roles: [controller, broker]
    ids: [0, 1, 2]
    volumes: [{name: a, size: 10Gi}]
    resources:
      requests: {cpu: 250m, memory: 1Gi}
      limits: {memory: 1Gi}
  listeners:
  - name: certificates
    port: 9093
  - name: passwords
    port: 9094
    authentication: {type: SCRAM}
  - name: tokens
    port: 9095
    authentication:
      type: OAuth
      oauth:
        issuer: https://idp.example.com
        audience: kafka
        jwksURL: https://idp.example.com/keys
  # Super users bypass ACLs. All other clients are denied anything that no ACL allows.
  authorization:
    superUsers: [User:shop.admin]

apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: demo-deny
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
---
# Koperator makes the policies of its own Pods. Those of clients are up to their owners.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: demo-client
spec:
  podSelector:
    matchLabels:
      koperator.dev/demo: "true"
  policyTypes: [Egress]
  egress: [{}]

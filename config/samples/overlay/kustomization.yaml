# An overlay for one environment. It changes broker 102, adds broker 103 and expands a volume.
#
# The component below makes kustomize merge the nodeGroups and nodes lists instead of replacing them. In your own
# repository, use its URL: https://github.com/ORGANIZATION/koperator//config/openapi?ref=VERSION
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- base
components:
- ../../openapi
patches:
- patch: |-
    apiVersion: kafka.koperator.dev/v1beta1
    kind: KafkaCluster
    metadata:
      name: overlay
    spec:
      nodeGroups:
      - name: brokers
        ids: [103]
        volumes: [{name: a, size: 500Gi}]
      nodes:
      - id: 102
        volumes: [{name: b, size: 200Gi}]

# An example in which Koperator watches only kafka-a and kafka-b, and has RBAC permissions only there and in its own
# namespace. Cluster-wide, it reads only what nodes.yaml lists, such as Nodes: broker-manager needs their racks,
# envoy-manager may need their addresses for clients, and both must notice when a Node is gone.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../default
- namespaces.yaml
- nodes.yaml
patches:
- target: {kind: Deployment, name: (broker|envoy|cruisecontrol)-manager}
  patch: |-
    - {op: add, path: /spec/template/spec/containers/0/args/-, value: "--namespaces=kafka-a,kafka-b"}
# The RoleBindings in namespaces.yaml replace the ClusterRoleBindings.
- patch: |-
    $patch: delete
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata: {name: koperator-broker-manager}
- patch: |-
    $patch: delete
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata: {name: koperator-envoy-manager}
- patch: |-
    $patch: delete
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata: {name: koperator-cruisecontrol-manager}
# No RoleBinding can replace this one. Without it, deleting a namespace deletes its volumes: to keep them, remove this patch.
- patch: |-
    $patch: delete
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata: {name: koperator-broker-manager-volumes}

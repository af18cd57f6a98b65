# Refuses to shrink a volume or to change its StorageClass, unless the cluster's volumes are not ready: the edit may then correct a PVC
# that was never bound, or an expansion that has failed. A rule of the CustomResourceDefinition cannot afford to read the status.
#
# This file is optional, like config_policy.yaml. broker-manager leaves a bound PVC as it is, and warns in the condition SpecAccepted.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: volumes.kafkaclusters.kafka.koperator.dev
spec:
  failurePolicy: Ignore
  matchConstraints:
    # Argo CD reports a difference if these defaults and the scope are left to the API server.
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
    - apiGroups: [kafka.koperator.dev]
      apiVersions: [v1beta1]
      operations: [UPDATE]
      resources: [kafkaclusters]
      scope: '*'
  matchConditions:
  - name: spec-changes
    expression: object.spec != oldObject.spec
  - name: volumes-are-ready
    expression: oldObject.?status.?conditions.orValue([]).exists(c, c.type == 'StorageReady' && c.status == 'True')
  variables:
  - name: oldNodes
    expression: oldObject.spec.?nodes.orValue([]).filter(n, has(n.volumes))
  # For each group and node, its old and its new volumes, if they differ.
  - name: edits
    expression: >-
      object.spec.nodeGroups.map(g, oldObject.spec.nodeGroups.map(o, o.name == g.name && o.volumes != g.volumes, [dyn(o.volumes), dyn(g.volumes)])) +
      object.spec.?nodes.orValue([]).map(n, has(n.volumes) && !(n in variables.oldNodes), variables.oldNodes.map(o, o.id == n.id, [dyn(o.volumes), dyn(n.volumes)]))
  validations:
  - expression: >-
      variables.edits.all(found, found.all(e, e[0].all(old, e[1].all(v,
      v.name != old.name || !has(v.size) || !has(old.size) || quantity(v.size).compareTo(quantity(old.size)) >= 0))))
    message: "a volume cannot shrink: add a smaller one with another name, then remove this one. If it holds the metadata log, add new ids in another group instead, then remove the old ids"
  # A volume without a class may get one: its PVC has the default class, which only broker-manager can compare with the new name.
  # After a change that had no effect, the spec can return to the PVC's class.
  - expression: >-
      oldObject.status.conditions.exists(c, c.type == 'SpecAccepted' && c.message.contains('keeps the StorageClass')) ||
      variables.edits.all(found, found.all(e, e[0].all(old, e[1].all(v,
      v.name != old.name || !has(old.storageClassName) || v.?storageClassName == old.?storageClassName))))
    message: "the storageClassName of a volume cannot change: add a volume with another name and the new class, then remove this one. If it holds the metadata log, add new ids in another group instead, then remove the old ids"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: volumes.kafkaclusters.kafka.koperator.dev
spec:
  policyName: volumes.kafkaclusters.kafka.koperator.dev
  validationActions: [Deny]

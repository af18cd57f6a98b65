# Limits what broker-manager may do with its permission to patch PersistentVolumes, which RBAC cannot narrow. It may retain a volume, give
# it its original reclaim policy back, and let a released one bind to a PVC with the same namespace and name. It cannot have a volume
# deleted that was to be kept, or give one to another PVC.
#
# This file is optional, like the policies in config/crd.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: persistentvolumes.kafka.koperator.dev
spec:
  failurePolicy: Fail
  matchConstraints:
    # Argo CD reports a difference if these defaults and the scope are left to the API server.
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
    - apiGroups: [""]
      apiVersions: [v1]
      operations: [UPDATE]
      resources: [persistentvolumes]
      scope: '*'
  matchConditions:
  - name: by-broker-manager
    expression: request.userInfo.username == 'system:serviceaccount:koperator-system:broker-manager'
  variables:
  - name: spec
    expression: dyn(object.spec)
  - name: oldSpec
    expression: dyn(oldObject.spec)
  - name: oldPolicy
    expression: string(oldObject.spec.persistentVolumeReclaimPolicy)
  - name: original
    expression: object.metadata.?annotations[?'kafka.koperator.dev/original-reclaim-policy'].orValue('')
  - name: oldOriginal
    expression: oldObject.metadata.?annotations[?'kafka.koperator.dev/original-reclaim-policy'].orValue('')
  # The new and the old labels, and the new and the old annotations, each in both orders.
  - name: metadata
    expression: >-
      [[object, oldObject], [oldObject, object]].map(o, [o[0].metadata.?labels.orValue({}), o[1].metadata.?labels.orValue({})]) +
      [[object, oldObject], [oldObject, object]].map(o, [o[0].metadata.?annotations.orValue({}), o[1].metadata.?annotations.orValue({})])
  validations:
  - expression: >-
      [[variables.spec, variables.oldSpec], [variables.oldSpec, variables.spec]].all(s, s[0].all(field,
      field in ['persistentVolumeReclaimPolicy', 'claimRef'] || (field in s[1] && s[0][field] == s[1][field])))
    message: broker-manager may change only the reclaim policy and the claimRef of a PersistentVolume
  - expression: >-
      variables.metadata.all(m, m[0].all(key, key.startsWith('kafka.koperator.dev/') || (key in m[1] && m[0][key] == m[1][key]))) &&
      object.metadata.?finalizers == oldObject.metadata.?finalizers && object.metadata.?ownerReferences == oldObject.metadata.?ownerReferences
    message: broker-manager may change only Koperator's own labels and annotations of a PersistentVolume
  - expression: >-
      object.spec.persistentVolumeReclaimPolicy in ['Retain', variables.oldPolicy] ||
      (object.spec.persistentVolumeReclaimPolicy == variables.oldOriginal && oldObject.status.phase != 'Released')
    message: broker-manager may only retain a PersistentVolume, or give one that is not released its original reclaim policy back
  - expression: variables.original in ['', string(variables.oldOriginal), variables.oldPolicy]
    message: broker-manager may record only the reclaim policy that a PersistentVolume has
  - expression: >-
      object.spec.?claimRef == oldObject.spec.?claimRef ||
      (variables.oldOriginal != '' && oldObject.status.phase == 'Released' && !has(object.spec.claimRef.uid) &&
      variables.spec.claimRef['namespace'] == variables.oldSpec.claimRef['namespace'] && object.spec.claimRef.name == oldObject.spec.claimRef.name)
    message: broker-manager may only let a retained and released PersistentVolume bind to a PVC with the same namespace and name
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: persistentvolumes.kafka.koperator.dev
spec:
  policyName: persistentvolumes.kafka.koperator.dev
  validationActions: [Deny]

apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: koperator-broker-manager
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: koperator-broker-manager
subjects:
- kind: ServiceAccount
  name: broker-manager
  namespace: koperator-system
---
# It retains the PersistentVolumes of clusters and backups. volume_policy.yaml limits what it may change.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: koperator-broker-manager-volumes
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: koperator-broker-manager-volumes
subjects:
- kind: ServiceAccount
  name: broker-manager
  namespace: koperator-system
---
# In its own namespace: its CA.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: koperator-broker-manager
  namespace: koperator-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: koperator-broker-manager
subjects:
- kind: ServiceAccount
  name: broker-manager
  namespace: koperator-system
---
# It asks Kubernetes who calls its endpoints, and what the caller may do.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: koperator-broker-manager-auth-delegator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:auth-delegator
subjects:
- kind: ServiceAccount
  name: broker-manager
  namespace: koperator-system

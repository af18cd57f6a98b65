# Kubernetes adds these rules to its built-in view, edit and admin roles.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: koperator-view
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- apiGroups: [kafka.koperator.dev]
  resources: [cruisecontroloperations, kafkaadjustments, kafkabackups, kafkaclusters, kafkaconnectorsets, kafkarestores, kafkatopics, kafkausers]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: koperator-edit
  labels:
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- apiGroups: [kafka.koperator.dev]
  resources: [kafkatopics, kafkausers]
  verbs: [create, update, patch, delete, deletecollection]
---
# Writing a set is like creating a Deployment, which edit and admin can do already. Whoever has only koperator-edit cannot.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: koperator-connect
  labels:
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- apiGroups: [kafka.koperator.dev]
  resources: [kafkaconnectorsets]
  verbs: [create, update, patch, delete, deletecollection]
---
# Bind this role to those who run Kafka. It is not aggregated, because podTemplate creates Pods with Koperator's permissions.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: koperator-admin
rules:
- apiGroups: [kafka.koperator.dev]
  resources: [cruisecontroloperations, kafkaadjustments, kafkabackups, kafkaclusters, kafkaconnectorsets, kafkarestores, kafkatopics, kafkausers]
  verbs: [get, list, watch, create, update, patch, delete, deletecollection]

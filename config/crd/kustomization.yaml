# The CustomResourceDefinitions, and the policy that checks what they cannot: kubectl apply -k config/crd
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- bases/kafka.koperator.dev_cruisecontroloperations.yaml
- bases/kafka.koperator.dev_kafkaadjustments.yaml
- bases/kafka.koperator.dev_kafkabackups.yaml
- bases/kafka.koperator.dev_kafkaclusters.yaml
- bases/kafka.koperator.dev_kafkaconnectorsets.yaml
- bases/kafka.koperator.dev_kafkarestores.yaml
- bases/kafka.koperator.dev_kafkatopics.yaml
- bases/kafka.koperator.dev_kafkausers.yaml
- config_policy.yaml
- volume_policy.yaml
- warning_policy.yaml
patches:
# Deleting a CRD deletes every resource of its kind, so Argo CD and Flux must leave that to a person.
- target: {kind: CustomResourceDefinition}
  patch: |-
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata:
      name: all
      annotations:
        argocd.argoproj.io/sync-options: Prune=false,Delete=false
        kustomize.toolkit.fluxcd.io/prune: disabled
- target: {kind: CustomResourceDefinition, name: kafkaclusters.kafka.koperator.dev}
  path: first_format.yaml

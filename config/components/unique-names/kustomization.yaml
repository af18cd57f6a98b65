# For running alongside Strimzi: removes the short names kc, kt and ku, which Strimzi uses too.
#
# Add it to your own kustomization:
#   resources: [config/default]
#   components: [config/components/unique-names]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: {kind: CustomResourceDefinition, name: kafkaclusters.kafka.koperator.dev}
  patch: |-
    - {op: replace, path: /spec/names/shortNames, value: [kopc]}
- target: {kind: CustomResourceDefinition, name: kafkatopics.kafka.koperator.dev}
  patch: |-
    - {op: replace, path: /spec/names/shortNames, value: [kopt]}
- target: {kind: CustomResourceDefinition, name: kafkausers.kafka.koperator.dev}
  patch: |-
    - {op: replace, path: /spec/names/shortNames, value: [kopu]}

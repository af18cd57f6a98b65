# For namespaces that deny egress by default: allows only the outgoing connections that Koperator needs.
#
# Add it to your own kustomization:
#   resources: [config/default]
#   components: [config/components/egress]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- network_policies.yaml

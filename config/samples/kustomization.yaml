# Lists all samples for the tests. For your own cluster, copy a single sample.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- cruise-control.yaml
- different-broker.yaml
- external-access.yaml
- gateway.yaml
- hundred-brokers.yaml
- kafkaadjustment.yaml
- kafkacluster.yaml
- kafkatopic.yaml
- kafkauser.yaml
- listeners.yaml
- node-ports.yaml
- overlay
- production.yaml
- rebalancing.yaml
- small.yaml
- operation-demote.yaml
- operation-rebalance.yaml
- operation-remove-disks.yaml
- operation-replication-factor.yaml

# Rebalances all brokers once you approve the proposal:
#
#   kubectl get cco rebalance -o jsonpath='{.status.proposal}'
#   kubectl patch cco rebalance --type merge \
#     -p "{\"spec\":{\"approvedProposal\":\"$(kubectl get cco rebalance -o jsonpath='{.status.proposal.hash}')\"}}"
apiVersion: kafka.koperator.dev/v1beta1
kind: CruiseControlOperation
metadata:
  name: rebalance
spec:
  clusterRef: {name: rebalanced}
  type: Rebalance
  approval: Manual
  # You can change this while data moves.
  replicationThrottle: 50Mi
  # Deletes the operation a day after it finishes.
  ttlSecondsAfterFinished: 86400

Given a broker with a pending change, which the kubelet has evicted.
- Replace: it has ended (Evicted for lack of memory).
When Kafka never ran in that Pod:
- Replace: it has ended (Evicted for lack of memory).
- It first stores an attempt at the spec, which blames no change for a failure.
- If the dry run fails, the node returns as it was.
When a PVC is deleted:
- Keep: only a rebuild may abandon its data.
When the Pod is deleted too:
- Wait: a user can save its disk until Kubernetes ends the Pod.

Given a running broker whose PVC is terminating.
- Nothing to do.
When it crashes:
- Nothing to do.
When the spec is corrected:
- DeletePod (broker 102).
When the kubelet evicts the Pod instead:
- DeletePod (broker 102).
When the broker leaves the spec:
- Nothing to do.

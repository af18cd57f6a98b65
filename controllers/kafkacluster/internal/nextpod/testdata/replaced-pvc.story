Given an unschedulable broker with an invalid spec.
- Keep: another Pod would do no better.
When a rebuild has given it another PVC:
- Replace: it has other PVCs now.
When the cluster is paused:
- Keep: another Pod would do no better.

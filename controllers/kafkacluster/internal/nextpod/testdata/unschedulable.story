Given an unschedulable broker with a pending change.
- Replace: num.partitions: set to 4.
- It first stores an attempt at the spec, which blames no change for a failure.
- If the dry run fails, the Pod stays.
When the rollout policy is Manual:
- Keep: another Pod would do no better.
When the nodeSelector changes too:
- Replace: num.partitions: set to 4.
- It first stores an attempt at the spec, which blames no change for a failure.
- If the dry run fails, the Pod stays.

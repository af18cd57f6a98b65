Given a crash-looping broker.
- Keep: another Pod would do no better.
When the spec changes:
- Replace: num.partitions: set to 4.
- It first stores an attempt at the spec, which blames no change for a failure.
- If the dry run fails, the Pod stays.
When the cluster is paused:
- Keep: another Pod would do no better.
When the pause ends, with a Kafka version that cannot read the metadata log:
- Keep: another Pod would do no better.

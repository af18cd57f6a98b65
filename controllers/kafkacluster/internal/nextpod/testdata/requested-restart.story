Given a crash-looping broker whose restart is requested.
- Replace: a user requested it.
When the spec changes too:
- Replace: num.partitions: set to 4.
- It first stores an attempt at the spec, which blames no change for a failure.
- If the dry run fails, the node returns as it was.
When the cluster is paused:
- Keep: another Pod would do no better.

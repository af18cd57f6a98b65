Given a ready combined node with a pending change, whose Pod a user has deleted after requesting its restart.
- Finish: its Pod is terminating.
- It first stores an attempt at the spec, which blames num.partitions for a failure.
- If the dry run fails, the node returns as it was.
When the cluster had no quorum:
- Finish: its Pod is terminating.
- It first stores an attempt at the spec, which blames no change for a failure.
- If the dry run fails, the node returns as it was.

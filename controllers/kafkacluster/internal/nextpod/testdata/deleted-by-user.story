Given a serving broker with a pending change, whose Pod a user has deleted.
- Finish: its Pod is terminating.
When the user had requested its restart:
- Finish: its Pod is terminating.
- It first stores an attempt at the spec, which blames num.partitions for a failure.
- If the dry run fails, the node returns as it was.
When the broker was not ready anyway:
- Finish: its Pod is terminating.
- It first stores an attempt at the spec, which blames no change for a failure.
- If the dry run fails, the node returns as it was.
When it was the gate that deleted the Pod:
- Finish: its Pod is terminating.
When it was an eviction:
- Finish: its Pod is terminating.

Given a running broker with a pending change.
- Keep: Kafka may be running.
When the gate stops it:
- Finish: its Pod is terminating.
When its Pod is gone:
- CreateFromSpec: it was stopped for a change.
- The Pod is an attempt at the spec, which blames num.partitions for a failure.
When the spec changes again:
- CreateFromSpec: it was stopped for a change.
- The Pod is an attempt at the spec, which blames num.partitions for a failure.

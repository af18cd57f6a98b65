Given a broker that was stopped for a change, in a cluster that is now paused.
- CreateAsItWas: its change has not passed the gate.
- If that Pod is refused, the node may follow the spec.
When the spec changes again:
- CreateAsItWas: its change has not passed the gate.
When its ConfigMap is unreadable:
- CreateFromSpec: it was stopped for a change.
- The Pod is an attempt at the spec, which blames num.partitions for a failure.

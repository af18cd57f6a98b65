Given a broker without a Pod, and another volume in its spec.
- CreateAsItWas: its change has not passed the gate.
When that volume gets an empty PVC:
- CreateAsItWas: its change has not passed the gate.
- If that Pod is refused, the node may follow the spec.
When the PVC comes from a backup instead:
- CreateFromSpec: without its restored volume, Kafka would recreate those replicas empty.

Given a broker whose Pod is gone.
- CreateFromSpec: it matches its spec.
When a dynamic property changes:
- CreateFromSpec: it matches its spec.
When the cluster is paused:
- CreateAsItWas: spec.paused is true.
When the pause ends, and a static property changes:
- CreateAsItWas: its change has not passed the gate.
- If that Pod is refused, the node may follow the spec.
When the spec becomes invalid:
- CreateAsItWas: it has no usable spec.
When a PVC is lost:
- Wait: PVC orders-102-b of volume b is gone.
When the cluster is stopped:
- Wait: spec.stopped is true.

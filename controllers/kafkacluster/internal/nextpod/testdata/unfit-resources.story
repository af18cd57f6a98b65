Given a broker without a Pod, which could not run with the resources in the spec.
- CreateAsItWas: its change has not passed the gate.
- If that Pod is refused, the node may follow the spec.

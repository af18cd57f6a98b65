Given a broker that has found a volume unformatted.
- AllowFormat (broker 102).
When the cluster is paused:
- The rebuild of broker 102 waits (Paused): a volume has lost its data, and the node is not rebuilt while spec.paused is true.

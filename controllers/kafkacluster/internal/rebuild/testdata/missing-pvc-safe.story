Given a broker that still runs on the disk of a PVC that is gone.
- Nothing to do.
When its Pod is gone too:
- The rebuild of broker 102 waits (VolumeLost): Kafka still counts the broker as alive. If that lasts for more than a minute, shut down the worker node that it ran on.
When Kafka has fenced it:
- CreatePVC (volume b).
When it had a partition with one replica:
- CreatePVC (volume b).
When the cluster is paused:
- The rebuild of broker 102 waits (Paused): PVC orders-102-b of volume b is gone, and the node is not rebuilt while spec.paused is true.

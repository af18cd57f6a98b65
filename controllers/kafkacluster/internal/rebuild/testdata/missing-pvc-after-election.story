Given a broker whose PVC is gone, and a new quorum leader that has not heard from the other replica.
- The rebuild of broker 102 waits (VolumeLost): Kafka needs some seconds to tell which brokers are in sync.
When it has:
- CreatePVC (volume b).

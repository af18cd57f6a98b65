Given a broker whose PVC is gone, while the Pod of the other in-sync replica is terminating.
- Warn (volume b).
- The rebuild of broker 102 waits (VolumeLost): PVC orders-102-b of volume b is gone, and payments-0 has no other replica in sync (broker 100 has one, and does not serve: bring it back first). Restore the PVC, or delete the ConfigMap orders-102 to start without that data.
When Kafka does not answer:
- Warn (volume b).
- The rebuild of broker 102 waits (VolumeLost): PVC orders-102-b of volume b is gone, and Kafka cannot be asked whether other nodes have the data. Restore the PVC, or delete the ConfigMap orders-102 to start without that data.

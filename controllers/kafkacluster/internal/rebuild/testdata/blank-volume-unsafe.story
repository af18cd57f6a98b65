Given the only replica of a partition, which has found a volume unformatted.
- The rebuild of broker 102 waits (VolumeLost): a volume has lost its data, and scratch-0 has no other replica in sync. Restore it, or remove the annotation kafka.koperator.dev/formatted from the node's PVCs, which abandons the data on that volume.
When the quorum has no leader:
- The rebuild of broker 102 waits (VolumeLost): a volume has lost its data, and Kafka cannot be asked whether other nodes have the data: restore it, or wait for the other nodes. Only if neither is possible, remove the annotation kafka.koperator.dev/formatted from the node's PVCs, which abandons the data on that volume.

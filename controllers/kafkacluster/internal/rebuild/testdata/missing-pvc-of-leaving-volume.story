Given a broker that has lost the PVC of a volume that the spec no longer has.
- DropVolume (volume b).
When the spec becomes invalid:
- Nothing to do.
When the other replica fails, and the ConfigMap is lost:
- Warn (volume b).
- The rebuild of broker 102 waits (VolumeLost): PVC orders-102-b of volume b is gone, and payments-0 has no other replica in sync (broker 100 has one, and does not serve: bring it back first). Restore the PVC, or add volume b to the spec again to start without that data.

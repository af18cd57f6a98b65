Given the last in-sync replica of a partition, whose PVC is gone.
- Warn (volume b).
- The rebuild of broker 102 waits (VolumeLost): PVC orders-102-b of volume b is gone, and payments-0 has no other replica in sync (broker 100 has an older one, and can lead with it after an unclean election; it loses that if this node starts empty first). Restore the PVC, or delete the ConfigMap orders-102 to start without that data.
When its ConfigMap is deleted before the warning is recorded:
- Warn (volume b).
- Its ConfigMap is created first.
- The rebuild of broker 102 waits (VolumeLost): PVC orders-102-b of volume b is gone, and payments-0 has no other replica in sync (broker 100 has an older one, and can lead with it after an unclean election; it loses that if this node starts empty first). Restore the PVC, or delete the ConfigMap orders-102 to start without that data.
When the broker leaves the spec:
- Warn (volume b).
- The rebuild of broker 102 waits (VolumeLost): PVC orders-102-b of volume b is gone, and payments-0 has no other replica in sync (broker 100 has an older one, and can lead with it after an unclean election; it loses that if this node starts empty first). Restore the PVC, or add the node to the spec again to start without that data.

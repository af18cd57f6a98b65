Given the only replica of a partition, with an evicted Pod and a terminating PVC.
- The rebuild of broker 102 waits (VolumeLost): only its Pod keeps a deleted PVC, and scratch-0 has no other replica in sync. Set persistentVolumeReclaimPolicy: Retain to save the volume (docs/repair.md), or delete the Pod orders-102 to start without that data.

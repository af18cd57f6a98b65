Given the only replica of a partition, on a worker node that has been gone for an hour.
- The rebuild of broker 102 waits (VolumeLost): the worker node with its volumes is gone, and scratch-0 has no other replica in sync. Bring it back, or delete these PVCs to start without that data: orders-102-a, orders-102-b.
When the broker leaves the spec:
- The removal of broker 102 waits (VolumeLost): the worker node with its volumes is gone, and no other broker has scratch-0: bring the volume back, or delete the topic.

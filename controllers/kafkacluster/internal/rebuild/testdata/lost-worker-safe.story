Given a broker with local volumes on a worker node that is gone.
- The rebuild of broker 102 waits (VolumeLost): the worker node with its volumes is gone: unless it comes back, the node is rebuilt on empty ones at 2030-01-01T12:10:00Z.
When almost ten minutes have passed:
- The rebuild of broker 102 waits (VolumeLost): the worker node with its volumes is gone: unless it comes back, the node is rebuilt on empty ones at 2030-01-01T12:10:00Z.
When ten minutes have passed:
- SetAside (broker 102).
When the cluster is paused:
- The rebuild of broker 102 waits (Paused): the worker node with its volumes is gone, and the node is not rebuilt while spec.paused is true.

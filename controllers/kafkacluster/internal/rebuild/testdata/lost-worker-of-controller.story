Given one of three controllers, on a worker node that has been gone for an hour.
- SetAside (controller 2).
When the Pod of another voter is terminating:
- The rebuild of controller 2 waits (VolumeLost): the worker node with its volumes is gone, and without this controller the metadata quorum has no majority (if half of the controllers lose their volumes, the quorum is lost). Bring it back.

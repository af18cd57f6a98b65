Given a controller of a new cluster.
- Wait: its PVCs do not exist yet.
When its PVC exists:
- CreateFromSpec: it has no previous configuration.
When its Pod exists:
- Keep: it is starting.
When it crashes, and the spec is corrected:
- Replace: num.partitions: set to 4.
- It first stores an attempt at the spec, which blames no change for a failure.
When its Pod is gone:
- CreateFromSpec: it has no previous configuration.
When the spec becomes invalid:
- Wait: its first start needs a usable spec.

Given a broker that has crashed since its restart for a change.
- Keep: another Pod would do no better.
When another property is set to correct that:
- Replace: queued.max.requests: set to 400.
- It first stores an attempt at the spec, which blames num.partitions,queued.max.requests for a failure.
- If the dry run fails, the Pod stays.

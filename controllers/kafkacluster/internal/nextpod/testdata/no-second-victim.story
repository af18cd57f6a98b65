Given a crash-looping broker whose pending change has broken another broker.
- Keep: another Pod would do no better.
When the other broker serves after all:
- Replace: num.partitions: set to 4.
- It first stores an attempt at the spec, which blames no change for a failure.
- If the dry run fails, the Pod stays.

Given a broker with a pending change, which has found a volume unformatted.
- Keep: another Pod would do no better.
When a rebuild has abandoned the data:
- Replace: it may now start on an empty volume.

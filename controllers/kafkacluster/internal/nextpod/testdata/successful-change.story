Given a broker that is starting with a change.
- Keep: Kafka may be running.
When it serves:
- Keep: Kafka may be running.
- The attempt is over.

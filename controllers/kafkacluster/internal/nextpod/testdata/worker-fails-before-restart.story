Given a broker whose worker node fails just before the gate stops it.
- Keep: Kafka may be running.
- The attempt is over.

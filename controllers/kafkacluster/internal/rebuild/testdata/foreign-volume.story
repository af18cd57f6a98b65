Given a broker with an unformatted volume, and a volume of another Kafka cluster.
- Nothing to do.
When it loses a PVC:
- Nothing to do.

Given a broker whose Pod and PVCs a user has deleted, with 2 replicas.
- Wait (Replicas): broker 7 stays until its replicas have moved to other brokers (2 left).
When Kafka has other replicas in their place:
- Unregister (Empty).
- Done (Empty).

Given a broker with 3 replicas that the spec no longer has.
- Keep (Replicas): broker 7 stays until its replicas have moved to other brokers (3 left).
When one replica has moved:
- Keep (Replicas): broker 7 stays until its replicas have moved to other brokers (2 left).
When all are assigned elsewhere, and the broker still deletes one:
- Keep (Replicas): broker 7 stays until it has deleted the replicas in its log directories (1 left).
- DeletePod (Empty).
- Wait (Stopping): node 7 is stopping.
- Wait (NotFenced): broker 7 has stopped, but Kafka has not fenced it yet.
- Unregister (Empty).
- DeleteClaims (Empty).
- Done (Empty).

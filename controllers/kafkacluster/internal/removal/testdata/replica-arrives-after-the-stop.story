Given an empty broker.
- DeletePod (Empty).
- Wait (Stopping): node 7 is stopping.
When a user assigns a replica to it just then:
- Keep (Replicas): broker 7 stays until its replicas have moved to other brokers (1 left).
When the replica has moved away again:
- DeletePod (Empty).
- Wait (Stopping): node 7 is stopping.
- Wait (NotFenced): broker 7 has stopped, but Kafka has not fenced it yet.
- Unregister (Empty).
- DeleteClaims (Empty).
- Done (Empty).

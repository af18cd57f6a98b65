Given a combined node with 2 replicas that the spec no longer has.
- Keep (Voter): controller 7 stays until it has left the metadata quorum.
When it votes no more:
- Keep (Replicas): broker 7 stays until its replicas have moved to other brokers (2 left).
When its replicas have moved:
- DeletePod (Empty).
- Wait (Stopping): node 7 is stopping.
- Wait (NotFenced): broker 7 has stopped, but Kafka has not fenced it yet.
- Unregister (Empty).
- DeleteClaims (Empty).
- Done (Empty).

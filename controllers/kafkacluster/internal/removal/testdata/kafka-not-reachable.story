Given a broker that is empty, while Kafka is unreachable.
- Keep (KafkaUnreachable): broker 7 stays until Kafka is reachable and reports it empty.
When its Pod is evicted:
When Kafka is reachable again:
- DeletePod (Empty).
- Wait (Stopping): node 7 is stopping.
- Wait (NotFenced): broker 7 has stopped, but Kafka has not fenced it yet.
- Unregister (Empty).
- DeleteClaims (Empty).
- Done (Empty).

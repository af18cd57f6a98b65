Given an empty and cordoned volume, while Kafka is unreachable.
- Keep (KafkaUnreachable): volume b stays until Kafka is reachable and reports it empty.
When the broker's Pod is lost just then:
When Kafka is reachable again:
- LeaveOut (RestartNeeded): volume b is empty and is deleted after broker 7 has been restarted without it.
- Wait (NotRunning): volume b is empty and is deleted when broker 7 runs without it.
When it is unreachable while the broker starts without the volume:
- Wait (KafkaUnreachable): volume b is not deleted until Kafka is reachable for a final check.
When it is reachable again:
- DeleteClaim (Empty).

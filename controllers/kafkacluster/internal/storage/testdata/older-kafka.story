Given a broker of Kafka 4.2, which knows no cordon, with 3 replicas on a volume that the spec no longer has.
- Keep (Replicas): volume b stays until its replicas have moved to other volumes or brokers (3 left).
When they have moved:
- LeaveOut (RestartNeeded): volume b is empty and is deleted after broker 7 has been restarted without it.
- Wait (NotRunning): volume b is empty and is deleted when broker 7 runs without it.
- DeleteClaim (Empty).

Given a broker with 3 replicas on a volume that the spec no longer has.
- Keep (Replicas): volume b stays until its replicas have moved to other volumes or brokers (3 left).
When two of them have moved:
- Keep (Replicas): volume b stays until its replicas have moved to other volumes or brokers (1 left).
When the last one is assigned to the broker's other volume, and is not there yet:
- Keep (Replicas): volume b is empty, and stays until broker 7 has all its replicas on its other volumes (1 missing).
When it is there:
- Keep (NotCordoned): volume b is empty, and stays until Kafka confirms that it places no new replicas there (cordoned.log.dirs).
When the volume is cordoned:
- LeaveOut (RestartNeeded): volume b is empty and is deleted after broker 7 has been restarted without it.
- Wait (NotRunning): volume b is empty and is deleted when broker 7 runs without it.
- DeleteClaim (Empty).

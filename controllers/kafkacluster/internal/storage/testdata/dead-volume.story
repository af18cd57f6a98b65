Given a broker with 3 replicas on a volume that has failed, and that the spec no longer has.
- Keep (VolumeFailed): volume b has failed (KAFKA_STORAGE_ERROR), and stays until its replicas have been recreated elsewhere (3 left): a CruiseControlOperation of type FixOfflineReplicas does that.
When they are made again elsewhere:
- LeaveOut (RestartNeeded): volume b is empty and is deleted after broker 7 has been restarted without it.
- Wait (NotRunning): volume b is empty and is deleted when broker 7 runs without it.
- DeleteClaim (Empty).

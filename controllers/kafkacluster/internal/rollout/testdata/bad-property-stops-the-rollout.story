Given the controller 0 and the brokers 100 to 105.
Given the topic scratch: 6 partitions on [100 101 102 103 104 105], replication factor 1, min.insync.replicas 1.
When brokers need a restart, for a property that no broker starts with:
pass   1: restart broker 100: configuration 1 instead of 0.
          broker 101, broker 102, broker 103, broker 104, broker 105 wait, Queued: broker 100 is restarted first.
          1 of its partitions cannot stay writable meanwhile.
pass   2: broker 101, broker 102, broker 103, broker 104, broker 105 wait, RestartInProgress: broker 100 is not back yet.
          broker 100 crash-loops.
pass   3: broker 101, broker 102, broker 103, broker 104, broker 105 wait, FirstFailed: broker 100 has been down since the same change (Broken).
Nothing else happens.

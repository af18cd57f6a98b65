Given the controllers 0 (active), 1, 2 and the brokers 100, 101, 102.
Given the topic orders: 3 partitions on [100 101 102], replication factor 3, min.insync.replicas 2.
When controller 2 is permanently broken, and all nodes need a restart:
pass   1: restart broker 100: configuration 1 instead of 0.
          controller 1, controller 0 wait, QuorumMajority: only 1 of 3 voters would be left and caught up, which is not a majority: controller 2 is not ready.
          broker 101, broker 102 wait, Queued: broker 100 is restarted first.
          controller 2 gets its next Pod at once.
pass   2: controller 1, controller 0, broker 101, broker 102 wait, RestartInProgress: controller 2 is not back yet.
          controller 2 crash-loops.
          broker 100 is ready.
pass   3: restart broker 101: configuration 1 instead of 0.
          controller 1, controller 0 wait, QuorumMajority: only 1 of 3 voters would be left and caught up, which is not a majority: controller 2 is not ready.
          broker 102 waits, Queued: broker 101 is restarted first.
pass   4: controller 1, controller 0, broker 102 wait, RestartInProgress: broker 101 is not back yet.
          broker 101 is ready.
pass   5: restart broker 102: configuration 1 instead of 0.
          controller 1, controller 0 wait, QuorumMajority: only 1 of 3 voters would be left and caught up, which is not a majority: controller 2 is not ready.
pass   6: controller 1, controller 0 wait, RestartInProgress: broker 102 is not back yet.
          broker 102 is ready.
pass   7: controller 1, controller 0 wait, QuorumMajority: only 1 of 3 voters would be left and caught up, which is not a majority: controller 2 is not ready.
Nothing else happens.

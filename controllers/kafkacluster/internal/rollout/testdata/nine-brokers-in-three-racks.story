Given the controller 0 and the brokers 100 to 108, every third one in the same rack. Three may be away.
Given the topic orders: 18 partitions on [100 101 102 103 104 105 106 107 108], replication factor 3, min.insync.replicas 2.
When every node needs a restart:
pass   1: restart controller 0: configuration 1 instead of 0.
          The quorum cannot keep its majority meanwhile.
          broker 100, broker 101, broker 102, broker 103, broker 104, broker 105, broker 106, broker 107, broker 108 wait, ControllersFirst: controller 0 comes before the brokers.
pass   2: broker 100, broker 101, broker 102, broker 103, broker 104, broker 105, broker 106, broker 107, broker 108 wait, NoQuorumLeader: the metadata quorum has no leader.
          controller 0 is ready.
pass   3: restart broker 100: configuration 1 instead of 0.
          broker 101, broker 102, broker 103, broker 104, broker 105, broker 106, broker 107, broker 108 wait, Queued: broker 100 is restarted first.
pass   4: broker 101, broker 102, broker 103, broker 104, broker 105, broker 106, broker 107, broker 108 wait, RestartInProgress: broker 100 is not back yet.
          broker 100 is ready.
pass   5: restart broker 101: configuration 1 instead of 0.
          restart broker 104: configuration 1 instead of 0.
          restart broker 107: configuration 1 instead of 0.
          broker 102, broker 103, broker 105, broker 106, broker 108 wait, Queued: brokers 101, 104, 107 are restarted first.
pass   6: broker 102, broker 103, broker 105, broker 106, broker 108 wait, RestartInProgress: broker 101 is not back yet.
          broker 101 is ready.
          broker 104 is ready.
          broker 107 is ready.
pass   7: restart broker 102: configuration 1 instead of 0.
          restart broker 105: configuration 1 instead of 0.
          restart broker 108: configuration 1 instead of 0.
          broker 103, broker 106 wait, Queued: brokers 102, 105, 108 are restarted first.
pass   8: broker 103, broker 106 wait, RestartInProgress: broker 102 is not back yet.
          broker 102 is ready.
          broker 105 is ready.
          broker 108 is ready.
pass   9: restart broker 103: configuration 1 instead of 0.
          restart broker 106: configuration 1 instead of 0.
          broker 103 is ready.
          broker 106 is ready.
The rollout is over after 10 passes.

Given the combined node 0 alone.
Given the topic orders: 3 partitions on [0], replication factor 1, min.insync.replicas 1.
When every node needs a restart:
pass   1: restart broker 0: configuration 1 instead of 0.
          The quorum cannot keep its majority meanwhile.
          3 of its partitions cannot stay writable meanwhile.
          broker 0 is ready.
The rollout is over after 2 passes.

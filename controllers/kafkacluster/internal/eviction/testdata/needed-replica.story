Given a broker on a cordoned worker node, while another replica is crash-looping.
- The budgets allow 0 of the brokers and 1 of the controllers to be evicted.
- The eviction of broker 102 waits (MinInSyncReplicas): payments-0 (replicas 100,101,102, in sync 100,102) would keep 1 of its in-sync replicas without broker 102, but min.insync.replicas is 2.

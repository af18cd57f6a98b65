Given a broker that was exempted while a controller was down.
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.
- The Pod of broker 102 is exempt.
When another broker crashes:
- The exemption of broker 102 is revoked at once.
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.
- The eviction of broker 102 waits (MinInSyncReplicas): payments-0 (replicas 100,101,102, in sync 100,102) would keep 1 of its in-sync replicas without broker 102, but min.insync.replicas is 2.

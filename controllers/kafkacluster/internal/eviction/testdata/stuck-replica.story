Given a broker on a cordoned worker node, while another lags in two partitions.
- The budgets allow 0 of the brokers and 1 of the controllers to be evicted.
- The eviction of broker 102 waits (CatchingUp): broker 101 is back, and it is not in the ISR of payments-0 (replicas 100,101,102, in sync 100,102) and 1 more yet.
When it rejoined one ISR 29 minutes ago:
- The budgets allow 0 of the brokers and 1 of the controllers to be evicted.
- The eviction of broker 102 waits (CatchingUp): broker 101 is back, and it is not in the ISR of refunds-0 (replicas 100,101, in sync 100) yet.
When it has rejoined none for 30 minutes:
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.
- The Pod of broker 102 is exempt.
When the worker node with the last in-sync replica is cordoned instead:
- The budgets allow 0 of the brokers and 1 of the controllers to be evicted.
- The eviction of broker 100 waits (MinInSyncReplicas): refunds-0 (replicas 100,101, in sync 100) would keep 0 of its in-sync replicas without broker 100, but min.insync.replicas is 1.

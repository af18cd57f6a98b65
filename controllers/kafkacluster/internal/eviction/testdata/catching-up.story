Given a broker on a cordoned worker node that has just started, and is not in the ISR.
- The budgets allow 0 of the brokers and 1 of the controllers to be evicted.
- The eviction of broker 102 waits (CatchingUp): it is not in the ISR of payments-0 (replicas 100,101,102, in sync 100,101) yet.
When it has not caught up for 30 minutes:
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.
- The Pod of broker 102 is exempt.

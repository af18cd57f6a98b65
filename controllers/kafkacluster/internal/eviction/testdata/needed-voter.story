Given a controller on a cordoned worker node.
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.
- The Pod of controller 2 is exempt.
When another controller is crash-looping:
- The budgets allow 1 of the brokers and 0 of the controllers to be evicted.
- The eviction of controller 2 waits (QuorumMajority): only 1 of 3 voters would be left and caught up, which is not a majority: controller 1 is not ready.

Given two brokers that share a partition, on a cordoned worker node.
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.
- The Pod of broker 101 is exempt.
When they share none:
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.
- The Pod of broker 101 is exempt.
- The Pod of broker 102 is exempt.

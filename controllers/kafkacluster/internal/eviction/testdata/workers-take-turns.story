Given two cordoned worker nodes with one broker each.
- The budgets allow 1 of the brokers and 1 of the controllers to be evicted.
When a lagging controller closes its budget:
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.
- The Pod of broker 101 is exempt.
When a minute has passed:
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.
- The Pod of broker 102 is exempt.
When another minute has passed:
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.
- The Pod of broker 101 is exempt.

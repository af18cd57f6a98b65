Given a healthy cluster with both combined nodes and brokers.
- The budgets allow 1 of the brokers and 1 of the controllers to be evicted.
When the worker node of broker 102 is cordoned:
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.
- The Pod of broker 102 is exempt.

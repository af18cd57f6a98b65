Given a crash-looping broker on a cordoned worker node.
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.
- The Pod of broker 102 is exempt.
When its PVC is deleted:
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.

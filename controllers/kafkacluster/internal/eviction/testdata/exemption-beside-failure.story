Given an exempt broker on a cordoned worker node.
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.
- The Pod of broker 102 is exempt.
When a user deletes the Pod of a controller:
- The exemption of broker 102 is revoked at once.
- The budgets allow 1 of the brokers and 0 of the controllers to be evicted.

Given an exempt broker whose PVC has just been deleted.
- The exemption of broker 102 is revoked at once.
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.

Given a voter that the spec no longer has.
- The budgets allow 1 of the brokers and 0 of the controllers to be evicted.

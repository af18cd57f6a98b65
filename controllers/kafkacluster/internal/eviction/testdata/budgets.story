Given a healthy cluster.
- The budgets allow 1 of the brokers and 1 of the controllers to be evicted.
When a broker is down:
- The budgets allow 0 of the brokers and 1 of the controllers to be evicted.
When it is back, and not in the ISR yet:
- The budgets allow 0 of the brokers and 1 of the controllers to be evicted.
When it is in the ISR, and a ready controller falls behind:
- The budgets allow 1 of the brokers and 0 of the controllers to be evicted.
When the brokers do not answer:
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.
